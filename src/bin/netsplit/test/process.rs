//! Starts the command so that all of its descendants can be ended.

use std::io;
use std::process::{Child, Command, ExitStatus};

use fault_search::Failure;

/// A command and its descendants, which are killed when this is dropped.
pub struct ProcessTree(Child);

impl ProcessTree {
    pub fn spawn(command: &mut Command) -> io::Result<ProcessTree> {
        #[cfg(unix)]
        std::os::unix::process::CommandExt::process_group(command, 0);
        command.spawn().map(ProcessTree)
    }

    /// The exit status of the command itself, once it has ended.
    pub fn status(&mut self) -> io::Result<Option<ExitStatus>> {
        self.0.try_wait()
    }
}

pub fn failure(status: ExitStatus) -> Option<Failure> {
    #[cfg(unix)]
    if let Some(signal) = std::os::unix::process::ExitStatusExt::signal(&status) {
        return Some(Failure::Signal(signal));
    }
    status.code().filter(|code| *code != 0).map(Failure::ExitCode)
}

#[cfg(unix)]
impl Drop for ProcessTree {
    /// SIGTERM comes first, so that a wrapper can stop what it has started elsewhere, such as a container.
    fn drop(&mut self) {
        use std::time::{Duration, Instant};

        use rustix::process::{Pid, Signal, WaitOptions, kill_process_group, test_kill_process_group, waitpgid};

        const GRACE_PERIOD: Duration = Duration::from_secs(1);

        let group = Pid::from_child(&self.0);
        for signal in [Signal::TERM, Signal::KILL] {
            // This fails if the group is empty.
            if kill_process_group(group, signal).is_err() {
                break;
            }
            let start = Instant::now();
            while test_kill_process_group(group).is_ok() && start.elapsed() < GRACE_PERIOD {
                std::thread::sleep(Duration::from_millis(2));
                // A process stays in its group until it is reaped. Adopted orphans are reaped here too.
                while let Ok(Some(_)) = waitpgid(group, WaitOptions::NOHANG) {}
            }
        }
    }
}

#[cfg(windows)]
impl Drop for ProcessTree {
    fn drop(&mut self) {
        if let Ok(None) = self.0.try_wait() {
            let _ended = Command::new("taskkill").args(["/T", "/F", "/PID", &self.0.id().to_string()]).output();
            let _ended = self.0.kill().and_then(|()| self.0.wait());
        }
    }
}

/// On Linux, the descendants that have left their run's process group, such as daemons. They become children of this
/// process when their parent ends, and are killed when this is dropped.
pub struct Orphans {
    /// The children that the program inherited through `exec`, such as a shell's `tee`.
    #[cfg(target_os = "linux")]
    inherited: Vec<rustix::process::Pid>,
}

impl Orphans {
    pub fn adopt() -> Orphans {
        #[cfg(target_os = "linux")]
        let _unsupported = rustix::process::set_child_subreaper(Some(rustix::process::getpid()));
        Orphans {
            #[cfg(target_os = "linux")]
            inherited: children(),
        }
    }

    /// Whether a child descends from the command. The orphans of inherited children are adopted too, and lack its
    /// environment.
    #[cfg(target_os = "linux")]
    fn is_own(&self, child: rustix::process::Pid) -> bool {
        let has_run_variable = || {
            let environment = std::fs::read(format!("/proc/{}/environ", child.as_raw_nonzero())).unwrap_or_default();
            environment.split(|byte| *byte == 0).any(|variable| variable.starts_with(b"NETSPLIT_RUN_DIR="))
        };
        self.inherited.is_empty() || (!self.inherited.contains(&child) && has_run_variable())
    }
}

impl Drop for Orphans {
    fn drop(&mut self) {
        #[cfg(target_os = "linux")]
        {
            use rustix::process::{Signal, WaitOptions, kill_process, waitpid};

            // The children of a killed orphan are adopted in turn.
            while let Some(orphan) =
                children().into_iter().find(|child| self.is_own(*child) && kill_process(*child, Signal::KILL).is_ok())
            {
                let _reaped = waitpid(Some(orphan), WaitOptions::empty());
            }
        }
    }
}

#[cfg(target_os = "linux")]
fn children() -> Vec<rustix::process::Pid> {
    let threads = std::fs::read_dir("/proc/self/task").into_iter().flatten().flatten();
    let lists: Vec<String> =
        threads.filter_map(|thread| std::fs::read_to_string(thread.path().join("children")).ok()).collect();
    let ids = lists.iter().flat_map(|list| list.split_whitespace());
    ids.filter_map(|id| rustix::process::Pid::from_raw(id.parse().ok()?)).collect()
}
