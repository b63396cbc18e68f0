//! The history view of simulated runs and of recorded files, with its verdict and linearizations.

use std::cell::Cell;
use std::fs;
use std::path::Path;

use catalogue::SYSTEMS;
use lab::session::Session;
use recordings::file;
use worker_api::frame::Outcome;
use worker_api::history::{CheckOptions, CheckView, CheckedRecording, HistoryView, OperationView, Recording, Verdict};
use worker_api::{Diagnostic, Reply, Request, RunSource};

/// Opens a scenario, which computes it to its end.
fn open(system: &str, name: &str) -> Session {
    let mut session = Session::new(SYSTEMS);
    let source = RunSource::Scenario { system: system.to_owned(), name: name.to_owned() };
    assert!(matches!(session.handle(Request::Open { source }), Reply::View(_)));
    session
}

fn history_of(session: &mut Session) -> HistoryView {
    match session.handle(Request::History) {
        Reply::History { history, .. } => *history,
        other => panic!("{other:?}"),
    }
}

/// Returns each operation's client, request, outcome and response.
fn operations(history: &HistoryView) -> Vec<(&str, &str, Outcome, &str)> {
    let client = |operation: &OperationView| history.rows[operation.row as usize].name.as_str();
    let operations = history.operations.iter();
    operations
        .map(|operation| (client(operation), &*operation.request, operation.outcome, &*operation.response))
        .collect()
}

/// Asserts that each order has every operation at most once, and no failed operation.
fn assert_valid_orders(history: &HistoryView, result: &CheckView) {
    for order in &result.orders {
        let mut once = order.clone();
        once.sort_unstable();
        once.dedup();
        assert_eq!(once.len(), order.len());
        assert!(order.iter().all(|one| history.operations[*one as usize].outcome != Outcome::Failed));
    }
    assert!(result.partial_orders as usize <= result.orders.len());
}

#[test]
fn a_lost_write_makes_a_read_non_linearizable() {
    let mut session = open("replication", "ack_before_sync");
    let history = history_of(&mut session);
    assert_eq!(operations(&history), [("c1", "put x 1", Outcome::Ok, "ok"), ("c2", "get x", Outcome::Ok, "not found")]);
    let result = history.check.as_ref().expect("the system gives a guarantee");
    assert_valid_orders(&history, result);
    assert_eq!((result.verdict, &*result.model), (Verdict::Violated, "key-value"));
    let violation = result.failure.expect("a violation");
    assert_eq!((violation.operation, Some(violation.at)), (1, history.operations[1].completed_at));
    assert_eq!(result.orders, [[0]]);
    // The operation refers to its completion entry in the trace, at its client.
    let entry = history.operations[1].entry;
    let Reply::Trace(part) = session.handle(Request::Trace { after: entry - 1 }) else { panic!("the trace") };
    assert_eq!((part.entries[0].number, part.entries[0].at), (entry, violation.at));
    assert_eq!(Some(part.entries[0].node), history.rows[1].node);
}

#[test]
fn a_linearization_includes_every_successful_operation() {
    let mut session = open("zab", "two_partitions_in_turn");
    let history = history_of(&mut session);
    let result = history.check.as_ref().expect("the system gives a guarantee");
    assert_valid_orders(&history, result);
    assert_eq!((result.verdict, result.failure, result.partial_orders), (Verdict::Holds, None, 0));
    // A sync returns no data, so the checker ignores it.
    let is_checked = |operation: &OperationView| operation.outcome == Outcome::Ok && operation.request != "sync";
    for (operation, index) in history.operations.iter().zip(0..).filter(|(operation, _)| is_checked(operation)) {
        assert!(result.orders.iter().any(|order| order.contains(&index)), "{operation:?}");
    }
    assert!(
        history
            .operations
            .iter()
            .any(|operation| operation.outcome == Outcome::Indeterminate && operation.completed_at.is_some())
    );
}

#[test]
fn a_run_without_a_guarantee_has_an_unchecked_history() {
    let history = history_of(&mut open("replication", "stale_read"));
    assert_eq!(history.check, None);
    assert_eq!(operations(&history).len(), 4);
    assert!(!history_of(&mut open("lock_queue", "all_are_woken")).operations.is_empty());
}

