//! Free play: what follows a script, or the line `workload on`. See [`engine::pacing`] for its speed.

use engine::command::Command;
use engine::pacing::Pacing;
use engine::schedule::{Schedule, ScheduleEntry};
use sim::{Span, Time};
use worker_api::frame::Position;
use worker_api::story::StoryStep;
use worker_api::{Pace, PaceSegment, WorkloadSwitch};

use super::OpenRun;
use super::edit::Seen;
use crate::timeline::Replay;

/// The steps that one request may add to the forecast.
const FORECAST_BUDGET: u32 = 20_000;
/// The timeline has the bursts of this much free play. The time before is one segment.
const DETAILED_SPAN: Span = Span::seconds(300);
/// A request has had its effect when there is no activity for this many median latencies, or else after the maximum.
const QUIET_LATENCIES: u64 = 40;
const MAX_REQUEST_DURATION: Span = Span::seconds(1);
const MAX_REQUEST_STEPS: u32 = 5_000;
/// The end of the wait for a step plays in real time. It is longer before a decisive one, such as a lease's expiry.
const COUNTDOWN: Span = Span::seconds(1);
const DECISIVE_COUNTDOWN: Span = Span::seconds(3);
/// Calls keep failing or queueing during the wait, which is worth watching.
const TRAFFIC_COUNTDOWN: Span = Span::seconds(10);

/// A copy of the run that stays ahead of the cursor, because the speed depends on what happens next.
pub(super) struct Forecast {
    revision: u32,
    replay: Replay,
}

/// A user's request that the cursor may not have seen through yet.
#[derive(Clone, Copy)]
pub(super) struct LastRequest {
    branch: u32,
    at: Position,
    done_at: Position,
}

pub(super) fn start_workload(at: Position) -> ScheduleEntry {
    ScheduleEntry { at, command: Command::BackgroundWorkload { is_on: true } }
}

impl OpenRun {
    /// Where the current branch's script gives way to free play.
    pub(super) fn free_play_start(&self) -> Time {
        if self.live.is_some() {
            return Time::MAX;
        }
        let branch = self.branch();
        let switch = branch.schedule.iter().find(|entry| matches!(entry.command, Command::BackgroundWorkload { .. }));
        switch.map_or(branch.end, |entry| entry.at.time.min(branch.end))
    }

    pub(super) fn free_play_pace(&mut self) -> Pace {
        let here = self.timeline.position();
        let is_usable = |forecast: &Forecast| {
            forecast.revision == self.revision && forecast.replay.steps() >= self.timeline.steps()
        };
        let mut forecast = self.forecast.take().filter(is_usable).unwrap_or_else(|| {
            let mut replay = self.timeline.replay_from_cursor();
            replay.engine_mut().skip_invariants();
            Forecast { revision: self.revision, replay }
        });
        let replay = &mut forecast.replay;
        // Nothing reads its compact trace.
        replay.engine_mut().begin_segment();
        for _ in 0..FORECAST_BUDGET {
            if replay.step(replay.engine().pacing().free_play_horizon(here.time)).is_none() {
                break;
            }
        }
        let pacing = replay.engine().pacing();
        let pace = match self.story_gap() {
            Some((from, next)) => {
                let countdown = match next.is_reason {
                    _ if !self.branch().timeline_data.calls.bars.is_empty() => TRAFFIC_COUNTDOWN,
                    true => DECISIVE_COUNTDOWN,
                    false => COUNTDOWN,
                };
                pacing.story_pace(here.time, from, next.at.time, countdown, replay.engine().median_latency())
            }
            None => pacing.free_play_pace(here.time),
        };
        self.forecast = Some(forecast);
        Pace { is_finished: self.timeline.next_position().or(self.next_sentence()).is_none(), ..pace }
    }

    /// The time of the sentence before the cursor, and the sentence after it, while a story is being told.
    pub(super) fn story_gap(&self) -> Option<(Time, &StoryStep)> {
        let here = self.timeline.position();
        let story = self.story()?;
        Some((story.latest(here).map_or(story.start, |step| step.at).time, story.next(here)?))
    }

