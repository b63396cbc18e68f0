//! Opening and closing connections, and the events at each end.

use sim::{CrashKind, DisconnectReason, Fault, Time};

use super::harness::{Harness, Traced, ms, n};
use super::scripted::{Command::*, Message, Observed};

#[test]
fn opening_takes_a_round_trip() {
    let mut harness = Harness::new(&[]);
    harness.command(1, [Connect(2)]);
    harness.run_for(ms(5));
    assert_eq!(harness.timed_events(2), [(Time(1_000), Observed::Connected(1))]);
    assert_eq!(harness.timed_events(1), [(Time(2_000), Observed::Connected(2))]);
}

#[test]
fn the_accepting_end_can_send_immediately() {
    let mut harness = Harness::new(&[]);
    harness.command(2, [On(Observed::Connected(1), vec![SendStream(1, 7)])]);
    harness.command(1, [Connect(2)]);
    harness.run_for(ms(5));
    assert_eq!(harness.events(1), [Observed::Connected(2), Observed::Small(2, 7)]);
    assert_eq!(harness.events(2), [Observed::Connected(1)]);
}

#[test]
fn a_simultaneous_open_yields_one_connection() {
    for later in [0, 500, 999, 1_000] {
        let mut harness = Harness::new(&[]);
        harness.command(1, [Connect(2)]);
        harness.run_for(sim::Span(later));
        harness.command(2, [Connect(1)]);
        harness.run_for(ms(5));
        harness.command(1, [SendStream(2, 1)]);
        harness.command(2, [SendStream(1, 2)]);
        harness.run_for(ms(5));
        assert_eq!(harness.events(1), [Observed::Connected(2), Observed::Small(2, 2)], "{later} us later");
        assert_eq!(harness.events(2), [Observed::Connected(1), Observed::Small(1, 1)], "{later} us later");
        let (_, here, there) = harness.world.network().channels(n(1), n(2)).next().expect("a connection");
        assert_eq!(here, there);
    }
}

/// The first SYN is lost, because its receiver has no power.
#[test]
fn a_lost_syn_does_not_block_a_later_connect_from_the_peer() {
    let mut harness = Harness::new(&[]);
    harness.crash(2, CrashKind::PowerLoss);
    harness.command(1, [Connect(2)]);
    harness.run_for(ms(100));
    harness.restart(2);
    harness.command(2, [Connect(1)]);
    harness.run_for(ms(100));
    assert_eq!(harness.events(1), [Observed::Connected(2)]);
    assert_eq!(harness.events(2), [Observed::Connected(1)]);
}

/// The first SYN was accepted, but the SYN-ACK was lost when its sender crashed.
#[test]
fn a_connecting_end_accepts_an_incoming_syn() {
    let mut harness = Harness::new(&[]);
    harness.cut(2, 1);
    harness.command(1, [Connect(2)]);
    harness.run_for(ms(10));
    harness.crash(2, CrashKind::PowerLoss);
    harness.heal(2, 1);
    harness.restart(2);
    harness.command(2, [Connect(1)]);
    harness.run_for(ms(10));
    assert_eq!(harness.events(1), [Observed::Connected(2)]);
    assert_eq!(harness.events(2), [Observed::Connected(1)]);
}

#[test]
fn connect_is_refused_after_a_crash_and_times_out_after_power_loss() {
    for (kind, at, reason) in [
        (CrashKind::Process, 2, DisconnectReason::Refused),
        (CrashKind::PowerLoss, 1_000, DisconnectReason::TimedOut),
        (CrashKind::TornWrite, 1_000, DisconnectReason::TimedOut),
    ] {
        let mut harness = Harness::new(&[("connect_timeout", "1s")]);
        harness.crash(2, kind);
        harness.command(1, [Connect(2)]);
        harness.run_for(ms(5_000));
        assert_eq!(harness.timed_events(1), [(Time::ZERO + ms(at), Observed::Disconnected(2, reason))], "{kind}");
    }
}

