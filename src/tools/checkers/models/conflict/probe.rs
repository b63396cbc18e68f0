//! Enumerates the values that a cell can have held when an operation returned. The operation is replaced by a *probe* that is
//! valid only if the cell holds a value that has not been found yet. When no order admits the probe, the list is complete.

use super::Cells;
use crate::linearizability::{self, KeepGoing};
use crate::model::{CheckCase, Model, TimedOp};
use crate::report::Verdict;
use crate::value::Value;

/// A longer list of values would explain little.
const MAX_VALUES: usize = 3;
/// The configurations spent on one probe.
const PROBE_BUDGET: u64 = 100_000;

struct ProbeModel<'m, M: Cells> {
    model: &'m M,
    cell: &'m Value,
    known: &'m [Value],
}

impl<M: Cells> Model for ProbeModel<'_, M> {
    /// `None` is the probe.
    type Op = Option<M::Op>;
    type State = M::State;

    fn initial(&self) -> M::State {
        self.model.initial()
    }

    fn step(&self, state: &M::State, op: &Option<M::Op>) -> Option<M::State> {
        match op {
            Some(op) => self.model.step(state, op),
            None => {
                let is_known = self.model.value_of(state, self.cell).is_some_and(|value| self.known.contains(&value));
                (!is_known).then(|| state.clone())
            }
        }
    }

    fn is_read_only(&self, op: &Option<M::Op>) -> bool {
        op.as_ref().is_none_or(|op| self.model.is_read_only(op))
    }

    fn converges(&self, op: &Option<M::Op>) -> bool {
        op.as_ref().is_none_or(|op| self.model.converges(op))
    }

    fn priority(&self, op: &Option<M::Op>) -> u64 {
        op.as_ref().map_or(0, |op| self.model.priority(op))
    }

    fn size_in_words(&self, state: &M::State) -> usize {
        self.model.size_in_words(state)
    }
}

/// Returns the possible values of `cell`, stopping early if `needed` is one. Returns `None` if there are too many, or the
/// budget runs out.
pub(super) fn possible_values<M: Cells>(
    model: &M,
    timed_ops: &[TimedOp<M::Op>],
    culprit: u32,
    (cell, needed): (&Value, Option<&Value>),
    keep_going: KeepGoing,
) -> Option<Vec<Value>> {
    // Double the event numbers, so that the probe can be called directly before its return.
    let with_probe = |TimedOp { operation, session, op, call, ret }: &TimedOp<M::Op>| {
        let (call, ret) = (2 * call, ret.map(|ret| 2 * ret));
        let (op, call) =
            if *operation == culprit { (None, ret.map_or(call, |ret| ret - 1)) } else { (Some(op.clone()), call) };
        TimedOp { operation: *operation, session: *session, op, call, ret }
    };
    let with_probe: Vec<_> = timed_ops.iter().map(with_probe).collect();
    let mut known = Vec::new();
    while known.len() <= MAX_VALUES {
        let case = CheckCase { model: ProbeModel { model, cell, known: &known }, partitions: vec![with_probe.clone()] };
        let report = linearizability::check(&case, &mut |explored| explored < PROBE_BUDGET && keep_going(explored));
        match report.verdict {
            Verdict::Holds => {
                known.push(value_at_probe(model, timed_ops, culprit, cell, report.orders.first()?)?);
                if known.last() == needed {
                    return Some(known);
                }
            }
            // If there is no value at all, the history is invalid even without this operation.
            Verdict::Violated => return (!known.is_empty()).then_some(known),
            Verdict::Unknown => return None,
        }
    }
    None
}

/// Replays `order` up to the probe, and returns the value of `cell` there.
fn value_at_probe<M: Cells>(
    model: &M,
    timed_ops: &[TimedOp<M::Op>],
    culprit: u32,
    cell: &Value,
    order: &[u32],
) -> Option<Value> {
    let mut state = model.initial();
    for operation in order.iter().take_while(|operation| **operation != culprit) {
        let position = timed_ops.binary_search_by_key(operation, |timed_op| timed_op.operation).ok()?;
        state = model.step(&state, &timed_ops[position].op)?;
    }
    model.value_of(&state, cell)
}
