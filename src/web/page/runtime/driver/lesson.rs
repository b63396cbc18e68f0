//! How a newly opened run starts. A scenario that is played as a lesson starts at its subject and pauses at its end.

use std::cell::Cell;

use worker_api::frame::Position;
use worker_api::{Request, View};

use super::{Driver, DriverEvent};

#[derive(Clone, Copy, PartialEq)]
enum Start {
    Lesson,
    /// At the first successful operation.
    Serving,
    /// Playing, from wherever the worker opens it.
    Playing,
}

#[derive(Default)]
pub struct LessonPlayback {
    /// How the run that is being opened is to start.
    requested: Cell<Option<Start>>,
    /// Whether the open run is played as a lesson.
    is_active: Cell<bool>,
    /// Set while seeking to the start. The view at time 0 is not shown meanwhile.
    is_seeking: Cell<bool>,
    /// An event that must follow the first view of the new run.
    deferred: Cell<Option<DriverEvent>>,
}

impl Driver {
    /// Makes the scenario that was just requested start at its subject and pause at its end.
    pub fn play_as_lesson(&self) {
        self.lesson.requested.set(Some(Start::Lesson));
    }

    /// Makes the run that was just requested skip its start-up.
    pub(super) fn start_when_serving(&self) {
        self.lesson.requested.set(Some(Start::Serving));
    }

    /// Plays the run that was just requested, unless it is rejected.
    pub fn play_once_open(&self) {
        self.lesson.requested.set(Some(Start::Playing));
    }

    pub(super) fn cancel_lesson_request(&self) {
        self.lesson.requested.set(None);
        self.lesson.is_seeking.set(false);
    }

    /// Call it with every view or rejection; `view` is `None` if the request was rejected.
    pub(super) fn update_lesson(&self, request: &Request, view: Option<&View>) {
        let lesson = &self.lesson;
        lesson.is_seeking.set(false);
        if !matches!(request, Request::Open { .. }) {
            return;
        }
        let requested = lesson.requested.take();
        let Some(view) = view else { return };
        lesson.is_active.set(requested == Some(Start::Lesson));
        if requested == Some(Start::Playing) {
            self.set_playing(true);
        }
        let start = match requested {
            Some(Start::Lesson) => view.run.lesson.as_ref().map(|lesson| lesson.start),
            Some(Start::Serving) => view.timeline.writes.first().map(|&time| Position { time, seq: u32::MAX }),
            Some(Start::Playing) | None => None,
        };
        if let Some(start) = start.filter(|start| *start > view.frame.at) {
            lesson.is_seeking.set(true);
            self.seek(start);
        }
    }

    /// Emits an event once the UI has a view of the new run. That view clears the notices of the previous run.
    pub(super) fn emit_after_first_view(&self, event: DriverEvent) {
        self.lesson.deferred.set(Some(event));
        self.emit_deferred();
    }

    pub(super) fn emit_deferred(&self) {
        if !self.is_seeking_lesson_start()
            && let Some(event) = self.lesson.deferred.take()
        {
            self.emit(event);
        }
    }

    pub(super) fn is_seeking_lesson_start(&self) -> bool {
        self.lesson.is_seeking.get()
    }

    /// Returns the end of the lesson if playback from `view` is to pause there. Playing again continues past it.
    pub fn lesson_end(&self, view: &View) -> Option<Position> {
        let lesson = view.run.lesson.as_ref().filter(|lesson| lesson.is_unchanged && self.lesson.is_active.get())?;
        (view.frame.at.time < lesson.end.time).then_some(lesson.end)
    }
}
