//! Coverage feedback: which protocol events a run has, and how rare they are in its campaign.
//!
//! An *event type* is a milestone, a note's template, the sending or delivery of one kind of message, or a generic event
//! such as a disk write. A *feature* is an event type in a context.

use std::collections::BTreeMap;

use engine::{Signal, SignalKind};
use sim::NodeId;
use sim::random::mix;
use sim::rng::Rng;

/// A protocol event that is not routine.
#[derive(Clone, Copy, Debug)]
pub struct Event {
    /// The same number throughout a campaign.
    pub event_type: usize,
    pub signal: SignalKind,
    pub node: NodeId,
    /// The other end of the message, or else the node's latest peer.
    pub peer: NodeId,
    /// The number of events of this type in the run, including this one. Milestones are counted from the latest fault.
    pub occurrence: u64,
    /// From 1 for a type that every run has, up to [`MAX_RARITY`].
    pub rarity: u64,
}

impl Event {
    pub fn is_milestone(&self) -> bool {
        matches!(self.signal, SignalKind::Milestone(_))
    }
}

/// Whether a node has been the target of a fault.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Condition {
    Healthy,
    Faulty,
    Recovered,
    /// Has written to its disk during a fault, so it may have data that no other node has.
    Diverged,
}

/// An index into a campaign's counters. Features with the same hash share one.
pub type Feature = usize;

const MAX_RARITY: u64 = 12;
const FEATURE_SLOTS: u64 = 1 << 14;
/// Two for each [`Condition`].
const CONDITION_CONTEXTS: usize = 8;
/// The event types of message kinds follow the generic ones.
const GENERIC_TYPES: usize = 8;

/// Counts the runs of a campaign that have each feature.
pub struct Coverage {
    message_kinds: usize,
    /// Milestones and note templates, numbered in order of appearance so that their wording does not affect the search.
    labels: BTreeMap<&'static str, usize>,
    counters: Vec<Counter>,
    /// For each event type, the number of runs that have introduced it.
    introductions: Vec<u64>,
    runs: u32,
}

#[derive(Clone, Copy, Default)]
struct Counter {
    runs: u32,
    latest_run: u32,
}

impl Coverage {
    pub fn new(message_kinds: usize) -> Coverage {
        let counters = vec![Counter::default(); FEATURE_SLOTS as usize];
        Coverage { message_kinds, labels: BTreeMap::new(), counters, introductions: Vec::new(), runs: 0 }
    }

    pub fn begin_run(&mut self) {
        self.runs += 1;
    }

    /// The number of runs that have had the feature.
    pub fn runs_with(&self, feature: Feature) -> u32 {
        self.counters[feature].runs
    }

    /// Counts a feature for the current run, and returns whether this occurrence is worth keeping in the corpus: it is the
    /// first, second, fourth and so on of a feature that at most one run in eight has.
    pub fn count(&mut self, feature: Feature) -> bool {
        let counter = &mut self.counters[feature];
        if counter.latest_run == self.runs {
            return false;
        }
        *counter = Counter { runs: counter.runs + 1, latest_run: self.runs };
        counter.runs.is_power_of_two() && counter.runs * 8 <= self.runs
    }

    /// Counts the first event of a type in a run, and returns the type's rarity.
    fn introduce(&mut self, event_type: usize) -> u64 {
        if self.introductions.len() <= event_type {
            self.introductions.resize(event_type + 1, 0);
        }
        self.introductions[event_type] += 1;
        // Half of the runs inherit the common types from a checkpoint.
        (u64::from(self.runs) / (2 * self.introductions[event_type])).clamp(1, MAX_RARITY)
    }

    /// Returns `None` for routine traffic, such as heartbeats.
    pub fn event_type(&mut self, signal: SignalKind) -> Option<usize> {
        Some(match signal {
            SignalKind::Sent { is_routine: true, .. } | SignalKind::Delivered { is_routine: true, .. } => return None,
            SignalKind::Invoked => 0,
            SignalKind::Completed { is_ok } => 1 + usize::from(is_ok),
            SignalKind::Booted => 3,
            SignalKind::Crashed => 4,
            SignalKind::Paused => 5,
            SignalKind::Disconnected => 6,
            SignalKind::Wrote(_) => 7,
            SignalKind::Sent { message, .. } => GENERIC_TYPES + 2 * usize::from(message),
            SignalKind::Delivered { message, .. } => GENERIC_TYPES + 2 * usize::from(message) + 1,
            SignalKind::Milestone(label) | SignalKind::Note(label) => {
                let next = GENERIC_TYPES + 2 * self.message_kinds + self.labels.len();
                *self.labels.entry(label).or_insert(next)
            }
        })
    }
}

