//! How old what was read was: since when something newer had been acknowledged.

use checkers::history::{EventNumber, Operation, Outcome};
use checkers::value::Value;
use engine::client_history::TimedHistory;
use worker_api::comparison::ReadStaleness;

/// The key and what was put or read there.
fn under(value: &Value) -> Option<(&Value, &Value)> {
    value.as_pair()
}

fn answered(operation: &Operation) -> Option<(EventNumber, &Value)> {
    match &operation.outcome {
        Outcome::Ok { at, value } => Some((*at, value)),
        _ => None,
    }
}

/// From which return on what a read saw was certainly old, if it was when the read began.
fn overtaken(read: &Operation, writes: &[&Operation]) -> Option<EventNumber> {
    let (ended, answer) = answered(read)?;
    let (key, seen) = under(answer)?;
    let here = || writes.iter().filter(|write| under(&write.input).is_some_and(|(of, _)| of == key));
    let sources =
        here().filter(|write| write.called_at < ended && under(&write.input).is_some_and(|(_, value)| value == seen));
    // It may have seen the last of several equal writes, and one without an answer may have happened at any time.
    let written = sources.map(|write| answered(write).map_or(EventNumber::MAX, |(at, _)| at)).max();
    let written = written.or(seen.is_nil().then_some(0))?;
    let later = here().filter(|write| write.called_at >= written).filter_map(|write| Some(answered(write)?.0));
    later.filter(|at| *at <= read.called_at).min()
}

pub fn ages(statement: &TimedHistory) -> ReadStaleness {
    let TimedHistory { history, times, .. } = statement;
    let named = |name: &'static str| history.operations.iter().filter(move |operation| *operation.function == *name);
    let writes: Vec<&Operation> = named("put").chain(named("delete")).collect();
    let mut reads = ReadStaleness::default();
    for read in named("get").filter(|read| answered(read).is_some()) {
        reads.total += 1;
        if let Some(since) = overtaken(read, &writes) {
            let age = times[read.called_at as usize].time.since(times[since as usize].time);
            reads.stale += 1;
            reads.max_staleness = reads.max_staleness.max(age);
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

    /// Function, value, call and return; a second for each event.
    fn statement(operations: &[(&str, &str, u32, Option<u32>)]) -> TimedHistory {
        let value = |value: &str| {
            Value::list([Value::text("x"), if value.is_empty() { Value::Nil } else { Value::text(value) }])
        };
        let operation = |&(function, of, called, ended): &(&str, &str, u32, Option<u32>)| Operation {
            process: Value::Nil,
            function: function.into(),
            input: value(of),
            called_at: called,
            outcome: ended.map_or(Outcome::Indeterminate, |at| Outcome::Ok { at, value: value(of) }),
            position: SourcePosition::default(),
        };
        let operations: Vec<Operation> = operations.iter().map(operation).collect();
        let times = (0..20).map(|second| Position::at(Time(second * 1_000_000))).collect();
        TimedHistory { history: History { operations, events: 20 }, calls: Vec::new(), times }
    }

    #[test]
    fn a_read_is_as_old_as_the_answer_to_what_took_its_place() {
        let old = [("put", "1", 0, Some(1)), ("put", "2", 2, Some(3)), ("get", "1", 8, Some(9))];
        assert_eq!(ages(&statement(&old)), ReadStaleness { total: 1, stale: 1, max_staleness: Span::seconds(5) });
        let nothing = [("put", "1", 0, Some(1)), ("get", "", 4, Some(5))];
        assert_eq!(ages(&statement(&nothing)), ReadStaleness { total: 1, stale: 1, max_staleness: Span::seconds(3) });
    }

    #[test]
    fn what_may_be_new_is_not_old() {
        let at_once = [("put", "1", 0, Some(4)), ("put", "2", 1, Some(3)), ("get", "1", 5, Some(6))];
        let unanswered = [("put", "1", 0, None), ("put", "2", 2, Some(3)), ("get", "1", 8, Some(9))];
        let newest = [("put", "1", 0, Some(1)), ("put", "2", 2, Some(3)), ("get", "2", 8, Some(9))];
        let again = [("put", "1", 0, Some(1)), ("put", "1", 2, Some(3)), ("get", "1", 8, Some(9))];
        for operations in [at_once, unanswered, newest, again] {
            assert_eq!(ages(&statement(&operations)).stale, 0, "{operations:?}");
        }
    }
}
