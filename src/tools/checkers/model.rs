//! The [`Model`] trait, and the interning of its states and operations that lets one search serve all models.

use std::collections::HashMap;
#[cfg(test)]
use std::collections::HashSet;
use std::hash::{BuildHasherDefault, Hash};
use std::rc::Rc;

use sim::fingerprint::StableHasher;

use super::history::EventNumber;

/// A hash map that is never iterated, so its order cannot affect a result.
pub(super) type LookupMap<K, V> = HashMap<K, V, BuildHasherDefault<StableHasher>>;

/// A sequential specification. The methods with defaults are optimizations.
pub trait Model {
    /// An operation's input and, if known, its output.
    type Op: Clone + Eq + Hash;
    type State: Clone + Eq + Hash;

    fn initial(&self) -> Self::State;

    /// Returns the state after `op`, or `None` if `op` cannot have its output in `state`.
    fn step(&self, state: &Self::State, op: &Self::Op) -> Option<Self::State>;

    /// Whether `op`, if it leaves one state unchanged, leaves every later state in which it is valid unchanged too.
    fn is_read_only(&self, op: &Self::Op) -> bool;

    /// Whether `op` is valid in every state and always leads to the same state.
    fn is_blind_write(&self, _op: &Self::Op) -> bool {
        false
    }

    /// Returns the only state in which `op` is valid, if there is exactly one.
    fn required_state(&self, _op: &Self::Op) -> Option<Self::State> {
        None
    }

    /// Whether repeating `op` reaches only few states, so that the relaxed search may repeat it without limit.
    fn converges(&self, _op: &Self::Op) -> bool {
        true
    }

    /// Orders the moves of the search: smaller values are tried first.
    fn priority(&self, _op: &Self::Op) -> u64 {
        0
    }

    /// Estimates how many other operations must be applied to `state` before `op` is valid.
    fn estimate_distance(&self, _state: &Self::State, _op: &Self::Op) -> u32 {
        0
    }

    /// Tries to decide a partition with a model-specific algorithm. Returns `None` if it cannot.
    fn deduce(&self, _timed_ops: &[TimedOp<Self::Op>], _keep_going: &mut dyn FnMut() -> bool) -> Option<Deduction> {
        None
    }

    /// Returns the approximate memory of a state in 64-bit words, without data shared with its predecessors.
    fn size_in_words(&self, _state: &Self::State) -> usize {
        8
    }
}

/// The result of [`Model::deduce`].
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Deduction {
    /// A linearization.
    Order(Vec<u32>),
    /// The failing operation and the return that ends an invalid prefix. If that prefix is known to be the shortest, also
    /// an order of the operations before it.
    Violation(u32, EventNumber, Option<Vec<u32>>),
}

/// A model's operation with its real-time interval.
#[derive(Clone, Debug)]
pub struct TimedOp<Op> {
    /// Its index in the history.
    pub operation: u32,
    /// The number of its process, for sequential consistency.
    pub session: u32,
    pub op: Op,
    pub call: EventNumber,
    /// The return. `None` if the operation is indeterminate: it may take effect at any time after its call, or never.
    pub ret: Option<EventNumber>,
}

/// The input of a search: a model, and the operations in partitions that can be checked independently.
pub struct CheckCase<M: Model> {
    pub model: M,
    pub partitions: Vec<Vec<TimedOp<M::Op>>>,
}

pub(super) type StateId = u32;
pub(super) type OpId = u32;
const IMPOSSIBLE: StateId = StateId::MAX;

/// A [`CheckCase`] with its model type erased, so that the searches are compiled only once.
pub trait InternedCase {
    fn partition_count(&self) -> usize;

    /// Returns the operations of one partition, or of all for `None`, and their transition table.
    fn intern(&self, partition: Option<usize>) -> (Vec<TimedOp<OpId>>, TransitionTable<'_>);

    /// See [`Model::deduce`].
    fn deduce(&self, partition: usize, keep_going: &mut dyn FnMut() -> bool) -> Option<Deduction>;
}

impl<M: Model> InternedCase for CheckCase<M> {
    fn partition_count(&self) -> usize {
        self.partitions.len()
    }

