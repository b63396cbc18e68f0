//! A multi-version key-value store whose responses carry its revision, such as etcd. The revisions give the order of the
//! operations, so no search is needed.
//!
//! The store starts empty at revision 1, and each operation that changes it creates the next revision. An operation's
//! input lists the writes that it may make. Its output is `[revision [step ...]]`, with the writes that it made and the
//! states that it saw:
//!
//! | Step | Meaning |
//! |---|---|
//! | `[put key value expires]` | A write. If `expires` is true, a lease may delete the key at any later revision. |
//! | `[delete start end]` | A write that removes the keys from `start` up to but not including `end`. |
//! | `[change start end]` | In an input only: any writes to these keys, even if the operation fails. |
//! | `[read revision start end [[key modified value] ...]]` | Exactly these keys of the range existed at this revision. |
//!
//! The `revision` of an output is nil for a read that may be stale: it need not reflect the operations that returned before
//! its call, but must not reflect a later one.
//!
//! Keys are strings. An `end` of nil is no bound, and a `value` or `modified` revision of nil is not known.
//!
//! A revision that no successful operation accounts for is a gap. Only in a gap can a key change unseen, and only as an
//! indeterminate operation or a lease allows. Which of them fills which gap is not tracked, so the checker can miss a
//! violation that involves gaps, but each one that it reports is real.

use std::collections::BTreeMap;
use std::ops::Bound;

use text::{Diagnostic, text};

use super::prefix::completions;
use crate::history::{EventNumber, History, Operation, Outcome};
use crate::report::{CheckReport, HistoryViolation, Verdict};
use crate::value::Value;

#[derive(Clone, Copy)]
struct KeyRange<'h> {
    start: &'h str,
    end: Option<&'h str>,
}

/// The known fields of an existing key.
#[derive(Clone, Copy)]
struct Pair<'h> {
    modified: Option<i64>,
    value: Option<&'h Value>,
}

enum Step<'h> {
    Put { key: &'h str, value: Option<&'h Value>, expires: bool },
    Delete(KeyRange<'h>),
    Change(KeyRange<'h>),
    Read { revision: i64, range: KeyRange<'h>, pairs: Vec<(&'h str, Pair<'h>)> },
}

/// A successful operation.
struct Completed<'h> {
    index: u32,
    called_at: EventNumber,
    returned_at: EventNumber,
    revision: i64,
    is_write: bool,
    may_be_stale: bool,
    steps: Vec<Step<'h>>,
}

impl KeyRange<'_> {
    fn contains(self, key: &str) -> bool {
        key >= self.start && self.end.is_none_or(|end| key < end)
    }
}

fn parse_steps(steps: &Value) -> Option<Vec<Step<'_>>> {
    steps.as_list()?.iter().map(parse_step).collect()
}

fn parse_step(step: &Value) -> Option<Step<'_>> {
    fn range<'h>(start: &'h Value, end: &'h Value) -> Option<KeyRange<'h>> {
        Some(KeyRange { start: start.as_name()?, end: end.as_name() })
    }
    fn known(value: &Value) -> Option<&Value> {
        (!value.is_nil()).then_some(value)
    }
    fn pair(pair: &Value) -> Option<(&str, Pair<'_>)> {
        let [key, modified, value] = pair.as_list()? else { return None };
        Some((key.as_name()?, Pair { modified: modified.as_int(), value: known(value) }))
    }
    let (name, arguments) = step.as_list()?.split_first()?;
    Some(match (name.as_name()?, arguments) {
        ("put", [key, value, Value::Bool(expires)]) => {
            Step::Put { key: key.as_name()?, value: known(value), expires: *expires }
        }
        ("delete", [start, end]) => Step::Delete(range(start, end)?),
        ("change", [start, end]) => Step::Change(range(start, end)?),
        ("read", [revision, start, end, pairs]) => Step::Read {
            revision: revision.as_int()?,
            range: range(start, end)?,
            pairs: pairs.as_list()?.iter().map(pair).collect::<Option<_>>()?,
        },
        _ => return None,
    })
}

fn invalid(operation: &Operation) -> Diagnostic {
    operation.position.error(text!("the model has no function `{function}`", function = operation.function), "")
}

/// A key's last known state.
#[derive(Clone, Copy)]
struct Entry<'h> {
    pair: Pair<'h>,
    expires: bool,
    /// The last revision at which the key is known to have had this state.
    confirmed: i64,
}

