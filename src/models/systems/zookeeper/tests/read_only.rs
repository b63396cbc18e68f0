//! Read-only mode: `readonlymode.enabled` and `canBeReadOnly`.

use sim::{Completion, CrashKind, Span};

use super::Run;
use crate::Outcome;
use crate::config::{CONNECTED, CONNECTED_READ_ONLY, SUSPENDED, WATCH_FIRED};
use crate::tree::Response;

const ENTERS_READ_ONLY: &str = "{0} cannot find a leader and enters read-only mode";

/// Nodes 3 and 4 are clients. n1 is partitioned from the other servers, and node 3 can reach only n1.
fn with_minority_server(read_only: &str) -> Run {
    let mut run = Run::new(1, &[("read_only", read_only), ("clients", "2")], &[]);
    run.run_for(Span::seconds(1));
    run.input(4, "create /x 1");
    run.run_for(Span::seconds(1));
    run.set_partitioned(&[0], &[1, 2, 4], true);
    run.set_partitioned(&[3], &[1, 2], true);
    run.input(4, "set /x 2");
    run.run_for(Span::seconds(20));
    run
}

/// `ReadOnlyRequestProcessor`: reads are served, and everything else is rejected, including `sync`.
#[test]
fn a_server_without_a_quorum_serves_only_reads() {
    let mut run = with_minority_server("on");
    for command in ["get /x", "set /x 3", "sync", "multi set /x 3", "lock printer", "take jobs"] {
        run.input(3, command);
        run.run_for(Span::seconds(1));
    }
    assert_eq!(run.milestone_count_at(3, CONNECTED_READ_ONLY), 1, "{run}");
    assert!(
        matches!(&run.responses_at(3)[..], [Outcome::Tree(Response::Data { data, .. })] if data.to_string() == "1"),
        "{run}"
    );
    assert_eq!(run.completions_at(3)[1..], vec![Completion::Failed("NotReadOnly"); 5], "{run}");
    run.assert_invariants();
}

#[test]
fn a_minority_server_rejects_clients_without_read_only_mode() {
    let mut run = with_minority_server("off");
    run.input(3, "get /x");
    run.run_for(Span::seconds(30));
    assert_eq!(run.milestone_count_at(3, CONNECTED) + run.milestone_count_at(3, CONNECTED_READ_ONLY), 0, "{run}");
    assert_eq!(run.responses_at(3), [], "{run}");
}

/// `QuorumPeer.run` waits 2 s, or one tick if that is longer.
#[test]
fn read_only_mode_starts_after_a_grace_period() {
    for (tick, min_ms, max_ms) in [("500ms", 2_000, 2_100), ("2s", 2_000, 2_100), ("5s", 5_000, 5_100)] {
        let mut run = Run::new(1, &[("read_only", "on"), ("tick_time", tick)], &[]);
        run.run_for(Span::seconds(1));
        assert_eq!(run.note_count(ENTERS_READ_ONLY), 0, "{run}");
        run.crash(1, CrashKind::Process);
        run.crash(2, CrashKind::Process);
        while run.milestone_count_at(0, zab::config::LEFT) == 0 {
            run.run_for(Span::millis(1));
        }
        let from = run.world.now();
        while run.note_count(ENTERS_READ_ONLY) == 0 && run.world.now().since(from) < Span::seconds(60) {
            run.run_for(Span::millis(10));
        }
        let elapsed = run.world.now().since(from);
        assert!((Span::millis(min_ms)..Span::millis(max_ms)).contains(&elapsed), "{tick} {elapsed:?}\n{run}");
    }
}

/// `ReadOnlyZooKeeperServer.validateSession`: a global session cannot be resumed at a read-only server.
#[test]
fn a_global_session_is_not_resumed_read_only() {
    let mut run = Run::new(1, &[("read_only", "on"), ("clients", "1"), ("client_release", "3.9.2")], &[]);
    run.run_for(Span::seconds(1));
    run.input(3, "create /x 1");
    run.run_for(Span::seconds(1));
    run.crash(1, CrashKind::Process);
    run.crash(2, CrashKind::Process);
    run.run_for(Span::seconds(60));
    run.input(3, "get /x");
    run.run_for(Span::seconds(10));
    assert_eq!(run.milestone_count_at(3, SUSPENDED), 1, "{run}");
    assert_eq!(run.milestone_count_at(3, CONNECTED_READ_ONLY), 0, "{run}");
    assert!(
        matches!(run.responses_at(3)[..], [Outcome::Tree(Response::Created(_))]),
        "only the create succeeds\n{run}"
    );
    run.assert_invariants();
}

/// `ClientCnxn.pingRwServer`: the client moves to the first read-write server, where its watches fire.
#[test]
fn a_read_only_client_moves_to_a_read_write_server() {
    let mut run = with_minority_server("on");
    run.input(3, "get -w /x");
    run.run_for(Span::seconds(1));
    run.set_partitioned(&[3], &[2], false);
    run.run_for(Span::seconds(60));
    assert_eq!(run.note_count("{0} finds read-write server {1} and switches to it"), 1, "{run}");
    assert_eq!(run.milestone_count_at(3, WATCH_FIRED), 1, "{run}");
    run.input(3, "set /x 3");
    run.run_for(Span::seconds(1));
    assert!(matches!(run.responses_at(3)[..], [_, Outcome::Tree(Response::Stat(_))]), "{run}");
    run.assert_invariants();
}

/// `addWatch` opens a session like any other command.
#[test]
fn add_watch_opens_a_session() {
    let mut run = Run::new(1, &[("clients", "2")], &[]);
    run.run_for(Span::seconds(1));
    run.input(3, "addWatch /x");
    run.run_for(Span::seconds(1));
    run.input(4, "create /x 1");
    run.run_for(Span::seconds(1));
    assert_eq!(run.milestone_count_at(3, WATCH_FIRED), 1, "{run}");
    run.assert_invariants();
}
