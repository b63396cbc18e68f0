//! The request path under each rule set: which error a client gets, when, and whether its write takes effect.

use machines::key_value::Response;
use sim::Completion::{Failed, Indeterminate, Ok};
use sim::{CrashKind, Fault, NodeId, Span};

use super::{Run, call, elected_cluster, finish, leader, millis_until, server, value};
use crate::{CONSUL_OPTIONS, NACOS_OPTIONS};

/// The client outwaits every server-side deadline.
const LONG_CLIENT_TIMEOUT: &[(&str, &str)] = &[("request_timeout", "60s")];

fn heal_and_read(run: &mut Run) -> sim::Completion<Response> {
    run.heal_all();
    run.run_for(Span::seconds(30));
    run.assert_invariants();
    call(run, 4, "get x").0
}

#[test]
fn etcd_loses_a_proposal_forwarded_to_a_dead_leader() {
    for seed in 1..=10 {
        let mut run = elected_cluster(seed, &[], LONG_CLIENT_TIMEOUT);
        call(&mut run, 4, "put x 1");
        run.crash(0, CrashKind::Process);
        run.run_for(Span::millis(100));
        let (completion, millis) = call(&mut run, 4, "put x 2");
        let is_new_leader = leader(&run) == 1;
        let error = if is_new_leader { "timed out, possibly due to previous leader failure" } else { "timed out" };
        assert_eq!((completion, millis / 100), (Indeterminate(error), 70));
        assert_eq!(call(&mut run, 4, "get x").0, value("1"));
    }
}

#[test]
fn etcd_retries_a_read_across_a_leader_change() {
    let mut run = elected_cluster(1, &[], LONG_CLIENT_TIMEOUT);
    call(&mut run, 4, "put x 1");
    run.crash(0, CrashKind::Process);
    let before = run.trace.sent["ClientRequest"];
    assert_eq!(call(&mut run, 4, "get x").0, value("1"));
    assert_eq!(run.trace.sent["ClientRequest"] - before, 2);
}

#[test]
fn a_deposed_etcd_leader_forwards_a_proposal_again() {
    let mut run = elected_cluster(1, &[], &[("request_timeout", "60s"), ("clients", "3")]);
    call(&mut run, 5, "put x 1");
    run.fault(Fault::Delay { from: NodeId(2), to: NodeId(0), by: Span::millis(200) });
    run.input(3, "transfer n2");
    run.input(5, "put x 2");
    run.run_for(Span::millis(100));
    assert_eq!(leader(&run), 1);
    run.run_for(Span::millis(200));
    assert_eq!(call(&mut run, 4, "get x").0, value("2"));
}

#[test]
fn without_a_leader_a_request_fails_at_the_deadline_and_is_never_applied() {
    let cases = [(&[][..], "timed out", 70), (CONSUL_OPTIONS, "no leader", 70), (NACOS_OPTIONS, "no leader", 0)];
    for (product, error, tenths) in cases {
        let mut run = elected_cluster(1, product, LONG_CLIENT_TIMEOUT);
        call(&mut run, 4, "put x 1");
        run.crash(0, CrashKind::PowerLoss);
        run.crash(2, CrashKind::PowerLoss);
        millis_until(&mut run, |run| server(run, 1).lead.is_none());
        for input in ["put x 2", "get x"] {
            let (completion, millis) = call(&mut run, 4, input);
            assert_eq!((completion, millis / 100), (Failed(error), tenths), "{product:?} {input}");
        }
        assert_eq!(heal_and_read(&mut run), value("1"));
    }
}

#[test]
fn an_rpc_to_a_crashed_leader_fails_at_once() {
    for product in [CONSUL_OPTIONS, NACOS_OPTIONS] {
        let mut run = elected_cluster(1, product, LONG_CLIENT_TIMEOUT);
        call(&mut run, 4, "put x 1");
        run.crash(0, CrashKind::Process);
        run.run_for(Span::millis(100));
        let (completion, millis) = call(&mut run, 4, "put x 2");
        assert_eq!((completion, millis / 100), (Failed("connection to the leader failed"), 0));
        assert_eq!(heal_and_read(&mut run), value("1"));
    }
}

