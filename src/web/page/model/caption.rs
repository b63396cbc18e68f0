//! Chooses the sentence that is shown with the cluster.

use describe::Time;
use worker_api::frame::Position;
use worker_api::{MarkKind, PaceSegment, Sentence, SentenceKind, View};

/// Returns the scenario's `say` text until the burst in which it was said is over, and otherwise the newest sentence.
fn current_sentence(view: &View) -> Option<&Sentence> {
    let scripted = view.narration.iter().rev().find(|sentence| sentence.kind == SentenceKind::Caption);
    let scripted =
        scripted.filter(|sentence| sentence.at >= current_burst_start(&view.timeline.pacing, view.frame.at.time));
    scripted.or(view.narration.last())
}

/// Returns the text of the current sentence, or the run's title before the first.
pub fn current_caption(view: &View) -> &str {
    current_sentence(view).map_or(&view.run.caption, |sentence| &sentence.text)
}

/// Returns the step or the `say` text that appears exactly at the displayed position. A result needs no rest, as it stays.
pub fn new_important_sentence(view: &View) -> Option<&str> {
    let here = view.frame.at;
    match &view.story {
        Some(story) => story.steps.iter().find(|step| step.at == here).map(|step| step.text.as_str()),
        None => new_script_caption(view).map(|sentence| sentence.text.as_str()),
    }
}

fn new_script_caption(view: &View) -> Option<&Sentence> {
    let is_new = script_captions(view).any(|(at, _)| at == view.frame.at);
    view.narration.iter().rfind(|sentence| is_new && sentence.kind == SentenceKind::Caption)
}

/// The caption below the stage. While the run plays, a sentence stays until it can have been read, and is then replaced
/// by the most important one that has appeared since.
#[derive(Default)]
pub struct HeldCaption {
    shown: Option<Sentence>,
    /// The real time at which `shown` may be replaced, in milliseconds.
    held_until_ms: f64,
    revision: u32,
}

impl HeldCaption {
    /// Returns the sentence to show at the real time `now_ms`.
    pub fn update(&mut self, view: &View, is_playing: bool, now_ms: f64) -> Option<&Sentence> {
        let is_advancing = is_playing && !view.pace.is_finished && self.revision == view.timeline.revision;
        let next = match self.shown.as_ref().filter(|shown| is_advancing && shown.at <= view.frame.at.time) {
            _ if new_script_caption(view).is_some() => new_script_caption(view),
            Some(shown) if now_ms < self.held_until_ms && !is_superseded(view, shown) => Some(shown),
            Some(shown) => most_important_after(view, shown).or(Some(shown)),
            None => current_sentence(view),
        };
        if next != self.shown.as_ref() {
            self.held_until_ms = now_ms + next.map_or(0.0, hold_time_ms);
            self.shown = next.cloned();
        }
        self.revision = view.timeline.revision;
        self.shown.as_ref()
    }
}

/// Whether the node that a note is about has reached a milestone since, so that the note may no longer be true.
fn is_superseded(view: &View, note: &Sentence) -> bool {
    let subject = |text: &str| text.split(|char: char| !char.is_ascii_alphanumeric()).next().map(str::to_owned);
    let mut later = view.timeline.marks.iter().filter(|mark| note.at < mark.at.time && mark.at <= view.frame.at);
    note.kind == SentenceKind::Note
        && later.any(|mark| mark.kind == MarkKind::Milestone && subject(&mark.text) == subject(&note.text))
}

/// Among equals, the newest wins.
fn most_important_after<'a>(view: &'a View, shown: &Sentence) -> Option<&'a Sentence> {
    let newer = view.narration.iter().rev().take_while(|sentence| *sentence != shown && sentence.at >= shown.at);
    let is_milestone =
        |at: Time| view.timeline.marks.iter().any(|mark| mark.kind == MarkKind::Milestone && mark.at.time == at);
    newer.filter(|sentence| !is_superseded(view, sentence)).min_by_key(|sentence| match sentence.kind {
        SentenceKind::Violation => 0,
        SentenceKind::Caption => 1,
        SentenceKind::Note if is_milestone(sentence.at) => 2,
        SentenceKind::Note | SentenceKind::Command => 3,
    })
}

/// About 200 words a minute. A Chinese character has three bytes, and takes about as long as three letters.
pub fn reading_time_ms(text: &str) -> f64 {
    (text.len() as f64 * 50.0).clamp(2_000.0, 8_000.0)
}

fn hold_time_ms(sentence: &Sentence) -> f64 {
    let max_ms = if sentence.kind == SentenceKind::Caption { f64::MAX } else { 4_000.0 };
    reading_time_ms(&sentence.text).min(max_ms)
}

/// Returns the position and the text of each `say` line of the run.
pub fn script_captions(view: &View) -> impl DoubleEndedIterator<Item = (Position, &str)> {
    view.schedule.iter().filter_map(|entry| Some((entry.at, entry.caption.as_deref()?)))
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
    use crate::model::shared_view::empty_view;

    fn view_with(sentences: &[(u64, SentenceKind, &'static str)]) -> View {
        let sentence =
            |&(at, kind, text): &(u64, SentenceKind, &'static str)| Sentence { at: Time(at), text: text.into(), kind };
        let narration: Vec<Sentence> = sentences.iter().map(sentence).collect();
        let mut view = View { narration, ..empty_view() };
        view.frame.at.time = view.narration.last().map_or(Time::ZERO, |last| last.at);
        view
    }

    #[wasm_bindgen_test]
    fn a_caption_is_held_and_then_replaced_by_the_most_important_sentence() {
        use SentenceKind::{Caption, Note};
        let sentences = [(1, Note, "first"), (2, Caption, "scripted"), (3, Note, "routine"), (4, Note, "latest")];
        let mut caption = HeldCaption::default();
        let mut show = |count: usize, is_playing, now_ms| {
            let shown = caption.update(&view_with(&sentences[..count]), is_playing, now_ms);
            shown.map(|sentence| sentence.text.to_string()).unwrap_or_default()
        };
        assert_eq!(show(1, true, 0.0), "first");
        assert_eq!(show(3, true, 1_000.0), "first");
        assert_eq!(show(4, true, 2_500.0), "scripted");
        assert_eq!(show(4, true, 5_000.0), "latest");
        assert_eq!(show(1, true, 5_100.0), "first", "rewinding takes effect at once");
    }

    #[wasm_bindgen_test]
    fn an_idle_segment_belongs_to_the_preceding_burst() {
        let segment = |until, is_idle| PaceSegment { until: Time(until), screen_ms: 100, is_idle, is_burst: !is_idle };
        let segments =
            [segment(10, true), segment(20, false), segment(30, false), segment(90, true), segment(95, false)];
        let since = |now| current_burst_start(&segments, Time(now)).0;
        assert_eq!([5, 15, 25, 30, 60, 90, 93, 200].map(since), [0, 10, 20, 20, 20, 20, 90, 90]);
    }
}
