//! Crashes and pauses, including failpoints between two effects of one step.

use sim::{Action, Completion, CrashKind, DisconnectReason, Fault, Health, Interrupt, NoEffect, QueuedEvent};

use super::harness::{Harness, Traced, ms, n};
use super::scripted::{Command::*, Message, Observed};

fn set_failpoint(harness: &mut Harness, before: &'static str, interrupt: Interrupt) {
    harness.fault(Fault::SetFailpoint { node: n(1), before, nth: 1, interrupt });
}

#[test]
fn a_crash_between_effects_keeps_only_the_earlier_ones() {
    let mut harness = Harness::connected(&[]);
    set_failpoint(&mut harness, "Small", Interrupt::Crash(CrashKind::Process));
    harness.command(
        1,
        [
            Write(0, 1),
            Sync(0),
            SendDatagram(3, 1),
            SetTimer("a", ms(1)),
            SendStream(2, 1),
            Write(0, 2),
            SendDatagram(3, 2),
        ],
    );
    assert_eq!(harness.world.host(n(1)).health, Health::Crashed);
    harness.run_for(ms(10));
    assert_eq!(harness.received(3), [1], "the earlier datagram was sent");
    assert_eq!(harness.events(2)[1..], [Observed::Disconnected(1, DisconnectReason::Closed)]);
    assert!(harness.find(1, Traced::Wrote(0, 1)).is_some() && harness.find(1, Traced::Wrote(0, 2)).is_none());
    harness.restart(1);
    harness.command(1, [Connect(2)]);
    harness.run_for(ms(10));
    harness.command(1, [SendStream(2, 3)]);
    harness.run_for(ms(10));
    assert_eq!(harness.received(2), [3], "a failpoint triggers once");
}

#[test]
fn the_rest_of_a_paused_step_is_performed_on_resume() {
    let mut harness = Harness::connected(&[]);
    set_failpoint(&mut harness, "Small", Interrupt::Pause);
    harness.command(1, [Write(0, 1), SendStream(2, 1), Write(0, 2), SendStream(2, 2)]);
    let input = harness.entries(|event| *event == Traced::Input).next_back().expect("a trace entry").number;
    harness.run_for(ms(100));
    assert_eq!(harness.world.host(n(1)).health, Health::Paused);
    assert_eq!(harness.received(2), [] as [u32; 0]);
    assert!(harness.find(1, Traced::Wrote(0, 1)).is_some() && harness.find(1, Traced::Wrote(0, 2)).is_none());
    harness.resume(1);
    harness.run_for(ms(1));
    assert_eq!(harness.received(2), [1, 2]);
    assert_eq!(
        harness.find(1, Traced::Wrote(0, 2)).expect("a trace entry").cause,
        input,
        "the remaining effects keep their cause"
    );
}

#[test]
fn one_step_may_be_interrupted_twice() {
    let mut harness = Harness::connected(&[]);
    set_failpoint(&mut harness, "write", Interrupt::Pause);
    set_failpoint(&mut harness, "sync", Interrupt::Crash(CrashKind::PowerLoss));
    harness.command(1, [SendStream(2, 1), Write(0, 1), SendStream(2, 2), Sync(0), SendStream(2, 3)]);
    harness.run_for(ms(10));
    assert_eq!(harness.received(2), [1]);
    harness.resume(1);
    assert_eq!(harness.world.host(n(1)).health, Health::PowerLost);
    harness.run_for(ms(10));
    assert_eq!(harness.received(2), [1, 2]);
}

#[test]
fn an_interrupted_effect_counts_once_for_a_later_failpoint() {
    let mut harness = Harness::connected(&[]);
    harness.fault(Fault::SetFailpoint { node: n(1), before: "Small", nth: 2, interrupt: Interrupt::Pause });
    set_failpoint(&mut harness, "Small", Interrupt::Pause);
    harness.command(1, [SendStream(2, 1), SendStream(2, 2)]);
    for delivered in [&[] as &[u32], &[1], &[1, 2]] {
        harness.run_for(ms(10));
        assert_eq!(harness.received(2), delivered);
        if delivered.len() < 2 {
            harness.resume(1);
        }
    }
}