#[test]
fn an_rpc_to_a_paused_leader_is_indeterminate() {
    let cases = [
        (CONSUL_OPTIONS, "connection to the leader failed", 10_000..40_010),
        (NACOS_OPTIONS, "timed out", 5_000..5_010),
    ];
    for (product, error, range) in cases {
        let mut run = elected_cluster(1, product, LONG_CLIENT_TIMEOUT);
        call(&mut run, 4, "put x 1");
        run.fault(Fault::Pause { node: NodeId(0) });
        let (completion, millis) = call(&mut run, 4, "put x 2");
        assert_eq!(completion, Indeterminate(error));
        assert!(range.contains(&millis), "{millis}");
    }
}

#[test]
fn a_write_that_fails_with_leadership_lost_can_still_be_applied() {
    let mut run = elected_cluster(1, CONSUL_OPTIONS, LONG_CLIENT_TIMEOUT);
    run.crash(1, CrashKind::PowerLoss);
    run.crash(2, CrashKind::PowerLoss);
    assert_eq!(call(&mut run, 3, "put x 2").0, Indeterminate("leadership lost while committing log"));
    run.restart(1);
    millis_until(&mut run, |run| server(run, 0).is_leader());
    assert_eq!(call(&mut run, 3, "get x").0, value("2"));
}

#[test]
fn transfers_are_validated_and_block_proposals() {
    for (product, error) in [(&[][..], "proposal dropped"), (CONSUL_OPTIONS, "leadership transfer in progress")] {
        let mut run = elected_cluster(1, product, &[("request_timeout", "60s"), ("spares", "1")]);
        assert_eq!(call(&mut run, 4, "member learn n4").0, Ok(Response::default()));
        assert_eq!(call(&mut run, 4, "transfer n4").0, Failed("bad leader transferee"));
        run.crash(2, CrashKind::PowerLoss);
        run.input(4, "transfer n3");
        assert_eq!(call(&mut run, 4, "put x 1").0, Failed(error));
        run.run_for(run.world.config().election_timeout + Span::millis(10));
        assert_eq!(call(&mut run, 4, "put x 1").0, Ok(Response::default()));
    }
}

#[test]
fn under_hashicorp_rules_a_membership_change_waits_for_the_previous_one() {
    let mut run = elected_cluster(1, CONSUL_OPTIONS, &[("spares", "2")]);
    run.input(5, "member add n4");
    run.input(5, "member add n5");
    finish(&mut run);
    run.run_for(Span::millis(100));
    assert_eq!(server(&run, 0).members.voters.len(), 5);
    call(&mut run, 5, "member remove n5");
    assert!(!server(&run, 4).members.contains(NodeId(4)), "the removed server gets its removal");
    assert_eq!(call(&mut run, 5, "member remove n1").0, Ok(Response::default()));
    run.run_for(Span::millis(100));
    assert!(server(&run, 0).was_removed() && !server(&run, 0).is_leader());
}

#[test]
fn a_member_detects_its_removal_but_ignores_a_replayed_one_that_was_undone() {
    let mut run = elected_cluster(1, &[], &[("batch", "1"), ("spares", "1")]);
    for input in ["member add n4", "member remove n4"] {
        call(&mut run, 4, input);
        run.run_for(Span::millis(200));
    }
    assert!(server(&run, 3).was_removed() && !server(&run, 1).was_removed());
    run.crash(3, CrashKind::Process);
    call(&mut run, 4, "member add n4");
    run.restart(3);
    run.run_for(Span::seconds(1));
    assert!(server(&run, 3).members.contains(NodeId(3)) && !server(&run, 3).was_removed());
}