/// The store as of a revision, as far as the history reveals it.
#[derive(Default)]
struct Replay<'h> {
    existing: BTreeMap<&'h str, Entry<'h>>,
    /// The last revision at which a key that once existed is known to have been absent.
    absent_at: BTreeMap<&'h str, i64>,
    /// The revisions of the successful writes so far, in order.
    written: Vec<i64>,
    /// The newest gap so far.
    last_gap: i64,
    /// The writes of the indeterminate operations with their calls: the puts by key, and the others.
    possible_puts: BTreeMap<&'h str, Vec<(EventNumber, Step<'h>)>>,
    possible_others: Vec<(EventNumber, Step<'h>)>,
}

impl<'h> Replay<'h> {
    fn add_indeterminate(&mut self, called_at: EventNumber, step: Step<'h>) {
        match step {
            Step::Put { key, .. } => self.possible_puts.entry(key).or_default().push((called_at, step)),
            _ => self.possible_others.push((called_at, step)),
        }
    }

    /// Whether an indeterminate operation that was called before `by` can leave a key in this state.
    fn is_possible(&self, key: &str, state: Option<Pair<'_>>, by: EventNumber) -> bool {
        let steps = self.possible_puts.get(key).into_iter().flatten().chain(&self.possible_others);
        steps.filter(|(called_at, _)| *called_at < by).any(|(_, step)| match (step, state) {
            (Step::Put { value, .. }, Some(pair)) => are_compatible(*value, pair.value),
            (Step::Put { expires, .. }, None) => *expires,
            (Step::Delete(range), None) | (Step::Change(range), _) => range.contains(key),
            _ => false,
        })
    }

