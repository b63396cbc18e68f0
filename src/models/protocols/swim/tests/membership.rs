//! Failure detection, joining, leaving and user events.

use sim::{CrashKind, Fault, NodeId, PropertyResult, Span};

use super::Run;
use crate::agent::Lifecycle;
use crate::peer::{Health, Status};

fn run(options: &[(&str, &str)], bugs: &[&str]) -> Run {
    Run::new(7, options, bugs)
}

fn health(run: &Run, at: u16, about: u16) -> Health {
    run.world.node(NodeId(at)).expect("a running agent").peer(NodeId(about)).state.health
}

fn status(run: &Run, at: u16, about: u16) -> Status {
    run.world.node(NodeId(at)).expect("a running agent").peer(NodeId(about)).status
}

#[test]
fn healthy_cluster_has_no_suspicions() {
    let mut run = run(&[("agents", "30"), ("jitter", "on")], &[]);
    run.run_for(Span::seconds(120));
    run.assert_invariants();
    assert_eq!(run.milestone_count("suspects"), 0, "{run}");
    assert_eq!(run.check_property("live_members_are_seen_alive"), PropertyResult::Holds);
}

#[test]
fn agents_join_through_seeds() {
    let mut run = run(&[("agents", "40"), ("start", "apart")], &[]);
    run.run_for(Span::seconds(5));
    run.assert_invariants();
    assert_eq!(run.check_property("live_members_are_seen_alive"), PropertyResult::Holds);
}

#[test]
fn crashed_member_fails_and_leaving_member_leaves() {
    let mut run = run(&[("agents", "8")], &[]);
    run.run_for(Span::seconds(2));
    run.crash(3, CrashKind::PowerLoss);
    run.input(5, "leave");
    run.run_for(Span::seconds(40));
    run.assert_invariants();
    for at in [0, 1, 2, 4, 6, 7] {
        assert_eq!((status(&run, at, 3), status(&run, at, 5)), (Status::Failed, Status::Left), "n{}", at + 1);
    }
    assert_eq!(run.world.node(NodeId(5)).expect("the process keeps running").lifecycle, Lifecycle::Shutdown);
    run.restart(3);
    run.input(5, "join");
    run.run_for(Span::seconds(60));
    run.assert_invariants();
    assert_eq!(run.check_property("live_members_are_seen_alive"), PropertyResult::Holds);
}

#[test]
fn partitioned_sides_merge_after_healing() {
    let mut run = run(&[("agents", "8")], &[]);
    run.set_partitioned(&[0, 1, 2], &[3, 4, 5, 6, 7], true);
    run.run_for(Span::seconds(120));
    assert!(health(&run, 0, 5).is_gone() || health(&run, 0, 5) == Health::Unknown);
    run.set_partitioned(&[0, 1, 2], &[3, 4, 5, 6, 7], false);
    run.run_for(Span::seconds(120));
    run.assert_invariants();
    assert_eq!(run.check_property("live_members_are_seen_alive"), PropertyResult::Holds);
}

#[test]
fn indirect_probes_bypass_a_cut_link() {
    let cut = |run: &mut Run| {
        run.run_for(Span::seconds(10));
        run.fault(Fault::Cut { from: NodeId(0), to: NodeId(1) });
        run.run_for(Span::seconds(60));
    };
    let mut correct = run(&[("agents", "6")], &[]);
    cut(&mut correct);
    correct.assert_invariants();
    let mut buggy = run(&[("agents", "6")], &["no_indirect_probes"]);
    cut(&mut buggy);
    assert_eq!(buggy.violations[0].property, "one_bad_link_causes_no_suspicion");
}

#[test]
fn user_event_reaches_every_agent_once() {
    let mut run = run(&[("agents", "20")], &[]);
    run.input(3, "event deploy");
    run.run_for(Span::seconds(5));
    for id in run.world.roster().ids() {
        assert_eq!(run.world.node(id).expect("a running agent").events.len(), 1);
    }
}
