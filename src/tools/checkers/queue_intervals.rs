//! Linearizability of queues with unique values, without a search. There are four kinds of violation, and each is found
//! by comparing intervals (Henzinger, Sezgin and Vafeiadis, "Aspect-Oriented Linearizability Proofs", CONCUR 2013): a
//! value is dequeued without being enqueued, twice, or out of order, or a dequeue wrongly finds the queue empty.
//!
//! This module adds indeterminate operations. An indeterminate enqueue whose value was never seen is dropped. An
//! indeterminate dequeue may remove any value that is in the way, at any time after its call; these dequeues are assigned
//! by matching their calls with the values' deadlines.
//!
//! Operations take effect in the *gaps* between events, and a gap has the number of the event before it. An operation that
//! is called at 3 and returns at 7 may take effect in gaps 3 to 6.

use super::history::EventNumber;

type Time = i64;
/// A time and a payload. All sorting uses this type, because each instantiation of the sort is as large as this module.
type TimedValue = (Time, i64);

fn sorted(pairs: impl Iterator<Item = TimedValue>) -> Vec<TimedValue> {
    let mut pairs: Vec<TimedValue> = pairs.collect();
    pairs.sort_unstable();
    pairs
}

/// Later than any event.
const NEVER: Time = Time::MAX / 2;

/// The time from a call to its return.
#[derive(Clone, Copy, Debug)]
struct Interval {
    call: Time,
    ret: Time,
}

impl Interval {
    fn is_before(self, other: Interval) -> bool {
        self.ret < other.call
    }
}

/// An operation's index in the history, its call, and its return if it has one.
#[derive(Clone, Copy, Debug)]
pub struct QueueOp {
    pub operation: u32,
    pub call: EventNumber,
    pub ret: Option<EventNumber>,
}

impl QueueOp {
    fn interval(&self) -> Interval {
        Interval { call: self.call.into(), ret: self.ret.map_or(NEVER, Time::from) }
    }
}

/// An enqueued value, with its dequeue if that is known.
#[derive(Clone, Copy, Debug, Default)]
pub struct QueueItem {
    /// `None` for a value of the initial queue.
    pub enqueue: Option<QueueOp>,
    pub dequeue: Option<QueueOp>,
}

/// The operations on a queue in which no value is enqueued twice.
#[derive(Clone, Debug, Default)]
pub struct UniqueQueueHistory {
    /// The initial values come first, in order. Indeterminate enqueues of values that were never dequeued are omitted.
    pub items: Vec<QueueItem>,
    /// Dequeues that found the queue empty.
    pub empty_dequeues: Vec<QueueOp>,
    /// Indeterminate dequeues.
    pub unknown_dequeues: Vec<QueueOp>,
}

/// The intervals of an item's enqueue and dequeue, each narrowed by the other.
#[derive(Clone, Copy)]
struct Bounds {
    enqueue: Interval,
    dequeue: Option<Interval>,
}

impl UniqueQueueHistory {
    /// Returns a linearization, if there is one.
    pub fn find_order(mut self) -> Option<Vec<u32>> {
        let mut bounds = self.bounds()?;
        if is_out_of_order(&bounds) {
            return None;
        }
        let unknown_dequeues = sorted(
            self.unknown_dequeues.iter().zip(0..).map(|(unknown_dequeue, index)| (unknown_dequeue.call.into(), index)),
        );
        let leftovers = Leftovers::new(&bounds, unknown_dequeues);
        let empty_gaps = self.empty_gaps(&bounds, &leftovers)?;
        for (item, unknown_dequeue) in leftovers.match_dequeues(&empty_gaps)? {
            let (enqueue, unknown_dequeue) = (bounds[item].enqueue, self.unknown_dequeues[unknown_dequeue]);
            self.items[item].dequeue = Some(unknown_dequeue);
            bounds[item].dequeue =
                Some(Interval { call: Time::from(unknown_dequeue.call).max(enqueue.call), ret: NEVER });
        }
        Some(self.build_order(&bounds, &empty_gaps))
    }

    /// Returns `None` if a value was dequeued before it was enqueued.
    fn bounds(&self) -> Option<Vec<Bounds>> {
        let initial = self.items.iter().take_while(|item| item.enqueue.is_none()).count() as Time;
        let bounds = (0..).zip(&self.items).map(|(position, item)| {
            // Initial values are enqueued one after another, before all events.
            let before: Time = 2 * (position - initial);
            let mut enqueue =
                item.enqueue.map_or(Interval { call: before, ret: before + 1 }, |queue_op| queue_op.interval());
            let mut dequeue = item.dequeue.map(|queue_op| queue_op.interval());
            if let Some(dequeue) = &mut dequeue {
                if dequeue.is_before(enqueue) {
                    return None;
                }
                enqueue.ret = enqueue.ret.min(dequeue.ret);
                dequeue.call = dequeue.call.max(enqueue.call);
            }
            Some(Bounds { enqueue, dequeue })
        });
        bounds.collect()
    }

