//! Runs other programs. Errors name the command.

use std::{
    path::Path,
    process::{Child, Command, Stdio},
};

use anyhow::{Context as _, anyhow, ensure};

pub type TaskResult<T = ()> = anyhow::Result<T>;

/// Runs a command with inherited output. A non-zero exit code is an error.
pub fn run(command: &mut Command) -> TaskResult {
    let mut process = spawn(command)?;
    wait(&mut process, command)
}

pub fn spawn(command: &mut Command) -> TaskResult<Child> {
    command.spawn().with_context(|| format!("could not start `{}`", command_line(command)))
}

/// Waits for the process that `command` started. A non-zero exit code is an error.
pub fn wait(process: &mut Child, command: &Command) -> TaskResult {
    let status = process.wait()?;
    ensure!(status.success(), "`{}` ended with {status}", command_line(command));
    Ok(())
}

/// Returns a program's trimmed standard output, or `None` if it fails.
pub fn output_of(program: impl AsRef<std::ffi::OsStr>, args: &[&str]) -> Option<String> {
    let output = Command::new(program).args(args).stdin(Stdio::null()).stderr(Stdio::null()).output().ok()?;
    output.status.success().then(|| String::from_utf8_lossy(&output.stdout).trim().to_string())
}

pub fn io_error(path: &Path, error: &std::io::Error) -> anyhow::Error {
    anyhow!("{}: {error}", path.display())
}

pub fn command_line(command: &Command) -> String {
    let mut text = command.get_program().to_string_lossy().into_owned();
    for arg in command.get_args() {
        text.push(' ');
        text.push_str(&arg.to_string_lossy());
    }
    text
}
