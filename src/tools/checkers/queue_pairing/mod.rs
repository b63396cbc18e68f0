//! Linearizability of queues with repeated values, by pairing the n-th enqueue with the n-th dequeue.
//!
//! A candidate order is a sequence of *placements*: pairs of an enqueue and its dequeue, with empty dequeues between them.
//! The linearization points follow from it. A configuration is therefore just the set of placed operations, however far
//! the dequeues lag behind and in whichever order they were placed.
//!
//! A sequence is valid if no enqueue returns before the call of an earlier enqueue, and no dequeue returns before the call
//! of an earlier enqueue or dequeue. An operation that is called before every unplaced operation returns is *free*: it stays
//! free, and placing it does not constrain later placements. That leaves few choices:
//! - an empty dequeue is placed as soon as it is free;
//! - among enqueues of equal values, the one that returns first is placed first, and likewise for dequeues; they are placed
//!   without branching unless one that is not free yet returns earlier;
//! - a value that is never dequeued stays in the queue, behind all others;
//! - an indeterminate dequeue removes a surplus value, and only when that value must be placed next;
//! - an indeterminate enqueue supplies a dequeued value, and only when that dequeue must be placed next.
//!
//! A dequeue with a late call can prevent an empty dequeue from preceding the next enqueue. The search branches in that case.

#[cfg(test)]
mod tests;

use crate::linearizability::{KeepGoing, POLL_INTERVAL};
use crate::model::{LookupMap, TimedOp};
use crate::visited::{MAX_MEMORY_WORDS, is_subset};

/// An interned value.
pub(super) type ValueId = u32;

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum QueueAction {
    Enqueue(ValueId),
    /// With the dequeued value, or `None` if the dequeue is indeterminate.
    Dequeue(Option<ValueId>),
    DequeueEmpty,
}

pub(super) enum QueueOutcome {
    Order(Vec<u32>),
    NoOrder,
    Stopped,
}

/// Searches for a linearization of a queue that starts with `initial`. Also returns the number of configurations explored.
pub(super) fn find_order(
    initial: &[ValueId],
    timed_ops: &[TimedOp<QueueAction>],
    keep_going: KeepGoing,
) -> (QueueOutcome, u64) {
    let mut search = Search { history: QueueHistory::new(initial, timed_ops), steps: Vec::new(), explored: 0 };
    if search.history.has_excess_dequeues() {
        return (QueueOutcome::NoOrder, 0);
    }
    let outcome = search.search_greedy().unwrap_or_else(|| search.search_widening(INITIAL_WIDTH, keep_going));
    (outcome, search.explored)
}

/// An operation that must be placed. Times are event numbers, shifted so that the initial values precede all events.
struct Completed {
    /// `None` for an empty dequeue.
    value: Option<ValueId>,
    call: u32,
    ret: u32,
    /// `None` for a value of the initial queue.
    operation: Option<u32>,
    /// The operations with the same value whose intervals are nested in this one.
    nested: Vec<u32>,
}

/// All enqueues, or all dequeues, sorted by call.
#[derive(Default)]
struct Side {
    completed: Vec<Completed>,
    by_value: Vec<Vec<u32>>,
    /// The call and operation index of each indeterminate operation, by value.
    optional: Vec<Vec<(u32, u32)>>,
}

/// A set of indexes: `full_words` words of ones, followed by `words`, the last of which is not zero.
#[derive(Clone, Default, PartialEq, Eq, Hash)]
struct BitSet {
    full_words: u32,
    words: Vec<u64>,
}

impl BitSet {
    fn contains(&self, index: u32) -> bool {
        let Some(word) = (index / 64).checked_sub(self.full_words) else { return true };
        self.words.get(word as usize).is_some_and(|word| word & 1 << (index % 64) != 0)
    }

    fn with(&self, index: u32) -> BitSet {
        let BitSet { mut full_words, mut words } = self.clone();
        let word = (index / 64 - full_words) as usize;
        words.resize(words.len().max(word + 1), 0);
        words[word] |= 1 << (index % 64);
        let full_prefix = words.iter().take_while(|word| **word == u64::MAX).count();
        words.drain(..full_prefix);
        full_words += full_prefix as u32;
        BitSet { full_words, words }
    }
}

