//! A grow-only set that is read as a whole. It needs no search: consistent reads form a chain under inclusion, and each add
//! lies between the last read that lacks its element and the first that has it.

use std::collections::{BTreeMap, BTreeSet};

use text::{Diagnostic, text};

use super::Assumptions;
use super::recorded::{RecordedOp, split_key};
use crate::history::{EventNumber, History, Outcome};
use crate::linearizability::KeepGoing;
use crate::report::{Anomaly, CheckReport, HistoryViolation, Verdict};
use crate::value::Value;

const USAGE_HINT: &str = "the set model supports add (one element) and read (all elements)";

struct Add {
    operation: u32,
    call: EventNumber,
    ret: Option<EventNumber>,
}

struct Read<'h> {
    operation: u32,
    call: EventNumber,
    ret: EventNumber,
    items: &'h [Value],
    elements: BTreeSet<&'h Value>,
}

/// The operations on one set.
#[derive(Default)]
struct SetHistory<'h> {
    adds: BTreeMap<&'h Value, Vec<Add>>,
    failed: BTreeMap<&'h Value, u32>,
    /// Sorted by return.
    reads: Vec<Read<'h>>,
}

pub(super) fn check(
    history: &History,
    assumptions: &Assumptions,
    keep_going: KeepGoing,
) -> Result<CheckReport, Diagnostic> {
    let initial: BTreeSet<&Value> = assumptions.initial.iter().filter_map(Value::as_list).flatten().collect();
    let mut report = CheckReport { verdict: Verdict::Holds, explored: 0, orders: Vec::new(), violation: None };
    for set in sets_by_key(history)?.into_values() {
        // Sorted by size; each read is a subset of the next.
        let mut chain: Vec<&Read> = Vec::new();
        let mut found = None;
        for read in &set.reads {
            report.explored += 1;
            if !keep_going(report.explored) {
                return Ok(CheckReport { verdict: Verdict::Unknown, orders: Vec::new(), violation: None, ..report });
            }
            let position = chain.partition_point(|other| other.elements.len() < read.elements.len());
            let anomaly =
                set.check_against_adds(read, &initial).or_else(|| check_against_reads(read, &chain, position));
            if let Some(anomaly) = anomaly {
                found = Some((read, anomaly));
                break;
            }
            chain.insert(position, read);
        }
        let order = set.order(&chain);
        let Some((read, anomaly)) = found else {
            report.orders.push(order);
            continue;
        };
        let prefix = read.ret + 1;
        if report.violation.as_ref().is_none_or(|violation| prefix < violation.prefix) {
            report.verdict = Verdict::Violated;
            let (operation, anomaly) = (read.operation, Some(anomaly));
            report.violation =
                Some(HistoryViolation { operation, prefix, is_shortest: true, partial_orders: vec![order], anomaly });
        }
    }
    Ok(report)
}

fn sets_by_key(history: &History) -> Result<BTreeMap<Option<&Value>, SetHistory<'_>>, Diagnostic> {
    let is_read = |function: &str| matches!(function, "read" | "get");
    let is_keyed = history.operations.iter().all(|operation| {
        operation.input.as_pair().is_some_and(|(_, value)| !is_read(&operation.function) || value.is_nil())
    });
    let mut sets: BTreeMap<Option<&Value>, SetHistory> = BTreeMap::new();
    for (operation, index) in history.operations.iter().zip(0..) {
        let output = match &operation.outcome {
            Outcome::Ok { at, value } => Some((*at, value)),
            _ => None,
        };
        let recorded = RecordedOp { operation, output: output.map(|(_, value)| value) };
        let (key, input) = split_key(is_keyed, &operation.input).unwrap_or((None, &operation.input));
        let set = sets.entry(key).or_default();
        match &*operation.function {
            "add" if matches!(operation.outcome, Outcome::Failed { .. }) => drop(set.failed.insert(input, index)),
            "add" => {
                let add = Add { operation: index, call: operation.called_at, ret: output.map(|(at, _)| at) };
                set.adds.entry(input).or_default().push(add);
            }
            name if is_read(name) => {
                let Some((ret, value)) = output else { continue };
                let value = split_key(is_keyed, value).map_or(value, |(_, value)| value);
                let items = match value.as_list() {
                    Some(items) => items,
                    None if value.is_nil() => continue,
                    None => return Err(recorded.error(text!("expected a set, found {value}"), USAGE_HINT)),
                };
                let (call, elements) = (operation.called_at, items.iter().collect());
                set.reads.push(Read { operation: index, call, ret, items, elements });
            }
            _ => return Err(recorded.unknown_function(USAGE_HINT)),
        }
    }
    sets.values_mut().for_each(|set| set.reads.sort_by_key(|read| read.ret));
    Ok(sets)
}

