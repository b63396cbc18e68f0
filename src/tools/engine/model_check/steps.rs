//! Memoized state transitions.
//!
//! A node's step is determined by its host, its outgoing links and the event. It is therefore computed once by
//! [`World::apply`], and reused in every state with the same three.
//!
//! A step is memoized only if no other host changed, no other node's links changed (except that a packet's sender loses
//! that packet), and no connection was attempted, since an attempt reads the peer's state. Apart from these, a step
//! reads only link cuts and power losses, which the search never injects. The effect on the ghost state is memoized per
//! ghost state.

use describe::Describe;
use sim::fingerprint::hash_of;
use sim::{Action, ConnectionState, NodeId, Observer, PacketId, QueuedEvent, TraceEntry, TraceEvent, World};

use super::pieces::{Packet, Pieces, ScratchWorld, State};
use super::tables::{AppendOnlyVec, FastMap, LocalCache, ShardedMap};

/// An event that is enabled in a state.
pub struct Transition<P: Describe> {
    pub node: NodeId,
    pub event: u32,
    pub kind: TransitionKind<P>,
}

pub enum TransitionKind<P: Describe> {
    /// An index into the node's local actions.
    Local(usize),
    Packet {
        from: NodeId,
        packet: Packet,
    },
    Other(Action<P>),
}

/// The ids of a node's pieces after a step.
#[derive(Clone, Copy)]
struct StepResult {
    host: u32,
    outgoing: u32,
    assertion_failure: AssertionFailure,
}

/// The message of a protocol assertion that failed during a step.
pub type AssertionFailure = Option<&'static str>;

struct AssertionObserver(AssertionFailure);

impl<P: Describe> Observer<P> for AssertionObserver {
    fn reads_notes(&self) -> bool {
        false
    }

    fn observe(&mut self, entry: TraceEntry<'_, P>) {
        if let TraceEvent::AssertionFailed { reason } = entry.event {
            self.0.get_or_insert(reason);
        }
    }
}

/// The memo tables that all threads share.
#[derive(Default)]
pub struct StepMemo {
    outcomes: AppendOnlyVec<StepResult>,
    /// (host, outgoing links, event) to the index of the result.
    known: ShardedMap<(u32, u32, u32), u32>,
    /// (ghost state, index of the result) to the next ghost state.
    next_ghosts: ShardedMap<(u32, u32), u32>,
    /// (sender's outgoing links, receiver, packet number) to the sender's links without that packet.
    after_delivery: ShardedMap<(u32, u16, u32), u32>,
}

/// One thread's access to the memo tables.
pub struct Stepper<'a> {
    /// With `delivery=set`, a delivered message stays in the network and can be delivered again.
    redelivers: bool,
    /// One bit per (host, event), set if the event is a message that the receiver handles without any change.
    ignored: Vec<Vec<u64>>,
    outcomes: &'a AppendOnlyVec<StepResult>,
    known: LocalCache<'a, (u32, u32, u32)>,
    next_ghosts: LocalCache<'a, (u32, u32)>,
    after_delivery: LocalCache<'a, (u32, u16, u32)>,
    /// (event, sender's outgoing links) to the event id for a delivery that also reads the sender's state.
    sender_dependent: FastMap<(u32, u32), u32>,
}

impl<'a> Stepper<'a> {
    pub fn new(redelivers: bool, memo: &'a StepMemo, is_single_threaded: bool) -> Self {
        Stepper {
            redelivers,
            ignored: Vec::new(),
            outcomes: &memo.outcomes,
            known: LocalCache::new(&memo.known, is_single_threaded),
            next_ghosts: LocalCache::new(&memo.next_ghosts, is_single_threaded),
            after_delivery: LocalCache::new(&memo.after_delivery, is_single_threaded),
            sender_dependent: FastMap::default(),
        }
    }

    /// Whether a redeliverable message is known to change nothing, so that it is not a transition.
    fn is_ignored(&self, host: u32, event_id: u32) -> bool {
        let words = self.ignored.get(host as usize);
        words.and_then(|words| words.get(event_id as usize / 64)).is_some_and(|word| word >> (event_id % 64) & 1 == 1)
    }

    fn ignore(&mut self, host: u32, event_id: u32) {
        let (host, word) = (host as usize, event_id as usize / 64);
        self.ignored.resize_with(self.ignored.len().max(host + 1), Vec::new);
        let words = &mut self.ignored[host];
        words.resize(words.len().max(word + 1), 0);
        words[word] |= 1 << (event_id % 64);
    }

    /// The event id for memoization. It includes the sender's links if the delivery depends on them.
    fn event_id<P: Describe>(&mut self, state: &State, transition: &Transition<P>, pieces: &Pieces<'_, P>) -> u32 {
        let TransitionKind::Packet { from, packet } = &transition.kind else { return transition.event };
        let Some((channel, incarnation)) = packet.ready.required_connection else { return transition.event };
        if pieces.end(state, usize::from(packet.to.0), *from, channel) == ConnectionState::Open(incarnation) {
            return transition.event;
        }
        let key = (transition.event, state.outgoing(usize::from(from.0)));
        *self.sender_dependent.entry(key).or_insert_with(|| pieces.event_id(hash_of(&("looking back", key))))
    }

