//! Chooses the sentence that is shown with the cluster.

use describe::Time;
use worker_api::{PaceSegment, Sentence, SentenceKind};

use crate::model::shared_view::SharedView;

/// Returns the scenario's latest `say` line, if it is among the recent sentences and no command has followed it.
pub fn current_narration(view: &SharedView) -> Option<&Sentence> {
    let newest = || view.narration.iter().rev();
    let narration = newest().find(|sentence| sentence.kind == SentenceKind::Caption)?;
    (!newest().any(|other| other.kind == SentenceKind::Command && other.at > narration.at)).then_some(narration)
}

/// Returns the scenario's `say` text until the burst in which it was said is over, and otherwise the newest sentence.
pub fn current_caption(view: &SharedView) -> &str {
    let scripted = view.narration.iter().rev().find(|sentence| sentence.kind == SentenceKind::Caption);
    let scripted =
        scripted.filter(|sentence| sentence.at >= current_burst_start(&view.timeline.pacing, view.frame.at.time));
    scripted.or(view.narration.last()).map_or(&view.run.caption, |sentence| &sentence.text)
}

/// Returns the start of the current burst of activity or, while idle, of the last one.
fn current_burst_start(segments: &[PaceSegment], now: Time) -> Time {
    let elapsed = segments.iter().take_while(|segment| segment.until < now).count();
    let last = segments.iter().take(elapsed + 1).rposition(|segment| !segment.is_idle).unwrap_or(0);
    last.checked_sub(1).map_or(Time::ZERO, |before| segments[before].until)
}

#[cfg(test)]
mod tests {
    use wasm_bindgen_test::wasm_bindgen_test;

    use super::*;

    #[wasm_bindgen_test]
    fn an_idle_segment_belongs_to_the_preceding_burst() {
        let segment = |until, is_idle| PaceSegment { until: Time(until), screen_ms: 100, is_idle, is_burst: !is_idle };
        let segments =
            [segment(10, true), segment(20, false), segment(30, false), segment(90, true), segment(95, false)];
        let since = |now| current_burst_start(&segments, Time(now)).0;
        assert_eq!([5, 15, 25, 30, 60, 90, 93, 200].map(since), [0, 10, 20, 20, 20, 20, 90, 90]);
    }
}