impl SetHistory<'_> {
    /// Finds an unexpected, duplicated or lost element in a read.
    fn check_against_adds(&self, read: &Read, initial: &BTreeSet<&Value>) -> Option<Anomaly> {
        // The read takes effect after its own call, and after the first add of each of its elements is called.
        let (mut after, mut latest) = (read.call, None);
        for &item in &read.elements {
            if initial.contains(item) {
                continue;
            }
            let adds = self.adds.get(item).map(Vec::as_slice).unwrap_or_default();
            let Some(first) = adds.iter().min_by_key(|add| add.call).filter(|add| add.call < read.ret) else {
                let description = text!("read {item}, which was never added");
                let failed = self.failed.get(item).map(|add| (*add, text!("failed to add {item}")));
                return Some(Anomaly::new(
                    text!("unexpected element"),
                    failed.into_iter().chain([(read.operation, description)]),
                ));
            };
            if first.call > after {
                (after, latest) = (first.call, Some((first.operation, item)));
            }
        }
        if read.items.len() > read.elements.len() {
            let mut times: BTreeMap<&Value, usize> = BTreeMap::new();
            read.items.iter().for_each(|item| *times.entry(item).or_default() += 1);
            let added = |item: &Value| self.adds.get(item).map_or(0, Vec::len) + usize::from(initial.contains(item));
            if let Some((item, times)) = times.into_iter().find(|(item, times)| *times > added(item)) {
                let description = text!("read {item} {times} times");
                return Some(Anomaly::new(text!("doubled element"), [(read.operation, description)]));
            }
        }
        let lacks = |item: &&Value| !read.elements.contains(*item);
        if let Some(item) = initial.iter().find(|item| lacks(item)) {
            let description = text!("did not see {item}, which was in the initial set");
            return Some(Anomaly::new(text!("lost element"), [(read.operation, description)]));
        }
        let lost = self.adds.iter().filter(|(item, _)| lacks(item)).find_map(|(item, adds)| {
            let add = adds.iter().find(|add| add.ret.is_some_and(|ret| ret < after))?;
            Some((*item, add.operation))
        });
        let (item, add) = lost?;
        let between = latest.map(|(later, other)| (later, text!("then added {other}")));
        let steps = [(add, text!("added {item}"))].into_iter().chain(between);
        Some(Anomaly::new(text!("lost element"), steps.chain([(read.operation, text!("did not see {item}"))])))
    }

    /// Interleaves the adds with a chain of reads, so that each read has exactly the elements added before it.
    fn order(&self, chain: &[&Read]) -> Vec<u32> {
        let mut added: BTreeSet<&Value> = BTreeSet::new();
        let mut order = Vec::new();
        for same in chain.chunk_by(|one, other| one.elements.len() == other.elements.len()) {
            let new = same[0].elements.iter().copied().filter(|item| added.insert(item));
            order.extend(self.first_adds(new));
            let mut reads = same.to_vec();
            reads.sort_by_key(|read| read.call);
            order.extend(reads.iter().map(|read| read.operation));
        }
        let returned = self.adds.iter().filter(|(_, adds)| adds.iter().any(|add| add.ret.is_some()));
        order.extend(self.first_adds(returned.map(|(item, _)| *item).filter(|item| !added.contains(item))));
        order
    }

    fn first_adds<'v>(&self, items: impl Iterator<Item = &'v Value>) -> impl Iterator<Item = u32> {
        let first = |item| self.adds.get(item)?.iter().min_by_key(|add| add.call);
        let mut adds: Vec<&Add> = items.filter_map(first).collect();
        adds.sort_by_key(|add| add.call);
        adds.into_iter().map(|add| add.operation).collect::<Vec<_>>().into_iter()
    }
}

/// Finds an earlier read that is incomparable with `read`, or that is larger although it returned before `read` was called.
fn check_against_reads(read: &Read, chain: &[&Read], position: usize) -> Option<Anomaly> {
    let steps = |other: &Read, more: &Value, less: Option<&Value>| {
        let first = match less {
            Some(less) => text!("saw {more} but not {less}"),
            None => text!("saw {more}"),
        };
        let second = match less {
            Some(less) => text!("saw {less} but not {more}"),
            None => text!("started after the other read completed, but did not see {more}"),
        };
        Anomaly::new(text!("contradicting reads"), [(other.operation, first), (read.operation, second)])
    };
    // It belongs in the chain exactly if it is comparable with both neighbours.
    for other in position.checked_sub(1).into_iter().chain([position]).filter_map(|near| chain.get(near)) {
        let more = other.elements.difference(&read.elements).next();
        let less = read.elements.difference(&other.elements).next();
        if let (Some(more), Some(less)) = (more, less) {
            return Some(steps(other, more, Some(less)));
        }
    }
    let larger = &chain[position..];
    let before = larger.iter().find(|other| other.elements.len() > read.elements.len() && other.ret < read.call)?;
    Some(steps(before, before.elements.difference(&read.elements).next()?, None))
}
