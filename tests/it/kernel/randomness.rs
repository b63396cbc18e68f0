//! Randomness depends only on the seed, and a local change leaves unrelated traffic unchanged.

use std::collections::BTreeMap;

use sim::random::{KeyedRng, Latency, below, fold, hash_name, mix};
use sim::{CrashKind, Fault, NodeId, Span, Time, World};

use super::harness::{Harness, ms, n, settings};
use super::primary_backup::{PrimaryBackup, SentMessage, sent_messages};
use super::scripted::{Command::*, Observed, Scripted};

#[test]
fn a_world_is_send_and_clone() {
    fn sendable<T: Send + Clone>() {}
    sendable::<World<Scripted>>();
    sendable::<World<PrimaryBackup>>();
}

/// Shared links are replayed from their seed, so these values must never change.
#[test]
fn random_values_are_pinned() {
    assert_eq!([mix(0), mix(1), mix(u64::MAX)], [0xe220_a839_7b1d_cdaf, 0x910a_2dec_8902_5cc1, 0xe4d9_7177_1b65_2c20]);
    assert_eq!(fold(&[1, 2, 3]), 0x0755_0f75_4537_79f3);
    assert_ne!(fold(&[1, 2, 3]), fold(&[1, 3, 2]));
    assert_eq!(hash_name("election"), 0x4f73_0862_9232_1e7a);
    let mut rng = KeyedRng::default();
    let thousandths: Vec<u64> =
        [0, 1, 99_999, 100_000, 250_000].map(|at| below(rng.sample(7, 1, || 11, Time(at)), 1_000)).into();
    assert_eq!(thousandths, [450, 393, 977, 230, 916]);
    let latency = Latency::Jittered(Span(1_000));
    assert_eq!([0, u64::MAX / 2, u64::MAX].map(|bits| latency.sample(bits).0), [700, 999, 2_598]);
}

#[test]
fn each_purpose_has_its_own_random_stream() {
    let sampled = |commands: Vec<super::scripted::Command>| {
        let mut harness = Harness::new(&[]);
        harness.command(1, commands);
        harness.events(1)
    };
    let (baseline, disturbed) = (sampled(vec![Sample("timeout")]), sampled(vec![Sample("backoff"), Sample("timeout")]));
    assert_eq!(baseline[0], disturbed[1]);
    assert_ne!(disturbed[0], disturbed[1]);
    let mut harness = Harness::new(&[("chance", "lowest")]);
    harness.command(1, [Sample("timeout")]);
    assert_eq!(harness.events(1), [Observed::Sampled(0)]);
}

fn play(options: &[(&str, &str)], seed: u64) -> Harness {
    let mut harness =
        Harness::new(&[&[("jitter", "on"), ("loss", "5"), ("eager", "yes"), ("nodes", "5")], options].concat());
    if seed != 1 {
        let mut settings = settings::<Scripted>(&[("jitter", "on"), ("loss", "5"), ("eager", "yes"), ("nodes", "5")]);
        settings.seed = seed;
        harness.trace = super::harness::Trace::default();
        harness.world = World::new(&settings, &mut harness.trace);
    }
    for turn in 0..200_u32 {
        let (from, to) = (1 + (turn * 3 % 5) as u16, 1 + (turn * 7 % 5) as u16);
        if harness.world.node(n(from)).is_some() {
            harness.command(
                from,
                [
                    SendStream(to, turn),
                    SendDatagram(to, turn),
                    Write(0, turn),
                    Sync(0),
                    SetTimer("a", ms(9)),
                    Connect(to),
                ],
            );
        }
        match turn {
            20 => harness.cut(1, 2),
            40 => harness.crash(3, CrashKind::PowerLoss),
            60 => harness.restart(3),
            70 => harness.pause(5),
            80 => harness.resume(5),
            90 => harness.heal(1, 2),
            _ => {}
        }
        harness.run_for(ms(3));
    }
    harness
}

#[test]
fn the_same_schedule_gives_the_same_trace() {
    let (first, second) = (play(&[], 1), play(&[], 1));
    assert!(first.trace.0.len() > 2_000, "{}", first.trace.0.len());
    assert_eq!(first.trace, second.trace);
    assert_eq!(first.world.fingerprint(), second.world.fingerprint());
    assert_ne!(play(&[], 2).trace, first.trace);
    for (index, entry) in first.trace.0.iter().enumerate() {
        assert_eq!(entry.number as usize, index + 1);
        assert!(entry.cause < entry.number, "{entry:?}");
    }
}

#[test]
fn a_cloned_world_is_independent() {
    let mut harness = play(&[], 1);
    let (copy, before) = (harness.world.clone(), harness.world.fingerprint());
    harness.command(1, [SendStream(2, 1), Write(0, 1)]);
    harness.run_for(ms(1_000));
    assert_ne!(harness.world.fingerprint(), before);
    assert_eq!(copy.fingerprint(), before);

    let mut again = Harness { world: copy, trace: super::harness::Trace::default() };
    again.command(1, [SendStream(2, 1), Write(0, 1)]);
    again.run_for(ms(1_000));
    assert_eq!(again.world.fingerprint(), harness.world.fingerprint());
}

/// Returns the share of the included messages that have the same content and times in both runs.
fn unchanged_per_mille(one: &[SentMessage], other: &[SentMessage], is_included: impl Fn(&SentMessage) -> bool) -> u64 {
    let count = |messages: &[SentMessage]| {
        let mut counted: BTreeMap<SentMessage, u64> = BTreeMap::new();
        messages
            .iter()
            .filter(|message| is_included(message))
            .for_each(|message| *counted.entry(message.clone()).or_default() += 1);
        counted
    };
    let (one, other) = (count(one), count(other));
    let both: u64 = one.iter().map(|(message, times)| *times.min(other.get(message).unwrap_or(&0))).sum();
    let most = one.values().sum::<u64>().max(other.values().sum());
    assert!(most > 1_000, "too few messages");
    both * 1_000 / most
}

/// With some loss, randomness affects every message and some are retransmitted.
const LOSS_PERCENT: &str = "1";

const fn at(millis: u64) -> Time {
    Time(millis * 1_000)
}

#[test]
fn an_extra_operation_leaves_later_messages_unchanged() {
    let (baseline, disturbed) =
        (sent_messages(LOSS_PERCENT, None, &[]), sent_messages(LOSS_PERCENT, Some(at(2_000)), &[]));
    assert!(disturbed.len() > baseline.len());
    let share = unchanged_per_mille(&baseline, &disturbed, |message| message.sent >= at(3_000));
    assert!(share > 950, "{share} per mille");
    assert_eq!(unchanged_per_mille(&baseline, &disturbed, |message| message.sent < at(2_000)), 1_000);
}

#[test]
fn shifting_a_fault_leaves_unrelated_messages_unchanged() {
    let node = NodeId(4);
    let crashed = |millis| {
        let kind = CrashKind::Process;
        sent_messages(
            LOSS_PERCENT,
            None,
            &[(at(millis), Fault::Crash { node, kind }), (at(2_500), Fault::Restart { node })],
        )
    };
    let (baseline, shifted) = (crashed(2_000), crashed(2_030));
    assert_ne!(baseline, shifted);
    let share = unchanged_per_mille(&baseline, &shifted, |message| message.sent >= at(3_000));
    assert!(share > 950, "{share} per mille after 3 s");
    let elsewhere = |message: &SentMessage| message.from != node && message.to != node;
    let share = unchanged_per_mille(&baseline, &shifted, elsewhere);
    assert!(share > 950, "{share} per mille between others");
}
