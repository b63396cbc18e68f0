//! Loss, duplication and reordering of datagrams.

use sim::{CrashKind, Fault, Span};

use super::harness::{Harness, Traced, ms, n};
use super::scripted::{Command::*, Message};

fn send_datagrams(harness: &mut Harness, count: u32) {
    for number in 1..=count {
        harness.command(1, [SendDatagram(2, number)]);
        harness.run_for(ms(1));
    }
}

#[test]
fn a_datagram_needs_no_connection() {
    let mut harness = Harness::new(&[]);
    harness.command(1, [SendDatagram(2, 1), SendStream(2, 2)]);
    harness.run_for(ms(1));
    assert_eq!(harness.received(2), [1]);
    assert!(harness.find(1, Traced::Unsent(2, Message::Small(2))).is_some());
}

#[test]
fn the_loss_rate_matches_the_configuration() {
    for (everywhere, here, expected) in
        [("0", 0, 0..1), ("20", 0, 150..250), ("0", 70, 640..760), ("20", 100, 1_000..1_001)]
    {
        let mut harness = Harness::new(&[("loss", everywhere)]);
        harness.fault(Fault::PacketLoss { from: n(1), to: n(2), percent: here });
        send_datagrams(&mut harness, 1_000);
        harness.run_for(ms(10));
        let lost = 1_000 - harness.received(2).len();
        assert!(expected.contains(&lost), "{lost} of 1000 lost at {everywhere} and {here} percent");
        let dropped = harness.entries(|event| matches!(event, Traced::Dropped(_, "packet loss"))).count();
        assert_eq!(dropped, lost);
    }
}

#[test]
fn duplication_delivers_at_most_two_copies() {
    let mut harness = Harness::new(&[("jitter", "on")]);
    harness.fault(Fault::Duplication { from: n(1), to: n(2), percent: 30 });
    send_datagrams(&mut harness, 1_000);
    harness.run_for(ms(10));
    let mut received = harness.received(2);
    received.sort_unstable();
    assert!((1_250..1_350).contains(&received.len()), "{}", received.len());
    assert!(received.windows(3).all(|three| three[0] != three[2]), "never three");
    received.dedup();
    assert_eq!(received, Vec::from_iter(1..=1_000));
}

#[test]
fn datagrams_can_be_reordered() {
    let mut harness = Harness::new(&[("jitter", "on"), ("latency", "20ms")]);
    send_datagrams(&mut harness, 200);
    harness.run_for(ms(1_000));
    let mut received = harness.received(2);
    assert!(!received.is_sorted());
    received.sort_unstable();
    assert_eq!(received, Vec::from_iter(1..=200));
}

#[test]
fn a_cut_drops_datagrams() {
    let mut harness = Harness::new(&[]);
    harness.command(1, [SendDatagram(2, 1)]);
    harness.run_for(Span(500));
    harness.cut(1, 2);
    harness.command(1, [SendDatagram(2, 2)]);
    harness.command(2, [SendDatagram(1, 3)]);
    harness.run_for(ms(10));
    harness.heal(1, 2);
    harness.command(1, [SendDatagram(2, 4)]);
    harness.run_for(ms(10));
    assert_eq!((harness.received(1), harness.received(2)), (vec![3], vec![4]));
    assert_eq!(harness.entries(|event| matches!(event, Traced::Dropped(_, "the link is cut"))).count(), 2);
}

#[test]
fn a_datagram_to_a_crashed_node_is_dropped_silently() {
    for kind in [CrashKind::Process, CrashKind::PowerLoss] {
        let mut harness = Harness::new(&[]);
        harness.command(1, [SendDatagram(2, 1)]);
        harness.crash(2, kind);
        harness.run_for(ms(100));
        harness.restart(2);
        harness.run_for(ms(100));
        assert_eq!((harness.events(1), harness.events(2)), (vec![], vec![]));
    }
}

#[test]
fn a_datagram_can_be_dropped_or_duplicated_manually() {
    let mut harness = Harness::new(&[]);
    harness.command(1, [SendDatagram(2, 1), SendDatagram(2, 2)]);
    let packets: Vec<_> = harness.world.network().in_flight(n(1), n(2)).map(|packet| packet.id).collect();
    harness.fault(Fault::Drop(packets[0]));
    harness.fault(Fault::Duplicate(packets[1]));
    harness.run_for(ms(10));
    assert_eq!(harness.received(2), [2, 2]);
}