/// The unplaced operations of a side that are called before its earliest unplaced return, `bound`. Sorted by return.
struct Window {
    pending: Vec<u32>,
    bound: u32,
}

impl Side {
    fn add(&mut self, value: Option<ValueId>, call: u32, ret: Option<u32>, operation: Option<u32>) {
        match (ret, operation) {
            (Some(ret), _) => self.completed.push(Completed { value, call, ret, operation, nested: Vec::new() }),
            // An indeterminate dequeue has no value, so all of them are in pool 0.
            (None, Some(operation)) => list_at(&mut self.optional, value.unwrap_or_default()).push((call, operation)),
            (None, None) => (),
        }
    }

    /// Sorts and indexes the operations, after the last [`Side::add`].
    fn finish(&mut self) {
        self.optional.iter_mut().for_each(|pool| pool.sort_by_key(|(call, _)| *call));
        self.completed.sort_by_key(|candidate| candidate.call);
        for index in 0..self.completed.len() {
            let Completed { value, ret, .. } = self.completed[index];
            let later =
                (index as u32 + 1..).zip(&self.completed[index + 1..]).take_while(|(_, other)| other.call < ret);
            let nested = later.filter(|(_, other)| other.value == value && other.ret < ret);
            self.completed[index].nested = nested.map(|(other, _)| other).collect();
            value.into_iter().for_each(|value| list_at(&mut self.by_value, value).push(index as u32));
        }
    }

    fn get(&self, index: u32) -> &Completed {
        &self.completed[index as usize]
    }

    fn window(&self, placed: &BitSet) -> Window {
        let mut window = Window { pending: Vec::new(), bound: u32::MAX };
        for (index, candidate) in (0..).zip(&self.completed).skip(placed.full_words as usize * 64) {
            if candidate.call > window.bound {
                break;
            }
            if !placed.contains(index) {
                window.bound = window.bound.min(candidate.ret);
                window.pending.push(index);
            }
        }
        window.pending.sort_unstable_by_key(|&index| self.get(index).ret);
        window
    }

    /// Whether all operations with the same value that are nested in this one are placed.
    fn is_innermost(&self, index: u32, placed: &BitSet) -> bool {
        self.get(index).nested.iter().all(|&other| placed.contains(other))
    }

    /// Returns the indeterminate operations with this value.
    fn pool(&self, value: ValueId) -> &[(u32, u32)] {
        self.optional.get(value as usize).map_or(&[], Vec::as_slice)
    }

    /// Returns the number of unplaced operations with this value.
    fn pending_count(&self, value: ValueId, placed: &BitSet) -> usize {
        let all = self.by_value.get(value as usize).map_or(&[][..], Vec::as_slice);
        all[all.partition_point(|index| index / 64 < placed.full_words)..]
            .iter()
            .filter(|index| !placed.contains(**index))
            .count()
    }
}

fn list_at<T: Default>(lists: &mut Vec<Vec<T>>, position: u32) -> &mut Vec<T> {
    let position = position as usize;
    if lists.len() <= position {
        lists.resize_with(position + 1, Vec::new);
    }
    &mut lists[position]
}

struct QueueHistory {
    enqueues: Side,
    dequeues: Side,
    /// For each value, whether its indeterminate enqueues are used at most once each. Otherwise they repeat without limit.
    counted_values: Vec<bool>,
    /// The dequeues that found the queue empty, sorted by call.
    empty_dequeues: Vec<u32>,
}

/// A completed operation, or the next unused one of a pool of indeterminate operations.
#[derive(Clone, Copy)]
enum OpRef {
    Completed(u32),
    Optional(ValueId),
}

#[derive(Clone, Copy)]
enum Placement {
    Pair { enqueue: OpRef, dequeue: OpRef },
    EmptyDequeue(u32),
}

type StepId = u32;

struct Step {
    parent: Option<StepId>,
    placement: Placement,
}