#[test]
fn only_a_process_crash_notifies_the_peer() {
    let notified = |fault: Fault| {
        let mut harness = Harness::connected(&[]);
        harness.fault(fault);
        harness.run_for(ms(60_000));
        harness.timed_events(1)[1..].to_vec()
    };
    let node = n(2);
    assert_eq!(
        notified(Fault::Crash { node, kind: CrashKind::Process }),
        [(Time(11_000), Observed::Disconnected(2, DisconnectReason::Closed))]
    );
    assert_eq!(notified(Fault::Crash { node, kind: CrashKind::PowerLoss }), []);
    assert_eq!(notified(Fault::Pause { node }), []);
}

#[test]
fn a_cut_delays_the_fin_of_a_crashed_process() {
    let mut harness = Harness::connected(&[]);
    harness.cut(2, 1);
    harness.crash(2, CrashKind::Process);
    harness.run_for(ms(500));
    assert_eq!(harness.events(1), [Observed::Connected(2)]);
    harness.heal(2, 1);
    harness.run_for(ms(1));
    assert_eq!(harness.timed_events(1)[1..], [(Time(511_000), Observed::Disconnected(2, DisconnectReason::Closed))]);
}

#[test]
fn data_sent_before_a_close_is_delivered() {
    for dies in [false, true] {
        let mut harness = Harness::connected(&[]);
        harness.command(
            1,
            [SendStream(2, 1), SendStream(2, 2), Close(2), SendStream(2, 3)]
                .into_iter()
                .take(if dies { 2 } else { 4 })
                .collect::<Vec<_>>(),
        );
        if dies {
            harness.crash(1, CrashKind::Process);
        }
        harness.run_for(ms(5));
        let expected =
            [Observed::Small(1, 1), Observed::Small(1, 2), Observed::Disconnected(1, DisconnectReason::Closed)];
        assert_eq!(harness.events(2)[1..], expected);
        assert_eq!(harness.find(1, Traced::Unsent(2, Message::Small(3))).is_some(), !dies);
    }
}

#[test]
fn buffered_data_outlives_a_process_until_the_transport_timeout() {
    for (cut_for, delivered) in [(500, vec![1]), (3_000, vec![])] {
        let mut harness = Harness::connected(&[("transport_timeout", "2s")]);
        harness.cut(1, 2);
        harness.command(1, [SendStream(2, 1)]);
        harness.crash(1, CrashKind::Process);
        harness.run_for(ms(cut_for));
        harness.heal(1, 2);
        harness.run_for(ms(50));
        assert_eq!(harness.received(2), delivered, "cut for {cut_for} ms");
    }
}

#[test]
fn a_sender_detects_a_cut_by_its_transport_timeout() {
    let mut harness = Harness::connected(&[("transport_timeout", "2s")]);
    harness.cut(1, 2);
    harness.cut(2, 1);
    harness.run_for(ms(500));
    harness.command(1, [SendStream(2, 1)]);
    harness.run_for(ms(10_000));
    assert_eq!(
        harness.timed_events(1)[1..],
        [(Time(2_510_000), Observed::Disconnected(2, DisconnectReason::TimedOut))]
    );
    assert_eq!(harness.events(2), [Observed::Connected(1)], "an idle end notices nothing");
    let lost = harness.find(1, Traced::Disconnected(2, DisconnectReason::TimedOut)).expect("a trace entry");
    assert_eq!(harness.find(1, Traced::Sent(2, Message::Small(1))).expect("a trace entry").number, lost.cause);

    harness.heal(1, 2);
    harness.heal(2, 1);
    harness.run_for(ms(100));
    assert_eq!(harness.received(2), [] as [u32; 0], "data is lost at the transport timeout");
    harness.command(2, [SendStream(1, 2)]);
    harness.run_for(ms(100));
    assert_eq!(
        harness.events(2)[1..],
        [Observed::Disconnected(1, DisconnectReason::Reset)],
        "the half-open end gets a reset"
    );
    assert_eq!(harness.received(1), [] as [u32; 0]);
}

