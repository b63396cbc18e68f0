//! How the wait of a write for its backups ends.

use sim::{PropertyResult, Span};

use super::Run;

const SECOND: Span = Span::seconds(1);

/// A primary that is cut off from its backups, and clients that reach all.
fn cut_off(options: &[(&str, &str)]) -> Run {
    let patient = [("request_timeout", "60s"), ("jitter", "off")];
    let mut run = Run::new(1, &[&patient, options].concat(), &[]);
    run.run_for(SECOND);
    run.set_partitioned(&[0], &[1, 2], true);
    run.input(3, "put x 1");
    run.run_for(Span::millis(100));
    run
}

fn reads(run: &mut Run, answer: &str) {
    run.input(4, "get x");
    run.run_for(Span::millis(100));
    let last = run.trace.lines.iter().rfind(|line| line.starts_with("#4 Done"));
    assert_eq!(last.map(String::as_str), Some(format!("#4 Done({answer})").as_str()), "{run}");
}

#[test]
fn where_backups_are_preferred_the_primary_gives_up_after_its_timeout_and_waits_again_once_they_are_back() {
    for mode in ["semi_synchronous", "synchronous"] {
        let mut run = cut_off(&[("mode", mode), ("data_durability", "preferred")]);
        run.run_for(SECOND.times(9));
        assert_eq!((run.count("semi-sync off"), run.count("#3 Done")), (0, 0), "{mode}");
        reads(&mut run, "Absent");
        run.run_for(SECOND);
        assert_eq!((run.count("semi-sync off"), run.count("#3 Done(Ok)")), (1, 1), "{mode}");
        reads(&mut run, "Value(\"1\")");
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
fn a_promoted_server_without_backups_serves_after_the_timeout_where_they_are_preferred() {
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
fn a_cancelled_wait_leaves_the_write_in_place_and_shows_it() {
    for (node, input) in [(3, "cancel"), (0, "cancel")] {
        let mut run = cut_off(&[]);
        reads(&mut run, "Absent");
        run.input(node, input);
        run.run_for(Span::millis(100));
        run.saw("wait cancelled");
        run.saw("#3 Done(Ok)");
        run.saw("gets a warning");
        reads(&mut run, "Value(\"1\")");
        run.input(1, "promote");
        run.run_for(SECOND);
        assert_eq!(run.world.ghost().forsaken, 1);
        run.set_partitioned(&[0], &[1, 2], false);
        run.run_for(SECOND.times(5));
        run.assert_invariants();
        assert_eq!(run.check_property("backups_catch_up"), PropertyResult::Holds);
    }
}

#[test]
fn a_cancelled_read_is_refused_and_an_idle_client_has_nothing_to_cancel() {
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
fn others_see_a_write_before_its_backups_hold_it_only_after_commit() {
    for (wait_point, answer) in [("after_sync", "Absent"), ("after_commit", "Value(\"1\")")] {
        let mut run = cut_off(&[("wait_point", wait_point)]);
        reads(&mut run, answer);
        assert_eq!(run.count("#3 Done"), 0, "{wait_point}: its own client waits");
        run.set_partitioned(&[0], &[1, 2], false);
        run.run_for(SECOND.times(5));
        assert_eq!(run.count("#3 Done(Ok)"), 1, "{wait_point}");
        run.assert_invariants();
        assert_eq!(run.check_property("backups_catch_up"), PropertyResult::Holds);
    }
}
