//! The optimised `netsplit` program that measurements and long runs use.

use std::{
    env, fs,
    path::PathBuf,
    process::{Command, Stdio},
};

use anyhow::{Context as _, ensure};
use serde_json::Value;

use crate::{
    root,
    run::{TaskResult, command_line, run, spawn},
    target,
};

/// Names a `netsplit` that is already built.
pub const PROGRAM_VARIABLE: &str = "NETSPLIT_PROGRAM";

pub struct Program {
    pub path: PathBuf,
}

impl Program {
    /// Returns the program at `path`, or else the one that the environment names, or else builds it in the dist profile.
    pub fn find_or_build(path: Option<&str>) -> TaskResult<Program> {
        if let Some(path) = path.map(PathBuf::from).or_else(|| env::var_os(PROGRAM_VARIABLE).map(PathBuf::from)) {
            let path = fs::canonicalize(&path).with_context(|| format!("no program at {}", path.display()))?;
            return Ok(Program { path });
        }
        let build = ["build", "--profile=dist", "--package=netsplit"];
        run(Command::new("cargo").args(build).env("NETSPLIT_SITE", "none").current_dir(root()))?;
        Ok(Program { path: target().join(format!("dist/netsplit{}", env::consts::EXE_SUFFIX)) })
    }

    pub fn command(&self, args: &[&str]) -> Command {
        let mut command = Command::new(&self.path);
        command.args(args);
        command
    }
}

/// Runs a command that prints JSON. Exit code 1 is no error, since `netsplit` reports a violation with it.
pub fn json_output(command: &mut Command) -> TaskResult<Value> {
    let output = spawn(command.stdout(Stdio::piped()))?.wait_with_output()?;
    ensure!(matches!(output.status.code(), Some(0 | 1)), "`{}` ended with {}", command_line(command), output.status);
    serde_json::from_slice(&output.stdout).with_context(|| format!("`{}` printed no JSON", command_line(command)))
}

/// Returns a numeric field of a JSON report.
pub fn number(report: &Value, key: &str) -> TaskResult<f64> {
    report[key].as_f64().with_context(|| format!("the program's report has no `{key}`; is it from an older release?"))
}
