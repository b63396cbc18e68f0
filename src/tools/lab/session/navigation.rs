//! Moves the cursor of the open run: playing, seeking, stepping and running until a condition holds.

use engine::MilestoneCounts;
use engine::play::SETTLE_TIME;
use engine::script::Condition;
use sim::{Span, Time};
use text::{Text, text};
use worker_api::frame::Position;
use worker_api::mark_dedup::is_first_occurrence;
use worker_api::{Diagnostic, Pace};

use super::{OpenRun, SEEK_BUDGET};
use crate::pace;
use crate::timeline::Timeline;

/// The steps that one request may execute while playing.
const ADVANCE_BUDGET: u64 = 3_000;
/// The steps that one `RunUntil` request executes, and the simulated time after which the search gives up.
const RUN_UNTIL_BUDGET: u32 = 3_000;
const RUN_UNTIL_HORIZON: Span = Span::seconds(600);
/// How far to simulate in search of the next mark.
const MARK_SEARCH_HORIZON: Span = Span::seconds(60);
/// An idle gap may consist of several segments, which in free play are two seconds long.
const MAX_SEGMENTS_PER_STEP: u32 = 30;
/// The page has one request outstanding and one queued, so it acts on one of the last three replies.
const MAX_RECENT_POSITIONS: usize = 3;

/// The state of a `RunUntil` that takes several requests.
pub(super) struct ConditionSearch {
    condition: String,
    /// The position to return to if the condition is not reached.
    from: Position,
    since: MilestoneCounts,
    violations: usize,
    until: Time,
}

/// The end of a `RunUntil`.
enum SearchGoal {
    Condition(Condition),
    /// One more property is violated.
    Violation,
    /// As for a script's `settle`.
    Settled,
}

impl OpenRun {
    pub(super) fn advance(&mut self, to: Time) {
        let to = self.next_sentence().filter(|next| next.time == to).unwrap_or(Position { time: to, seq: u32::MAX });
        if to >= self.timeline.position() {
            self.timeline.seek(to, ADVANCE_BUDGET);
        }
        if self.recent_positions.len() == MAX_RECENT_POSITIONS {
            self.recent_positions.pop_front();
        }
        self.recent_positions.push_back(self.timeline.position());
        self.notice = None;
    }

    pub(super) fn seek(&mut self, to: Position) {
        self.timeline.seek(to, SEEK_BUDGET);
        self.reset_playback();
    }

    pub(super) fn step(&mut self, events: i64) {
        let target = self.timeline.steps().saturating_add_signed(events);
        self.timeline.seek_step(target);
        self.reset_playback();
    }

    pub(super) fn step_mark(&mut self, forward: bool) {
        let here = self.timeline.position();
        let marks = &self.branch().timeline_data.marks;
        let mut new = marks.iter().zip(is_first_occurrence(marks)).filter(|(_, new)| *new).map(|(mark, _)| mark.at);
        let target = if forward {
            new.find(|at| *at > here)
        } else {
            Some(new.take_while(|at| *at < here).last().unwrap_or_default())
        };
        let found = match target {
            Some(at) => {
                self.timeline.seek(at, SEEK_BUDGET);
                true
            }
            None => self.run_to_next_mark(here),
        };
        self.reset_playback();
        if !found {
            self.notice = Some(text!("No milestone in the next minute"));
        }
    }

    pub(super) fn step_burst(&mut self, forward: bool) {
        let here = self.timeline.position();
        if forward {
            // Skip to the end of this burst, and across the idle gap after it.
            for _ in 0..MAX_SEGMENTS_PER_STEP {
                let pace = self.pace_here();
                self.timeline.seek(Position::at(pace.until), SEEK_BUDGET);
                if self.timeline.next_position().is_none() || self.pace_here().is_burst {
                    break;
                }
            }
        } else {
            let pacing = &self.branch().timeline_data.pacing;
            let before = pacing.bursts().map(|burst| burst.from).take_while(|from| *from < here.time).last();
            self.timeline.seek(Position::at(before.unwrap_or_default()), SEEK_BUDGET);
        }
        self.reset_playback();
    }

