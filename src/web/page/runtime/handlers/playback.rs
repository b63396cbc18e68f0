//! Playing, pausing and seeking.

use worker_api::Request;
use worker_api::frame::Position;

use super::Handler;
use crate::model::loop_range::LoopRange;
use crate::model::playback::{PlaybackMode, PlaybackSpeed};
use crate::model::state::StateAction;

impl Handler<'_> {
    pub(super) fn is_stepping(&self) -> bool {
        self.state.speed.mode == PlaybackMode::Step
    }

    /// In step mode, advances by one event instead.
    pub(super) fn toggle_playback(&self) {
        if self.is_stepping() {
            self.driver.send(Request::Step { events: 1 });
        } else {
            self.driver.set_playing(!self.state.is_playing);
        }
    }

    pub(super) fn pause_and_send(&self, request: Request) {
        self.driver.set_playing(false);
        self.driver.send(request);
    }

    pub(super) fn pause_and_seek(&self, to: Position) {
        self.driver.set_playing(false);
        self.driver.seek(to);
    }

    /// Pauses at the conclusion of a scenario that has not reached it yet. Any other run plays on from its end.
    pub(super) fn play_from_end(&self) {
        if let Some(view) = &self.state.view {
            if let Some(end) = self.driver.lesson_end(view) {
                return self.pause_and_seek(end);
            }
            self.driver.seek(Position { time: view.timeline.end, seq: u32::MAX });
        }
        if !self.is_stepping() {
            self.driver.set_playing(true);
        }
    }

    pub(super) fn go_live(&self) {
        self.set_speed(PlaybackSpeed::default());
        self.update(StateAction::SetLoopRange(None));
        self.update(StateAction::SetNotice(None));
        self.driver.go_live();
    }

    pub(super) fn set_speed(&self, speed: PlaybackSpeed) {
        self.driver.set_speed(speed);
        self.update(StateAction::SetSpeed(speed));
    }

    pub(super) fn cycle_loop(&self) {
        let range = LoopRange::after_press(self.state.loop_range, self.driver.position().time);
        self.update(StateAction::SetLoopRange(range));
    }
}