    /// Writes the successor state to `after` and returns any assertion failure, or returns `None` if the event is not a
    /// transition. `scratch` must hold the state `before`.
    pub fn successor<P: Describe>(
        &mut self,
        (before, scratch): (&State, &ScratchWorld<P>),
        transition: &Transition<P>,
        pieces: &mut Pieces<'_, P>,
        after: &mut State,
    ) -> Option<AssertionFailure> {
        let node = usize::from(transition.node.0);
        let event_id = self.event_id(before, transition, pieces);
        if self.is_ignored(before.host(node), event_id) {
            return None;
        }
        let key = (before.host(node), before.outgoing(node), event_id);
        let known = self.known.get(key);
        if let Some(known) = known {
            let outcome = *self.outcomes.get(known);
            let sender = match &transition.kind {
                TransitionKind::Packet { from, packet } => {
                    let from = usize::from(from.0);
                    let after_delivery =
                        self.after_delivery.get((before.outgoing(from), packet.to.0, packet.ready.number));
                    after_delivery.map(|after_delivery| Some((from, after_delivery)))
                }
                TransitionKind::Local(_) | TransitionKind::Other(_) => Some(None),
            };
            if let (Some(ghost), Some(sender)) = (self.next_ghosts.get((before.ghost(), known)), sender) {
                after.copy(before);
                after.set_host(node, outcome.host);
                after.set_outgoing(node, outcome.outgoing);
                after.set_ghost(ghost);
                if let Some((from, after_delivery)) = sender {
                    after.set_outgoing(from, after_delivery);
                }
                pieces.update_fingerprint(before, after);
                return Some(outcome.assertion_failure);
            }
        }
        self.execute_and_memoize((before, scratch), transition, (key, known), pieces, after)
    }

    /// Applies the transition to a copy of the world, and memoizes the result if the step was local.
    fn execute_and_memoize<P: Describe>(
        &mut self,
        (before, scratch): (&State, &ScratchWorld<P>),
        transition: &Transition<P>,
        (key, known): ((u32, u32, u32), Option<u32>),
        pieces: &mut Pieces<'_, P>,
        after: &mut State,
    ) -> Option<AssertionFailure> {
        let action = transition.action(before, pieces);
        if let (Action::Queued(QueuedEvent::Arrive(packet_id)), None) = (&action, known)
            && self.redelivers
            && scratch.world.would_ignore(*packet_id)
        {
            self.ignore(key.0, key.2);
            return None;
        }
        let (mut world, mut observer) = (scratch.world.clone(), AssertionObserver(None));
        world.apply(action, &mut observer).ok()?;
        world.share();
        let node = usize::from(transition.node.0);
        let known_pieces = known.map(|known| self.outcomes.get(known));
        let known_pieces = known_pieces.map(|outcome| (transition.node, outcome.host, outcome.outgoing));
        pieces.intern_successor(&world, (&scratch.world, before), known_pieces, after);
        if is_local(transition, &scratch.world, &world) {
            let outcome = known.unwrap_or_else(|| {
                let (host, outgoing) = (after.host(node), after.outgoing(node));
                self.known.get_or_insert_with(key, || {
                    self.outcomes.push(StepResult { host, outgoing, assertion_failure: observer.0 })
                })
            });
            self.next_ghosts.get_or_insert_with((before.ghost(), outcome), || after.ghost());
            if let TransitionKind::Packet { from, packet } = &transition.kind {
                let from = usize::from(from.0);
                let key = (before.outgoing(from), packet.to.0, packet.ready.number);
                self.after_delivery.get_or_insert_with(key, || after.outgoing(from));
            }
        }
        Some(observer.0)
    }
}

/// Whether a step read and changed only its own node and the packet that it consumed.
fn is_local<P: Describe>(transition: &Transition<P>, before: &World<P>, after: &World<P>) -> bool {
    let sender = match &transition.kind {
        TransitionKind::Packet { from, .. } => Some(*from),
        TransitionKind::Local(_) | TransitionKind::Other(_) => None,
    };
    before.connect_attempts() == after.connect_attempts()
        && before.roster().ids().filter(|id| *id != transition.node).all(|id| {
            before.shared_host(id).ptr_eq(after.shared_host(id))
                && (sender == Some(id) || before.outgoing(id).ptr_eq(&after.outgoing(id)))
        })
}

impl<P: Describe> Transition<P> {
    pub fn action(&self, state: &State, pieces: &Pieces<'_, P>) -> Action<P> {
        match &self.kind {
            TransitionKind::Local(index) => pieces.local_actions(state, usize::from(self.node.0))[*index].1.clone(),
            TransitionKind::Packet { from, packet } => {
                let packet_id = PacketId { from: *from, to: packet.to, number: packet.ready.number };
                Action::Queued(QueuedEvent::Arrive(packet_id))
            }
            TransitionKind::Other(action) => action.clone(),
        }
    }

    /// The equivalent action in a world that reached this state by another path, where packet numbers may differ.
    pub fn action_in(&self, world: &World<P>, state: &State, pieces: &Pieces<'_, P>) -> Option<Action<P>> {
        let TransitionKind::Packet { from, packet } = &self.kind else { return Some(self.action(state, pieces)) };
        let ready = world.outgoing(*from).deliverable(packet.to, world.network_config());
        let same = ready.iter().find(|ready| ready.content_hash == packet.ready.content_hash)?;
        Some(Action::Queued(QueuedEvent::Arrive(PacketId { from: *from, to: packet.to, number: same.number })))
    }
}
