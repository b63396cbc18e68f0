//! One thread of the model checker: it takes nodes from a wave, checks the invariants and expands the nodes.

use std::collections::BTreeMap;
use std::collections::btree_map::Entry;

use describe::Describe;
use sim::fingerprint::hash_of;
use sim::{
    Action, ConnectionState, CrashKind, Expectation, Fault, Health, NodeId, NodeKind, PropertyResult, QueuedEvent,
    World,
};

use super::frontier::{NodeQueue, SearchNode, Wave, state_key};
use super::pieces::{Pieces, ScratchWorld, State};
use super::steps::{Stepper, Transition, TransitionKind};
use super::tables::FastMap;
use super::{BudgetUsed, MAX_CLIENTS, ModelChecker};

pub struct Worker<'a, P: Describe> {
    pub checker: &'a ModelChecker<'a, P>,
    pub start: World<P>,
    pub pieces: Pieces<'a, P>,
    pub stepper: Stepper<'a>,
    /// Holds the state being expanded. `next_scratch` holds its successors, to compute their projections.
    pub scratch: ScratchWorld<P>,
    next_scratch: ScratchWorld<P>,
    /// A buffer for the current node, kept between waves.
    node: Option<SearchNode>,
    /// Successors at the wave's own depth, reached by steps that leave the projection unchanged.
    pub same_depth: NodeQueue,
    pub next_depth: NodeQueue,
    pub stats: WaveStats,
    pub projections: FastMap<u64, ()>,
}

/// One thread's results for a wave.
#[derive(Default)]
pub struct WaveStats {
    pub states: u64,
    pub transitions: u64,
    /// Whether the depth limit prevented an expansion.
    pub is_truncated: bool,
    /// The smallest site per property index. The index after the last property stands for assertion failures.
    pub violated: BTreeMap<usize, ViolationSite>,
}

/// The key of a violating state. For an assertion failure, `failing_step` has the successor's key and the message.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct ViolationSite {
    pub state: u64,
    pub failing_step: Option<(u64, &'static str)>,
}

impl WaveStats {
    pub fn record_violation(&mut self, property: usize, violation: ViolationSite) {
        match self.violated.entry(property) {
            Entry::Vacant(new) => {
                new.insert(violation);
            }
            Entry::Occupied(mut known) => {
                *known.get_mut() = violation.min(*known.get());
            }
        }
    }
}

impl<'a, P: Describe> Worker<'a, P> {
    pub fn new(checker: &'a ModelChecker<'a, P>, is_single_threaded: bool) -> Self {
        // Each thread builds its own world, because shared reference counts would cause contention.
        let start = super::start::<P>(checker.settings);
        let pieces = Pieces::new(&checker.interner);
        let state = pieces.intern_world(&start);
        Worker {
            checker,
            stepper: Stepper::new(checker.settings.is("delivery", "set"), &checker.memo, is_single_threaded),
            scratch: ScratchWorld::new(&start, &state),
            next_scratch: ScratchWorld::new(&start, &state),
            node: None,
            same_depth: NodeQueue::default(),
            next_depth: NodeQueue::default(),
            stats: WaveStats::default(),
            projections: FastMap::default(),
            start,
            pieces,
        }
    }

    pub fn initial_node(&self) -> SearchNode {
        let projection = self.checker.project.map_or(0, |project| project(&self.start));
        SearchNode::new(self.pieces.intern_world(&self.start), projection)
    }

    /// Expands batches until the wave is empty, and calls `report_progress` after each.
    pub fn expand_wave(&mut self, wave: &Wave, report_progress: &mut dyn FnMut()) {
        let mut node = self.node.take().unwrap_or_else(|| self.initial_node());
        while let Some(batch) = wave.take() {
            for index in 0..batch.len() {
                batch.read(index, &mut node);
                self.visit(&node, wave);
            }
            wave.finish(batch.len() as u64);
            report_progress();
        }
        self.node = Some(node);
    }

    fn visit(&mut self, node: &SearchNode, wave: &Wave) {
        if wave.has_superseded && !self.checker.visited.try_take(node, wave) {
            return;
        }
        if self.checker.project.is_some() {
            self.projections.insert(node.projection, ());
        }
        self.stats.states += 1;
        self.scratch.load(&node.state, &self.pieces);
        // Do not search beyond a violation, unless a seeded bug's target property may still follow.
        if self.check_invariants(node) && self.checker.target_properties.is_empty() {
            return;
        }
        if wave.depth >= self.checker.limits.depth {
            self.stats.is_truncated = true;
        } else if wave.last_key != Some(node.key) {
            self.expand(node, wave);
        }
    }

    /// Returns true if an invariant is violated.
    fn check_invariants(&mut self, node: &SearchNode) -> bool {
        let mut is_violated = false;
        for (index, property) in P::PROPERTIES.iter().enumerate() {
            if property.expectation == Expectation::Always
                && let PropertyResult::Violated { .. } = (property.check)(&self.scratch.world)
            {
                is_violated = true;
                self.stats.record_violation(index, ViolationSite { state: node.key, failing_step: None });
            }
        }
        is_violated
    }

