//! Expands the `drain` with which Jepsen's queue tests end into one dequeue per item.

use checkers::history::{HistoryEntry, Phase};
use checkers::value::Value;

const DRAIN: &str = "drain";

/// Each dequeue has its own process and lasts as long as the drain, so their order is unconstrained.
pub(super) fn as_dequeues(entries: Vec<HistoryEntry>) -> Vec<HistoryEntry> {
    // The indexes of invocation and completion, and the items. A drain without a list logged its dequeues separately.
    let mut drains: Vec<(usize, usize, Vec<Value>)> = Vec::new();
    for (index, entry) in entries.iter().enumerate() {
        let has_drained = &*entry.function == DRAIN && entry.phase == Phase::Ok;
        let same_process = |other: &HistoryEntry| other.process == entry.process;
        let call = has_drained.then(|| entries[..index].iter().rposition(same_process)).flatten();
        drains.extend(call.map(|call| (call, index, entry.value.as_list().unwrap_or_default().to_vec())));
    }
    let mut dequeues = Vec::with_capacity(entries.len());
    for (index, entry) in entries.into_iter().enumerate() {
        let Some((.., items)) = drains.iter().find(|(call, end, _)| [*call, *end].contains(&index)) else {
            dequeues.push(entry);
            continue;
        };
        dequeues.extend(items.iter().zip(1..).map(|(item, nth)| HistoryEntry {
            process: Value::list([entry.process.clone(), Value::Int(nth)]),
            function: "dequeue".into(),
            value: if entry.phase == Phase::Ok { item.clone() } else { Value::Nil },
            ..entry.clone()
        }));
    }
    dequeues
}
