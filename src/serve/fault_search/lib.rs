//! The search of `netsplit test`: which faults to inject into an application's run, and which of them a failure needs.
//!
//! An application is not deterministic, so a [`Fault`] is tied to a request ("the 2nd `create /lock/*`") and not to a
//! time. `planner` derives faults from the requests of earlier runs, and [`search`] tries, shrinks and confirms them.
//! The crate starts no process and opens no socket: a [`Tester`] makes the runs.

mod coverage;
mod evidence;
mod executor;
mod exploration;
mod fault;
mod planner;
mod request;
mod run;
mod search;
mod singles;
#[cfg(test)]
mod tests;

pub use coverage::{Coverage, KindCoverage};
pub use evidence::Evidence;
pub use fault::{CAPTION_START, Fault, FaultKind, Site, sentence};
pub use request::{Request, Trigger, TriggerCounter, WATCH_EVENT};
pub use run::{Abort, Failure, Injection, Log, Run, Stage, Tester};
pub use search::{Counterexample, Options, Report, Verdict, replay, search};
