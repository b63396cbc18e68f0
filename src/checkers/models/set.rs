//! A set to which elements are added and which is read as a whole. No search is needed: reads that do not contradict each other
//! are a chain, and what is added comes between the last that lacks it and the first that has it.

use std::collections::{BTreeMap, BTreeSet};

use text::text;

use super::super::history::{Complaint, EventNumber, History, Outcome};
use super::super::linearizability::KeepGoing;
use super::super::report::{Anomaly, CheckReport, HistoryViolation, Verdict};
use super::super::value::Value;
use super::{Assumptions, Seen, under_key};

const HINT: &str = "the set model supports add (one element) and read (all elements)";

struct Add {
    operation: u32,
    call: EventNumber,
    until: Option<EventNumber>,
}

struct Read<'h> {
    operation: u32,
    call: EventNumber,
    until: EventNumber,
    items: &'h [Value],
    has: BTreeSet<&'h Value>,
}

/// What was done to one set.
#[derive(Default)]
struct Deeds<'h> {
    adds: BTreeMap<&'h Value, Vec<Add>>,
    failed: BTreeMap<&'h Value, u32>,
    /// In the order of their returns.
    reads: Vec<Read<'h>>,
}

pub(super) fn judge(
    history: &History,
    premises: &Assumptions,
    keep_going: KeepGoing,
) -> Result<CheckReport, Complaint> {
    let initial: BTreeSet<&Value> = premises.initial.iter().filter_map(Value::as_list).flatten().collect();
    let mut verdict = CheckReport { verdict: Verdict::Holds, explored: 0, orders: Vec::new(), violation: None };
    for deeds in deeds(history)?.into_values() {
        // By size: each is part of the next.
        let mut chain: Vec<&Read> = Vec::new();
        let mut found = None;
        for read in &deeds.reads {
            verdict.explored += 1;
            if !keep_going(verdict.explored) {
                return Ok(CheckReport { verdict: Verdict::Unknown, orders: Vec::new(), violation: None, ..verdict });
            }
            let place = chain.partition_point(|other| other.has.len() < read.has.len());
            let anomaly = deeds.contradicts(read, &initial).or_else(|| disagrees(read, &chain, place));
            if let Some(anomaly) = anomaly {
                found = Some((read, anomaly));
                break;
            }
            chain.insert(place, read);
        }
        let order = deeds.order(&chain);
        let Some((read, anomaly)) = found else {
            verdict.orders.push(order);
            continue;
        };
        let prefix = read.until + 1;
        if verdict.violation.as_ref().is_none_or(|illegal| prefix < illegal.prefix) {
            verdict.verdict = Verdict::Violated;
            let (operation, anomaly) = (read.operation, Some(anomaly));
            verdict.violation =
                Some(HistoryViolation { operation, prefix, is_shortest: true, partial_orders: vec![order], anomaly });
        }
    }
    Ok(verdict)
}

fn deeds(history: &History) -> Result<BTreeMap<Option<&Value>, Deeds<'_>>, Complaint> {
    let is_read = |function: &str| matches!(function, "read" | "get");
    let keyed = history.operations.iter().all(|operation| {
        operation.asked.as_pair().is_some_and(|(_, value)| !is_read(&operation.function) || value.is_nil())
    });
    let mut sets: BTreeMap<Option<&Value>, Deeds> = BTreeMap::new();
    for (operation, index) in history.operations.iter().zip(0..) {
        let answered = match &operation.outcome {
            Outcome::Done { at, value } => Some((*at, value)),
            _ => None,
        };
        let seen = Seen { operation, answered: answered.map(|(_, value)| value) };
        let (key, asked) = under_key(keyed, &operation.asked).unwrap_or((None, &operation.asked));
        let set = sets.entry(key).or_default();
        match &*operation.function {
            "add" if matches!(operation.outcome, Outcome::Failed { .. }) => drop(set.failed.insert(asked, index)),
            "add" => {
                let add = Add { operation: index, call: operation.called, until: answered.map(|(at, _)| at) };
                set.adds.entry(asked).or_default().push(add);
            }
            name if is_read(name) => {
                let Some((until, value)) = answered else { continue };
                let value = under_key(keyed, value).map_or(value, |(_, value)| value);
                let items = match value.as_list() {
                    Some(items) => items,
                    None if value.is_nil() => continue,
                    None => return Err(seen.complains(text!("expected a set, found {value}"), HINT)),
                };
                let (call, has) = (operation.called, items.iter().collect());
                set.reads.push(Read { operation: index, call, until, items, has });
            }
            _ => return Err(seen.unknown_function(HINT)),
        }
    }
    sets.values_mut().for_each(|set| set.reads.sort_by_key(|read| read.until));
    Ok(sets)
}

