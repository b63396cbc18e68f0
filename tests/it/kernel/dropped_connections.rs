//! Connections that a firewall drops silently, and TCP keepalive.

use sim::{CrashKind, DisconnectReason, Fault, Span, Time};

use super::harness::{Harness, Traced, ms, n};
use super::scripted::{Command::*, Observed};

fn blackhole(harness: &mut Harness) {
    harness.fault(Fault::Blackhole { a: n(1), b: n(2) });
}

fn at(millis: u64) -> Option<Time> {
    Some(Time::ZERO + ms(millis))
}

#[test]
fn an_idle_blackholed_connection_stays_open_at_both_ends() {
    let mut harness = Harness::connected(&[]);
    let before = harness.world.fingerprint();
    blackhole(&mut harness);
    assert_ne!(harness.world.fingerprint(), before);
    harness.run_for(Span::seconds(3_600));
    assert_eq!((harness.events(1).len(), harness.events(2).len()), (1, 1));
    assert!(harness.world.network().is_blackholed(n(2), n(1), 0));
    assert_eq!(harness.no_effect_reason(Fault::Blackhole { a: n(2), b: n(1) }), "n2 -> n1 has no connection");
}

#[test]
fn data_is_dropped_until_the_sender_times_out_and_a_new_connection_passes() {
    let mut harness = Harness::connected(&[("transport_timeout", "2s"), ("send_window", "100")]);
    harness.command(1, [SendStream(2, 1), On(Observed::Disconnected(2, DisconnectReason::TimedOut), vec![Connect(2)])]);
    blackhole(&mut harness);
    harness.command(1, [SendStream(2, 2), SendStream(2, 3), SendDatagram(2, 4)]);
    harness.run_for(ms(3_000));
    assert_eq!(harness.time_of(1, Traced::Disconnected(2, DisconnectReason::TimedOut)), at(2_010));
    harness.command(1, [SendStream(2, 5)]);
    harness.run_for(ms(30_000));
    let expected = [
        Observed::Connected(1),
        Observed::Datagram(1, 4),
        Observed::Disconnected(1, DisconnectReason::Replaced),
        Observed::Connected(1),
        Observed::Small(1, 5),
    ];
    assert_eq!(harness.events(2), expected);
    assert!(!harness.world.network().is_blackholed(n(1), n(2), 0));
}

#[test]
fn neither_fin_nor_reset_passes_on_a_blackholed_connection() {
    for kind in [CrashKind::Process, CrashKind::PowerLoss] {
        let mut harness = Harness::connected(&[]);
        blackhole(&mut harness);
        harness.command(1, [SendStream(2, 1)]);
        harness.crash(2, kind);
        harness.run_for(ms(100));
        harness.restart(2);
        harness.run_for(ms(30_000));
        assert_eq!(
            harness.events(1),
            [Observed::Connected(2), Observed::Disconnected(2, DisconnectReason::TimedOut)],
            "{kind}"
        );
    }
}

#[test]
fn keepalive_reports_a_dead_connection_one_timeout_after_its_last_traffic() {
    let faults = [
        Fault::Blackhole { a: n(1), b: n(2) },
        Fault::Cut { from: n(1), to: n(2) },
        Fault::Cut { from: n(2), to: n(1) },
        Fault::Crash { node: n(2), kind: CrashKind::PowerLoss },
    ];
    for (fault, sender) in faults.iter().flat_map(|fault| [(fault, 1), (fault, 2)]) {
        let mut harness = Harness::connected(&[]);
        harness.command(1, [KeepAlive(2, ms(1_000))]);
        harness.run_for(ms(489));
        harness.command(sender, [SendStream(3 - sender, 1)]);
        harness.run_for(ms(200));
        harness.fault(fault.clone());
        harness.run_for(ms(5_000));
        assert_eq!(
            harness.time_of(1, Traced::Disconnected(2, DisconnectReason::TimedOut)),
            at(1_500),
            "{fault:?}, sent by n{sender}"
        );
        assert!(harness.entries(|event| matches!(event, Traced::Disconnected(..))).all(|entry| entry.node != 2));
    }
}

#[test]
fn an_answered_probe_counts_as_traffic_even_if_the_peer_is_paused() {
    let mut harness = Harness::connected(&[]);
    harness.command(1, [KeepAlive(2, ms(1_000))]);
    harness.pause(2);
    harness.run_for(ms(10_500));
    blackhole(&mut harness);
    harness.run_for(ms(5_000));
    assert_eq!(harness.time_of(1, Traced::Disconnected(2, DisconnectReason::TimedOut)), at(11_010));
}

#[test]
fn a_rebooted_host_answers_a_probe_with_a_reset() {
    let mut harness = Harness::connected(&[]);
    harness.command(1, [KeepAlive(2, ms(1_000))]);
    harness.crash(2, CrashKind::PowerLoss);
    harness.restart(2);
    harness.run_for(ms(5_000));
    assert_eq!(harness.time_of(1, Traced::Disconnected(2, DisconnectReason::Reset)), at(1_011));
}

#[test]
fn keepalive_needs_an_open_connection_and_ends_with_it() {
    let mut harness = Harness::connected(&[]);
    harness.command(1, [KeepAlive(3, ms(1_000)), KeepAlive(9, ms(1_000)), KeepAlive(2, ms(1_000)), Close(2)]);
    harness.run_for(ms(10));
    assert_eq!(harness.world.next_event_time(), None);
}
