//! Membership changes, per-member alarms, and shutdown.

use raft::embedding::leader;
use sim::{Completion, CrashKind, Fault, NodeId, PropertyResult, Span};

use super::{N1, N2, N3, N4, Run, assert_between, assert_refused, call, call_ok, cluster, run_until, send, store};
use crate::store::{Alarm, StoreError};
use crate::{config, errors};

/// Three members that have been connected for the health interval, and two spares that are not running.
fn with_spares(options: &[(&str, &str)]) -> Run {
    let mut run = cluster(1, &[&[("spares", "2")], options].concat());
    run.crash(N4, CrashKind::Process);
    run.crash(N4 + 1, CrashKind::Process);
    run.run_for(Span::seconds(5));
    send(&mut run, 1, "use n1");
    run
}

fn is_down(run: &Run, member: u16) -> bool {
    run.world.node(NodeId(member)).is_none()
}

#[test]
fn changes_that_would_lose_quorum_are_refused() {
    assert_refused(&mut cluster(1, &[("spares", "1")]), 1, "member add n4", errors::UNHEALTHY);
    let mut run = with_spares(&[]);
    run.crash(N3, CrashKind::PowerLoss);
    run.run_for(Span::seconds(6));
    assert_refused(&mut run, 1, "member add n4", errors::UNHEALTHY);
    assert_refused(&mut run, 1, "member remove n2", errors::UNHEALTHY);
    call_ok(&mut run, 1, "member remove n3");
    call_ok(&mut run, 1, "member add n4");
    assert_refused(&mut run, 1, "member add n5", errors::NOT_ENOUGH_STARTED);
    call_ok(&mut run, 1, "put x 1");
}

#[test]
fn without_the_strict_check_adding_a_member_can_lose_quorum() {
    let mut run = with_spares(&[("strict_reconfig_check", "off")]);
    run.crash(N3, CrashKind::Process);
    call_ok(&mut run, 1, "member add n4");
    assert_eq!(call(&mut run, 1, "put x 1").0, Completion::Indeterminate(errors::DEADLINE_EXCEEDED));
}

#[test]
fn invalid_changes_are_refused() {
    let mut run = with_spares(&[]);
    assert_refused(&mut run, 1, "member add n2", errors::PEER_URL_EXISTS);
    assert_refused(&mut run, 1, "member remove n5", errors::MEMBER_NOT_FOUND);
    assert_refused(&mut run, 1, "member promote n5", errors::MEMBER_NOT_FOUND);
    assert_refused(&mut run, 1, "member promote n2", errors::MEMBER_NOT_LEARNER);
    call_ok(&mut run, 1, "member add n4 --learner");
    assert_refused(&mut run, 1, "member learn n5", errors::TOO_MANY_LEARNERS);
    assert_refused(&mut run, 2, "member promote n4", errors::LEARNER_NOT_READY);
    assert_refused(&mut run, 1, "member add n4", errors::LEARNER_NOT_READY);
    assert_refused(&mut run, 2, "transfer n4", errors::BAD_TRANSFEREE);
    assert_eq!(call_ok(&mut run, 2, "member list"), "n1 started, n2 started, n3 started, n4 unstarted learner");
}

#[test]
fn a_learner_serves_only_serializable_reads_until_it_is_promoted() {
    let mut run = with_spares(&[]);
    call_ok(&mut run, 1, "member learn n4");
    run.restart(N4);
    run.run_for(Span::seconds(2));
    send(&mut run, 2, "use n4");
    assert_refused(&mut run, 2, "put x 1", errors::NOT_FOR_LEARNER);
    assert_refused(&mut run, 2, "get x", errors::NOT_FOR_LEARNER);
    call_ok(&mut run, 2, "get x --consistency=s");
    send(&mut run, 2, "use n4 n2");
    run.run_for(Span::millis(10));
    call_ok(&mut run, 2, "put x 1");
    call_ok(&mut run, 2, "member promote n4");
    assert_eq!(call_ok(&mut run, 1, "member list"), "n1 started, n2 started, n3 started, n4 started");
}

