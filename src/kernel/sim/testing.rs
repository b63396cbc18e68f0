//! A driver for the unit tests of protocols. It checks every invariant after every action and records typed events.
//!
//! Nodes are identified by their index in the roster, from 0. Invalid arguments panic.

use std::collections::BTreeMap;
use std::fmt::{self, Display, Formatter};

use text::Text;

use super::{
    Action, Completion, CrashKind, Expectation, Fault, NodeId, NoteArg, Observer, OperationId, PropertyResult,
    Protocol, Settings, Span, Time, TraceEntry, TraceEvent, World,
};

/// The recorded events and client history of a test run.
pub struct TestTrace<P: Protocol> {
    pub events: Vec<TestEvent<P>>,
    pub failed_assertions: Vec<&'static str>,
    pub history: Vec<(OperationId, HistoryEvent<P>)>,
    /// The number of messages sent, by name.
    pub sent: BTreeMap<&'static str, u64>,
}

#[derive(Debug)]
pub struct TestEvent<P: Protocol> {
    pub time: Time,
    pub node: u16,
    pub kind: TestEventKind<P>,
}

#[derive(Debug)]
pub enum TestEventKind<P: Protocol> {
    Milestone(&'static str),
    Note { template: &'static str, args: Vec<NoteArg> },
    Completed(Completion<P::Response>),
}

pub enum HistoryEvent<P: Protocol> {
    Invoked(P::Operation),
    Completed(Completion<P::Response>),
}

impl<P: Protocol> Observer<P> for TestTrace<P> {
    fn reads_notes(&self) -> bool {
        true
    }

    fn observe(&mut self, entry: TraceEntry<'_, P>) {
        let mut record = |kind| self.events.push(TestEvent { time: entry.time, node: entry.node.0, kind });
        match entry.event {
            TraceEvent::Milestone { milestone, .. } => record(TestEventKind::Milestone(milestone)),
            TraceEvent::Note { template, args, .. } => record(TestEventKind::Note { template, args: args.to_vec() }),
            TraceEvent::Invoked { operation, body } => {
                self.history.push((operation, HistoryEvent::Invoked(body.clone())));
            }
            TraceEvent::Completed { operation, completion } => {
                record(TestEventKind::Completed(completion.clone()));
                self.history.push((operation, HistoryEvent::Completed(completion.clone())));
            }
            TraceEvent::Sent { body, .. } => {
                *self.sent.entry(P::MESSAGES[usize::from(P::message_kind(body))]).or_default() += 1;
            }
            TraceEvent::AssertionFailed { reason } => self.failed_assertions.push(reason),
            _ => {}
        }
    }
}

/// The first violation of an invariant.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Violation {
    pub property: &'static str,
    pub time: Time,
    pub message: Text,
}

/// A world with its trace and its invariant violations.
pub struct TestRun<P: Protocol> {
    pub world: World<P>,
    pub trace: TestTrace<P>,
    pub violations: Vec<Violation>,
}

/// Driving the run.
impl<P: Protocol> TestRun<P> {
    /// Starts a run with the given `(name, value)` options and seeded bugs.
    pub fn new(seed: u64, options: &[(&str, &str)], bugs: &[&str]) -> TestRun<P> {
        let mut settings = Settings::with_options::<P>(options).expect("valid options");
        settings.seed = seed;
        for bug in P::SEEDED_BUGS.iter().filter(|bug| bugs.contains(&bug.name)) {
            settings.set_bug(bug, true);
        }
        let mut trace =
            TestTrace { events: Vec::new(), failed_assertions: Vec::new(), history: Vec::new(), sent: BTreeMap::new() };
        let world = World::new(&settings, &mut trace);
        TestRun { world, trace, violations: Vec::new() }
    }

    /// Applies an action, which may have no effect, and checks the invariants.
    pub fn apply(&mut self, action: Action<P>) {
        let _no_effect = self.world.apply(action, &mut self.trace);
        for property in P::PROPERTIES.iter().filter(|property| property.expectation == Expectation::Always) {
            if self.violations.iter().all(|violation| violation.property != property.name)
                && let PropertyResult::Violated { message, .. } = (property.check)(&self.world)
            {
                self.violations.push(Violation { property: property.name, time: self.world.now(), message });
            }
        }
    }

    /// Gives a node an input in the script syntax, such as `put x 1`.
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

    /// Cuts or heals every link between two groups, in both directions.
    pub fn set_partitioned(&mut self, one: &[u16], other: &[u16], is_cut: bool) {
        for (&a, &b) in one.iter().flat_map(|a| other.iter().map(move |b| (a, b))) {
            for (from, to) in [(NodeId(a), NodeId(b)), (NodeId(b), NodeId(a))] {
                self.fault(if is_cut { Fault::Cut { from, to } } else { Fault::Heal { from, to } });
            }
        }
    }

    /// Resumes and restarts all nodes, and heals slow disks, clock skew, cuts, delays and duplication.
    pub fn heal_all(&mut self) {
        let nodes: Vec<NodeId> = self.world.roster().ids().collect();
        for &node in &nodes {
            self.fault(Fault::Resume { node });
            self.fault(Fault::Restart { node });
            self.fault(Fault::SlowDisk { node, by: Span::ZERO });
            self.fault(Fault::SkewClock { node, ppm: 0 });
            for &to in nodes.iter().filter(|to| **to != node) {
                self.fault(Fault::Heal { from: node, to });
                self.fault(Fault::Delay { from: node, to, by: Span::ZERO });
                self.fault(Fault::Duplication { from: node, to, percent: 0 });
            }
        }
    }