/// The placed operations, which determine the valid continuations.
#[derive(Clone, Default)]
struct Configuration {
    enqueues: BitSet,
    dequeues: BitSet,
    /// The values of the placed indeterminate enqueues that are counted, sorted.
    used_enqueues: Vec<ValueId>,
    /// The number of placed indeterminate dequeues.
    used_dequeues: u32,
    latest_dequeue_call: u32,
    last_step: Option<StepId>,
}

impl QueueHistory {
    fn new(initial: &[ValueId], timed_ops: &[TimedOp<QueueAction>]) -> QueueHistory {
        let (mut enqueues, mut dequeues) = (Side::default(), Side::default());
        for (value, position) in initial.iter().zip(0..) {
            enqueues.add(Some(*value), 2 * position, Some(2 * position + 1), None);
        }
        let start = 2 * initial.len() as u32;
        for timed_op in timed_ops {
            let (call, ret, operation) =
                (start + timed_op.call, timed_op.ret.map(|ret| start + ret), Some(timed_op.operation));
            match timed_op.op {
                QueueAction::Enqueue(value) => enqueues.add(Some(value), call, ret, operation),
                QueueAction::Dequeue(value) => dequeues.add(value, call, ret.filter(|_| value.is_some()), operation),
                QueueAction::DequeueEmpty => dequeues.add(None, call, ret, operation),
            }
        }
        enqueues.finish();
        dequeues.finish();
        let empty_dequeues = (0..)
            .zip(&dequeues.completed)
            .filter(|(_, candidate)| candidate.value.is_none())
            .map(|(index, _)| index)
            .collect();
        let counted_values = vec![true; enqueues.optional.len()];
        QueueHistory { enqueues, dequeues, counted_values, empty_dequeues }
    }

    /// Whether some value is dequeued more often than it can have been enqueued.
    fn has_excess_dequeues(&self) -> bool {
        (0..).zip(&self.dequeues.by_value).any(|(value, dequeues)| {
            dequeues.len() > self.enqueues.pending_count(value, &BitSet::default()) + self.enqueues.pool(value).len()
        })
    }

    /// Returns the non-redundant next placements, most promising first, or `None` if all completed dequeues are placed.
    fn moves(&self, from: &Configuration) -> Option<Vec<Placement>> {
        let (enqueues, dequeues) = (self.enqueues.window(&from.enqueues), self.dequeues.window(&from.dequeues));
        let first_dequeue = self.dequeues.get(*dequeues.pending.first()?);
        let is_free_empty_dequeue = |&&index: &&u32| {
            let candidate = self.dequeues.get(index);
            candidate.value.is_none() && candidate.call.max(from.latest_dequeue_call) < enqueues.bound
        };
        if let Some(&index) = dequeues.pending.iter().find(is_free_empty_dequeue) {
            return Some(vec![Placement::EmptyDequeue(index)]);
        }
        let first_empty = self.empty_dequeues.iter().find(|&&index| !from.dequeues.contains(index));
        let first_empty = first_empty.map_or(u32::MAX, |&index| self.dequeues.get(index).call);
        let is_harmless = |candidate: &Completed| {
            candidate.call < enqueues.bound.max(from.latest_dequeue_call + 1) || first_empty > candidate.ret
        };
        let enqueue_of = |value: ValueId| {
            let fits = |candidate: &Completed| candidate.value == Some(value) && candidate.call < dequeues.bound;
            enqueues.pending.iter().copied().find(|&index| fits(self.enqueues.get(index)))
        };
        let mut moves = Vec::new();
        // Values for which no later dequeue in the window can be a better choice.
        let mut settled: Vec<ValueId> = Vec::new();
        for &index in &dequeues.pending {
            let candidate = self.dequeues.get(index);
            let Some(value) = candidate.value.filter(|value| !settled.contains(value)) else { continue };
            let Some(enqueue) = enqueue_of(value) else { continue };
            let pair = Placement::Pair { enqueue: OpRef::Completed(enqueue), dequeue: OpRef::Completed(index) };
            if is_harmless(candidate) {
                if self.dequeues.is_innermost(index, &from.dequeues)
                    && self.enqueues.is_innermost(enqueue, &from.enqueues)
                {
                    return Some(vec![pair]);
                }
                settled.push(value);
            }
            moves.push(pair);
        }
        if let Some(value) = first_dequeue.value.filter(|value| enqueue_of(*value).is_none()) {
            let next = self.enqueues.pool(value).get(from.used_enqueues(value));
            let next = next.filter(|(call, _)| *call < enqueues.bound.min(dequeues.bound));
            let pair =
                Placement::Pair { enqueue: OpRef::Optional(value), dequeue: OpRef::Completed(dequeues.pending[0]) };
            moves.extend(next.map(|_| pair));
        }
        if let Some(&first) = enqueues.pending.first()
            && let Completed { value: Some(value), call, .. } = *self.enqueues.get(first)
            && call < dequeues.bound
            && !settled.contains(&value)
            && self.dequeues.pool(0).get(from.used_dequeues as usize).is_some_and(|(call, _)| *call < dequeues.bound)
            && self.has_surplus(value, from)
        {
            moves.push(Placement::Pair { enqueue: OpRef::Completed(first), dequeue: OpRef::Optional(0) });
        }
        Some(moves)
    }

