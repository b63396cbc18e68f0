//! Elections, replication, snapshots and membership changes.

use sim::{Completion, CrashKind, Fault, NodeId, Span};

use super::{Run, leader, value};
use crate::config::{ELECTED, SNAPSHOT_INSTALLED, STEPPED_DOWN};

const SECOND: Span = Span::seconds(1);

#[test]
fn a_leader_is_elected_and_commits() {
    let mut run = Run::new(1, &[("voters", "3")], &[]);
    run.run_for(SECOND.times(3));
    run.input(3, "put x 1");
    run.input(4, "get x");
    run.run_for(SECOND);
    run.input(4, "get x");
    run.run_for(SECOND);
    run.assert_invariants();
    assert_eq!(run.milestone_count(ELECTED), 1);
    run.assert_completed(4, value("1"));
}

#[test]
fn a_new_leader_is_elected_after_a_crash() {
    for kind in [CrashKind::Process, CrashKind::PowerLoss] {
        let mut run = Run::new(2, &[], &[]);
        run.run_for(SECOND.times(3));
        let old = leader(&run);
        run.crash(old, kind);
        run.run_for(SECOND.times(4));
        assert_ne!(leader(&run), old);
        run.restart(old);
        run.input(5, "put x 1");
        run.run_for(SECOND.times(3));
        run.assert_invariants();
        assert_eq!(run.check_property("all_servers_catch_up"), sim::PropertyResult::Holds);
    }
}

#[test]
fn pre_vote_keeps_a_rejoining_server_from_disrupting_the_leader() {
    for (pre_vote, elections) in [("on", 1), ("off", 2)] {
        let options = [("voters", "3"), ("pre_vote", pre_vote)];
        let mut run = Run::new(3, &options, &[]);
        run.run_for(SECOND.times(3));
        let follower = (leader(&run) + 1) % 3;
        let others: Vec<u16> = (0..3).filter(|id| *id != follower).collect();
        run.set_partitioned(&[follower], &others, true);
        run.run_for(SECOND.times(10));
        run.set_partitioned(&[follower], &others, false);
        run.run_for(SECOND.times(5));
        run.assert_invariants();
        assert!(run.milestone_count(ELECTED) >= elections, "pre_vote {pre_vote}\n{run}");
        assert_eq!(run.milestone_count(ELECTED) == 1, pre_vote == "on", "pre_vote {pre_vote}\n{run}");
    }
}

#[test]
fn a_former_leader_still_serves_its_clients() {
    let mut run = Run::new(3, &[("voters", "3"), ("clients", "3")], &[]);
    run.run_for(SECOND.times(3));
    let old = leader(&run);
    let others: Vec<u16> = (0..3).filter(|id| *id != old).collect();
    let write_through_every_server = |run: &mut Run| (3..6).for_each(|client| run.input(client, "put x 1"));
    // Followers forward over connections to the leader, which the partition leaves half-open.
    write_through_every_server(&mut run);
    run.run_for(SECOND);
    run.set_partitioned(&[old], &others, true);
    run.run_for(SECOND.times(10));
    run.set_partitioned(&[old], &others, false);
    run.run_for(SECOND.times(5));
    assert_ne!(leader(&run), old);
    let before = run.responses().len();
    write_through_every_server(&mut run);
    run.run_for(SECOND.times(2));
    run.assert_invariants();
    assert_eq!(run.responses().len() - before, 3, "{run}");
}

#[test]
fn a_lagging_follower_gets_a_snapshot() {
    let options = [("voters", "3"), ("snapshot_count", "5"), ("catch_up", "1"), ("snapshot_chunk", "8")];
    let mut run = Run::new(4, &options, &[]);
    run.run_for(SECOND.times(3));
    let follower = (leader(&run) + 1) % 3;
    run.crash(follower, CrashKind::PowerLoss);
    for number in 0..20 {
        run.input(3, &format!("put k{number} v{number}"));
        run.run_for(Span::millis(200));
    }
    run.restart(follower);
    run.run_for(SECOND.times(5));
    run.assert_invariants();
    run.assert_milestone(SNAPSHOT_INSTALLED);
    assert_eq!(run.check_property("all_servers_catch_up"), sim::PropertyResult::Holds);
}

#[test]
fn single_server_and_joint_membership_changes_complete() {
    let mut run = Run::new(5, &[("voters", "3"), ("spares", "2")], &[]);
    run.run_for(SECOND.times(3));
    run.input(5, "member learn n4");
    run.run_for(SECOND);
    run.input(5, "member add n4");
    run.run_for(SECOND);
    let old = leader(&run);
    run.input(5, &format!("member add n5 remove n{}", old + 1));
    run.run_for(SECOND.times(8));
    run.input(6, "put x 1");
    run.run_for(SECOND.times(6));
    run.assert_invariants();
    let members = &crate::embedding::leader(&run.world).expect("a leader").members;
    assert!(!members.is_joint() && members.voters.len() == 4, "{members:?}");
    assert!(!members.voters.contains(&NodeId(old)));
}

#[test]
fn leadership_transfer_needs_no_election_timeout() {
    let mut run = Run::new(6, &[], &[]);
    run.run_for(SECOND.times(3));
    let transferee = (leader(&run) + 1) % 5;
    run.input(5, &format!("transfer n{}", transferee + 1));
    run.run_for(Span::millis(100));
    assert_eq!(leader(&run), transferee);
    assert_eq!(run.responses_at(5).len(), 1, "{run}");
    run.assert_invariants();
}

#[test]
fn an_isolated_leader_steps_down_and_its_writes_are_indeterminate() {
    let mut run = Run::new(7, &[("voters", "3")], &[]);
    run.run_for(SECOND.times(3));
    let old = leader(&run);
    let others: Vec<u16> = (0..3).filter(|id| *id != old).collect();
    run.set_partitioned(&[old], &others, true);
    run.input(3, &format!("use n{}", old + 1));
    run.input(3, "put x 1");
    run.run_for(SECOND.times(6));
    run.assert_milestone(STEPPED_DOWN);
    run.assert_completed(3, Completion::Indeterminate("timed out"));
    run.fault(Fault::Crash { node: NodeId(others[0]), kind: CrashKind::PowerLoss });
    run.assert_invariants();
}

#[test]
fn a_removed_leader_steps_down_once_a_majority_has_its_log() {
    for mode in ["applied", "appended"] {
        let mut run = Run::new(8, &[("voters", "2"), ("clients", "1"), ("members", mode)], &[]);
        run.run_for(SECOND.times(3));
        let old = leader(&run);
        run.input(2, &format!("member remove n{}", old + 1));
        run.input(2, "put x 1");
        run.run_for(SECOND.times(10));
        assert_ne!(leader(&run), old);
        assert_eq!(run.check_property("all_servers_catch_up"), sim::PropertyResult::Holds, "{mode}\n{run}");
        run.assert_invariants();
    }
}

#[test]
fn commands_that_name_unknown_servers_are_ignored() {
    let mut run = Run::new(9, &[("voters", "3")], &[]);
    run.run_for(SECOND.times(3));
    for invalid in ["member add n9", "transfer n9", "use n9"] {
        run.input(3, invalid);
    }
    run.run_for(SECOND.times(2));
    assert_eq!(run.note_count("{0} ignores the command: unknown server"), 3);
    run.assert_invariants();
}
