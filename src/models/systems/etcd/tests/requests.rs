//! Unary requests: endpoint choice, retries, timeouts and errors.

use sim::{Completion, CrashKind, Fault, NodeId, Protocol, Settings, Span};

use super::{N1, N2, N3, assert_between, assert_refused, call, call_ok, client_id, cluster, has_key, send, store};
use crate::store::StoreError;
use crate::{Etcd, errors};

const LONG_DEADLINE: (&str, &str) = ("request_timeout", "20s");

#[test]
fn every_third_put_fails_while_one_endpoint_is_partitioned_or_paused() {
    for is_paused in [false, true] {
        let mut run = cluster(1, &[("request_timeout", "2s")]);
        if is_paused {
            run.fault(Fault::Pause { node: NodeId(N2) });
        } else {
            run.set_partitioned(&[N2], &[N1, N3], true);
        }
        let outcome = |_| if matches!(call(&mut run, 2, "put x 1").0, Completion::Ok(_)) { '.' } else { 'X' };
        assert_eq!((0..15).map(outcome).collect::<String>(), "X..X..X..X..X..");
    }
}

#[test]
fn a_crashed_endpoint_is_skipped_and_a_paused_one_after_the_keepalive_timeout() {
    let mut run = cluster(1, &[]);
    run.crash(N2, CrashKind::Process);
    run.run_for(Span::millis(10));
    for _ in 0..3 {
        call_ok(&mut run, 2, "put x 1");
    }

    let mut run = cluster(1, &[("request_timeout", "60s")]);
    run.fault(Fault::Pause { node: NodeId(N2) });
    let (completion, elapsed) = call(&mut run, 2, "put x 1");
    assert_eq!(completion, Completion::Indeterminate(errors::PING_FAILED));
    assert_between(elapsed, 38_000, 40_000);
    for _ in 0..3 {
        call_ok(&mut run, 2, "put x 1");
    }
}

#[test]
fn a_put_just_after_the_leader_crashes_is_lost_and_a_read_is_retried() {
    for seed in 1..=16 {
        let mut run = cluster(seed, &[LONG_DEADLINE]);
        run.crash(N1, CrashKind::Process);
        run.run_for(Span::millis(100));
        send(&mut run, 3, "get x");
        let (completion, elapsed) = call(&mut run, 2, "put x 1");
        assert!(
            matches!(completion, Completion::Indeterminate(errors::TIMEOUT | errors::TIMEOUT_LEADER_FAIL)),
            "{run}"
        );
        assert_between(elapsed, 7_000, 7_010);
        assert!(matches!(super::last_completion(&run, 3), Some(Completion::Ok(_))), "{run}");
        assert!(!has_key(&run, "x"));
    }
}

#[test]
fn a_read_without_retries_fails_when_the_leader_changes() {
    let mut run = cluster(1, &[("max_unary_retries", "1"), LONG_DEADLINE]);
    run.crash(N1, CrashKind::Process);
    assert_eq!(call(&mut run, 2, "get x").0, Completion::Failed(errors::LEADER_CHANGED));
}

#[test]
fn requests_without_a_quorum_fail_with_etcds_errors_and_are_not_applied_later() {
    let mut run = cluster(1, &[("max_unary_retries", "1"), LONG_DEADLINE]);
    run.crash(N2, CrashKind::Process);
    run.crash(N3, CrashKind::Process);
    run.run_for(Span::millis(10));
    for (command, expected) in [
        ("put appended 1", Completion::Indeterminate(errors::TIMEOUT)),
        ("put x 1", Completion::Failed(errors::DEADLINE_EXCEEDED)),
        ("get x", Completion::Failed(errors::TIMEOUT)),
    ] {
        let (completion, elapsed) = call(&mut run, 1, command);
        assert_eq!(completion, expected, "{command}");
        assert_between(elapsed, 7_000, 7_010);
    }
    assert_refused(&mut run, 1, "put x 1 --require-leader", errors::NO_LEADER);
    assert_eq!(call_ok(&mut run, 1, "get x --consistency=s"), "not found");
    run.heal_all();
    run.run_for(Span::seconds(5));
    assert!(!has_key(&run, "x"));
}

#[test]
fn the_clients_deadline_cancels_a_put_that_waits_for_a_leader() {
    let mut run = cluster(1, &[("request_timeout", "1s")]);
    run.set_partitioned(&[N2], &[N1, N3], true);
    run.run_for(Span::seconds(3));
    assert_eq!(call(&mut run, 2, "put x 1"), (Completion::Indeterminate(errors::DEADLINE_EXCEEDED), Span::seconds(1)));
    run.run_for(Span::millis(10));
    run.heal_all();
    run.run_for(Span::seconds(3));
    assert!(!has_key(&run, "x"));
}

#[test]
fn a_write_is_not_repeated_after_its_connection_breaks() {
    let mut run = cluster(1, &[]);
    send(&mut run, 2, "put x 1");
    run.run_for(Span::millis(2));
    run.crash(N2, CrashKind::Process);
    run.run_for(Span::seconds(1));
    assert_eq!(super::last_completion(&run, 2), Some(Completion::Indeterminate(errors::EOF)));
    assert!(store(&run).revision <= 2);
}

#[test]
fn invalid_arguments_are_refused() {
    let mut run = cluster(1, &[]);
    assert_refused(&mut run, 1, "lease grant 9000000001", errors::TTL_TOO_LARGE);
    assert_refused(&mut run, 1, "txn create x = 0 then put x 1, put x 2", StoreError::DuplicateKey.message());
    assert_refused(&mut run, 1, &format!("txn create x = 0 then {}", ["get x"; 129].join(", ")), errors::TOO_MANY_OPS);
    assert_refused(&mut run, 1, "get x --rev=9", "etcdserver: mvcc: required revision is a future revision");
}

#[test]
fn an_election_timeout_under_five_heartbeats_or_over_fifty_seconds_is_refused() {
    for (value, is_valid) in [("499ms", false), ("500ms", true), ("50s", true), ("51s", false)] {
        let settings = Settings::with_options::<Etcd>(&[("election_timeout", value)]);
        assert_eq!(settings.and_then(|settings| Etcd::validate(&settings)).is_ok(), is_valid, "{value}");
    }
}

#[test]
fn a_restarted_client_ignores_responses_to_its_previous_process() {
    let mut run = cluster(1, &[("members", "2"), ("failover", "off")]);
    let c1 = client_id(&run, 1);
    run.fault(Fault::Pause { node: NodeId(N2) });
    send(&mut run, 1, "put x 1");
    run.run_for(Span::millis(50));
    run.crash(c1, CrashKind::Process);
    run.restart(c1);
    send(&mut run, 1, "get y");
    run.run_for(Span::millis(50));
    run.fault(Fault::Resume { node: NodeId(N2) });
    run.run_for(Span::seconds(1));
    assert!(
        matches!(super::last_completion(&run, 1), Some(Completion::Ok(outcome)) if outcome.to_string() == "not found")
    );
    run.assert_invariants();
}
