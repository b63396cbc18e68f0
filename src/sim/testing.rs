//! A driver for the unit tests of protocols. It checks every invariant after every action.

use std::collections::BTreeMap;
use std::fmt::{self, Display, Formatter};

use super::rng::Rng;
use super::{
    Action, Completion, CrashKind, Expectation, Fault, NETWORK_OPTIONS, NodeId, Observer, OperationId, PropertyResult,
    Protocol, Settings, Span, TraceEntry, TraceEvent, World,
};

/// The recorded events and client history of a test run.
pub struct TestTrace<P: Protocol> {
    pub lines: Vec<String>,
    pub failed_assertions: Vec<&'static str>,
    pub history: Vec<(OperationId, HistoryEvent<P>)>,
    /// How many messages of each kind were sent.
    pub sent: BTreeMap<&'static str, u64>,
}

pub enum HistoryEvent<P: Protocol> {
    Invoked(P::Operation),
    Completed(Completion<P::Response>),
}

impl<P: Protocol> Observer<P> for TestTrace<P> {
    const READS_NOTES: bool = true;
    fn observe(&mut self, entry: TraceEntry<'_, P>) {
        let id = entry.node.0;
        match entry.event {
            TraceEvent::Milestone { milestone, .. } => self.lines.push(format!("#{id} {milestone}")),
            TraceEvent::Invoked { operation, body } => {
                self.history.push((operation, HistoryEvent::Invoked(body.clone())))
            }
            TraceEvent::Completed { operation, completion } => {
                self.lines.push(format!("#{id} {completion:?}"));
                self.history.push((operation, HistoryEvent::Completed(completion.clone())));
            }
            TraceEvent::Note { template, args, .. } => self.lines.push(format!("#{id} note {template} {args:?}")),
            TraceEvent::Sent { body, .. } => {
                *self.sent.entry(P::MESSAGES[usize::from(P::message_kind(body))]).or_default() += 1
            }
            TraceEvent::AssertionFailed { reason } => self.failed_assertions.push(reason),
            _ => {}
        }
    }
}

/// A world with its trace and its invariant violations.
pub struct TestRun<P: Protocol> {
    seed: u64,
    pub world: World<P>,
    pub trace: TestTrace<P>,
    /// The first violation of each invariant.
    pub violations: Vec<(&'static str, String)>,
}

impl<P: Protocol> TestRun<P> {
    /// Starts a run with the given `(name, value)` options and seeded bugs.
    pub fn new(seed: u64, options: &[(&str, &str)], bugs: &[&str]) -> TestRun<P> {
        let mut settings = Settings::defaults(P::options());
        settings.seed = seed;
        for (name, value) in options {
            let spec = P::options().iter().chain(NETWORK_OPTIONS).find(|spec| spec.name == *name);
            settings.set(spec.expect(name), value).expect(value);
        }
        for bug in P::seeded_bugs().iter().filter(|bug| bugs.contains(&bug.name)) {
            settings.set_bug(bug, true);
        }
        let mut trace =
            TestTrace { lines: Vec::new(), failed_assertions: Vec::new(), history: Vec::new(), sent: BTreeMap::new() };
        let world = World::new(&settings, &mut trace);
        TestRun { seed, world, trace, violations: Vec::new() }
    }

    pub fn apply(&mut self, action: Action<P>) {
        let _ = self.world.apply(action, &mut self.trace);
        for check_property in P::properties() {
            let known = self.violations.iter().any(|(name, _)| *name == check_property.name);
            if check_property.expectation != Expectation::Always || known {
                continue;
            }
            if let PropertyResult::Violated { message, .. } = (check_property.check)(&self.world) {
                self.violations.push((check_property.name, format!("{} {message}", self.world.now().0)));
            }
        }
    }

    pub fn input(&mut self, node: u16, input: &str) {
        let input = P::parse_input(input).expect(input);
        self.apply(Action::Input { node: NodeId(node), input });
    }

