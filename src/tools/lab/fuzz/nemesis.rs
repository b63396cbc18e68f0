//! The nemesis: the kinds of fault that the fuzzer injects, and how each one is sampled.

use engine::command::{Command, NodeSelector};
use engine::system::System;
use sim::rng::Rng;
use sim::{CrashKind, Settings, Span};

use super::cluster::Cluster;
use super::plan::StepKind;
use super::targets::{MIN_DURATION, Targets};

/// Commands, each with its delay from the start of the fault.
pub type FaultSequence = Vec<(Span, StepKind, Command)>;

pub type FaultSampler = fn(&Targets, &mut Rng) -> FaultSequence;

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

/// Further kinds and weights for guided runs.
const GUIDED_FAULT_KINDS: &[(u64, FaultSampler)] = &[
    (9, isolate_from_members),
    (6, diverge_and_restart),
    (4, crash),
    (7, crash_before),
    (3, pause),
    (5, pause_before),
    (2, isolate),
    (3, hold),
    (2, reset),
    (2, clock),
];

const RESOURCE_RESTART_PERCENT: u64 = 35;

/// The faults that make one node unavailable.
pub const OUTAGE_KINDS: &[(u64, FaultSampler)] =
    &[(6, crash), (3, pause), (4, pause_before), (1, isolate), (1, isolate_from_members), (1, hold)];

/// The kinds of fault that the fuzzer injects into a system, with their weights. A seed enables them by position, so
/// the optional ones come last.
pub fn fault_kinds(system: &dyn System, settings: &Settings) -> Vec<(u64, FaultSampler)> {
    if system.tolerates_only_pauses(settings) {
        return vec![(1, pause), (1, pause_before)];
    }
    let mut kinds = FAULT_KINDS.to_vec();
    if system.fuzzes_stop() {
        kinds.push((3, stop));
    }
    if system.fuzzes_forget() {
        kinds.push((2, forget));
    }
    kinds
}

/// Like [`fault_kinds`], for a guided run.
pub fn guided_fault_kinds(system: &dyn System, settings: &Settings, cluster: &Cluster) -> Vec<(u64, FaultSampler)> {
    let mut kinds = fault_kinds(system, settings);
    if !system.tolerates_only_pauses(settings) {
        kinds.extend(GUIDED_FAULT_KINDS);
        if !cluster.operator_commands.is_empty() {
            kinds.push((12, operator_command));
        }
        if !cluster.zones.is_empty() {
            kinds.push((10, zone_outage));
        }
    }
    kinds
}

/// Samples one of the kinds by weight. `kinds` must not be empty.
pub fn choose_kind(kinds: &[(u64, FaultSampler)], rng: &mut Rng) -> FaultSampler {
    let mut ticket = rng.below(kinds.iter().map(|(weight, _)| weight).sum());
    let chosen = kinds.iter().find(|(weight, _)| {
        let is_chosen = ticket < *weight;
        ticket = ticket.saturating_sub(*weight);
        is_chosen
    });
    chosen.unwrap_or(&kinds[0]).1
}

/// Sometimes restarts the resources just before a paused client resumes. The client's late request then meets only the
/// state that they have persisted.
pub fn add_resource_restart(sequence: &mut FaultSequence, cluster: &Cluster, rng: &mut Rng) {
    let resumes_client =
        |command: &Command| matches!(command, Command::Resume { node } if cluster.clients.contains(node));
    let Some(index) = sequence.iter().position(|(.., command)| resumes_client(command)) else { return };
    if rng.chance(RESOURCE_RESTART_PERCENT) {
        let at = sequence[index].0;
        let restarts = cluster.resources().flat_map(|node| {
            let crash = Command::Crash { node: node.clone(), kind: CrashKind::PowerLoss };
            [(at, StepKind::Fault, crash), (at, StepKind::Recovery, Command::Restart { node })]
        });
        sequence.splice(index..index, restarts);
    }
}

fn single_fault(command: Command) -> FaultSequence {
    vec![(Span::ZERO, StepKind::Fault, command)]
}

/// The fault, usually followed by the commands that heal it.
fn with_recovery(
    targets: &Targets,
    command: Command,
    recovery: impl IntoIterator<Item = Command>,
    rng: &mut Rng,
) -> FaultSequence {
    let mut sequence = single_fault(command);
    if rng.chance(85) {
        let after = targets.duration(rng);
        sequence.extend(recovery.into_iter().map(|command| (after, StepKind::Recovery, command)));
    }
    sequence
}

fn restarts(targets: &Targets, node: &NodeSelector) -> Vec<Command> {
    targets.candidates(node).into_iter().map(|node| Command::Restart { node }).collect()
}

fn resumes(targets: &Targets, node: &NodeSelector) -> Vec<Command> {
    targets.candidates(node).into_iter().map(|node| Command::Resume { node }).collect()
}

fn crash(targets: &Targets, rng: &mut Rng) -> FaultSequence {
    let node = targets.victim(rng);
    let recovery = restarts(targets, &node);
    with_recovery(targets, Command::Crash { node, kind: targets.crash_kind(rng) }, recovery, rng)
}

