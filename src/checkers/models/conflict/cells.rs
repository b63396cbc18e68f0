//! States that consist of cells with a value each: registers, keys, accounts and locks. What stands against an operation is a
//! cell that never held what it found there.

use super::super::super::history::EventNumber;
use super::super::super::linearizability::KeepGoing;
use super::super::super::model::{Model, Task};
use super::super::super::value::Value;
use super::possible::values;

/// A model whose states can be looked into.
pub(in super::super) trait Cells: Model {
    /// The cells that decide whether an operation fits, each with what it has to hold, where that is one value.
    fn finds(&self, op: &Self::Op) -> Vec<(Value, Option<Value>)>;

    /// None where it is not known.
    fn held(&self, state: &Self::State, cell: &Value) -> Option<Value>;

    /// Whether an operation may leave this in a cell; none where it does not change it.
    fn may_leave(&self, op: &Self::Op, cell: &Value, value: &Value) -> Option<bool>;
}

/// What a cell held, and who had put it there, where only one can have.
pub(super) struct Held {
    pub value: Value,
    pub by: Author,
}

pub(super) enum Author {
    Start,
    Operation(u32),
    Unknown,
}

/// What is known against an operation.
#[derive(Default)]
pub(super) struct Against {
    pub cell: Value,
    /// What the operation had to find there, where that is one value.
    pub needed: Option<Value>,
    /// Nobody had put that there.
    pub is_unfounded: bool,
    /// What was there when it returned, whatever the order.
    pub held: Vec<Held>,
    /// Who put something else there before it was called, and after all that could have put there what it needed.
    pub over: Option<u32>,
    /// What it found can have been in each of its cells, and never in all of them at once.
    pub is_apart: bool,
}

pub(super) fn against<M: Cells>(
    model: &M,
    tasks: &[Task<M::Op>],
    culprit: u32,
    keep_going: KeepGoing,
) -> Option<Against> {
    let look = Look { model, tasks, culprit: tasks.iter().find(|task| task.operation == culprit)? };
    let mut finds = model.finds(&look.culprit.op);
    // What nobody had put there says most.
    if let Some(place) = finds.iter().position(|(cell, needed)| look.is_unfounded(cell, needed.as_ref())) {
        finds = vec![finds.swap_remove(place)];
    }
    let mut is_apart = finds.len() > 1;
    for (cell, needed) in finds {
        let held = values(model, tasks, culprit, (&cell, needed.as_ref()), keep_going);
        if needed.as_ref().is_some_and(|needed| held.as_ref().is_some_and(|held| held.contains(needed))) {
            continue;
        }
        let is_unfounded = look.is_unfounded(&cell, needed.as_ref());
        let over = needed.as_ref().filter(|_| held.is_none()).and_then(|needed| look.over(&cell, needed));
        if held.is_none() && over.is_none() && !is_unfounded {
            is_apart = false;
            continue;
        }
        let held = held.unwrap_or_default().into_iter().map(|value| look.held(&cell, value)).collect();
        return Some(Against { cell, needed, is_unfounded, held, over, is_apart: false });
    }
    is_apart.then(|| Against { is_apart, ..Against::default() })
}

struct Look<'m, M: Cells> {
    model: &'m M,
    tasks: &'m [Task<M::Op>],
    culprit: &'m Task<M::Op>,
}

impl<M: Cells> Look<'_, M> {
    /// All else that changes a cell, and whether it may leave this there.
    fn changing(&self, cell: &Value, value: &Value) -> Vec<(&Task<M::Op>, bool)> {
        let others = self.tasks.iter().filter(|task| task.operation != self.culprit.operation);
        others.filter_map(|task| Some((task, self.model.may_leave(&task.op, cell, value)?))).collect()
    }

    fn is_unfounded(&self, cell: &Value, needed: Option<&Value>) -> bool {
        let Some(needed) = needed else { return false };
        let start = self.model.held(&self.model.initial(), cell);
        start.is_some_and(|start| start != *needed) && !self.changing(cell, needed).iter().any(|(_, leaves)| *leaves)
    }

    fn over(&self, cell: &Value, needed: &Value) -> Option<u32> {
        let changing = self.changing(cell, needed);
        let leaving = changing.iter().filter(|(_, leaves)| *leaves);
        let last = leaving.map(|(task, _)| task.until.unwrap_or(EventNumber::MAX)).max();
        let is_over = |task: &&Task<M::Op>| {
            last.is_none_or(|last| task.call > last) && task.until.is_some_and(|until| until < self.culprit.call)
        };
        let others = changing.iter().filter(|(_, leaves)| !leaves).map(|(task, _)| *task);
        others.filter(is_over).min_by_key(|task| task.call).map(|task| task.operation)
    }

    /// Whoever put it there was not over before another was called that was over in time.
    fn held(&self, cell: &Value, value: Value) -> Held {
        let at = self.culprit.until.unwrap_or(EventNumber::MAX);
        let changing = self.changing(cell, &value);
        let over = changing.iter().filter(|(task, _)| task.until.is_some_and(|until| until < at));
        let latest = over.map(|(task, _)| task.call).max();
        let is_late = |task: &Task<M::Op>| task.until.is_none_or(|until| latest.is_none_or(|latest| until > latest));
        let mut authors = changing.iter().filter(|(task, leaves)| *leaves && is_late(task));
        let is_start = latest.is_none() && self.model.held(&self.model.initial(), cell).as_ref() == Some(&value);
        let by = match (authors.next(), authors.next()) {
            (None, _) if is_start => Author::Start,
            (Some((author, _)), None) if !is_start => Author::Operation(author.operation),
            _ => Author::Unknown,
        };
        Held { value, by }
    }
}