/// The latest events and node conditions of one run.
#[derive(Clone)]
pub struct EventLog {
    types: Vec<TypeRecord>,
    nodes: Vec<NodeRecord>,
}

#[derive(Clone, Copy, Default)]
struct TypeRecord {
    latest: Option<Event>,
    /// For each [`Condition`], the first node that had the event in it.
    first_nodes: [Option<NodeId>; 4],
}

#[derive(Clone)]
struct NodeRecord {
    condition: Condition,
    latest_milestone: usize,
    latest_peer: NodeId,
    sent_kinds: Vec<u8>,
}

impl EventLog {
    pub fn new(node_count: usize) -> EventLog {
        let record = |id| NodeRecord {
            condition: Condition::Healthy,
            latest_milestone: 0,
            latest_peer: NodeId(id),
            sent_kinds: Vec::new(),
        };
        EventLog { types: Vec::new(), nodes: (0..node_count as u16).map(record).collect() }
    }

    /// Returns the event and its features.
    ///
    /// One feature is the event's type with the node's condition, and with whether another node had the same before. A
    /// milestone has a second one: its type with the node's previous milestone.
    pub fn record(
        &mut self,
        event_type: usize,
        signal: &Signal,
        coverage: &mut Coverage,
    ) -> (Event, [Option<Feature>; 2]) {
        if self.types.len() <= event_type {
            self.types.resize(event_type + 1, TypeRecord::default());
        }
        let (record, node) = (&mut self.types[event_type], &mut self.nodes[usize::from(signal.node.0)]);
        if signal.peer != signal.node {
            node.latest_peer = signal.peer;
        }
        if let SignalKind::Sent { message, .. } = signal.kind
            && !node.sent_kinds.contains(&message)
        {
            node.sent_kinds.push(message);
        }
        if matches!(signal.kind, SignalKind::Wrote(_)) && node.condition == Condition::Faulty {
            node.condition = Condition::Diverged;
        }
        let occurrence = record.latest.map_or(1, |latest| latest.occurrence + 1);
        let rarity = record.latest.map_or_else(|| coverage.introduce(event_type), |latest| latest.rarity);
        let event =
            Event { event_type, signal: signal.kind, node: signal.node, peer: node.latest_peer, occurrence, rarity };
        record.latest = Some(event);

        let feature = |context: usize| (mix((event_type as u64) << 32 | context as u64) % FEATURE_SLOTS) as Feature;
        let is_repeated = *record.first_nodes[node.condition as usize].get_or_insert(signal.node) != signal.node;
        let in_condition = feature(2 * node.condition as usize + usize::from(is_repeated));
        let previous = event.is_milestone().then(|| std::mem::replace(&mut node.latest_milestone, event_type));
        (event, [Some(in_condition), previous.map(|previous| feature(CONDITION_CONTEXTS + previous))])
    }

    /// The latest event of a random type among the eligible ones, weighted by its rarity or the square of it. Its node is often the current leader
    /// or lock holder.
    pub fn sample_latest(&self, is_eligible: fn(&Event) -> bool, rng: &mut Rng) -> Option<Event> {
        let events = || self.types.iter().filter_map(|record| record.latest).filter(is_eligible);
        let exponent = if rng.chance(60) { 2 } else { 1 };
        let weight = |event: &Event| event.rarity.pow(exponent);
        let mut ticket = rng.below(events().map(|event| weight(&event)).sum());
        events().find(|event| {
            let is_chosen = ticket < weight(event);
            ticket = ticket.saturating_sub(weight(event));
            is_chosen
        })
    }

    /// The kinds of message that a node has sent.
    pub fn sent_kinds(&self, node: NodeId) -> &[u8] {
        &self.nodes[usize::from(node.0)].sent_kinds
    }

    pub fn record_fault(&mut self, node: NodeId) {
        let condition = &mut self.nodes[usize::from(node.0)].condition;
        if *condition != Condition::Diverged {
            *condition = Condition::Faulty;
        }
        let latest = self.types.iter_mut().filter_map(|record| record.latest.as_mut());
        latest.filter(|event| event.is_milestone()).for_each(|event| event.occurrence = 0);
    }

    /// `None` stands for all nodes.
    pub fn record_recovery(&mut self, node: Option<NodeId>) {
        for (record, id) in self.nodes.iter_mut().zip(0..) {
            if record.condition == Condition::Faulty && node.is_none_or(|node| node.0 == id) {
                record.condition = Condition::Recovered;
            }
        }
    }
}
