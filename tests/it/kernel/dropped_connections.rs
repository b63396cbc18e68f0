//! Connections that a firewall forgets, and TCP keepalive.

use sim::{CrashKind, DisconnectReason, Fault, Span, Time};

use super::puppet::{Order::*, Perceived};
use super::stage::{Stage, ms, n};

fn forget(stage: &mut Stage) {
    stage.fault(Fault::Blackhole { a: n(1), b: n(2) });
}

fn at(millis: u64) -> Option<Time> {
    Some(Time::ZERO + ms(millis))
}

#[test]
fn an_idle_forgotten_connection_stays_open_at_both_ends() {
    let mut stage = Stage::connected(&[]);
    let before = stage.world.fingerprint();
    forget(&mut stage);
    assert_ne!(stage.world.fingerprint(), before);
    stage.run(Span::seconds(3_600));
    assert_eq!((stage.diary(1).len(), stage.diary(2).len()), (1, 1));
    assert!(stage.world.network().is_blackholed(n(2), n(1), 0));
    assert_eq!(stage.refused(Fault::Blackhole { a: n(2), b: n(1) }), "n2 -> n1 has no connection");
}

#[test]
fn data_is_dropped_until_the_sender_times_out_and_a_new_connection_passes() {
    let mut stage = Stage::connected(&[("transport_timeout", "2s"), ("send_window", "100")]);
    stage.tell(1, [Say(2, 1), On(Perceived::Lost(2, DisconnectReason::TimedOut), vec![Connect(2)])]);
    forget(&mut stage);
    stage.tell(1, [Say(2, 2), Say(2, 3), Toss(2, 4)]);
    stage.run(ms(3_000));
    assert_eq!(stage.when(1, "lost 2 timed out"), at(2_010));
    stage.tell(1, [Say(2, 5)]);
    stage.run(ms(30_000));
    let expected = [
        Perceived::Connected(1),
        Perceived::Card(1, 4),
        Perceived::Lost(1, DisconnectReason::Replaced),
        Perceived::Connected(1),
        Perceived::Word(1, 5),
    ];
    assert_eq!(stage.diary(2), expected);
    assert!(!stage.world.network().is_blackholed(n(1), n(2), 0));
}

#[test]
fn neither_fin_nor_reset_passes_on_a_forgotten_connection() {
    for how in [CrashKind::Process, CrashKind::PowerLoss] {
        let mut stage = Stage::connected(&[]);
        forget(&mut stage);
        stage.tell(1, [Say(2, 1)]);
        stage.crash(2, how);
        stage.run(ms(100));
        stage.restart(2);
        stage.run(ms(30_000));
        assert_eq!(stage.diary(1), [Perceived::Connected(2), Perceived::Lost(2, DisconnectReason::TimedOut)], "{how}");
    }
}

#[test]
fn keepalive_reports_a_dead_connection_that_long_after_its_last_traffic() {
    let faults = [
        Fault::Blackhole { a: n(1), b: n(2) },
        Fault::Cut { from: n(1), to: n(2) },
        Fault::Cut { from: n(2), to: n(1) },
        Fault::Crash { node: n(2), kind: CrashKind::PowerLoss },
    ];
    for (fault, sender) in faults.iter().flat_map(|fault| [(fault, 1), (fault, 2)]) {
        let mut stage = Stage::connected(&[]);
        stage.tell(1, [KeepAlive(2, ms(1_000))]);
        stage.run(ms(489));
        stage.tell(sender, [Say(3 - sender, 1)]);
        stage.run(ms(200));
        stage.fault(fault.clone());
        stage.run(ms(5_000));
        assert_eq!(stage.when(1, "lost 2 timed out"), at(1_500), "{fault:?}, sent by n{sender}");
        assert_eq!(stage.when(2, "lost"), None);
    }
}

#[test]
fn an_answered_probe_counts_as_traffic_even_if_the_peer_is_paused() {
    let mut stage = Stage::connected(&[]);
    stage.tell(1, [KeepAlive(2, ms(1_000))]);
    stage.pause(2);
    stage.run(ms(10_500));
    forget(&mut stage);
    stage.run(ms(5_000));
    assert_eq!(stage.when(1, "lost 2 timed out"), at(11_010));
}

#[test]
fn a_rebooted_host_answers_a_probe_with_a_reset() {
    let mut stage = Stage::connected(&[]);
    stage.tell(1, [KeepAlive(2, ms(1_000))]);
    stage.crash(2, CrashKind::PowerLoss);
    stage.restart(2);
    stage.run(ms(5_000));
    assert_eq!(stage.when(1, "lost 2 reset"), at(1_011));
}

#[test]
fn keepalive_needs_an_open_connection_and_ends_with_it() {
    let mut stage = Stage::connected(&[]);
    stage.tell(1, [KeepAlive(3, ms(1_000)), KeepAlive(9, ms(1_000)), KeepAlive(2, ms(1_000)), Close(2)]);
    stage.run(ms(10));
    assert_eq!(stage.world.next_event_time(), None);
}
