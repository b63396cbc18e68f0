//! Toasts: a notice about the last action, and a permanent one while the simulator is unavailable.

use ui_strings::Strings;
use yew::{Callback, Html, html};

use crate::model::intent::Intent;
use crate::model::state::{Notice, WorkerStatus};
use crate::ui::widgets::glossary_text::with_code;
use crate::ui::widgets::icons::{Icon, icon};

pub fn toast(
    strings: &'static Strings,
    notice: Option<&Notice>,
    worker_status: WorkerStatus,
    on_intent: &Callback<Intent>,
) -> Html {
    let failure = match worker_status {
        WorkerStatus::Unavailable => Some(strings.simulator_unavailable),
        WorkerStatus::Dead => Some(strings.simulator_crashed),
        WorkerStatus::Starting | WorkerStatus::Running => None,
    };
    html! {
        <div class="toasts" role="status" aria-live="polite">
            if let Some(failure) = failure {
                <div class="toast">
                    <span>{ failure }</span>
                    <button class="button-outlined" onclick={Intent::Reload.on_click(on_intent)}>
                        { strings.reload }
                    </button>
                </div>
            }
            if let Some(notice) = notice {
                <div class="toast">
                    <span>
                        { with_code(&notice.text) }
                        if !notice.hint.is_empty() { <em>{ with_code(&notice.hint) }</em> }
                    </span>
                    if let Some((name, intent)) = notice.action.clone() {
                        <button class="button-outlined" onclick={intent.clone().on_click(on_intent)}>{ name }</button>
                    }
                    <button
                        class="button-plain"
                        aria-label={strings.close}
                        onclick={Intent::DismissNotice.on_click(on_intent)}
                    >
                        { icon(Icon::Cross) }
                    </button>
                </div>
            }
        </div>
    }
}