    fn expand(&mut self, node: &SearchNode, wave: &Wave) {
        let mut after = node.state.clone();
        for (transition, used) in self.transitions(&node.state, &node.used) {
            let from = (&node.state, &self.scratch);
            let step = self.stepper.successor(from, &transition, &mut self.pieces, &mut after);
            if self.checker.limits.verify_steps {
                self.verify(&node.state, &transition, step.map(|_| &after));
            }
            let Some(assertion_failure) = step else { continue };
            self.stats.transitions += 1;
            let key = state_key(&after, &used);
            if let Some(reason) = assertion_failure {
                self.stats.record_violation(
                    P::PROPERTIES.len(),
                    ViolationSite { state: node.key, failing_step: Some((key, reason)) },
                );
            }
            let mut projection = node.projection;
            let placement = self.checker.visited.visit((key, &after), node.key, wave, || {
                let Some(project) = self.checker.project else { return true };
                self.next_scratch.load(&after, &self.pieces);
                projection = project(&self.next_scratch.world);
                // A step that leaves the projection unchanged adds no depth, so it is expanded first.
                projection != node.projection
            });
            if let Some(placement) = placement {
                self.queue_for(placement.is_next_depth).push(&after, used, key, projection);
                placement
                    .supersedes
                    .into_iter()
                    .for_each(|was_next_depth| self.queue_for(was_next_depth).has_superseded = true);
            }
        }
        if self.checker.limits.verify_steps {
            assert_eq!(self.scratch.world.fingerprint(), node.state.fingerprint);
        }
    }

    fn queue_for(&mut self, is_next_depth: bool) -> &mut NodeQueue {
        if is_next_depth { &mut self.next_depth } else { &mut self.same_depth }
    }

    /// All enabled transitions in a fixed order, each with the budget used after it. `scratch` must hold `state`.
    pub fn transitions(&self, state: &State, used: &BudgetUsed) -> Vec<(Transition<P>, BudgetUsed)> {
        let mut transitions = Vec::with_capacity(32);
        let nodes = self.checker.start.roster().len();
        for node in 0..nodes {
            let at = NodeId(node as u16);
            for (index, (event, action)) in self.pieces.local_actions(state, node).iter().enumerate() {
                let mut used = *used;
                if matches!(action, Action::Queued(QueuedEvent::Fire { timer, .. }) if !P::is_step(timer)) {
                    if used.timers >= self.checker.limits.timers {
                        continue;
                    }
                    used.timers += 1;
                }
                transitions.push((Transition { node: at, event: *event, kind: TransitionKind::Local(index) }, used));
            }
            let packets = self.pieces.packets(state, node).iter().map(|packet| {
                let kind = TransitionKind::Packet { from: at, packet: *packet };
                (Transition { node: packet.to, event: packet.event, kind }, *used)
            });
            transitions.extend(packets);
        }
        for (index, client) in self.checker.start.roster().of_kind(NodeKind::Client).take(MAX_CLIENTS).enumerate() {
            let offer = self.checker.client_inputs[index].get(usize::from(used.operations[index]));
            if let (Some((event, input)), true) = (offer, self.scratch.world.node(client).is_some()) {
                let mut used = *used;
                used.operations[index] += 1;
                let kind = TransitionKind::Other(Action::Input { node: client, input: input.clone() });
                transitions.push((Transition { node: client, event: *event, kind }, used));
            }
        }
        for &(node, crash, restart) in &self.checker.crashes {
            let other = |event: u32, fault: Fault| Transition {
                node,
                event,
                kind: TransitionKind::Other(Action::Fault(fault)),
            };
            if self.scratch.world.host(node).health != Health::Up {
                transitions.push((other(restart, Fault::Restart { node }), *used));
                continue;
            }
            if used.crashes < self.checker.limits.crashes {
                let used = BudgetUsed { crashes: used.crashes + 1, ..*used };
                transitions.push((other(crash, Fault::Crash { node, kind: CrashKind::Process }), used));
            }
            if used.operator_commands < self.checker.limits.operator_commands {
                let used = BudgetUsed { operator_commands: used.operator_commands + 1, ..*used };
                for operator_action in P::node_actions(&self.scratch.world, node)
                    .into_iter()
                    .filter(|operator_action| operator_action.disabled_reason.is_none())
                {
                    if let Ok(input) = P::parse_input(&operator_action.input) {
                        let action = Action::Input { node, input };
                        let event = self.pieces.event_id(hash_of(&action));
                        transitions.push((Transition { node, event, kind: TransitionKind::Other(action) }, used));
                    }
                }
            }
        }
        if used.resets < self.checker.limits.resets {
            let used = BudgetUsed { resets: used.resets + 1, ..*used };
            for &(a, b, event) in &self.checker.resets {
                // Require both ends to change, so that the step is never memoized as local to one node.
                let mut channels = self.scratch.world.network().channels(a, b);
                if channels.any(|(_, here, there)| here != ConnectionState::Closed && there != ConnectionState::Closed)
                {
                    let kind = TransitionKind::Other(Action::Fault(Fault::Reset { a, b }));
                    transitions.push((Transition { node: a, event, kind }, used));
                }
            }
        }
        transitions
    }

    /// Asserts that a memoized step equals the kernel's result.
    fn verify(&mut self, before: &State, transition: &Transition<P>, after: Option<&State>) {
        let mut world = self.scratch.world.clone();
        let action = transition.action(before, &self.pieces);
        if let (Action::Queued(QueuedEvent::Arrive(packet_id)), None) = (&action, after) {
            assert!(world.would_ignore(*packet_id), "{action:?}");
        } else if let Some(after) = after {
            world.apply(action.clone(), &mut ()).expect("the transition is enabled");
            assert!(self.pieces.intern_world(&world) == *after, "{action:?}");
        } else {
            assert!(world.apply(action.clone(), &mut ()).is_err(), "{action:?}");
        }
    }
}
