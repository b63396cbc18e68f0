//! Tests of the views.

use describe::{Availability, ClusterView, Panels, RoleStyle, Vote};
use sim::{CrashKind, Fault, NodeId, Span};

use super::Run;
use crate::Zab;

const SECOND: Span = Span::seconds(1);

#[test]
fn an_election_shows_votes_and_finalize_wait() {
    let mut run = Run::new(1, &[], &[]);
    run.run_for(Span::millis(50));
    let view = Zab::node_view(&run.world, NodeId(0));
    assert_eq!((view.full_label().as_str(), view.role_style), ("looking, round 1", RoleStyle::Looking));
    assert_eq!((view.detail.as_str(), view.vote_for), ("votes for n5", Some(NodeId(4))));
    assert_eq!((view.tallies[0].title.as_str(), view.tallies[0].needed), ("votes for n5 in round 1", 3));
    assert!(view.gauges.iter().any(|gauge| gauge.label == "finalizeWait"), "{:?}", view.gauges);
    assert_eq!(Zab::leader(&run.world), None);
}

#[test]
fn a_partition_shows_the_stale_leader_and_the_side_with_a_quorum() {
    let mut run = Run::new(1, &[], &[]);
    run.run_for(SECOND);
    run.input(5, "put x 1");
    run.run_for(SECOND);
    run.set_partitioned(&[0, 4, 5], &[1, 2, 3, 6], true);
    run.input(5, "put x 2");
    while Zab::leader(&run.world).is_none_or(|(id, _)| id == NodeId(4)) {
        run.run_for(Span::millis(1));
    }
    let old = Zab::node_view(&run.world, NodeId(4));
    assert_eq!(
        (old.full_label().as_str(), old.role_style, old.has_stale_epoch),
        ("stale leader, e1", RoleStyle::UnconfirmedLeader, true)
    );
    assert_eq!((old.last.as_deref(), old.committed.as_deref()), (Some("1:2"), Some("1:1")));
    assert_eq!(old.tallies[0].title, "1:2 needs 3 of 5 ACKs");
    assert_eq!(old.tallies[0].votes[1], (NodeId(1), Vote::Pending));
    assert_eq!(*Zab::node_view(&run.world, NodeId(0)).full_label(), "following n5");
    let sides = Zab::node_groups(&run.world).into_iter().map(|side| (side.share, side.label));
    let [two, three] = [(Some((2, 5)), "no quorum".into()), (Some((3, 5)), "quorum".into())];
    assert_eq!(sides.collect::<Vec<_>>(), [two, three]);
    let writes = Zab::acked_writes(&run.world);
    assert_eq!((writes.kept, writes.lost, writes.entries[0].replicas), (1, 0, 5));
    assert!(Zab::waits(&run.world).iter().any(|waits| waits.description == "a quorum of ACKs for proposal 1:2"));
}

#[test]
fn a_server_that_is_down_shows_its_disk() {
    let mut run = Run::new(1, &[("voters", "3")], &[]);
    run.run_for(SECOND);
    run.input(3, "put x 1");
    run.run_for(SECOND);
    run.crash(0, CrashKind::PowerLoss);
    let view = Zab::node_view(&run.world, NodeId(0));
    assert_eq!((view.label.as_str(), view.last.as_deref()), ("down", Some("1:1")));
    run.fault(Fault::Restart { node: NodeId(0) });
    assert_eq!(Zab::node_view(&run.world, NodeId(0)).role_style, RoleStyle::Looking);
}