#[cfg(test)]
mod tests {
    use std::collections::BTreeSet;

    use super::super::super::register::{Op, Register};
    use super::*;

    /// A few clients that read, write and set a register of three values; some are never answered.
    fn drawn(seed: u64) -> Vec<Task<Op>> {
        let mut turn = 0;
        let mut draw = |below: u64| {
            turn += 1;
            sim::random::fold(&[seed, turn]) % below
        };
        let (mut tasks, mut open): (Vec<Task<Op>>, Vec<usize>) = (Vec::new(), Vec::new());
        for event in 0..14 {
            if open.len() < 3 && tasks.len() < 7 && (open.is_empty() || draw(2) == 0) {
                let mut value = || Value::Int(draw(3) as i64);
                let (one, other) = (value(), value());
                let op = match draw(4) {
                    0 => Op::Cas(one, other),
                    1 => Op::Read(one),
                    _ => Op::Write(one),
                };
                open.push(tasks.len());
                tasks.push(Task { operation: tasks.len() as u32, session: 0, op, call: event, until: None });
            } else if !open.is_empty() {
                let task = open.remove(draw(open.len() as u64) as usize);
                tasks[task].until = Some(event).filter(|_| draw(6) > 0);
            }
        }
        tasks
    }

    /// What there can be when an operation returns, and who wrote it, by trying every order.
    fn tried(tasks: &[Task<Op>], at: u32) -> BTreeSet<(Value, Option<u32>)> {
        let (model, mut found) = (Register::new(Value::Int(0)), BTreeSet::new());
        let mut open = vec![(model.initial(), None, Vec::new())];
        while let Some((state, author, done)) = open.pop() {
            let is_left = |task: &&Task<Op>| !done.contains(&task.operation);
            if !tasks.iter().filter(is_left).any(|task| task.until.is_some_and(|until| until < at)) {
                found.insert((state.read().clone(), author));
            }
            for task in tasks.iter().filter(is_left) {
                let has_to_wait = |other: &Task<Op>| other.until.is_some_and(|until| until < task.call);
                if tasks.iter().filter(is_left).any(has_to_wait) {
                    continue;
                }
                if let Some(next) = model.step(&state, &task.op) {
                    let author = if matches!(task.op, Op::Read(_)) { author } else { Some(task.operation) };
                    open.push((next, author, [&done[..], &[task.operation]].concat()));
                }
            }
        }
        found
    }

    #[test]
    fn what_is_said_is_so_in_every_order() {
        let model = Register::new(Value::Int(0));
        let (mut named, mut told) = (0, 0);
        for seed in 0..4_000 {
            let mut tasks = drawn(seed);
            let Some(at) = tasks.iter().filter_map(|task| task.until).max() else { continue };
            tasks.retain(|task| task.call < at);
            let culprit = tasks.iter().position(|task| task.until == Some(at)).expect("it returns");
            tasks[culprit].op = Op::Read(Value::Int(7));
            let others: Vec<_> = tasks.iter().filter(|task| task.until != Some(at)).cloned().collect();
            let possible = tried(&others, at);
            let found = against(&model, &tasks, culprit as u32, &mut |_| true).expect("nobody wrote seven");
            let values: BTreeSet<&Value> = possible.iter().map(|(value, _)| value).collect();
            assert!(found.is_unfounded);
            assert_eq!(found.held.iter().map(|held| &held.value).collect::<BTreeSet<_>>(), values, "seed {seed}");
            for Held { value, by } in &found.held {
                let mut authors = possible.iter().filter(|(other, _)| other == value).map(|(_, author)| *author);
                let is_so = match by {
                    Author::Start => authors.all(|author| author.is_none()),
                    Author::Operation(operation) => authors.all(|author| author == Some(*operation)),
                    Author::Unknown => true,
                };
                assert!(is_so, "seed {seed}: {value} in {possible:?}");
                named += usize::from(!matches!(by, Author::Unknown));
            }
            told += found.held.len();
        }
        assert!(told > 2_000 && named * 2 > told, "{named} of {told}");
    }
}
