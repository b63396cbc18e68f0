//! Keeps the words and the picture on one clock: playback rests at each important sentence until it can have been read.

use std::cell::Cell;

use describe::{NodeId, Time};
use worker_api::View;
use worker_api::frame::Position;

use super::Driver;
use crate::model::caption::{new_important_sentence, reading_time_ms};
use crate::model::playback::PlaybackMode;

/// A long frame, as after a hidden tab, does not count as reading.
const MAX_FRAME_MS: f64 = 250.0;

#[derive(Default)]
pub struct Reading {
    is_enabled: Cell<bool>,
    /// The revision and the position of the sentence that is being read, and the real time spent on it.
    progress: Cell<Option<((u32, Position), f64)>>,
}

impl Driver {
    /// Switches the rests, and the highlighting of a step's actors.
    pub fn set_telling(&self, is_enabled: bool) {
        self.reading.is_enabled.set(is_enabled);
        self.request_redraw();
    }

    fn waits_for_reader(&self) -> bool {
        self.reading.is_enabled.get() && self.speed().mode == PlaybackMode::Auto
    }

    /// The time beyond which playback must not advance in one request.
    pub(super) fn next_rest(&self, view: &View) -> Time {
        view.next_sentence.filter(|_| self.waits_for_reader()).map_or(Time::MAX, |next| next.time)
    }

    /// Counts a frame towards the sentence that appears at the displayed position. Returns whether it needs more.
    pub(super) fn rest(&self, view: &View, elapsed_ms: f64) -> bool {
        let progress = self.reading.progress.take();
        let Some(sentence) = new_important_sentence(view).filter(|_| self.waits_for_reader()) else { return false };

        let key = (view.timeline.revision, view.frame.at);
        let spent_ms =
            progress.filter(|(known, _)| *known == key).map_or(0.0, |(_, ms)| ms + elapsed_ms.min(MAX_FRAME_MS));
        self.reading.progress.set(Some((key, spent_ms)));
        spent_ms < reading_time_ms(sentence) * self.speed().slowness()
    }

    pub(super) fn actors<'a>(&self, view: &'a View) -> &'a [NodeId] {
        let step = view.story.as_ref().and_then(|story| story.latest(view.frame.at));
        step.filter(|step| self.reading.is_enabled.get() && step.is_true_at(view.frame.at))
            .map_or(&[], |step| &step.actors)
    }
}
