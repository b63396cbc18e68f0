//! Runs other programs. Errors name the command.

use std::{
    env,
    path::Path,
    process::{Command, Stdio},
};

/// Everything here fails with one sentence for the person at the terminal.
pub type TaskResult<T = ()> = Result<T, String>;

/// Runs a command with inherited output. A non-zero exit code is an error.
pub fn run(command: &mut Command) -> TaskResult {
    // CI builds once, so incremental compilation only costs time.
    if env::var_os("CI").is_some() {
        command.env("CARGO_INCREMENTAL", "0");
    }
    let status = command.status().map_err(|error| format!("could not start `{}`: {error}", command_line(command)))?;
    if status.success() { Ok(()) } else { Err(format!("`{}` ended with {status}", command_line(command))) }
}

/// Returns a program's trimmed standard output, or `None` if it fails.
pub fn output_of(program: impl AsRef<std::ffi::OsStr>, args: &[&str]) -> Option<String> {
    let output = Command::new(program).args(args).stdin(Stdio::null()).stderr(Stdio::null()).output().ok()?;
    output.status.success().then(|| String::from_utf8_lossy(&output.stdout).trim().to_string())
}

pub fn io_error(path: &Path, error: &std::io::Error) -> String {
    format!("{}: {error}", path.display())
}

pub fn command_line(command: &Command) -> String {
    let mut text = command.get_program().to_string_lossy().into_owned();
    for arg in command.get_args() {
        text.push(' ');
        text.push_str(&arg.to_string_lossy());
    }
    text
}
