//! The ways in which a write's wait for backups ends.

use sim::{PropertyResult, Span};

use super::Run;

const SECOND: Span = Span::seconds(1);

/// Returns a run with a pending write on a primary that is partitioned from its backups. Clients reach all servers.
fn isolated_primary(options: &[(&str, &str)]) -> Run {
    let defaults = [("request_timeout", "60s"), ("jitter", "off")];
    let mut run = Run::new(1, &[&defaults, options].concat(), &[]);
    run.run_for(SECOND);
    run.set_partitioned(&[0], &[1, 2], true);
    run.input(3, "put x 1");
    run.run_for(Span::millis(100));
    run
}

fn assert_reads(run: &mut Run, answer: &str) {
    run.input(4, "get x");
    run.run_for(Span::millis(100));
    let last = run.trace.lines.iter().rfind(|line| line.starts_with("#4 Done"));
    assert_eq!(last.map(String::as_str), Some(format!("#4 Done({answer})").as_str()), "{run}");
}

#[test]
fn preferred_durability_falls_back_to_async_and_resumes_semi_sync() {
    for mode in ["semi_synchronous", "synchronous"] {
        let mut run = isolated_primary(&[("mode", mode), ("data_durability", "preferred")]);
        run.run_for(SECOND.times(9));
        assert_eq!((run.count("semi-sync off"), run.count("#3 Done")), (0, 0), "{mode}");
        assert_reads(&mut run, "Absent");
        run.run_for(SECOND);
        assert_eq!((run.count("semi-sync off"), run.count("#3 Done(Ok)")), (1, 1), "{mode}");
        assert_reads(&mut run, "Value(\"1\")");
        run.input(3, "put x 2");
        run.run_for(Span::millis(100));
        assert_eq!(run.count("#3 Done(Ok)"), 2, "{mode}: the next one does not wait");
        run.set_partitioned(&[0], &[1, 2], false);
        run.run_for(SECOND.times(5));
        assert_eq!(run.count("semi-sync on"), 1, "{mode}");
        run.set_partitioned(&[0], &[1, 2], true);
        run.input(3, "put x 3");
        run.run_for(SECOND.times(9));
        assert_eq!(run.count("#3 Done(Ok)"), 2, "{mode}: it waits as the first did");
        run.assert_invariants();
    }
}

#[test]
fn an_isolated_new_primary_serves_only_with_preferred_durability() {
    for (durability, answers) in [("required", 0), ("preferred", 1)] {
        let mut run = Run::new(1, &[("data_durability", durability), ("jitter", "off")], &[]);
        run.run_for(SECOND);
        run.set_partitioned(&[1], &[0, 2], true);
        run.input(1, "promote");
        run.run_for(SECOND.times(11));
        run.input(4, "use n2");
        run.input(4, "get x");
        run.run_for(SECOND);
        assert_eq!(run.count("#4 Done(Absent)"), answers, "{durability}");
        run.assert_invariants();
    }
}

#[test]
fn a_cancelled_wait_makes_the_write_visible() {
    for (node, input) in [(3, "cancel"), (0, "cancel")] {
        let mut run = isolated_primary(&[]);
        assert_reads(&mut run, "Absent");
        run.input(node, input);
        run.run_for(Span::millis(100));
        run.saw("wait cancelled");
        run.saw("#3 Done(Ok)");
        run.saw("gets a warning");
        assert_reads(&mut run, "Value(\"1\")");
        run.input(1, "promote");
        run.run_for(SECOND);
        assert_eq!(run.world.ghost().writes_lost_in_failover, 1);
        run.set_partitioned(&[0], &[1, 2], false);
        run.run_for(SECOND.times(5));
        run.assert_invariants();
        assert_eq!(run.check_property("backups_catch_up"), PropertyResult::Holds);
    }
}

#[test]
fn cancel_fails_a_delayed_read_and_is_a_no_op_when_idle() {
    let mut run = Run::new(1, &[("reads", "anywhere"), ("mode", "asynchronous"), ("jitter", "off")], &[]);
    run.run_for(SECOND);
    run.input(3, "cancel");
    run.saw("has no pending request");
    run.set_partitioned(&[0], &[2], true);
    run.input(3, "put x 1");
    run.run_for(Span::millis(50));
    run.input(3, "use n3");
    run.input(3, "get x");
    run.run_for(Span::millis(50));
    run.input(3, "cancel");
    run.run_for(Span::millis(50));
    run.saw("#3 Refused(\"request cancelled\")");
    run.assert_invariants();
}

#[test]
fn only_after_commit_exposes_unreplicated_writes() {
    for (wait_point, answer) in [("after_sync", "Absent"), ("after_commit", "Value(\"1\")")] {
        let mut run = isolated_primary(&[("wait_point", wait_point)]);
        assert_reads(&mut run, answer);
        assert_eq!(run.count("#3 Done"), 0, "{wait_point}: its own client waits");
        run.set_partitioned(&[0], &[1, 2], false);
        run.run_for(SECOND.times(5));
        assert_eq!(run.count("#3 Done(Ok)"), 1, "{wait_point}");
        run.assert_invariants();
        assert_eq!(run.check_property("backups_catch_up"), PropertyResult::Holds);
    }
}