/// Each thread is a client with its own row, and the operation of a waiting thread overlaps those of others.
#[test]
fn the_threads_of_a_machine_have_rows_of_their_own() {
    let mut session = open("mutex", "unlock_by_anyone");
    let history = history_of(&mut session);
    assert_eq!(
        operations(&history),
        [
            ("n1 t1", "lock a", Outcome::Ok, "locked"),
            ("n1 t2", "unlock a", Outcome::Ok, "released"),
            ("n1 t3", "lock a", Outcome::Ok, "locked")
        ]
    );
    assert!(history.rows.iter().all(|row| row.node == history.rows[0].node));
    let result = history.check.as_ref().expect("the system gives a guarantee");
    assert_valid_orders(&history, result);
    assert_eq!((result.verdict, &*result.model), (Verdict::Violated, "mutex"));
    assert_eq!(result.failure.expect("a violation").operation, 1);

    let history = history_of(&mut open("mutex", "first_come"));
    let result = history.check.as_ref().expect("the system gives a guarantee");
    assert_eq!(result.verdict, Verdict::Holds);
    let waits = history
        .operations
        .iter()
        .filter(|operation| operation.completed_at.is_some_and(|ended| ended.time > operation.invoked_at.time));
    assert!(waits.count() > 1);
    let overlap = |one: &OperationView, other: &OperationView| {
        one.row != other.row && one.invoked_at < other.invoked_at && one.completed_at > Some(other.invoked_at)
    };
    assert!(history.operations.iter().any(|one| history.operations.iter().any(|other| overlap(one, other))));
}

/// The operation of a thread that dies while waiting is indeterminate, whether its machine or only its process dies.
#[test]
fn operations_of_dead_threads_are_indeterminate() {
    let history = history_of(&mut open("mutex", "the_process_dies"));
    assert!(
        operations(&history).contains(&("n1 t3", "lock a", Outcome::Indeterminate, "the client crashed")),
        "{history:?}"
    );
    let text =
        "system mutex\noption processes each\nn1 t1 lock a; work 1s\nn1 t2 lock a\nrun 5ms\nn1 t2 kill\nrun 1ms\n";
    let mut session = Session::new(SYSTEMS);
    assert!(matches!(
        session.handle(Request::Open { source: RunSource::Script { text: text.to_owned() } }),
        Reply::View(_)
    ));
    assert_eq!(
        operations(&history_of(&mut session))[1],
        ("n1 t2", "lock a", Outcome::Indeterminate, "the process died")
    );
}

#[test]
fn a_lock_requested_over_the_network_is_not_checked() {
    assert_eq!(history_of(&mut open("mutex", "asked_over_the_network")).check, None);
    assert!(history_of(&mut open("mutex", "another_machine")).check.is_some());
}

/// The page compares this count to decide whether to fetch the history again.
#[test]
fn the_timeline_counts_the_history_events() {
    let mut session = open("replication", "two_primaries");
    let Reply::View(view) = session.handle(Request::Step { events: 1 }) else { panic!("a view") };
    let history = history_of(&mut session);
    assert!(view.timeline.history_len > 0);
    assert_eq!(history.event_count, view.timeline.history_len);
}

fn sample(name: &str) -> String {
    let path = Path::new(env!("CARGO_MANIFEST_DIR")).join("tests/data/histories").join(name);
    fs::read_to_string(&path).unwrap_or_else(|error| panic!("{}: {error}", path.display()))
}

/// Checks a history with a clock that advances by `microseconds` on each read. Also returns the progress replies.
fn check(text: String, model: Option<&str>, microseconds: u64) -> (Result<CheckedRecording, Diagnostic>, Vec<Reply>) {
    check_with(text, CheckOptions { model: model.map(str::to_owned), ..CheckOptions::default() }, microseconds)
}

fn check_with(
    text: String,
    options: CheckOptions,
    microseconds: u64,
) -> (Result<CheckedRecording, Diagnostic>, Vec<Reply>) {
    let now = Cell::new(0);
    let clock = || now.replace(now.get() + microseconds);
    let mut progress = Vec::new();
    let recording = Recording { bytes: text.into_bytes(), options };
    let answer = match file::handle_request(recording, &clock, &mut |reply| progress.push(reply)) {
        Ok(Reply::CheckedRecording(checked)) => Ok(*checked),
        Err(error) => Err(error),
        other => panic!("{other:?}"),
    };
    (answer, progress)
}

