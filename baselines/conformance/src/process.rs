//! Child processes. Each is killed by pid when its handle is dropped or this program is interrupted.

use std::collections::BTreeMap;
use std::fs::{self, File};
use std::io::Write;
use std::path::{Path, PathBuf};
use std::process::{Child, ChildStdin, Command, Stdio};
use std::sync::{Mutex, MutexGuard, PoisonError};
use std::time::Duration;
use std::{env, thread};

use signal_hook::consts::{SIGHUP, SIGINT, SIGTERM};
use signal_hook::iterator::Signals;

use crate::Result;

/// The children that have not been reaped, by pid. The pid of such a child cannot be reused.
fn children() -> MutexGuard<'static, BTreeMap<u32, Child>> {
    static CHILDREN: Mutex<BTreeMap<u32, Child>> = Mutex::new(BTreeMap::new());
    CHILDREN.lock().unwrap_or_else(PoisonError::into_inner)
}

fn kill_and_reap(child: &mut Child) {
    // An error means that it has exited already.
    let _ = child.kill();
    let _ = child.wait();
}

/// On Ctrl-C, SIGTERM or SIGHUP: kills all children, removes `scratch` and exits.
pub fn clean_up_on_signal(scratch: PathBuf) -> Result {
    let mut signals = Signals::new([SIGINT, SIGTERM, SIGHUP])?;
    thread::spawn(move || {
        if let Some(signal) = signals.forever().next() {
            // The lock is held until the exit, so that no other thread starts a process.
            let mut children = children();
            // All are killed before any is waited for, which can take long on a busy machine.
            children.values_mut().for_each(|child| drop(child.kill()));
            children.values_mut().for_each(kill_and_reap);
            let _ = fs::remove_dir_all(scratch);
            std::process::exit(128 + signal);
        }
    });
    Ok(())
}

/// A command for the program that `variable` names, or else for `name` on the PATH. The product's own environment
/// variables and proxy settings are not passed on.
pub fn program(name: &str, variable: &str) -> Command {
    let mut command = Command::new(env::var_os(variable).unwrap_or_else(|| name.into()));
    command.env_clear().envs(env::vars_os().filter(|(key, _)| key == "PATH" || key == "JAVA_HOME"));
    command
}

/// The standard output of a command that prints a version. `hint` says how to install the program.
pub fn version_output(command: &mut Command, hint: &str) -> Result<String> {
    let name = command.get_program().display().to_string();
    let output = command.output().map_err(|error| format!("cannot run {name}: {error}. {hint}"))?;
    if !output.status.success() {
        return Err(format!("{name} failed: {}. {hint}", String::from_utf8_lossy(&output.stderr).trim()).into());
    }
    Ok(String::from_utf8_lossy(&output.stdout).into_owned())
}

pub struct Process {
    pub pid: u32,
    stdin: ChildStdin,
    log: PathBuf,
}

impl Process {
    /// Starts a process whose standard output and error are appended to `log`.
    pub fn spawn(command: &mut Command, log: &Path) -> Result<Process> {
        let file = File::options().create(true).append(true).open(log)?;
        command.stdin(Stdio::piped()).stdout(file.try_clone()?).stderr(file);
        let mut children = children();
        let mut child =
            command.spawn().map_err(|error| format!("cannot run {}: {error}", command.get_program().display()))?;
        let process = Process { pid: child.id(), stdin: child.stdin.take().expect("piped"), log: log.to_owned() };
        children.insert(process.pid, child);
        Ok(process)
    }

    /// Everything that the process has printed so far.
    pub fn output(&self) -> String {
        String::from_utf8_lossy(&fs::read(&self.log).unwrap_or_default()).into_owned()
    }

    pub fn send_line(&self, line: &str) -> Result {
        Ok((&self.stdin).write_all(format!("{line}\n").as_bytes())?)
    }

    /// Waits for the exit and returns whether the exit code was 0.
    pub fn wait(&self) -> Result<bool> {
        loop {
            let mut children = children();
            if let Some(status) = children.get_mut(&self.pid).ok_or("the process was killed")?.try_wait()? {
                children.remove(&self.pid);
                return Ok(status.success());
            }
            drop(children);
            thread::sleep(Duration::from_millis(10));
        }
    }

    pub fn has_exited(&self) -> bool {
        children().get_mut(&self.pid).is_none_or(|child| !matches!(child.try_wait(), Ok(None)))
    }

    /// Waits for the exit. Returns the output, as an error unless the exit code was 0.
    pub fn finish(&self) -> Result<String> {
        if self.wait()? { Ok(self.output()) } else { Err(self.output().into()) }
    }

    /// Sends SIGKILL.
    pub fn kill(&self) {
        if let Some(mut child) = children().remove(&self.pid) {
            kill_and_reap(&mut child);
        }
    }

    /// Sends SIGTERM, and does not wait for the exit.
    pub fn terminate(&self) -> Result {
        self.signal("TERM")
    }

    pub fn pause(&self) -> Result {
        self.signal("STOP")
    }

    pub fn resume(&self) -> Result {
        self.signal("CONT")
    }

    fn signal(&self, name: &str) -> Result {
        // The standard library can only send SIGKILL.
        let status = Command::new("sh").arg("-c").arg(format!("kill -{name} {}", self.pid)).status()?;
        if status.success() { Ok(()) } else { Err(format!("cannot send SIG{name} to {}", self.pid).into()) }
    }
}

impl Drop for Process {
    fn drop(&mut self) {
        self.kill();
    }
}
