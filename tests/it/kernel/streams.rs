//! Streams deliver every message once and in order, however long it takes.

use sim::{CrashKind, DisconnectReason, Fault, Span, Time};

use super::harness::{Harness, Traced, ms, n};
use super::scripted::{Command::*, Message, Observed};

const NOTHING: [u32; 0] = [];

#[test]
fn a_cut_stalls_and_nothing_is_lost() {
    for directions in [vec![(1, 2)], vec![(1, 2), (2, 1)]] {
        let mut harness = Harness::connected(&[]);
        harness.command(1, [SendStream(2, 1)]);
        harness.run_for(Span(500));
        for &(from, to) in &directions {
            harness.cut(from, to);
        }
        for number in 2..=20 {
            harness.command(1, [SendStream(2, number)]);
            harness.run_for(ms(100));
        }
        assert_eq!(harness.received(2), NOTHING);
        for &(from, to) in &directions {
            harness.heal(from, to);
        }
        harness.command(1, [SendStream(2, 21)]);
        harness.run_for(ms(1));
        assert_eq!(harness.received(2), Vec::from_iter(1..=21), "one latency after healing, in order");
        harness.run_for(ms(60_000));
        assert_eq!((harness.events(1).len(), harness.events(2).len()), (1, 22), "neither end was notified");
    }
}

#[test]
fn a_stream_keeps_its_order_however_latencies_vary() {
    let mut harness = Harness::connected(&[("jitter", "on"), ("latency", "2ms")]);
    for number in 1..=300 {
        harness.command(1, [SendStream(2, number)]);
        harness.run_for(Span(u64::from(number) * 37 % 1_000));
    }
    harness.run_for(ms(1_000));
    assert_eq!(harness.received(2), Vec::from_iter(1..=300));
}

/// The send window holds ten messages.
#[test]
fn a_one_way_cut_blocks_acks_of_the_reverse_direction() {
    let mut harness = Harness::connected(&[("send_window", "640"), ("transport_timeout", "2s")]);
    harness.cut(1, 2);
    for number in 1..=30 {
        harness.command(2, [SendStream(1, number)]);
        harness.run_for(ms(10));
    }
    assert_eq!(harness.received(1), Vec::from_iter(1..=10), "as much as may go unacknowledged");
    harness.heal(1, 2);
    harness.run_for(ms(2));
    assert_eq!(harness.received(1), Vec::from_iter(1..=30));
    harness.run_for(ms(10_000));
    assert_eq!((harness.events(2).len(), harness.events(1).len()), (1, 31));

    harness.cut(1, 2);
    let (from, timeout) = (harness.now(), ms(2_000));
    harness.command(2, [SendStream(1, 31)]);
    harness.run_for(ms(5_000));
    assert_eq!(harness.received(1).last(), Some(&31), "it did get through");
    let lost = (Time::ZERO + from + timeout, Observed::Disconnected(1, DisconnectReason::TimedOut));
    assert_eq!(harness.timed_events(2).last(), Some(&lost), "but no acknowledgement came back");
    assert_eq!(harness.events(1).len(), 32, "and the receiver is not notified");
}

#[test]
fn stalled_bytes_count_once_against_the_send_window() {
    let mut harness = Harness::connected(&[("send_window", "640")]);
    harness.delay(2, 1, ms(100));
    for number in 1..=10 {
        harness.command(2, [SendStream(1, number)]);
    }
    harness.cut(1, 2);
    harness.cut(2, 1);
    harness.run_for(ms(50));
    harness.heal(2, 1);
    harness.run_for(ms(200));
    assert_eq!(harness.received(1), Vec::from_iter(1..=10), "ten messages fit, although they stalled");
}

#[test]
fn acks_resume_as_soon_as_their_direction_heals() {
    let mut harness = Harness::connected(&[("send_window", "640")]);
    let send = |harness: &mut Harness, numbers: std::ops::RangeInclusive<u32>| {
        numbers.for_each(|number| harness.command(2, [SendStream(1, number)]));
        harness.run_for(ms(10));
    };
    harness.cut(1, 2);
    send(&mut harness, 1..=10);
    harness.cut(2, 1);
    harness.heal(1, 2);
    harness.cut(1, 2);
    harness.heal(2, 1);
    send(&mut harness, 11..=30);
    assert_eq!(harness.received(1), Vec::from_iter(1..=20), "the window was open again");
}

#[test]
fn sending_to_a_host_without_power_fills_the_send_window() {
    let mut harness = Harness::connected(&[("send_window", "640")]);
    harness.crash(2, CrashKind::PowerLoss);
    for number in 1..=30 {
        harness.command(1, [SendStream(2, number)]);
        harness.run_for(ms(10));
    }
    let vanished = harness.entries(|event| matches!(event, Traced::Dropped(_, "the receiver is down"))).count();
    assert_eq!(vanished, 10);
}

#[test]
fn transmission_time_is_size_over_bandwidth() {
    let mut harness = Harness::connected(&[("bandwidth", "1000000")]);
    harness.command(2, [SendStream(1, 9)]);
    harness.command(1, [SendLarge(2, 1, 500_000), SendStream(2, 2)]);
    harness.run_for(ms(5));
    assert_eq!(harness.received(1), [9], "the other direction has its own wire");
    harness.run_for(ms(495));
    assert_eq!(harness.received(2), NOTHING);
    harness.run_for(ms(2));
    assert_eq!(harness.received(2), [1, 2]);

    harness.fault(Fault::LimitBandwidth { from: n(1), to: n(2), bandwidth: Some(64) });
    harness.command(1, [SendStream(2, 3)]);
    harness.run_for(ms(1_000));
    assert_eq!(harness.received(2), [1, 2]);
    harness.run_for(ms(1));
    assert_eq!(harness.received(2), [1, 2, 3]);
}

