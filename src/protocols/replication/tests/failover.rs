//! Replication, failover and catch-up in each mode.

use sim::{CrashKind, Fault, NodeId, PropertyResult, Span};

use super::Run;

const SECOND: Span = Span::seconds(1);

fn start(name: &str) -> Run {
    let mut run = Run::new(1, &[("mode", name), ("jitter", "off")], &[]);
    run.run_for(SECOND);
    run
}

#[test]
fn every_mode_replicates_and_responds() {
    for name in ["asynchronous", "semi_synchronous", "synchronous"] {
        let mut run = start(name);
        run.saw("primary ready");
        assert_eq!(run.count("backup joined"), 2, "{name}");
        for (command, answer) in
            [("put x 1", "Ok"), ("append x 2", "Ok"), ("get x", "Value(\"12\")"), ("get y", "Absent")]
        {
            run.input(3, command);
            run.run_for(Span::millis(50));
            run.saw(&format!("#3 Done({answer})"));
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
    run.saw("primary suspected");
    run.input(1, "promote");
    run.run_for(SECOND);
    run.saw("#1 promoted");
    run.input(3, "get x");
    run.run_for(SECOND.times(2));
    run.saw("#3 Done(Value(\"1\"))");
    run.input(3, "put x 2");
    run.run_for(SECOND);
    run.restart(0);
    run.run_for(SECOND.times(5));
    run.saw("#0 primary superseded");
    run.assert_invariants();
    assert_eq!(run.check_property("backups_catch_up"), PropertyResult::Holds);
}

#[test]
fn asynchronous_failover_loses_unreplicated_writes() {
    let mut run = start("asynchronous");
    run.set_partitioned(&[0], &[1, 2], true);
    run.input(3, "put x lost");
    run.run_for(SECOND.times(3));
    run.saw("#3 Done(Ok)");
    run.input(1, "promote");
    run.run_for(SECOND);
    run.input(4, "use n2");
    run.input(4, "put x kept");
    run.run_for(SECOND);
    run.saw("#4 Done(Ok)");
    run.set_partitioned(&[0], &[1, 2], false);
    run.run_for(SECOND.times(5));
    run.saw("writes discarded");
    run.input(3, "get x");
    run.run_for(SECOND);
    run.saw("session lost in a failover");
    run.input(3, "get x");
    run.run_for(SECOND);
    run.saw("#3 Done(Value(\"kept\"))");
    run.assert_invariants();
    assert_eq!(run.check_property("backups_catch_up"), PropertyResult::Holds);
}

#[test]
fn synchronous_mode_rejects_writes_on_both_sides_of_a_partition() {
    let mut run = start("synchronous");
    run.set_partitioned(&[0, 3], &[1, 2, 4], true);
    run.input(3, "put x 1");
    run.run_for(SECOND.times(4));
    run.saw("#3 Unknown(\"timed out\")");
    run.input(3, "use n1");
    run.input(3, "put x 2");
    run.run_for(SECOND);
    run.saw("#3 Refused(\"not enough backups available\")");
    run.input(1, "promote");
    run.run_for(SECOND);
    run.input(4, "use n2");
    run.input(4, "put x 3");
    run.run_for(SECOND);
    run.saw("#4 Refused(\"not enough backups available\")");
    run.set_partitioned(&[0, 3], &[1, 2, 4], false);
    run.run_for(SECOND.times(6));
    run.assert_invariants();
    assert_eq!(run.check_property("backups_catch_up"), PropertyResult::Holds);
}

#[test]
fn a_lagging_backup_catches_up_by_log_or_by_snapshot() {
    for (keep, way) in [("100", "gets the missing entries"), ("2", "snapshot installed")] {
        let mut run = Run::new(1, &[("keep_entries", keep), ("snapshot_chunk", "8"), ("jitter", "off")], &[]);
        run.run_for(SECOND);
        run.crash(2, CrashKind::PowerLoss);
        for i in 0..12 {
            run.input(3, &format!("put k{} {i}", i % 5));
            run.run_for(Span::millis(100));
        }
        run.restart(2);
        run.run_for(SECOND.times(5));
        run.saw(way);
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
    while run.count("snapshot started") == 0 {
        run.run_for(Span::millis(1));
    }
    run.run_for(Span::millis(3));
    run.fault(Fault::Reset { a: NodeId(0), b: NodeId(2) });
    run.saw("snapshot discarded");
    run.run_for(SECOND.times(5));
    assert_eq!(run.count("#2 snapshot installed"), 1);
    run.assert_invariants();
    assert_eq!(run.check_property("backups_catch_up"), PropertyResult::Holds);
}

#[test]
fn backup_reads_are_stale_without_sessions() {
    for (sessions, answer) in [("on", "Value(\"1\")"), ("off", "Absent")] {
        let options = [("reads", "anywhere"), ("sessions", sessions), ("jitter", "off"), ("mode", "asynchronous")];
        let mut run = Run::new(1, &options, &[]);
        run.run_for(SECOND);
        run.fault(Fault::Delay { from: NodeId(0), to: NodeId(2), by: Span::millis(100) });
        run.input(3, "put x 1");
        run.run_for(Span::millis(10));
        run.saw("#3 Done(Ok)");
        run.input(3, "use n3");
        run.input(3, "get x");
        run.run_for(SECOND);
        run.saw(&format!("#3 Done({answer})"));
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
    run.saw("#3 Refused");
    run.input(2, "promote");
    run.run_for(SECOND.times(2));
    run.input(4, "use n3");
    run.input(4, "get x");
    run.run_for(SECOND);
    run.saw("#4 Done(Value(\"1\"))");
    run.assert_invariants();
    assert_eq!(run.check_property("backups_catch_up"), PropertyResult::Holds);
}
