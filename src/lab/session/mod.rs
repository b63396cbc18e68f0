//! An interactive session: the branches of one run, a cursor, and the handlers of the page's requests.
//!
//! A session has no clock. Each request does a bounded amount of work and is answered at once.

mod link;
mod view;

use std::collections::VecDeque;

use engine::action_text::describe_line;
use engine::command::Command;
use engine::lexer::Lexer;
use engine::play::{self, Playback};
use engine::schedule::{Schedule, ScheduleEntry};
use engine::script::{Condition, Script};
use engine::system::{self, RecordOptions, System, Systems};
use engine::{Engine, MilestoneCounts};
use sim::{Span, Time};
use text::{Text, text};
use worker_api::frame::Position;
use worker_api::mark_dedup::is_first_occurrence;
use worker_api::{
    BranchComparison, Diagnostic, MAX_BRANCH_NAME_CHARS, Pace, Reply, Request, RunSource, ScheduleEdit, TraceChunk,
    share,
};

use crate::branch::{Branch, SourceScript};
use crate::compare::compare_branches;
use crate::pace;
use crate::sample::SeedSampler;
use crate::timeline::Timeline;
use crate::trace_reader::TraceReader;
use crate::what_if::what_ifs;

/// The steps that one request may execute while playing, and while seeking.
const ADVANCE_BUDGET: u64 = 3_000;
const SEEK_BUDGET: u64 = 200_000;
/// The steps that are computed ahead of the cursor after an edit.
const PRECOMPUTE_BUDGET: u32 = 40_000;
/// The steps that one `RunUntil` request executes, and the simulated time after which the search gives up.
const RUN_UNTIL_BUDGET: u32 = 3_000;
const RUN_UNTIL_HORIZON: Span = Span::seconds(600);
/// How far to simulate in search of the next mark.
const MARK_SEARCH_HORIZON: Span = Span::seconds(60);
const NEW_BRANCH_NOTICE: &str = "Opened as a new branch; the previous one is kept";
const BEFORE_VIOLATION_NOTICE: &str = "Paused just before the violation: play or step to see it";
/// The number of runs for "Does it always happen?".
const SAMPLED_SEEDS: u32 = 100;
/// An idle gap may consist of several segments.
const MAX_SEGMENTS_PER_STEP: u32 = 12;

pub struct Session {
    systems: Systems,
    open: Option<OpenRun>,
    /// The latest revision. It keeps increasing when another run is opened.
    revision: u32,
}

struct OpenRun {
    system: &'static dyn System,
    script: Script,
    scenario: String,
    branches: Vec<Branch>,
    current: u32,
    /// The branch, schedule and position before each edit.
    undo: Vec<UndoEntry>,
    timeline: Timeline,
    pace: Option<Pace>,
    notice: Option<Text>,
    /// The positions of the latest replies during playback. The user may have acted on any of them.
    recent_positions: VecDeque<Position>,
    /// Increases whenever the run is rewritten. The previous revision is the same up to `unchanged_until`.
    revision: u32,
    unchanged_until: Position,
    reader: Option<(u32, TraceReader)>,
    sampler: Option<(u32, Time, SeedSampler)>,
    /// An unfinished `RunUntil`.
    search: Option<ConditionSearch>,
}

struct ConditionSearch {
    condition: String,
    /// The position to return to if the condition is not reached.
    from: Position,
    since: MilestoneCounts,
    violations: usize,
    until: Time,
}

/// The page has one request outstanding and one queued, so it acts on one of the last three replies.
const MAX_RECENT_POSITIONS: usize = 3;

struct UndoEntry {
    branch: u32,
    schedule: Schedule,
    at: Position,
    /// Describes the edit.
    label: Text,
}

impl Session {
    pub fn new(systems: Systems) -> Session {
        Session { systems, open: None, revision: 0 }
    }

    pub fn handle(&mut self, request: Request) -> Reply {
        match self.try_handle(request) {
            Ok(reply) => reply,
            Err(error) => Reply::Error(error),
        }
    }

