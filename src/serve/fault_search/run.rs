//! One run of the application on a fresh cluster, and the interface that makes it.

use std::sync::atomic::AtomicBool;
use std::time::Duration;

use sim::Time;

use crate::{Fault, Request};

/// Runs the application. Called from several threads at once.
pub trait Tester: Sync {
    /// Runs the command with these faults, and kills it after `timeout`. Must return soon after `cancel` is set.
    fn run(&self, faults: &[Fault], timeout: Duration, cancel: &AtomicBool) -> Result<Run, Abort>;
    /// Reports the stage of the search. While faults are tried, it is called before each run.
    fn progress(&self, stage: Stage);
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Stage {
    WithoutFaults,
    SingleFaults { done: usize, total: usize, time_needed: Duration },
    Combinations { runs: usize },
    Shrinking,
    Repeating,
}

/// Why a run has no result.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Abort {
    /// By the search, or by the user.
    Cancelled,
    /// The cluster or the command could not be started.
    Error(String),
}

#[derive(Clone, Debug, Default)]
pub struct Run {
    pub failure: Option<Failure>,
    pub elapsed: Duration,
    pub log: Log,
    /// The command's standard output and error.
    pub output: String,
    /// The session as a script. Needed only if the run failed.
    pub recording: String,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Failure {
    ExitCode(i32),
    Signal(i32),
    Timeout(Duration),
}

/// What the cluster saw of a run.
#[derive(Clone, Debug, Default)]
pub struct Log {
    pub member_count: usize,
    pub requests: Vec<Request>,
    /// In order. A fault whose request never came is missing.
    pub injections: Vec<Injection>,
}

#[derive(Clone, Debug)]
pub struct Injection {
    pub fault: Fault,
    /// The number of requests before it.
    pub position: usize,
    pub at: Time,
}

impl Run {
    pub fn has_timed_out(&self) -> bool {
        matches!(self.failure, Some(Failure::Timeout(_)))
    }

    pub fn has_failed_without_faults(&self) -> bool {
        self.failure.is_some() && self.log.injections.is_empty()
    }
}

impl Log {
    /// The number of requests, without watch events.
    pub fn request_count(&self) -> usize {
        self.requests.iter().filter(|request| !request.is_event()).count()
    }

    /// The time of the last fault, and the requests that followed it. Without a fault there are none.
    pub fn after_last_fault(&self) -> (Time, &[Request]) {
        self.injections.last().map_or((Time::ZERO, &[]), |last| (last.at, &self.requests[last.position..]))
    }

    pub fn faults(&self) -> Vec<Fault> {
        self.injections.iter().map(|injection| injection.fault.clone()).collect()
    }
}

impl Failure {
    /// Completes "the command …".
    pub fn description(self) -> String {
        match self {
            Failure::ExitCode(code) => format!("exited with code {code}"),
            Failure::Signal(signal) => format!("was killed by signal {signal}"),
            Failure::Timeout(limit) => format!("was still running after {:.1} s", limit.as_secs_f64()),
        }
    }
}
