//! A person's work on one run: branches of a schedule, a cursor, and answers to the page. It keeps no clock: each
//! request does a bounded amount of work and is answered at once.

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

use crate::branch::{Branch, Written};
use crate::compare::compare;
use crate::pace;
use crate::prospects::prospects;
use crate::reading::Reader;
use crate::sample::Sample;
use crate::timeline::Timeline;

/// Things that one request may carry out while playing, and while seeking.
const ADVANCE_BUDGET: u64 = 3_000;
const SEEK_BUDGET: u64 = 200_000;
/// Things that are carried out ahead of what is shown, after an edit.
const FORETELL_BUDGET: u32 = 40_000;
/// Things that one request carries out while it looks for something, and how far ahead it looks.
const LOOK_BUDGET: u32 = 3_000;
const FARTHEST: Span = Span::seconds(600);
/// How far ahead a mark is looked for where none is known.
const QUIET: Span = Span::seconds(60);
/// What is said of scripts that become branches.
const BESIDE_THE_OLD: &str = "Opened as a new branch; the previous one is kept";
const BEFORE_IT_BREAKS: &str = "Paused just before the violation: play or step to see it";
/// Runs of which "does it always happen?" makes a distribution.
const SEEDS: u32 = 100;
/// A silence may come in pieces.
const STRETCHES_OF_A_STEP: u32 = 12;

pub struct Session {
    systems: Systems,
    open: Option<OpenRun>,
    /// Counts the pasts that were shown, over all runs.
    revision: u32,
}

/// A run that is open.
struct OpenRun {
    system: &'static dyn System,
    script: Script,
    scenario: String,
    branches: Vec<Branch>,
    current: u32,
    /// Where the person has been, to go back to: the branch, its schedule before the edit, and the instant.
    undo: Vec<Undo>,
    timeline: Timeline,
    pace: Option<Pace>,
    notice: Option<Text>,
    /// The instants of the last answers while playing: what a person saw when they acted may be as old as this.
    played: VecDeque<Position>,
    /// Another past has another number; up to here it is the one before it.
    revision: u32,
    kept: Position,
    reader: Option<(u32, Reader)>,
    sample: Option<(u32, Time, Sample)>,
    /// What is looked for, since when, and up to when.
    looking: Option<Looking>,
}

struct Looking {
    condition: String,
    /// Where the person was.
    from: Position,
    since: MilestoneCounts,
    violations: usize,
    until: Time,
}

/// The page has one request out and one waiting, so it acts on one of the last three answers.
const ON_SCREEN: usize = 3;

struct Undo {
    branch: u32,
    schedule: Schedule,
    at: Position,
    /// What was done then.
    done: Text,
}

impl Session {
    pub fn new(systems: Systems) -> Session {
        Session { systems, open: None, revision: 0 }
    }

    pub fn answer(&mut self, request: Request) -> Reply {
        match self.try_answer(request) {
            Ok(reply) => reply,
            Err(problem) => Reply::Error(problem),
        }
    }

