//! Leases, the keep-alive loop, and the recipes that depend on them.

use sim::{Completion, CrashKind, Fault, NodeId, Span};

use super::{
    N1, N2, N3, Run, assert_between, call_ok, client, client_id, cluster, has_key, last_completion, run_until, send,
};
use crate::{Outcome, errors};

/// A cluster in which each client holds a key under its lease, at a phase of the keep-alive loop that depends on the
/// seed.
fn with_holders(seed: u64, options: &[(&str, &str)]) -> Run {
    let mut run = cluster(seed, options);
    for number in 1..=3 {
        send(&mut run, number, &format!("register held{number} a"));
    }
    run.run_for(Span::millis(1_000 + seed * 170));
    run
}

#[test]
fn healthy_clients_keep_their_leases_when_the_leader_crashes() {
    for seed in 1..=20 {
        let mut run = with_holders(seed, &[]);
        run.crash(N1, CrashKind::Process);
        run.run_for(Span::seconds(16));
        assert!((1..=3).all(|number| client(&run, number).session.lease.is_some()), "{run}");
        assert_eq!(super::store(&run).key_values().count(), 3, "{run}");
    }
}

/// A renewal that is forwarded to the paused leader hangs for 7 s, which outlasts a TTL of 10 s. Real etcd lost 6 of
/// 24.
#[test]
fn a_paused_leader_loses_some_leases_and_resuming_loses_no_more() {
    let mut lost = 0;
    for seed in 1..=20 {
        let mut run = cluster(seed, &[]);
        send(&mut run, 2, "use n2");
        send(&mut run, 2, "register held a");
        run.run_for(Span::millis(1_000 + seed * 170));
        run.fault(Fault::Pause { node: NodeId(N1) });
        run.run_for(Span::seconds(15));
        let lease = client(&run, 2).session.lease;
        lost += u32::from(lease.is_none());
        run.fault(Fault::Resume { node: NodeId(N1) });
        run.run_for(Span::seconds(1));
        assert_eq!(client(&run, 2).session.lease, lease, "{run}");
        run.assert_invariants();
    }
    assert!((2..=10).contains(&lost), "{lost}");
}

#[test]
fn the_keep_alive_stream_leaves_a_member_without_a_leader() {
    let mut run = with_holders(1, &[("ttl", "20s")]);
    let member = client(&run, 1).session.member().expect("the stream is open");
    assert_eq!(member, NodeId(N3));
    run.set_partitioned(&[N3], &[N1, N2], true);
    run.run_for(Span::seconds(25));
    assert!(client(&run, 1).session.member().is_some_and(|other| other != member));
    assert!(has_key(&run, "held1"));
}

#[test]
fn a_dead_holders_key_is_deleted_after_the_ttl_and_a_stopped_holders_at_once() {
    let mut run = with_holders(1, &[("ttl", "5s")]);
    run.fault(Fault::Stop { node: NodeId(client_id(&run, 1)) });
    run.crash(client_id(&run, 2), CrashKind::Process);
    assert_between(run_until(&mut run, |run| !has_key(run, "held1")), 0, 10);
    assert_between(run_until(&mut run, |run| !has_key(run, "held2")), 3_000, 5_510);
}

#[test]
fn the_minimum_ttl_follows_the_election_timeout() {
    for (election_timeout, granted) in [("1s", "lease 1 for 2 s"), ("5s", "lease 1 for 8 s")] {
        assert_eq!(call_ok(&mut cluster(1, &[("election_timeout", election_timeout)]), 1, "lease grant 1"), granted);
    }
}

#[test]
fn a_campaign_succeeds_after_its_lease_has_ended_and_a_lock_does_not() {
    for (acquire, release, expected) in [
        ("campaign a", "resign a", Completion::Ok(Outcome::Locked(3))),
        ("lock a", "unlock a", Completion::Failed(errors::SESSION_EXPIRED)),
    ] {
        let mut run = cluster(1, &[]);
        call_ok(&mut run, 1, acquire);
        send(&mut run, 2, acquire);
        run.run_for(Span::millis(100));
        call_ok(&mut run, 3, "lease revoke 2");
        run.run_for(Span::seconds(5));
        assert_eq!(last_completion(&run, 2), None, "a waiter does not watch its session");
        call_ok(&mut run, 1, release);
        run.run_for(Span::millis(100));
        assert_eq!(last_completion(&run, 2), Some(expected));
        run.assert_invariants();
    }
}
