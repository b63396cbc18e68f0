//! Playback: advances simulated time on each animation frame, and decides when to pause or loop.

use std::cell::{Cell, RefCell};

use describe::{Span, Time};
use worker_api::frame::Position;
use worker_api::{Pace, Request, View};

use super::{Driver, DriverEvent};
use crate::model::loop_range::LoopRange;
use crate::model::playback::{PlaybackMode, PlaybackSpeed, StopReason, TimeAccumulator};
use crate::model::shared_view::is_opening;
use crate::platform::animation::performance_now;

#[derive(Default)]
pub struct PlaybackClock {
    is_playing: Cell<bool>,
    stop_reason: Cell<Option<StopReason>>,
    speed: Cell<PlaybackSpeed>,
    pub accumulator: RefCell<TimeAccumulator>,
    /// With reduced motion, playback jumps from one segment to the next.
    pub reduced_motion: Cell<bool>,
    burst_playback: Cell<Option<BurstPlayback>>,
    /// The branch version and time after which there is no more narration.
    narration_end: Cell<Option<(BranchVersion, Time)>>,
    loop_range: Cell<Option<LoopRange>>,
    /// The position at which playback pauses.
    stop_at: Cell<Option<Position>>,
    /// Like `stop_at`, but it outlasts pauses. It is cleared when playback reaches it.
    end: Cell<Option<Position>>,
    /// Stops the clock while another view covers the run, without changing `is_playing`.
    is_suspended: Cell<bool>,
    /// Set while the side-by-side page advances this run, at a pace common to both runs.
    external_pace: Cell<Option<Pace>>,
    /// Whether a `Request::Until` is in progress.
    pub is_searching: Cell<bool>,
}

/// The state of playing until the end of the next burst that has narration.
#[derive(Clone, Copy)]
pub(super) struct BurstPlayback {
    since: Time,
    phase: BurstPhase,
    /// The `performance.now()` at which to stop waiting for a burst.
    deadline_ms: f64,
}

/// How long to wait for narration, in real time, before jumping to the next mark.
const NARRATION_TIMEOUT_MS: f64 = 5_000.0;

#[derive(Clone, Copy)]
enum BurstPhase {
    Waiting { after: Time },
    Playing,
}

impl BurstPhase {
    /// Plays the rest of the current burst if that takes long enough to see, and otherwise waits for the next one.
    /// `rate` is in simulated microseconds per real second.
    fn initial(view: &View, rate: f64) -> BurstPhase {
        let left = view.pace.until.since(view.frame.at.time).0 as f64;
        match view.pace.is_burst {
            true if left > rate * MIN_VISIBLE_SECONDS => BurstPhase::Playing,
            true => BurstPhase::Waiting { after: view.pace.until },
            false => BurstPhase::Waiting { after: Time::ZERO },
        }
    }
}

/// An idle period of this length is treated as the end of the run.
const FINAL_IDLE_SPAN: Span = Span::seconds(45);

/// Whether the run is idle for a long time and the script has no further commands.
fn is_finished(view: &View) -> bool {
    let Pace { is_idle, until, .. } = view.pace;
    is_idle && until.since(view.frame.at.time) >= FINAL_IDLE_SPAN && until >= view.timeline.end
}

/// Whether the playhead is at the end of the run and no event is pending.
pub fn is_quiescent(view: &View) -> bool {
    view.pace.is_finished && view.frame.at.time >= view.timeline.end
}

/// A timeline revision and the length of its schedule.
pub(super) type BranchVersion = (u32, usize);

fn branch_version(view: &View) -> BranchVersion {
    (view.timeline.revision, view.schedule.len())
}

/// The rest of a burst is skipped if it would play for less than this.
const MIN_VISIBLE_SECONDS: f64 = 0.4;

/// The real time between jumps with reduced motion.
pub const BURST_INTERVAL_MS: f64 = 900.0;

impl Driver {
    /// Returns the auto pace, slowed down for the selected operation if there is one.
    pub(super) fn pace(&self, view: &View) -> Pace {
        if let Some(pace) = self.clock.external_pace.get() {
            return pace;
        }
        self.operation_trace().map_or(view.pace, |operation_trace| operation_trace.pace(&view.frame, view.pace))
    }

    pub fn run_until(&self, condition: String) {
        self.set_playing(false);
        self.clock.is_searching.set(true);
        self.send(Request::RunUntil { condition });
    }

