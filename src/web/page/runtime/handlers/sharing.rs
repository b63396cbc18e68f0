//! Links, QR codes and exports.

use describe::NodeId;
use gloo::timers::callback::Timeout;
use worker_api::Request;

use super::Handler;
use crate::model::panel::Panel;
use crate::model::playback::StopReason;
use crate::model::state::StateAction;
use crate::model::state_text::node_state_text;
use crate::platform::{fragment, share_dialog};
use crate::runtime::copy_text::copy_text;
use crate::runtime::presenting::capture_incident;

impl Handler<'_> {
    /// Asks the worker for a link to the displayed instant. The reply arrives as a driver event.
    pub(super) fn request_link(&self) {
        let selection = self.state.selection.zip(self.state.view.as_ref());
        let selection = selection.map(|(selection, view)| selection.to_text(&view.frame));
        fragment::set_look(self.state.shows_details, &self.state.arrangement.sketch.to_text());
        self.driver.stop(StopReason::Interruption);
        self.driver.send(Request::Link { at: self.driver.position(), selection });
    }

    pub(super) fn open_export_dialog(&self) {
        self.driver.stop(StopReason::Interruption);
        self.update(StateAction::SetNotice(None));
        self.update(StateAction::SetPanel(None));
        if let Some(view) = self.driver.view() {
            // The menu closes first, and returns the focus to its button for this dialog to return to.
            let (strings, script) = (self.state.strings, self.driver.script());
            Timeout::new(0, move || _ = share_dialog::open(strings, &view, &script)).forget();
        }
    }

    pub(super) fn show_qr_code(&self) {
        self.update(StateAction::SetPanel(Some(Panel::Qr(String::new()))));
        self.request_link();
    }

    pub(super) fn copy_node_state(&self, id: NodeId) {
        let strings = self.state.strings;
        if let Some(view) = &self.state.view
            && let Some(node) = view.frame.nodes.get(usize::from(id.0))
        {
            copy_text(self.dispatch.clone(), strings, node_state_text(&view.frame, node, strings));
        }
    }

    pub(super) fn save_incident(&self) {
        if let Some(view) = &self.state.view {
            capture_incident(self.driver, view);
        }
    }
}
