//! Precomputed lookups for the sweep: the effect of each operation, and the future uses of each state.

use crate::history::EventNumber;
use crate::model::{OpId, OpTraits, StateId, TimedOp, TransitionTable};

/// The effect of an operation, in terms of the state that it requires and the state that it produces.
#[derive(Clone, Copy, PartialEq, Eq)]
pub enum Effect {
    Read(StateId),
    Write(StateId),
    Cas { from: StateId, to: StateId },
}

impl Effect {
    pub fn required_state(self) -> Option<StateId> {
        match self {
            Effect::Read(state) | Effect::Cas { from: state, .. } => Some(state),
            Effect::Write(_) => None,
        }
    }

    pub fn resulting_state(self) -> Option<StateId> {
        match self {
            Effect::Write(state) | Effect::Cas { to: state, .. } => Some(state),
            Effect::Read(_) => None,
        }
    }

    pub fn is_blind_write(self) -> bool {
        matches!(self, Effect::Write(_))
    }
}

/// The operations that require or produce one state. Positions are indexes into [`HistoryIndex::events`], ascending.
#[derive(Clone, Default)]
pub struct StateUses {
    /// The call and return of each completed operation that requires the state.
    required_by: Vec<(usize, usize)>,
    /// The call of each operation that produces it.
    produced_by: Vec<usize>,
    /// Whether an indeterminate operation requires it.
    pub has_optional_reader: bool,
}

impl StateUses {
    /// Returns the call and return of the first operation that requires the state and is called at or after `position`.
    pub fn next_requirement(&self, position: usize) -> Option<(usize, usize)> {
        self.required_by.get(self.required_by.partition_point(|(call, _)| *call < position)).copied()
    }

    /// Returns the first call at or after `position` of an operation that produces the state.
    pub fn next_producer(&self, position: usize) -> Option<usize> {
        self.produced_by.get(self.produced_by.partition_point(|call| *call < position)).copied()
    }
}

pub struct Event {
    pub timed_op: u32,
    pub is_return: bool,
}

pub struct HistoryIndex {
    pub timed_ops: Vec<TimedOp<OpId>>,
    /// Indexed by [`OpId`].
    pub effects: Vec<Effect>,
    pub events: Vec<Event>,
    /// The position of each operation's return.
    pub return_position: Vec<usize>,
    /// For each position, the earliest return among the operations called at or after it.
    pub next_return: Vec<usize>,
    uses_by_state: Vec<StateUses>,
}

impl HistoryIndex {
    /// Returns `None` unless every operation is a blind write or requires exactly one state.
    pub fn new(timed_ops: Vec<TimedOp<OpId>>, mut table: TransitionTable) -> Option<HistoryIndex> {
        let mut effects = Vec::new();
        for op in (0..).take(table.op_count()) {
            let OpTraits { is_read_only, is_blind_write, required_state, .. } = table.traits(op);
            effects.push(match required_state {
                Some(from) if is_read_only => Effect::Read(from),
                Some(from) => Effect::Cas { from, to: table.step(from, op)? },
                None if is_blind_write => Effect::Write(table.step(TransitionTable::START, op)?),
                None => return None,
            });
        }
        let mut events = Vec::new();
        for (timed_op, op_index) in timed_ops.iter().zip(0..) {
            events.push((timed_op.call, Event { timed_op: op_index, is_return: false }));
            events.extend(timed_op.ret.map(|ret| (ret, Event { timed_op: op_index, is_return: true })));
        }
        events.sort_by_key(|(at, _)| *at);
        let events: Vec<Event> = events.into_iter().map(|(_, event)| event).collect();
        let mut return_position = vec![usize::MAX; timed_ops.len()];
        let mut next_return = vec![usize::MAX; events.len() + 1];
        for (position, event) in events.iter().enumerate().rev() {
            let timed_op = event.timed_op as usize;
            if event.is_return {
                return_position[timed_op] = position;
            }
            next_return[position] =
                next_return[position + 1].min(if event.is_return { usize::MAX } else { return_position[timed_op] });
        }
        let states =
            effects.iter().flat_map(|effect| [effect.required_state(), effect.resulting_state()]).flatten().max();
        let mut uses_by_state = vec![StateUses::default(); states.unwrap_or_default() as usize + 1];
        for (position, event) in events.iter().enumerate().filter(|(_, event)| !event.is_return) {
            let effect = effects[timed_ops[event.timed_op as usize].op as usize];
            if let Some(state) = effect.required_state() {
                let state_uses = &mut uses_by_state[state as usize];
                match timed_ops[event.timed_op as usize].ret {
                    Some(_) => state_uses.required_by.push((position, return_position[event.timed_op as usize])),
                    None => state_uses.has_optional_reader = true,
                }
            }
            if let Some(state) = effect.resulting_state() {
                uses_by_state[state as usize].produced_by.push(position);
            }
        }
        Some(HistoryIndex { timed_ops, effects, events, return_position, next_return, uses_by_state })
    }

    pub fn op(&self, timed_op: u32) -> OpId {
        self.timed_ops[timed_op as usize].op
    }

    pub fn effect(&self, timed_op: u32) -> Effect {
        self.effects[self.op(timed_op) as usize]
    }

    pub fn return_position(&self, timed_op: u32) -> usize {
        self.return_position[timed_op as usize]
    }

    pub fn state_uses(&self, state: StateId) -> &StateUses {
        &self.uses_by_state[state as usize]
    }

    /// Converts a position in this partition to an event number of the whole history.
    pub fn event_number(&self, position: usize) -> EventNumber {
        let Event { timed_op, is_return } = self.events[position];
        let TimedOp { call, ret, .. } = self.timed_ops[timed_op as usize];
        ret.filter(|_| is_return).unwrap_or(call)
    }
}