    /// Returns, for each empty dequeue, a gap in which the queue can be empty, sorted. `None` if one has no such gap.
    fn empty_gaps(&self, bounds: &[Bounds], leftovers: &Leftovers) -> Option<Vec<TimedValue>> {
        let occupied_gaps = occupied_gaps(bounds);
        let mut empty_gaps = Vec::with_capacity(self.empty_dequeues.len());
        for queue_op in &self.empty_dequeues {
            let Interval { call, ret } = queue_op.interval();
            let mut gap = call;
            loop {
                let range = occupied_gaps.partition_point(|&(_, last)| last < gap);
                match occupied_gaps.get(range) {
                    Some(&(first, last)) if first <= gap => gap = last + 1,
                    _ if gap >= ret => return None,
                    _ if leftovers.allows_empty_at(gap) => break,
                    _ => gap += 1,
                }
            }
            empty_gaps.push((gap, i64::from(queue_op.operation)));
        }
        Some(sorted(empty_gaps.into_iter()))
    }

    /// Builds the order. Items enqueued before a cut are dequeued before it; between two cuts, `sort_items` orders them.
    fn build_order(&self, bounds: &[Bounds], empty_gaps: &[TimedValue]) -> Vec<u32> {
        let mut segments: Vec<Vec<usize>> = vec![Vec::new(); empty_gaps.len() + 1];
        for (item, bound) in bounds.iter().enumerate() {
            segments[empty_gaps.partition_point(|&(gap_end, _)| gap_end < bound.enqueue.ret)].push(item);
        }
        let mut order = Vec::new();
        let mut begin = Time::MIN;
        for (segment, gap_end) in segments.into_iter().zip(empty_gaps.iter().map(Some).chain([None])) {
            // Both lists are sorted, because each time is at least that of the previous item.
            let (mut enqueues, mut dequeues) = (Vec::new(), Vec::new());
            let (mut enqueue_time, mut dequeue_time) = (begin, begin);
            for item in sort_items(bounds, &segment) {
                enqueue_time = enqueue_time.max(bounds[item].enqueue.call);
                enqueues.extend(self.items[item].enqueue.map(|queue_op| (enqueue_time, queue_op.operation)));
                if let (Some(bound), Some(queue_op)) = (bounds[item].dequeue, self.items[item].dequeue) {
                    dequeue_time = dequeue_time.max(enqueue_time).max(bound.call);
                    dequeues.push((dequeue_time, queue_op.operation));
                }
            }
            let mut enqueues = enqueues.into_iter().peekable();
            for (at, operation) in dequeues {
                while let Some((_, enqueue_time)) = enqueues.next_if(|(enqueue_time, _)| *enqueue_time <= at) {
                    order.push(enqueue_time);
                }
                order.push(operation);
            }
            order.extend(enqueues.map(|(_, enqueue_time)| enqueue_time));
            if let Some(&(gap, operation)) = gap_end {
                order.push(operation as u32);
                begin = gap;
            }
        }
        order
    }
}

/// Whether some value was dequeued strictly before one that was enqueued strictly earlier.
fn is_out_of_order(bounds: &[Bounds]) -> bool {
    let dequeued = || bounds.iter().filter_map(|bound| Some((bound.enqueue, bound.dequeue?)));
    let by_call = sorted(dequeued().map(|(enqueue, dequeued)| (enqueue.call, dequeued.ret)));
    let mut before = sorted(dequeued().map(|(enqueue, dequeued)| (enqueue.ret, dequeued.call))).into_iter().peekable();
    let mut latest = Time::MIN;
    by_call.into_iter().any(|(call, ret)| {
        while let Some((_, dequeued)) = before.next_if(|(enqueue, _)| *enqueue < call) {
            latest = latest.max(dequeued);
        }
        ret < latest
    })
}

/// Returns the ranges of gaps in which the queue must hold a value with a known dequeue: inclusive, disjoint and sorted.
fn occupied_gaps(bounds: &[Bounds]) -> Vec<TimedValue> {
    let items = bounds.iter().filter_map(|bound| Some((bound.enqueue.ret, bound.dequeue?.call - 1)));
    let mut occupied_gaps: Vec<TimedValue> = Vec::new();
    for (first, last) in sorted(items.filter(|(first, last)| first <= last)) {
        match occupied_gaps.last_mut() {
            Some((_, end)) if first <= *end => *end = last.max(*end),
            _ => occupied_gaps.push((first, last)),
        }
    }
    occupied_gaps
}

/// The items without a known dequeue, and the indeterminate dequeues that may have removed them.
struct Leftovers<'b> {
    bounds: &'b [Bounds],
    /// The last gap in which each item can be removed, with its index.
    deadlines: Vec<TimedValue>,
    /// The return of each item's enqueue, with its index.
    enqueued_by: Vec<TimedValue>,
    /// The call of each indeterminate dequeue, with its index.
    unknown_dequeues: Vec<TimedValue>,
}

