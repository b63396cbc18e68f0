//! The model checker: a parallel breadth-first search over all orders of events.
//!
//! Clocks are stopped, any pending timer may fire, and every random choice returns its lowest value. The shortest
//! counterexample to each invariant is reported as a playable script.
//!
//! Threads share the frontier and the intern tables. Thread timing affects only the ids in those tables. The report
//! depends on state keys alone, so it is the same for any number of threads.

mod counterexample;
mod frontier;
mod pieces;
mod steps;
mod tables;
mod worker;

use std::collections::BTreeSet;
use std::hash::{Hash, Hasher};
use std::mem::take;

use describe::Describe;
use sim::fingerprint::hash_of;
use sim::{Action, CrashKind, Fault, NodeId, NodeKind, Settings, World};

use self::frontier::{Visited, Wave};
use self::pieces::Interner;
use self::steps::StepMemo;
use self::tables::FastMap;
use self::worker::{ViolationSite, WaveStats, Worker};
use crate::recorder::properties::ASSERTIONS_PROPERTY;

/// The bounds of a search.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Limits {
    /// The maximum number of steps, or of changes of the projection if there is one. The initial state has depth 1.
    pub depth: u32,
    pub states: u64,
    /// The number of operations per client.
    pub operations: u32,
    pub crashes: u32,
    /// The number of connection resets, which drop the packets in flight. Losing a datagram is free: it is just never
    /// delivered.
    pub resets: u32,
    /// The total number of the protocol's own actions at servers.
    pub operator_commands: u32,
    /// The total number of timer firings.
    pub timers: u32,
    pub projection: Option<&'static str>,
    /// For tests: checks every memoized step against the kernel, and expands even small waves in parallel.
    pub verify_steps: bool,
}

impl Default for Limits {
    fn default() -> Self {
        Limits {
            depth: 1_000,
            states: 20_000_000,
            operations: 1,
            crashes: 0,
            resets: 0,
            operator_commands: 0,
            timers: 0,
            projection: None,
            verify_steps: false,
        }
    }
}

#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct ModelCheckReport {
    /// The number of distinct states, or of distinct projections if there is a projection.
    pub distinct: u64,
    pub states: u64,
    pub transitions: u64,
    pub depth: u32,
    /// Whether the search was exhaustive within the limits on operations, faults, operator commands and timers.
    pub is_complete: bool,
    pub violations: Vec<Counterexample>,
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Counterexample {
    pub property: String,
    pub depth: u32,
    pub message: String,
    pub script: String,
}

/// How much of each limit the path to a state has used.
#[derive(Clone, Copy, Debug, Default)]
struct BudgetUsed {
    /// Per client.
    operations: [u8; MAX_CLIENTS],
    crashes: u32,
    resets: u32,
    operator_commands: u32,
    timers: u32,
}

impl Hash for BudgetUsed {
    fn hash<H: Hasher>(&self, hasher: &mut H) {
        let pair = |one: u32, other: u32| u64::from(one) << 32 | u64::from(other);
        hasher.write_u64(u64::from_le_bytes(self.operations));
        hasher.write_u64(pair(self.crashes, self.resets));
        hasher.write_u64(pair(self.operator_commands, self.timers));
    }
}

/// Further clients submit no operations.
const MAX_CLIENTS: usize = 8;

const PROGRESS_INTERVAL_STATES: u64 = 20_000;

/// A smaller wave is finished before other threads would have started.
const MIN_PARALLEL_WAVE: u64 = 256;

/// Searches with `jobs` threads. The report does not depend on their number.
pub fn model_check<P: Describe>(
    settings: &Settings,
    limits: &Limits,
    jobs: usize,
    progress: &mut dyn FnMut(&ModelCheckReport),
) -> ModelCheckReport {
    ModelChecker::<P>::new(settings, limits).run(jobs, progress)
}

/// The state that all threads of a search share.
struct ModelChecker<'a, P: Describe> {
    settings: &'a Settings,
    limits: &'a Limits,
    project: Option<fn(&World<P>) -> u64>,
    start: World<P>,
    interner: Interner<P>,
    memo: StepMemo,
    visited: Visited,
    /// The inputs of each client, with their event ids. `crashes` and `resets` list the faults in the same way.
    client_inputs: Vec<Vec<(u32, P::Input)>>,
    crashes: Vec<(NodeId, u32, u32)>,
    resets: Vec<(NodeId, NodeId, u32)>,
    /// The properties that the enabled seeded bugs should violate. The search continues until all of them are violated.
    target_properties: BTreeSet<&'static str>,
}

fn start<P: Describe>(settings: &Settings) -> World<P> {
    let mut start = World::new(settings, &mut ());
    start.disable_queue();
    start.share();
    start
}

