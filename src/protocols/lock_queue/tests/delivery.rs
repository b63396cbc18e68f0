//! How the broker delivers, by RabbitMQ's defaults.

use sim::{CrashKind, Fault, Interrupt, NodeId, Span};

use super::Run;

const BROKER: u16 = 2;
const SERVER: u16 = 3;

/// Two clients that ask only once.
fn begin(options: &[(&str, &str)]) -> Run {
    let options = [&[("clients", "2"), ("retry", "600s")], options].concat();
    let mut run = Run::new(1, &options, &[]);
    run.run_for(Span::millis(100));
    run
}

/// The server dies before it writes what it is delivered.
fn is_killed_by_messages(run: &mut Run) {
    let interrupt = Interrupt::Crash(CrashKind::Process);
    run.fault(Fault::SetFailpoint { node: NodeId(SERVER), before: "write", nth: 1, interrupt });
}

#[test]
fn a_process_that_ends_is_known_to_be_dead_at_once() {
    let mut run = begin(&[]);
    is_killed_by_messages(&mut run);
    run.input(0, "lock printer");
    run.run_for(Span::seconds(1));
    run.restart(SERVER);
    run.run_for(Span::millis(100));
    run.saw("#0 Done(Granted(1))");
    assert_eq!(run.count("heartbeats missed"), 0, "{run}");
}

#[test]
fn a_silent_death_is_known_after_a_minute_and_newer_orders_overtake() {
    let mut run = begin(&[]);
    run.crash(SERVER, CrashKind::PowerLoss);
    run.input(0, "lock printer wait forever");
    run.run_for(Span::seconds(30));
    run.restart(SERVER);
    run.input(1, "use printer for 10ms");
    run.run_for(Span::seconds(29));
    run.saw("#1 Done(Granted(1))");
    assert_eq!(run.count("messages redelivered"), 0, "{run}");
    run.run_for(Span::seconds(2));
    run.saw("#0 Done(Granted(2))");
    run.assert_invariants();
}

#[test]
fn a_consumer_that_stands_still_is_taken_for_dead_after_a_minute() {
    let mut run = begin(&[("heartbeat", "10s")]);
    run.fault(Fault::Pause { node: NodeId(SERVER) });
    run.input(0, "lock printer");
    run.run_for(Span::seconds(8));
    assert_eq!(run.count("heartbeats missed"), 0, "{run}");
    run.run_for(Span::seconds(2));
    run.saw("heartbeats missed");
    run.fault(Fault::Resume { node: NodeId(SERVER) });
    run.run_for(Span::seconds(1));
    run.saw("messages redelivered");
    run.saw("#0 Done(Granted(1))");
    run.assert_invariants();
}

#[test]
fn a_message_may_come_back_twenty_times() {
    let mut run = begin(&[]);
    is_killed_by_messages(&mut run);
    run.input(0, "lock printer wait forever");
    run.run_for(Span::seconds(1));
    while run.count("message dropped") == 0 {
        run.restart(SERVER);
        is_killed_by_messages(&mut run);
        run.run_for(Span::seconds(1));
    }
    assert_eq!(run.trace.sent["DELIVER"], 21, "{run}");
}

#[test]
fn what_is_not_acknowledged_for_half_an_hour_is_delivered_again() {
    let mut run = begin(&[]);
    run.fault(Fault::SlowDisk { node: NodeId(SERVER), by: Span::seconds(3_000) });
    run.input(0, "lock printer wait forever");
    run.run_for(Span::seconds(1_799));
    assert_eq!(run.count("acknowledgement timed out"), 0, "{run}");
    run.run_for(Span::seconds(3));
    run.saw("acknowledgement timed out");
    run.saw("messages redelivered");
    run.assert_invariants();
}

#[test]
fn an_order_that_is_not_confirmed_is_published_again() {
    for (confirms, granted) in [("off", 0), ("on", 1)] {
        let mut run = begin(&[("publisher_confirms", confirms)]);
        run.crash(BROKER, CrashKind::PowerLoss);
        run.input(0, "lock printer wait forever");
        run.run_for(Span::seconds(2));
        run.restart(BROKER);
        run.run_for(Span::seconds(10));
        assert_eq!(run.count("#0 Done(Granted(1))"), granted, "{confirms}: {run}");
    }
}