impl<'b> Leftovers<'b> {
    fn new(bounds: &'b [Bounds], unknown_dequeues: Vec<TimedValue>) -> Leftovers<'b> {
        // For each dequeued item: the call of its enqueue, and the earliest dequeue return of it or any later item.
        let dequeued = bounds.iter().filter_map(|bound| Some((bound.enqueue.call, bound.dequeue?.ret)));
        let mut later_dequeues = sorted(dequeued);
        let mut first = NEVER;
        for (_, ret) in later_dequeues.iter_mut().rev() {
            first = first.min(*ret);
            *ret = first;
        }
        let deadline = |enqueue: Time| {
            let later = later_dequeues.partition_point(|(call, _)| *call < enqueue);
            later_dequeues.get(later).map_or(NEVER, |(_, ret)| ret - 1)
        };
        let leftovers = (0..).zip(bounds).filter(|(_, bound)| bound.dequeue.is_none());
        let enqueued_by = sorted(leftovers.map(|(item, bound)| (bound.enqueue.ret, item)));
        let deadlines = sorted(enqueued_by.iter().map(|&(enqueue, item)| (deadline(enqueue), item)));
        Leftovers { bounds, deadlines, enqueued_by, unknown_dequeues }
    }

    fn enqueue_return(&self, item: i64) -> Time {
        self.bounds[item as usize].enqueue.ret
    }

    fn dequeues_called_by(&self, gap: Time) -> usize {
        self.unknown_dequeues.partition_point(|(call, _)| *call <= gap)
    }

    /// Whether all items enqueued by `gap` can have been removed by then, without a later item missing its deadline.
    fn allows_empty_at(&self, gap: Time) -> bool {
        let before = self.enqueued_by.partition_point(|(enqueue, _)| *enqueue <= gap);
        let due = self.deadlines.iter().take_while(|(deadline, _)| *deadline < NEVER);
        let later = due.filter(|(_, item)| self.enqueue_return(*item) > gap);
        before <= self.dequeues_called_by(gap)
            && (before + 1..).zip(later).all(|(removed, (deadline, _))| removed <= self.dequeues_called_by(*deadline))
    }

    /// Matches items with dequeues, the earliest deadline with the earliest call. Returns `None` if there are too few.
    fn match_dequeues(&self, empty_gaps: &[TimedValue]) -> Option<Vec<(usize, usize)>> {
        let due = sorted(self.deadlines.iter().map(|&(deadline, item)| {
            let enqueue = self.enqueue_return(item);
            let gap_end = empty_gaps
                .get(empty_gaps.partition_point(|(gap_end, _)| *gap_end < enqueue))
                .map_or(NEVER, |(gap_end, _)| *gap_end);
            (deadline.min(gap_end), item)
        }));
        let due = due.into_iter().filter(|(by, _)| *by < NEVER).enumerate();
        due.map(|(first, (by, item))| {
            let (call, unknown_dequeue) = self.unknown_dequeues.get(first)?;
            (*call <= by).then_some((item as usize, *unknown_dequeue as usize))
        })
        .collect()
    }
}

/// Sorts items so that none follows one that was enqueued, or dequeued, strictly later.
fn sort_items(bounds: &[Bounds], items: &[usize]) -> Vec<usize> {
    const LAST: Interval = Interval { call: NEVER + 1, ret: NEVER + 2 };
    let ends: [Vec<Interval>; 2] = [
        items.iter().map(|&item| bounds[item].enqueue).collect(),
        items.iter().map(|&item| bounds[item].dequeue.unwrap_or(LAST)).collect(),
    ];
    let positions = |when: fn(&Interval) -> Time| {
        ends.each_ref().map(|end| {
            let pairs: Vec<TimedValue> = sorted(end.iter().map(when).zip(0..));
            pairs.into_iter().map(|(at, position)| (at, position as usize)).peekable()
        })
    };
    let (mut by_call, mut by_return) = (positions(|end| end.call), positions(|end| end.ret));
    let mut free = vec![0; items.len()];
    let mut is_placed = vec![false; items.len()];
    let mut ready = Vec::new();
    let mut order = Vec::with_capacity(items.len());
    while order.len() < items.len() {
        for (calls, returns) in by_call.iter_mut().zip(&mut by_return) {
            while returns.next_if(|&(_, position)| is_placed[position]).is_some() {}
            let Some(&(first, _)) = returns.peek() else { break };
            while let Some((_, position)) = calls.next_if(|&(call, _)| call <= first) {
                free[position] += 1;
                if free[position] == ends.len() {
                    ready.push(position);
                }
            }
        }
        // Two interval orders that do not contradict each other have a common minimal element.
        let Some(position) = ready.pop() else { unreachable!("out-of-order values were rejected earlier") };
        is_placed[position] = true;
        order.push(items[position]);
    }
    order
}
