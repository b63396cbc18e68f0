//! Counts operations and messages per bucket of the time axis, for the charts.

use describe::Time;
use worker_api::TraceKind;
use worker_api::frame::Outcome;

use super::TraceCache;
use crate::model::axis::TimeAxis;

/// One bar of the charts.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Bucket {
    pub ok: u32,
    pub failed: u32,
    pub indeterminate: u32,
    /// The number of non-routine messages.
    pub messages: u32,
    pub routine: u32,
}

/// Divides the axis into `count` buckets of equal width on screen.
pub fn buckets(trace: &TraceCache, axis: &TimeAxis, count: usize) -> Vec<Bucket> {
    let mut buckets = vec![Bucket::default(); count];
    for entry in trace.entries() {
        let index = ((axis.fraction_at(entry.at.time) * count as f64) as usize).min(count - 1);
        let bucket = &mut buckets[index];
        match entry.kind {
            TraceKind::Complete => match entry.outcome() {
                Outcome::Ok => bucket.ok += 1,
                Outcome::Failed => bucket.failed += 1,
                Outcome::Pending | Outcome::Indeterminate => bucket.indeterminate += 1,
            },
            TraceKind::Send if entry.is_routine => bucket.routine += 1,
            TraceKind::Send => bucket.messages += 1,
            _ => {}
        }
    }
    buckets
}

/// Returns a bucket's duration in simulated seconds. It is never zero.
pub fn bucket_seconds(axis: &TimeAxis, index: usize, count: usize) -> f64 {
    let edge = |index: usize| axis.time_at(index as f64 / count as f64);
    let (from, to): (Time, Time) = (edge(index), edge(index + 1));
    (to.since(from).0.max(1)) as f64 / 1e6
}

#[cfg(test)]
mod tests {
    use describe::NodeId;
    use wasm_bindgen_test::wasm_bindgen_test;
    use worker_api::frame::Position;
    use worker_api::{TimelineView, TraceChunk, TraceLine};

    use super::*;
    use crate::model::axis::TimeScale;

    #[wasm_bindgen_test]
    fn each_entry_is_counted_in_its_bucket() {
        let line = |number: u32, time: u64, kind, subtype| TraceLine {
            number,
            cause: 0,
            at: Position { time: Time(time), seq: 1 },
            node: NodeId(0),
            kind,
            subtype,
            detail: u64::from(number),
            bytes: 0,
            is_routine: number == 4,
            text: "".into(),
            operation: None,
        };
        let mut trace = TraceCache::default();
        trace.sync(&TimelineView { revision: 1, ..TimelineView::default() }, Position::default());
        let entries = vec![
            line(1, 100_000, TraceKind::Send, 0),
            line(2, 300_000, TraceKind::Complete, 0),
            line(3, 900_000, TraceKind::Complete, 1),
            line(4, 999_999, TraceKind::Send, 0),
        ];
        trace.append(TraceChunk { revision: 1, entries, has_more: false, message_names: Vec::new() });
        let timeline = TimelineView { end: Time(1_000_000), ..TimelineView::default() };
        let axis = TimeAxis::new(TimeScale::Linear, &timeline, Time::ZERO);
        let buckets = buckets(&trace, &axis, 2);
        assert_eq!(buckets[0], Bucket { ok: 1, messages: 1, ..Bucket::default() });
        assert_eq!(buckets[1], Bucket { failed: 1, routine: 1, ..Bucket::default() });
        assert!((bucket_seconds(&axis, 1, 2) - 0.5).abs() < 1e-6);
    }
}
