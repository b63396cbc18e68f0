//! Removes everything after the playhead from a view, so that an audience can guess the outcome.

use std::rc::Rc;

use describe::Time;
use text::Text;
use worker_api::frame::{Outcome, Position};
use worker_api::history::HistoryView;
use worker_api::{PaceSegment, View};

use crate::model::shared_view::SharedView;

pub fn without_future(view: &SharedView) -> SharedView {
    let now = view.frame.at;
    let mut past: View = (*view.0).clone();
    let timeline = &mut past.timeline;
    timeline.end = now.time;
    timeline.marks.retain(|mark| mark.at <= now);
    timeline.faults.retain(|fault| fault.from <= now.time);
    timeline.leaders.retain(|leader| leader.from <= now.time);
    timeline.writes.retain(|write| *write <= now.time);
    timeline.arrivals.retain(|arrival| arrival.at <= now.time);
    timeline.intervals.retain(|interval| interval.from <= now.time);
    timeline.violations.retain(|(_, violation)| violation.at <= now);
    timeline.calls = timeline.calls.until(now.time);
    timeline.pacing = segments_until(&timeline.pacing, now.time);
    for interval in &mut timeline.intervals {
        interval.to = interval.to.filter(|to| *to <= now.time);
    }
    for fault in &mut timeline.faults {
        fault.to = fault.to.filter(|to| *to <= now.time);
    }
    for leader in &mut timeline.leaders {
        leader.to = leader.to.filter(|to| *to <= now.time);
    }
    for property in &mut past.frame.properties {
        property.violation = property.violation.take().filter(|violation| violation.at <= now);
    }
    SharedView(Rc::new(past))
}

/// Returns the history with the operations that complete after `now` turned back to pending.
pub fn history_at(history: &HistoryView, now: Position) -> HistoryView {
    let mut history = history.clone();
    for operation in
        history.operations.iter_mut().filter(|operation| operation.completed_at.is_some_and(|ended| ended > now))
    {
        (operation.outcome, operation.completed_at) = (Outcome::Pending, None);
        operation.response = Text::default();
    }
    history
}

/// Returns the pace segments up to `now`, with the last one shortened in proportion.
fn segments_until(segments: &[PaceSegment], now: Time) -> Vec<PaceSegment> {
    let known = segments.partition_point(|segment| segment.until <= now);
    let mut elapsed = segments[..known].to_vec();
    let from = elapsed.last().map_or(Time::ZERO, |last| last.until);
    if let Some(current) = segments.get(known).filter(|_| now > from) {
        let fraction = now.since(from).0 as f64 / current.until.since(from).0 as f64;
        let screen_ms = (f64::from(current.screen_ms) * fraction) as u32;
        elapsed.push(PaceSegment { until: now, screen_ms, ..*current });
    }
    elapsed
}

#[cfg(test)]
mod tests {
    use describe::NodeId;
    use wasm_bindgen_test::wasm_bindgen_test;
    use worker_api::frame::{Frame, Violation};
    use worker_api::{LeaderBar, Mark, MarkKind, Pace, RunInfo, TimelineView};

    use super::*;

    #[wasm_bindgen_test]
    fn the_future_is_removed_from_the_view() {
        let mark = |time: u64| Mark {
            at: Position::at(Time(time)),
            text: "".into(),
            kind: MarkKind::Milestone,
            repeat_key: 0,
        };
        let leader =
            LeaderBar { node: NodeId(0), epoch: None, from: Time(3), to: Some(Time(9)), is_unconfirmed: false };
        let at = |time: u64| Position::at(Time(time));
        let violation = |time: u64| (String::new(), Violation { at: at(time), message: "".into(), nodes: Vec::new() });
        let segment = |until, screen_ms| PaceSegment { until: Time(until), screen_ms, is_idle: false, is_burst: true };
        let view = View {
            frame: Frame { at: Position::at(Time(5)), ..Frame::default() },
            run: RunInfo::default(),
            timeline: TimelineView {
                end: Time(10),
                marks: vec![mark(1), mark(7)],
                leaders: vec![leader],
                writes: vec![Time(2), Time(8)],
                violations: vec![violation(4), violation(6)],
                pacing: vec![segment(3, 100), segment(8, 100), segment(10, 100)],
                ..TimelineView::default()
            },
            pace: Pace::default(),
            notice: None,
            narration: Vec::new(),
            schedule: Vec::new(),
            is_seeking_condition: false,
            workload: None,
            controls: Default::default(),
            story: None,
            next_sentence: None,
            undo: None,
            live: None,
        };
        let past = without_future(&SharedView(Rc::new(view)));
        assert_eq!(past.timeline.marks.len(), 1);
        assert_eq!(past.timeline.writes, [Time(2)]);
        assert_eq!(past.timeline.leaders[0].to, None, "it still leads");
        assert_eq!(past.timeline.violations, [violation(4)]);
        assert_eq!(past.timeline.pacing, [segment(3, 100), segment(5, 40)]);
        assert_eq!(past.timeline.end, Time(5));
    }
}
