//! The broker's redelivery rules, with RabbitMQ's defaults.

use sim::{Completion, CrashKind, Fault, Interrupt, NodeId, Span};

use super::Run;
use crate::{Response, config};

const BROKER: u16 = 2;
const SERVER: u16 = 3;

/// Starts a run with two clients that do not retry.
fn start(options: &[(&str, &str)]) -> Run {
    let options = [&[("clients", "2"), ("retry", "600s")], options].concat();
    let mut run = Run::new(1, &options, &[]);
    run.run_for(Span::millis(100));
    run
}

/// Makes the server crash before it persists its next delivery.
fn crash_server_on_delivery(run: &mut Run) {
    let interrupt = Interrupt::Crash(CrashKind::Process);
    run.fault(Fault::SetFailpoint { node: NodeId(SERVER), before: "write", nth: 1, interrupt });
}

#[test]
fn a_process_crash_triggers_immediate_redelivery() {
    let mut run = start(&[]);
    crash_server_on_delivery(&mut run);
    run.input(0, "lock printer");
    run.run_for(Span::seconds(1));
    run.restart(SERVER);
    run.run_for(Span::millis(100));
    run.assert_completed(0, Completion::Ok(Response::Granted(1)));
    assert_eq!(run.milestone_count(config::HEARTBEATS_MISSED), 0, "{run}");
}

#[test]
fn power_loss_delays_redelivery_and_newer_messages_overtake() {
    let mut run = start(&[]);
    run.crash(SERVER, CrashKind::PowerLoss);
    run.input(0, "lock printer wait forever");
    run.run_for(Span::seconds(30));
    run.restart(SERVER);
    run.input(1, "use printer for 10ms");
    run.run_for(Span::seconds(149));
    run.assert_completed(1, Completion::Ok(Response::Granted(1)));
    assert_eq!(run.milestone_count(config::REDELIVERED), 0, "{run}");
    run.run_for(Span::seconds(2));
    run.assert_completed(0, Completion::Ok(Response::Granted(2)));
    run.assert_invariants();
}

#[test]
fn a_paused_consumer_is_dropped_after_two_empty_heartbeat_checks() {
    let mut run = start(&[("heartbeat", "10s")]);
    run.fault(Fault::Pause { node: NodeId(SERVER) });
    run.input(0, "lock printer");
    run.run_for(Span::seconds(28));
    assert_eq!(run.milestone_count(config::HEARTBEATS_MISSED), 0, "{run}");
    run.run_for(Span::seconds(2));
    run.assert_milestone(config::HEARTBEATS_MISSED);
    run.fault(Fault::Resume { node: NodeId(SERVER) });
    run.run_for(Span::seconds(1));
    run.assert_milestone(config::REDELIVERED);
    run.assert_completed(0, Completion::Ok(Response::Granted(1)));
    run.assert_invariants();
}

#[test]
fn a_poison_message_is_dropped_after_twenty_redeliveries() {
    let mut run = start(&[]);
    crash_server_on_delivery(&mut run);
    run.input(0, "lock printer wait forever");
    run.run_for(Span::seconds(1));
    while run.milestone_count(config::DROPPED) == 0 {
        run.restart(SERVER);
        crash_server_on_delivery(&mut run);
        run.run_for(Span::seconds(1));
    }
    assert_eq!(run.trace.sent["DELIVER"], 21, "{run}");
}

#[test]
fn an_unacknowledged_message_is_redelivered_after_the_consumer_timeout() {
    let mut run = start(&[]);
    run.fault(Fault::SlowDisk { node: NodeId(SERVER), by: Span::seconds(3_000) });
    run.input(0, "lock printer wait forever");
    run.run_for(Span::seconds(1_799));
    assert_eq!(run.milestone_count(config::ACK_TIMED_OUT), 0, "{run}");
    run.run_for(Span::seconds(3));
    run.assert_milestone(config::ACK_TIMED_OUT);
    run.assert_milestone(config::REDELIVERED);
    run.assert_invariants();
}

#[test]
fn an_unconfirmed_message_is_republished() {
    for (confirms, expected) in [("off", vec![]), ("on", vec![Response::Granted(1)])] {
        let mut run = start(&[("publisher_confirms", confirms)]);
        run.crash(BROKER, CrashKind::PowerLoss);
        run.input(0, "lock printer wait forever");
        run.run_for(Span::seconds(2));
        run.restart(BROKER);
        run.run_for(Span::seconds(10));
        assert_eq!(run.responses_at(0), expected, "{confirms}: {run}");
    }
}