    /// Starts or stops re-running the schedule with many seeds, up to the displayed instant.
    pub fn set_sampling(&self, enabled: bool) {
        self.queries.is_sampling.set(enabled);
        if enabled {
            self.send(Request::SampleSeeds { until: self.position().time });
        } else {
            self.emit(DriverEvent::Outcomes(None));
        }
    }

    pub fn seek(&self, to: Position) {
        self.clock.is_searching.set(false);
        self.queries.pending_event.set(None);
        self.clock.accumulator.borrow_mut().reset();
        self.send(Request::Seek { to });
    }

    pub(super) fn speed(&self) -> PlaybackSpeed {
        if self.live.is_following.get() { PlaybackSpeed::default() } else { self.clock.speed.get() }
    }

    pub fn is_playing(&self) -> bool {
        self.clock.is_playing.get()
    }

    /// Pauses without the user having asked for it. If the run was playing, the page offers to continue.
    pub fn stop(&self, reason: StopReason) {
        let reason = if self.is_playing() { Some(reason) } else { self.stop_reason() };
        self.set_playing(false);
        self.set_stop_reason(reason);
    }

    pub fn stop_reason(&self) -> Option<StopReason> {
        self.clock.stop_reason.get()
    }

    fn set_stop_reason(&self, reason: Option<StopReason>) {
        if self.clock.stop_reason.replace(reason) != reason {
            self.emit(DriverEvent::StopReason(reason));
        }
    }

    pub fn set_playing(&self, enabled: bool) {
        self.set_stop_reason(None);
        self.live.is_following.set(false);
        self.clock.burst_playback.set(None);
        self.clock.stop_at.set(None);
        self.clock.is_searching.set(false);
        if self.clock.is_playing.replace(enabled) != enabled {
            self.clock.accumulator.borrow_mut().reset();
            self.renderer.options.borrow_mut().is_moving = enabled;
            self.request_redraw();
            self.publisher.is_stale.set(true);
            self.publisher.last_published_ms.set(0.0);
            self.emit(DriverEvent::Playing(enabled));
        }
    }

    /// Plays until the end of the next burst that has narration. A second call meanwhile jumps to the burst's end.
    pub fn play_next_burst(&self) {
        if self.clock.burst_playback.get().is_some() {
            self.set_playing(false);
            return self.send(Request::StepBurst { forward: true });
        }
        if self.view().is_some_and(|view| self.is_narration_finished(&view) || is_finished(&view)) {
            return self.emit(DriverEvent::NarrationFinished);
        }
        let playback = self.view().map(|view| BurstPlayback {
            since: view.frame.at.time,
            phase: BurstPhase::initial(&view, self.clock.speed.get().rate(&self.pace(&view))),
            deadline_ms: performance_now() + NARRATION_TIMEOUT_MS,
        });
        self.set_playing(true);
        self.clock.burst_playback.set(playback);
    }

    fn is_narration_finished(&self, view: &View) -> bool {
        self.clock
            .narration_end
            .get()
            .is_some_and(|(known, since)| known == branch_version(view) && since <= view.frame.at.time)
    }

    pub fn set_loop_range(&self, range: Option<LoopRange>) {
        self.clock.loop_range.set(range);
        if let Some(LoopRange { from, to: Some(_) }) = range {
            self.seek(Position::at(from));
            self.set_playing(true);
        }
    }

    /// Pauses or seeks if playback has reached the end of the requested burst, the stop position or the loop's end.
    pub(super) fn on_advanced(&self, view: &View, before: Option<&View>) {
        let (in_burst, now) = (view.pace.is_burst, view.frame.at.time);
        if let Some(playback) = self.clock.burst_playback.get() {
            match playback.phase {
                BurstPhase::Waiting { after } if in_burst && now >= after => {
                    self.clock.burst_playback.set(Some(BurstPlayback { phase: BurstPhase::Playing, ..playback }));
                }
                BurstPhase::Playing if !in_burst => {
                    let has_narration = view.narration.last().is_some_and(|newest| newest.at > playback.since);
                    if has_narration {
                        self.set_playing(false);
                    } else {
                        self.clock
                            .burst_playback
                            .set(Some(BurstPlayback { phase: BurstPhase::Waiting { after: now }, ..playback }));
                    }
                }
                BurstPhase::Waiting { .. }
                    if !in_burst && (performance_now() > playback.deadline_ms || is_finished(view)) =>
                {
                    self.set_playing(false);
                    let has_later_mark = view.timeline.marks.last().is_some_and(|mark| mark.at.time > now);
                    if has_later_mark || now < view.timeline.end {
                        self.send(Request::StepMark { forward: true });
                    } else {
                        self.clock.narration_end.set(Some((branch_version(view), now)));
                        self.emit(DriverEvent::NarrationFinished);
                    }
                }
                BurstPhase::Waiting { .. } | BurstPhase::Playing => {}
            }
        }
        if let Some(to) = before.and_then(|before| self.next_stop(before)).filter(|to| now >= to.time) {
            let is_requested = self.stop_position().or(self.end()).is_some();
            if is_requested {
                self.set_playing(false);
            } else {
                self.stop(StopReason::ScenarioEnd);
            }
            self.clock.end.set(self.clock.end.get().filter(|end| *end > to));
            self.seek(to);
        }
        if let Some(from) = self.clock.loop_range.get().and_then(|range| range.restart_time(view.frame.at.time)) {
            self.seek(Position::at(from));
        }
    }

