//! What a `drain` took out of a queue, as Jepsen's tests end with it: one item after the other, all of them between its call
//! and its return.

use checkers::history::{Entry, Phase};
use checkers::value::Value;

const DRAIN: &str = "drain";

/// Each item as a dequeue of its own, which lasts as long as the whole; so their order is left open.
pub(super) fn as_dequeues(entries: Vec<Entry>) -> Vec<Entry> {
    // The places of calls and returns, and what was taken in between; where there is no list, each was told by itself.
    let mut drains: Vec<(usize, usize, Vec<Value>)> = Vec::new();
    for (place, entry) in entries.iter().enumerate() {
        let has_drained = &*entry.function == DRAIN && entry.phase == Phase::Ok;
        let of_process = |other: &Entry| other.process == entry.process;
        let call = has_drained.then(|| entries[..place].iter().rposition(of_process)).flatten();
        drains.extend(call.map(|call| (call, place, entry.value.as_list().unwrap_or_default().to_vec())));
    }
    let mut dequeues = Vec::with_capacity(entries.len());
    for (place, entry) in entries.into_iter().enumerate() {
        let Some((.., items)) = drains.iter().find(|(call, end, _)| [*call, *end].contains(&place)) else {
            dequeues.push(entry);
            continue;
        };
        dequeues.extend(items.iter().zip(1..).map(|(item, nth)| Entry {
            process: Value::list([entry.process.clone(), Value::Int(nth)]),
            function: "dequeue".into(),
            value: if entry.phase == Phase::Ok { item.clone() } else { Value::Nil },
            ..entry.clone()
        }));
    }
    dequeues
}
