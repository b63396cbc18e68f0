//! The fuzzer: swarm testing as in Groce et al., "Swarm Testing" (ISSTA 2012), and as used by FoundationDB and
//! TigerBeetle.
//!
//! A seed determines a whole run, on every machine. From it the fuzzer samples the enabled fault kinds, the cluster
//! size, the options, the workload and the latencies, and writes a [`Plan`] before the run starts. A run has three
//! phases:
//!
//! 1. Faults and requests, during which no invariant may be violated.
//! 2. Healing, in which all faults end and all nodes restart.
//! 3. Recovery, in which clients send more requests, and all liveness properties must come to hold.
//!
//! The fuzzer knows no protocol: it reads options, workloads, messages and operator commands from the [`System`].
//!
//! A run is *meaningful* if it has a successful operation, then a fault, then a successful operation after healing. For
//! a system without workloads, a fault is enough.

mod nemesis;
mod options;
mod plan;
mod cluster;
mod failing_run;

use engine::command::{Command, NodeSelector};
use engine::system::{self, Settings, System};
use sim::rng::Rng;
use sim::{Span, Time};
use worker_api::Diagnostic;
use worker_api::fuzz::FuzzTarget;
use worker_api::fuzz_stats::{CountsByName, FuzzStats};

use cluster::Cluster;
pub use failing_run::FailingRun;
#[cfg(not(target_family = "wasm"))]
pub(crate) use plan::run_for;
pub use plan::{FuzzViolation, Plan, PlanStep, RunResult, StepKind};

/// A fuzzer for one system.
#[derive(Clone)]
pub struct Fuzzer {
    pub system: &'static dyn System,
    /// The seeded bugs, and the values of `fixed_options`. All other options are sampled per seed.
    pub settings: Settings,
    pub fixed_options: Vec<String>,
}

/// Liveness properties must hold within this time after the last step.
const RECOVERY_TIMEOUT: Span = Span::seconds(300);