    /// Whether more copies of a value are available than the remaining completed dequeues need.
    fn has_surplus(&self, value: ValueId, from: &Configuration) -> bool {
        let optional_count = self.enqueues.pool(value).len();
        optional_count > 0 && !self.is_counted(value)
            || self.enqueues.pending_count(value, &from.enqueues) + optional_count - from.used_enqueues(value)
                > self.dequeues.pending_count(value, &from.dequeues)
    }

    fn is_counted(&self, value: ValueId) -> bool {
        self.counted_values[value as usize]
    }

    fn apply(&self, from: &Configuration, placement: Placement) -> Configuration {
        let mut next = from.clone();
        let dequeue = match placement {
            Placement::EmptyDequeue(index) => OpRef::Completed(index),
            Placement::Pair { enqueue, dequeue } => {
                match enqueue {
                    OpRef::Completed(index) => next.enqueues = from.enqueues.with(index),
                    OpRef::Optional(value) if self.is_counted(value) => {
                        next.used_enqueues.insert(from.used_enqueues.partition_point(|other| *other < value), value);
                    }
                    OpRef::Optional(_) => (),
                }
                dequeue
            }
        };
        let call = match dequeue {
            OpRef::Completed(index) => {
                next.dequeues = from.dequeues.with(index);
                self.dequeues.get(index).call
            }
            OpRef::Optional(pool) => {
                next.used_dequeues += 1;
                self.dequeues.pool(pool)[from.used_dequeues as usize].0
            }
        };
        next.latest_dequeue_call = from.latest_dequeue_call.max(call);
        next
    }

    /// Returns the values whose indeterminate enqueues are used too often, or before their calls.
    fn overused_values(&self, placements: &[Placement]) -> Vec<ValueId> {
        let mut from = Configuration::default();
        let mut used_enqueues: Vec<u32> = vec![0; self.counted_values.len()];
        let mut overused = Vec::new();
        for placement in placements {
            if let Placement::Pair { enqueue: OpRef::Optional(value), .. } = *placement {
                let used_enqueues = &mut used_enqueues[value as usize];
                let bound = self.enqueues.window(&from.enqueues).bound.min(self.dequeues.window(&from.dequeues).bound);
                let next = self.enqueues.pool(value).get(*used_enqueues as usize);
                if next.is_none_or(|(call, _)| *call > bound) {
                    overused.push(value);
                }
                *used_enqueues += 1;
            }
            from = self.apply(&from, *placement);
        }
        overused
    }

