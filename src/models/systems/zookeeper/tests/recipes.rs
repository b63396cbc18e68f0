//! Curator's retries and session handling.

use sim::{Completion, CrashKind, Fault, NodeId, Span};

use super::{Run, call, child_count, client, cluster, run_until};
use crate::Outcome;
use crate::client::recipe::Phase;

fn crash_all(run: &mut Run) {
    for server in 0..3 {
        run.crash(server, CrashKind::Process);
    }
}

fn holds_lock(run: &Run, id: u16) -> bool {
    client(run, id).recipes.iter().any(|recipe| recipe.phase == Phase::Held)
}

/// CURATOR-595 reports 4001 ms for a session timeout of 4 s.
#[test]
fn curator_gives_up_the_session_after_its_timeout() {
    let mut run = cluster(1, &[("session_timeout", "4s"), ("client_release", "3.9.2")]);
    call(&mut run, 3, "lock printer");
    crash_all(&mut run);
    run_until(&mut run, |run| !client(run, 3).session.is_connected());
    assert_eq!(run_until(&mut run, |run| !holds_lock(run, 3)), 4_000, "{run}");
    run.heal_all();
    assert!(matches!(call(&mut run, 4, "lock printer").0, Completion::Ok(_)), "{run}");
    run.assert_invariants();
}

/// 15 s for a connection, sleeps of 3 to 11 s in all, and four attempts of at most 2.1 s.
#[test]
fn acquire_and_release_fail_after_three_retries_and_leave_no_znode() {
    for seed in 1..=10 {
        let mut run = cluster(seed, &[("session_timeout", "1h"), ("tick_time", "10s")]);
        call(&mut run, 3, "lock printer");
        call(&mut run, 4, "get /printer");
        crash_all(&mut run);
        run.run_for(Span::seconds(1));
        for (id, command, expected) in [
            (4, "lock printer", Completion::Failed("ConnectionLoss")),
            (3, "unlock printer", Completion::Indeterminate("ConnectionLoss")),
        ] {
            let (result, elapsed) = call(&mut run, id, command);
            assert!(result == expected && (18_000..34_500).contains(&elapsed), "{result:?} after {elapsed} ms\n{run}");
        }
        run.heal_all();
        run.run_for(Span::seconds(5));
        assert!(child_count(&run, "/printer") == 0 && client(&run, 3).session.id == Some(1), "{run}");
        run.assert_invariants();
    }
}

#[test]
fn a_waiter_that_loses_its_session_queues_again() {
    let mut run = cluster(1, &[]);
    call(&mut run, 3, "lock printer");
    run.input(4, "lock printer");
    run.run_for(Span::seconds(1));
    run.set_partitioned(&[4], &[0, 1, 2], true);
    run_until(&mut run, |run| client(run, 4).session.is_expired);
    run.heal_all();
    run.run_for(Span::seconds(10));
    assert!(run.completions_at(4).is_empty() && child_count(&run, "/printer") == 2, "{run}");
    call(&mut run, 3, "unlock printer");
    run_until(&mut run, |run| holds_lock(run, 4));
    run.assert_invariants();
}

/// The servers still have the old session when they return, so the latch has to delete its old znode.
#[test]
fn a_leader_latch_rejoins_with_a_new_session() {
    let mut run = cluster(1, &[]);
    call(&mut run, 3, "lead app");
    crash_all(&mut run);
    run.run_for(Span::seconds(60));
    assert!(!holds_lock(&run, 3), "{run}");
    run.heal_all();
    let elapsed = run_until(&mut run, |run| holds_lock(run, 3));
    assert!(elapsed < 5_000 && child_count(&run, "/app") == 1, "{elapsed}\n{run}");
    run.assert_invariants();
}

#[test]
fn a_barrier_fails_when_the_connection_is_lost() {
    let mut run = cluster(1, &[]);
    run.input(3, "meet 2 start");
    run.run_for(Span::seconds(1));
    run.fault(Fault::Reset { a: NodeId(0), b: NodeId(3) });
    run.run_for(Span::seconds(2));
    assert_eq!((run.completions_at(3), child_count(&run, "/start")), (vec![Completion::Failed("ConnectionLoss")], 0));
}

