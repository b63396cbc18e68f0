//! A real server that can be stopped and started again.

use std::process::Command;
use std::sync::{Mutex, MutexGuard};

use crate::Result;
use crate::cluster::Run;
use crate::process::Process;

pub struct Server {
    name: String,
    command: Mutex<Command>,
    process: Mutex<Process>,
}

impl Server {
    pub fn start(run: &Run, name: &str, mut command: Command) -> Result<Server> {
        let process = run.spawn(name, &mut command)?;
        Ok(Server { name: name.to_owned(), command: Mutex::new(command), process: Mutex::new(process) })
    }

    /// The process of the latest start.
    pub fn process(&self) -> MutexGuard<'_, Process> {
        self.process.lock().expect("no panic under the lock")
    }

    /// Kills the process if it still runs, and starts a new one. `args` are added to this and all later starts.
    pub fn restart(&self, run: &Run, args: &[&str]) -> Result {
        let mut process = self.process();
        process.kill();
        *process = run.spawn(&self.name, self.command.lock().expect("no panic under the lock").args(args))?;
        Ok(())
    }
}

pub fn pids(servers: &[Server]) -> Vec<u32> {
    servers.iter().map(|server| server.process().pid).collect()
}