#[test]
fn a_removed_member_exits() {
    let mut run = with_spares(&[]);
    call_ok(&mut run, 1, "member remove n3");
    assert_between(run_until(&mut run, |run| is_down(run, N3)), 0, 300);
    call_ok(&mut run, 1, "member remove n1");
    assert_between(run_until(&mut run, |run| is_down(run, N1)), 0, 1_100);
    run.run_for(Span::seconds(3));
    assert_eq!(call_ok(&mut run, 2, "member list"), "n2 started");
}

#[test]
fn a_member_that_missed_the_defragmentation_raises_its_alarm_again() {
    let mut run = cluster(1, &[("quota", "400")]);
    while matches!(call(&mut run, 1, "put x 1").0, Completion::Ok(_)) {}
    let compact = format!("compact {}", store(&run).revision);
    call_ok(&mut run, 1, &compact);
    run.run_for(Span::millis(100));
    run.crash(N3, CrashKind::Process);
    send(&mut run, 1, "use n1 n2");
    for command in ["defrag", "alarm disarm", "put x 2", "put x 3"] {
        call_ok(&mut run, 1, command);
    }
    run.restart(N3);
    run.run_for(Span::seconds(1));
    assert_eq!(store(&run).alarms, [Alarm::no_space(NodeId(N3))]);
    assert_refused(&mut run, 1, "put x 4", StoreError::NoSpace.message());
}

#[test]
fn a_leader_that_is_stopped_transfers_leadership_after_its_streams_end() {
    for (has_stream, from_ms, to_ms) in [(false, 0, 60), (true, 7_000, 7_060)] {
        let mut run = cluster(1, &[]);
        if has_stream {
            send(&mut run, 1, "watch x");
        }
        run.run_for(Span::millis(10));
        run.fault(Fault::Stop { node: NodeId(N1) });
        assert_between(run_until(&mut run, |run| is_down(run, N1)), from_ms, to_ms);
        assert!(leader(&run.world).is_some_and(|leader| leader.me == NodeId(N2) || leader.me == NodeId(N3)));
        assert_between(call(&mut run, 1, "put x 1").1, 0, 20);
        run.assert_invariants();
    }
}

#[test]
fn a_forced_new_cluster_keeps_the_data_and_the_leases() {
    let mut run = cluster(1, &[]);
    call_ok(&mut run, 1, "register web");
    run.run_for(Span::millis(200));
    run.crash(N2, CrashKind::Process);
    run.crash(N3, CrashKind::Process);
    run.crash(N1, CrashKind::Process);
    run.fault(Fault::RestartWithFlags { node: NodeId(N1), flags: "--force-new-cluster".into() });
    run.run_for(Span::seconds(20));
    assert_eq!(call_ok(&mut run, 1, "member list"), "n1 started");
    assert_eq!(call_ok(&mut run, 1, "lookup web"), "c1");
    run.assert_invariants();
}

/// The fuzzer neither stops etcd's nodes, nor blackholes their connections, nor lets the DB reach its quota.
#[test]
fn members_catch_up_after_a_stop_or_a_blackhole_with_a_small_quota() {
    let commands = ["lock printer", "write printer page", "register web", "cache x", "watch x", "put x 1", "put x 2"];
    let maintenance = ["del x", "compact 5", "defrag", "alarm disarm", "unlock printer"];
    let stops = (0..7).map(|node| Fault::Stop { node: NodeId(node) });
    let blackholes = (0..3).map(|member| Fault::Blackhole { a: NodeId(member), b: NodeId(3 + member) });
    for (fault, seed) in stops.chain(blackholes).zip(1..) {
        let mut run = cluster(seed, &[("quota", "500"), ("ttl", "2s"), ("snapshot_count", "5"), ("catch_up", "2")]);
        let send_all = |run: &mut Run, commands: &[&str]| {
            for command in commands {
                (1..=3).for_each(|number| send(run, number, command));
                run.run_for(Span::millis(200));
            }
        };
        send_all(&mut run, &commands);
        run.fault(fault);
        for commands in [&commands[..], &maintenance, &commands] {
            send_all(&mut run, commands);
        }
        // A member that is shutting down has to exit before it can be restarted.
        for _ in 0..2 {
            run.heal_all();
            run.run_for(Span::seconds(15));
        }
        run.assert_milestone(config::NO_SPACE);
        run.assert_invariants();
        assert_eq!(run.check_property("all_servers_catch_up"), PropertyResult::Holds, "{run}");
    }
}
