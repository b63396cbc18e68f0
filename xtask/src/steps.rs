//! Runs the selected steps of `cargo xtask test`, continues after a failure, and reports at the end.

use std::{fmt, sync::Mutex, time::Instant};

use anyhow::{anyhow, ensure};

use crate::run::TaskResult;

/// The error of a step whose tool cannot be had on this machine.
#[derive(Debug)]
struct MissingTool(String);

impl fmt::Display for MissingTool {
    fn fmt(&self, formatter: &mut fmt::Formatter) -> fmt::Result {
        formatter.write_str(&self.0)
    }
}

/// Returns a tool, or else an error that makes the step count as skipped.
pub fn or_skip<T>(tool: &TaskResult<T>) -> TaskResult<&T> {
    tool.as_ref().map_err(|reason| anyhow!(MissingTool(format!("{reason:#}"))))
}

/// Steps may run on several threads at once.
pub struct Steps {
    selected: Vec<&'static str>,
    started: Instant,
    results: Mutex<Vec<(&'static str, TaskResult)>>,
}

impl Steps {
    pub fn new(selected: Vec<&'static str>) -> Steps {
        Steps { selected, started: Instant::now(), results: Mutex::default() }
    }

    pub fn has_any(&self, names: &[&str]) -> bool {
        names.iter().any(|name| self.selected.contains(name))
    }

    /// Runs the step if it is selected, and prints its name and duration.
    pub fn run(&self, name: &'static str, work: impl FnOnce() -> TaskResult) {
        if !self.has_any(&[name]) {
            return;
        }

        println!("\n== {name}");
        let started = Instant::now();
        let result = work();
        println!("== {name}: {} after {:.1} s", verdict(&result), started.elapsed().as_secs_f64());
        self.results.lock().expect("no step runs under the lock").push((name, result));
    }

    /// Fails if the step `name` has failed.
    pub fn require(&self, name: &str) -> TaskResult {
        let results = self.results.lock().expect("no step runs under the lock");
        let has_failed = results.iter().any(|(step, result)| *step == name && verdict(result) == FAILED);
        ensure!(!has_failed, "not run, because `{name}` failed");
        Ok(())
    }

    /// Lists the steps that did not pass. Returns the names of those that count as failures.
    pub fn finish(self, allows_skips: bool) -> Vec<&'static str> {
        let results = self.results.into_inner().expect("no step runs under the lock");
        let passed = results.iter().filter(|(_, result)| result.is_ok()).count();
        println!("\n{passed} of {} steps passed in {:.0} s", results.len(), self.started.elapsed().as_secs_f64());

        let mut failures = Vec::new();
        for (name, result) in &results {
            let Err(reason) = result else { continue };
            println!("{} {name}: {reason:#}", verdict(result));
            if verdict(result) == FAILED || !allows_skips {
                failures.push(*name);
            }
        }
        failures
    }
}

const FAILED: &str = "FAILED";

fn verdict(result: &TaskResult) -> &'static str {
    match result {
        Ok(()) => "passed",
        Err(error) if error.is::<MissingTool>() => "skipped",
        Err(_) => FAILED,
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn steps_continue_after_a_failure_and_a_skip_fails_only_if_forbidden() {
        let failures = |allows_skips| {
            let steps = Steps::new(vec!["broken", "dependent", "without tool", "last"]);
            steps.run("broken", || Err(anyhow!("on purpose")));
            steps.run("dependent", || steps.require("broken"));
            steps.run("unselected", || unreachable!());
            steps.run("without tool", || or_skip(&Err(anyhow!("needs a tool"))).copied());
            steps.run("last", || steps.require("unselected"));
            steps.finish(allows_skips)
        };
        assert_eq!(failures(true), ["broken", "dependent"]);
        assert_eq!(failures(false), ["broken", "dependent", "without tool"]);
    }
}
