//! Infers the version order of each list from its reads, and finds the anomalies that need no dependency graph.

use std::collections::BTreeMap;

use text::{Diagnostic, Text, text};

use super::{InitialLists, MicroOp, Transaction};
use crate::history::History;
use crate::report::Anomaly;
use crate::value::Value;

/// The reads and appends of one key.
#[derive(Default)]
pub(super) struct ListVersions<'h> {
    /// The longest list that was read. All other reads must be prefixes of it.
    pub longest_read: &'h [Value],
    longest_reader: u32,
    /// For each element, the index of the transaction that appended it and did not fail.
    pub writers: BTreeMap<&'h Value, usize>,
    failed: BTreeMap<&'h Value, usize>,
    /// The length of the initial list.
    pub initial_len: usize,
}

pub(super) type Lists<'h> = BTreeMap<&'h Value, ListVersions<'h>>;

/// Returns the versions of each list, or the first anomaly in a read. Fails if an element is appended twice to one key.
pub(super) fn infer_versions<'h>(
    transactions: &[Transaction<'h>],
    history: &History,
    initial: &InitialLists<'h>,
) -> Result<Result<Lists<'h>, Anomaly>, Diagnostic> {
    let mut lists = Lists::new();
    for (key, elements) in initial {
        lists.insert(
            key,
            ListVersions { longest_read: elements, initial_len: elements.len(), ..ListVersions::default() },
        );
    }
    for (index, transaction) in transactions.iter().enumerate() {
        for micro_op in &transaction.micro_ops {
            let MicroOp::Append(key, element) = micro_op else { continue };
            let list = lists.entry(key).or_default();
            let writers = if transaction.has_failed { &mut list.failed } else { &mut list.writers };
            let before = writers.insert(element, index);
            if let Some(before) = before.filter(|_| !transaction.has_failed) {
                let [first, again] = [before, index].map(|index| transactions[index].operation as usize);
                let message = text!(
                    "duplicate append of {element} to {key} (first: {place})",
                    place = history.operations[first].position.text()
                );
                let hint = text!("the list-append checker needs the elements of each key to be unique");
                return Err(history.operations[again].position.error(message, hint));
            }
        }
    }
    let completed = || transactions.iter().filter(|transaction| transaction.ret.is_some());
    if let Some(anomaly) = completed().find_map(check_internal) {
        return Ok(Err(anomaly));
    }
    for transaction in completed() {
        for (key, read) in transaction.reads() {
            if let Some(anomaly) = check_prefix_order(transaction, key, read, lists.entry(key).or_default()) {
                return Ok(Err(anomaly));
            }
        }
    }
    for (index, transaction) in transactions.iter().enumerate() {
        for (key, read) in transaction.reads() {
            if let Some(anomaly) = check_elements(transactions, index, key, read, &lists[key]) {
                return Ok(Err(anomaly));
            }
        }
    }
    Ok(Ok(lists))
}

impl<'h> Transaction<'h> {
    /// Returns the key and result of each completed read.
    pub fn reads(&self) -> impl Iterator<Item = (&'h Value, &'h [Value])> {
        self.micro_ops.iter().filter_map(|micro_op| match micro_op {
            MicroOp::Read(key, Some(read)) => Some((*key, *read)),
            _ => None,
        })
    }
}

