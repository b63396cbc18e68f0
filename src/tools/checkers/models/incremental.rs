//! Incremental checking of a growing history.

use std::collections::BTreeMap;

use super::ConsistencyModel;
use super::recorded::RecordedOp;
use crate::history::{History, Outcome};
use crate::incremental_order::{CalledOp, IncrementalOrder};
use crate::model::Model;
use crate::value::Value;

/// Receives each call and return in order, and maintains a valid order. While it succeeds, the history is consistent. After a
/// failure another order may still exist, so the caller must run a full check.
pub trait IncrementalChecker: Send {
    /// Registers the call of the operation with this index.
    fn on_call(&mut self, history: &History, operation: u32);

    /// Registers its outcome. Returns false if the order cannot be extended.
    fn on_return(&mut self, history: &History, operation: u32) -> bool;

    /// Restarts from the orders that a full check found. Returns false if they cannot be replayed.
    fn reset(&mut self, history: &History, orders: &[Vec<u32>]) -> bool;
}

/// A model that can parse each operation independently of the rest of the history.
pub(super) trait ParseOp: Model {
    /// Returns the key of the operation's partition and the operation, or `None` if it constrains nothing.
    fn parse_op(recorded: &RecordedOp) -> Option<(Value, Self::Op)>;
}

pub(super) struct OrderTracker<M: Model> {
    model: M,
    consistency: ConsistencyModel,
    partitions: BTreeMap<Value, IncrementalOrder<M>>,
    sessions: BTreeMap<Value, u32>,
}

impl<M: ParseOp> OrderTracker<M> {
    pub(super) fn new(model: M, consistency: ConsistencyModel) -> OrderTracker<M> {
        OrderTracker { model, consistency, partitions: BTreeMap::new(), sessions: BTreeMap::new() }
    }

    fn parse_call(
        &mut self,
        history: &History,
        index: u32,
        output: Option<&Value>,
    ) -> Option<(Value, CalledOp<M::Op>)> {
        let operation = &history.operations[index as usize];
        let (key, op) = M::parse_op(&RecordedOp { operation, output })?;
        let next = self.sessions.len() as u32;
        let session = *self.sessions.entry(operation.process.clone()).or_insert(next);
        let key = if self.consistency == ConsistencyModel::Linearizable { key } else { Value::Nil };
        Some((key, CalledOp { operation: index, session, op, called_at: operation.called_at }))
    }

    fn order_for(&mut self, key: Value) -> (&M, &mut IncrementalOrder<M>) {
        let (model, consistency) = (&self.model, self.consistency);
        (model, self.partitions.entry(key).or_insert_with(|| IncrementalOrder::new(model, consistency)))
    }
}

impl<M: ParseOp> IncrementalChecker for OrderTracker<M>
where
    OrderTracker<M>: Send,
{
    fn on_call(&mut self, history: &History, index: u32) {
        if let Some((partition, call)) = self.parse_call(history, index, None) {
            self.order_for(partition).1.on_call(call);
        }
    }

    fn on_return(&mut self, history: &History, index: u32) -> bool {
        let (at, output) = match &history.operations[index as usize].outcome {
            Outcome::Ok { at, value } => (*at, value),
            Outcome::Failed { .. } => return self.partitions.values_mut().all(|partition| partition.on_failure(index)),
            Outcome::Indeterminate => return true,
        };
        let Some((partition, call)) = self.parse_call(history, index, Some(output)) else { return true };
        let (model, partition) = self.order_for(partition);
        partition.on_return(model, call, at)
    }

    fn reset(&mut self, history: &History, orders: &[Vec<u32>]) -> bool {
        self.partitions.clear();
        self.sessions.clear();
        for (operation, index) in history.operations.iter().zip(0..) {
            if operation.outcome == Outcome::Indeterminate {
                self.on_call(history, index);
            }
        }
        orders.iter().flatten().all(|&index| {
            let (returned, output) = match &history.operations[index as usize].outcome {
                Outcome::Ok { at, value } => (Some(*at), Some(value)),
                _ => (None, None),
            };
            let Some((partition, call)) = self.parse_call(history, index, output) else { return true };
            let (model, partition) = self.order_for(partition);
            partition.append(model, call, returned)
        })
    }
}
