//! Maps times to horizontal offsets. Busy periods are widened so that each operation's label fits, and idle periods
//! are shortened.

use itertools::Itertools;

use crate::model::axis::TimeScale;

/// An operation's time interval.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct Interval {
    pub invoked: u64,
    /// `None` while the operation is pending.
    pub completed: Option<u64>,
    /// The width that its label needs.
    pub min_width: f64,
}

/// The width of the median gap between consecutive events.
const TYPICAL_GAP_PX: f64 = 18.0;
const MIN_GAP_PX: f64 = 8.0;
const MAX_GAP_PX: f64 = 64.0;
/// The fraction of `TYPICAL_GAP_PX` that a gap gains when its duration doubles.
const GROWTH_PER_DOUBLING: f64 = 0.3;
/// The length of the whole axis on the linear scale.
const LINEAR_LENGTH_PX: f64 = 1_600.0;

#[derive(Clone, Copy, Debug, PartialEq)]
struct Knot {
    time: f64,
    offset: f64,
}

/// A monotonic, piecewise linear map from times to offsets.
#[derive(Clone, Debug, PartialEq)]
pub struct TimeWarp {
    knots: Vec<Knot>,
    typical_gap: f64,
    is_linear: bool,
}

impl TimeWarp {
    /// Builds the map. `intervals` must be in order of invocation.
    pub fn new(scale: TimeScale, intervals: &[Interval]) -> TimeWarp {
        let mut events: Vec<(u64, Option<usize>)> = intervals.iter().map(|interval| (interval.invoked, None)).collect();
        events.extend(
            intervals.iter().enumerate().filter_map(|(index, interval)| Some((interval.completed?, Some(index)))),
        );
        let mut events = events.into_iter().collect_vec();
        events.sort_by_key(|(time, _)| *time);
        let typical_gap = median_gap(&events);
        let last = events.last().map_or(1, |(time, _)| (*time).max(1)) as f64;
        if scale == TimeScale::Linear {
            let knots = vec![Knot { time: 0.0, offset: 0.0 }, Knot { time: last, offset: LINEAR_LENGTH_PX }];
            return TimeWarp { knots, typical_gap, is_linear: true };
        }
        let mut knots: Vec<Knot> = vec![Knot { time: 0.0, offset: 0.0 }];
        let mut start_offsets = vec![0.0; intervals.len()];
        let mut calls = 0..intervals.len();
        for simultaneous in events.chunk_by(|one, other| one.0 == other.0) {
            let (time, before) = (simultaneous[0].0 as f64, knots[knots.len() - 1]);
            let gap = time - before.time;
            let mut offset = before.offset + if gap > 0.0 { gap_width(gap, typical_gap) } else { 0.0 };
            for returned in simultaneous.iter().filter_map(|(_, returned)| *returned) {
                if intervals[returned].invoked < simultaneous[0].0 {
                    offset = offset.max(start_offsets[returned] + intervals[returned].min_width);
                }
            }
            for call in calls.by_ref().take(simultaneous.iter().filter(|(_, returned)| returned.is_none()).count()) {
                start_offsets[call] = offset;
            }
            knots.push(Knot { time, offset });
        }
        TimeWarp { knots, typical_gap, is_linear: false }
    }

    /// Returns the offset of `time`. The time after the last event counts as one more gap.
    pub fn offset_of(&self, time: u64) -> f64 {
        let time = time as f64;
        let last = self.knots[self.knots.len() - 1];
        if time > last.time {
            let beyond = time - last.time;
            return if self.is_linear {
                last.offset * time / last.time.max(1.0)
            } else {
                last.offset + gap_width(beyond, self.typical_gap)
            };
        }
        let next = self.knots.partition_point(|knot| knot.time < time).max(1).min(self.knots.len() - 1);
        interpolate(self.knots[next.saturating_sub(1)], self.knots[next], time, |knot| (knot.time, knot.offset))
    }

    /// Returns `(time, offset)` ticks between the offsets `from` and `to`, at least `min_gap` apart.
    pub fn ticks(&self, from: f64, to: f64, min_gap: f64) -> Vec<(u64, f64)> {
        if self.is_linear {
            let last = self.knots[self.knots.len() - 1];
            let step = (last.time * min_gap / last.offset.max(1.0)).max(1.0);
            let first = (from / last.offset * last.time / step).max(0.0).ceil() as u64;
            let tick = |n: u64| ((n as f64 * step).round() as u64, n as f64 * step / last.time * last.offset);
            return (first..)
                .map(tick)
                .take_while(|(time, offset)| *offset <= to && *time as f64 <= last.time)
                .collect();
        }
        let mut ticks: Vec<(u64, f64)> = Vec::new();
        let mut next = from;
        while next <= to {
            let Some(knot) = self.knots.get(self.knots.partition_point(|knot| knot.offset < next)) else { break };
            if knot.offset > to {
                break;
            }
            ticks.push((knot.time as u64, knot.offset));
            next = knot.offset + min_gap;
        }
        ticks
    }

    /// Returns the most compressed gaps between the offsets `from` and `to`, as `(start offset, end offset, duration)`.
    pub fn idle_gaps(&self, from: f64, to: f64) -> Vec<(f64, f64, u64)> {
        let first = self.knots.partition_point(|knot| knot.offset < from).max(1);
        let pairs = self.knots.windows(2).skip(first - 1).take_while(|pair| pair[0].offset <= to);
        pairs
            .filter(|pair| !self.is_linear && gap_width(pair[1].time - pair[0].time, self.typical_gap) >= MAX_GAP_PX)
            .map(|pair| (pair[0].offset, pair[1].offset, (pair[1].time - pair[0].time) as u64))
            .collect()
    }

