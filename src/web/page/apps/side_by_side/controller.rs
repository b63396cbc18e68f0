//! Performs the user's intents on the side-by-side page, in one pane or in both.

use std::rc::Rc;

use wasm_bindgen_futures::spawn_local;
use web_sys::KeyboardEvent;
use worker_api::frame::Position;
use worker_api::{Diagnostic, RunSource, comparison};

use super::pane::Pane;
use super::sync::Synchronizer;
use super::url;
use crate::model::intent::Intent;
use crate::model::playback::{PlaybackMode, PlaybackSpeed, StopReason};
use crate::model::state::{AppState, Notice, StateAction};
use crate::platform::clipboard::copy_to_clipboard;
use crate::platform::{fragment, storage, theme};
use crate::runtime::handlers::handle_intent;
use crate::runtime::key_events::handle_key;
use crate::runtime::services::AppServices;

/// The state of both panes as of one render, and the objects that act on it.
pub struct Controller {
    pub services: Rc<AppServices>,
    pub panes: [Pane; 2],
    pub sync: Rc<Synchronizer>,
}

impl Controller {
    /// Returns the left pane's state, for the settings that both panes share.
    pub fn state(&self) -> &AppState {
        &self.panes[0].state
    }

    pub fn dispatch_both(&self, action: impl Fn() -> StateAction) {
        self.panes.iter().for_each(|pane| pane.state.dispatch(action()));
    }

    pub fn perform(&self, side: usize, intent: Intent) {
        let Controller { panes, sync, .. } = self;
        let Pane { state, driver } = &panes[side];
        match intent {
            Intent::RunCommand(line) => sync.queue_commands(side, &line),
            Intent::Undo => {
                self.dispatch_both(|| StateAction::SetNotice(None));
                sync.undo();
            }
            Intent::ChangeSetting(line) => sync.set_option(side, line, state.has_changed_settings),
            Intent::PlayPause if state.speed.mode == PlaybackMode::Step => sync.step(true, false),
            Intent::PlayPause => sync.set_playing(!sync.is_playing()),
            Intent::Seek(to) => sync.seek(to),
            Intent::SeekToStart => sync.seek(Position::default()),
            Intent::SeekToEnd => sync.go_to_end(),
            Intent::StepMark { forward } => sync.step(forward, true),
            Intent::StepBurst { forward } => sync.step(forward, false),
            Intent::StepEvents(events) => sync.step(events > 0, false),
            Intent::PlayBurst => sync.step(true, false),
            Intent::SetSpeed(speed) => {
                sync.set_speed(speed);
                self.dispatch_both(|| StateAction::SetSpeed(speed));
            }
            Intent::SetScale(scale) => self.dispatch_both(|| StateAction::SetScale(scale)),
            Intent::ToggleDetails => self.toggle_details(),
            Intent::SetTool(tool) => self.dispatch_both(|| StateAction::SetTool(tool)),
            Intent::TogglePresenting => self.dispatch_both(|| StateAction::SetPresenting(!state.is_presenting)),
            Intent::OpenScenario { system, name } => {
                state.dispatch(StateAction::SetPanel(None));
                state.dispatch(StateAction::Select(None));
                sync.seek(Position::default());
                sync.reset_mapping();
                driver.open(RunSource::Scenario { system, name });
                sync.play_from_subject();
            }
            Intent::ToggleLanguage => {
                let strings = state.strings.other();
                theme::set_language(strings);
                storage::save_language(strings.language_tag);
                panes.iter().for_each(|pane| pane.driver.set_language(strings));
                self.dispatch_both(|| StateAction::SetStrings(strings));
            }
            Intent::ToggleTheme => {
                theme::toggle();
                panes.iter().for_each(|pane| pane.driver.reload_theme());
            }
            Intent::Share => self.share(),
            Intent::Select(_)
            | Intent::SetArrangement(_)
            | Intent::Zoom { .. }
            | Intent::TogglePanel(_)
            | Intent::ClosePanel
            | Intent::ShowNotice(_)
            | Intent::DismissNotice
            | Intent::CopyNodeState(_)
            | Intent::Reload => {
                handle_intent(driver, &state.dispatcher(), state, intent);
            }
            // This page has no drawer, so the run opens on the single-run page.
            Intent::ExplainMessage(_) => fragment::navigate(&url::pack_run(&driver.script(), driver.position())),
            _ => {}
        }
    }

    /// Performs a keyboard shortcut, and returns whether the key is one. It goes to the pane with an open dialog, else
    /// the hovered one, else the one with a selection, else the left one.
    pub fn on_key(&self, event: &KeyboardEvent) -> bool {
        let find = |matches: fn(&Pane) -> bool| self.panes.iter().position(matches);
        let side = find(|pane| pane.state.panel.is_some())
            .or_else(|| find(|pane| pane.driver.hover().is_some()))
            .or_else(|| find(|pane| pane.state.selection.is_some()))
            .unwrap_or_default();
        let Pane { state, driver } = &self.panes[side];
        let Some(intent) = handle_key(event, driver, state) else { return false };
        if let Some(intent) = intent {
            self.perform(side, intent);
        }
        true
    }

    /// Opens a dropped file with two runs in both panes, and any other script in the right one.
    pub fn open_dropped(&self, script: Result<String, Diagnostic>) {
        let Pane { state, driver } = &self.panes[1];
        let text = match script {
            Ok(text) => text,
            Err(mut diagnostic) => {
                self.services.translator.translate(&mut diagnostic);
                let notice = Notice::transient(diagnostic.message.to_string());
                let notice = Notice { hint: diagnostic.hint.to_string(), is_sticky: true, ..notice };
                return state.dispatch(StateAction::SetNotice(Some(notice)));
            }
        };
        let source = |text| RunSource::Script { text };
        self.sync.seek(Position::default());
        self.sync.reset_mapping();
        match comparison::split_scripts(&text) {
            Some(scripts) => self.open(&scripts.map(source)),
            None => driver.open(source(text)),
        }
    }

    /// Writes both scripts and playheads into the URL, once both runs have loaded.
    pub fn update_url(&self) {
        let [left, right] = self.panes.each_ref().map(|pane| pane.driver.script());
        if !left.is_empty() && !right.is_empty() {
            url::set_runs([&left, &right], self.panes.each_ref().map(|pane| pane.driver.position()));
        }
    }

    /// The default level has no control for the playback mode, so it returns to the automatic one.
    fn toggle_details(&self) {
        let shows_details = !self.state().shows_details;
        storage::save_shows_details(shows_details);
        self.dispatch_both(|| StateAction::SetDetails(shows_details));
        if !shows_details {
            self.perform(0, Intent::SetSpeed(PlaybackSpeed { mode: PlaybackMode::Auto, ..self.state().speed }));
        }
    }

    fn share(&self) {
        self.sync.stop(StopReason::Interruption);
        self.update_url();
        let (url, dispatch) = (fragment::url(), self.panes[0].state.dispatcher());
        spawn_local(async move {
            let copied = copy_to_clipboard(&url).await;
            dispatch.dispatch(StateAction::LinkCreated { url, copied });
        });
    }

    pub fn save(&self) {
        let [left, right] = self.panes.each_ref().map(|pane| pane.driver.script());
        url::download_runs([&left, &right], self.panes.each_ref().map(|pane| pane.driver.position()));
    }

    pub fn open(&self, sources: &[RunSource; 2]) {
        for (pane, source) in self.panes.iter().zip(sources) {
            pane.driver.open(source.clone());
        }
    }
}