    fn try_handle(&mut self, request: Request) -> Result<Reply, Diagnostic> {
        match request {
            Request::Open { source: RunSource::Counterexample { text, label } } => {
                let script = Script::parse(&text)?;
                match &mut self.open {
                    Some(open) if open.system.name() == script.system.text => {
                        open.add_script_as_branch(
                            self.systems,
                            script,
                            label,
                            Position::default(),
                            BEFORE_VIOLATION_NOTICE,
                        )?;
                    }
                    _ => {
                        let opened = OpenRun::new(self.systems, RunSource::Script { text }, self.revision + 1)?;
                        self.open.insert(opened).notice.get_or_insert_with(|| BEFORE_VIOLATION_NOTICE.into());
                    }
                }
            }
            // An edited script becomes a branch, so that no earlier work is lost.
            Request::Open { source: RunSource::Script { text } } => {
                let script = Script::parse(&text)?;
                match &mut self.open {
                    Some(open) if open.system.name() == script.system.text => {
                        let here = open.timeline.position();
                        open.add_script_as_branch(
                            self.systems,
                            script,
                            text!("edited script"),
                            here,
                            NEW_BRANCH_NOTICE,
                        )?;
                    }
                    _ => self.open = Some(OpenRun::new(self.systems, RunSource::Script { text }, self.revision + 1)?),
                }
            }
            Request::Open { source } => {
                let opened = OpenRun::new(self.systems, source, self.revision + 1)?;
                self.open = Some(opened);
            }
            other => {
                let open = self.open.as_mut().ok_or_else(|| Diagnostic::new("no run is open", "choose a scenario"))?;
                if let Some(reply) = open.handle(other)? {
                    return Ok(reply);
                }
            }
        }
        let open = self.open.as_mut().ok_or_else(|| Diagnostic::new("no run is open", "choose a scenario"))?;
        self.revision = open.revision;
        Ok(Reply::View(Box::new(open.view())))
    }
}

/// Returns `None` for a link's script, which is generated.
fn source_script(script: &Script, schedule: &Schedule, end: Position) -> Option<SourceScript> {
    let source = script.source.clone();
    script.playhead.is_none().then(|| SourceScript { source, schedule: schedule.clone(), end })
}

/// The first failed expectation. Unexpected violations are left out, because the page shows them anyway.
fn failed_expectation(playback: &Playback) -> Option<Text> {
    let (line, reason) = playback.failures.iter().find(|(line, _)| *line > 0)?;
    Some(text!("The expectation on line {line} of the script failed: {reason}"))
}

/// Describes the commands of one gesture by the first, and the number of others.
fn describe_lines(lines: &str) -> Text {
    let first = describe_line(lines.lines().next().unwrap_or_default());
    match lines.lines().count() {
        0 | 1 => first,
        count => text!("{first}, and {more} more", more = count - 1),
    }
}

fn on_new_branch(label: &Text) -> Text {
    text!("{label}. Created a new branch; the previous one is kept")
}

impl OpenRun {
    fn new(systems: Systems, source: RunSource, revision: u32) -> Result<OpenRun, Diagnostic> {
        let (text, scenario, resume) = match source {
            RunSource::Scenario { system, name } => {
                (system::scenario(system::find(systems, &system)?, &name)?.to_owned(), name, None)
            }
            RunSource::Script { text } | RunSource::Counterexample { text, .. } => (text, String::new(), None),
            RunSource::Link { fragment } => (share::unpack(&fragment)?, String::new(), None),
            RunSource::Resume { text, at } => (text, String::new(), Some(at)),
        };
        let script = Script::parse(&text)?;
        let playback = play::play(systems, &script, RecordOptions::default())?;
        let notice = failed_expectation(&playback);
        let start = playback.system.start(&playback.settings, RecordOptions::default());
        let mut branch =
            Branch::root(script.title.clone(), playback.settings, playback.schedule.clone(), playback.end.time);
        branch.liveness_violations = playback.liveness_violations;
        branch.source_script = source_script(&script, &playback.schedule, playback.end);
        branch.set_timeline_data(playback.engine.timeline_data(), playback.end);
        let mut open = OpenRun {
            system: playback.system,
            timeline: Timeline::new(start, playback.schedule),
            branches: vec![branch],
            current: 0,
            undo: Vec::new(),
            pace: None,
            recent_positions: VecDeque::new(),
            notice,
            revision,
            unchanged_until: Position::default(),
            reader: None,
            sampler: None,
            search: None,
            scenario,
            script,
        };
        if let Some(at) = resume.or(open.script.playhead) {
            open.compare_digest(at);
            open.timeline.seek(at, SEEK_BUDGET);
        }
        Ok(open)
    }

