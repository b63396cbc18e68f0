//! Each seeded bug violates its property, and the same run without the bug does not.

use sim::{CrashKind, Fault, NodeId, Span};

use super::{Run, SECOND};
use crate::config;

#[track_caller]
fn assert_violates(bug: &str, property: &str, run: impl Fn(&[&str]) -> Run) {
    run(&[]).assert_invariants();
    let buggy = run(&[bug]);
    assert!(buggy.violations.iter().any(|violation| violation.property == property), "{buggy}");
}

#[test]
fn ack_before_sync_loses_a_write_on_power_loss() {
    assert_violates("ack_before_sync", "acknowledged_writes_survive", |bugs| {
        let mut run = Run::new(1, &[("mode", "asynchronous"), ("jitter", "off")], bugs);
        run.run_for(SECOND);
        run.fault(Fault::SlowDisk { node: NodeId(0), by: Span::millis(200) });
        run.input(3, "put x 1");
        run.run_for(Span::millis(20));
        run.crash(0, CrashKind::PowerLoss);
        run.run_for(SECOND);
        run
    });
}

#[test]
fn applying_out_of_order_makes_replicas_diverge() {
    assert_violates("apply_out_of_order", "prefixes_agree", |bugs| {
        let mut run = Run::new(1, &[("mode", "asynchronous"), ("jitter", "off")], bugs);
        run.run_for(SECOND);
        run.fault(Fault::SlowDisk { node: NodeId(2), by: Span::millis(200) });
        for value in ["1", "2", "3", "4"] {
            run.input(3, &format!("put x {value}"));
        }
        run.run_for(SECOND);
        run
    });
}

#[test]
fn a_torn_snapshot_makes_replicas_diverge() {
    assert_violates("torn_snapshot_accepted", "prefixes_agree", |bugs| {
        let mut run = Run::new(1, &[("keep_entries", "2"), ("snapshot_chunk", "8"), ("jitter", "off")], bugs);
        run.run_for(SECOND);
        run.crash(2, CrashKind::Process);
        for i in 0..12 {
            run.input(3, &format!("put k{i} {i}"));
            run.run_for(Span::millis(100));
        }
        run.restart(2);
        while run.milestone_count(config::SNAPSHOT_STARTED) == 0 {
            run.run_for(Span::millis(1));
        }
        run.run_for(Span::millis(3));
        run.fault(Fault::Reset { a: NodeId(0), b: NodeId(2) });
        run.run_for(SECOND.times(4));
        run
    });
}