    /// Linearizes the placements, each operation as early as possible, followed by the enqueues that stay in the queue.
    fn build_order(&self, placements: &[Placement]) -> Vec<u32> {
        let (mut enqueues, mut dequeues) = (SideCursor::new(&self.enqueues), SideCursor::new(&self.dequeues));
        let (mut enqueue_time, mut dequeue_time) = (0, 0);
        let mut moments: Vec<(u32, Option<u32>)> = Vec::new();
        for placement in placements {
            let dequeue = match *placement {
                Placement::EmptyDequeue(index) => OpRef::Completed(index),
                Placement::Pair { enqueue, dequeue } => {
                    let (call, operation) = enqueues.next(enqueue);
                    enqueue_time = enqueue_time.max(call);
                    moments.push((enqueue_time, operation));
                    dequeue
                }
            };
            let (call, operation) = dequeues.next(dequeue);
            dequeue_time = dequeue_time.max(enqueue_time).max(call);
            moments.push((dequeue_time, operation));
            if let Placement::EmptyDequeue(_) = placement {
                enqueue_time = dequeue_time;
            }
        }
        for candidate in enqueues.rest() {
            enqueue_time = enqueue_time.max(candidate.call);
            moments.push((enqueue_time, candidate.operation));
        }
        moments.sort_by_key(|(time, _)| *time);
        moments.into_iter().filter_map(|(_, operation)| operation).collect()
    }
}

/// Tracks the placed operations of a side while an order is built.
struct SideCursor<'f> {
    side: &'f Side,
    placed: BitSet,
    used: Vec<usize>,
}

impl<'f> SideCursor<'f> {
    fn new(side: &'f Side) -> SideCursor<'f> {
        SideCursor { side, placed: BitSet::default(), used: vec![0; side.optional.len()] }
    }

    /// Places an operation, and returns its call and its index in the history.
    fn next(&mut self, op_ref: OpRef) -> (u32, Option<u32>) {
        match op_ref {
            OpRef::Completed(index) => {
                self.placed = self.placed.with(index);
                let Completed { call, operation, .. } = *self.side.get(index);
                (call, operation)
            }
            OpRef::Optional(value) => {
                let position = &mut self.used[value as usize];
                *position += 1;
                let (call, operation) = self.side.pool(value)[*position - 1];
                (call, Some(operation))
            }
        }
    }

    fn rest(&self) -> impl Iterator<Item = &'f Completed> {
        let pending = (0..).zip(&self.side.completed).filter(|(index, _)| !self.placed.contains(*index));
        pending.map(|(_, candidate)| candidate)
    }
}

impl Configuration {
    fn used_enqueues(&self, value: ValueId) -> usize {
        self.used_enqueues.iter().filter(|other| **other == value).count()
    }

    /// For configurations with the same placed sets: whether this one used no more indeterminate operations than `other`.
    fn dominates(&self, other: &Configuration) -> bool {
        self.used_dequeues <= other.used_dequeues && is_subset(&self.used_enqueues, &other.used_enqueues)
    }
}

/// A set of configurations in which none dominates another.
#[derive(Default)]
struct Level {
    index: LookupMap<(BitSet, BitSet), usize>,
    by_placed: Vec<Vec<Configuration>>,
}

impl Level {
    /// Adds a configuration unless it is dominated, and removes those that it dominates.
    fn insert(&mut self, new: Configuration) {
        let position = *self.index.entry((new.enqueues.clone(), new.dequeues.clone())).or_insert(self.by_placed.len());
        if position == self.by_placed.len() {
            self.by_placed.push(Vec::new());
        }
        let peers = &mut self.by_placed[position];
        if peers.iter().any(|other| other.dominates(&new)) {
            return;
        }
        peers.retain(|other| !new.dominates(other));
        peers.push(new);
    }
}

enum SweepOutcome {
    Found(Vec<Placement>),
    NoOrder,
    /// No order was found, but the width limit discarded configurations.
    Truncated,
    Stopped,
}

/// The number of configurations kept per level in the first sweep, and its growth from one round to the next.
const INITIAL_WIDTH: usize = 16;
const WIDTH_FACTOR: usize = 4;

struct Search {
    history: QueueHistory,
    steps: Vec<Step>,
    explored: u64,
}

