//! What stands against a dequeue: that nobody had put what it took, that another had taken it, or that something waited before it.
//! Only values that were put once tell that.

use std::collections::BTreeMap;

use super::super::super::history::EventNumber;
use super::super::super::model::Task;
use super::super::super::places::{Deed, ValueId};
use super::super::super::report::Conflict;
use super::super::super::value::Value;
use super::super::{Assumptions, queue};
use super::Scene;

/// A value's way through the queue.
#[derive(Default)]
struct Stay<'t> {
    at_start: u32,
    puts: Vec<&'t Task<Deed>>,
    takes: Vec<&'t Task<Deed>>,
}

impl Stay<'_> {
    fn is_put_once(&self) -> bool {
        self.at_start + self.puts.len() as u32 == 1
    }

    /// It was surely there before an instant, and nobody can have taken it.
    fn waits(&self, at: EventNumber) -> bool {
        let is_put = self.at_start > 0 || self.puts[0].until.is_some_and(|until| until < at);
        self.takes.is_empty() && is_put
    }
}

pub(super) fn conflict(scene: &Scene, premises: &Assumptions) -> Option<Conflict> {
    let (initial, tasks) = queue::deeds(scene.history, premises).ok()?;
    let mut stays: BTreeMap<ValueId, Stay> = BTreeMap::new();
    let mut takes_anything = false;
    initial.iter().for_each(|value| stays.entry(*value).or_default().at_start += 1);
    for task in tasks.iter().filter(|task| task.operation != scene.culprit) {
        match task.op {
            Deed::Put(value) => stays.entry(value).or_default().puts.push(task),
            Deed::Take(Some(value)) => stays.entry(value).or_default().takes.push(task),
            Deed::Take(None) => takes_anything = true,
            Deed::FindNothing => {}
        }
    }
    let culprit = tasks.iter().find(|task| task.operation == scene.culprit)?;
    let mut words = scene.words();
    let answer = scene.answer();
    // What came before this instant waits before what it took.
    let before = match culprit.op {
        Deed::Take(Some(value)) => {
            let Some(stay) = stays.get(&value).filter(|stay| stay.at_start > 0 || !stay.puts.is_empty()) else {
                words.unput(answer);
                return words.end();
            };
            if let ([other, ..], true) = (&stay.takes[..], stay.is_put_once()) {
                words.taken(answer, other.operation);
                return words.end();
            }
            stay.puts.first().filter(|_| stay.is_put_once())?.call
        }
        Deed::FindNothing => culprit.call,
        Deed::Put(_) | Deed::Take(None) => return None,
    };
    let waiting = stays.iter().find(|(_, stay)| !takes_anything && stay.is_put_once() && stay.waits(before));
    let (value, stay) = waiting?;
    let put = stay.puts.first().map(|task| task.operation);
    let there = premises.initial.as_ref().and_then(Value::as_list).unwrap_or_default();
    let value = match put {
        Some(put) => &scene.history.operations[put as usize].asked,
        None => there.get(initial.iter().position(|other| other == value)?)?,
    };
    words.waited(value, put, matches!(culprit.op, Deed::Take(_)).then_some(answer));
    words.end()
}