    fn intern(&self, partition: Option<usize>) -> (Vec<TimedOp<OpId>>, TransitionTable<'_>) {
        let mut interner = StateInterner {
            model: &self.model,
            states: Vec::new(),
            ids: LookupMap::default(),
            ops: Vec::new(),
            size_in_words: 0,
        };
        interner.intern_state(self.model.initial());
        let mut ids: LookupMap<&M::Op, OpId> = LookupMap::default();
        let mut traits = Vec::new();
        let partitions = partition.map_or(&self.partitions[..], |partition| &self.partitions[partition..=partition]);
        let timed_ops = partitions.iter().flatten().map(|timed_op| {
            let id = *ids.entry(&timed_op.op).or_insert_with(|| {
                interner.ops.push(timed_op.op.clone());
                let required_state = self.model.required_state(&timed_op.op).map(|state| interner.intern_state(state));
                traits.push(OpTraits {
                    is_read_only: self.model.is_read_only(&timed_op.op),
                    is_blind_write: self.model.is_blind_write(&timed_op.op),
                    required_state,
                    converges: self.model.converges(&timed_op.op),
                    priority: self.model.priority(&timed_op.op),
                });
                interner.ops.len() as OpId - 1
            });
            TimedOp {
                operation: timed_op.operation,
                session: timed_op.session,
                op: id,
                call: timed_op.call,
                ret: timed_op.ret,
            }
        });
        let timed_ops = timed_ops.collect();
        (timed_ops, TransitionTable { traits, transitions: LookupMap::default(), interner: Box::new(interner) })
    }

    fn deduce(&self, partition: usize, keep_going: &mut dyn FnMut() -> bool) -> Option<Deduction> {
        self.model.deduce(&self.partitions[partition], keep_going)
    }
}

/// The cached results of the [`Model`] methods of the same names, for one operation.
#[derive(Clone, Copy, Debug)]
pub struct OpTraits {
    pub is_read_only: bool,
    pub is_blind_write: bool,
    pub required_state: Option<StateId>,
    pub converges: bool,
    pub priority: u64,
}

/// A memoized transition function over interned states and operations.
pub struct TransitionTable<'m> {
    traits: Vec<OpTraits>,
    transitions: LookupMap<u64, StateId>,
    /// Computes the transitions that are not cached yet.
    interner: Box<dyn StateSpace + 'm>,
}

trait StateSpace {
    fn size_in_words(&self) -> usize;

    fn step(&mut self, state: StateId, op: OpId) -> StateId;

    fn estimate_distance(&self, state: StateId, op: OpId) -> u32;
}

impl TransitionTable<'_> {
    /// The initial state.
    pub const START: StateId = 0;

    /// Returns the number of distinct operations.
    pub fn op_count(&self) -> usize {
        self.traits.len()
    }

    pub fn traits(&self, op: OpId) -> OpTraits {
        self.traits[op as usize]
    }

    /// See [`Model::step`].
    pub fn step(&mut self, state: StateId, op: OpId) -> Option<StateId> {
        let key = u64::from(state) << 32 | u64::from(op);
        let next = *self.transitions.entry(key).or_insert_with(|| self.interner.step(state, op));
        (next != IMPOSSIBLE).then_some(next)
    }

    /// See [`Model::estimate_distance`].
    pub fn estimate_distance(&self, state: StateId, op: OpId) -> u32 {
        self.interner.estimate_distance(state, op)
    }

    /// Returns the approximate memory use in 64-bit words.
    pub fn size_in_words(&self) -> usize {
        self.transitions.len() * 3 + self.interner.size_in_words()
    }
}

struct StateInterner<'m, M: Model> {
    model: &'m M,
    states: Vec<Rc<M::State>>,
    ids: LookupMap<Rc<M::State>, StateId>,
    ops: Vec<M::Op>,
    size_in_words: usize,
}

impl<M: Model> StateInterner<'_, M> {
    fn intern_state(&mut self, state: M::State) -> StateId {
        let id = self.states.len() as StateId;
        *self.ids.entry(Rc::new(state)).or_insert_with_key(|state| {
            self.states.push(Rc::clone(state));
            self.size_in_words += self.model.size_in_words(state);
            id
        })
    }
}

impl<M: Model> StateSpace for StateInterner<'_, M> {
    fn size_in_words(&self) -> usize {
        self.size_in_words
    }

    fn step(&mut self, state: StateId, op: OpId) -> StateId {
        let next = self.model.step(&self.states[state as usize], &self.ops[op as usize]);
        next.map_or(IMPOSSIBLE, |next| self.intern_state(next))
    }

    fn estimate_distance(&self, state: StateId, op: OpId) -> u32 {
        self.model.estimate_distance(&self.states[state as usize], &self.ops[op as usize])
    }
}

/// Whether `order` is valid for the model, respects real time and has every completed operation once.
#[cfg(test)]
pub fn is_linearization<M: Model>(model: &M, timed_ops: &[TimedOp<M::Op>], order: &[u32]) -> bool {
    let (mut state, mut latest_call, mut done) = (model.initial(), 0, HashSet::new());
    for operation in order {
        let timed_op = timed_ops.iter().find(|timed_op| timed_op.operation == *operation).expect("an operation");
        latest_call = timed_op.call.max(latest_call);
        let Some(next) = model.step(&state, &timed_op.op).filter(|_| timed_op.ret.is_none_or(|ret| latest_call <= ret))
        else {
            return false;
        };
        if !done.insert(*operation) {
            return false;
        }
        state = next;
    }
    timed_ops.iter().all(|timed_op| timed_op.ret.is_none() || done.contains(&timed_op.operation))
}
