//! Unsafe recovery: no invariant is violated unless an acknowledged write is really lost.

use sim::{CrashKind, Fault, NodeId, PropertyResult, Span};

use super::{Run, call, elected_cluster, leader, server, value};
use crate::describe::cluster::acked_writes;
use crate::{CONSUL_OPTIONS, Recovery};

fn recover(run: &mut Run, node: u16, flags: &str) {
    run.crash(node, CrashKind::Process);
    run.fault(Fault::RestartWithFlags { node: NodeId(node), flags: flags.into() });
}

#[test]
fn force_new_cluster_keeps_committed_entries_only_and_can_grow_again() {
    let mut run = elected_cluster(1, &[], &[("spares", "1")]);
    call(&mut run, 4, "put x 1");
    run.crash(1, CrashKind::PowerLoss);
    run.crash(2, CrashKind::PowerLoss);
    call(&mut run, 4, "put x 2");
    recover(&mut run, 0, "--force-new-cluster");
    run.run_for(Span::seconds(3));
    run.input(4, "use n1");
    assert_eq!(call(&mut run, 4, "get x").0, value("1"));
    call(&mut run, 4, "member add n4");
    call(&mut run, 4, "put x 3");
    run.crash(0, CrashKind::PowerLoss);
    run.restart(0);
    run.run_for(Span::seconds(5));
    assert_eq!(server(&run, 3).members.voters, [NodeId(0), NodeId(3)]);
    assert_eq!(run.check_property("all_servers_catch_up"), PropertyResult::Holds);
    assert_eq!(acked_writes(&run.world).lost, 0);
    run.assert_invariants();
}

#[test]
fn returning_members_are_rejected_by_the_forced_cluster() {
    let mut run = elected_cluster(1, &[], &[]);
    call(&mut run, 3, "put x 1");
    run.run_for(Span::millis(200));
    run.crash(1, CrashKind::PowerLoss);
    run.crash(2, CrashKind::PowerLoss);
    recover(&mut run, 0, "--force-new-cluster");
    run.run_for(Span::seconds(3));
    run.heal_all();
    run.run_for(Span::seconds(5));
    assert!(server(&run, 1).was_removed() || server(&run, 2).was_removed());
    assert_eq!(leader(&run), 0);
    run.assert_invariants();
}

#[test]
fn a_lost_write_is_the_only_violation_and_is_reported_once() {
    let mut run = elected_cluster(1, &[], &[("snapshot_count", "3")]);
    call(&mut run, 3, "put x 1");
    run.run_for(Span::millis(200));
    run.crash(2, CrashKind::Process);
    call(&mut run, 3, "put x 2");
    run.crash(0, CrashKind::PowerLoss);
    run.crash(1, CrashKind::PowerLoss);
    recover(&mut run, 2, "--force-new-cluster");
    run.run_for(Span::seconds(3));
    run.input(3, "use n3");
    for _ in 0..5 {
        call(&mut run, 3, "put y 1");
    }
    assert_eq!(call(&mut run, 3, "get x").0, value("1"));
    let violated: Vec<&str> = run.violations.iter().map(|violation| violation.property).collect();
    assert_eq!((violated, acked_writes(&run.world).lost), (vec!["linearizable"], 1));
}

#[test]
fn peers_recovery_applies_uncommitted_entries_and_converges_from_one_or_all_survivors() {
    for (seed, restarted) in (1..=6).zip([&[0][..], &[0, 1]].into_iter().cycle()) {
        let mut run = elected_cluster(seed, CONSUL_OPTIONS, &[("voters", "5")]);
        call(&mut run, 5, "put x 1");
        (2..5).for_each(|node| run.crash(node, CrashKind::PowerLoss));
        call(&mut run, 5, "put x 2");
        restarted.iter().for_each(|node| recover(&mut run, *node, "--peers n1 n2"));
        run.run_for(Span::seconds(40));
        assert_eq!(call(&mut run, 6, "get x").0, value("2"));
        for id in 0..2 {
            let members = &server(&run, id).members;
            assert!(members.voters == [NodeId(0), NodeId(1)] && !members.is_forced(), "{members:?}");
        }
        run.heal_all();
        run.run_for(Span::seconds(1));
        assert_eq!(run.check_property("all_servers_catch_up"), PropertyResult::Holds);
        run.assert_invariants();
    }
}

#[test]
fn invalid_recoveries_change_nothing() {
    for flags in ["--force-new-cluster", "--peers n4 n5"] {
        assert_eq!(Recovery::parse(flags).expect(flags).to_string(), flags);
    }
    for flags in ["--force", "--peers", "--peers n1 n1", "--peers c1", "--force-new-cluster n1"] {
        assert!(Recovery::parse(flags).is_err(), "{flags}");
    }
    let mut run = elected_cluster(1, &[], &[("spares", "1")]);
    recover(&mut run, 1, "--peers n2 n9");
    recover(&mut run, 3, "--force-new-cluster");
    assert!([1, 3].into_iter().all(|id| server(&run, id).members.voters.len() == 3));
}