    fn keys_in(&self, range: KeyRange<'h>) -> Vec<&'h str> {
        let keys = self.existing.range::<str, _>((Bound::Included(range.start), Bound::Unbounded)).map(|(key, _)| *key);
        keys.take_while(|key| range.contains(key)).collect()
    }

    fn remove(&mut self, key: &'h str, revision: i64) {
        self.existing.remove(key);
        self.absent_at.insert(key, revision);
    }

    /// Applies a step of an operation that returned at `by`. Returns false if the step contradicts the earlier ones.
    fn apply(&mut self, step: &Step<'h>, revision: i64, by: EventNumber) -> bool {
        let is_write = !matches!(step, Step::Read { .. });
        let last_written = self.written.last().copied().unwrap_or(1);
        let last_unaccounted = revision - i64::from(is_write);
        if last_unaccounted > last_written {
            self.last_gap = last_unaccounted;
        }
        if is_write && revision > last_written {
            self.written.push(revision);
        }
        match *step {
            Step::Put { key, value, expires } => {
                let pair = Pair { modified: Some(revision), value };
                self.existing.insert(key, Entry { pair, expires, confirmed: revision });
                true
            }
            Step::Delete(range) | Step::Change(range) => {
                self.keys_in(range).into_iter().for_each(|key| self.remove(key, revision));
                true
            }
            Step::Read { range, ref pairs, .. } => {
                let is_missing = |key: &&str| pairs.binary_search_by_key(key, |(found, _)| *found).is_err();
                let missing: Vec<&str> = self.keys_in(range).into_iter().filter(is_missing).collect();
                missing.into_iter().all(|key| self.observe_absent(key, revision, by))
                    && pairs.iter().all(|(key, pair)| self.observe(key, *pair, revision, by))
            }
        }
    }

    fn observe_absent(&mut self, key: &'h str, revision: i64, by: EventNumber) -> bool {
        let Some(&Entry { expires, confirmed, .. }) = self.existing.get(key) else { return true };
        self.remove(key, revision);
        self.last_gap > confirmed && (expires || self.is_possible(key, None, by))
    }

    fn observe(&mut self, key: &'h str, seen: Pair<'h>, revision: i64, by: EventNumber) -> bool {
        let known = self.existing.get(key).copied();
        let since = known.map_or_else(|| self.absent_at.get(key).copied().unwrap_or(1), |entry| entry.confirmed);
        let is_gap =
            |modified| modified > since && modified <= revision && self.written.binary_search(&modified).is_err();
        let may_be_new =
            self.last_gap > since && seen.modified.is_none_or(is_gap) && self.is_possible(key, Some(seen), by);
        let unchanged = known.filter(|Entry { pair, .. }| {
            are_compatible(pair.modified, seen.modified) && are_compatible(pair.value, seen.value)
        });
        let pair = match unchanged {
            Some(Entry { pair, .. }) if !may_be_new => {
                Pair { modified: pair.modified.or(seen.modified), value: pair.value.or(seen.value) }
            }
            _ => seen,
        };
        let expires = known.is_some_and(|entry| entry.expires);
        self.existing.insert(key, Entry { pair, expires, confirmed: revision });
        unchanged.is_some() || may_be_new
    }
}

/// Whether two things that may be unknown can be equal.
fn are_compatible<T: PartialEq>(one: Option<T>, other: Option<T>) -> bool {
    one.zip(other).is_none_or(|(one, other)| one == other)
}

/// Whether the operations, sorted by revision with writes first, have distinct write revisions and respect real time.
fn respects_real_time(sorted: &[Completed<'_>]) -> bool {
    let (mut latest_call, mut last_write) = (0, 1);
    sorted.iter().all(|operation| {
        if !operation.may_be_stale {
            latest_call = latest_call.max(operation.called_at);
        }
        let is_new = !operation.is_write || std::mem::replace(&mut last_write, operation.revision) < operation.revision;
        is_new && latest_call <= operation.returned_at
    })
}

/// Returns the order of the operations that return among the first `events`, if it is valid.
fn find_order(history: &History, events: EventNumber) -> Result<Option<Vec<u32>>, Diagnostic> {
    let (mut replay, mut completed) = (Replay::default(), Vec::new());
    for (operation, index) in history.operations.iter().zip(0..).filter(|(operation, _)| operation.called_at < events) {
        let called_at = operation.called_at;
        match &operation.outcome {
            Outcome::Ok { at, value } if *at < events => {
                let output = value.as_pair().and_then(|(revision, steps)| match (revision, parse_steps(steps)?) {
                    (Value::Nil, steps) => match steps[..] {
                        [Step::Read { revision, .. }, ..] => Some((revision, steps, true)),
                        _ => Some((0, steps, true)),
                    },
                    (revision, steps) => Some((revision.as_int()?, steps, false)),
                });
                let (revision, steps, may_be_stale) = output.ok_or_else(|| invalid(operation))?;
                let is_write = steps.iter().any(|step| !matches!(step, Step::Read { .. }));
                completed.push(Completed {
                    index,
                    called_at,
                    returned_at: *at,
                    revision,
                    is_write,
                    may_be_stale,
                    steps,
                });
            }
            outcome => {
                let mut steps = parse_steps(&operation.input).ok_or_else(|| invalid(operation))?;
                steps.retain(|step| matches!(step, Step::Change(_)) || !matches!(outcome, Outcome::Failed { .. }));
                steps.into_iter().for_each(|step| replay.add_indeterminate(called_at, step));
            }
        }
    }
    completed.sort_unstable_by_key(|operation| (operation.revision, !operation.is_write, operation.called_at));
    // A revision's writes come first, in their own order, and then the reads of that revision.
    let mut steps = Vec::new();
    for operation in &completed {
        for step in &operation.steps {
            let read_at = if let Step::Read { revision, .. } = step { Some(*revision) } else { None };
            steps.push(((read_at.unwrap_or(operation.revision), read_at.is_some(), steps.len()), step, operation));
        }
    }
    steps.sort_unstable_by_key(|(position, ..)| *position);
    let is_valid = respects_real_time(&completed)
        && steps.iter().all(|((revision, ..), step, operation)| replay.apply(step, *revision, operation.returned_at));
    Ok(is_valid.then(|| completed.iter().map(|operation| operation.index).collect()))
}

/// Checks linearizability. For a violation, it bisects for the return that makes the history invalid.
pub(super) fn check(history: &History) -> Result<CheckReport, Diagnostic> {
    let explored = history.operations.len() as u64;
    if let Some(order) = find_order(history, history.events)? {
        return Ok(CheckReport { verdict: Verdict::Holds, explored, orders: vec![order], violation: None });
    }
    let completions = completions(history);
    let (mut first, mut last, mut valid_order) = (0, completions.len() - 1, Vec::new());
    while first < last {
        let middle = first.midpoint(last);
        match find_order(history, completions[middle].0)? {
            Some(order) => (first, valid_order) = (middle + 1, order),
            None => last = middle,
        }
    }
    let (prefix, operation) = completions[first];
    let violation =
        HistoryViolation { operation, prefix, is_shortest: true, partial_orders: vec![valid_order], anomaly: None };
    Ok(CheckReport { verdict: Verdict::Violated, explored, orders: Vec::new(), violation: Some(violation) })
}