    /// Returns the position at which playback from `view` pauses. A loop and an opening ignore the end of a lesson.
    fn next_stop(&self, view: &View) -> Option<Position> {
        let lesson_end =
            || self.lesson_end(view).filter(|_| self.clock.loop_range.get().is_none() && !is_opening(view));
        self.clock.stop_at.get().or(self.clock.end.get()).or_else(lesson_end)
    }

    /// Makes playback pause once at `end`, however often it is started and paused before.
    pub fn set_end(&self, end: Option<Position>) {
        self.clock.end.set(end);
    }

    /// Returns the position given to [`Self::set_end`], until playback has reached it.
    pub fn end(&self) -> Option<Position> {
        self.clock.end.get()
    }

    /// Returns the target of a [`Self::play_to`] that is in progress.
    pub fn stop_position(&self) -> Option<Position> {
        self.clock.stop_at.get()
    }

    /// Plays up to `to` and pauses there. Seeks at once if `to` is not ahead of the playhead.
    pub fn play_to(&self, to: Position) {
        if to <= self.position() {
            self.set_playing(false);
            return self.seek(to);
        }
        self.set_playing(true);
        self.clock.stop_at.set(Some(to));
    }

    pub fn set_speed(&self, speed: PlaybackSpeed) {
        self.clock.speed.set(speed);
        self.clock.accumulator.borrow_mut().reset();
        if speed.mode == PlaybackMode::Step {
            self.set_playing(false);
        }
        self.request_redraw();
    }

    /// Disables animation and makes playback jump from one segment to the next.
    pub fn set_reduced_motion(&self, reduced_motion: bool) {
        self.clock.reduced_motion.set(reduced_motion);
        self.update_options(|options| options.reduced_motion = reduced_motion);
    }

    pub fn set_suspended(&self, enabled: bool) {
        self.clock.is_suspended.set(enabled);
    }

    /// Hands the clock to the caller, which advances the run at `pace` from now on.
    pub fn set_external_pace(&self, pace: Pace) {
        self.clock.external_pace.set(Some(pace));
    }

    pub(super) fn has_external_clock(&self) -> bool {
        self.clock.external_pace.get().is_some()
    }

    pub(super) fn advance_clock(&self, elapsed_ms: f64) {
        if !self.clock.is_playing.get() || self.clock.is_suspended.get() || self.clock.external_pace.get().is_some() {
            return;
        }
        let Some(view) = self.view().filter(|_| !self.live.is_following.get()) else { return };
        let mut accumulator = self.clock.accumulator.borrow_mut();
        if self.rest(&view, elapsed_ms) {
            return accumulator.reset();
        }
        accumulator.tick(elapsed_ms);
        if !self.is_idle() {
            return;
        }
        let (shown, speed) = (view.frame.at.time, self.clock.speed.get());
        if speed.mode == PlaybackMode::Auto && is_quiescent(&view) && view.live.is_none() {
            return accumulator.reset();
        }
        let due = if self.clock.reduced_motion.get() && speed.mode == PlaybackMode::Auto {
            accumulator.is_interval_over(elapsed_ms, BURST_INTERVAL_MS).then(|| view.pace.until.max(Time(shown.0 + 1)))
        } else {
            accumulator.target_time(shown, speed, &self.pace(&view))
        };
        drop(accumulator);
        let stop_at = self.next_stop(&view).map_or(Time::MAX, |stop_at| stop_at.time);
        if let Some(to) = due.map(|to| to.min(stop_at).min(self.next_rest(&view))) {
            self.send(Request::Advance { to });
        }
    }
}
