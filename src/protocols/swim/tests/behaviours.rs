//! What agents do, one thing at a time.

use sim::{Crash, Fault, NodeId, Span, Verdict};

use super::Run;
use crate::agent::Life;
use crate::peer::{Health, Status};

fn run(options: &[(&str, &str)], flaws: &[&str]) -> Run {
    Run::new(7, options, flaws)
}

fn health(run: &Run, at: u16, about: u16) -> Health {
    run.world.node(NodeId(at)).expect("it runs").peer(NodeId(about)).belief.health
}

fn status(run: &Run, at: u16, about: u16) -> Status {
    run.world.node(NodeId(at)).expect("it runs").peer(NodeId(about)).status
}

#[test]
fn nobody_is_suspected_while_all_is_well() {
    let mut run = run(&[("agents", "30"), ("jitter", "on")], &[]);
    run.run(Span::seconds(120));
    run.holds();
    assert_eq!(run.count("suspects"), 0, "{run}");
    assert_eq!(run.claim("the_living_are_known"), Verdict::Holds);
}

#[test]
fn agents_that_know_nobody_find_each_other() {
    let mut run = run(&[("agents", "40"), ("start", "apart")], &[]);
    run.run(Span::seconds(5));
    run.holds();
    assert_eq!(run.claim("the_living_are_known"), Verdict::Holds);
}

#[test]
fn who_crashes_has_failed_and_who_says_farewell_has_left() {
    let mut run = run(&[("agents", "8")], &[]);
    run.run(Span::seconds(2));
    run.crash(3, Crash::Power);
    run.say(5, "leave");
    run.run(Span::seconds(40));
    run.holds();
    for at in [0, 1, 2, 4, 6, 7] {
        assert_eq!((status(&run, at, 3), status(&run, at, 5)), (Status::Failed, Status::Left), "n{}", at + 1);
    }
    assert_eq!(run.world.node(NodeId(5)).expect("its process stays").life, Life::Gone);
    run.restart(3);
    run.say(5, "join");
    run.run(Span::seconds(60));
    run.holds();
    assert_eq!(run.claim("the_living_are_known"), Verdict::Holds);
}

#[test]
fn two_sides_take_each_other_for_dead_and_find_each_other_again() {
    let mut run = run(&[("agents", "8")], &[]);
    run.part(&[0, 1, 2], &[3, 4, 5, 6, 7], true);
    run.run(Span::seconds(120));
    assert!(health(&run, 0, 5).is_gone() || health(&run, 0, 5) == Health::Unknown);
    run.part(&[0, 1, 2], &[3, 4, 5, 6, 7], false);
    run.run(Span::seconds(120));
    run.holds();
    assert_eq!(run.claim("the_living_are_known"), Verdict::Holds);
}

#[test]
fn one_bad_link_is_no_reason_to_suspect_anybody() {
    let cut = |run: &mut Run| {
        run.run(Span::seconds(10));
        run.fault(Fault::Cut { from: NodeId(0), to: NodeId(1) });
        run.run(Span::seconds(60));
    };
    let mut sound = run(&[("agents", "6")], &[]);
    cut(&mut sound);
    sound.holds();
    let mut flawed = run(&[("agents", "6")], &["no_indirect_probes"]);
    cut(&mut flawed);
    assert_eq!(flawed.violations[0].0, "one_bad_link_accuses_nobody");
}

#[test]
fn an_event_comes_to_all_and_once() {
    let mut run = run(&[("agents", "20")], &[]);
    run.say(3, "event deploy");
    run.run(Span::seconds(5));
    for id in run.world.roster().ids() {
        assert_eq!(run.world.node(id).expect("it runs").events.len(), 1);
    }
}