fn stop(targets: &Targets, rng: &mut Rng) -> FaultSequence {
    let node = targets.victim(rng);
    let recovery = restarts(targets, &node);
    with_recovery(targets, Command::Stop { node }, recovery, rng)
}

/// Which occurrence of an effect a failpoint waits for; usually the next one.
fn sample_nth(rng: &mut Rng) -> u32 {
    *rng.choose(&[1, 1, 1, 2, 3, 4])
}

fn crash_before(targets: &Targets, rng: &mut Rng) -> FaultSequence {
    let (node, before) = targets.failpoint(rng);
    let recovery = restarts(targets, &node);
    with_recovery(
        targets,
        Command::SetFailpoint { node, pause: false, kind: targets.crash_kind(rng), before, nth: sample_nth(rng) },
        recovery,
        rng,
    )
}

/// Crashes all servers at once, and restarts most of them at different times.
fn crash_all(targets: &Targets, rng: &mut Rng) -> FaultSequence {
    let kind = targets.crash_kind(rng);
    let crashes = targets
        .cluster
        .servers
        .iter()
        .map(|node| (Span::ZERO, StepKind::Fault, Command::Crash { node: node.clone(), kind }));
    let mut sequence: FaultSequence = crashes.collect();
    for node in &targets.cluster.servers {
        if rng.chance(85) {
            sequence.push((targets.duration(rng), StepKind::Recovery, Command::Restart { node: node.clone() }));
        }
    }
    sequence
}

