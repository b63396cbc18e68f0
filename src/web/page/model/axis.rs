//! Maps simulated time to positions on the timeline and the space-time diagram.

use std::rc::Rc;

use describe::{Span, Time};
use ui_strings::format;
use worker_api::TimelineView;
use worker_api::pace::idle_ms;

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum TimeScale {
    /// Proportional to playback time at auto pace: bursts are wide and idle periods narrow.
    #[default]
    Paced,
    /// Proportional to simulated time.
    Linear,
}

impl TimeScale {
    pub fn toggled(self) -> TimeScale {
        match self {
            TimeScale::Paced => TimeScale::Linear,
            TimeScale::Linear => TimeScale::Paced,
        }
    }
}

/// A piecewise linear mapping between the times of a run and fractions of an axis.
#[derive(Clone, Debug, PartialEq)]
pub struct TimeAxis {
    knots: Rc<[Knot]>,
    idle_periods: Rc<[(Time, Time)]>,
    horizon: f64,
    /// The latest time of the run when the axis was made.
    end: Time,
}

#[derive(Clone, Copy, Debug, PartialEq)]
struct Knot {
    time: f64,
    offset: f64,
}

/// A label of the ruler.
#[derive(Clone, Debug, PartialEq)]
pub struct Tick {
    /// The label's left edge, in pixels.
    pub left: f64,
    /// The position of the tick mark, in pixels.
    pub at: f64,
    pub label: String,
    /// Whether the label gives the length of an idle period instead of marking an instant.
    pub is_idle_period: bool,
}

impl TimeAxis {
    pub fn new(scale: TimeScale, timeline: &TimelineView, now: Time) -> TimeAxis {
        let end = timeline.end.max(now);
        let mut knots = vec![Knot { time: 0.0, offset: 0.0 }];
        let mut idle_periods = Vec::new();
        match scale {
            TimeScale::Linear => {
                let horizon = format::horizon(end.0) as f64;
                knots.push(Knot { time: horizon, offset: horizon });
                TimeAxis { knots: knots.into(), idle_periods: Rc::new([]), horizon, end }
            }
            TimeScale::Paced => {
                let (mut from, mut offset) = (Time::ZERO, 0);
                for segment in &timeline.pacing {
                    offset += u64::from(segment.screen_ms);
                    if segment.is_idle {
                        idle_periods.push((from, segment.until));
                    }
                    from = segment.until;
                    knots.push(Knot { time: from.0 as f64, offset: offset as f64 });
                }
                // The part of the run that is not computed yet is drawn as one idle period.
                if end > from {
                    offset += idle_ms(end.since(from));
                    knots.push(Knot { time: end.0 as f64, offset: offset as f64 });
                }
                // While the run grows, the horizon extends in steps, so that the axis does not rescale every frame.
                let growing = now >= timeline.end;
                let horizon = if growing { format::horizon(offset * 1_000) / 1_000 } else { offset }.max(1_000);
                let beyond = end.0 as f64 + (horizon - offset.min(horizon)) as f64 * 1_000.0;
                knots.push(Knot { time: beyond, offset: horizon as f64 });
                TimeAxis { knots: knots.into(), idle_periods: idle_periods.into(), horizon: horizon as f64, end }
            }
        }
    }

    /// Returns the position of `time`, from 0 to 1.
    pub fn fraction_at(&self, time: Time) -> f64 {
        let time = time.0 as f64;
        let next = self.knots.partition_point(|knot| knot.time < time).clamp(1, self.knots.len() - 1);
        let (a, b) = (self.knots[next - 1], self.knots[next]);
        let fraction = if b.time > a.time { (time - a.time) / (b.time - a.time) } else { 1.0 };
        ((a.offset + fraction * (b.offset - a.offset)) / self.horizon).clamp(0.0, 1.0)
    }

    /// Returns the playhead's position. While the run grows, it stays with the lanes until they are rendered again.
    pub fn playhead_at(&self, now: Time) -> f64 {
        self.fraction_at(now.min(self.end))
    }

    /// The inverse of [`Self::fraction_at`].
    pub fn time_at(&self, fraction: f64) -> Time {
        let offset = fraction.clamp(0.0, 1.0) * self.horizon;
        let next = self.knots.partition_point(|knot| knot.offset < offset).clamp(1, self.knots.len() - 1);
        let (a, b) = (self.knots[next - 1], self.knots[next]);
        let fraction = if b.offset > a.offset { (offset - a.offset) / (b.offset - a.offset) } else { 1.0 };
        Time((a.time + fraction.clamp(0.0, 1.0) * (b.time - a.time)).round().max(0.0) as u64)
    }

    /// Returns the length in milliseconds of playback (paced scale) or simulated microseconds (linear scale).
    pub fn length(&self) -> f64 {
        self.horizon
    }

    pub fn idle_periods(&self) -> &[(Time, Time)] {
        &self.idle_periods
    }

    /// Returns the CSS that positions an element at `time`.
    pub fn left_style(&self, time: Time) -> String {
        format!("left:{:.3}%", self.fraction_at(time) * 100.0)
    }

