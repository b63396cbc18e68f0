//! A lock that changed hands late because of a fault, and the timeouts that its new holder had to wait for.

use sim::{Span, Time};
use worker_api::frame::{OperationFrame, Outcome};
use worker_api::why::CauseKind;

use super::OriginalRun;
use super::fact::Fact;
use super::question::operation_fact;

/// A shorter wait is no more than the previous holder's work.
const MIN_WAIT: Span = Span::seconds(3);
/// The number of instants of the wait at which its deadlines are collected.
const SAMPLES: u64 = 8;

/// The request of a current holder that was waiting when a fault was injected.
pub fn delayed_by_fault(run: &OriginalRun) -> Option<Fact> {
    let holders = || run.frame.locks.iter().flat_map(|lock| &lock.holders).filter_map(|holder| holder.node);
    let faults = || run.candidates.iter().filter(|cause| cause.kind == CauseKind::Action).filter_map(|cause| cause.at);
    run.frame.operations.iter().rev().find_map(|operation| {
        let end = operation.completed_at.filter(|end| end.since(operation.invoked_at) >= MIN_WAIT)?;
        let is_delayed = operation.outcome == Outcome::Ok
            && holders().any(|holder| holder == operation.id.client)
            && faults().any(|at| (operation.invoked_at..end).contains(&at));
        let timeouts = is_delayed.then(|| timeouts(run, operation, end)).filter(|timeouts| !timeouts.is_empty())?;
        match operation_fact(run.engine.as_ref(), operation.id.client, Some(operation.id.number))? {
            Fact::Operation { client, request, nth } => Some(Fact::Handover { client, request, nth, timeouts }),
            _ => None,
        }
    })
}

/// The options of the deadlines that could release a lock while the operation waited.
fn timeouts(run: &OriginalRun, operation: &OperationFrame, end: Time) -> Vec<String> {
    let mut replay = run.inputs.timeline(true).replay_from_cursor();
    let step = end.since(operation.invoked_at).0 / SAMPLES;
    let mut options = Vec::new();
    for sample in 1..SAMPLES {
        while replay.step(operation.invoked_at + Span(sample * step)).is_some() {}
        let releasing = replay.engine().frame().deadlines.into_iter().filter(|deadline| deadline.releases.is_some());
        options.extend(releasing.filter_map(|deadline| deadline.option));
    }
    options.sort();
    options.dedup();
    options
}
