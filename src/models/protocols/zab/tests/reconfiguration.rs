//! Reconfiguration, as in `Leader.tryToCommit` and `QuorumPeer.processReconfig`.

use sim::{Completion, CrashKind, Fault, NodeId, Span};

use super::{BACK_TO_LOOKING, Run, went_back_to_looking};
use crate::config::{ELECTED, HANDED_OVER};
use crate::embedding::active_members;
use crate::properties::{established_leader, server};

const SECOND: Span = Span::seconds(1);

fn voters(run: &Run) -> Vec<u16> {
    active_members(&run.world).voters.keys().map(|id| id.0 + 1).collect()
}

fn leader(run: &Run) -> Option<u16> {
    established_leader(&run.world).map(|(id, _)| id.0 + 1)
}

fn failure_count(run: &Run, error: &'static str) -> usize {
    run.completions().iter().filter(|completion| **completion == Completion::Failed(error)).count()
}

fn assert_recovers(run: &Run) {
    run.assert_invariants();
    for property in ["leader_has_a_quorum", "all_servers_catch_up"] {
        assert_eq!(run.check_property(property), sim::PropertyResult::Holds, "{property}\n{run}");
    }
}

#[test]
fn servers_are_added_and_removed_without_an_election() {
    let mut run = Run::new(1, &[("voters", "3"), ("spares", "2")], &[]);
    run.run_for(SECOND);
    run.input(5, "put x 1");
    run.input(5, "reconfig add n4 add n5");
    run.input(6, "put x 2");
    run.run_for(SECOND);
    assert_eq!((voters(&run), leader(&run)), (vec![1, 2, 3, 4, 5], Some(3)), "{run}");
    run.input(5, "reconfig remove n1 remove n2");
    run.run_for(SECOND);
    assert_eq!((voters(&run), leader(&run)), (vec![3, 4, 5], Some(3)), "{run}");
    let disconnected = "{0} goes back to LOOKING: no connection to leader {1} ({2})";
    assert_eq!(run.note_count(BACK_TO_LOOKING) + run.note_count(disconnected), 0, "{run}");
    run.crash(4, CrashKind::PowerLoss);
    run.input(5, "put x 3");
    run.run_for(SECOND);
    assert_eq!(run.responses().len(), 5, "two of three are enough\n{run}");
    run.restart(4);
    run.run_for(SECOND);
    assert_recovers(&run);
}

#[test]
fn a_removed_leader_hands_over_without_an_election() {
    for step in ["remove", "observe"] {
        let mut run = Run::new(1, &[("voters", "3")], &[]);
        run.run_for(SECOND);
        run.input(3, "put x 1");
        run.input(3, &format!("reconfig {step} n3"));
        run.run_for(SECOND.times(10));
        assert_eq!((voters(&run), leader(&run)), (vec![1, 2], Some(1)), "{run}");
        assert_eq!((run.milestone_count(ELECTED), run.milestone_count_at(2, HANDED_OVER)), (1, 1), "{run}");
        let takeover = "{0} takes over as leader of the new configuration, without an election";
        assert_eq!(run.note_count_at(0, takeover), 1, "{run}");
        let old = server(&run.world, NodeId(2)).expect("a running server");
        assert!(old.is_serving() && !old.is_voter(), "the old leader follows without a vote\n{run}");
        assert_recovers(&run);
    }
}

#[test]
fn invalid_reconfigs_fail_with_zookeepers_errors() {
    let mut run = Run::new(1, &[("voters", "3"), ("spares", "3")], &[]);
    run.run_for(SECOND);
    for server in 3..6 {
        run.crash(server, CrashKind::Process);
    }
    for (line, error) in [
        ("reconfig add n4 add n5 add n6", "NewConfigNoQuorum"),
        ("reconfig -v 1:7 remove n1", "BadVersion"),
        ("reconfig remove n1 remove n2", "BadArguments"),
    ] {
        run.input(6, line);
        run.run_for(SECOND);
        assert_eq!((failure_count(&run, error), voters(&run)), (1, vec![1, 2, 3]), "{run}");
    }
    run.set_partitioned(&[2, 6], &[0, 1], true);
    run.input(6, "reconfig remove n1");
    run.input(6, "reconfig remove n2");
    run.run_for(Span::millis(500));
    assert_eq!(voters(&run), [1, 2, 3], "only the leader has logged the reconfig");
    run.set_partitioned(&[2, 6], &[0, 1], false);
    run.run_for(SECOND.times(40));
    assert_eq!(failure_count(&run, "ReconfigInProgress"), 1, "{run}");
    run.assert_invariants();
}

