//! Watch and keep-alive streams with the options of the API.

use sim::{CrashKind, Span};

use super::relay::{FrontEnd, NOTHING};
use super::{N2, N3, call_ok, client, cluster, send};
use crate::errors;

/// A cluster with the watch stream 1 to n1.
fn with_stream(options: &[(&str, &str)]) -> FrontEnd {
    let mut app = FrontEnd::new(options);
    assert_eq!(app.send(&["stream 1 n1 watch"]), NOTHING);
    app
}

/// Makes a request at n1, and returns what stream 1 receives.
fn events_of(app: &mut FrontEnd, request: &str) -> Vec<String> {
    let mut outputs = app.send(&[&format!("rpc 2 n1 {request}")]);
    outputs.retain(|output| output.starts_with('1'));
    outputs
}

#[test]
fn watches_apply_their_filters_and_add_previous_values() {
    let mut app = with_stream(&[]);
    app.send(&["send 1 watch 0 a c --prev-kv", "send 1 watch 1 a --no-put", "send 1 watch 2 b --from-key --no-delete"]);
    assert_eq!(events_of(&mut app, "put a 1"), ["1 @2: watch 0 a=1"]);
    assert_eq!(events_of(&mut app, "put a 2"), ["1 @3: watch 0 a=2 (was 1)"]);
    assert_eq!(events_of(&mut app, "put c 1"), ["1 @4: watch 2 c=1"]);
    assert_eq!(events_of(&mut app, "del a z"), ["1 @5: watch 0 a deleted (was 2)", "1 @5: watch 1 a deleted"]);
    assert_eq!(app.send(&["send 1 unwatch 0", "send 1 unwatch 7"]), ["1 @5: canceled 0"]);
    assert_eq!(events_of(&mut app, "put a 3"), NOTHING);
}

#[test]
fn a_watch_from_a_compacted_revision_is_created_and_then_canceled() {
    let mut app = with_stream(&[]);
    app.send(&["rpc 2 n1 put x 1", "rpc 3 n1 put x 2", "rpc 4 n1 compact 3"]);
    assert_eq!(app.send(&["send 1 watch 0 x --rev=2"]), ["1 @3: created 0", "1 @3: compacted 0 at 3"]);
    assert_eq!(app.send(&["send 1 watch 0 x --rev=3"]), ["1 @3: created 0", "1 @3: watch 0 x=2"]);
}

#[test]
fn a_long_history_arrives_in_batches_of_a_thousand_revisions() {
    let mut app = with_stream(&[("members", "1")]);
    for _ in 0..11 {
        let puts: Vec<String> = (2..102).map(|id| format!("rpc {id} n1 put x 1")).collect();
        app.send(&puts.iter().map(String::as_str).collect::<Vec<_>>());
    }
    let outputs = app.send(&["send 1 watch 0 x --rev=1"]);
    assert_eq!(outputs.iter().map(|output| output.matches("x=1").count()).collect::<Vec<_>>(), [0, 1_000, 100]);
}

#[test]
fn a_progress_request_is_answered_once_every_watch_has_started() {
    let mut app = with_stream(&[]);
    assert_eq!(app.send(&["send 1 progress"]), NOTHING, "the stream has no watch");
    assert_eq!(app.send(&["send 1 watch 0 y", "send 1 progress"]), ["1 @1: created 0", "1 @1: progress"]);
    assert_eq!(app.send(&["send 1 watch 1 x --rev=3", "send 1 progress"]), ["1 @1: created 1"]);
    assert_eq!(events_of(&mut app, "put x 1"), NOTHING);
    assert_eq!(events_of(&mut app, "put x 2"), ["1 @3: watch 1 x=2"]);
    assert_eq!(app.send(&["send 1 progress"]), ["1 @3: progress"]);
}

#[test]
fn progress_notifications_skip_an_interval_with_events() {
    let mut app = with_stream(&[("progress_notify_interval", "5s")]);
    app.send(&["send 1 watch 0 x --progress-notify", "send 1 watch 1 y --progress-notify", "send 1 watch 2 z"]);
    events_of(&mut app, "put x 1");
    assert_eq!(app.wait(6), ["1 @2: progress 1"]);
    assert_eq!(app.wait(5), ["1 @2: progress 0", "1 @2: progress 1"]);
}

#[test]
fn renewals_are_answered_in_order() {
    let mut app = FrontEnd::new(&[]);
    app.send(&["rpc 1 n1 lease grant 5", "rpc 2 n1 lease grant 8"]);
    for member in ["n1", "n2"] {
        let open = format!("stream 3 {member} keep-alive");
        let outputs = app.send(&[&open, "send 3 keep-alive 2", "send 3 keep-alive 9", "send 3 keep-alive 1"]);
        assert_eq!(outputs, ["3 @1: lease 2 ttl 8", "3 @1: lease 9 ttl 0", "3 @1: lease 1 ttl 5"], "{member}");
        app.send(&["cancel 3"]);
        app.wait(4);
    }
}

#[test]
fn only_streams_that_require_a_leader_end_after_quorum_loss() {
    let mut app = with_stream(&[]);
    app.send(&["stream 2 n1 watch --require-leader", "stream 3 n1 keep-alive --require-leader"]);
    app.crash(N2, CrashKind::Process);
    app.crash(N3, CrashKind::Process);
    let no_leader = |id: u64| format!("{id}: {}", errors::NO_LEADER);
    assert_eq!(app.wait(6), [no_leader(2), no_leader(3)]);
    assert_eq!(app.send(&["stream 4 n1 watch --require-leader"]), [no_leader(4)]);
    assert_eq!(app.send(&["send 1 watch 0 x"]), ["1 @1: created 0"]);
}

#[test]
fn a_scripted_watch_with_options_resumes_after_its_progress_notification() {
    let mut run = cluster(1, &[("failover", "off"), ("progress_notify_interval", "1s")]);
    send(&mut run, 2, "watch x --prev-kv --progress-notify");
    for command in ["put x 1", "put x 2", "put y 1", "put y 2"] {
        call_ok(&mut run, 1, command);
    }
    run.run_for(Span::seconds(3));
    assert_eq!(client(&run, 2).watches[0].next_revision, 6);
    call_ok(&mut run, 1, "compact 5");
    run.crash(N2, CrashKind::Process);
    run.restart(N2);
    run.run_for(Span::seconds(3));
    call_ok(&mut run, 1, "del x");
    run.run_for(Span::millis(100));
    assert_eq!(run.note_count("{0} receives the previous value {1}"), 2);
    run.assert_invariants();
}