    /// Returns the CSS that stretches an element from `from` to `to`.
    pub fn bar_style(&self, from: Time, to: Time) -> String {
        let (from, to) = (self.fraction_at(from), self.fraction_at(to));
        format!("left:{:.3}%;width:{:.3}%", from * 100.0, (to - from).max(0.0) * 100.0)
    }

    /// Returns non-overlapping labels for a ruler that is `width` pixels wide, from left to right.
    ///
    /// A linear scale is labelled evenly. A paced scale labels `instants` (the most important first), and then the
    /// lengths of long idle periods where they fit.
    pub fn ticks(&self, scale: TimeScale, width: f64, instants: &[Time]) -> Vec<Tick> {
        let mut ticks: Vec<Tick> = Vec::new();
        let mut try_add = |at: f64, label: String, is_idle: bool| {
            let length = text_width(&label);
            let left = (at - length / 2.0).clamp(0.0, (width - length).max(0.0));
            let is_clear_of = |other: &Tick| {
                left > other.left + text_width(&other.label) + LABEL_GAP_PX || left + length + LABEL_GAP_PX < other.left
            };
            if width > 0.0 && ticks.iter().all(is_clear_of) {
                let index = ticks.partition_point(|other| other.left < left);
                ticks.insert(index, Tick { left, at, label, is_idle_period: is_idle });
            }
        };
        match scale {
            TimeScale::Linear => {
                let horizon = self.horizon as u64;
                let step = format::ruler_step(horizon, ((width / 84.0) as u64).max(2));
                for tick in 0..=horizon / step {
                    try_add(self.fraction_at(Time(tick * step)) * width, format::tick_label(tick * step, step), false);
                }
            }
            TimeScale::Paced => {
                try_add(0.0, "0".into(), false);
                let mut used_labels = vec![format::seconds_millis(Time::ZERO)];
                for &instant in instants {
                    // Instants within one millisecond have the same label.
                    let label = format::seconds_millis(instant);
                    if !used_labels.contains(&label) {
                        used_labels.push(label.clone());
                        try_add(self.fraction_at(instant) * width, label, false);
                    }
                }
                for &(from, to) in self.idle_periods.iter().filter(|(from, to)| to.since(*from) >= MIN_LABELLED_IDLE) {
                    let middle = (self.fraction_at(from) + self.fraction_at(to)) / 2.0 * width;
                    try_add(middle, format!("▸▸ {}", format::duration(to.since(from))), true);
                }
            }
        }
        ticks
    }
}

const LABEL_GAP_PX: f64 = 10.0;
const MIN_LABELLED_IDLE: Span = Span::seconds(1);

/// Estimates a label's width in pixels. The ruler's font has tabular digits.
fn text_width(label: &str) -> f64 {
    label.chars().count() as f64 * 6.7
}

#[cfg(test)]
mod tests {
    use wasm_bindgen_test::wasm_bindgen_test;
    use worker_api::PaceSegment;

    use super::*;

    fn timeline() -> TimelineView {
        let segment =
            |until, screen_ms, is_idle| PaceSegment { until: Time(until), screen_ms, is_idle, is_burst: !is_idle };
        TimelineView {
            end: Time(20_000_000),
            pacing: vec![
                segment(1_000_000, 1_000, true),
                segment(1_001_000, 2_000, false),
                segment(19_000_000, 1_500, true),
                segment(20_000_000, 500, false),
            ],
            ..TimelineView::default()
        }
    }

    #[wasm_bindgen_test]
    fn a_short_burst_is_wider_than_a_long_idle_period() {
        let axis = TimeAxis::new(TimeScale::Paced, &timeline(), Time::ZERO);
        let width = |from, to| axis.fraction_at(Time(to)) - axis.fraction_at(Time(from));
        assert!(width(1_000_000, 1_001_000) > width(1_001_000, 19_000_000));
        assert_eq!(axis.fraction_at(Time(20_000_000)), 1.0);
    }

    #[wasm_bindgen_test]
    fn times_round_trip_through_fractions() {
        for scale in [TimeScale::Paced, TimeScale::Linear] {
            let axis = TimeAxis::new(scale, &timeline(), Time(500_000));
            for time in [0, 400_000, 1_000_300, 7_000_000, 20_000_000] {
                let again = axis.time_at(axis.fraction_at(Time(time)));
                assert!(again.0.abs_diff(time) <= 1, "{time} and {again}");
            }
        }
    }

    #[wasm_bindgen_test]
    fn labels_never_collide() {
        let instants: Vec<Time> = (0..60).map(|n| Time(n * 333_333)).collect();
        for scale in [TimeScale::Paced, TimeScale::Linear] {
            for width in [60.0, 200.0, 390.0, 1_240.0] {
                let axis = TimeAxis::new(scale, &timeline(), Time::ZERO);
                let ticks = axis.ticks(scale, width, &instants);
                assert!(!ticks.is_empty());
                for two in ticks.windows(2) {
                    assert!(two[0].left + text_width(&two[0].label) < two[1].left, "{two:?}");
                }
            }
        }
    }

    #[wasm_bindgen_test]
    fn the_horizon_of_a_growing_run_extends_in_steps() {
        let growing =
            |end| TimeAxis::new(TimeScale::Paced, &TimelineView { end: Time(end), ..timeline() }, Time(end)).length();
        assert_eq!(growing(20_100_000), growing(20_200_000));
    }
}
