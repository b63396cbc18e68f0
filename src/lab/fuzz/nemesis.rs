//! The nemesis: the kinds of fault that the fuzzer injects, and how each one is sampled.

use engine::command::{Command, NodeSelector};
use engine::system::System;
use sim::rng::Rng;
use sim::{CrashKind, Span};

use super::cluster::Cluster;
use super::plan::StepKind;

/// Commands, each with its delay from the start of the fault.
pub type FaultSequence = Vec<(Span, StepKind, Command)>;

type FaultSampler = fn(&Cluster, &mut Rng) -> FaultSequence;

/// Each kind's weight in a run that enables it.
const FAULT_KINDS: &[(u64, FaultSampler)] = &[
    (4, crash),
    (3, crash_before),
    (2, crash_all),
    (6, rolling_restart),
    (3, pause),
    (3, pause_before),
    (3, cut),
    (2, isolate),
    (2, partition),
    (2, reset),
    (2, slow),
    (1, lossy),
    (2, limit_bandwidth),
    (1, hold),
    (2, slow_disk),
    (1, clock),
    (4, operator_command),
];

/// The kinds of fault that the fuzzer injects into a system, with their weights. A seed enables them by position, so
/// the optional ones come last.
pub fn fault_kinds(system: &dyn System) -> Vec<(u64, FaultSampler)> {
    let mut kinds = FAULT_KINDS.to_vec();
    if system.fuzzes_stop() {
        kinds.push((3, stop));
    }
    if system.fuzzes_forget() {
        kinds.push((2, forget));
    }
    kinds
}

const MIN_DURATION: Span = Span::millis(1);

/// A fault's duration: from a moment to longer than any timeout.
fn sample_duration(rng: &mut Rng) -> Span {
    rng.span(MIN_DURATION, Span::seconds(16))
}

fn single_fault(command: Command) -> FaultSequence {
    vec![(Span::ZERO, StepKind::Fault, command)]
}

/// The fault, usually followed by the commands that heal it.
fn with_recovery(command: Command, recovery: impl IntoIterator<Item = Command>, rng: &mut Rng) -> FaultSequence {
    let mut sequence = single_fault(command);
    if rng.chance(85) {
        let after = sample_duration(rng);
        sequence.extend(recovery.into_iter().map(|command| (after, StepKind::Recovery, command)));
    }
    sequence
}

fn sample_crash_kind(rng: &mut Rng) -> CrashKind {
    *rng.choose(&[CrashKind::Process, CrashKind::PowerLoss, CrashKind::PowerLoss, CrashKind::TornWrite])
}

/// The nodes that a selector may resolve to.
fn candidates(cluster: &Cluster, node: &NodeSelector) -> Vec<NodeSelector> {
    if cluster.all_nodes().contains(node) { vec![node.clone()] } else { cluster.servers.clone() }
}

fn restarts(cluster: &Cluster, node: &NodeSelector) -> Vec<Command> {
    candidates(cluster, node).into_iter().map(|node| Command::Restart { node }).collect()
}

fn resumes(cluster: &Cluster, node: &NodeSelector) -> Vec<Command> {
    candidates(cluster, node).into_iter().map(|node| Command::Resume { node }).collect()
}

fn crash(cluster: &Cluster, rng: &mut Rng) -> FaultSequence {
    let node = cluster.sample_victim(rng);
    let recovery = restarts(cluster, &node);
    with_recovery(Command::Crash { node, kind: sample_crash_kind(rng) }, recovery, rng)
}

fn stop(cluster: &Cluster, rng: &mut Rng) -> FaultSequence {
    let node = cluster.sample_victim(rng);
    let recovery = restarts(cluster, &node);
    with_recovery(Command::Stop { node }, recovery, rng)
}

/// Which occurrence of an effect a failpoint waits for; usually the next one.
fn sample_nth(rng: &mut Rng) -> u32 {
    *rng.choose(&[1, 1, 1, 2, 3, 4])
}