/// Checks that each read equals the transaction's previous read, if any, followed by its own appends since.
fn check_internal(transaction: &Transaction) -> Option<Anomaly> {
    // The last read of a key, and the transaction's appends since.
    type Known<'h> = (Option<&'h [Value]>, Vec<&'h Value>);
    let mut known: BTreeMap<&Value, Known> = BTreeMap::new();
    for micro_op in &transaction.micro_ops {
        match micro_op {
            MicroOp::Append(key, element) => {
                let (before, own) = known.entry(key).or_default();
                if before.is_some_and(|before| before.contains(element)) {
                    let description = text!("read {element} in {key} before appending it");
                    return Some(Anomaly::new(Text::verbatim("future-read"), [(transaction.operation, description)]));
                }
                own.push(element);
            }
            MicroOp::Read(_, None) => {}
            MicroOp::Read(key, Some(read)) => {
                let (before, own) = known.entry(key).or_default();
                let fits = match read.len().checked_sub(own.len()) {
                    Some(length) => {
                        before.is_none_or(|before| *before == read[..length])
                            && read[length..].iter().zip(own.iter()).all(|(one, other)| one == *other)
                    }
                    None => false,
                };
                if !fits {
                    let description = text!(
                        "read {list} in {key}, contradicting its own earlier operations",
                        list = list_value(read)
                    );
                    return Some(Anomaly::new(Text::verbatim("internal"), [(transaction.operation, description)]));
                }
                (*before, *own) = (Some(*read), Vec::new());
            }
        }
    }
    None
}

pub(super) fn list_value(list: &[Value]) -> Value {
    Value::list(list.iter().cloned())
}

/// Checks that of any two reads of a key, one is a prefix of the other. Updates the longest read.
fn check_prefix_order<'h>(
    transaction: &Transaction,
    key: &Value,
    read: &'h [Value],
    list: &mut ListVersions<'h>,
) -> Option<Anomaly> {
    let (short, long) =
        if read.len() < list.longest_read.len() { (read, list.longest_read) } else { (list.longest_read, read) };
    if !long.starts_with(short) {
        let description = |read| text!("read {list} in {key}", list = list_value(read));
        if list.longest_reader == transaction.operation || list.longest_read.len() == list.initial_len {
            return Some(Anomaly::new(
                Text::verbatim("incompatible-order"),
                [(transaction.operation, description(read))],
            ));
        }
        let steps = [(list.longest_reader, description(list.longest_read)), (transaction.operation, description(read))];
        return Some(Anomaly::new(Text::verbatim("incompatible-order"), steps));
    }
    if read.len() > list.longest_read.len() {
        (list.longest_read, list.longest_reader) = (read, transaction.operation);
    }
    None
}

/// Checks a read for duplicates, garbage, aborted appends (G1a) and intermediate states (G1b).
fn check_elements(
    transactions: &[Transaction],
    index: usize,
    key: &Value,
    read: &[Value],
    list: &ListVersions,
) -> Option<Anomaly> {
    let reader = transactions[index].operation;
    let mut times: BTreeMap<&Value, u32> = BTreeMap::new();
    for element in read {
        *times.entry(element).or_default() += 1;
    }
    if let Some((element, times)) = times.into_iter().find(|(_, times)| *times > 1) {
        return Some(Anomaly::new(
            Text::verbatim("duplicate-elements"),
            [(reader, text!("read {element} {times} times in {key}"))],
        ));
    }
    let appended = read.iter().skip(list.initial_len);
    let unknown = appended.clone().find(|element| !list.writers.contains_key(element));
    if let Some(element) = unknown {
        let description = text!("read {element} in {key}");
        return Some(match list.failed.get(element) {
            Some(writer) => {
                let failed = (transactions[*writer].operation, text!("failed to append {element} to {key}"));
                Anomaly::new(Text::verbatim("G1a"), [failed, (reader, description)])
            }
            None => Anomaly::new(
                Text::verbatim("garbage-read"),
                [(reader, text!("read {element} in {key}, which was never appended"))],
            ),
        });
    }
    let last = appended.last()?;
    let writer = list.writers[last];
    let own = transactions[writer].micro_ops.iter().filter_map(|micro_op| match micro_op {
        MicroOp::Append(other, element) if *other == key => Some(*element),
        _ => None,
    });
    let next = own.skip_while(|element| *element != last).nth(1)?;
    let writes = (transactions[writer].operation, text!("appended {last} and then {next} to {key}"));
    (writer != index).then(|| {
        Anomaly::new(Text::verbatim("G1b"), [writes, (reader, text!("read {last} as the last element of {key}"))])
    })
}