impl Search {
    /// A depth-first search with a linear budget, which decides most linearizable histories.
    fn search_greedy(&mut self) -> Option<QueueOutcome> {
        let limit = 2 * (self.history.enqueues.completed.len() + self.history.dequeues.completed.len()) as u64;
        let mut open = vec![Configuration::default()];
        while self.explored <= limit {
            let Some(from) = open.pop() else { return Some(QueueOutcome::NoOrder) };
            let Some(moves) = self.history.moves(&from) else {
                return Some(QueueOutcome::Order(self.history.build_order(&self.placements(&from))));
            };
            for placement in moves.into_iter().rev() {
                let next = self.step(&from, placement);
                open.push(next);
            }
        }
        None
    }

    /// Alternates exact sweeps with relaxed ones of growing width. A relaxed sweep repeats indeterminate enqueues without
    /// limit, so it has far fewer configurations and refutes sooner. Values that it overuses are counted from then on.
    fn search_widening(&mut self, mut width: usize, keep_going: KeepGoing) -> QueueOutcome {
        let all = vec![true; self.history.counted_values.len()];
        let mut partly_counted = vec![false; all.len()];
        loop {
            let relaxed = (partly_counted != all).then(|| partly_counted.clone());
            for counted_values in [all.clone()].into_iter().chain(relaxed) {
                self.history.counted_values = counted_values;
                match self.sweep(width, keep_going) {
                    SweepOutcome::Found(placements) => {
                        let overused = self.history.overused_values(&placements);
                        if overused.is_empty() {
                            return QueueOutcome::Order(self.history.build_order(&placements));
                        }
                        overused.into_iter().for_each(|value| partly_counted[value as usize] = true);
                    }
                    SweepOutcome::NoOrder => return QueueOutcome::NoOrder,
                    SweepOutcome::Stopped => return QueueOutcome::Stopped,
                    SweepOutcome::Truncated => (),
                }
            }
            width *= WIDTH_FACTOR;
        }
    }

    /// Searches breadth first by the number of completed operations placed. Each level keeps the `width` configurations
    /// that used the fewest indeterminate dequeues.
    fn sweep(&mut self, width: usize, keep_going: KeepGoing) -> SweepOutcome {
        self.steps.clear();
        let mut is_truncated = false;
        // A placement adds one or two completed operations.
        let mut levels: [Level; 2] = Default::default();
        levels[0].insert(Configuration::default());
        loop {
            let [level, next] = levels;
            if level.by_placed.is_empty() && next.by_placed.is_empty() {
                return if is_truncated { SweepOutcome::Truncated } else { SweepOutcome::NoOrder };
            }
            let mut ahead = [next, Level::default()];
            let mut open: Vec<Configuration> = level.by_placed.into_iter().flatten().collect();
            if open.len() > width {
                is_truncated = true;
                open.sort_by_key(|config| config.used_dequeues);
                open.truncate(width);
            }
            for from in open {
                let Some(moves) = self.history.moves(&from) else { return SweepOutcome::Found(self.placements(&from)) };
                for placement in moves {
                    let next = self.step(&from, placement);
                    let is_two = matches!(
                        placement,
                        Placement::Pair { enqueue: OpRef::Completed(_), dequeue: OpRef::Completed(_) }
                    );
                    ahead[usize::from(is_two)].insert(next);
                    if self.explored.is_multiple_of(POLL_INTERVAL)
                        && (!keep_going(self.explored) || self.steps.len() * 2 > MAX_MEMORY_WORDS)
                    {
                        return SweepOutcome::Stopped;
                    }
                }
            }
            levels = ahead;
        }
    }

    fn step(&mut self, from: &Configuration, placement: Placement) -> Configuration {
        self.explored += 1;
        let last_step = Some(self.steps.len() as StepId);
        self.steps.push(Step { parent: from.last_step, placement });
        Configuration { last_step, ..self.history.apply(from, placement) }
    }

    fn placements(&self, config: &Configuration) -> Vec<Placement> {
        let step = |step: StepId| &self.steps[step as usize];
        let placements = std::iter::successors(config.last_step.map(step), |child| child.parent.map(step))
            .map(|step| step.placement);
        let mut placements: Vec<Placement> = placements.collect();
        placements.reverse();
        placements
    }
}