fn crash_before(cluster: &Cluster, rng: &mut Rng) -> FaultSequence {
    let node = cluster.sample_victim(rng);
    let recovery = restarts(cluster, &node);
    let before = cluster.sample_effect(rng);
    with_recovery(
        Command::SetFailpoint { node, pause: false, kind: sample_crash_kind(rng), before, nth: sample_nth(rng) },
        recovery,
        rng,
    )
}

/// Crashes all servers at once, and restarts most of them at different times.
fn crash_all(cluster: &Cluster, rng: &mut Rng) -> FaultSequence {
    let kind = sample_crash_kind(rng);
    let crashes =
        cluster.servers.iter().map(|node| (Span::ZERO, StepKind::Fault, Command::Crash { node: node.clone(), kind }));
    let mut sequence: FaultSequence = crashes.collect();
    for node in &cluster.servers {
        if rng.chance(85) {
            sequence.push((sample_duration(rng), StepKind::Recovery, Command::Restart { node: node.clone() }));
        }
    }
    sequence
}

/// Restarts the servers one by one, as in an upgrade, usually with overlapping downtimes. A restarted server, or the
/// leader that it catches up from, may crash again during the catch-up.
fn rolling_restart(cluster: &Cluster, rng: &mut Rng) -> FaultSequence {
    let kind = sample_crash_kind(rng);
    let downtime = rng.span(Span::millis(100), Span::seconds(8));
    let mut waiting = cluster.servers.clone();
    let mut sequence = FaultSequence::new();
    let mut at = Span::ZERO;
    while !waiting.is_empty() {
        let node = waiting.remove(rng.below(waiting.len() as u64) as usize);
        let back = at + downtime;
        sequence.push((at, StepKind::Fault, Command::Crash { node: node.clone(), kind }));
        sequence.push((back, StepKind::Recovery, Command::Restart { node: node.clone() }));
        if rng.chance(50) {
            let victim = if rng.chance(70) { node } else { NodeSelector("leader".to_owned()) };
            let again = restarts(cluster, &victim);
            let before = cluster.sample_effect(rng);
            sequence.push((
                back,
                StepKind::Fault,
                Command::SetFailpoint { node: victim, pause: false, kind, before, nth: sample_nth(rng) },
            ));
            sequence.extend(again.into_iter().map(|restart| (back + downtime, StepKind::Recovery, restart)));
        }
        let offset = rng.span(MIN_DURATION, downtime);
        at = if rng.chance(70) { Span(back.0.saturating_sub(offset.0)) } else { back + offset };
    }
    sequence
}

fn pause(cluster: &Cluster, rng: &mut Rng) -> FaultSequence {
    let node = cluster.sample_victim(rng);
    let recovery = resumes(cluster, &node);
    with_recovery(Command::Pause { node }, recovery, rng)
}

fn pause_before(cluster: &Cluster, rng: &mut Rng) -> FaultSequence {
    let node = cluster.sample_victim(rng);
    let recovery = resumes(cluster, &node);
    let before = cluster.sample_effect(rng);
    with_recovery(
        Command::SetFailpoint { node, pause: true, kind: CrashKind::Process, before, nth: sample_nth(rng) },
        recovery,
        rng,
    )
}

fn cut(cluster: &Cluster, rng: &mut Rng) -> FaultSequence {
    let link = cluster.sample_link(rng);
    with_recovery(Command::Cut(link.clone()), [Command::HealLink(link)], rng)
}

fn isolate(cluster: &Cluster, rng: &mut Rng) -> FaultSequence {
    let node = cluster.sample_victim(rng);
    let recovery = candidates(cluster, &node).into_iter().map(|node| Command::Rejoin { node }).collect::<Vec<_>>();
    with_recovery(Command::Isolate { node }, recovery, rng)
}

