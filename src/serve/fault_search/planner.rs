//! Derives faults from the requests of earlier runs: single faults, and seeded combinations.

use std::collections::{BTreeSet, HashMap, HashSet};
use std::time::Duration;

use sim::Span;
use sim::rng::Rng;

use crate::{Fault, FaultKind, Log, Trigger};

const DOWNTIME: Span = Span::seconds(1);
/// The limit on an isolation that is not meant to expire a session.
const MAX_ISOLATION: Span = Span::seconds(5);
/// A lag lasts this much longer than a usual run, so that a read at its end is still stale.
const LAG_MARGIN: Duration = Duration::from_secs(3);
const MAX_LAG: Span = Span::seconds(30);
const MAX_FAULTS_PER_RUN: usize = 4;
/// A combination aims its next fault at one of this many requests after the previous fault.
const RECOVERY_REQUESTS: usize = 16;
/// The combinations count as exhausted after this many samples without a new one.
const MAX_SAMPLES: usize = 1_000;

/// A request or a watch event that faults can be aimed at.
struct Target {
    trigger: Trigger,
    is_write: bool,
    /// The silence that expires every session and lease that the client has opened so far.
    expires_after: Option<Span>,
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
    has_peers: bool,
    /// The members whose lag the command could notice: those of the runs that use more than one.
    lag_members: BTreeSet<String>,
    /// The members that each client's writes go to.
    write_members: HashMap<String, BTreeSet<String>>,
    lag_duration: Span,
    survivors: Vec<Survivor>,
    combinations: HashSet<Vec<Fault>>,
    rng: Rng,
}

impl Planner {
    /// `baselines` are the logs of runs without faults.
    pub fn new(baselines: &[&Log], usual_duration: Duration, kinds: &[FaultKind], seed: u64) -> Planner {
        let labels: Vec<HashSet<&String>> =
            baselines.iter().map(|log| log.requests.iter().map(|request| &request.label).collect()).collect();
        let requests = baselines.iter().flat_map(|log| &log.requests);
        let unstable = requests.clone().filter(|request| labels.iter().any(|seen| !seen.contains(&request.label)));

        let members_of =
            |log: &&Log| log.requests.iter().map(|request| request.member.clone()).collect::<BTreeSet<_>>();
        let mut write_members: HashMap<String, BTreeSet<String>> = HashMap::new();
        for write in requests.filter(|request| request.is_write) {
            write_members.entry(write.client.clone()).or_default().insert(write.member.clone());
        }

        Planner {
            kinds: FaultKind::ALL.into_iter().filter(|kind| kinds.contains(kind)).collect(),
            unstable_operations: unstable.map(|request| request.operation.clone()).collect(),
            has_peers: baselines.iter().any(|log| log.member_count > 1),
            lag_members: baselines.iter().map(members_of).filter(|members| members.len() > 1).flatten().collect(),
            write_members,
            lag_duration: Span::seconds((usual_duration + LAG_MARGIN).as_secs()).clamp(MAX_ISOLATION, MAX_LAG),
            survivors: Vec::new(),
            combinations: HashSet::new(),
            rng: Rng::new(seed),
        }
    }

    /// Every fault that can be aimed at a run, in the order in which to try them.
    pub fn single_faults(&self, log: &Log) -> Vec<Fault> {
        let targets = self.targets(log);
        let of_kind = |kind: FaultKind| targets.iter().flat_map(move |target| self.faults(target, kind));
        let mut faults: Vec<Fault> = self.kinds.iter().copied().flat_map(of_kind).collect();

        // Every distinct request gets every kind of fault before the budget goes to the repetitions of a loop.
        faults.sort_by_key(|fault| fault.trigger.nth);

        // One fault of each kind goes first.
        let mut seen = HashSet::new();
        let (first, others): (Vec<Fault>, Vec<Fault>) = faults.into_iter().partition(|fault| seen.insert(fault.kind));
        [first, others].concat()
    }

    /// The faults of one kind that apply to a target.
    fn faults(&self, target: &Target, kind: FaultKind) -> Vec<Fault> {
        let Some(duration) = self.duration(target, kind) else { return Vec::new() };
        let fault = |member| Fault { kind, trigger: target.trigger.clone(), member, duration };
        if kind != FaultKind::Lag {
            return vec![fault(None)];
        }

        // If a client always writes through one member, `isolate-member` covers that one.
        let own = self.write_members.get(&target.trigger.client).filter(|members| members.len() == 1);
        let others = self.lag_members.iter().filter(|member| own.is_none_or(|own| !own.contains(*member)));
        others.map(|member| fault(Some(member.clone()))).collect()
    }

    /// Returns `None` if this kind does not apply to the target.
    fn duration(&self, target: &Target, kind: FaultKind) -> Option<Span> {
        match kind {
            FaultKind::LoseEvent => target.trigger.is_event().then_some(Span::ZERO),
            _ if target.trigger.is_event() => None,
            FaultKind::LoseReply | FaultKind::LoseRequest => Some(Span::ZERO),
            FaultKind::CrashBefore | FaultKind::CrashAfter => target.is_write.then_some(DOWNTIME),
            FaultKind::CrashMember => Some(DOWNTIME),
            FaultKind::Expire => target.expires_after,
            FaultKind::Isolate => {
                Some(target.expires_after.map_or(MAX_ISOLATION, |span| Span(span.0 / 2).min(MAX_ISOLATION)))
            }
            FaultKind::IsolateMember => self.has_peers.then_some(MAX_ISOLATION),
            FaultKind::Lag => target.is_write.then_some(self.lag_duration),
        }
    }

    /// Faults that together last at most `time_left`. `None` if nothing new is left to try.
    pub fn next_combination(&mut self, time_left: Duration) -> Option<Vec<Fault>> {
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

        let kind = *self.rng.choose(&self.kinds);
        let candidates = self.faults(target, kind);
        let fault = (!candidates.is_empty()).then(|| self.rng.choose(&candidates).clone())?;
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

/// The log that differs least from the others, so that its requests are likely to come again.
pub fn most_typical<'a>(logs: &[&'a Log]) -> &'a Log {
    let labels_of = |log: &&'a Log| log.requests.iter().map(|request| (&request.client, &request.label)).collect();
    let labels: Vec<HashSet<_>> = logs.iter().map(labels_of).collect();
    let distance = |index: &usize| -> usize {
        labels.iter().map(|other| other.symmetric_difference(&labels[*index]).count()).sum()
    };
    logs[(0..logs.len()).filter(|index| !labels[*index].is_empty()).min_by_key(distance).unwrap_or_default()]
}

pub fn total_duration(faults: &[Fault]) -> Duration {
    Duration::from_micros(faults.iter().fold(0, |sum, fault| fault.duration.0.saturating_add(sum)))
}
