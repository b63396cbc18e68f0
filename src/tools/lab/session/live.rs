//! Follows a live cluster: the run grows by the script lines that the cluster has executed, and cannot be edited.
//!
//! Only the timeline holds the schedule while the run is live, so appending never copies it.

use engine::command::Command;
use engine::lexer::Lexer;
use engine::schedule::ScheduleEntry;
use engine::script::parse_position;
use sim::{Span, Time};
use text::text;
use worker_api::frame::Position;
use worker_api::live::LiveProgress;
use worker_api::{Diagnostic, Pace, Reply, Request};

use super::OpenRun;
use super::edit::describe_lines;
use super::slow_messages::SlowMessages;
use crate::trace_reader::TraceReader;

/// The steps that one request may execute.
const FOLLOW_BUDGET: u64 = 4_000;
/// How far the cursor may trail the edge. Lines arrive in batches, so without a lag playback would stutter.
const MAX_LAG: Span = Span::millis(150);
const REAL_TIME_RATE: u64 = 1_000_000;

#[derive(Default)]
pub(super) struct LiveRun {
    /// The position of the next command. The run is complete before its time.
    horizon: Position,
    /// Present while the cursor follows the cluster.
    pub slow_messages: Option<SlowMessages>,
}

impl LiveRun {
    fn edge(&self) -> Time {
        Time(self.horizon.time.0.saturating_sub(1))
    }

    pub(super) fn progress(&self, computed: Time) -> LiveProgress {
        LiveProgress { edge: self.edge(), computed, is_following: self.slow_messages.is_some() }
    }

    /// Returns real time while the cursor follows the cluster.
    pub(super) fn pace(&self) -> Option<Pace> {
        let rate = REAL_TIME_RATE;
        self.slow_messages.is_some().then(|| Pace { rate, initial_rate: rate, until: self.edge(), ..Pace::default() })
    }

    /// Parses `at` lines and commands, and moves the horizon to the last `at`.
    fn parse(&mut self, lines: &str) -> Result<Vec<ScheduleEntry>, Diagnostic> {
        let (mut at, mut entries) = (self.horizon, Vec::new());
        for line in lines.lines().filter(|line| !line.is_empty()) {
            let mut lexer = Lexer::new(line);
            if lexer.skip("at") {
                at = at.max(parse_position(&mut lexer)?);
            } else {
                entries.push(ScheduleEntry { at, command: Command::parse(&mut lexer)? });
            }
        }
        self.horizon = at;
        Ok(entries)
    }
}

impl OpenRun {
    pub(super) fn start_live(&mut self) {
        self.live = Some(LiveRun::default());
        self.timeline.set_horizon(Time::ZERO);
    }

    /// Answers or refuses the requests that a live run treats differently. Returns `None` for the others.
    pub(super) fn intercept_live(&mut self, request: &Request) -> Result<Option<Reply>, Diagnostic> {
        let Some(live) = &mut self.live else { return Ok(None) };
        match request {
            Request::Execute { line, .. } => return self.check_live_command(line).map(Some),
            Request::Follow { .. } | Request::EndLive | Request::Trace { .. } => {}
            Request::WhatIfs | Request::History | Request::Expect { .. } => {}
            Request::Advance { .. }
            | Request::Seek { .. }
            | Request::Step { .. }
            | Request::StepMark { .. }
            | Request::StepBurst { .. }
            | Request::RunUntil { .. } => live.slow_messages = None,
            _ => return Err(Diagnostic::new("a live run cannot be edited or re-run", "edit a copy of it")),
        }
        Ok(None)
    }

    /// Appends lines, and computes a slice of the run. With `elapsed`, the cursor follows the cluster.
    pub(super) fn follow(&mut self, lines: &str, elapsed: Option<Span>) -> Result<(), Diagnostic> {
        let Some(live) = &mut self.live else { return Ok(()) };
        // A pace that reaches beyond the edge was a prediction.
        self.pace = self.pace.filter(|pace| pace.until <= live.edge());
        self.notice = None;
        let entries = live.parse(lines)?;
        let reader = self.reader.as_mut().map(|(_, reader)| reader);
        self.timeline.append(entries, reader.map(TraceReader::replay_mut));
        self.timeline.set_horizon(live.horizon.time);
        let (edge, branch) = (live.edge(), &mut self.branches[self.current as usize]);
        let Some(elapsed) = elapsed else {
            (live.slow_messages, branch.end) = (None, edge);
            self.timeline.compute_ahead(FOLLOW_BUDGET, |timeline| branch.update_from_cursor(timeline));
            return Ok(());
        };
        self.timeline.skip_to_frontier();
        let time = (self.timeline.position().time + elapsed).max(Time(edge.0.saturating_sub(MAX_LAG.0))).min(edge);
        branch.end = time;
        let slow_messages = live.slow_messages.get_or_insert_default();
        slow_messages.begin_frame(time);
        let to = Position { time, seq: u32::MAX };
        self.timeline.seek_observed(to, FOLLOW_BUDGET, &mut |engine| slow_messages.observe(engine));
        Ok(())
    }

    /// Turns the run so far into an ordinary one.
    pub(super) fn end_live(&mut self) {
        if let Some(live) = self.live.take() {
            self.branch_mut().end = live.edge();
            self.timeline.set_horizon(Time::MAX);
            self.branch_mut().schedule = self.timeline.schedule().clone();
            self.branch_mut().scripted = self.timeline.schedule().clone();
            (self.pace, self.notice) = (None, None);
        }
    }

    /// Validates commands for the live cluster, and tries them on a copy of the newest state.
    fn check_live_command(&self, lines: &str) -> Result<Reply, Diagnostic> {
        let commands = lines.split('\n').map(|line| self.parse_command(line)).collect::<Result<Vec<_>, _>>()?;
        if commands.iter().any(|command| matches!(command, Command::Hold(_))) {
            return Err(Diagnostic::new(
                "a live cluster cannot hold messages, because its clients' clocks keep running",
                "cut the link or pause a node instead",
            ));
        }
        let mut engine = self.timeline.furthest_engine().fork_headless();
        let reason = commands.first().and_then(|command| engine.execute(command).err());
        Ok(Reply::LiveCommand {
            label: describe_lines(lines, &self.branch().settings.topology),
            no_effect: reason.map(|reason| text!("No effect: {reason}", reason = reason.0)),
        })
    }
}