/// Restarts the servers one by one, as in an upgrade, usually with overlapping downtimes. A restarted server, or the
/// leader that it catches up from, may crash again during the catch-up.
fn rolling_restart(targets: &Targets, rng: &mut Rng) -> FaultSequence {
    let kind = targets.crash_kind(rng);
    let downtime = rng.span(Span::millis(100), Span::seconds(8));
    let mut waiting = targets.cluster.servers.clone();
    let mut sequence = FaultSequence::new();
    let mut at = Span::ZERO;
    while !waiting.is_empty() {
        let node = waiting.remove(rng.below(waiting.len() as u64) as usize);
        let back = at + downtime;
        sequence.push((at, StepKind::Fault, Command::Crash { node: node.clone(), kind }));
        sequence.push((back, StepKind::Recovery, Command::Restart { node: node.clone() }));
        if rng.chance(50) {
            let victim = if rng.chance(70) { node } else { targets.leader(rng) };
            let again = restarts(targets, &victim);
            let before = targets.effect(&victim, rng);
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

fn pause(targets: &Targets, rng: &mut Rng) -> FaultSequence {
    let node = targets.victim(rng);
    let recovery = resumes(targets, &node);
    with_recovery(targets, Command::Pause { node }, recovery, rng)
}

fn pause_before(targets: &Targets, rng: &mut Rng) -> FaultSequence {
    let (node, before) = targets.failpoint(rng);
    let recovery = resumes(targets, &node);
    with_recovery(
        targets,
        Command::SetFailpoint { node, pause: true, kind: CrashKind::Process, before, nth: sample_nth(rng) },
        recovery,
        rng,
    )
}

fn cut(targets: &Targets, rng: &mut Rng) -> FaultSequence {
    let link = targets.link(rng);
    with_recovery(targets, Command::Cut(link.clone()), [Command::HealLink(link)], rng)
}

fn isolate(targets: &Targets, rng: &mut Rng) -> FaultSequence {
    let node = targets.victim(rng);
    let recovery = targets.candidates(&node).into_iter().map(|node| Command::Rejoin { node }).collect::<Vec<_>>();
    with_recovery(targets, Command::Isolate { node }, recovery, rng)
}

/// Cuts a node off from the cluster's members only. A deposed leader still gets requests, and a client still reaches the
/// resource.
fn isolate_from_members(targets: &Targets, rng: &mut Rng) -> FaultSequence {
    let node = targets.victim(rng);
    let others: Vec<NodeSelector> = targets.cluster.members().filter(|member| *member != node).collect();
    if others.is_empty() {
        return FaultSequence::new();
    }
    let sides = vec![vec![node], others];
    with_recovery(targets, Command::Partition(sides.clone()), [Command::HealPartition(sides)], rng)
}

/// Cuts the leader off from the other members for a moment, and then restarts the cluster. Recovery begins with a log
/// that may have entries which no other one has.
fn diverge_and_restart(targets: &Targets, rng: &mut Rng) -> FaultSequence {
    let leader = targets.leader(rng);
    let others: Vec<NodeSelector> = targets.cluster.members().filter(|member| *member != leader).collect();
    if others.is_empty() {
        return FaultSequence::new();
    }
    let sides = vec![vec![leader], others];
    let (down, kind) = (rng.span(Span::millis(30), Span::seconds(1)), targets.crash_kind(rng));
    let mut sequence = single_fault(Command::Partition(sides.clone()));
    for node in targets.cluster.members() {
        sequence.push((down, StepKind::Fault, Command::Crash { node: node.clone(), kind }));
        sequence.push((
            down + rng.span(MIN_DURATION, Span::millis(100)),
            StepKind::Recovery,
            Command::Restart { node },
        ));
    }
    sequence.push((down, StepKind::Recovery, Command::HealPartition(sides)));
    sequence
}

/// Isolates a zone, or crashes all its nodes.
fn zone_outage(targets: &Targets, rng: &mut Rng) -> FaultSequence {
    let node = rng.choose(&targets.cluster.zones).clone();
    let fault =
        if rng.chance(50) { Command::Isolate { node } } else { Command::Crash { node, kind: targets.crash_kind(rng) } };
    let recovery = fault.inverse();
    with_recovery(targets, fault, recovery, rng)
}

fn partition(targets: &Targets, rng: &mut Rng) -> FaultSequence {
    let (one, other): (Vec<NodeSelector>, Vec<NodeSelector>) =
        targets.cluster.all_nodes().into_iter().partition(|_| rng.chance(50));
    if one.is_empty() || other.is_empty() {
        return FaultSequence::new();
    }
    with_recovery(targets, Command::Partition(vec![one, other]), [Command::HealAll], rng)
}

fn reset(targets: &Targets, rng: &mut Rng) -> FaultSequence {
    let link = targets.link(rng);
    single_fault(Command::Reset { a: link.a, b: link.b })
}

fn forget(targets: &Targets, rng: &mut Rng) -> FaultSequence {
    let link = targets.link(rng);
    single_fault(Command::Forget { a: link.a, b: link.b })
}

fn slow(targets: &Targets, rng: &mut Rng) -> FaultSequence {
    let link = targets.link(rng);
    let by = rng.span(MIN_DURATION, Span::seconds(4));
    with_recovery(targets, Command::Slow { link: link.clone(), by }, [Command::Slow { link, by: Span::ZERO }], rng)
}

fn lossy(targets: &Targets, rng: &mut Rng) -> FaultSequence {
    let link = targets.link(rng);
    let percent = 10 + rng.below(90) as u8;
    if rng.chance(50) {
        with_recovery(targets, Command::Lose { link: link.clone(), percent }, [Command::Lose { link, percent: 0 }], rng)
    } else {
        with_recovery(
            targets,
            Command::DuplicateRandomly { link: link.clone(), percent },
            [Command::DuplicateRandomly { link, percent: 0 }],
            rng,
        )
    }
}

/// The recovery sets a very high limit, so only a later `heal` removes the fault itself.
fn limit_bandwidth(targets: &Targets, rng: &mut Rng) -> FaultSequence {
    let link = targets.link(rng);
    let bandwidth = rng.log_uniform(500, 50_000);
    let restore = Command::LimitBandwidth { link: link.clone(), bandwidth: Some(1 << 40) };
    with_recovery(targets, Command::LimitBandwidth { link, bandwidth: Some(bandwidth) }, [restore], rng)
}

fn hold(targets: &Targets, rng: &mut Rng) -> FaultSequence {
    let link = targets.link(rng);
    with_recovery(targets, Command::Hold(Some(link.clone())), [Command::Release(Some(link))], rng)
}

fn slow_disk(targets: &Targets, rng: &mut Rng) -> FaultSequence {
    let node = targets.victim(rng);
    let by = rng.span(MIN_DURATION, Span::seconds(4));
    let recovery = targets.candidates(&node).into_iter().map(|node| Command::SlowDisk { node, by: Span::ZERO });
    with_recovery(targets, Command::SlowDisk { node: node.clone(), by }, recovery.collect::<Vec<_>>(), rng)
}

fn clock(targets: &Targets, rng: &mut Rng) -> FaultSequence {
    let node = if targets.aim.is_some() { targets.victim(rng) } else { targets.any_node(rng) };
    let faster = rng.chance(50);
    if rng.chance(50) {
        let by = rng.span(MIN_DURATION, Span::seconds(60)).0 as i64;
        single_fault(Command::StepClock { node, by_micros: if faster { by } else { -by } })
    } else {
        let ppm = if faster { rng.log_uniform(100, 2_000_000) as i32 } else { -(rng.log_uniform(100, 800_000) as i32) };
        with_recovery(
            targets,
            Command::SkewClock { node: node.clone(), ppm },
            [Command::SkewClock { node, ppm: 0 }],
            rng,
        )
    }
}

/// One of the system's own server actions, if it has any.
fn operator_command(targets: &Targets, rng: &mut Rng) -> FaultSequence {
    if targets.cluster.operator_commands.is_empty() {
        return FaultSequence::new();
    }
    let victim = targets.aim.map(|_| targets.victim(rng));
    let all = &targets.cluster.operator_commands;
    let own: Vec<_> = all.iter().filter(|(node, _)| Some(node) == victim.as_ref()).collect();
    let (node, text) = if own.is_empty() { rng.choose(all) } else { *rng.choose(&own) }.clone();
    vec![(Span::ZERO, StepKind::Request, Command::Input { node, text })]
}