#[test]
fn the_model_is_inferred_from_the_functions() {
    for (name, format, model, verdict) in [
        ("knossos/cas-register-bad-cas-failure.edn", "jepsen-edn", "cas-register", Verdict::Violated),
        ("knossos/cas-register-good-memstress3-0.edn", "jepsen-edn", "cas-register", Verdict::Holds),
        ("knossos/mutex-bad-etcd.edn", "jepsen-edn", "mutex", Verdict::Violated),
        ("porcupine/c01-ok.txt", "porcupine-kv", "key-value", Verdict::Holds),
        ("porcupine/c10-bad.txt", "porcupine-kv", "key-value", Verdict::Violated),
        ("porcupine/etcd_000.log", "jepsen-log", "cas-register", Verdict::Violated),
    ] {
        let checked = check(sample(name), None, 0).0.unwrap_or_else(|error| panic!("{name}: {error:?}"));
        let history = &checked.history;
        let result = history.check.as_ref().expect("the history was checked");
        assert_eq!((&*checked.format, &*result.model, result.verdict), (format, model, verdict), "{name}");
        assert_valid_orders(history, result);
        assert!(history.operations.is_sorted_by_key(|operation| operation.invoked_at), "{name}");
        if let Some(violation) = result.failure {
            let operation = &history.operations[violation.operation as usize];
            assert_eq!(Some(violation.at), operation.completed_at, "{name}");
            assert!(
                result.orders[..result.partial_orders as usize]
                    .iter()
                    .all(|order| !order.contains(&violation.operation))
            );
        }
    }
}

#[test]
fn format_and_initial_value_can_be_specified() {
    let text = "{:process 0 :type :invoke :f :read}\n{:process 0 :type :ok :f :read :value 3}\n";
    let check = |format: Option<&str>, initial: Option<&str>| {
        let options =
            CheckOptions { model: None, format: format.map(str::to_owned), initial: initial.map(str::to_owned) };
        check_with(text.to_owned(), options, 0).0
    };
    let verdict = |checked: CheckedRecording| checked.history.check.map(|result| result.verdict);
    let usual = check(None, None).expect("it is a history");
    assert_eq!((usual.format.as_str(), usual.initial.as_str()), ("jepsen-edn", "nil"));
    assert_eq!(check(Some("jepsen-edn"), None), Ok(usual.clone()));
    assert_eq!(verdict(usual), Some(Verdict::Violated));
    assert_eq!(check(None, Some(" 3 ")).map(verdict), Ok(Some(Verdict::Holds)));
    assert_eq!(check(None, Some("nil")).map(verdict), Ok(Some(Verdict::Violated)));
    for (format, initial, line, column, expected) in [
        (None, Some("[1 2x]"), 1, 4, "invalid initial value: invalid number"),
        (Some("jsonl"), None, 1, 2, "invalid JSON"),
        (Some("xml"), None, 0, 0, "unknown format `xml`"),
    ] {
        let error = check(format, initial).expect_err(expected);
        assert!(error.message.contains(expected) && !error.hint.is_empty(), "{error:?}");
        assert_eq!((error.line, error.column), (line, column), "{error:?}");
    }
}

#[test]
fn a_damaged_recording_is_reported_with_its_line() {
    let whole = sample("knossos/cas-register-bad-rethink-fail-minimal.edn");
    let half = whole[..whole.len() / 2].to_owned();
    let error = check(half, None, 0).0.expect_err("half of it is missing");
    assert!(error.line > 1 && !error.hint.is_empty(), "{error:?}");
    let error = check(r#"{"process": 0, "type": "invoke", "f": "dance"}"#.to_owned(), None, 0).0.expect_err("no model");
    assert!(error.hint.contains("model"), "{error:?}");
    let error = check(whole, Some("mutex"), 0).0.expect_err("another model");
    assert!(error.line > 0, "{error:?}");
}

/// Returns twelve concurrent appends that are ambiguous ("1" is a prefix of "10"), followed by a read that no order of
/// them explains.
fn expensive_history() -> String {
    let line = |process: u32, phase: &str, function: &str, value: &str| {
        format!(
            "{{\"process\": {process}, \"type\": \"{phase}\", \"f\": \"{function}\", \"key\": \"x\", \"value\": {value}}}\n"
        )
    };
    let append =
        |phase: &'static str| (0..12).map(move |process| line(process, phase, "append", &format!("\"{process}\"")));
    let read = [line(20, "invoke", "get", "null"), line(20, "ok", "get", "\"nobody's\"")];
    append("invoke").chain(append("ok")).chain(read).collect()
}

#[test]
fn a_long_check_reports_progress_and_times_out() {
    // Each clock read advances time by a quarter of a second.
    let (answer, progress) = check(expensive_history(), None, 250_000);
    let result = answer.expect("it can be read").history.check.expect("the history was checked");
    assert_eq!((result.verdict, result.failure), (Verdict::Unknown, None));
    let explored: Vec<u64> = progress
        .iter()
        .map(|reply| match reply {
            Reply::CheckProgress { operations: 13, explored, .. } => *explored,
            other => panic!("{other:?}"),
        })
        .collect();
    assert!(explored.len() > 100 && explored.is_sorted(), "{explored:?}");
}
