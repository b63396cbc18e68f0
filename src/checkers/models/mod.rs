//! The sequential specifications, by name, and how recorded operations are read as theirs.

mod bank;
mod bits;
mod checker;
mod comparing;
mod conflict;
mod fenced_lock;
mod following;
pub mod key_value;
mod list_append;
mod multi_register;
mod mutex;
mod narrowing;
mod precedence;
mod queue;
mod register;
mod set;
mod spelling;
mod sums;
mod text;
mod versioned;

use std::collections::BTreeMap;

use ::text::{Text, text};

use super::history::{Complaint, EventNumber, History, Operation, Outcome};
use super::linearizability::KeepGoing;
use super::model::{Parts, Task};
use super::report::{CheckReport, HistoryViolation, Verdict};
use super::value::Value;
use super::{linearizability, sequential};
pub use checker::Checker;
use checker::Judge;
pub use checker_types::{Assumptions, ConsistencyModel, ModelKind};
pub use conflict::conflict;
pub use following::Follow;

/// Whether a history tells that its registers held nothing at the start.
pub fn starts_with_nothing(history: &History) -> bool {
    register::was_set_from_nothing(history)
}

/// Judges a history by a model.
///
/// # Errors
/// The first operation that the model does not understand.
pub fn judge(
    history: &History,
    kind: ModelKind,
    premises: &Assumptions,
    property: ConsistencyModel,
    keep_going: KeepGoing,
) -> Result<CheckReport, Complaint> {
    Checker::of(kind).check(history, premises, property, keep_going)
}

/// Hears a history while it grows; none for kinds that promise nothing to clients here.
pub fn follow(kind: ModelKind, premises: &Assumptions, property: ConsistencyModel) -> Option<Box<dyn Follow>> {
    Checker::of(kind).follow(premises, property)
}

/// How many events there are with each return, and whose it is; in order.
fn returns(history: &History) -> Vec<(EventNumber, u32)> {
    let returned = history.operations.iter().zip(0..).filter_map(|(operation, index)| match operation.outcome {
        Outcome::Done { at, .. } => Some((at + 1, index)),
        _ => None,
    });
    let mut returns: Vec<(EventNumber, u32)> = returned.collect();
    returns.sort();
    returns
}

/// How many configurations a prefix is worth.
const PREFIX_TURN: u64 = 200_000;

/// Looks for the shortest prefix that is illegal whatever came later, from the one that was found on.
fn shortest_prefix(
    history: &History,
    search: Judge,
    premises: &Assumptions,
    mut verdict: CheckReport,
    keep_going: KeepGoing,
) -> Result<CheckReport, Complaint> {
    let Some(illegal) = &mut verdict.violation else { return Ok(verdict) };
    let mut returns = returns(history);
    returns.retain(|&(events, _)| events >= illegal.prefix);
    // What had to happen by then may have another name.
    illegal.operation = returns[0].1;
    let tried = verdict.explored;
    let mut ruling = |events| {
        let part = history.prefix(events);
        search(&part, premises, ConsistencyModel::Linearizable, &mut |more| {
            more < PREFIX_TURN && keep_going(tried + more)
        })
    };
    let (mut legal, mut first) = (0, returns.len() - 1);
    let begins = ruling(illegal.prefix)?.verdict;
    if begins != Verdict::Holds {
        illegal.is_shortest &= begins == Verdict::Violated;
        return Ok(verdict);
    }
    illegal.is_shortest = false;
    while first - legal > 1 {
        let middle = legal.midpoint(first);
        match ruling(returns[middle].0)?.verdict {
            Verdict::Violated => first = middle,
            Verdict::Holds => legal = middle,
            Verdict::Unknown => return Ok(verdict),
        }
    }
    let (events, operation) = returns[first];
    let mut partial: Vec<Vec<u32>> = ruling(events - 1)?.orders;
    partial.retain(|order| !order.contains(&operation));
    *illegal =
        HistoryViolation { operation, prefix: events, is_shortest: true, partial_orders: partial, anomaly: None };
    Ok(verdict)
}

fn rule(case: &dyn Parts, property: ConsistencyModel, keep_going: KeepGoing) -> CheckReport {
    match property {
        ConsistencyModel::Linearizable => linearizability::judge(case, keep_going),
        ConsistencyModel::SequentiallyConsistent => sequential::judge(case, keep_going),
    }
}

/// An operation that happened or may have: what was asked, and what was answered if that is known.
struct Seen<'h> {
    operation: &'h Operation,
    answered: Option<&'h Value>,
}

impl Seen<'_> {
    /// Registers and their like: the answer where there is one, else what was asked.
    fn value(&self) -> &Value {
        self.answered.unwrap_or(&self.operation.asked)
    }

    fn complains(&self, message: Text, hint: &'static str) -> Complaint {
        Complaint::new(self.operation.place, message, hint)
    }

    fn unknown_function(&self, hint: &'static str) -> Complaint {
        self.complains(text!("the model has no function `{function}`", function = self.operation.function), hint)
    }
}

/// Reads every operation that may have happened; `read` leaves out those that say nothing. Tasks with the same key come
/// into one part.
fn parts<'h, K: Ord, Op>(
    history: &'h History,
    mut read: impl FnMut(&Seen<'h>) -> Result<Option<(K, Op)>, Complaint>,
) -> Result<Vec<Vec<Task<Op>>>, Complaint> {
    let mut parts: BTreeMap<K, Vec<Task<Op>>> = BTreeMap::new();
    let mut sessions: BTreeMap<&Value, u32> = BTreeMap::new();
    for (index, operation) in history.operations.iter().enumerate() {
        let (until, answered): (Option<EventNumber>, _) = match &operation.outcome {
            Outcome::Done { at, value } => (Some(*at), Some(value)),
            Outcome::Failed { .. } => continue,
            Outcome::Unknown => (None, None),
        };
        let next = sessions.len() as u32;
        let session = *sessions.entry(&operation.process).or_insert(next);
        if let Some((key, op)) = read(&Seen { operation, answered })? {
            let task = Task { operation: index as u32, session, op, call: operation.called, until };
            parts.entry(key).or_default().push(task);
        }
    }
    Ok(parts.into_values().collect())
}

/// Of a value, its key where there is one, and what stands under it.
fn under_key(keyed: bool, value: &Value) -> Option<(Option<&Value>, &Value)> {
    if keyed { value.as_pair().map(|(key, value)| (Some(key), value)) } else { Some((None, value)) }
}