#[test]
fn the_transport_timeout_starts_when_acks_are_blocked() {
    let mut harness = Harness::connected(&[("transport_timeout", "2s")]);
    harness.fault(Fault::LimitBandwidth { from: n(1), to: n(2), bandwidth: Some(100_000) });
    harness.command(1, [SendLarge(2, 1, 1_000_000)]);
    harness.run_for(ms(5_000));
    harness.cut(1, 2);
    harness.run_for(ms(1_900));
    assert_eq!(harness.events(1).len(), 1, "a slow transfer does not start the timeout");
    harness.heal(1, 2);
    harness.run_for(ms(60_000));
    assert_eq!((harness.events(1).len(), harness.received(2)), (1, vec![1]));
}

#[test]
fn a_rebooted_host_resets_old_connections() {
    let mut harness = Harness::connected(&[]);
    harness.crash(2, CrashKind::PowerLoss);
    harness.command(1, [SendStream(2, 1)]);
    harness.run_for(ms(100));
    assert_eq!(harness.events(1).len(), 1);
    harness.restart(2);
    harness.run_for(ms(2));
    assert_eq!(harness.events(1)[1..], [Observed::Disconnected(2, DisconnectReason::Reset)]);
    assert_eq!(harness.events(2), []);

    let mut harness = Harness::connected(&[]);
    harness.crash(2, CrashKind::PowerLoss);
    harness.restart(2);
    harness.run_for(ms(2));
    assert_eq!(harness.events(1).len(), 1, "an idle end notices nothing");
    harness.command(2, [Connect(1)]);
    harness.run_for(ms(5));
    assert_eq!(harness.events(1)[1..], [Observed::Disconnected(2, DisconnectReason::Replaced), Observed::Connected(2)]);
}

#[test]
fn sending_to_a_host_without_power_times_out() {
    let mut harness = Harness::connected(&[("transport_timeout", "2s")]);
    harness.crash(2, CrashKind::PowerLoss);
    harness.run_for(ms(90));
    harness.command(1, [SendStream(2, 1)]);
    harness.run_for(ms(5_000));
    assert_eq!(
        harness.timed_events(1)[1..],
        [(Time(2_100_000), Observed::Disconnected(2, DisconnectReason::TimedOut))]
    );
}

#[test]
fn a_reset_disconnects_both_ends_immediately() {
    let mut harness = Harness::connected(&[]);
    harness.command(1, [SendStream(2, 1)]);
    harness.fault(Fault::Reset { a: n(2), b: n(1) });
    let now = harness.world.now();
    assert_eq!(harness.timed_events(1)[1..], [(now, Observed::Disconnected(2, DisconnectReason::Reset))]);
    assert_eq!(harness.timed_events(2)[1..], [(now, Observed::Disconnected(1, DisconnectReason::Reset))]);
    harness.run_for(ms(100));
    assert_eq!((harness.received(2), harness.events(1).len()), (vec![], 2));
    assert!(harness.no_effect_reason(Fault::Reset { a: n(1), b: n(2) }).contains("no connection"));
}

#[test]
fn old_packets_never_reach_a_new_connection() {
    let mut harness = Harness::connected(&[("connections", "given")]);
    harness.delay(1, 2, ms(50));
    harness.delay(2, 1, ms(50));
    harness.command(1, [SendStream(2, 1)]);
    harness.command(2, [SendStream(1, 2)]);
    harness.fault(Fault::Reset { a: n(1), b: n(2) });
    harness.command(1, [Connect(2)]);
    harness.command(1, [SendStream(2, 3)]);
    harness.run_for(ms(500));
    assert_eq!(harness.received(2), [3]);
    assert_eq!(harness.received(1), [] as [u32; 0]);
    for node in [1, 2] {
        let losses = harness.events(node).into_iter().filter(|observed| matches!(observed, Observed::Disconnected(..)));
        assert_eq!(losses.count(), 1, "an answer to an old packet does not end the new connection");
    }
    assert!(harness.find(1, Traced::Dropped(Message::Small(1), "the connection is closed")).is_some());
}