#[test]
fn events_are_buffered_in_order_during_a_pause() {
    let mut harness = Harness::connected(&[]);
    harness.command(1, [SetTimer("a", ms(5)), On(Observed::Fired("a"), vec![SendStream(2, 9)])]);
    harness.pause(1);
    harness.command(2, [SendStream(1, 1)]);
    harness.run_for(ms(5));
    harness.command(2, [SendStream(1, 2)]);
    harness.run_for(ms(1_000));
    assert_eq!(harness.events(1).len(), 1);
    assert_eq!(harness.world.host(n(1)).inbox_len(), 3);
    harness.resume(1);
    assert_eq!(harness.events(1)[1..], [Observed::Small(2, 1), Observed::Fired("a"), Observed::Small(2, 2)]);
    harness.run_for(ms(1));
    assert_eq!(harness.received(2), [9], "the timer is handled after the pause");
}

#[test]
fn a_buffered_timer_can_still_be_cancelled_or_reset() {
    for (commands, observed) in [
        (vec![CancelTimer("a")], vec![Observed::Small(2, 1)]),
        (vec![SetTimer("a", ms(50))], vec![Observed::Small(2, 1), Observed::Fired("a")]),
        (vec![], vec![Observed::Small(2, 1), Observed::Fired("a")]),
    ] {
        let mut harness = Harness::connected(&[]);
        harness.command(1, [SetTimer("a", ms(5)), On(Observed::Small(2, 1), commands.clone())]);
        harness.command(2, [SendStream(1, 1)]);
        harness.pause(1);
        harness.run_for(ms(100));
        harness.resume(1);
        harness.run_for(ms(100));
        assert_eq!(harness.events(1)[1..], observed, "{commands:?}");
    }
}

#[test]
fn closing_a_connection_discards_its_buffered_messages() {
    let mut harness = Harness::connected(&[]);
    harness.command(1, [SetTimer("a", ms(5)), On(Observed::Fired("a"), vec![Close(2)])]);
    harness.pause(1);
    harness.run_for(ms(10));
    harness.command(2, [SendStream(1, 1), SendDatagram(1, 2)]);
    harness.run_for(ms(10));
    harness.resume(1);
    assert_eq!(harness.events(1)[1..], [Observed::Fired("a"), Observed::Datagram(2, 2)]);
}

#[test]
fn a_buffered_timer_fires_only_once() {
    let mut harness = Harness::new(&[]);
    harness.command(1, [SetTimer("a", ms(5))]);
    harness.pause(1);
    harness.run_for(ms(10));
    harness.fault(Fault::SkewClock { node: n(1), ppm: 500_000 });
    let again = harness.apply(Action::Queued(QueuedEvent::Fire { node: n(1), timer: "a" }));
    assert_eq!(again, Err(NoEffect("that timer is not set".into())));
    harness.run_for(ms(10));
    harness.resume(1);
    assert_eq!(harness.events(1), [Observed::Fired("a")]);
    assert_eq!(harness.entries(|event| matches!(event, Traced::TimerFired(_))).count(), 1);
}

#[test]
fn a_crash_discards_buffered_events_and_suspended_effects() {
    let mut harness = Harness::connected(&[]);
    set_failpoint(&mut harness, "Small", Interrupt::Pause);
    harness.command(2, [SendStream(1, 1)]);
    harness.command(1, [SendStream(2, 1), Invoke]);
    harness.run_for(ms(10));
    harness.crash(1, CrashKind::Process);
    harness.restart(1);
    harness.run_for(ms(10));
    assert_eq!((harness.received(1), harness.received(2)), (vec![], vec![]));
    assert_eq!(harness.entries(|event| matches!(event, Traced::Invoked(_))).next(), None);
}