impl Fuzzer {
    /// # Errors
    /// The target names an unknown system, option or seeded bug, or options that the product rejects.
    pub fn new(systems: &[&'static dyn System], target: &FuzzTarget) -> Result<Fuzzer, Diagnostic> {
        let system = system::find(systems, &target.system)?;
        let mut settings = Settings::defaults(system.options());
        for (name, value) in &target.options {
            system::set_option(system, &mut settings, name, value)?;
        }
        for bug in &target.bugs {
            system::set_bug(system, &mut settings, bug, true)?;
        }
        system::validate(system, &settings)?;
        Ok(Fuzzer { system, settings, fixed_options: target.options.iter().map(|(name, _)| name.clone()).collect() })
    }

    /// A fuzzer that keeps all options and zones, and varies only the faults, the requests and their timing.
    pub fn for_cluster(system: &'static dyn System, settings: Settings) -> Fuzzer {
        let fixed_options = settings.values().map(|(name, _)| name.to_owned()).collect();
        Fuzzer { system, settings, fixed_options }
    }

    /// Samples the plan of a seed.
    pub fn plan(&self, seed: u64) -> Plan {
        let mut rng = Rng::new(seed);
        let mut settings = self.settings.clone();
        settings.seed = seed;
        options::sample_options(self.system, &mut settings, &self.fixed_options, &mut rng);
        let cluster = Cluster::new(self.system, &settings);
        let mut timed = fault_phase(self.system, &cluster, &mut rng);
        let end = timed.iter().map(|(at, ..)| *at).max().unwrap_or_default();
        let skewed: Vec<NodeSelector> = timed.iter().filter_map(|(_, _, command)| skewed(command)).collect();
        timed.extend(healing_phase(self.system, &cluster, &skewed, end, &mut rng));
        timed.sort_by_key(|(at, ..)| *at);
        let mut before = Time::ZERO;
        let steps = timed.into_iter().map(|(at, kind, command)| {
            let gap = at.since(before);
            before = at;
            PlanStep { gap, command, kind }
        });
        let keeps_options = settings.values().all(|(name, _)| self.fixed_options.iter().any(|fixed| fixed == name));
        Plan { settings, keeps_options, steps: steps.collect(), tail: RECOVERY_TIMEOUT, heals: true }
    }

    pub fn run(&self, seed: u64) -> RunResult {
        self.plan(seed).run(self.system)
    }

    /// Runs a seed, and returns its coverage statistics too.
    pub fn run_with_stats(&self, seed: u64) -> (RunResult, FuzzStats) {
        let plan = self.plan(seed);
        let result = plan.run(self.system);
        let stats = self.stats(&plan, &result);
        (result, stats)
    }

    /// The coverage statistics of one run.
    pub(crate) fn stats(&self, plan: &Plan, result: &RunResult) -> FuzzStats {
        let injected = plan
            .steps
            .iter()
            .zip(&result.effective)
            .filter(|(step, is_effective)| **is_effective && step.kind == StepKind::Fault);
        let mut faults = CountsByName::new();
        for (step, _) in injected {
            *faults.entry(step.command.fault_name().to_owned()).or_default() += 1;
        }
        let named = |name: &&'static str, is_present: bool| ((*name).to_owned(), u64::from(is_present));
        let milestones = self.system.milestone_names();
        let messages = self.system.message_names().iter().zip(0..);
        FuzzStats {
            runs: 1,
            meaningful_runs: u64::from(result.is_meaningful),
            events: result.events,
            faults,
            milestones: milestones.iter().map(|name| named(name, result.milestone_counts.count(name) > 0)).collect(),
            messages: messages.map(|(name, kind)| named(name, result.delivered_kinds.contains(&kind))).collect(),
        }
    }
}

type TimedCommands = Vec<(Time, StepKind, Command)>;

/// Samples the faults and requests of the first phase. The result is not sorted by time.
fn fault_phase(system: &'static dyn System, cluster: &Cluster, rng: &mut Rng) -> TimedCommands {
    let swarm = rng.next_u64();
    let kinds = nemesis::fault_kinds(system);
    let weights: Vec<u64> = kinds
        .iter()
        .enumerate()
        .map(|(index, (weight, _))| if swarm >> index & 1 == 1 { *weight } else { 0 })
        .collect();
    let all: u64 = weights.iter().sum();
    let mean_gap_ms = *rng.choose(&[1, 5, 20, 100, 400, 1_000, 3_000]);
    let fault_count = if all == 0 { 0 } else { rng.log_uniform(1, 16) };
    let request_count = rng.log_uniform(2, 48);
    let workload = sample_workload(system, rng);
    let mixed = rng.chance(50);
    let mut at = Time::ZERO + *rng.choose(&[Span::ZERO, Span::millis(300), Span::seconds(1), Span::seconds(5)]);
    let mut timed = TimedCommands::new();
    let mut remaining = (fault_count, request_count);
    while remaining.0 + remaining.1 > 0 {
        at += if rng.chance(30) { Span(rng.below(3_000)) } else { Span(rng.below(2_000 * mean_gap_ms)) };
        if rng.below(remaining.0 + remaining.1) < remaining.0 {
            remaining.0 -= 1;
            let mut ticket = rng.below(all);
            let chosen = kinds.iter().zip(&weights).find(|(_, weight)| {
                let is_chosen = ticket < **weight;
                ticket = ticket.saturating_sub(**weight);
                is_chosen
            });
            let sequence = chosen.map(|((_, sample), _)| sample(cluster, rng)).unwrap_or_default();
            timed.extend(sequence.into_iter().map(|(after, kind, command)| (at + after, kind, command)));
        } else {
            remaining.1 -= 1;
            let workload = if mixed { sample_workload(system, rng) } else { workload };
            // Spread some requests over the duration of long faults.
            let last = timed.iter().map(|(at, ..)| *at).max().unwrap_or(at);
            let at = if rng.chance(50) { at + Span(rng.below(last.since(at).0)) } else { at };
            timed.extend(workload.and_then(|workload| sample_request(system, cluster, workload, at, remaining.1, rng)));
        }
    }
    timed
}

/// Returns `None` if the system has no workloads.
fn sample_workload(system: &dyn System, rng: &mut Rng) -> Option<&'static str> {
    let workloads = system.workloads();
    (!workloads.is_empty()).then(|| rng.choose(workloads).0)
}

fn sample_request(
    system: &dyn System,
    cluster: &Cluster,
    workload: &str,
    at: Time,
    ordinal: u64,
    rng: &mut Rng,
) -> Option<(Time, StepKind, Command)> {
    let (id, node) = rng.choose(&cluster.requesters).clone();
    let text = system.workload_input(workload, id, ordinal, rng.next_u64())?;
    Some((at, StepKind::Request, Command::Input { node, text }))
}

fn skewed(command: &Command) -> Option<NodeSelector> {
    match command {
        Command::SkewClock { node, ppm } if *ppm != 0 => Some(node.clone()),
        _ => None,
    }
}

/// Heals all faults and restarts all nodes, then lets every client send more requests.
fn healing_phase(
    system: &'static dyn System,
    cluster: &Cluster,
    skewed: &[NodeSelector],
    end: Time,
    rng: &mut Rng,
) -> TimedCommands {
    let at = end + Span::seconds(1);
    let mut timed = vec![(at, StepKind::Healing, Command::HealAll)];
    for node in skewed {
        timed.push((at, StepKind::Healing, Command::SkewClock { node: node.clone(), ppm: 0 }));
    }
    for node in cluster.all_nodes() {
        timed.push((at, StepKind::Healing, Command::Resume { node: node.clone() }));
        timed.push((at, StepKind::Healing, Command::Restart { node }));
    }
    for turn in 1..=4 {
        for (id, node) in &cluster.requesters {
            let Some(workload) = sample_workload(system, rng) else { continue };
            let text = system.workload_input(workload, *id, 1_000 + turn, rng.next_u64());
            let command = text.map(|text| Command::Input { node: node.clone(), text });
            timed.extend(command.map(|command| (at + Span::seconds(5 * turn), StepKind::Request, command)));
        }
    }
    timed
}