impl Deeds<'_> {
    /// What a read has or lacks against what was added by then.
    fn contradicts(&self, read: &Read, initial: &BTreeSet<&Value>) -> Option<Anomaly> {
        // It is later than this: the last call of an add without which it could not have what it has.
        let (mut after, mut latest) = (read.call, None);
        for &item in &read.has {
            if initial.contains(item) {
                continue;
            }
            let adds = self.adds.get(item).map(Vec::as_slice).unwrap_or_default();
            let Some(first) = adds.iter().min_by_key(|add| add.call).filter(|add| add.call < read.until) else {
                let says = text!("read {item}, which was never added");
                let failed = self.failed.get(item).map(|add| (*add, text!("failed to add {item}")));
                return Some(Anomaly::new(
                    text!("unexpected element"),
                    failed.into_iter().chain([(read.operation, says)]),
                ));
            };
            if first.call > after {
                (after, latest) = (first.call, Some((first.operation, item)));
            }
        }
        if read.items.len() > read.has.len() {
            let mut times: BTreeMap<&Value, usize> = BTreeMap::new();
            read.items.iter().for_each(|item| *times.entry(item).or_default() += 1);
            let added = |item: &Value| self.adds.get(item).map_or(0, Vec::len) + usize::from(initial.contains(item));
            if let Some((item, times)) = times.into_iter().find(|(item, times)| *times > added(item)) {
                let says = text!("read {item} {times} times");
                return Some(Anomaly::new(text!("doubled element"), [(read.operation, says)]));
            }
        }
        let lacks = |item: &&Value| !read.has.contains(*item);
        if let Some(item) = initial.iter().find(|item| lacks(item)) {
            let says = text!("did not see {item}, which was in the initial set");
            return Some(Anomaly::new(text!("lost element"), [(read.operation, says)]));
        }
        let lost = self.adds.iter().filter(|(item, _)| lacks(item)).find_map(|(item, adds)| {
            let add = adds.iter().find(|add| add.until.is_some_and(|until| until < after))?;
            Some((*item, add.operation))
        });
        let (item, add) = lost?;
        let between = latest.map(|(later, other)| (later, text!("then added {other}")));
        let steps = [(add, text!("added {item}"))].into_iter().chain(between);
        Some(Anomaly::new(text!("lost element"), steps.chain([(read.operation, text!("did not see {item}"))])))
    }

    /// Adds and reads so that each read has what was added before it.
    fn order(&self, chain: &[&Read]) -> Vec<u32> {
        let mut added: BTreeSet<&Value> = BTreeSet::new();
        let mut order = Vec::new();
        for same in chain.chunk_by(|one, other| one.has.len() == other.has.len()) {
            let new = same[0].has.iter().copied().filter(|item| added.insert(item));
            order.extend(self.first_adds(new));
            let mut reads = same.to_vec();
            reads.sort_by_key(|read| read.call);
            order.extend(reads.iter().map(|read| read.operation));
        }
        let returned = self.adds.iter().filter(|(_, adds)| adds.iter().any(|add| add.until.is_some()));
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

/// Of two reads each has something that the other lacks, or the later one has less.
fn disagrees(read: &Read, chain: &[&Read], place: usize) -> Option<Anomaly> {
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
    // Its neighbours: with them it is in the chain, or nowhere.
    for other in place.checked_sub(1).into_iter().chain([place]).filter_map(|near| chain.get(near)) {
        let more = other.has.difference(&read.has).next();
        let less = read.has.difference(&other.has).next();
        if let (Some(more), Some(less)) = (more, less) {
            return Some(steps(other, more, Some(less)));
        }
    }
    let larger = &chain[place..];
    let before = larger.iter().find(|other| other.has.len() > read.has.len() && other.until < read.call)?;
    Some(steps(before, before.has.difference(&read.has).next()?, None))
}