    pub fn fault(&mut self, fault: Fault) {
        self.apply(Action::Fault(fault));
    }

    pub fn crash(&mut self, node: u16, kind: CrashKind) {
        self.fault(Fault::Crash { node: NodeId(node), kind });
    }

    pub fn restart(&mut self, node: u16) {
        self.fault(Fault::Restart { node: NodeId(node) });
    }

    /// Injects or heals a random fault on one of the first `nodes` nodes.
    pub fn disturb(&mut self, rng: &mut Rng, nodes: u64) {
        let mut one = || NodeId(rng.below(nodes) as u16);
        let (node, from, to) = (one(), one(), one());
        match rng.below(12) {
            0 | 1 => self.fault(Fault::Crash { node, kind: CrashKind::PowerLoss }),
            2..=5 => self.fault(Fault::Restart { node }),
            6 => self.fault(Fault::Pause { node }),
            7 | 8 => self.fault(Fault::Resume { node }),
            9 if from != to => self.fault(Fault::Cut { from, to }),
            10 if from != to => self.fault(Fault::Heal { from, to }),
            _ => self.fault(Fault::SlowDisk { node, by: Span::millis(rng.below(300)) }),
        }
    }

    /// Cuts or heals every link between two groups, in both directions.
    pub fn set_partitioned(&mut self, one: &[u16], other: &[u16], cut: bool) {
        for (&a, &b) in one.iter().flat_map(|a| other.iter().map(move |b| (a, b))) {
            for (from, to) in [(NodeId(a), NodeId(b)), (NodeId(b), NodeId(a))] {
                self.fault(if cut { Fault::Cut { from, to } } else { Fault::Heal { from, to } });
            }
        }
    }

    /// Resumes and restarts all nodes, and heals slow disks, clock skew, cuts, delays and duplication.
    pub fn heal_all(&mut self) {
        let everyone: Vec<NodeId> = self.world.roster().ids().collect();
        for &node in &everyone {
            self.fault(Fault::Resume { node });
            self.fault(Fault::Restart { node });
            self.fault(Fault::SlowDisk { node, by: Span::ZERO });
            self.fault(Fault::SkewClock { node, ppm: 0 });
            for &to in everyone.iter().filter(|to| **to != node) {
                self.fault(Fault::Heal { from: node, to });
                self.fault(Fault::Delay { from: node, to, by: Span::ZERO });
                self.fault(Fault::Duplication { from: node, to, percent: 0 });
            }
        }
    }

    pub fn run_for(&mut self, span: Span) {
        let end = self.world.now() + span;
        while self.world.next_event_time().is_some_and(|next| next <= end) {
            let Some(action) = self.world.pop_event() else { break };
            self.apply(action);
        }
        self.world.advance_to(end);
    }

    pub fn count(&self, set_partitioned: &str) -> usize {
        self.trace.lines.iter().filter(|line| line.contains(set_partitioned)).count()
    }

    pub fn check_property(&self, name: &str) -> PropertyResult {
        let check_property = P::properties().iter().find(|check_property| check_property.name == name).expect(name);
        (check_property.check)(&self.world)
    }

    #[track_caller]
    pub fn assert_invariants(&self) {
        let is_ok = self.violations.is_empty() && self.trace.failed_assertions.is_empty();
        assert!(is_ok, "{:?} {:?}\n{self}", self.violations, self.trace.failed_assertions);
    }

    #[track_caller]
    pub fn saw(&self, set_partitioned: &str) {
        assert!(self.count(set_partitioned) > 0, "never saw `{set_partitioned}` in\n{self}");
    }
}

/// The trace, for assertion messages.
impl<P: Protocol> Display for TestRun<P> {
    fn fmt(&self, f: &mut Formatter<'_>) -> fmt::Result {
        write!(f, "seed {}:\n{}", self.seed, self.trace.lines.join("\n"))
    }
}
