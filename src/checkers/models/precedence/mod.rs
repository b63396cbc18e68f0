//! What transactions on registers tell of their order by what they read.

mod polygraph;

use std::collections::BTreeMap;

use itertools::Itertools;
use machines::multi_register::MultiRegister;

use super::super::history::EventNumber;
use super::super::model::{Insight, Task};
use super::super::value::Value;
use super::multi_register::Part;
use polygraph::{Content, Finding, Transaction};

/// An order by what reads tell, or the first return that none gets past.
pub(super) fn insight(
    initial: &MultiRegister<Value, Value>,
    tasks: &[Task<Vec<Part<Value>>>],
    keep_going: &mut dyn FnMut() -> bool,
) -> Option<Insight> {
    let tasks = tasks.iter().sorted_by_key(|task| task.call).collect_vec();
    let (mut cells, mut contents) = (Numbers::default(), Numbers::default());
    let mut start = Vec::new();
    let transactions: Vec<Transaction> = tasks
        .iter()
        .map(|task| {
            let mut one = Transaction { call: task.call, until: task.until, reads: Vec::new(), writes: Vec::new() };
            for part in &task.op {
                let cell = cells.of(part.key());
                if cell == start.len() {
                    start.push(contents.of(initial.read(part.key())));
                }
                let own = one.writes.iter().position(|(other, _)| *other == cell);
                match (part, own) {
                    (Part::Read(_, value), None) => one.reads.push((cell, contents.of(value))),
                    // Only what it wrote itself can be there.
                    (Part::Read(_, value), Some(own)) if one.writes[own].1 != contents.of(value) => {
                        one.reads.push((cell, Content::MAX));
                    }
                    (Part::Read(..), Some(_)) => (),
                    (Part::Write(_, value), Some(own)) => one.writes[own].1 = contents.of(value),
                    (Part::Write(_, value), None) => one.writes.push((cell, contents.of(value))),
                }
            }
            one
        })
        .collect();
    let operations = |row: Vec<usize>| row.into_iter().map(|at| tasks[at].operation).collect();
    // Of what had happened by then.
    let mut by = |last: EventNumber| {
        let called = transactions.iter().take_while(|one| one.call <= last);
        let by_then = called.map(|one| match one.until {
            Some(until) if until <= last => one.clone(),
            _ => Transaction { until: None, reads: Vec::new(), ..one.clone() },
        });
        polygraph::order(&by_then.collect::<Vec<_>>(), &start, keep_going)
    };
    let wrong = match by(EventNumber::MAX)? {
        Finding::Order(row) => return Some(Insight::Order(operations(row))),
        Finding::None(at) => tasks[at].operation,
    };
    let returned = tasks.iter().filter_map(|task| Some((task.until?, task.operation)));
    let returns: Vec<(EventNumber, u32)> = returned.sorted_by_key(|(until, _)| *until).collect_vec();
    // The first that is too much is mostly the one that was wrong, or a little before it.
    let (mut legal, mut order, mut illegal) = (0, Vec::new(), returns.len() - 1);
    let (mut next, mut back) = (returns.iter().position(|(_, operation)| *operation == wrong)?, 1);
    while legal < illegal {
        match by(returns[next].0) {
            Some(Finding::Order(row)) => (legal, order) = (next + 1, operations(row)),
            Some(Finding::None(_)) => illegal = next,
            None => return Some(Insight::Illegal(returns[illegal].1, returns[illegal].0, None)),
        }
        next = if legal > 0 { legal.midpoint(illegal) } else { illegal.saturating_sub(back) };
        back *= 2;
    }
    let (last, operation) = returns[illegal];
    order.retain(|other| *other != operation);
    Some(Insight::Illegal(operation, last, Some(order)))
}

/// Numbers of values, in the order in which they were first asked for.
#[derive(Default)]
struct Numbers(BTreeMap<Value, usize>);

impl Numbers {
    fn of(&mut self, value: &Value) -> usize {
        let next = self.0.len();
        *self.0.entry(value.clone()).or_insert(next)
    }
}
