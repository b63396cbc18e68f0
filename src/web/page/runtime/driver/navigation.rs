//! Browser history integration. Each opened run is a history entry, and Back restores the previous run as it was left.

use std::cell::{Cell, RefCell};

use worker_api::frame::Position;
use worker_api::recording_link::is_recording_link;
use worker_api::{RunSource, View, comparison, presentation};

use super::{Driver, DriverEvent};
use crate::platform::{cluster, fragment, history, storage};

#[derive(Default)]
pub struct Navigation {
    /// The index of the current history entry.
    index: Cell<u32>,
    /// The URL to push once the requested run has opened.
    pending_url: RefCell<Option<String>>,
    /// The position to seek to once the requested run has opened.
    pending_position: Cell<Option<Position>>,
}

impl Driver {
    pub fn set_entry_index(&self, index: u32) {
        self.navigation.index.set(index);
    }

    /// Saves the script and playhead in session storage, under the current history entry.
    pub fn save_run(&self) {
        self.save_run_at(self.position());
    }

    /// A run from a live cluster is not saved, because it contains an application's data.
    fn save_run_at(&self, at: Position) {
        let script = self.connection.script.borrow();
        if !script.is_empty() && self.live_status().is_none() {
            storage::save_run(self.navigation.index.get(), &script, at);
        }
    }

    /// Navigates to the side-by-side page with two scripts.
    pub fn open_side_by_side(&self, scripts: [&str; 2], at: Position) {
        storage::save_run(self.navigation.index.get() + 1, &comparison::join_scripts(scripts), at);
        fragment::navigate_to_side_by_side();
    }

    /// Opens a run as a new history entry. A script for the current system becomes a branch instead.
    pub fn navigate_to(&self, source: RunSource) {
        let url = match &source {
            RunSource::Scenario { system, name } | RunSource::FreePlay { system, name } => {
                Some(format!("#{system}/{name}"))
            }
            RunSource::Link { fragment } => Some(format!("#{fragment}")),
            RunSource::Resume { .. } => Some(fragment::path()),
            RunSource::Live { .. } => None,
            RunSource::Script { text } | RunSource::Counterexample { text, .. } => {
                let other =
                    worker_api::system_name::find_system_line(text).is_some_and(|(system, _)| system != self.system());
                (other || self.view().is_some_and(|view| view.live.is_some())).then(fragment::path)
            }
        };
        *self.navigation.pending_url.borrow_mut() = url.filter(|_| self.view().is_some());
        self.open(source);
    }

    /// Like [`Self::navigate_to`], and then seeks to `at`.
    pub fn navigate_to_position(&self, source: RunSource, at: Position) {
        self.navigation.pending_position.set(Some(at));
        self.navigate_to(source);
    }

    /// Pushes the pending history entry. `before` is the replaced view; `None` (no previous run, or the new one was
    /// rejected) cancels the navigation.
    pub(super) fn finish_navigation(&self, before: Option<&View>) {
        let (at, next) = (self.navigation.pending_position.take(), self.navigation.pending_url.take());
        if let (Some(at), Some(_)) = (at, before) {
            self.seek(at);
        }
        let (Some(url), Some(before)) = (next, before) else { return };
        self.save_run_at(before.frame.at);
        let was_edited = self.live_status().is_none() && (before.undo.is_some() || before.run.scenario.is_empty());
        self.leave_live();
        let index = self.navigation.index.get() + 1;
        self.navigation.index.set(index);
        history::push_entry(index, &url);
        self.emit_after_first_view(DriverEvent::RunReplaced { was_edited });
    }

    /// Handles Back, Forward and a URL that was typed in.
    pub fn on_history_change(&self) {
        let (here, to) = (self.navigation.index.get(), history::entry_index());
        if to == Some(here) {
            return;
        }
        self.save_run();
        self.leave_live();
        let index = to.unwrap_or(here + 1);
        if fragment::side_by_side().is_some() {
            history::set_entry_index(index);
            return fragment::reload();
        }
        self.emit(DriverEvent::RunReplaced { was_edited: false });
        self.navigation.index.set(index);
        history::set_entry_index(index);
        self.set_playing(false);
        match storage::load_run(index).filter(|_| to.is_some()) {
            Some((text, at)) => self.open(RunSource::Resume { text, at }),
            None => self.open_from_url(),
        }
    }

    /// Opens the scenario, shared run or presentation in the URL fragment. Without one, follows the live cluster if the
    /// URL asks for it, or else opens the opening scenario.
    pub fn open_from_url(&self) {
        if cluster::is_requested() {
            // An entry that the browser has discarded may have left a run under this index.
            storage::remove_run(self.navigation.index.get());
            return self.connect_live();
        }
        let Some(fragment) = fragment::current() else { return self.open_default() };
        if presentation::is_link(&fragment) {
            return self.emit(DriverEvent::PresentationLink(fragment));
        }
        match fragment::parse_scenario(&fragment) {
            Some((system, name)) => {
                self.open(RunSource::FreePlay { system, name });
                self.play_as_lesson();
                self.set_playing(true);
            }
            // A recorded history is shown on top of a run, so one must be open.
            None if is_recording_link(&fragment) => {
                if self.view().is_none() {
                    self.open_default();
                }
            }
            None => self.open(RunSource::Link { fragment }),
        }
    }
}