    pub(super) fn pace_here(&mut self) -> Pace {
        let free_play_start = self.free_play_start();
        if self.timeline.position().time >= free_play_start || self.story_gap().is_some() {
            return self.free_play_pace();
        }
        let branch = self.branch();
        let known = Time(branch.computed_until.time.0.saturating_sub(1));
        let pace = pace::pace(&self.timeline, &branch.timeline_data.pacing, known);
        Pace { until: pace.until.min(free_play_start), ..pace }
    }

    fn parse_condition(&self, text: &str) -> Result<Condition, Diagnostic> {
        let condition = Condition::from_text(text)?;
        self.timeline.engine().validate_condition(&condition).map_err(|error| error.at(0, 1))?;
        Ok(condition)
    }

    pub(super) fn expect(&mut self, text: &str) -> Result<(), Diagnostic> {
        let (condition, engine, words) = (self.parse_condition(text)?, self.timeline.engine(), Text::verbatim(text));
        self.notice = Some(if engine.satisfies(&condition, &MilestoneCounts::default()) {
            text!("`{words}` is true now")
        } else {
            text!("`{words}` is not true now: {reason}", reason = engine.explain(&condition))
        });
        Ok(())
    }

    /// Runs until a script's condition holds, or `violation` or `settled`.
    pub(super) fn run_until(&mut self, condition: String) -> Result<(), Diagnostic> {
        let goal = match condition.as_str() {
            "violation" => SearchGoal::Violation,
            "settled" => SearchGoal::Settled,
            text => SearchGoal::Condition(self.parse_condition(text)?),
        };
        let violation_count = |timeline: &Timeline| {
            timeline.engine().properties().iter().filter(|property| property.violation.is_some()).count()
        };
        let resumed = self.search.take().filter(|search| search.condition == condition);
        let search = resumed.unwrap_or_else(|| ConditionSearch {
            since: self.timeline.engine().milestone_counts(),
            violations: violation_count(&self.timeline),
            from: self.timeline.position(),
            until: self.timeline.position().time + RUN_UNTIL_HORIZON,
            condition,
        });
        self.reset_playback();
        for _ in 0..RUN_UNTIL_BUDGET {
            let steps = self.timeline.steps();
            let ended = self.timeline.next_position().is_none_or(|next| next.time > search.until);
            if !ended {
                self.timeline.seek_step(steps + 1);
            }
            let engine = self.timeline.engine();
            let found = match &goal {
                SearchGoal::Condition(condition) => engine.satisfies(condition, &search.since),
                SearchGoal::Violation => violation_count(&self.timeline) > search.violations,
                SearchGoal::Settled => {
                    let quiet_until = engine.last_activity().max(search.from.time) + SETTLE_TIME;
                    engine.is_quiescent() && self.timeline.next_position().is_none_or(|next| next.time > quiet_until)
                }
            };
            if found {
                return Ok(());
            }
            if ended {
                self.timeline.seek(search.from, SEEK_BUDGET);
                self.notice = Some(match &goal {
                    _ if self.live.is_some() => text!("This has not happened in the live cluster since then"),
                    SearchGoal::Violation => text!("No property is violated in the next {RUN_UNTIL_HORIZON}"),
                    SearchGoal::Condition(_) | SearchGoal::Settled => text!(
                        "`{condition}` is not reached in the next {RUN_UNTIL_HORIZON}",
                        condition = Text::verbatim(&search.condition)
                    ),
                });
                return Ok(());
            }
        }
        self.search = Some(search);
        Ok(())
    }

    /// Runs to the next mark, even a repeated one. If there is none within the horizon, stays and returns false.
    fn run_to_next_mark(&mut self, here: Position) -> bool {
        let before = self.timeline.engine().mark_count();
        for _ in 0..SEEK_BUDGET {
            if self.timeline.next_position().is_none_or(|next| next.time > here.time + MARK_SEARCH_HORIZON) {
                break;
            }
            let steps = self.timeline.steps();
            self.timeline.seek_step(steps + 1);
            if self.timeline.engine().mark_count() > before {
                return true;
            }
        }
        self.timeline.seek(here, SEEK_BUDGET);
        false
    }

    /// Discards the state that depends on continuous playback.
    fn reset_playback(&mut self) {
        self.search = None;
        self.pace = None;
        self.recent_positions.clear();
        self.notice = None;
    }
}
