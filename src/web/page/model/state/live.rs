//! The state of a page that follows a live cluster, and the intents that it refuses.

use std::rc::Rc;

use crate::model::axis::TimeScale;
use crate::model::intent::Intent;
use crate::model::live::strings::LiveStrings;
use crate::model::live::{LiveState, LiveStatus};
use crate::model::panel::Panel;
use crate::model::state::{AppState, Notice};

impl AppState {
    /// Whether commands go to a live cluster.
    pub fn is_live(&self) -> bool {
        self.view.as_ref().is_some_and(|view| view.live.is_some())
    }

    /// Whether the view moves with a live cluster.
    pub fn is_following(&self) -> bool {
        self.is_playing && self.view.as_ref().and_then(|view| view.live).is_some_and(|live| live.is_following)
    }

    /// Stores the state of the connection, and announces its end.
    pub fn set_live(&mut self, live: Option<Rc<LiveState>>) {
        match live.as_ref().map(|live| live.status) {
            Some(LiveStatus::Connected) => {
                (self.scale, self.notice, self.why, self.draft) = (TimeScale::Linear, None, None, None);
            }
            Some(status) => {
                let text = LiveStrings::of(self.strings).summary(status);
                self.notice = Some(Notice { is_sticky: status != LiveStatus::Copied, ..Notice::transient(text) });
            }
            None => (self.scale, self.notice) = (TimeScale::default(), None),
        }
        self.live = live;
    }

    /// Reports a command's result, and says so if the view does not show it.
    pub fn report_live_command(&mut self, text: String, is_applied: bool) {
        let own = LiveStrings::of(self.strings);
        let is_recording = self.live.as_ref().is_some_and(|live| live.status == LiveStatus::Connected);
        let (hint, action) = if !is_applied || is_recording && self.is_following() {
            ("", None)
        } else if is_recording {
            (own.applied_now, Some((own.go_live, Intent::GoLive)))
        } else {
            (own.not_shown, None)
        };
        self.notice = Some(Notice { hint: hint.to_owned(), action, ..Notice::transient(text) });
        self.close_command_dialog();
    }
}

/// Returns why an intent cannot be carried out, if the run is live and the intent needs an ordinary one.
pub fn refusal(state: &AppState, intent: &Intent) -> Option<Notice> {
    let own = LiveStrings::of(state.strings);
    let reason = match intent {
        _ if !state.is_live() => return None,
        Intent::SetSpeed(_) if state.is_following() => return Some(Notice::transient(own.no_speed)),
        Intent::ChangeSetting(_) | Intent::EditSchedule(_) | Intent::BranchWithout(_) | Intent::Undo => own.no_edits,
        Intent::AskWhy(_) | Intent::ExplainMessage(_) | Intent::StartSampling => own.no_reruns,
        Intent::Share if state.shows_recording() => return None,
        Intent::Share
        | Intent::EmbedOrExport
        | Intent::ShowQrCode
        | Intent::TogglePanel(Panel::Incident | Panel::Presentation) => own.no_sharing,
        _ => return None,
    };
    Some(Notice { action: Some((own.edit_copy, Intent::CopyLiveRun)), ..Notice::transient(reason) })
}
