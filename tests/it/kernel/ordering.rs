//! Manual scheduling, enabled actions and fingerprints.

use sim::{Action, CrashKind, Fault, Interrupt, NoEffect, QueuedEvent, Span};

use super::harness::{Harness, ms, n};
use super::scripted::{Command::*, Observed};

#[test]
fn held_events_run_only_when_applied_manually() {
    let mut harness = Harness::connected(&[]);
    harness.command(1, [SetTimer("a", ms(5)), Write(0, 1), Sync(0), SendStream(2, 1), SendStream(2, 2)]);
    harness.fault(Fault::Hold);
    harness.run_for(ms(1_000));
    assert_eq!((harness.events(1).len(), harness.events(2).len()), (2, 1));
    assert_eq!(harness.world.next_event_time(), None);

    let first = harness.world.network().in_flight(n(1), n(2)).next().expect("two in flight").id.number;
    let out_of_turn = harness.deliver(1, 2, first + 1).expect_err("a connection keeps its order");
    assert!(out_of_turn.0.contains("order"), "{out_of_turn:?}");
    harness.deliver(1, 2, first).expect("the first");
    assert!(harness.deliver(1, 2, first).is_err());
    harness.apply(Action::Queued(QueuedEvent::Fire { node: n(1), timer: "a" })).expect("set");
    harness.apply(Action::Queued(QueuedEvent::Persist { node: n(1), file: 0 })).expect("a sync is in progress");
    assert_eq!(harness.received(2), [1]);
    assert_eq!(harness.events(1)[2..], [Observed::Fired("a"), Observed::Durable(0, 1)]);

    harness.fault(Fault::Release);
    harness.run_for(ms(0));
    assert_eq!(harness.received(2), [1, 2], "overdue events run immediately");
    harness.run_for(ms(1_000));
    assert_eq!(harness.events(1).len(), 4, "and nothing twice");
}

#[test]
fn manual_delivery_respects_cuts_and_the_send_window() {
    let mut harness = Harness::connected(&[]);
    harness.command(1, [SendStream(2, 1)]);
    harness.cut(1, 2);
    let number = harness.world.network().in_flight(n(1), n(2)).next().expect("one in flight").id.number;
    assert_eq!(harness.deliver(1, 2, number), Err(NoEffect("the link is cut".into())));
    assert_eq!(harness.world.enabled_actions(), []);

    let mut harness = Harness::connected(&[("send_window", "64")]);
    harness.cut(2, 1);
    harness.command(1, [SendStream(2, 1), SendStream(2, 2)]);
    harness.run_for(ms(5));
    let number = harness.world.network().in_flight(n(1), n(2)).next().expect("one waits").id.number;
    assert!(harness.deliver(1, 2, number).expect_err("the window is full").0.contains("send window"));
    assert_eq!(harness.world.enabled_actions(), []);
}

/// Varies the latencies and the order in which timers are set.
#[test]
fn actions_do_not_depend_on_latencies() {
    let actions = |options: &[(&str, &str)], swapped: bool| {
        let mut harness = Harness::new(&[&[("connections", "given"), ("eager", "yes")], options].concat());
        harness.fault(Fault::Hold);
        harness.command(3, [SendStream(1, 1), SendDatagram(2, 2), SendStream(2, 3), SendStream(2, 4)]);
        let timers = [SetTimer("a", ms(50)), SetTimer("b", ms(60))];
        harness.command(2, if swapped { vec![timers[1].clone(), timers[0].clone()] } else { timers.to_vec() });
        harness.command(1, [Write(1, 1), Sync(1), Write(0, 1), Sync(0), SendDatagram(2, 5)]);
        harness.world.enabled_actions()
    };
    let baseline = actions(&[], false);
    assert_eq!(baseline.len(), 2 + 2 + 4, "{baseline:?}");
    for options in [[("latency", "40ms"), ("jitter", "on")], [("disk", "1us"), ("latency", "1us")]] {
        assert_eq!(actions(&options, false), baseline);
    }
    assert_eq!(actions(&[], true), baseline);
}