impl<'a, P: Describe> ModelChecker<'a, P> {
    fn new(settings: &'a Settings, limits: &'a Limits) -> Self {
        let start = start::<P>(settings);
        let interner = Interner::new(start.network_config());
        let clients = start.roster().of_kind(NodeKind::Client).take(MAX_CLIENTS);
        let client_inputs = clients.map(|client| {
            let inputs = (0..limits.operations.min(255))
                .map_while(|ordinal| P::model_check_input(start.config(), client, ordinal));
            inputs.map(|input| (interner.event_id(hash_of(&(client, &input))), input)).collect()
        });
        let client_inputs = client_inputs.collect();
        let servers = start.roster().ids().filter(|id| start.roster().get(*id).kind != NodeKind::Client);
        let event = |fault: Fault| interner.event_id(hash_of(&Action::<P>::Fault(fault)));
        let crashes = servers
            .map(|node| (node, event(Fault::Crash { node, kind: CrashKind::Process }), event(Fault::Restart { node })));
        let crashes = crashes.collect();
        let ids = || start.roster().ids();
        let pairs = ids().flat_map(|a| ids().filter(move |b| a < *b).map(move |b| (a, b)));
        let resets = pairs.map(|(a, b)| (a, b, event(Fault::Reset { a, b }))).collect();
        ModelChecker {
            settings,
            limits,
            project: limits.projection.and_then(P::projection),
            memo: StepMemo::default(),
            visited: Visited::default(),
            client_inputs,
            crashes,
            resets,
            target_properties: P::SEEDED_BUGS
                .iter()
                .filter(|bug| settings.has_bug(bug.name))
                .map(|bug| bug.violates)
                .collect(),
            start,
            interner,
        }
    }

    fn run(&self, jobs: usize, progress: &mut dyn FnMut(&ModelCheckReport)) -> ModelCheckReport {
        let mut workers: Vec<Worker<P>> = (0..jobs.max(1)).map(|_| Worker::new(self, jobs <= 1)).collect();
        let mut report = ModelCheckReport { is_complete: true, ..ModelCheckReport::default() };
        let mut projections = FastMap::default();
        let first = workers[0].initial_node();
        self.visited.insert_initial(&first);
        workers[0].next_depth.push(&first.state, first.used, first.key, first.projection);
        let (mut depth, mut first_of_depth) = (0, 0);
        for number in 1.. {
            let mut wave = Wave::new(
                (number, depth, first_of_depth),
                workers.iter_mut().map(|worker| take(&mut worker.same_depth)),
            );
            if wave.nodes() == 0 {
                (depth, first_of_depth) = (depth + 1, number);
                wave = Wave::new(
                    (number, depth, first_of_depth),
                    workers.iter_mut().map(|worker| take(&mut worker.next_depth)),
                );
            }
            let remaining = self.limits.states.saturating_sub(report.states);
            if wave.nodes() >= remaining {
                wave = wave.truncate(remaining.max(1), &self.visited);
            }
            if wave.nodes() == 0 {
                break;
            }
            self.expand(&wave, &mut workers, &report, progress);
            let states = report.states;
            let mut violated = WaveStats::default();
            for worker in &mut workers {
                let stats = take(&mut worker.stats);
                report.states += stats.states;
                report.transitions += stats.transitions;
                report.is_complete &= !stats.is_truncated;
                stats
                    .violated
                    .into_iter()
                    .for_each(|(property, violation)| violated.record_violation(property, violation));
                projections.extend(worker.projections.drain());
            }
            if report.states > states {
                report.depth = depth;
            }
            report.distinct = if self.project.is_some() { projections.len() as u64 } else { report.states };
            for (property, violation) in violated.violated {
                report_violation(&mut workers[0], &mut report, property, violation);
            }
            let found = |name: &&str| report.violations.iter().any(|found| found.property == **name);
            if !self.target_properties.is_empty() && self.target_properties.iter().all(found) {
                report.is_complete = false;
                break;
            }
            if wave.last_key.is_some() {
                report.is_complete = false;
                break;
            }
        }
        report
    }

    fn expand(
        &self,
        wave: &Wave,
        workers: &mut [Worker<'_, P>],
        before: &ModelCheckReport,
        progress: &mut dyn FnMut(&ModelCheckReport),
    ) {
        let mut reported = before.states / PROGRESS_INTERVAL_STATES;
        let mut report_progress = || {
            let states = before.states + wave.finished();
            if states / PROGRESS_INTERVAL_STATES > reported {
                reported = states / PROGRESS_INTERVAL_STATES;
                let distinct = if self.project.is_some() { before.distinct } else { states };
                progress(&ModelCheckReport { distinct, states, depth: wave.depth, ..before.clone() });
            }
        };
        let min_parallel = if self.limits.verify_steps { 2 } else { MIN_PARALLEL_WAVE };
        let Some((first, others)) = workers.split_first_mut() else { return };
        if others.is_empty() || wave.nodes() < min_parallel {
            return first.expand_wave(wave, &mut report_progress);
        }
        std::thread::scope(|scope| {
            for other in others {
                scope.spawn(|| other.expand_wave(wave, &mut || {}));
            }
            first.expand_wave(wave, &mut report_progress);
        });
    }
}

/// Adds a counterexample to the report, unless it has one for this property already.
fn report_violation<P: Describe>(
    worker: &mut Worker<'_, P>,
    report: &mut ModelCheckReport,
    property_index: usize,
    violation: ViolationSite,
) {
    let property = P::PROPERTIES.get(property_index).map_or(ASSERTIONS_PROPERTY, |property_index| property_index.name);
    if report.violations.iter().all(|found| found.property != property) {
        let (script, message) = worker.counterexample_script(property_index, violation);
        let depth = report.depth + u32::from(violation.failing_step.is_some());
        report.violations.push(Counterexample { property: property.to_owned(), depth, message, script });
    }
}
