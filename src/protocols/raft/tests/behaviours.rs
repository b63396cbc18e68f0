//! Behaviours one by one.

use sim::{CrashKind, Fault, NodeId, Span};

use super::{Run, leader};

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
    assert_eq!(run.count("elected"), 1);
    run.saw("#4 Done(Value(\"1\"))");
}

#[test]
fn another_leads_once_the_leader_is_gone() {
    for how in [CrashKind::Process, CrashKind::PowerLoss] {
        let mut run = Run::new(2, &[], &[]);
        run.run_for(SECOND.times(3));
        let old = leader(&run);
        run.crash(old, how);
        run.run_for(SECOND.times(4));
        assert_ne!(leader(&run), old);
        run.restart(old);
        run.input(5, "put x 1");
        run.run_for(SECOND.times(3));
        run.assert_invariants();
        assert_eq!(run.check_property("everyone_catches_up"), sim::PropertyResult::Holds);
    }
}

#[test]
fn one_that_asks_first_disturbs_nobody() {
    for (pre_vote, elections) in [("on", 1), ("off", 2)] {
        let options = [("voters", "3"), ("pre_vote", pre_vote)];
        let mut run = Run::new(3, &options, &[]);
        run.run_for(SECOND.times(3));
        let away = (leader(&run) + 1) % 3;
        let others: Vec<u16> = (0..3).filter(|id| *id != away).collect();
        run.set_partitioned(&[away], &others, true);
        run.run_for(SECOND.times(10));
        run.set_partitioned(&[away], &others, false);
        run.run_for(SECOND.times(5));
        run.assert_invariants();
        assert!(run.count(" elected") >= elections, "pre_vote {pre_vote}\n{run}");
        assert_eq!(run.count(" elected") == 1, pre_vote == "on", "pre_vote {pre_vote}\n{run}");
    }
}

#[test]
fn a_member_that_used_to_lead_still_serves_its_clients() {
    let mut run = Run::new(3, &[("voters", "3"), ("clients", "3")], &[]);
    run.run_for(SECOND.times(3));
    let old = leader(&run);
    let others: Vec<u16> = (0..3).filter(|id| *id != old).collect();
    let ask_everywhere = |run: &mut Run| (3..6).for_each(|client| run.input(client, "put x 1"));
    // Each follower asks the leader over a connection, of which a cut leaves one half.
    ask_everywhere(&mut run);
    run.run_for(SECOND);
    run.set_partitioned(&[old], &others, true);
    run.run_for(SECOND.times(10));
    run.set_partitioned(&[old], &others, false);
    run.run_for(SECOND.times(5));
    assert_ne!(leader(&run), old);
    let before = run.count(" Done(");
    ask_everywhere(&mut run);
    run.run_for(SECOND.times(2));
    run.assert_invariants();
    assert_eq!(run.count(" Done(") - before, 3, "{run}");
}

#[test]
fn a_late_follower_is_sent_the_state() {
    let options = [("voters", "3"), ("snapshot_count", "5"), ("catch_up", "1"), ("snapshot_chunk", "8")];
    let mut run = Run::new(4, &options, &[]);
    run.run_for(SECOND.times(3));
    let away = (leader(&run) + 1) % 3;
    run.crash(away, CrashKind::PowerLoss);
    for number in 0..20 {
        run.input(3, &format!("put k{number} v{number}"));
        run.run_for(Span::millis(200));
    }
    run.restart(away);
    run.run_for(SECOND.times(5));
    run.assert_invariants();
    run.saw("snapshot installed");
    assert_eq!(run.check_property("everyone_catches_up"), sim::PropertyResult::Holds);
}

#[test]
fn members_change_one_by_one_and_together() {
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
    let members = &crate::replicated::leader(&run.world).expect("somebody leads").members;
    assert!(!members.is_joint() && members.voters.len() == 4, "{members:?}");
    assert!(!members.voters.contains(&NodeId(old)));
}

#[test]
fn leadership_is_handed_over_without_a_pause() {
    let mut run = Run::new(6, &[], &[]);
    run.run_for(SECOND.times(3));
    let heir = (leader(&run) + 1) % 5;
    run.input(5, &format!("transfer n{}", heir + 1));
    run.run_for(Span::millis(100));
    assert_eq!(leader(&run), heir);
    run.saw("#5 Done");
    run.assert_invariants();
}

#[test]
fn a_leader_alone_steps_down_and_its_clients_wait() {
    let mut run = Run::new(7, &[("voters", "3")], &[]);
    run.run_for(SECOND.times(3));
    let old = leader(&run);
    let others: Vec<u16> = (0..3).filter(|id| *id != old).collect();
    run.set_partitioned(&[old], &others, true);
    run.input(3, &format!("use n{}", old + 1));
    run.input(3, "put x 1");
    run.run_for(SECOND.times(6));
    run.saw("stepped down");
    run.saw("#3 Unknown");
    run.fault(Fault::Crash { node: NodeId(others[0]), kind: CrashKind::PowerLoss });
    run.assert_invariants();
}

#[test]
fn a_removed_leader_leaves_once_the_rest_can_go_on() {
    for count in ["applied", "appended"] {
        let mut run = Run::new(8, &[("voters", "2"), ("clients", "1"), ("members", count)], &[]);
        run.run_for(SECOND.times(3));
        let old = leader(&run);
        run.input(2, &format!("member remove n{}", old + 1));
        run.input(2, "put x 1");
        run.run_for(SECOND.times(10));
        assert_ne!(leader(&run), old);
        assert_eq!(run.check_property("everyone_catches_up"), sim::PropertyResult::Holds, "{count}\n{run}");
        run.assert_invariants();
    }
}

#[test]
fn servers_that_do_not_exist_are_refused() {
    let mut run = Run::new(9, &[("voters", "3")], &[]);
    run.run_for(SECOND.times(3));
    for wrong in ["member add n9", "transfer n9", "use n9"] {
        run.input(3, wrong);
    }
    run.run_for(SECOND.times(2));
    assert_eq!(run.count("unknown server"), 3);
    run.assert_invariants();
}
