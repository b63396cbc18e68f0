//! What reads say by themselves and against each other, and in which order lists grew.

use std::collections::BTreeMap;

use text::{Text, text};

use super::super::super::history::{Complaint, History};
use super::super::super::report::Anomaly;
use super::super::super::value::Value;
use super::{Initial, Part, Transaction};

/// A list as far as anybody saw it, and who appended to it.
#[derive(Default)]
pub(super) struct List<'h> {
    /// The longest that was read, and by whom.
    pub seen: &'h [Value],
    by: u32,
    /// Places of transactions that may have happened, by what they appended.
    pub writers: BTreeMap<&'h Value, usize>,
    failed: BTreeMap<&'h Value, usize>,
    /// So many elements were there at the start.
    pub initial: usize,
}

pub(super) type Lists<'h> = BTreeMap<&'h Value, List<'h>>;

/// The lists, or what is wrong with a read.
pub(super) fn lists<'h>(
    transactions: &[Transaction<'h>],
    history: &History,
    initial: &Initial<'h>,
) -> Result<Result<Lists<'h>, Anomaly>, Complaint> {
    let mut lists = Lists::new();
    for (key, elements) in initial {
        lists.insert(key, List { seen: elements, initial: elements.len(), ..List::default() });
    }
    for (place, transaction) in transactions.iter().enumerate() {
        for part in &transaction.parts {
            let Part::Append(key, element) = part else { continue };
            let list = lists.entry(key).or_default();
            let writers = if transaction.has_failed { &mut list.failed } else { &mut list.writers };
            let before = writers.insert(element, place);
            if let Some(before) = before.filter(|_| !transaction.has_failed) {
                let [first, again] = [before, place].map(|place| transactions[place].operation as usize);
                let message = text!(
                    "duplicate append of {element} to {key} (first: {place})",
                    place = history.operations[first].place.text()
                );
                let hint = text!("the list-append checker needs the elements of each key to be unique");
                return Err(Complaint::new(history.operations[again].place, message, hint));
            }
        }
    }
    let answered = || transactions.iter().filter(|transaction| transaction.until.is_some());
    if let Some(wrong) = answered().find_map(internal) {
        return Ok(Err(wrong));
    }
    for transaction in answered() {
        for (key, read) in transaction.reads() {
            if let Some(wrong) = disagrees(transaction, key, read, lists.entry(key).or_default()) {
                return Ok(Err(wrong));
            }
        }
    }
    for (place, transaction) in transactions.iter().enumerate() {
        for (key, read) in transaction.reads() {
            if let Some(wrong) = unfounded(transactions, place, key, read, &lists[key]) {
                return Ok(Err(wrong));
            }
        }
    }
    Ok(Ok(lists))
}

impl<'h> Transaction<'h> {
    /// What it was answered.
    pub fn reads(&self) -> impl Iterator<Item = (&'h Value, &'h [Value])> {
        self.parts.iter().filter_map(|part| match part {
            Part::Read(key, Some(read)) => Some((*key, *read)),
            _ => None,
        })
    }
}

/// What a transaction reads has to end with what it appended itself, and to be what it read before.
fn internal(transaction: &Transaction) -> Option<Anomaly> {
    // What it read, and what it appended since.
    type Known<'h> = (Option<&'h [Value]>, Vec<&'h Value>);
    let mut known: BTreeMap<&Value, Known> = BTreeMap::new();
    for part in &transaction.parts {
        match part {
            Part::Append(key, element) => {
                let (before, own) = known.entry(key).or_default();
                if before.is_some_and(|before| before.contains(element)) {
                    let says = text!("read {element} in {key} before appending it");
                    return Some(Anomaly::new(Text::verbatim("future-read"), [(transaction.operation, says)]));
                }
                own.push(element);
            }
            Part::Read(_, None) => {}
            Part::Read(key, Some(read)) => {
                let (before, own) = known.entry(key).or_default();
                let fits = match read.len().checked_sub(own.len()) {
                    Some(length) => {
                        before.is_none_or(|before| *before == read[..length])
                            && read[length..].iter().zip(own.iter()).all(|(one, other)| one == *other)
                    }
                    None => false,
                };
                if !fits {
                    let says =
                        text!("read {list} in {key}, contradicting its own earlier operations", list = shown(read));
                    return Some(Anomaly::new(Text::verbatim("internal"), [(transaction.operation, says)]));
                }
                (*before, *own) = (Some(*read), Vec::new());
            }
        }
    }
    None
}

pub(super) fn shown(list: &[Value]) -> Value {
    Value::list(list.iter().cloned())
}

/// Of any two reads of a list one begins with the other.
fn disagrees<'h>(transaction: &Transaction, key: &Value, read: &'h [Value], list: &mut List<'h>) -> Option<Anomaly> {
    let (short, long) = if read.len() < list.seen.len() { (read, list.seen) } else { (list.seen, read) };
    if !long.starts_with(short) {
        let says = |read| text!("read {list} in {key}", list = shown(read));
        if list.by == transaction.operation || list.seen.len() == list.initial {
            return Some(Anomaly::new(Text::verbatim("incompatible-order"), [(transaction.operation, says(read))]));
        }
        let steps = [(list.by, says(list.seen)), (transaction.operation, says(read))];
        return Some(Anomaly::new(Text::verbatim("incompatible-order"), steps));
    }
    if read.len() > list.seen.len() {
        (list.seen, list.by) = (read, transaction.operation);
    }
    None
}

/// What is read was appended once, by a transaction that did not fail and had no more to append there.
fn unfounded(transactions: &[Transaction], place: usize, key: &Value, read: &[Value], list: &List) -> Option<Anomaly> {
    let reader = transactions[place].operation;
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
    let appended = read.iter().skip(list.initial);
    let unknown = appended.clone().find(|element| !list.writers.contains_key(element));
    if let Some(element) = unknown {
        let says = text!("read {element} in {key}");
        return Some(match list.failed.get(element) {
            Some(writer) => {
                let failed = (transactions[*writer].operation, text!("failed to append {element} to {key}"));
                Anomaly::new(Text::verbatim("G1a"), [failed, (reader, says)])
            }
            None => Anomaly::new(
                Text::verbatim("garbage-read"),
                [(reader, text!("read {element} in {key}, which was never appended"))],
            ),
        });
    }
    let last = appended.last()?;
    let writer = list.writers[last];
    let own = transactions[writer].parts.iter().filter_map(|part| match part {
        Part::Append(other, element) if *other == key => Some(*element),
        _ => None,
    });
    let next = own.skip_while(|element| *element != last).nth(1)?;
    let writes = (transactions[writer].operation, text!("appended {last} and then {next} to {key}"));
    (writer != place).then(|| {
        Anomaly::new(Text::verbatim("G1b"), [writes, (reader, text!("read {last} as the last element of {key}"))])
    })
}