#[test]
fn a_returning_server_learns_the_configuration_in_the_election() {
    let mut run = Run::new(1, &[("voters", "3"), ("spares", "2")], &[]);
    run.run_for(SECOND);
    run.crash(0, CrashKind::PowerLoss);
    run.input(5, "reconfig add n4 add n5 remove n2 remove n3");
    run.run_for(SECOND.times(10));
    run.input(5, "reconfig add n2");
    run.run_for(SECOND);
    assert_eq!(voters(&run), [1, 2, 4, 5], "{run}");
    run.restart(0);
    run.run_for(SECOND.times(3));
    assert_eq!(
        server(&run.world, NodeId(0)).map(|server| server.journal.quorum_configs().current.voters.len()),
        Some(4),
        "{run}"
    );
    for id in 0..5 {
        run.crash(id, CrashKind::PowerLoss);
    }
    for id in 0..5 {
        run.restart(id);
    }
    run.run_for(SECOND.times(20));
    assert_eq!(voters(&run), [1, 2, 4, 5], "the configuration is durable");
    assert_recovers(&run);
}

/// The observer's vote and its ACK of NEWLEADER count for the pending configuration, in which it is a voter.
#[test]
fn the_next_leader_needs_an_observer_whose_promotion_is_pending() {
    let mut run = Run::new(1, &[("voters", "3"), ("observers", "1")], &[]);
    run.run_for(SECOND);
    for id in 0..2 {
        run.fault(Fault::Cut { from: NodeId(id), to: NodeId(2) });
    }
    run.input(4, "use n3");
    run.input(4, "reconfig add n4");
    run.run_for(Span::millis(100));
    assert_eq!(voters(&run), [1, 2, 3], "{run}");
    run.crash(2, CrashKind::Process);
    run.run_for(SECOND.times(30));
    assert_eq!((voters(&run), leader(&run)), (vec![1, 2, 3, 4], Some(2)), "{run}");
    // The observer leaves to rejoin as a voter, which costs the first new leader its quorum.
    assert!(went_back_to_looking(&run, "the configuration has changed"), "{run}");
    assert!(went_back_to_looking(&run, "it has lost its quorum"), "{run}");
    assert_recovers(&run);
}

#[test]
fn two_servers_of_weight_two_form_a_quorum() {
    let mut run = Run::new(1, &[("voters", "5"), ("heavy", "2"), ("weightless", "1")], &[]);
    run.run_for(SECOND);
    assert_eq!(leader(&run), Some(4), "the highest id with a nonzero weight\n{run}");
    for id in 2..5 {
        run.crash(id, CrashKind::Process);
    }
    run.run_for(SECOND.times(5));
    assert_eq!(leader(&run), Some(2), "{run}");
    run.input(5, "put x 1");
    run.input(5, "reconfig remove n5");
    run.run_for(SECOND);
    assert_eq!((run.responses().len(), failure_count(&run, "BadArguments")), (1, 1), "{run}");
    run.assert_invariants();
}

#[test]
fn promoting_an_observer_hands_over_no_leadership() {
    let mut run = Run::new(1, &[("voters", "3"), ("observers", "1"), ("spares", "1")], &[]);
    for command in ["reconfig add n5", "reconfig add n4"] {
        run.run_for(SECOND);
        run.input(5, command);
    }
    run.run_for(SECOND.times(2));
    let promoted = server(&run.world, NodeId(3)).expect("n4 is running");
    assert!(promoted.is_voter() && promoted.is_serving() && promoted.follows(NodeId(2)), "{run}");
    assert_eq!(run.milestone_count(HANDED_OVER), 0, "{run}");
}
