//! The fuzzer: a coverage-guided search over fault schedules, with swarm testing as in Groce et al., "Swarm Testing"
//! (ISSTA 2012).
//!
//! [`Search`] runs the seeds of a campaign in order. Most runs are guided: they aim faults at protocol events, and half of
//! them continue a checkpoint at which an earlier run reached a rare event. The others execute a plan that is sampled in
//! advance ([`Fuzzer::plan`]). Either way, a seed determines its run on every machine, and the run is recorded as a
//! [`Plan`] of timed commands. A run has three phases:
//!
//! 1. Faults and requests, during which no invariant may be violated.
//! 2. Healing, in which all faults end and all nodes restart.
//! 3. Recovery, in which clients send more requests, and all liveness properties must come to hold.
//!
//! Some guided runs then restart one server with an empty or older disk, if the system promises to survive that, and
//! recover again.
//!
//! The fuzzer knows no protocol: it reads options, workloads, messages and operator commands from the [`System`].
//!
//! A run is *meaningful* if it has a successful operation, then a fault, then a successful operation after healing. For
//! a system without workloads, a fault is enough.

mod clients;
mod cluster;
mod corpus;
mod coverage;
mod failing_run;
mod guided;
mod nemesis;
mod options;
mod plan;
mod scheduler;
mod search;
mod targets;

use engine::command::Command;
use engine::system::{self, Settings, System};
use sim::rng::Rng;
use sim::{Span, Time};
use worker_api::Diagnostic;
use worker_api::fuzz::FuzzTarget;
use worker_api::fuzz_stats::{CountsByName, FuzzStats};

use cluster::Cluster;
pub use failing_run::FailingRun;
use options::Variation;
pub(crate) use plan::start_engine;
pub use plan::{FuzzViolation, Plan, PlanStep, RunResult, StepKind};
#[cfg(not(target_family = "wasm"))]
pub(crate) use plan::{max_events, run_for};
pub use search::{Failure, Search};
use targets::Targets;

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

    /// Samples a plan in advance, without feedback. [`Search`] runs it for only a few of the seeds.
    pub fn plan(&self, seed: u64) -> Plan {
        let mut rng = Rng::new(seed);
        let settings = self.sample_settings(seed, Variation::Wide, &mut rng);
        let cluster = Cluster::new(self.system, &settings, plan::start_engine(self.system, &settings).as_ref());
        let mut timed = fault_phase(self.system, &settings, &cluster, &mut rng);
        timed.extend(healing_phase(self.system, &cluster, &timed, &mut rng));
        timed.sort_by_key(|(at, ..)| *at);
        let mut before = Time::ZERO;
        let steps = timed.into_iter().map(|(at, kind, command)| {
            let gap = at.since(before);
            before = at;
            PlanStep { gap, command, kind }
        });
        Plan {
            settings,
            keeps_options: self.keeps_options(),
            steps: steps.collect(),
            tail: RECOVERY_TIMEOUT,
            heals: true,
        }
    }

    /// Runs [`Fuzzer::plan`].
    pub fn run(&self, seed: u64) -> RunResult {
        self.plan(seed).run(self.system)
    }

    /// The options are sampled with the seeded bugs off, so that they cannot depend on them.
    fn sample_settings(&self, seed: u64, variation: Variation, rng: &mut Rng) -> Settings {
        let mut settings = self.settings.clone();
        settings.seed = seed;
        settings.clear_bugs();
        options::sample_options(self.system, &mut settings, &self.fixed_options, variation, rng);
        for bug in self.system.seeded_bugs() {
            settings.set_bug(bug, self.settings.has_bug(bug.name));
        }
        settings
    }

    fn keeps_options(&self) -> bool {
        self.settings.values().all(|(name, _)| self.fixed_options.iter().any(|fixed| fixed == name))
    }

    /// Adds one run to the coverage statistics.
    pub(crate) fn add_stats(&self, stats: &mut FuzzStats, plan: &Plan, result: &RunResult) {
        stats.runs += 1;
        stats.meaningful_runs += u64::from(result.is_meaningful);
        stats.events += result.events;
        for (step, is_effective) in plan.steps.iter().zip(&result.effective) {
            if *is_effective && step.kind == StepKind::Fault {
                *stats.faults.entry(step.command.fault_name()).or_default() += 1;
            }
        }
        for name in &result.known_problems {
            count_run(&mut stats.known_problems, name, true);
        }
        for name in self.system.milestone_names() {
            count_run(&mut stats.milestones, name, result.milestone_counts.count(name) > 0);
        }
        for (name, kind) in self.system.message_names().iter().zip(0..) {
            count_run(&mut stats.messages, name, result.delivered_kinds.contains(&kind));
        }
    }
}

fn count_run(counts: &mut CountsByName, name: &str, is_present: bool) {
    match counts.get_mut(name) {
        Some(count) => *count += u64::from(is_present),
        None => _ = counts.insert(name.to_owned(), u64::from(is_present)),
    }
}

type TimedCommands = Vec<(Time, StepKind, Command)>;

/// Samples the faults and requests of the first phase. The result is not sorted by time.
fn fault_phase(system: &dyn System, settings: &Settings, cluster: &Cluster, rng: &mut Rng) -> TimedCommands {
    let swarm = rng.next_u64();
    let enabled =
        nemesis::fault_kinds(system, settings).into_iter().zip(0..).filter(|(_, index)| swarm >> index & 1 == 1);
    let kinds: Vec<_> = enabled.map(|(kind, _)| kind).collect();
    let mean_gap_ms = *rng.choose(&[1, 5, 20, 100, 400, 1_000, 3_000]);
    let fault_count = if kinds.is_empty() { 0 } else { rng.log_uniform(1, 16) };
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
            let sequence = nemesis::choose_kind(&kinds, rng)(&Targets { cluster, aim: None }, rng);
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

/// The commands that end all faults after the `earlier` ones, and restart all nodes.
fn healing_commands<'a>(cluster: &Cluster, earlier: impl Iterator<Item = &'a Command>) -> Vec<Command> {
    let mut commands = vec![Command::HealAll];
    let skews = earlier.filter(|command| matches!(command, Command::SkewClock { ppm, .. } if *ppm != 0));
    commands.extend(skews.filter_map(Command::inverse));
    for node in cluster.all_nodes() {
        commands.extend([Command::Resume { node: node.clone() }, Command::Restart { node }]);
    }
    commands
}

/// Heals all faults, then lets every client send more requests.
fn healing_phase(system: &dyn System, cluster: &Cluster, earlier: &TimedCommands, rng: &mut Rng) -> TimedCommands {
    let at = earlier.iter().map(|(at, ..)| *at).max().unwrap_or_default() + Span::seconds(1);
    let healing = healing_commands(cluster, earlier.iter().map(|(.., command)| command));
    let mut timed: TimedCommands = healing.into_iter().map(|command| (at, StepKind::Healing, command)).collect();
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
