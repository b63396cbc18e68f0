//! The schedule: the timed commands that, with the settings, determine a run.

use worker_api::frame::Position;

use crate::command::Command;

#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ScheduleEntry {
    pub at: Position,
    pub command: Command,
}

/// Entries ordered by position, and within a position by insertion.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Schedule {
    entries: Vec<ScheduleEntry>,
}

impl Schedule {
    /// Inserts an entry after all others at the same position, and returns its index.
    pub fn insert(&mut self, entry: ScheduleEntry) -> u32 {
        let index = self.entries.partition_point(|other| other.at <= entry.at);
        self.entries.insert(index, entry);
        index as u32
    }

    pub fn remove(&mut self, index: u32) -> Option<ScheduleEntry> {
        let index = index as usize;
        (index < self.entries.len()).then(|| self.entries.remove(index))
    }

    pub fn retain(&mut self, keeps: impl FnMut(&ScheduleEntry) -> bool) {
        self.entries.retain(keeps);
    }

    pub fn contains(&self, entry: &ScheduleEntry) -> bool {
        let first = self.entries.partition_point(|other| other.at < entry.at);
        self.entries[first..].iter().take_while(|other| other.at == entry.at).any(|other| other == entry)
    }

    pub fn get(&self, index: usize) -> Option<&ScheduleEntry> {
        self.entries.get(index)
    }

    pub fn len(&self) -> usize {
        self.entries.len()
    }

    pub fn is_empty(&self) -> bool {
        self.entries.is_empty()
    }

    pub fn iter(&self) -> impl DoubleEndedIterator<Item = &ScheduleEntry> {
        self.entries.iter()
    }

    pub fn entries(&self) -> &[ScheduleEntry] {
        &self.entries
    }

    /// Returns the entries that follow `other`, if this schedule starts with it.
    pub fn strip_prefix(&self, other: &Schedule) -> Option<&[ScheduleEntry]> {
        self.entries.strip_prefix(other.entries.as_slice())
    }

    pub fn has_entries_after(&self, at: Position) -> bool {
        self.entries.last().is_some_and(|entry| entry.at > at)
    }
}