    /// The segments of the computed part of the current branch.
    pub(super) fn pace_segments(&self) -> Vec<PaceSegment> {
        let (branch, start) = (self.branch(), self.free_play_start());
        let until = branch.computed_until.time;
        let mut segments = branch.timeline_data.pacing.segments(until.min(start));
        if until <= start {
            return segments;
        }
        // The script's last burst may reach into free play.
        segments.iter_mut().for_each(|segment| segment.until = segment.until.min(start));
        let detailed_from = Time(until.0.saturating_sub(DETAILED_SPAN.0)).max(start);
        if start < detailed_from {
            let screen_ms = u32::try_from(detailed_from.since(start).0 / 1_000).unwrap_or(u32::MAX);
            segments.push(PaceSegment { until: detailed_from, screen_ms, is_idle: false, is_burst: false });
        }
        segments.extend(self.furthest_pacing().free_play_segments(detailed_from, until));
        segments
    }

    fn furthest_pacing(&self) -> &Pacing {
        let branch = self.branch();
        let forecast = self.forecast.as_ref().filter(|forecast| forecast.revision == self.revision);
        let engine = forecast.map(|forecast| forecast.replay.engine());
        let ahead = engine.filter(|engine| engine.position() >= branch.computed_until);
        ahead.map_or(&branch.timeline_data.pacing, |engine| engine.pacing())
    }

    pub(super) fn workload_switch(&self) -> Option<WorkloadSwitch> {
        let is_on = self.timeline.engine().is_workload_on().filter(|_| self.live.is_none())?;
        // An opening's script is the first part of its workload.
        let is_on = is_on || self.runs_opening() && self.timeline.engine().pacing().free_play_start().is_none();
        Some(WorkloadSwitch { is_on, command: Command::BackgroundWorkload { is_on: !is_on }.to_string() })
    }

    /// The schedule to which an action at `at` is added. After a rewind, it lacks the user's later actions.
    ///
    /// The first action in an opening ends its script, whose later lines assume that nothing else happens, and starts the
    /// workload at once.
    pub(super) fn schedule_for_action(&self, seen: Seen, at: Position, commands: &[Command]) -> Schedule {
        let branch = self.branch();
        let mut schedule = self.timeline.schedule().clone();
        if seen.is_past {
            schedule.retain(|entry| entry.at <= seen.at || !branch.is_user_action(entry));
        }

        let is_switch = |command: &Command| matches!(command, Command::BackgroundWorkload { .. });
        let is_free_play = schedule.iter().any(|entry| entry.at <= at && is_switch(&entry.command));
        if self.runs_opening() && !is_free_play {
            schedule.retain(|entry| entry.at <= at);
            if !commands.iter().any(is_switch) {
                schedule.insert(start_workload(at));
            }
        }
        schedule
    }

    /// Whether the current branch derives from the opening, rather than from a script that replaced it.
    pub(super) fn runs_opening(&self) -> bool {
        self.is_opening && self.branch().scripted == self.branches[0].scripted
    }

    /// Where a request that the user makes at `at` is sent. A few seconds on screen can be a millisecond of the run, so it
    /// waits for the user's previous request, and in free play for whatever its client is busy with.
    pub(super) fn request_position(&mut self, at: Position, commands: &[Command]) -> Position {
        let previous = self.last_request.filter(|last| last.branch == self.current && last.at <= at);
        let at = previous.map_or(at, |last| at.max(last.done_at));
        if at.time < self.free_play_start() {
            return at;
        }
        self.timeline.seek(at, super::SEEK_BUDGET);
        let engine = self.timeline.engine();
        let is_busy = |command: &Command| matches!(command, Command::Input { node, .. } if engine.is_blocked(&node.0));
        if commands.iter().any(is_busy) { self.end_of_activity() } else { at }
    }

    /// Notes that the user has made a request at the cursor.
    pub(super) fn record_request(&mut self) {
        let (at, done_at) = (self.timeline.position(), self.end_of_activity());
        self.last_request = Some(LastRequest { branch: self.current, at, done_at });
    }

    /// The position after the messages that follow the cursor without a pause; the cursor if there are none.
    fn end_of_activity(&self) -> Position {
        let here = self.timeline.position();
        let mut replay = self.timeline.headless_replay();
        let (pause, limit) =
            (replay.engine().median_latency().times(QUIET_LATENCIES), here.time + MAX_REQUEST_DURATION);
        for _ in 0..MAX_REQUEST_STEPS {
            if replay.step((replay.engine().last_activity().max(here.time) + pause).min(limit)).is_none() {
                break;
            }
        }
        let last = replay.engine().last_activity();
        if last > here.time { Position::at(last + Span(1)) } else { here }
    }
}