fn partition(cluster: &Cluster, rng: &mut Rng) -> FaultSequence {
    let (one, other): (Vec<NodeSelector>, Vec<NodeSelector>) =
        cluster.all_nodes().into_iter().partition(|_| rng.chance(50));
    if one.is_empty() || other.is_empty() {
        return FaultSequence::new();
    }
    with_recovery(Command::Partition(vec![one, other]), [Command::HealAll], rng)
}

fn reset(cluster: &Cluster, rng: &mut Rng) -> FaultSequence {
    let link = cluster.sample_link(rng);
    single_fault(Command::Reset { a: link.a, b: link.b })
}

fn forget(cluster: &Cluster, rng: &mut Rng) -> FaultSequence {
    let link = cluster.sample_link(rng);
    single_fault(Command::Forget { a: link.a, b: link.b })
}

fn slow(cluster: &Cluster, rng: &mut Rng) -> FaultSequence {
    let link = cluster.sample_link(rng);
    let by = rng.span(MIN_DURATION, Span::seconds(4));
    with_recovery(Command::Slow { link: link.clone(), by }, [Command::Slow { link, by: Span::ZERO }], rng)
}

fn lossy(cluster: &Cluster, rng: &mut Rng) -> FaultSequence {
    let link = cluster.sample_link(rng);
    let percent = 10 + rng.below(90) as u8;
    if rng.chance(50) {
        with_recovery(Command::Lose { link: link.clone(), percent }, [Command::Lose { link, percent: 0 }], rng)
    } else {
        with_recovery(
            Command::DuplicateRandomly { link: link.clone(), percent },
            [Command::DuplicateRandomly { link, percent: 0 }],
            rng,
        )
    }
}

/// The recovery sets a very high limit, so only a later `heal` removes the fault itself.
fn limit_bandwidth(cluster: &Cluster, rng: &mut Rng) -> FaultSequence {
    let link = cluster.sample_link(rng);
    let bandwidth = rng.log_uniform(500, 50_000);
    let restore = Command::LimitBandwidth { link: link.clone(), bandwidth: Some(1 << 40) };
    with_recovery(Command::LimitBandwidth { link, bandwidth: Some(bandwidth) }, [restore], rng)
}

fn hold(cluster: &Cluster, rng: &mut Rng) -> FaultSequence {
    let link = cluster.sample_link(rng);
    with_recovery(Command::Hold(Some(link.clone())), [Command::Release(Some(link))], rng)
}

fn slow_disk(cluster: &Cluster, rng: &mut Rng) -> FaultSequence {
    let node = cluster.sample_victim(rng);
    let by = rng.span(MIN_DURATION, Span::seconds(4));
    let recovery = candidates(cluster, &node).into_iter().map(|node| Command::SlowDisk { node, by: Span::ZERO });
    with_recovery(Command::SlowDisk { node: node.clone(), by }, recovery.collect::<Vec<_>>(), rng)
}

fn clock(cluster: &Cluster, rng: &mut Rng) -> FaultSequence {
    let node = cluster.sample_node(rng);
    let faster = rng.chance(50);
    if rng.chance(50) {
        let by = rng.span(MIN_DURATION, Span::seconds(60)).0 as i64;
        single_fault(Command::StepClock { node, by_micros: if faster { by } else { -by } })
    } else {
        let ppm = if faster { rng.log_uniform(100, 2_000_000) as i32 } else { -(rng.log_uniform(100, 800_000) as i32) };
        with_recovery(Command::SkewClock { node: node.clone(), ppm }, [Command::SkewClock { node, ppm: 0 }], rng)
    }
}

/// One of the system's own server actions, if it has any.
fn operator_command(cluster: &Cluster, rng: &mut Rng) -> FaultSequence {
    if cluster.operator_commands.is_empty() {
        return FaultSequence::new();
    }
    let (node, text) = rng.choose(&cluster.operator_commands).clone();
    vec![(Span::ZERO, StepKind::Request, Command::Input { node, text })]
}
