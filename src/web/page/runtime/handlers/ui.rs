//! Selection, focus, panels, zoom and preferences. None of these changes the run.

use stage::placement::geometry::point;
use stage::selection::Selection;
use wasm_bindgen::JsCast;
use web_sys::HtmlElement;

use super::Handler;
use crate::model::intent::DRAWER_SELECTOR;
use crate::model::panel::{DrawerView, Panel};
use crate::model::playback::{PlaybackMode, PlaybackSpeed, StopReason};
use crate::model::state::StateAction;
use crate::platform::hooks::focused_element;
use crate::platform::{storage, theme};

/// The zoom factor of one key press.
const ZOOM_STEP: f64 = 1.25;
/// Matches the containers of the buttons that disappear with the selection.
const ACTIONS_SELECTOR: &str = ".action-menu, .action-row, .cut-button, .link-port, .inspector-header";
const SELECTED_TARGET_SELECTOR: &str = ".hit-target[aria-pressed='true']";

impl Handler<'_> {
    pub(super) fn select(&self, selection: Option<Selection>) {
        // Deselecting removes the action buttons. If one has the focus, move it to the selected object's hit target.
        let is_on_action = || focused_element().is_some_and(|at| at.closest(ACTIONS_SELECTOR).ok().flatten().is_some());
        if selection.is_none() && is_on_action() {
            focus(SELECTED_TARGET_SELECTOR);
        }
        self.update(StateAction::Select(selection));
    }

    pub(super) fn zoom(&self, zoom_in: bool) {
        let Some(layout) = self.driver.layout() else { return };
        let mut arrangement = self.driver.arrangement();
        let centre = point(layout.width / 2.0, layout.height / 2.0);
        arrangement.zoom_by(if zoom_in { ZOOM_STEP } else { 1.0 / ZOOM_STEP }, centre);
        self.update(StateAction::SetArrangement(arrangement));
    }

    /// The default level has no control for the playback mode, so it returns to the automatic one.
    pub(super) fn toggle_details(&self) {
        let shows_details = !self.state.shows_details;
        storage::save_shows_details(shows_details);
        self.update(StateAction::SetDetails(shows_details));
        if !shows_details {
            self.set_speed(PlaybackSpeed { mode: PlaybackMode::Auto, ..self.state.speed });
        }
    }

    pub(super) fn toggle_drawer(&self, drawer: DrawerView) {
        self.update(StateAction::SetPanel(None));
        self.update(StateAction::SetDrawer((self.state.drawer != Some(drawer)).then_some(drawer)));
    }

    pub(super) fn toggle_panel(&self, panel: Panel) {
        let is_open = self.state.panel.as_ref() == Some(&panel);
        // The report needs all cores.
        if panel == Panel::Assess {
            self.driver.stop(StopReason::Interruption);
        }
        self.update(StateAction::SetPanel((!is_open).then_some(panel)));
    }

    pub(super) fn toggle_language(&self) {
        let strings = self.state.strings.other();
        theme::set_language(strings);
        storage::save_language(strings.language_tag);
        self.driver.set_language(strings);
        self.update(StateAction::SetStrings(strings));
    }

    pub(super) fn toggle_theme(&self) {
        theme::toggle();
        self.driver.reload_theme();
    }
}

pub(super) fn focus_drawer() {
    focus(DRAWER_SELECTOR);
}

fn focus(selector: &str) {
    let element = gloo::utils::document().query_selector(selector).ok().flatten();
    if let Some(element) = element.and_then(|element| element.dyn_into::<HtmlElement>().ok()) {
        let _ = element.focus();
    }
}
