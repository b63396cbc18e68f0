//! Runs a command at low priority while other steps go on.

use std::{
    fs::{self, File},
    path::{Path, PathBuf},
    process::{Child, Command, Stdio},
};

use crate::{
    install::find_on_path,
    run::{TaskResult, io_error, spawn, wait},
};

/// A running command whose output goes to a log file. Dropping it kills the command.
pub struct Background {
    command: Command,
    process: Child,
    log: PathBuf,
}

impl Background {
    /// On a system without `nice`, the command has normal priority.
    pub fn start(command: Command, log: &Path) -> TaskResult<Background> {
        let mut command = find_on_path("nice").map(|nice| prefixed(&nice, &command)).unwrap_or(command);
        let output = File::create(log).map_err(|error| io_error(log, &error))?;
        command.stdin(Stdio::null()).stdout(output.try_clone()?).stderr(output);
        Ok(Background { process: spawn(&mut command)?, command, log: log.to_owned() })
    }

    /// Waits for the command and prints its output.
    pub fn finish(mut self) -> TaskResult {
        let result = wait(&mut self.process, &self.command);
        let output = fs::read(&self.log).map_err(|error| io_error(&self.log, &error))?;
        print!("{}", String::from_utf8_lossy(&output));
        result
    }
}

impl Drop for Background {
    fn drop(&mut self) {
        let _ = self.process.kill();
        let _ = self.process.wait();
    }
}

/// `command` as the arguments of `program`, with the same environment and folder.
fn prefixed(program: &Path, command: &Command) -> Command {
    let mut prefixed = Command::new(program);
    prefixed.arg(command.get_program()).args(command.get_args());
    prefixed.envs(command.get_envs().filter_map(|(name, value)| Some((name, value?))));
    prefixed.current_dir(command.get_current_dir().unwrap_or(Path::new(".")));
    prefixed
}

#[cfg(all(test, unix))]
mod tests {
    use std::{env, fs, process::Command};

    use super::Background;

    #[test]
    fn a_background_command_keeps_its_environment_and_reports_its_failure() {
        let log = env::temp_dir().join(format!("xtask-background-{}.log", std::process::id()));
        let mut command = Command::new("sh");
        command.args(["-c", "echo $WORD; exit 3"]).env("WORD", "hello");
        let error = Background::start(command, &log).unwrap().finish().unwrap_err();
        assert!(error.to_string().ends_with("exit status: 3"), "{error}");
        assert_eq!(fs::read_to_string(&log).unwrap(), "hello\n");
        fs::remove_file(log).unwrap();
    }
}