#[test]
fn a_lock_creates_its_missing_ancestors() {
    assert!(matches!(call(&mut cluster(1, &[]), 3, "lock /locks/a/printer").0, Completion::Ok(_)));
}

fn is_ok(completion: &Completion<Outcome>) -> bool {
    matches!(completion, Completion::Ok(_))
}

fn ok_counts(run: &mut Run) -> [usize; 3] {
    run.run_for(Span::seconds(1));
    [3, 4, 5].map(|id| run.completions_at(id).iter().filter(|completion| is_ok(completion)).count())
}

#[test]
fn a_lock_is_reentrant_and_stays_held_until_its_last_release() {
    for acquire in ["lock printer", "share printer"] {
        let mut run = cluster(1, &[]);
        let first = call(&mut run, 3, acquire).0;
        assert!(is_ok(&first) && call(&mut run, 3, acquire) == (first, 0), "{run}");
        run.input(4, "lock printer");
        run.input(3, "unlock printer");
        assert_eq!((ok_counts(&mut run), child_count(&run, "/printer")), ([3, 0, 0], 2), "{run}");
        run.input(3, "unlock printer");
        assert_eq!(ok_counts(&mut run), [4, 1, 0], "{run}");
        run.assert_invariants();
    }
}

#[test]
fn a_leader_latch_checks_its_znode_after_a_reconnect() {
    for policy in ["stop", "continue"] {
        let mut run = cluster(1, &[("suspended", policy)]);
        call(&mut run, 3, "lead app");
        run.input(4, "lead app");
        for is_deleted in [false, true] {
            if is_deleted {
                assert!(is_ok(&call(&mut run, 5, "delete /app/c3.1-lock-0000000000").0), "{run}");
            }
            run.fault(Fault::Reset { a: client(&run, 3).connection.server, b: NodeId(3) });
            run.run_for(Span::seconds(4));
            assert_eq!((holds_lock(&run, 3), holds_lock(&run, 4)), (!is_deleted, is_deleted), "{run}");
            assert_eq!(child_count(&run, "/app"), 2, "{run}");
        }
        run.assert_invariants();
    }
}

#[test]
fn a_slow_member_passes_a_barrier_that_the_other_is_already_leaving() {
    let mut run = cluster(1, &[]);
    run.input(3, "meet 2 start");
    assert_eq!(ok_counts(&mut run), [0, 0, 0], "{run}");
    run.fault(Fault::Pause { node: NodeId(3) });
    call(&mut run, 4, "meet 2 start");
    run.input(4, "leave start");
    assert_eq!(ok_counts(&mut run), [0, 1, 0], "{run}");
    run.fault(Fault::Resume { node: NodeId(3) });
    assert_eq!(ok_counts(&mut run), [1, 1, 0], "{run}");
    run.assert_invariants();
}

#[test]
fn members_leave_a_barrier_together_in_any_order_and_can_reuse_it() {
    let mut run = cluster(1, &[]);
    for (order, done) in [[3, 4, 5], [5, 4, 3], [4, 3, 5]].into_iter().zip((0..).step_by(2)) {
        for (ids, command, before) in [([3, 4, 5], "meet 3 start", done), (order, "leave start", done + 1)] {
            for id in ids {
                assert_eq!(ok_counts(&mut run), [before; 3], "{run}");
                run.input(id, command);
            }
        }
        assert_eq!((ok_counts(&mut run), child_count(&run, "/start")), ([done + 2; 3], 0), "{run}");
    }
    run.assert_invariants();
}

#[test]
fn a_late_member_passes_an_open_barrier() {
    let mut run = cluster(1, &[]);
    call(&mut run, 3, "meet 1 start");
    assert!(is_ok(&call(&mut run, 4, "meet 5 start").0), "{run}");
}
