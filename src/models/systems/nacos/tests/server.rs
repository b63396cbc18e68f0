//! The server: failure detection, pushes and storage.

use sim::{Completion, CrashKind, Fault, NodeId, PropertyResult, Span};

use super::{C1, C2, Run, assert_between, call, cluster, run_until, server};
use crate::{Outcome, config, errors};

fn is_healthy(run: &Run) -> bool {
    server(run, 0).instance("ledger", "c1").is_some_and(|instance| instance.is_healthy)
}

/// c1 is a persistent instance whose checks have reached their shortest interval.
fn persistent(seed: u64, options: &[(&str, &str)]) -> Run {
    let mut run = cluster(seed, options);
    assert_eq!(call(&mut run, C1, "register ledger --persistent").0, Completion::Ok(Outcome::Done));
    run.run_for(Span::seconds(40));
    run
}

#[test]
fn a_refused_probe_counts_at_once_and_recovery_takes_three() {
    for seed in 0..8 {
        let mut run = persistent(seed, &[]);
        run.crash(C1, CrashKind::Process);
        assert_between(run_until(&mut run, |run| !is_healthy(run)), 0, 1_100);
        run.restart(C1);
        assert_between(run_until(&mut run, is_healthy), 3_000, 6_000);
    }
}

#[test]
fn probe_timeouts_count_after_three_and_a_pause_is_not_noticed() {
    let mut run = persistent(1, &[]);
    run.fault(Fault::Pause { node: NodeId(C1) });
    run.run_for(Span::seconds(20));
    assert!(is_healthy(&run));
    run.crash(C1, CrashKind::PowerLoss);
    assert_between(run_until(&mut run, |run| !is_healthy(run)), 2_000, 4_000);
}

#[test]
fn dead_instances_are_reported_healthy_only_with_service_metadata() {
    for (metadata, count) in [("off", 0), ("on", 1)] {
        let mut run = persistent(1, &[("service_metadata", metadata)]);
        run.crash(C1, CrashKind::Process);
        run.run_for(Span::seconds(3));
        let (Completion::Ok(Outcome::Instances(info)), _) = call(&mut run, C2, "instances ledger") else {
            panic!("{run}")
        };
        assert_eq!((info.instances.len(), info.selected().count()), (1, count));
    }
}

#[test]
fn a_silent_client_is_ejected_after_twenty_seconds_and_a_detection() {
    for seed in 0..12 {
        let mut run = cluster(seed, &[]);
        call(&mut run, C1, "register orders");
        run.crash(C1, CrashKind::PowerLoss);
        assert_between(run_until(&mut run, |run| server(run, 0).instance("orders", "c1").is_none()), 24_900, 28_100);
        run.assert_invariants();
    }
}

#[test]
fn a_push_is_retried_until_it_is_acknowledged() {
    for sdk in ["2.x", "1.x"] {
        let mut run = cluster(1, &[("sdk", sdk)]);
        call(&mut run, C2, "subscribe orders");
        run.run_for(Span::seconds(1));
        run.fault(Fault::Pause { node: NodeId(C2) });
        call(&mut run, C1, "register orders");
        run_until(&mut run, |run| run.milestone_count(config::CHANGE_PUSHED) == 1);
        assert_between(run_until(&mut run, |run| run.milestone_count(config::PUSH_RETRIED) == 1), 5_950, 6_050);
        run.fault(Fault::Resume { node: NodeId(C2) });
        run.run_for(Span::seconds(20));
        assert_eq!(
            (run.milestone_count(config::PUSH_RETRIED), run.check_property("subscribers_converge")),
            (1, PropertyResult::Holds)
        );
    }
}

#[test]
fn a_restarted_server_serves_the_published_configuration() {
    for (storage, how) in
        [("embedded", CrashKind::Process), ("embedded", CrashKind::TornWrite), ("mysql", CrashKind::PowerLoss)]
    {
        let mut run = cluster(1, &[("storage", storage)]);
        call(&mut run, C1, "publish app.yaml 1");
        run.crash(2, how);
        run.restart(2);
        run.run_for(Span::seconds(20));
        assert_eq!(run.check_property("configurations_converge"), PropertyResult::Holds, "{run}");
        run.assert_invariants();
    }
}

#[test]
fn mysql_needs_no_majority_and_servers_poll_for_missed_changes() {
    let mut run = cluster(1, &[("storage", "mysql")]);
    run.set_partitioned(&[0], &[1, 2], true);
    assert_eq!(call(&mut run, C1, "publish app.yaml 1").0, Completion::Ok(Outcome::Done));
    assert_between(
        run_until(&mut run, |run| run.check_property("configurations_converge") == PropertyResult::Holds),
        50,
        30_100,
    );
}

/// The pool and the client both wait for 3 s, and the client started first.
#[test]
fn without_mysql_the_client_times_out_first() {
    let mut run = cluster(1, &[("storage", "mysql")]);
    run.crash(6, CrashKind::Process);
    run.run_for(Span::seconds(1));
    assert_eq!(call(&mut run, C1, "publish app.yaml 1").0, Completion::Indeterminate(errors::TIMEOUT));
}

#[test]
fn a_crash_leaves_replicas_behind_and_a_stop_removes_them() {
    for (fault, replicas) in
        [(Fault::Crash { node: NodeId(0), kind: CrashKind::Process }, 2), (Fault::Stop { node: NodeId(0) }, 1)]
    {
        let mut run = cluster(1, &[]);
        call(&mut run, C1, "register orders");
        run.run_for(Span::seconds(2));
        run.fault(fault);
        run.run_for(Span::seconds(10));
        assert!(run.world.node(NodeId(0)).is_none());
        assert_eq!(server(&run, 2).distro.clients.len(), replicas);
    }
}

#[test]
fn a_restarted_server_replays_old_lock_requests_by_its_present_clock() {
    let mut run = cluster(1, &[]);
    call(&mut run, C1, "lock printer");
    run.input(C2, "lock printer");
    run.run_for(Span::seconds(45));
    run.crash(2, CrashKind::Process);
    run.restart(2);
    let holder =
        |id| server(&run, id).raft.machine.locks.by_name.values().next()?.holder.map(|held| held.owner.client.0);
    assert_eq!([0, 1, 2].map(holder), [Some(C1), Some(C1), Some(C2)]);
    run.run_for(Span::seconds(20));
    run.assert_invariants();
}
