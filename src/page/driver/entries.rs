//! Runs as entries of the browser's history: one that gives way to another is kept, and Back brings it as it was left.

use std::cell::{Cell, RefCell};

use worker_api::frame::Position;
use worker_api::recording_link::is_recording_link;
use worker_api::{RunSource, View, comparison};

use super::{Driver, Report};
use crate::browser::{entries, fragment, memory};
use crate::lecture;

/// Where in the browser's history the run on the screen stands.
#[derive(Default)]
pub struct Entry {
    place: Cell<u32>,
    /// The address of the run that is to take the place of this one, as soon as it is there.
    next: RefCell<Option<String>>,
    /// The instant at which that is to stand.
    at: Cell<Option<Position>>,
}

impl Driver {
    /// The page was loaded for this entry.
    pub fn stand_at(&self, place: u32) {
        self.entry.place.set(place);
    }

    /// Leaves the run in the browser's hands, for whoever comes back to its entry.
    pub fn keep(&self) {
        let script = self.conversation.script.borrow();
        if !script.is_empty() {
            memory::keep_run(self.entry.place.get(), &script, self.position());
        }
    }

    /// Two scripts, for the page that shows both.
    pub fn show_beside(&self, scripts: [&str; 2], at: Position) {
        memory::keep_run(self.entry.place.get() + 1, &comparison::join_scripts(scripts), at);
        fragment::go_to_both();
    }

    /// Opens a run in the place of the one on the screen. A script of the same system is a branch beside it.
    pub fn open_instead(&self, source: RunSource) {
        let address = match &source {
            RunSource::Scenario { system, name } => Some(format!("#{system}/{name}")),
            RunSource::Link { fragment } => Some(format!("#{fragment}")),
            RunSource::Resume { .. } => Some(fragment::bare()),
            RunSource::Script { text } | RunSource::Counterexample { text, .. } => {
                let other =
                    worker_api::system_name::find_system_line(text).is_some_and(|(system, _)| system != self.system());
                other.then(fragment::bare)
            }
        };
        *self.entry.next.borrow_mut() = address.filter(|_| self.view().is_some());
        self.open(source);
    }

    /// The same, standing at an instant.
    pub fn open_at(&self, source: RunSource, at: Position) {
        self.entry.at.set(Some(at));
        self.open_instead(source);
    }

    /// A run was opened, or refused.
    pub(super) fn enter(&self, before: Option<&View>) {
        let (at, next) = (self.entry.at.take(), self.entry.next.take());
        if let (Some(at), Some(_)) = (at, before) {
            self.seek(at);
        }
        let (Some(address), Some(before)) = (next, before) else { return };
        memory::keep_run(self.entry.place.get(), &self.conversation.script.borrow(), before.frame.at);
        let place = self.entry.place.get() + 1;
        self.entry.place.set(place);
        entries::begin(place, &address);
        let is_own = before.undo.is_some() || before.run.scenario.is_empty();
        self.report(Report::Left { is_own });
    }

    /// The browser went to another entry: back or ahead, or to an address that somebody gave it.
    pub fn travel(&self) {
        let (here, to) = (self.entry.place.get(), entries::place());
        if to == Some(here) {
            return;
        }
        self.keep();
        let place = to.unwrap_or(here + 1);
        if fragment::both().is_some() {
            entries::number(place);
            return fragment::reload();
        }
        self.report(Report::Left { is_own: false });
        self.entry.place.set(place);
        entries::number(place);
        self.play(false);
        match memory::kept_run(place).filter(|_| to.is_some()) {
            Some((text, at)) => self.open(RunSource::Resume { text, at }),
            None => self.open_address(),
        }
    }

    /// What the address names: a scenario, playing, or a run as it was shared; without either the opening plays.
    pub fn open_address(&self) {
        let Some(fragment) = fragment::current() else { return self.open_default() };
        if lecture::is_link(&fragment) {
            return self.report(Report::Lecture(fragment));
        }
        match fragment::named(&fragment) {
            Some((system, name)) => {
                self.open(RunSource::Scenario { system, name });
                self.play(true);
            }
            // A recording is shown beside a run.
            None if is_recording_link(&fragment) => {
                if self.view().is_none() {
                    self.open_default();
                }
            }
            None => self.open(RunSource::Link { fragment }),
        }
    }
}