#[test]
fn a_higher_bandwidth_speeds_up_the_backlog() {
    let mut harness = Harness::connected(&[]);
    harness.fault(Fault::LimitBandwidth { from: n(1), to: n(2), bandwidth: Some(1_000) });
    harness.command(1, [SendLarge(2, 1, 11_000), SendDatagram(2, 2), SendLarge(2, 3, 100_000)]);
    harness.run_for(ms(1_000));

    harness.fault(Fault::LimitBandwidth { from: n(1), to: n(2), bandwidth: Some(10_000) });
    harness.run_for(ms(999));
    assert_eq!(harness.received(2), NOTHING, "10,000 bytes of the first packet were left");
    harness.run_for(ms(11));
    assert_eq!(harness.received(2), [1, 2]);

    harness.fault(Fault::LimitBandwidth { from: n(1), to: n(2), bandwidth: None });
    harness.command(1, [SendStream(2, 4)]);
    harness.run_for(ms(3));
    assert_eq!(harness.received(2), [1, 2, 3, 4]);
    harness.run_for(ms(200_000));
    assert_eq!(harness.received(2), [1, 2, 3, 4], "nothing arrives again at its old time");
}

#[test]
fn a_cut_restarts_transmissions_in_progress() {
    let mut harness = Harness::connected(&[("bandwidth", "1000000")]);
    harness.command(1, [SendLarge(2, 1, 10_000_000)]);
    harness.run_for(ms(100));
    harness.cut(1, 2);
    harness.heal(1, 2);
    harness.run_for(ms(10_001));
    assert_eq!(harness.received(2), [1], "it is sent again from the beginning, and not after itself");
}

#[test]
fn packet_loss_only_delays_a_stream() {
    let mut harness = Harness::connected(&[]);
    harness.fault(Fault::PacketLoss { from: n(1), to: n(2), percent: 30 });
    for number in 1..=200 {
        harness.command(1, [SendStream(2, number)]);
        harness.run_for(ms(50));
    }
    harness.run_for(ms(10_000));
    assert_eq!(harness.received(2), Vec::from_iter(1..=200));
    let at = |number: u32| harness.time_of(2, Traced::Delivered(1, Message::Small(number))).expect("delivered").0;
    let late = (1..=200).filter(|&number| at(number) > 10_000 + u64::from(number - 1) * 50_000 + 1_000).count();
    assert!((60..200).contains(&late), "{late} arrived late; a lost packet also delays its successors");
}

#[test]
fn a_manually_dropped_stream_packet_is_retransmitted() {
    let mut harness = Harness::connected(&[]);
    harness.command(1, [SendStream(2, 1), SendStream(2, 2), SendStream(2, 3)]);
    let second = harness.world.network().in_flight(n(1), n(2)).nth(1).expect("three in flight").id;
    harness.fault(Fault::Drop(second));
    harness.run_for(ms(199));
    assert_eq!(harness.received(2), [1]);
    harness.run_for(ms(1));
    assert_eq!(harness.received(2), [1, 2, 3]);
    assert!(harness.no_effect_reason(Fault::Drop(second)).contains("no longer in flight"));
    assert!(harness.no_effect_reason(Fault::Duplicate(second)).contains("datagram"));
}

#[test]
fn a_held_link_delivers_only_manually_and_never_times_out() {
    let mut harness = Harness::connected(&[("transport_timeout", "2s")]);
    let (from, to) = (n(1), n(2));
    harness.command(1, [SendStream(2, 1), SendDatagram(2, 2)]);
    harness.fault(Fault::HoldLink { from, to });
    harness.command(1, [SendStream(2, 3), SendDatagram(2, 4)]);
    harness.command(2, [SendStream(1, 5)]);
    harness.run_for(ms(30_000));
    assert_eq!((harness.received(2), harness.received(1)), (vec![], vec![5]));
    let numbers: Vec<_> = harness.world.network().in_flight(from, to).map(|packet| packet.id.number).collect();
    assert_eq!(numbers.len(), 4);
    assert!(harness.deliver(1, 2, numbers[1]).is_err(), "the stream is in order");
    harness.deliver(1, 2, numbers[0]).expect("manual delivery");
    harness.fault(Fault::ReleaseLink { from, to });
    harness.run_for(ms(5));
    assert_eq!(harness.received(2), [1, 2, 3, 4]);
    assert_eq!((harness.events(1).len(), harness.events(2).len()), (2, 5));
}

/// The send window holds ten messages.
#[test]
fn a_close_drops_data_beyond_the_send_window() {
    let mut harness = Harness::connected(&[("send_window", "640")]);
    harness.fault(Fault::LimitBandwidth { from: n(1), to: n(2), bandwidth: Some(640) });
    harness.command(1, (1..=30).map(|number| SendStream(2, number)).chain([Close(2)]).collect::<Vec<_>>());
    harness.run_for(ms(60_000));
    assert_eq!(harness.received(2), Vec::from_iter(1..=10));
    assert_eq!(harness.events(2).last(), Some(&Observed::Disconnected(1, DisconnectReason::Closed)));
}
