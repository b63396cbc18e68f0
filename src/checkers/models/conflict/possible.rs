//! What a cell can have held when an operation returned. In the operation's place another one is asked for, which fits only where
//! the cell holds something that is not known yet: once no order has a place for it, all is known.

use super::super::super::linearizability::{self, KeepGoing};
use super::super::super::model::{Case, Model, Task};
use super::super::super::report::Verdict;
use super::super::super::value::Value;
use super::Cells;

/// What more would say too little.
const VALUES: usize = 3;
/// How many configurations a question is worth.
const EFFORT: u64 = 100_000;

struct Doubting<'m, M: Cells> {
    model: &'m M,
    cell: &'m Value,
    known: &'m [Value],
}

impl<M: Cells> Model for Doubting<'_, M> {
    /// None: what is asked for.
    type Op = Option<M::Op>;
    type State = M::State;

    fn initial(&self) -> M::State {
        self.model.initial()
    }

    fn step(&self, state: &M::State, op: &Option<M::Op>) -> Option<M::State> {
        match op {
            Some(op) => self.model.step(state, op),
            None => {
                let is_known = self.model.held(state, self.cell).is_some_and(|held| self.known.contains(&held));
                (!is_known).then(|| state.clone())
            }
        }
    }

    fn observes(&self, op: &Option<M::Op>) -> bool {
        op.as_ref().is_none_or(|op| self.model.observes(op))
    }

    fn settles(&self, op: &Option<M::Op>) -> bool {
        op.as_ref().is_none_or(|op| self.model.settles(op))
    }

    fn preference(&self, op: &Option<M::Op>) -> u64 {
        op.as_ref().map_or(0, |op| self.model.preference(op))
    }

    fn words(&self, state: &M::State) -> usize {
        self.model.words(state)
    }
}

/// All that a cell can have held, or what it can have held up to what was needed there; none where that is too much, or takes
/// too long to tell.
pub(super) fn values<M: Cells>(
    model: &M,
    tasks: &[Task<M::Op>],
    culprit: u32,
    (cell, needed): (&Value, Option<&Value>),
    keep_going: KeepGoing,
) -> Option<Vec<Value>> {
    // Twice as many events, so that there is one directly before its return.
    let asked = |Task { operation, session, op, call, until }: &Task<M::Op>| {
        let (call, until) = (2 * call, until.map(|until| 2 * until));
        let (op, call) = if *operation == culprit {
            (None, until.map_or(call, |until| until - 1))
        } else {
            (Some(op.clone()), call)
        };
        Task { operation: *operation, session: *session, op, call, until }
    };
    let asked: Vec<_> = tasks.iter().map(asked).collect();
    let mut known = Vec::new();
    while known.len() <= VALUES {
        let case = Case { model: Doubting { model, cell, known: &known }, parts: vec![asked.clone()] };
        let verdict = linearizability::judge(&case, &mut |tried| tried < EFFORT && keep_going(tried));
        match verdict.verdict {
            Verdict::Holds => {
                known.push(held(model, tasks, culprit, cell, verdict.orders.first()?)?);
                if known.last() == needed {
                    return Some(known);
                }
            }
            // Without any, the operation is not all that is wrong.
            Verdict::Violated => return (!known.is_empty()).then_some(known),
            Verdict::Unknown => return None,
        }
    }
    None
}

/// What a cell holds when an order comes to the operation.
fn held<M: Cells>(model: &M, tasks: &[Task<M::Op>], culprit: u32, cell: &Value, order: &[u32]) -> Option<Value> {
    let mut state = model.initial();
    for operation in order.iter().take_while(|operation| **operation != culprit) {
        let place = tasks.binary_search_by_key(operation, |task| task.operation).ok()?;
        state = model.step(&state, &tasks[place].op)?;
    }
    model.held(&state, cell)
}
