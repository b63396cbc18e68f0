//! Replication, failover and catch-up in each mode.

use machines::key_value::Response;
use sim::{Completion, CrashKind, Fault, NodeId, PropertyResult, Span};

use super::{Run, SECOND, value};
use crate::config;

fn start(mode: &str) -> Run {
    let mut run = Run::new(1, &[("mode", mode), ("jitter", "off")], &[]);
    run.run_for(SECOND);
    run
}

#[test]
fn every_mode_replicates_and_responds() {
    for mode in ["asynchronous", "semi_synchronous", "synchronous"] {
        let mut run = start(mode);
        run.assert_milestone(config::PRIMARY_READY);
        assert_eq!(run.milestone_count(config::BACKUP_JOINED), 2, "{mode}");
        for (command, expected) in [
            ("put x 1", Response::Ok),
            ("append x 2", Response::Ok),
            ("get x", value("12")),
            ("get y", Response::Absent),
        ] {
            run.input(3, command);
            run.run_for(Span::millis(50));
            assert_eq!(run.completions_at(3).last(), Some(&Completion::Ok(expected)), "{mode}: {command}");
        }
        run.run_for(SECOND);
        run.assert_invariants();
        assert_eq!(run.check_property("backups_catch_up"), PropertyResult::Holds);
        assert_eq!(run.check_property("prefixes_agree"), PropertyResult::Holds);
    }
}

#[test]
fn a_promoted_backup_takes_over_and_the_old_primary_rejoins() {
    let mut run = start("semi_synchronous");
    run.input(3, "put x 1");
    run.run_for(SECOND);
    run.crash(0, CrashKind::Process);
    run.run_for(SECOND.times(3));
    run.assert_milestone(config::SUSPECTED);
    run.input(1, "promote");
    run.run_for(SECOND);
    run.assert_milestone_at(1, config::PROMOTED);
    run.input(3, "get x");
    run.run_for(SECOND.times(2));
    run.assert_completed(3, Completion::Ok(value("1")));
    run.input(3, "put x 2");
    run.run_for(SECOND);
    run.restart(0);
    run.run_for(SECOND.times(5));
    run.assert_milestone_at(0, config::SUPERSEDED);
    run.assert_invariants();
    assert_eq!(run.check_property("backups_catch_up"), PropertyResult::Holds);
}

#[test]
fn asynchronous_failover_loses_unreplicated_writes() {
    let mut run = start("asynchronous");
    run.set_partitioned(&[0], &[1, 2], true);
    run.input(3, "put x lost");
    run.run_for(SECOND.times(3));
    run.assert_completed(3, Completion::Ok(Response::Ok));
    run.input(1, "promote");
    run.run_for(SECOND);
    run.input(4, "use n2");
    run.input(4, "put x kept");
    run.run_for(SECOND);
    run.assert_completed(4, Completion::Ok(Response::Ok));
    run.set_partitioned(&[0], &[1, 2], false);
    run.run_for(SECOND.times(5));
    run.assert_milestone(config::WRITES_DISCARDED);
    run.input(3, "get x");
    run.run_for(SECOND);
    run.assert_completed(3, Completion::Failed("session lost in a failover"));
    run.input(3, "get x");
    run.run_for(SECOND);
    run.assert_completed(3, Completion::Ok(value("kept")));
    run.assert_invariants();
    assert_eq!(run.check_property("backups_catch_up"), PropertyResult::Holds);
}

#[test]
fn synchronous_mode_rejects_writes_on_both_sides_of_a_partition() {
    let mut run = start("synchronous");
    run.set_partitioned(&[0, 3], &[1, 2, 4], true);
    run.input(3, "put x 1");
    run.run_for(SECOND.times(4));
    run.assert_completed(3, Completion::Indeterminate("timed out"));
    run.input(3, "use n1");
    run.input(3, "put x 2");
    run.run_for(SECOND);
    run.assert_completed(3, Completion::Failed("not enough backups available"));
    run.input(1, "promote");
    run.run_for(SECOND);
    run.input(4, "use n2");
    run.input(4, "put x 3");
    run.run_for(SECOND);
    run.assert_completed(4, Completion::Failed("not enough backups available"));
    run.set_partitioned(&[0, 3], &[1, 2, 4], false);
    run.run_for(SECOND.times(6));
    run.assert_invariants();
    assert_eq!(run.check_property("backups_catch_up"), PropertyResult::Holds);
}

#[test]
fn a_lagging_backup_catches_up_by_log_or_by_snapshot() {
    for (keep, needs_snapshot) in [("100", false), ("2", true)] {
        let mut run = Run::new(1, &[("keep_entries", keep), ("snapshot_chunk", "8"), ("jitter", "off")], &[]);
        run.run_for(SECOND);
        run.crash(2, CrashKind::PowerLoss);
        for i in 0..12 {
            run.input(3, &format!("put k{} {i}", i % 5));
            run.run_for(Span::millis(100));
        }
        run.restart(2);
        run.run_for(SECOND.times(5));
        assert_eq!(run.milestone_count_at(2, config::SNAPSHOT_INSTALLED) > 0, needs_snapshot, "{run}");
        assert_eq!(
            run.milestone_count(config::BACKUP_JOINED),
            3,
            "both backups join, and the restarted one joins again"
        );
        run.assert_invariants();
        assert_eq!(run.check_property("backups_catch_up"), PropertyResult::Holds, "{keep}");
    }
}

#[test]
fn a_partial_snapshot_is_discarded_and_resent() {
    let options = [("keep_entries", "2"), ("snapshot_chunk", "8"), ("jitter", "off")];
    let mut run = Run::new(1, &options, &[]);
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
    run.assert_milestone(config::SNAPSHOT_DISCARDED);
    run.run_for(SECOND.times(5));
    assert_eq!(run.milestone_count_at(2, config::SNAPSHOT_INSTALLED), 1);
    run.assert_invariants();
    assert_eq!(run.check_property("backups_catch_up"), PropertyResult::Holds);
}

#[test]
fn backup_reads_are_stale_without_sessions() {
    for (sessions, expected) in [("on", value("1")), ("off", Response::Absent)] {
        let options = [("reads", "anywhere"), ("sessions", sessions), ("jitter", "off"), ("mode", "asynchronous")];
        let mut run = Run::new(1, &options, &[]);
        run.run_for(SECOND);
        run.fault(Fault::Delay { from: NodeId(0), to: NodeId(2), by: Span::millis(100) });
        run.input(3, "put x 1");
        run.run_for(Span::millis(10));
        run.assert_completed(3, Completion::Ok(Response::Ok));
        run.input(3, "use n3");
        run.input(3, "get x");
        run.run_for(SECOND);
        run.assert_completed(3, Completion::Ok(expected));
        run.assert_invariants();
    }
}

#[test]
fn writes_fail_between_a_demotion_and_the_next_promotion() {
    let mut run = start("asynchronous");
    run.input(3, "put x 1");
    run.run_for(SECOND);
    run.input(0, "demote");
    run.run_for(Span::millis(100));
    run.input(3, "put x 2");
    run.run_for(SECOND.times(2));
    assert!(matches!(run.completions_at(3).last(), Some(Completion::Failed(_))), "{run}");
    run.input(2, "promote");
    run.run_for(SECOND.times(2));
    run.input(4, "use n3");
    run.input(4, "get x");
    run.run_for(SECOND);
    run.assert_completed(4, Completion::Ok(value("1")));
    run.assert_invariants();
    assert_eq!(run.check_property("backups_catch_up"), PropertyResult::Holds);
}