#[test]
fn a_connection_opened_by_a_late_syn_is_reset() {
    let mut harness = Harness::new(&[("connect_timeout", "1s")]);
    harness.delay(1, 2, ms(3_000));
    harness.command(1, [Connect(2)]);
    harness.run_for(ms(5_000));
    assert_eq!(harness.events(1), [Observed::Disconnected(2, DisconnectReason::TimedOut)]);
    harness.run_for(ms(5_000));
    assert_eq!(harness.events(2), [Observed::Connected(1), Observed::Disconnected(1, DisconnectReason::Reset)]);
}

#[test]
fn a_late_syn_does_not_replace_a_newer_connection() {
    let mut harness = Harness::new(&[("connect_timeout", "1s")]);
    harness.delay(1, 2, ms(1_600));
    harness.command(1, [Connect(2)]);
    harness.run_for(ms(1_500));
    harness.delay(1, 2, ms(0));
    harness.command(2, [Connect(1)]);
    harness.run_for(ms(5_000));
    assert_eq!(harness.events(1), [Observed::Disconnected(2, DisconnectReason::TimedOut), Observed::Connected(2)]);
    assert_eq!(harness.events(2), [Observed::Connected(1)]);
    harness.command(1, [SendStream(2, 1)]);
    harness.command(2, [SendStream(1, 2)]);
    harness.run_for(ms(100));
    assert_eq!((harness.received(1), harness.received(2)), (vec![2], vec![1]));
}

#[test]
fn a_syn_stalls_at_a_cut_until_the_connect_timeout() {
    let mut harness = Harness::new(&[("connect_timeout", "1s")]);
    harness.cut(1, 2);
    harness.command(1, [Connect(2)]);
    harness.command(3, [Connect(2)]);
    harness.run_for(ms(900));
    harness.heal(1, 2);
    harness.run_for(ms(5));
    assert_eq!(harness.events(1), [Observed::Connected(2)]);

    let mut harness = Harness::new(&[("connect_timeout", "1s"), ("transport_timeout", "2s")]);
    harness.cut(2, 1);
    harness.command(1, [Connect(2)]);
    harness.run_for(ms(9_000));
    assert_eq!(harness.timed_events(1), [(Time(1_000_000), Observed::Disconnected(2, DisconnectReason::TimedOut))]);
    let expected = [
        (Time(1_000), Observed::Connected(1)),
        (Time(2_001_000), Observed::Disconnected(1, DisconnectReason::TimedOut)),
    ];
    assert_eq!(harness.timed_events(2), expected, "the SYN-ACK never arrived");
}

#[test]
fn instant_connections_need_no_packets() {
    let harness = Harness::new(&[("connections", "given"), ("eager", "yes")]);
    for node in 1..=3 {
        assert_eq!(harness.events(node).len(), 2, "n{node} is connected before anything happens");
        let booted = harness.find(node, Traced::Booted).expect("a trace entry").number;
        let note = harness.entries(|event| matches!(event, Traced::Note(_))).find(|entry| entry.node == node);
        assert!(note.expect("a note per event").number > booted);
        for peer in 1..=3 {
            assert_eq!(harness.world.network().control_packets(n(node), n(peer)).count(), 0);
        }
    }
    assert_eq!(harness.world.next_event_time(), None);
}

#[test]
fn an_instant_connection_is_reported_after_the_step() {
    let mut harness = Harness::new(&[("connections", "given")]);
    harness.command(1, [On(Observed::Connected(2), vec![CancelTimer("timeout")])]);
    harness.command(1, [Connect(2), SetTimer("timeout", ms(10))]);
    harness.run_for(ms(50));
    assert_eq!(harness.events(1), [Observed::Connected(2)], "the timer was set before the Connected event");
}

#[test]
fn an_instant_connection_respects_cuts_and_crashes() {
    let mut harness = Harness::new(&[("connections", "given"), ("connect_timeout", "1s")]);
    harness.cut(2, 1);
    harness.crash(3, CrashKind::Process);
    harness.command(1, [Connect(2), Connect(3)]);
    assert_eq!(harness.events(1), []);
    harness.run_for(ms(5_000));
    assert_eq!(
        harness.events(1),
        [Observed::Disconnected(3, DisconnectReason::Refused), Observed::Disconnected(2, DisconnectReason::TimedOut)]
    );
}
