//! The ways in which a write's wait for backups ends.

use machines::key_value::Response;
use sim::{Completion, PropertyResult, Span};

use super::{Run, SECOND, value};
use crate::config;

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

#[track_caller]
fn assert_reads(run: &mut Run, expected: Response) {
    run.input(4, "get x");
    run.run_for(Span::millis(100));
    assert_eq!(run.responses_at(4).last(), Some(&expected), "{run}");
}

#[test]
fn preferred_durability_falls_back_to_async_and_resumes_semi_sync() {
    for mode in ["semi_synchronous", "synchronous"] {
        let mut run = isolated_primary(&[("mode", mode), ("data_durability", "preferred")]);
        run.run_for(SECOND.times(9));
        assert_eq!((run.milestone_count(config::SEMI_SYNC_OFF), run.responses_at(3).len()), (0, 0), "{mode}");
        assert_reads(&mut run, Response::Absent);
        run.run_for(SECOND);
        assert_eq!((run.milestone_count(config::SEMI_SYNC_OFF), run.responses_at(3).len()), (1, 1), "{mode}");
        assert_reads(&mut run, value("1"));
        run.input(3, "put x 2");
        run.run_for(Span::millis(100));
        assert_eq!(run.responses_at(3).len(), 2, "{mode}: the next write does not wait");
        run.set_partitioned(&[0], &[1, 2], false);
        run.run_for(SECOND.times(5));
        assert_eq!(run.milestone_count(config::SEMI_SYNC_ON), 1, "{mode}");
        run.set_partitioned(&[0], &[1, 2], true);
        run.input(3, "put x 3");
        run.run_for(SECOND.times(9));
        assert_eq!(run.responses_at(3).len(), 2, "{mode}: writes wait for backups again");
        run.assert_invariants();
    }
}

#[test]
fn an_isolated_new_primary_serves_only_with_preferred_durability() {
    for (durability, expected) in [("required", vec![]), ("preferred", vec![Response::Absent])] {
        let mut run = Run::new(1, &[("data_durability", durability), ("jitter", "off")], &[]);
        run.run_for(SECOND);
        run.set_partitioned(&[1], &[0, 2], true);
        run.input(1, "promote");
        run.run_for(SECOND.times(11));
        run.input(4, "use n2");
        run.input(4, "get x");
        run.run_for(SECOND);
        assert_eq!(run.responses_at(4), expected, "{durability}");
        run.assert_invariants();
    }
}

#[test]
fn a_cancelled_wait_makes_the_write_visible() {
    for node in [3, 0] {
        let mut run = isolated_primary(&[]);
        assert_reads(&mut run, Response::Absent);
        run.input(node, "cancel");
        run.run_for(Span::millis(100));
        run.assert_milestone(config::WAIT_CANCELLED);
        run.assert_completed(3, Completion::Ok(Response::Ok));
        let warning = "{0} gets a warning: its write is committed on {1} but may not be replicated";
        assert_eq!(run.note_count_at(3, warning), 1, "{run}");
        assert_reads(&mut run, value("1"));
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
    assert_eq!(run.note_count_at(3, "{0} has no pending request"), 1, "{run}");
    run.set_partitioned(&[0], &[2], true);
    run.input(3, "put x 1");
    run.run_for(Span::millis(50));
    run.input(3, "use n3");
    run.input(3, "get x");
    run.run_for(Span::millis(50));
    run.input(3, "cancel");
    run.run_for(Span::millis(50));
    run.assert_completed(3, Completion::Failed("request cancelled"));
    run.assert_invariants();
}

#[test]
fn only_after_commit_exposes_unreplicated_writes() {
    for (wait_point, expected) in [("after_sync", Response::Absent), ("after_commit", value("1"))] {
        let mut run = isolated_primary(&[("wait_point", wait_point)]);
        assert_reads(&mut run, expected);
        assert_eq!(run.responses_at(3).len(), 0, "{wait_point}: the writer has no response yet");
        run.set_partitioned(&[0], &[1, 2], false);
        run.run_for(SECOND.times(5));
        assert_eq!(run.responses_at(3).len(), 1, "{wait_point}");
        run.assert_invariants();
        assert_eq!(run.check_property("backups_catch_up"), PropertyResult::Holds);
    }
}
