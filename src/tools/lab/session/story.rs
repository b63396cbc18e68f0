//! The story that is being told at the cursor, and the return to the moment before its fault.

use engine::command::Command;
use engine::schedule::Schedule;
use text::{Diagnostic, text};
use worker_api::frame::Position;
use worker_api::story::Story;

use super::OpenRun;
use crate::story::{Trigger, latest, story_of, trigger};

#[derive(Default)]
pub(super) struct Telling {
    /// A script's faults are left to its own captions, unless the user has asked to replay one.
    includes_script: bool,
    /// The revision and the trigger for which `story` was found.
    key: Option<(u32, usize)>,
    story: Option<Story>,
}

impl OpenRun {
    fn is_told(&self, index: usize) -> bool {
        let entry = &self.timeline.schedule().entries()[index];
        self.telling.includes_script
            || self.runs_opening() && entry.command.is_fault()
            || self.branch().is_user_action(entry)
            || self.is_after_switch(index)
    }

    /// Whether an entry belongs to free play, as the actions in a shared link do.
    fn is_after_switch(&self, index: usize) -> bool {
        self.timeline
            .schedule()
            .iter()
            .take(index)
            .any(|entry| matches!(entry.command, Command::BackgroundWorkload { .. }))
    }

    /// A live run has no future to look at.
    fn tells_stories(&self) -> bool {
        self.look_ahead.is_some() && self.live.is_none()
    }

    pub(super) fn update_story(&mut self) {
        let executed = if self.tells_stories() { self.timeline.executed_entries() } else { 0 };
        let index = (0..executed).rfind(|index| trigger(&self.timeline, *index).is_some());
        let key = index.filter(|index| self.is_told(*index)).map(|index| (self.revision, index));
        if self.telling.key != key {
            self.telling.key = key;
            self.telling.story = key.and_then(|(_, index)| story_of(&self.timeline, index));
            self.pace = None;
        }
    }

    /// The result stays until the next command.
    pub(super) fn story(&self) -> Option<&Story> {
        let last_command = self.timeline.schedule().get(self.timeline.executed_entries().checked_sub(1)?)?;
        self.telling
            .story
            .as_ref()
            .filter(|story| story.result.as_ref().is_none_or(|result| last_command.at < result.at))
    }

    /// The next step, caption, or fault that will be told.
    pub(super) fn next_sentence(&self) -> Option<Position> {
        let here = self.timeline.position();
        let entries = self.timeline.schedule().entries();
        let has_sentence = |index: &usize| {
            matches!(entries[*index].command, Command::Say(_))
                || trigger(&self.timeline, *index).is_some() && self.is_told(*index)
        };
        if !self.tells_stories() {
            return None;
        }

        let command =
            (self.timeline.executed_entries()..entries.len()).find(has_sentence).map(|index| entries[index].at);
        let step = self.story().and_then(|story| story.next(here)).map(|step| step.at);
        command.into_iter().chain(step).min()
    }

    pub(super) fn replay_story(&mut self, from: Position) {
        self.telling.includes_script = true;
        self.seek(from);
    }

    pub(super) fn try_differently(&mut self, seen: Position) -> Result<(), Diagnostic> {
        let entries = self.timeline.schedule().entries();
        let last = entries.iter().rposition(|entry| entry.at <= seen);
        let fault = last.and_then(|last| latest(&self.timeline, Trigger::Fault, last));
        let fault =
            fault.ok_or_else(|| Diagnostic::new("there is no fault to return to", "start an experiment first"))?;

        let mut schedule = Schedule::default();
        for entry in &entries[..fault] {
            schedule.insert(entry.clone());
        }
        self.adopt_schedule(schedule, entries[fault].at, seen, false, text!("Try differently"));
        Ok(())
    }
}