#[test]
fn every_listed_action_has_an_effect() {
    let mut harness = Harness::new(&[("eager", "yes")]);
    harness.fault(Fault::Hold);
    harness.command(1, [SetTimer("a", ms(5)), Write(0, 1), Sync(0), Sync(0), SendDatagram(2, 1)]);
    harness.command(2, [On(Observed::Connected(1), vec![SendStream(1, 1), SendStream(1, 2)])]);
    let mut steps = 0;
    while let Some(action) = harness.world.enabled_actions().pop() {
        harness.apply(action).expect("an effect");
        steps += 1;
    }
    assert_eq!(steps, 1 + 2 + 1 + 2 * 3 + 2, "a timer, two syncs, a datagram, three handshakes, two messages");
}

#[test]
fn commuting_deliveries_give_equal_fingerprints() {
    let both = |first: u16, second: u16, to: [u16; 2]| {
        let mut harness = Harness::new(&[("connections", "given"), ("eager", "yes")]);
        harness.fault(Fault::Hold);
        harness.command(1, [SendStream(to[0], 1)]);
        harness.command(2, [SendStream(to[1], 1)]);
        let packets = |harness: &Harness| {
            harness
                .world
                .enabled_actions()
                .into_iter()
                .filter_map(|action| match action {
                    Action::Queued(QueuedEvent::Arrive(packet)) => Some(packet),
                    _ => None,
                })
                .collect::<Vec<_>>()
        };
        for from in [first, second] {
            let packet = packets(&harness).into_iter().find(|packet| packet.from == n(from)).expect("in flight");
            harness.apply(Action::Queued(QueuedEvent::Arrive(packet))).expect("delivered");
        }
        harness.world.fingerprint()
    };
    assert_eq!(both(1, 2, [2, 1]), both(2, 1, [2, 1]), "two messages to two nodes");
    assert_ne!(both(1, 2, [3, 3]), both(2, 1, [3, 3]), "two messages to one node, which remembers their order");
}

/// The receiver is down, because a running node would record the arrival times in its state.
#[test]
fn a_fingerprint_ignores_time_randomness_and_counters() {
    let world = |later: Span, datagrams: u32, latency: &str| {
        let mut harness = Harness::new(&[("latency", latency)]);
        harness.crash(3, CrashKind::PowerLoss);
        for number in 0..datagrams {
            harness.command(1, [SendDatagram(3, number), SetTimer("a", ms(1_000)), CancelTimer("a")]);
        }
        harness.run_for(ms(100) + later);
        harness.command(2, [SetTimer("a", ms(1_000)), SendDatagram(1, 1)]);
        harness.world.fingerprint()
    };
    let baseline = world(ms(0), 0, "1ms");
    assert_eq!(world(ms(70), 0, "1ms"), baseline);
    assert_eq!(world(ms(0), 5, "1ms"), baseline);
    assert_eq!(world(ms(0), 0, "7ms"), baseline);
}

#[test]
fn a_fingerprint_ignores_absolute_connection_incarnations() {
    let fingerprint = |resets: u32| {
        let mut harness = Harness::new(&[("connections", "given")]);
        harness.command(1, [Connect(2)]);
        for _ in 0..resets {
            harness.fault(Fault::Reset { a: n(1), b: n(2) });
            harness.command(1, [Connect(2)]);
        }
        // Crashing clears the nodes' recorded events.
        harness.crash(1, CrashKind::PowerLoss);
        harness.crash(2, CrashKind::PowerLoss);
        harness.restart(1);
        harness.restart(2);
        harness.command(1, [Connect(2)]);
        harness.command(1, [SendStream(2, 1)]);
        harness.crash(2, CrashKind::PowerLoss);
        harness.restart(2);
        harness.world.fingerprint()
    };
    assert_eq!(fingerprint(0), fingerprint(4));
}