    fn try_answer(&mut self, request: Request) -> Result<Reply, Diagnostic> {
        match request {
            Request::Open { source: RunSource::Counterexample { text, label: words } } => {
                let script = Script::parse(&text)?;
                match &mut self.open {
                    Some(open) if open.system.name() == script.system.text => {
                        open.take_in(self.systems, script, words, Position::default(), BEFORE_IT_BREAKS)?;
                    }
                    _ => {
                        let opened = OpenRun::new(self.systems, RunSource::Script { text }, self.revision + 1)?;
                        self.open.insert(opened).notice.get_or_insert_with(|| BEFORE_IT_BREAKS.into());
                    }
                }
            }
            // Nothing is thrown away for a script that was changed.
            Request::Open { source: RunSource::Script { text } } => {
                let script = Script::parse(&text)?;
                match &mut self.open {
                    Some(open) if open.system.name() == script.system.text => {
                        let here = open.timeline.position();
                        open.take_in(self.systems, script, text!("edited script"), here, BESIDE_THE_OLD)?;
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
                if let Some(reply) = open.answer(other)? {
                    return Ok(reply);
                }
            }
        }
        let open = self.open.as_mut().ok_or_else(|| Diagnostic::new("no run is open", "choose a scenario"))?;
        self.revision = open.revision;
        Ok(Reply::View(Box::new(open.view())))
    }
}

/// A link's script was written by nobody.
fn written(script: &Script, schedule: &Schedule, end: Position) -> Option<Written> {
    let source = script.source.clone();
    script.playhead.is_none().then(|| Written { source, schedule: schedule.clone(), end })
}

/// What a line of a script expects and is not so. What else is violated shows itself.
fn failure(played: &Playback) -> Option<Text> {
    let (line, why) = played.failures.iter().find(|(line, _)| *line > 0)?;
    Some(text!("The expectation on line {line} of the script failed: {why}"))
}

/// What one gesture did; of several lines the first speaks for all.
fn deeds(lines: &str) -> Text {
    let first = describe_line(lines.lines().next().unwrap_or_default());
    match lines.lines().count() {
        0 | 1 => first,
        count => text!("{first}, and {more} more", more = count - 1),
    }
}

fn on_new_branch(done: &Text) -> Text {
    text!("{done}. Created a new branch; the previous one is kept")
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
        let played = play::play(systems, &script, RecordOptions::default())?;
        let failure = failure(&played);
        let start = played.system.start(&played.settings, RecordOptions::default());
        let mut branch = Branch::first(script.title.clone(), played.settings, played.schedule.clone(), played.end.time);
        branch.unfulfilled = played.liveness_violations;
        branch.written = written(&script, &played.schedule, played.end);
        branch.tell(played.engine.timeline_data(), played.end);
        let mut open = OpenRun {
            system: played.system,
            timeline: Timeline::new(start, played.schedule),
            branches: vec![branch],
            current: 0,
            undo: Vec::new(),
            pace: None,
            played: VecDeque::new(),
            notice: failure,
            revision,
            kept: Position::default(),
            reader: None,
            sample: None,
            looking: None,
            scenario,
            script,
        };
        if let Some(at) = resume.or(open.script.playhead) {
            open.compare_digest(at);
            open.timeline.seek(at, SEEK_BUDGET);
        }
        Ok(open)
    }

    /// Answers what is not a view, and otherwise changes what the view shows.
    fn answer(&mut self, request: Request) -> Result<Option<Reply>, Diagnostic> {
        match request {
            Request::Script => return Ok(Some(Reply::Script { text: self.branch().as_written(self.system) })),
            Request::Transcript => {
                let script = Script::parse(&self.timed_text())?;
                let (system, settings) = (self.system, self.branch().settings.clone());
                let played = play::play_with(&script, system, settings, RecordOptions::default())?;
                return Ok(Some(Reply::Transcript { text: played.file_contents(&script) }));
            }
            Request::Link { at, selection } => {
                let text = self.script_text(Some(at), selection.as_deref());
                return Ok(Some(Reply::Link { script: text }));
            }
            Request::Trace { after } => return Ok(Some(Reply::Trace(self.read(after)))),
            Request::SampleSeeds { until } => return Ok(Some(self.sample(until)?)),
            Request::WhatIfs => return Ok(Some(self.prospects())),
            Request::History => return Ok(Some(self.hear())),
            Request::CompareBranches { left, right } => return Ok(Some(self.compare(left, right)?)),
            Request::RunUntil { condition } => return self.look_for(condition).map(|()| None),
            Request::Advance { to } => {
                let to = Position { time: to, seq: u32::MAX };
                if to > self.timeline.position() {
                    self.timeline.seek(to, ADVANCE_BUDGET);
                }
                if self.played.len() == ON_SCREEN {
                    self.played.pop_front();
                }
                self.played.push_back(self.timeline.position());
                self.notice = None;
            }
            Request::Seek { to } => {
                self.timeline.seek(to, SEEK_BUDGET);
                self.moved();
            }
            Request::Step { events } => {
                let target = self.timeline.things().saturating_add_signed(events);
                self.timeline.seek_thing(target);
                self.moved();
            }
            Request::StepMark { forward: ahead } => self.step_mark(ahead),
            Request::StepBurst { forward: ahead } => self.step_beat(ahead),
            Request::Execute { at, line } => self.act(at, &line)?,
            Request::Edit { changes } => self.edit(&changes)?,
            Request::Configure { line, amend: again } => self.set(&line, again)?,
            Request::SwitchBranch { branch } => self.switch(branch)?,
            Request::RenameBranch { branch, name } => self.name(branch, &name)?,
            Request::Undo => self.undo()?,
            // Not asked of a run.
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

    fn find(&self, branch: u32) -> Result<&Branch, Diagnostic> {
        let none = || Diagnostic::new("unknown branch", "choose a branch from the list");
        self.branches.get(branch as usize).ok_or_else(none)
    }

    fn moved(&mut self) {
        self.looking = None;
        self.pace = None;
        self.played.clear();
        self.notice = None;
    }

    fn step_mark(&mut self, ahead: bool) {
        let here = self.timeline.position();
        let marks = &self.branch().record.marks;
        let mut new = marks.iter().zip(is_first_occurrence(marks)).filter(|(_, new)| *new).map(|(mark, _)| mark.at);
        let target = if ahead {
            new.find(|at| *at > here)
        } else {
            Some(new.take_while(|at| *at < here).last().unwrap_or_default())
        };
        let found = match target {
            Some(at) => {
                self.timeline.seek(at, SEEK_BUDGET);
                true
            }
            None => self.look_for_mark(here),
        };
        self.moved();
        if !found {
            self.notice = Some(text!("No milestone in the next minute"));
        }
    }

    fn step_beat(&mut self, ahead: bool) {
        let here = self.timeline.position();
        if ahead {
            // To the end of this beat, and over the silence behind it.
            for _ in 0..STRETCHES_OF_A_STEP {
                let pace = self.pace_here();
                self.timeline.seek(Position::at(pace.until), SEEK_BUDGET);
                if self.timeline.upcoming().is_none() || self.pace_here().is_burst {
                    break;
                }
            }
        } else {
            let story = &self.branch().record.pacing;
            let before = story.bursts().map(|beat| beat.from).take_while(|from| *from < here.time).last();
            self.timeline.seek(Position::at(before.unwrap_or_default()), SEEK_BUDGET);
        }
        self.moved();
    }

    fn pace_here(&self) -> Pace {
        let branch = self.branch();
        let known = Time(branch.told.time.0.saturating_sub(1));
        pace::pace(&self.timeline, &branch.record.pacing, known)
    }

    /// Runs on until something is marked, be it news or not; where nothing is for a while, it stays.
    fn look_for_mark(&mut self, here: Position) -> bool {
        let before = self.timeline.engine().mark_count();
        for _ in 0..SEEK_BUDGET {
            if self.timeline.upcoming().is_none_or(|next| next.time > here.time + QUIET) {
                break;
            }
            let things = self.timeline.things();
            self.timeline.seek_thing(things + 1);
            if self.timeline.engine().mark_count() > before {
                return true;
            }
        }
        self.timeline.seek(here, SEEK_BUDGET);
        false
    }

    /// Runs on until a condition holds, or `violation`: until another claim is broken.
    fn look_for(&mut self, condition: String) -> Result<(), Diagnostic> {
        let wanted = match condition.as_str() {
            "violation" => None,
            text => {
                let wanted = Condition::from_text(text).map_err(|wrong| wrong.at_line(0))?;
                let checked = self.timeline.engine().validate_condition(&wanted);
                checked.map_err(|(message, hint)| Diagnostic { line: 0, column: 1, message, hint })?;
                Some(wanted)
            }
        };
        let broken = |timeline: &Timeline| {
            timeline.engine().properties().iter().filter(|claim| claim.violation.is_some()).count()
        };
        let begun = self.looking.take().filter(|looking| looking.condition == condition);
        let looking = begun.unwrap_or_else(|| Looking {
            since: self.timeline.engine().milestone_counts(),
            violations: broken(&self.timeline),
            from: self.timeline.position(),
            until: self.timeline.position().time + FARTHEST,
            condition,
        });
        self.moved();
        for _ in 0..LOOK_BUDGET {
            let things = self.timeline.things();
            let ended = self.timeline.upcoming().is_none_or(|next| next.time > looking.until);
            if !ended {
                self.timeline.seek_thing(things + 1);
            }
            let found = match &wanted {
                Some(wanted) => self.timeline.engine().satisfies(wanted, &looking.since),
                None => broken(&self.timeline) > looking.violations,
            };
            if found {
                return Ok(());
            }
            if ended {
                self.timeline.seek(looking.from, SEEK_BUDGET);
                self.notice = Some(match &wanted {
                    Some(_) => text!(
                        "`{condition}` is not reached in the next {FARTHEST}",
                        condition = Text::verbatim(&looking.condition)
                    ),
                    None => text!("No property is violated in the next {FARTHEST}"),
                });
                return Ok(());
            }
        }
        self.looking = Some(looking);
        Ok(())
    }

    /// The trace behind an entry.
    fn read(&mut self, after: u32) -> TraceChunk {
        let until = self.branch().told.time;
        let begun = self.reader.take().filter(|(of, reader)| *of == self.revision && reader.told() == after);
        let mut reader = match begun {
            Some((_, reader)) => reader,
            None => Reader::new(&self.timeline, after, || self.start(self.branch(), true)),
        };
        let (entries, more) = reader.read(until);
        self.reader = Some((self.revision, reader));
        let messages = self.timeline.engine().message_names().iter().map(|name| (*name).to_owned()).collect();
        TraceChunk { revision: self.revision, entries, has_more: more, message_names: messages }
    }

    fn prospects(&self) -> Reply {
        Reply::WhatIfs(prospects(self.timeline.engine()))
    }

    fn hear(&self) -> Reply {
        let record = &self.branch().record;
        let name = |client| self.timeline.engine().node_name(client);
        let hearing = Box::new(record.client_history.view(record.guarantee.as_ref().zip(record.checker), name));
        Reply::History { revision: self.revision, history: hearing }
    }

    fn sample(&mut self, until: Time) -> Result<Reply, Diagnostic> {
        let begun = self.sample.take().filter(|(of, to, _)| (*of, *to) == (self.revision, until));
        let mut sample = match begun {
            Some((_, _, sample)) => sample,
            None => {
                Sample::new(self.system, self.branch().settings.clone(), self.branch().schedule.clone(), until, SEEDS)
            }
        };
        let outcomes = sample.go_on();
        self.sample = (outcomes.completed < outcomes.total).then_some((self.revision, until, sample));
        Ok(Reply::SeedOutcomes(outcomes))
    }

    fn compare(&self, left: u32, right: u32) -> Result<Reply, Diagnostic> {
        let (left, right) = (self.find(left)?, self.find(right)?);
        let until = left.told.time.max(left.end).min(right.told.time.max(right.end));
        let begin = |side: usize, trace: bool| {
            let branch = [left, right][side];
            Timeline::new(self.start(branch, trace), branch.schedule.clone()).look_ahead()
        };
        let scripts = [left, right].map(|branch| branch.as_written(self.system));
        Ok(Reply::BranchComparison(Box::new(BranchComparison { scripts, ..compare(&begin, until) })))
    }

    /// A branch's run at its very beginning.
    fn start(&self, branch: &Branch, trace: bool) -> Box<dyn Engine> {
        self.system.start(&branch.settings, RecordOptions { trace, ..RecordOptions::default() })
    }

    fn parse(&self, line: &str) -> Result<Command, Diagnostic> {
        let mut words = Lexer::new(line);
        let command = Command::parse(&mut words).map_err(|wrong| wrong.at_line(0))?;
        let checked = self.timeline.engine().validate_command(&command);
        checked.map_err(|(message, hint)| Diagnostic { line: 0, column: 1, message, hint })?;
        Ok(command)
    }

    /// A person acts at the instant that they saw; what one gesture says in several lines is one act.
    fn act(&mut self, at: Position, lines: &str) -> Result<(), Diagnostic> {
        let commands = lines.split('\n').map(|line| self.parse(line)).collect::<Result<Vec<_>, _>>()?;
        let mut schedule = self.timeline.schedule().clone();
        let is_note = commands.iter().all(|command| matches!(command, Command::Say(_)));
        // Behind everything that was said at that instant already.
        let places: Vec<u32> =
            commands.into_iter().map(|command| schedule.insert(ScheduleEntry { at, command })).collect();
        if is_note {
            self.annotate(schedule, at);
            return Ok(());
        }
        let live = at >= self.branch().known || self.played.contains(&at);
        let in_place = live && !self.timeline.schedule().has_entries_after(at);
        let done = deeds(lines);
        self.adopt(schedule, at, at, in_place, done.clone());
        let why: Option<Vec<&Text>> = places.iter().map(|&place| self.timeline.ineffective(place)).collect();
        let why = why.and_then(|why| why.first().map(|why| text!("No effect: {why}")));
        let said = if in_place { done } else { on_new_branch(&done) };
        self.notice = Some(why.unwrap_or(said));
        Ok(())
    }

    /// A note changes nothing of what happens: it belongs to this branch, wherever in it it is made.
    fn annotate(&mut self, schedule: Schedule, at: Position) {
        let told = self.branch().told;
        self.remember(at, text!("Add a note"));
        self.timeline = self.timeline.branch(schedule.clone(), at);
        self.revision += 1;
        self.kept = at;
        self.branch_mut().schedule = schedule;
        self.timeline.seek(at, SEEK_BUDGET);
        self.moved();
        self.foretell(told.time);
        self.notice = Some(text!("Note added at this time"));
    }

    fn remember(&mut self, at: Position, done: Text) {
        let schedule = self.timeline.schedule().clone();
        self.undo.push(Undo { branch: self.current, schedule, at, done });
    }

    /// Changes entries of the schedule; the run is told again as far as it was known.
    fn edit(&mut self, changes: &[ScheduleEdit]) -> Result<(), Diagnostic> {
        let gone = || Diagnostic::new("that script line no longer exists", "check the current script");
        let mut entries: Vec<Option<ScheduleEntry>> = self.timeline.schedule().iter().cloned().map(Some).collect();
        let mut take = |place: u32| entries.get_mut(place as usize).and_then(Option::take).ok_or_else(gone);
        let (mut added, mut words) = (Vec::new(), Vec::new());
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
                    words.push(text!("without `{line}`", line = Text::verbatim(command.to_string())));
                }
                ScheduleEdit::Move { entry, to } => {
                    let ScheduleEntry { at, command } = take(*entry)?;
                    touched(at);
                    words.push(timed(&command, to));
                    added.push(ScheduleEntry { at: Position::at(*to), command });
                }
                ScheduleEdit::Insert { at, line } => {
                    let command = self.parse(line)?;
                    words.push(timed(&command, at));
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
        let (seen, told) = (self.timeline.position(), self.branch().told);
        let words = Text::clauses(words);
        self.adopt(schedule, from, seen, false, words.clone());
        self.timeline.seek(seen, SEEK_BUDGET);
        self.foretell(told.time);
        let places = self.timeline.schedule().iter().zip(0..).filter(|(entry, _)| added.contains(entry));
        let vain = places.filter_map(|(_, place)| self.timeline.ineffective(place)).next();
        let done = match vain {
            Some(why) => Text::sentences([words, text!("No effect: {why}")]),
            None => words,
        };
        self.notice = Some(on_new_branch(&done));
        Ok(())
    }

    /// Tells the present branch ahead of what is shown.
    fn foretell(&mut self, until: Time) {
        self.branches[self.current as usize].reached(&self.timeline);
        let mut ahead = self.timeline.look_ahead();
        for _ in 0..FORETELL_BUDGET {
            if ahead.step(until).is_none() {
                break;
            }
        }
        let branch = self.branch_mut();
        branch.tell(ahead.engine().timeline_data(), branch.told.max(ahead.engine().position()));
        self.timeline.learn(ahead);
    }

    /// Makes a changed schedule the present one, at the instant of the change.
    fn adopt(&mut self, schedule: Schedule, at: Position, seen: Position, in_place: bool, done: Text) {
        self.remember(seen, done.clone());
        self.timeline = self.timeline.branch(schedule.clone(), at);
        self.revision += 1;
        self.kept = at;
        if in_place {
            let branch = self.branch_mut();
            branch.schedule = schedule;
            branch.forget_after(at);
        } else {
            let id = self.branches.len() as u32;
            let branch = self.branch().child(id, done, schedule, at);
            self.branches.push(branch);
            self.current = id;
        }
        self.timeline.seek(at, SEEK_BUDGET);
        self.moved();
    }

    /// Changes an option, a flaw or the seed: the same schedule under other conditions. What is set `again` changes the branch
    /// that was made for it, as long as nothing was done in it.
    fn set(&mut self, lines: &str, again: bool) -> Result<(), Diagnostic> {
        let mut settings = self.branch().settings.clone();
        for line in lines.lines() {
            system::apply_setting_line(self.system, &mut settings, line)?;
        }
        system::validate(self.system, &settings)?;
        let (seen, told) = (self.timeline.position(), self.branch().told);
        let is_fresh =
            |undo: &Undo| Some(undo.branch) == self.branch().parent && undo.schedule == self.branch().schedule;
        let goes_on = again && !self.branch().set.is_empty() && self.undo.last().is_some_and(is_fresh);
        if !goes_on {
            self.remember(seen, text!("Change settings"));
            let id = self.branches.len() as u32;
            let schedule = self.timeline.schedule().clone();
            let branch = self.branch().child(id, Text::default(), schedule, Position::default());
            self.branches.push(branch);
            self.current = id;
        }
        self.branch_mut().put(settings, lines);
        self.reopen(self.current, seen);
        self.foretell(told.time);
        self.notice = Some(text!("Re-ran with the new settings; the previous run is kept as a branch"));
        Ok(())
    }

    /// A run of the same system, as a branch beside what the person has done; at the place that it names, or at another.
    fn take_in(
        &mut self,
        systems: Systems,
        script: Script,
        words: Text,
        otherwise: Position,
        notice: &'static str,
    ) -> Result<(), Diagnostic> {
        let played = play::play(systems, &script, RecordOptions::default())?;
        let failure = failure(&played);
        let to = script.playhead.unwrap_or(otherwise.min(played.end));
        self.remember(self.timeline.position(), words.clone());
        let id = self.branches.len() as u32;
        let written = written(&script, &played.schedule, played.end);
        let mut branch = Branch {
            title: script.title,
            written,
            settings: played.settings,
            end: played.end.time,
            unfulfilled: played.liveness_violations,
            ..self.branch().child(id, words, played.schedule, Position::default())
        };
        branch.tell(played.engine.timeline_data(), played.end);
        self.branches.push(branch);
        self.reopen(id, to);
        self.notice = failure.or_else(|| Some(notice.into()));
        Ok(())
    }

    fn switch(&mut self, branch: u32) -> Result<(), Diagnostic> {
        self.find(branch)?;
        let seen = self.timeline.position();
        self.reopen(branch, seen);
        Ok(())
    }

    /// One line, since it is the title of the branch's script.
    fn name(&mut self, branch: u32, name: &str) -> Result<(), Diagnostic> {
        self.find(branch)?;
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
            branch.forget_after(undo.at);
        }
        self.reopen(undo.branch, undo.at);
        self.notice = Some(text!("Undone"));
        Ok(())
    }

    /// Takes up a branch at an instant, from its beginning: its caches were thrown away.
    fn reopen(&mut self, branch: u32, at: Position) {
        self.current = branch;
        self.revision += 1;
        self.kept = Position::default();
        self.timeline = Timeline::new(self.start(self.branch(), false), self.branch().schedule.clone());
        self.timeline.seek(at, SEEK_BUDGET);
        self.moved();
    }
}