    /// Runs the events that are due within `span`, and advances the clock by it.
    pub fn run_for(&mut self, span: Span) {
        let end = self.world.now() + span;
        while self.world.next_event_time().is_some_and(|next| next <= end) {
            let Some(action) = self.world.pop_event() else { break };
            self.apply(action);
        }
        self.world.advance_to(end);
    }
}

/// Queries and assertions. They cover the whole run so far.
impl<P: Protocol> TestRun<P> {
    /// Checks a property in the current state.
    pub fn check_property(&self, name: &str) -> PropertyResult {
        let property = P::PROPERTIES.iter().find(|property| property.name == name).expect(name);
        (property.check)(&self.world)
    }

    /// Returns how often any node reached a milestone.
    #[track_caller]
    pub fn milestone_count(&self, name: &str) -> usize {
        self.count_milestones(None, name)
    }

    #[track_caller]
    pub fn milestone_count_at(&self, node: u16, name: &str) -> usize {
        self.count_milestones(Some(node), name)
    }

    /// Returns the number of notes and reports with exactly this template.
    pub fn note_count(&self, template: &str) -> usize {
        self.count_notes(None, template)
    }

    pub fn note_count_at(&self, node: u16, template: &str) -> usize {
        self.count_notes(Some(node), template)
    }

    /// Returns the results of all operations, in order of completion.
    pub fn completions(&self) -> Vec<Completion<P::Response>> {
        self.completions_of(None).cloned().collect()
    }

    pub fn completions_at(&self, node: u16) -> Vec<Completion<P::Response>> {
        self.completions_of(Some(node)).cloned().collect()
    }

    /// Returns the responses of the successful operations, in order of completion.
    pub fn responses(&self) -> Vec<P::Response> {
        self.responses_of(None)
    }

    pub fn responses_at(&self, node: u16) -> Vec<P::Response> {
        self.responses_of(Some(node))
    }

    /// Asserts that no invariant was violated and no [`Context::expect`](crate::Context::expect) failed.
    #[track_caller]
    pub fn assert_invariants(&self) {
        let is_ok = self.violations.is_empty() && self.trace.failed_assertions.is_empty();
        assert!(is_ok, "{:?} {:?}\n{self}", self.violations, self.trace.failed_assertions);
    }

    #[track_caller]
    pub fn assert_milestone(&self, name: &str) {
        assert!(self.milestone_count(name) > 0, "`{name}` was not reached in\n{self}");
    }

    #[track_caller]
    pub fn assert_milestone_at(&self, node: u16, name: &str) {
        assert!(self.milestone_count_at(node, name) > 0, "node {node} did not reach `{name}` in\n{self}");
    }

    /// Asserts that one of a node's operations had this result.
    #[track_caller]
    pub fn assert_completed(&self, node: u16, expected: Completion<P::Response>) {
        let is_found = self.completions_of(Some(node)).any(|completion| *completion == expected);
        assert!(is_found, "no operation of node {node} completed with {expected:?} in\n{self}");
    }

    fn events_of(&self, node: Option<u16>) -> impl Iterator<Item = &TestEventKind<P>> {
        let events = self.trace.events.iter();
        events.filter(move |event| node.is_none_or(|node| node == event.node)).map(|event| &event.kind)
    }

    /// Panics on an unknown name, so that a typo cannot pass as a count of zero.
    #[track_caller]
    fn count_milestones(&self, node: Option<u16>, name: &str) -> usize {
        let is_match = |kind: &&TestEventKind<P>| matches!(kind, TestEventKind::Milestone(reached) if *reached == name);
        let count = self.events_of(node).filter(is_match).count();
        assert!(count > 0 || P::MILESTONES.iter().any(|known| known.name == name), "unknown milestone `{name}`");
        count
    }

    fn count_notes(&self, node: Option<u16>, expected: &str) -> usize {
        let events = self.events_of(node);
        events.filter(|kind| matches!(kind, TestEventKind::Note { template, .. } if *template == expected)).count()
    }

    fn completions_of(&self, node: Option<u16>) -> impl Iterator<Item = &Completion<P::Response>> {
        self.events_of(node).filter_map(|kind| match kind {
            TestEventKind::Completed(completion) => Some(completion),
            _ => None,
        })
    }

    fn responses_of(&self, node: Option<u16>) -> Vec<P::Response> {
        let responses = self.completions_of(node).filter_map(|completion| match completion {
            Completion::Ok(response) => Some(response.clone()),
            Completion::Failed(_) | Completion::Indeterminate(_) => None,
        });
        responses.collect()
    }
}

/// The seed and the recorded events, for assertion messages.
impl<P: Protocol> Display for TestRun<P> {
    fn fmt(&self, f: &mut Formatter<'_>) -> fmt::Result {
        write!(f, "seed {}:", self.world.network_config().seed)?;
        self.trace.events.iter().try_for_each(|TestEvent { time, node, kind }| write!(f, "\n{time} #{node} {kind:?}"))
    }
}