    /// Returns the reply to a query, or `None` if the request changed the run and the reply is a view.
    fn handle(&mut self, request: Request) -> Result<Option<Reply>, Diagnostic> {
        match request {
            Request::Script => return Ok(Some(Reply::Script { text: self.branch().to_source_script(self.system) })),
            Request::Transcript => {
                let script = Script::parse(&self.transcript_script())?;
                let (system, settings) = (self.system, self.branch().settings.clone());
                let playback = play::play_with(&script, system, settings, RecordOptions::default())?;
                return Ok(Some(Reply::Transcript { text: playback.file_contents(&script) }));
            }
            Request::Link { at, selection } => {
                let text = self.script_text(Some(at), selection.as_deref());
                return Ok(Some(Reply::Link { script: text }));
            }
            Request::Trace { after } => return Ok(Some(Reply::Trace(self.read_trace(after)))),
            Request::SampleSeeds { until } => return Ok(Some(self.sampler(until)?)),
            Request::WhatIfs => return Ok(Some(self.what_ifs())),
            Request::History => return Ok(Some(self.history())),
            Request::CompareBranches { left, right } => return Ok(Some(self.compare(left, right)?)),
            Request::RunUntil { condition } => return self.run_until(condition).map(|()| None),
            Request::Advance { to } => {
                let to = Position { time: to, seq: u32::MAX };
                if to > self.timeline.position() {
                    self.timeline.seek(to, ADVANCE_BUDGET);
                }
                if self.recent_positions.len() == MAX_RECENT_POSITIONS {
                    self.recent_positions.pop_front();
                }
                self.recent_positions.push_back(self.timeline.position());
                self.notice = None;
            }
            Request::Seek { to } => {
                self.timeline.seek(to, SEEK_BUDGET);
                self.reset_playback();
            }
            Request::Step { events } => {
                let target = self.timeline.steps().saturating_add_signed(events);
                self.timeline.seek_step(target);
                self.reset_playback();
            }
            Request::StepMark { forward } => self.step_mark(forward),
            Request::StepBurst { forward } => self.step_burst(forward),
            Request::Execute { at, line } => self.execute(at, &line)?,
            Request::Edit { changes } => self.edit(&changes)?,
            Request::Configure { line, amend } => self.configure(&line, amend)?,
            Request::SwitchBranch { branch } => self.switch_branch(branch)?,
            Request::RenameBranch { branch, name } => self.rename_branch(branch, &name)?,
            Request::Undo => self.undo()?,
            // These requests do not concern an open run.
            Request::Open { .. }
            | Request::Fuzz { .. }
            | Request::Shrink { .. }
            | Request::Why { .. }
            | Request::CheckRecording { .. }
            | Request::CompareRuns { .. }
            | Request::File { .. } => {}
        }
        Ok(None)
    }

    fn branch_mut(&mut self) -> &mut Branch {
        &mut self.branches[self.current as usize]
    }

    fn branch(&self) -> &Branch {
        &self.branches[self.current as usize]
    }

    fn find_branch(&self, branch: u32) -> Result<&Branch, Diagnostic> {
        let none = || Diagnostic::new("unknown branch", "choose a branch from the list");
        self.branches.get(branch as usize).ok_or_else(none)
    }

    fn reset_playback(&mut self) {
        self.search = None;
        self.pace = None;
        self.recent_positions.clear();
        self.notice = None;
    }

