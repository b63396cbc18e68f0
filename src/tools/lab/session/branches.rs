//! The branches of the open run, and the undo stack.

use engine::Engine;
use engine::schedule::Schedule;
use engine::system::RecordOptions;
use text::{Text, text};
use worker_api::frame::Position;
use worker_api::{Diagnostic, MAX_BRANCH_NAME_CHARS};

use super::{OpenRun, REPLAY_BUDGET};
use crate::branch::Branch;
use crate::timeline::Timeline;

/// The state to restore when an edit is undone.
pub(super) struct UndoEntry {
    pub branch: u32,
    pub schedule: Schedule,
    pub at: Position,
    /// Describes the edit.
    pub label: Text,
}

impl OpenRun {
    pub(super) fn branch(&self) -> &Branch {
        &self.branches[self.current as usize]
    }

    pub(super) fn branch_mut(&mut self) -> &mut Branch {
        &mut self.branches[self.current as usize]
    }

    pub(super) fn find_branch(&self, branch: u32) -> Result<&Branch, Diagnostic> {
        let none = || Diagnostic::new("unknown branch", "choose a branch from the list");
        self.branches.get(branch as usize).ok_or_else(none)
    }

    pub(super) fn switch_branch(&mut self, branch: u32) -> Result<(), Diagnostic> {
        self.find_branch(branch)?;
        let seen = self.timeline.position();
        self.reopen(branch, seen);
        Ok(())
    }

    /// The name is reduced to one line, because it becomes the title of the exported script.
    pub(super) fn rename_branch(&mut self, branch: u32, name: &str) -> Result<(), Diagnostic> {
        self.find_branch(branch)?;
        let line: Vec<&str> = name.split_whitespace().collect();
        self.branches[branch as usize].name = line.join(" ").chars().take(MAX_BRANCH_NAME_CHARS).collect();
        self.notice = None;
        Ok(())
    }

    pub(super) fn push_undo(&mut self, at: Position, label: Text) {
        let schedule = self.timeline.schedule().clone();
        self.undo.push(UndoEntry { branch: self.current, schedule, at, label });
    }

    pub(super) fn undo(&mut self) -> Result<(), Diagnostic> {
        let undo = self.undo.pop().ok_or_else(|| Diagnostic::new("nothing to undo", "make a change first"))?;
        let branch = &mut self.branches[undo.branch as usize];
        if branch.schedule != undo.schedule {
            branch.schedule = undo.schedule;
            branch.invalidate_after(undo.at);
        }
        if undo.branch == self.current {
            // The edit was at or after that position, so the checkpoints before it are valid.
            self.replace_timeline(self.timeline.branch(self.branch().schedule.clone(), undo.at), undo.at);
        } else {
            self.reopen(undo.branch, undo.at);
        }
        self.notice = Some(text!("Undone"));
        Ok(())
    }

    /// Switches to a branch, and replays it from the start: only the current branch has checkpoints.
    pub(super) fn reopen(&mut self, branch: u32, at: Position) {
        self.current = branch;
        self.replace_timeline(Timeline::new(self.start(self.branch(), false), self.branch().schedule.clone()), at);
    }

    fn replace_timeline(&mut self, timeline: Timeline, at: Position) {
        self.revision += 1;
        self.unchanged_until = Position::default();
        self.timeline = timeline;
        self.last_request = None;
        self.timeline.seek(at, REPLAY_BUDGET);
        self.seek(at);
    }

    /// Boots a new run with a branch's settings.
    pub(super) fn start(&self, branch: &Branch, trace: bool) -> Box<dyn Engine> {
        self.system.start(&branch.settings, RecordOptions { trace, ..RecordOptions::default() })
    }
}