    pub fn length(&self) -> f64 {
        self.knots[self.knots.len() - 1].offset
    }
}

fn interpolate(a: Knot, b: Knot, at: f64, axes: impl Fn(Knot) -> (f64, f64)) -> f64 {
    let ((x0, y0), (x1, y1)) = (axes(a), axes(b));
    let fraction = if x1 > x0 { ((at - x0) / (x1 - x0)).clamp(0.0, 1.0) } else { 1.0 };
    y0 + fraction * (y1 - y0)
}

fn gap_width(gap: f64, typical_gap: f64) -> f64 {
    (TYPICAL_GAP_PX * (1.0 + GROWTH_PER_DOUBLING * (gap / typical_gap).log2())).clamp(MIN_GAP_PX, MAX_GAP_PX)
}

fn median_gap(events: &[(u64, Option<usize>)]) -> f64 {
    let gaps = events.windows(2).map(|pair| pair[1].0 - pair[0].0).filter(|gap| *gap > 0);
    let mut gaps = gaps.collect_vec();
    gaps.sort();
    gaps.get(gaps.len() / 2).map_or(1.0, |gap| *gap as f64)
}

#[cfg(test)]
mod tests {
    use wasm_bindgen_test::wasm_bindgen_test;

    use super::*;

    fn interval(invoked: u64, completed: Option<u64>, min_width: f64) -> Interval {
        Interval { invoked, completed, min_width }
    }

    #[wasm_bindgen_test]
    fn gap_width_grows_logarithmically_within_limits() {
        // A gap's duration relative to the typical one, and its expected width.
        for (gap, expected) in
            [(1.0, TYPICAL_GAP_PX), (2.0, 23.4), (4.0, 28.8), (0.5, 12.6), (0.001, MIN_GAP_PX), (1e9, MAX_GAP_PX)]
        {
            let actual = gap_width(gap * 500.0, 500.0);
            assert!((actual - expected).abs() < 1e-9, "{gap}: {actual}");
        }
    }

    /// Intervals as `(invoked, completed, min_width)`, and the expected offsets of their ends.
    type Case = (&'static [(u64, Option<u64>, f64)], &'static [(f64, Option<f64>)]);

    #[wasm_bindgen_test]
    fn busy_periods_are_widened_and_idle_ones_shortened() {
        let table: [Case; 6] = [
            (&[], &[]),
            // Evenly spaced events get the typical gap.
            (&[(0, Some(10), 0.0), (20, Some(30), 0.0)], &[(0.0, Some(18.0)), (36.0, Some(54.0))]),
            // A wide label pushes the later events to the right.
            (&[(0, Some(10), 100.0), (20, Some(30), 0.0)], &[(0.0, Some(100.0)), (118.0, Some(136.0))]),
            // Concurrent operations share the space; each width counts from its own start.
            (&[(0, Some(30), 80.0), (10, Some(20), 50.0)], &[(0.0, Some(86.0)), (18.0, Some(68.0))]),
            // An idle second among short gaps.
            (
                &[(0, Some(1), 0.0), (2, Some(3), 0.0), (1_000_003, Some(1_000_004), 0.0)],
                &[(0.0, Some(18.0)), (36.0, Some(54.0)), (118.0, Some(136.0))],
            ),
            // Two simultaneous invocations, one of which never completes.
            (&[(5, None, 40.0), (5, Some(10), 40.0)], &[(18.0, None), (18.0, Some(58.0))]),
        ];
        for (given, expected) in table {
            let intervals: Vec<Interval> =
                given.iter().map(|&(invoked, completed, min_width)| interval(invoked, completed, min_width)).collect();
            let warp = TimeWarp::new(TimeScale::Paced, &intervals);
            let found: Vec<(f64, Option<f64>)> = intervals
                .iter()
                .map(|interval| {
                    (warp.offset_of(interval.invoked), interval.completed.map(|completed| warp.offset_of(completed)))
                })
                .collect();
            assert_eq!(found, expected, "{given:?}");
        }
    }

    #[wasm_bindgen_test]
    fn offsets_are_monotonic() {
        let intervals: Vec<Interval> =
            (0..500).map(|n| interval(n * n % 977 + n * 3, Some(n * 5 + 2_000), 60.0)).collect();
        let mut sorted = intervals.clone();
        sorted.sort_by_key(|interval| interval.invoked);
        for scale in [TimeScale::Paced, TimeScale::Linear] {
            let warp = TimeWarp::new(scale, &sorted);
            let offsets: Vec<f64> = (0..5_000).step_by(7).map(|time| warp.offset_of(time)).collect();
            assert!(offsets.windows(2).all(|pair| pair[0] <= pair[1]), "{scale:?}");
        }
    }

    #[wasm_bindgen_test]
    fn ticks_keep_their_minimum_gap() {
        let intervals: Vec<Interval> = (0..300).map(|n| interval(n * 10, Some(n * 10 + 4), 20.0)).collect();
        for scale in [TimeScale::Paced, TimeScale::Linear] {
            let warp = TimeWarp::new(scale, &intervals);
            let ticks = warp.ticks(100.0, 1_000.0, 90.0);
            assert!(ticks.len() > 4, "{scale:?}: {ticks:?}");
            assert!(ticks.windows(2).all(|pair| pair[1].1 - pair[0].1 >= 89.0), "{scale:?}: {ticks:?}");
            assert!(
                ticks.iter().all(|(time, offset)| (warp.offset_of(*time) - offset).abs() < 4.0),
                "{scale:?}: {ticks:?}"
            );
        }
    }
}