    fn step_mark(&mut self, forward: bool) {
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

    fn step_burst(&mut self, forward: bool) {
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

    fn pace_here(&self) -> Pace {
        let branch = self.branch();
        let known = Time(branch.computed_until.time.0.saturating_sub(1));
        pace::pace(&self.timeline, &branch.timeline_data.pacing, known)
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

    /// Runs until a condition holds. The condition `violation` waits for one more property to be violated.
    fn run_until(&mut self, condition: String) -> Result<(), Diagnostic> {
        let wanted = match condition.as_str() {
            "violation" => None,
            text => {
                let wanted = Condition::from_text(text).map_err(|error| error.at_line(0))?;
                let checked = self.timeline.engine().validate_condition(&wanted);
                checked.map_err(|(message, hint)| Diagnostic { line: 0, column: 1, message, hint })?;
                Some(wanted)
            }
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
            let found = match &wanted {
                Some(wanted) => self.timeline.engine().satisfies(wanted, &search.since),
                None => violation_count(&self.timeline) > search.violations,
            };
            if found {
                return Ok(());
            }
            if ended {
                self.timeline.seek(search.from, SEEK_BUDGET);
                self.notice = Some(match &wanted {
                    Some(_) => text!(
                        "`{condition}` is not reached in the next {RUN_UNTIL_HORIZON}",
                        condition = Text::verbatim(&search.condition)
                    ),
                    None => text!("No property is violated in the next {RUN_UNTIL_HORIZON}"),
                });
                return Ok(());
            }
        }
        self.search = Some(search);
        Ok(())
    }

    /// The next chunk of the trace after entry `after`.
    fn read_trace(&mut self, after: u32) -> TraceChunk {
        let until = self.branch().computed_until.time;
        let resumed =
            self.reader.take().filter(|(revision, reader)| *revision == self.revision && reader.last_read() == after);
        let mut reader = match resumed {
            Some((_, reader)) => reader,
            None => TraceReader::new(&self.timeline, after, || self.start(self.branch(), true)),
        };
        let (entries, has_more) = reader.read(until);
        self.reader = Some((self.revision, reader));
        let message_names = self.timeline.engine().message_names().iter().map(|name| (*name).to_owned()).collect();
        TraceChunk { revision: self.revision, entries, has_more, message_names }
    }

    fn what_ifs(&self) -> Reply {
        Reply::WhatIfs(what_ifs(self.timeline.engine()))
    }

    fn history(&self) -> Reply {
        let timeline_data = &self.branch().timeline_data;
        let name = |client| self.timeline.engine().node_name(client);
        let history = Box::new(
            timeline_data.client_history.view(timeline_data.guarantee.as_ref().zip(timeline_data.checker), name),
        );
        Reply::History { revision: self.revision, history }
    }

    fn sampler(&mut self, until: Time) -> Result<Reply, Diagnostic> {
        let resumed = self.sampler.take().filter(|(revision, to, _)| (*revision, *to) == (self.revision, until));
        let mut sampler = match resumed {
            Some((_, _, sampler)) => sampler,
            None => SeedSampler::new(
                self.system,
                self.branch().settings.clone(),
                self.branch().schedule.clone(),
                until,
                SAMPLED_SEEDS,
            ),
        };
        let outcomes = sampler.run_slice();
        self.sampler = (outcomes.completed < outcomes.total).then_some((self.revision, until, sampler));
        Ok(Reply::SeedOutcomes(outcomes))
    }

    fn compare(&self, left: u32, right: u32) -> Result<Reply, Diagnostic> {
        let (left, right) = (self.find_branch(left)?, self.find_branch(right)?);
        let until = left.computed_until.time.max(left.end).min(right.computed_until.time.max(right.end));
        let begin = |side: usize, trace: bool| {
            let branch = [left, right][side];
            Timeline::new(self.start(branch, trace), branch.schedule.clone()).replay_from_cursor()
        };
        let scripts = [left, right].map(|branch| branch.to_source_script(self.system));
        Ok(Reply::BranchComparison(Box::new(BranchComparison { scripts, ..compare_branches(&begin, until) })))
    }

    /// Boots a new run with a branch's settings.
    fn start(&self, branch: &Branch, trace: bool) -> Box<dyn Engine> {
        self.system.start(&branch.settings, RecordOptions { trace, ..RecordOptions::default() })
    }

    fn parse_command(&self, line: &str) -> Result<Command, Diagnostic> {
        let mut lexer = Lexer::new(line);
        let command = Command::parse(&mut lexer).map_err(|error| error.at_line(0))?;
        let checked = self.timeline.engine().validate_command(&command);
        checked.map_err(|(message, hint)| Diagnostic { line: 0, column: 1, message, hint })?;
        Ok(command)
    }

    /// Executes commands at the position that the user saw. Several lines are one undoable action.
    fn execute(&mut self, at: Position, lines: &str) -> Result<(), Diagnostic> {
        let commands = lines.split('\n').map(|line| self.parse_command(line)).collect::<Result<Vec<_>, _>>()?;
        let mut schedule = self.timeline.schedule().clone();
        let is_note = commands.iter().all(|command| matches!(command, Command::Say(_)));
        // They follow the entries that are already at that position.
        let indexes: Vec<u32> =
            commands.into_iter().map(|command| schedule.insert(ScheduleEntry { at, command })).collect();
        if is_note {
            self.annotate(schedule, at);
            return Ok(());
        }
        let live = at >= self.branch().visited_until || self.recent_positions.contains(&at);
        let in_place = live && !self.timeline.schedule().has_entries_after(at);
        let label = describe_lines(lines);
        self.adopt_schedule(schedule, at, at, in_place, label.clone());
        let reason: Option<Vec<&Text>> = indexes.iter().map(|&index| self.timeline.ineffective(index)).collect();
        let reason = reason.and_then(|reason| reason.first().map(|reason| text!("No effect: {reason}")));
        let notice = if in_place { label } else { on_new_branch(&label) };
        self.notice = Some(reason.unwrap_or(notice));
        Ok(())
    }

    /// Adds a caption. It does not change the run, so it never creates a branch.
    fn annotate(&mut self, schedule: Schedule, at: Position) {
        let computed_until = self.branch().computed_until;
        self.push_undo(at, text!("Add a note"));
        self.timeline = self.timeline.branch(schedule.clone(), at);
        self.revision += 1;
        self.unchanged_until = at;
        self.branch_mut().schedule = schedule;
        self.timeline.seek(at, SEEK_BUDGET);
        self.reset_playback();
        self.precompute(computed_until.time);
        self.notice = Some(text!("Note added at this time"));
    }

    fn push_undo(&mut self, at: Position, label: Text) {
        let schedule = self.timeline.schedule().clone();
        self.undo.push(UndoEntry { branch: self.current, schedule, at, label });
    }

    /// Edits the schedule on a new branch, and computes that as far as the old one.
    fn edit(&mut self, changes: &[ScheduleEdit]) -> Result<(), Diagnostic> {
        let gone = || Diagnostic::new("that script line no longer exists", "check the current script");
        let mut entries: Vec<Option<ScheduleEntry>> = self.timeline.schedule().iter().cloned().map(Some).collect();
        let mut take = |index: u32| entries.get_mut(index as usize).and_then(Option::take).ok_or_else(gone);
        let (mut added, mut labels) = (Vec::new(), Vec::new());
        let timed = |command: &Command, at: &Time| {
            text!("`{line}` at {time} s", line = Text::verbatim(command.to_string()), time = Time(at.0 - at.0 % 1_000))
        };
        let mut from: Option<Position> = None;
        let mut touched = |at: Position| from = Some(from.map_or(at, |from| from.min(at)));
        for change in changes {
            match change {
                ScheduleEdit::Remove { entry } => {
                    let ScheduleEntry { at, command } = take(*entry)?;
                    touched(at);
                    labels.push(text!("without `{line}`", line = Text::verbatim(command.to_string())));
                }
                ScheduleEdit::Move { entry, to } => {
                    let ScheduleEntry { at, command } = take(*entry)?;
                    touched(at);
                    labels.push(timed(&command, to));
                    added.push(ScheduleEntry { at: Position::at(*to), command });
                }
                ScheduleEdit::Insert { at, line } => {
                    let command = self.parse_command(line)?;
                    labels.push(timed(&command, at));
                    added.push(ScheduleEntry { at: Position::at(*at), command });
                }
            }
        }
        for entry in &added {
            touched(entry.at);
        }
        let from = from.ok_or_else(|| Diagnostic::new("no changes given", "choose a script line"))?;
        let mut schedule = Schedule::default();
        for entry in entries.into_iter().flatten().chain(added.iter().cloned()) {
            schedule.insert(entry);
        }
        let (seen, computed_until) = (self.timeline.position(), self.branch().computed_until);
        let labels = Text::clauses(labels);
        self.adopt_schedule(schedule, from, seen, false, labels.clone());
        self.timeline.seek(seen, SEEK_BUDGET);
        self.precompute(computed_until.time);
        let indexes = self.timeline.schedule().iter().zip(0..).filter(|(entry, _)| added.contains(entry));
        let no_effect = indexes.filter_map(|(_, index)| self.timeline.ineffective(index)).next();
        let label = match no_effect {
            Some(reason) => Text::sentences([labels, text!("No effect: {reason}")]),
            None => labels,
        };
        self.notice = Some(on_new_branch(&label));
        Ok(())
    }

    /// Computes the current branch ahead of the cursor, for the timeline.
    fn precompute(&mut self, until: Time) {
        self.branches[self.current as usize].update_from_cursor(&self.timeline);
        let mut replay = self.timeline.replay_from_cursor();
        for _ in 0..PRECOMPUTE_BUDGET {
            if replay.step(until).is_none() {
                break;
            }
        }
        let branch = self.branch_mut();
        branch
            .set_timeline_data(replay.engine().timeline_data(), branch.computed_until.max(replay.engine().position()));
        self.timeline.merge_ineffective(replay);
    }

    /// Switches to a schedule that differs from `at` on, either in place or on a new branch, and seeks to `at`.
    fn adopt_schedule(&mut self, schedule: Schedule, at: Position, seen: Position, in_place: bool, label: Text) {
        self.push_undo(seen, label.clone());
        self.timeline = self.timeline.branch(schedule.clone(), at);
        self.revision += 1;
        self.unchanged_until = at;
        if in_place {
            let branch = self.branch_mut();
            branch.schedule = schedule;
            branch.invalidate_after(at);
        } else {
            let id = self.branches.len() as u32;
            let branch = self.branch().child(id, label, schedule, at);
            self.branches.push(branch);
            self.current = id;
        }
        self.timeline.seek(at, SEEK_BUDGET);
        self.reset_playback();
    }

    /// Re-runs the schedule with other settings on a new branch. With `amend`, reuses the branch of the previous change if its
    /// schedule is still unedited.
    fn configure(&mut self, lines: &str, amend: bool) -> Result<(), Diagnostic> {
        let mut settings = self.branch().settings.clone();
        for line in lines.lines() {
            system::apply_setting_line(self.system, &mut settings, line)?;
        }
        system::validate(self.system, &settings)?;
        let (seen, computed_until) = (self.timeline.position(), self.branch().computed_until);
        let is_fresh =
            |undo: &UndoEntry| Some(undo.branch) == self.branch().parent && undo.schedule == self.branch().schedule;
        let amends_branch = amend && !self.branch().setting_lines.is_empty() && self.undo.last().is_some_and(is_fresh);
        if !amends_branch {
            self.push_undo(seen, text!("Change settings"));
            let id = self.branches.len() as u32;
            let schedule = self.timeline.schedule().clone();
            let branch = self.branch().child(id, Text::default(), schedule, Position::default());
            self.branches.push(branch);
            self.current = id;
        }
        self.branch_mut().apply_settings(settings, lines);
        self.reopen(self.current, seen);
        self.precompute(computed_until.time);
        self.notice = Some(text!("Re-ran with the new settings; the previous run is kept as a branch"));
        Ok(())
    }

    /// Opens a script of the same system as a new branch, at its playhead or else at `fallback`.
    fn add_script_as_branch(
        &mut self,
        systems: Systems,
        script: Script,
        label: Text,
        fallback: Position,
        notice: &'static str,
    ) -> Result<(), Diagnostic> {
        let playback = play::play(systems, &script, RecordOptions::default())?;
        let failure = failed_expectation(&playback);
        let to = script.playhead.unwrap_or(fallback.min(playback.end));
        self.push_undo(self.timeline.position(), label.clone());
        let id = self.branches.len() as u32;
        let source_script = source_script(&script, &playback.schedule, playback.end);
        let mut branch = Branch {
            title: script.title,
            source_script,
            settings: playback.settings,
            end: playback.end.time,
            liveness_violations: playback.liveness_violations,
            ..self.branch().child(id, label, playback.schedule, Position::default())
        };
        branch.set_timeline_data(playback.engine.timeline_data(), playback.end);
        self.branches.push(branch);
        self.reopen(id, to);
        self.notice = failure.or_else(|| Some(notice.into()));
        Ok(())
    }

    fn switch_branch(&mut self, branch: u32) -> Result<(), Diagnostic> {
        self.find_branch(branch)?;
        let seen = self.timeline.position();
        self.reopen(branch, seen);
        Ok(())
    }

    /// The name is reduced to one line, because it becomes the title of the exported script.
    fn rename_branch(&mut self, branch: u32, name: &str) -> Result<(), Diagnostic> {
        self.find_branch(branch)?;
        let line: Vec<&str> = name.split_whitespace().collect();
        self.branches[branch as usize].name = line.join(" ").chars().take(MAX_BRANCH_NAME_CHARS).collect();
        self.notice = None;
        Ok(())
    }

    fn undo(&mut self) -> Result<(), Diagnostic> {
        let undo = self.undo.pop().ok_or_else(|| Diagnostic::new("nothing to undo", "make a change first"))?;
        let branch = &mut self.branches[undo.branch as usize];
        if branch.schedule != undo.schedule {
            branch.schedule = undo.schedule;
            branch.invalidate_after(undo.at);
        }
        self.reopen(undo.branch, undo.at);
        self.notice = Some(text!("Undone"));
        Ok(())
    }

    /// Switches to a branch, and replays it from the start: only the current branch has checkpoints.
    fn reopen(&mut self, branch: u32, at: Position) {
        self.current = branch;
        self.revision += 1;
        self.unchanged_until = Position::default();
        self.timeline = Timeline::new(self.start(self.branch(), false), self.branch().schedule.clone());
        self.timeline.seek(at, SEEK_BUDGET);
        self.reset_playback();
    }
}
