//! Changes the open run: new commands, edits of the schedule, and other settings.

use engine::action_text::describe_line;
use engine::command::Command;
use engine::lexer::Lexer;
use engine::schedule::{Schedule, ScheduleEntry};
use engine::system;
use sim::{Time, Topology};
use text::{Text, text};
use worker_api::frame::Position;
use worker_api::{Diagnostic, ScheduleEdit};

use super::branches::UndoEntry;
use super::{OpenRun, SEEK_BUDGET};

/// The steps that are computed ahead of the cursor after an edit.
const PRECOMPUTE_BUDGET: u32 = 40_000;

/// The position that was on screen when the user acted.
#[derive(Clone, Copy)]
pub(super) struct Seen {
    pub at: Position,
    /// Whether the user had rewound. The page may also lag a few replies behind the cursor, which does not count.
    pub is_past: bool,
}

impl OpenRun {
    /// Classifies the position of a request. Call it before moving the cursor.
    pub(super) fn seen(&self, at: Position) -> Seen {
        let reached = if self.recent_positions.contains(&at) { self.timeline.position() } else { at };
        Seen { at, is_past: reached < self.branch().visited_until }
    }

    /// Whether an action continues the current branch: neither a visited future nor the rest of a script would be lost.
    pub(super) fn continues_branch(&self, seen: Seen, at: Position, schedule: &Schedule) -> bool {
        let mut later = schedule.iter().rev().take_while(|entry| entry.at > at);
        !seen.is_past && later.all(|entry| self.branch().is_user_action(entry))
    }

    /// Executes commands at the position that the user saw. Several lines are one undoable action.
    pub(super) fn execute(&mut self, at: Position, lines: &str) -> Result<(), Diagnostic> {
        let commands = lines.split('\n').map(|line| self.parse_command(line)).collect::<Result<Vec<_>, _>>()?;
        let is_note = commands.iter().all(|command| matches!(command, Command::Say(_)));
        let is_request = commands.iter().all(|command| matches!(command, Command::Input { .. }));
        let seen = self.seen(at);
        let at = if is_request { self.request_position(at, &commands) } else { at };
        let mut schedule =
            if is_note { self.timeline.schedule().clone() } else { self.schedule_for_action(seen, at, &commands) };
        // They follow the entries that are already at that position.
        let indexes: Vec<u32> =
            commands.into_iter().map(|command| schedule.insert(ScheduleEntry { at, command })).collect();
        if is_note {
            self.annotate(schedule, at);
            return Ok(());
        }
        let in_place = self.continues_branch(seen, at, &schedule);
        let label = describe_lines(lines, &self.branch().settings.topology);
        self.adopt_schedule(schedule, at, seen.at, in_place, label.clone());
        if is_request {
            self.record_request();
        }
        let reason: Option<Vec<&Text>> = indexes.iter().map(|&index| self.timeline.ineffective(index)).collect();
        let reason = reason.and_then(|reason| reason.first().map(|reason| text!("No effect: {reason}")));
        let notice = if in_place { label } else { on_new_branch(&label) };
        self.notice = Some(reason.unwrap_or(notice));
        Ok(())
    }

    /// Edits the schedule on a new branch, and computes that as far as the old one.
    pub(super) fn edit(&mut self, changes: &[ScheduleEdit]) -> Result<(), Diagnostic> {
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

    /// Re-runs the schedule with other settings on a new branch. With `amend`, reuses the branch of the previous change
    /// if its schedule is still unedited.
    pub(super) fn configure(&mut self, lines: &str, amend: bool) -> Result<(), Diagnostic> {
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

    pub(super) fn parse_command(&self, line: &str) -> Result<Command, Diagnostic> {
        let mut lexer = Lexer::new(line);
        let command = Command::parse(&mut lexer)?;
        let checked = self.timeline.engine().validate_command(&command);
        checked.map_err(|error| error.at(0, 1))?;
        Ok(command)
    }

    /// Adds a caption. It does not change the run, so it never creates a branch.
    fn annotate(&mut self, schedule: Schedule, at: Position) {
        let computed_until = self.branch().computed_until;
        self.push_undo(at, text!("Add a note"));
        self.timeline = self.timeline.branch(schedule.clone(), at);
        self.revision += 1;
        self.unchanged_until = at;
        self.branch_mut().schedule = schedule;
        self.seek(at);
        self.precompute(computed_until.time);
        self.notice = Some(text!("Note added at this time"));
    }

    /// Switches to a schedule that differs from `at` on, either in place or on a new branch, and seeks to `at`.
    pub(super) fn adopt_schedule(
        &mut self,
        schedule: Schedule,
        at: Position,
        seen: Position,
        in_place: bool,
        label: Text,
    ) {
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
        self.seek(at);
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
}

/// Describes the commands of one gesture by the first, and the number of others.
pub(super) fn describe_lines(lines: &str, topology: &Topology) -> Text {
    let first = describe_line(lines.lines().next().unwrap_or_default(), topology);
    match lines.lines().count() {
        0 | 1 => first,
        count => text!("{first}, and {more} more", more = count - 1),
    }
}

pub(super) fn on_new_branch(label: &Text) -> Text {
    text!("{label}. Created a new branch; the previous one is kept")
}