#[test]
fn a_fingerprint_reflects_every_relevant_change() {
    let base = || {
        let mut harness = Harness::connected(&[]);
        harness.command(1, [Write(0, 1), Sync(0), SendStream(2, 1), SendDatagram(2, 2), SetTimer("a", ms(50))]);
        harness
    };
    type Change = (&'static str, fn(&mut Harness));
    let changes: [Change; 17] = [
        ("nothing", |_| ()),
        ("a cut", |s| s.cut(1, 2)),
        ("the other cut", |s| s.cut(2, 1)),
        ("a held link", |s| s.fault(Fault::HoldLink { from: n(1), to: n(2) })),
        ("a hold", |s| s.fault(Fault::Hold)),
        ("a dropped datagram", |s| {
            let datagram = s.world.network().in_flight(n(1), n(2)).nth(1).expect("in flight").id;
            s.fault(Fault::Drop(datagram));
        }),
        ("another message", |s| s.command(1, [SendStream(2, 1)])),
        ("another record", |s| s.command(1, [Write(0, 1)])),
        ("a record in another file", |s| s.command(1, [Write(1, 1)])),
        ("another sync", |s| s.command(1, [Sync(0)])),
        ("a timer", |s| s.command(1, [SetTimer("b", ms(50))])),
        ("a timer elsewhere", |s| s.command(2, [SetTimer("b", ms(50))])),
        ("a pause", |s| s.pause(1)),
        ("a crash", |s| s.crash(3, CrashKind::Process)),
        ("a loss of power", |s| s.crash(3, CrashKind::PowerLoss)),
        ("a skewed clock", |s| s.fault(Fault::SkewClock { node: n(3), ppm: 1 })),
        ("a failpoint", |s| {
            s.fault(Fault::SetFailpoint {
                node: n(3),
                before: "Small",
                nth: 1,
                interrupt: Interrupt::Crash(CrashKind::Process),
            });
        }),
    ];
    let mut known = Vec::new();
    for (description, change) in changes {
        let mut harness = base();
        change(&mut harness);
        known.push((harness.world.fingerprint(), description));
    }
    known.sort_unstable();
    for pair in known.windows(2) {
        assert_ne!(pair[0].0, pair[1].0, "{} and {}", pair[0].1, pair[1].1);
    }
}

#[test]
fn an_unordered_network_delivers_any_message_and_a_set_delivers_it_again() {
    for (delivery, again) in [("unordered", false), ("set", true)] {
        let mut harness = Harness::connected(&[("delivery", delivery)]);
        harness.fault(Fault::Hold);
        harness.command(1, [SendStream(2, 1), SendStream(2, 2), SendDatagram(2, 3), Close(2)]);
        let numbers: Vec<u32> = harness.world.network().in_flight(n(1), n(2)).map(|packet| packet.id.number).collect();
        for index in [1, 2, 0] {
            harness.deliver(1, 2, numbers[index]).expect("in any order");
            assert_eq!(harness.deliver(1, 2, numbers[index]).is_ok(), again, "{delivery}");
        }
        let expected = if again { vec![2, 2, 3, 3, 1, 1] } else { vec![2, 3, 1] };
        assert_eq!(harness.received(2), expected);
        let (close, name) = harness.world.network().control_packets(n(1), n(2)).next().expect("a FIN is in flight");
        assert_eq!(name, "FIN");
        harness.deliver(1, 2, close.number).expect("the FIN follows the data");
        assert_eq!(harness.events(2).len(), expected.len() + 2);
    }
}

#[test]
fn a_fin_is_not_reordered_in_an_unordered_network() {
    let mut harness = Harness::connected(&[("delivery", "unordered")]);
    harness.fault(Fault::Hold);
    harness.command(1, [SendStream(2, 1), Close(2)]);
    let (close, _) = harness.world.network().control_packets(n(1), n(2)).next().expect("a FIN is in flight");
    assert!(harness.deliver(1, 2, close.number).is_err());
}

#[test]
fn resending_is_a_no_op_with_set_delivery() {
    let mut harness = Harness::connected(&[("delivery", "set")]);
    harness.fault(Fault::Hold);
    harness.command(1, [SendStream(2, 1)]);
    let before = harness.world.fingerprint();
    harness.command(1, [SendStream(2, 1)]);
    assert_eq!(harness.world.fingerprint(), before);
}
