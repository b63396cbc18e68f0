//! Measures stale reads in a key-value history.

use checkers::history::{EventNumber, Operation, Outcome};
use checkers::value::Value;
use engine::client_history::TimedHistory;
use worker_api::comparison::ReadStaleness;

fn key_and_value(value: &Value) -> Option<(&Value, &Value)> {
    value.as_pair()
}

fn ok_result(operation: &Operation) -> Option<(EventNumber, &Value)> {
    match &operation.outcome {
        Outcome::Ok { at, value } => Some((*at, value)),
        _ => None,
    }
}

/// The first acknowledgement, before the read's invocation, of a write that certainly overwrote the value it returned.
fn overwritten_at(read: &Operation, writes: &[&Operation]) -> Option<EventNumber> {
    let (ended, result) = ok_result(read)?;
    let (key, seen) = key_and_value(result)?;
    let same_key = || writes.iter().filter(|write| key_and_value(&write.input).is_some_and(|(of, _)| of == key));
    let sources = same_key()
        .filter(|write| write.called_at < ended && key_and_value(&write.input).is_some_and(|(_, value)| value == seen));
    // The read may have seen the last of several equal writes, and an indeterminate write may apply at any time.
    let written = sources.map(|write| ok_result(write).map_or(EventNumber::MAX, |(at, _)| at)).max();
    let written = written.or(seen.is_nil().then_some(0))?;
    let later = same_key().filter(|write| write.called_at >= written).filter_map(|write| Some(ok_result(write)?.0));
    later.filter(|at| *at <= read.called_at).min()
}

pub fn read_staleness(timed_history: &TimedHistory) -> ReadStaleness {
    let TimedHistory { history, times, .. } = timed_history;
    let named = |name: &'static str| history.operations.iter().filter(move |operation| *operation.function == *name);
    let writes: Vec<&Operation> = named("put").chain(named("delete")).collect();
    let mut reads = ReadStaleness::default();
    for read in named("get").filter(|read| ok_result(read).is_some()) {
        reads.total += 1;
        if let Some(since) = overwritten_at(read, &writes) {
            let staleness = times[read.called_at as usize].time.since(times[since as usize].time);
            reads.stale += 1;
            reads.max_staleness = reads.max_staleness.max(staleness);
        }
    }
    reads
}

#[cfg(test)]
mod tests {
    use checkers::history::{History, SourcePosition};
    use sim::{Span, Time};
    use worker_api::frame::Position;

    use super::*;

    /// Builds a history from (function, value, call, return), with one second per event.
    fn timed_history(operations: &[(&str, &str, u32, Option<u32>)]) -> TimedHistory {
        let value = |value: &str| {
            Value::list([Value::text("x"), if value.is_empty() { Value::Nil } else { Value::text(value) }])
        };
        let operation = |&(function, of, called_at, ended): &(&str, &str, u32, Option<u32>)| Operation {
            process: Value::Nil,
            function: function.into(),
            input: value(of),
            called_at,
            outcome: ended.map_or(Outcome::Indeterminate, |at| Outcome::Ok { at, value: value(of) }),
            position: SourcePosition::default(),
        };
        let operations: Vec<Operation> = operations.iter().map(operation).collect();
        let times = (0..20).map(|second| Position::at(Time(second * 1_000_000))).collect();
        TimedHistory { history: History { operations, events: 20 }, calls: Vec::new(), times }
    }

    #[test]
    fn staleness_counts_from_the_acknowledgement_of_the_next_write() {
        let stale = [("put", "1", 0, Some(1)), ("put", "2", 2, Some(3)), ("get", "1", 8, Some(9))];
        assert_eq!(
            read_staleness(&timed_history(&stale)),
            ReadStaleness { total: 1, stale: 1, max_staleness: Span::seconds(5) }
        );
        let absent = [("put", "1", 0, Some(1)), ("get", "", 4, Some(5))];
        assert_eq!(
            read_staleness(&timed_history(&absent)),
            ReadStaleness { total: 1, stale: 1, max_staleness: Span::seconds(3) }
        );
    }

    #[test]
    fn a_possibly_current_read_is_not_stale() {
        let concurrent = [("put", "1", 0, Some(4)), ("put", "2", 1, Some(3)), ("get", "1", 5, Some(6))];
        let indeterminate = [("put", "1", 0, None), ("put", "2", 2, Some(3)), ("get", "1", 8, Some(9))];
        let newest = [("put", "1", 0, Some(1)), ("put", "2", 2, Some(3)), ("get", "2", 8, Some(9))];
        let rewritten = [("put", "1", 0, Some(1)), ("put", "1", 2, Some(3)), ("get", "1", 8, Some(9))];
        for operations in [concurrent, indeterminate, newest, rewritten] {
            assert_eq!(read_staleness(&timed_history(&operations)).stale, 0, "{operations:?}");
        }
    }
}
