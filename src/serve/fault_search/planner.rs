//! Chooses the faults of each run: first every single fault, and then seeded combinations.

use std::collections::{HashMap, HashSet, VecDeque};

use sim::Span;
use sim::rng::Rng;

use crate::{Fault, FaultKind, Log, Trigger};

const LEADER_DOWNTIME: Span = Span::seconds(1);
/// The limit on an isolation that is not meant to expire a session.
const MAX_ISOLATION: Span = Span::seconds(5);
const MAX_FAULTS_PER_RUN: usize = 4;
/// A combination aims its next fault at one of this many requests after the previous fault.
const RECOVERY_REQUESTS: usize = 16;
/// The combinations count as exhausted after this many samples without a new one.
const MAX_SAMPLES: usize = 1_000;

/// A request that faults can be aimed at.
struct Target {
    trigger: Trigger,
    is_write: bool,
    /// The silence that expires every session and lease that the client has opened so far.
    expires_after: Option<Span>,
}

impl Target {
    /// Returns `None` if this kind does not apply to the request.
    fn fault(&self, kind: FaultKind) -> Option<Fault> {
        let duration = match kind {
            FaultKind::LoseReply | FaultKind::LoseRequest => Span::ZERO,
            FaultKind::CrashBefore | FaultKind::CrashAfter => self.is_write.then_some(LEADER_DOWNTIME)?,
            FaultKind::Expire => self.expires_after?,
            FaultKind::Isolate => self.expires_after.map_or(MAX_ISOLATION, |span| Span(span.0 / 2).min(MAX_ISOLATION)),
        };
        Some(Fault { kind, trigger: self.trigger.clone(), duration })
    }
}

/// A run that passed with faults, and the requests with which the application recovered from the last one.
struct Survivor {
    faults: Vec<Fault>,
    recovery: Vec<Target>,
}

pub struct Planner {
    kinds: Vec<FaultKind>,
    /// The operations whose keys differ between runs in spite of masking. Their requests are counted without the key.
    unstable_operations: HashSet<String>,
    singles: VecDeque<Fault>,
    survivors: Vec<Survivor>,
    combinations: HashSet<Vec<Fault>>,
    rng: Rng,
}

impl Planner {
    /// `baselines` are the logs of runs without faults. Single faults are aimed at the requests of the first.
    pub fn new(baselines: &[&Log], kinds: &[FaultKind], seed: u64) -> Planner {
        let labels: Vec<HashSet<&String>> =
            baselines.iter().map(|log| log.requests.iter().map(|request| &request.label).collect()).collect();
        let requests = baselines.iter().flat_map(|log| &log.requests);
        let unstable = requests.filter(|request| labels.iter().any(|seen| !seen.contains(&request.label)));
        let mut planner = Planner {
            kinds: FaultKind::ALL.into_iter().filter(|kind| kinds.contains(kind)).collect(),
            unstable_operations: unstable.map(|request| request.operation.clone()).collect(),
            singles: VecDeque::new(),
            survivors: Vec::new(),
            combinations: HashSet::new(),
            rng: Rng::new(seed),
        };
        let targets = baselines.first().map(|log| planner.targets(log)).unwrap_or_default();
        let of_kind = |kind: FaultKind| targets.iter().filter_map(move |target| target.fault(kind));
        let mut singles: Vec<Fault> = planner.kinds.iter().copied().flat_map(of_kind).collect();
        // Every distinct request gets every kind of fault before the budget goes to the repetitions of a loop.
        singles.sort_by_key(|fault| fault.trigger.nth);
        planner.singles = singles.into();
        planner
    }

    pub fn singles_left(&self) -> usize {
        self.singles.len()
    }

    /// The faults of the next run, which together last at most `time_left`. `None` if nothing new is left to try.
    pub fn next(&mut self, time_left: Span) -> Option<Vec<Fault>> {
        if let Some(index) = self.singles.iter().position(|fault| fault.duration <= time_left) {
            return self.singles.remove(index).map(|fault| vec![fault]);
        }
        (0..MAX_SAMPLES).find_map(|_| {
            let faults = self.sample_combination().filter(|faults| total_duration(faults) <= time_left)?;
            self.combinations.insert(faults.clone()).then_some(faults)
        })
    }

    /// Adds a fault to a run that passed, preferably soon after its last fault: recovery code is the least tested.
    fn sample_combination(&mut self) -> Option<Vec<Fault>> {
        if self.survivors.is_empty() {
            return None;
        }
        let Survivor { faults, recovery } = self.rng.choose(&self.survivors);
        let count = recovery.len() as u64;
        let target = &recovery[self.rng.below(count).min(self.rng.below(count)) as usize];
        let fault = target.fault(*self.rng.choose(&self.kinds))?;
        Some(faults.iter().cloned().chain([fault]).collect())
    }

    /// Makes a run that passed available for combinations.
    pub fn add_survivor(&mut self, log: &Log) {
        let Some(last) = log.injections.last().filter(|_| log.injections.len() < MAX_FAULTS_PER_RUN) else { return };
        let recovery: Vec<Target> = self.targets(log).into_iter().skip(last.position).take(RECOVERY_REQUESTS).collect();
        if !recovery.is_empty() {
            self.survivors.push(Survivor { faults: log.faults(), recovery });
        }
    }

    /// One target for each request of a run.
    fn targets(&self, log: &Log) -> Vec<Target> {
        let mut counts: HashMap<(&str, &str), u32> = HashMap::new();
        let mut expiries: HashMap<&str, Option<Span>> = HashMap::new();
        let mut targets = Vec::new();
        for request in &log.requests {
            let client = request.client.as_str();
            // As a pattern, an operation also matches the requests that have a key.
            *counts.entry((client, &request.operation)).or_default() += 1;
            if request.label != request.operation {
                *counts.entry((client, &request.label)).or_default() += 1;
            }
            let is_unstable = self.unstable_operations.contains(&request.operation);
            let pattern = if is_unstable { &request.operation } else { &request.label };
            let nth = counts[&(client, pattern.as_str())];
            let expiry = expiries.entry(client).or_default();
            *expiry = request.expires_after.max(*expiry);
            let trigger = Trigger { client: client.to_owned(), pattern: pattern.clone(), nth };
            targets.push(Target { trigger, is_write: request.is_write, expires_after: *expiry });
        }
        targets
    }
}

pub fn total_duration(faults: &[Fault]) -> Span {
    Span(faults.iter().fold(0, |sum, fault| fault.duration.0.saturating_add(sum)))
}
