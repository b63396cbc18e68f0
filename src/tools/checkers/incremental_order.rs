//! Maintains a valid order while a history grows. A returning operation is inserted at or near the end, so the cost of
//! an update does not depend on the length of the history. A failed insertion proves nothing: another order may exist,
//! and the caller must check the whole history.

use std::collections::VecDeque;

use litemap::LiteMap;

use super::history::EventNumber;
use super::model::Model;
use super::models::ConsistencyModel;

/// How far from the end an operation may be inserted, and how many pending operations are tried as its cause.
const MAX_REORDER_DISTANCE: usize = 32;

pub(super) struct IncrementalOrder<M: Model> {
    consistency: ConsistencyModel,
    /// The most recent part of the order. `state` is the state after it.
    placed: VecDeque<PlacedOp<M>>,
    state: M::State,
    /// Operations in the order that have not returned and are too old to be reordered.
    frozen: Vec<CalledOp<M::Op>>,
    /// Operations that were called but are not in the order.
    unplaced: Vec<CalledOp<M::Op>>,
    /// For each session, the latest call among its completed operations.
    latest_call: LiteMap<u32, EventNumber>,
}

#[derive(Clone)]
pub(super) struct CalledOp<Op> {
    pub operation: u32,
    pub session: u32,
    pub op: Op,
    pub called_at: EventNumber,
}

struct PlacedOp<M: Model> {
    call: CalledOp<M::Op>,
    returned: Option<EventNumber>,
    state_before: M::State,
}

impl<M: Model> IncrementalOrder<M> {
    pub fn new(model: &M, consistency: ConsistencyModel) -> IncrementalOrder<M> {
        IncrementalOrder {
            consistency,
            placed: VecDeque::new(),
            state: model.initial(),
            frozen: Vec::new(),
            unplaced: Vec::new(),
            latest_call: LiteMap::new(),
        }
    }

    /// Registers an operation that may take effect from now on.
    pub fn on_call(&mut self, call: CalledOp<M::Op>) {
        self.unplaced.push(call);
    }

    /// Removes an operation that had no effect. Returns false if the order depends on it.
    pub fn on_failure(&mut self, operation: u32) -> bool {
        self.unplaced.retain(|call| call.operation != operation);
        !self.placed.iter().any(|placed| placed.call.operation == operation)
            && !self.frozen.iter().any(|call| call.operation == operation)
    }

    /// Places a completed operation; `call` now includes its output. Returns false if no valid position is found.
    pub fn on_return(&mut self, model: &M, call: CalledOp<M::Op>, at: EventNumber) -> bool {
        let is_sequential = self.consistency == ConsistencyModel::SequentiallyConsistent;
        let latest_call = self.latest_call.entry(call.session).or_default();
        if is_sequential && call.called_at < *latest_call {
            return false;
        }
        *latest_call = call.called_at;
        self.unplaced.retain(|other| other.operation != call.operation);
        let is_same = |other: &CalledOp<M::Op>| other.operation == call.operation;
        if let Some(position) = self.placed.iter().position(|placed| is_same(&placed.call)) {
            let is_same_session =
                |placed: &PlacedOp<M>| placed.returned.is_some() && placed.call.session == call.session;
            self.placed[position].returned = Some(at);
            let keeps_session_order = !is_sequential || !self.placed.range(position + 1..).any(is_same_session);
            return keeps_session_order && self.placed[position].call.op == call.op;
        }
        if let Some(position) = self.frozen.iter().position(is_same) {
            return !is_sequential && self.frozen.swap_remove(position).op == call.op;
        }
        let new = [(call, Some(at))];
        if self.candidate_positions(&new[0].0).any(|position| self.try_insert(model, position, &new)) {
            return true;
        }
        // Its output may be the effect of an operation that has not returned.
        let [new] = new;
        for index in (0..self.unplaced.len()).rev().take(MAX_REORDER_DISTANCE) {
            let pair = [(self.unplaced[index].clone(), None), new.clone()];
            let earliest = self.candidate_positions(&pair[0].0).last().unwrap_or_default();
            if self
                .candidate_positions(&pair[1].0)
                .take_while(|position| *position >= earliest)
                .any(|position| self.try_insert(model, position, &pair))
            {
                self.unplaced.remove(index);
                return true;
            }
        }
        false
    }

    /// Appends the next operation of an order that a full check found. Returns false if it is not valid there.
    pub fn append(&mut self, model: &M, call: CalledOp<M::Op>, returned: Option<EventNumber>) -> bool {
        self.unplaced.retain(|other| other.operation != call.operation);
        let latest_call = self.latest_call.entry(call.session).or_default();
        if returned.is_some() {
            *latest_call = call.called_at.max(*latest_call);
        }
        self.try_insert(model, self.placed.len(), &[(call, returned)])
    }

    /// Returns the positions that the consistency model allows for an operation, last first.
    fn candidate_positions(&self, call: &CalledOp<M::Op>) -> impl Iterator<Item = usize> + use<M> {
        let must_precede = |placed: &&PlacedOp<M>| match (self.consistency, placed.returned) {
            (_, None) => false,
            (ConsistencyModel::Linearizable, Some(at)) => at < call.called_at,
            (ConsistencyModel::SequentiallyConsistent, Some(_)) => placed.call.session == call.session,
        };
        let free = self.placed.iter().rev().take_while(|placed| !must_precede(placed)).count();
        (self.placed.len() - free..=self.placed.len()).rev()
    }

    /// Inserts operations at `position`, unless that makes them or a later operation invalid.
    fn try_insert(&mut self, model: &M, position: usize, new: &[(CalledOp<M::Op>, Option<EventNumber>)]) -> bool {
        let first = self.placed.get(position).map_or(&self.state, |placed| &placed.state_before).clone();
        let mut states = vec![first];
        let following = self.placed.iter().skip(position).map(|placed| &placed.call.op);
        for op in new.iter().map(|(call, _)| &call.op).chain(following) {
            let Some(next) = states.last().and_then(|state| model.step(state, op)) else { return false };
            states.push(next);
        }
        self.state = states.pop().expect("the list starts with one element");
        let added = new.iter().map(|(call, returned)| (call.clone(), *returned));
        let following = self.placed.split_off(position).into_iter().map(|placed| (placed.call, placed.returned));
        let replayed = added.chain(following).collect::<Vec<_>>().into_iter().zip(states);
        self.placed.extend(replayed.map(|((call, returned), state_before)| PlacedOp { call, returned, state_before }));
        while self.placed.len() > MAX_REORDER_DISTANCE {
            let Some(oldest) = self.placed.pop_front() else { break };
            self.frozen.extend(oldest.returned.is_none().then_some(oldest.call));
        }
        true
    }
}