#[test]
fn a_paused_node_accepts_connections() {
    let mut harness = Harness::new(&[]);
    harness.pause(2);
    harness.command(1, [Connect(2)]);
    harness.run_for(ms(10));
    assert_eq!(harness.events(1), [Observed::Connected(2)], "the host completes the handshake");
    harness.resume(2);
    assert_eq!(harness.events(2), [Observed::Connected(1)]);
}

/// Its buffered events came over the old connection, so its replies to them must not use the new one.
#[test]
fn a_resumed_node_cannot_use_a_connection_before_its_connected_event() {
    let mut harness = Harness::connected(&[]);
    harness.command(
        1,
        [
            On(Observed::Small(2, 1), vec![SendStream(2, 11), Close(2)]),
            On(Observed::Small(2, 2), vec![SendStream(2, 12)]),
        ],
    );
    harness.pause(1);
    harness.command(2, [SendStream(1, 1)]);
    harness.run_for(ms(5));
    harness.fault(Fault::Reset { a: n(1), b: n(2) });
    harness.command(2, [Connect(1)]);
    harness.run_for(ms(5));
    harness.command(2, [SendStream(1, 2)]);
    harness.run_for(ms(5));
    harness.resume(1);
    harness.run_for(ms(5));
    let lost = Observed::Disconnected(2, DisconnectReason::Reset);
    let expected = [Observed::Small(2, 1), lost, Observed::Connected(2), Observed::Small(2, 2)];
    assert_eq!(harness.events(1)[1..], expected);
    assert_eq!(harness.received(2), [12]);
    assert!(harness.find(1, Traced::Unsent(2, Message::Small(11))).is_some());
    assert_eq!(harness.events(2).len(), 4, "nor does it close the new connection");
}

#[test]
fn a_client_crash_makes_open_operations_indeterminate_and_keeps_the_counter() {
    let mut harness = Harness::new(&[]);
    harness.command(1, [Invoke, Invoke]);
    harness.crash(1, CrashKind::Process);
    harness.restart(1);
    harness.command(1, [Invoke]);
    let indeterminate = |number| Traced::Completed(number, Completion::Indeterminate("the client crashed"));
    for expected in [indeterminate(1), indeterminate(2), Traced::Invoked(3)] {
        assert!(harness.find(1, expected.clone()).is_some(), "{expected:?}");
    }
}

#[test]
fn an_inapplicable_fault_reports_the_reason() {
    let mut harness = Harness::new(&[]);
    let (node, kind) = (n(1), CrashKind::Process);
    let (from, to) = (n(1), n(2));
    harness.crash(1, kind);
    harness.cut(1, 2);
    harness.pause(2);
    harness.fault(Fault::Hold);
    for (fault, reason) in [
        (Fault::Crash { node, kind }, "n1 is already down"),
        (Fault::Pause { node }, "n1 is not running"),
        (Fault::Resume { node }, "n1 is not paused"),
        (Fault::Pause { node: n(2) }, "n2 is not running"),
        (Fault::Restart { node: n(2) }, "n2 is not down"),
        (Fault::Cut { from, to }, "n1 -> n2 is already cut"),
        (Fault::Heal { from: to, to: from }, "n2 -> n1 is not cut"),
        (Fault::ReleaseLink { from, to }, "n1 -> n2 is not on hold"),
        (Fault::Hold, "all events are already on hold"),
    ] {
        assert_eq!(harness.no_effect_reason(fault), reason);
    }
}

#[test]
fn a_fault_is_the_cause_of_its_effects() {
    let mut harness = Harness::connected(&[]);
    harness.crash(1, CrashKind::Process);
    let fault =
        harness.find(1, Traced::Fault(Fault::Crash { node: n(1), kind: CrashKind::Process })).expect("a trace entry");
    let crash = harness.find(1, Traced::Crashed(CrashKind::Process)).expect("a trace entry");
    assert_eq!((fault.cause, crash.cause), (0, fault.number));
}
