//! Dismisses a notice after a while.

use gloo::timers::callback::Timeout;
use yew::{UseReducerHandle, hook, use_effect_with};

use crate::model::state::{AppState, StateAction};

/// How long a notice that is not sticky stays visible.
const NOTICE_TIMEOUT_MS: u32 = 7_000;

#[hook]
pub fn use_notice_timeout(state: &UseReducerHandle<AppState>) {
    let dispatch = state.dispatcher();
    use_effect_with(state.notice.clone(), move |notice| {
        let is_transient = notice.as_ref().is_some_and(|notice| !notice.is_sticky);
        let timer = is_transient
            .then(|| Timeout::new(NOTICE_TIMEOUT_MS, move || dispatch.dispatch(StateAction::SetNotice(None))));
        move || drop(timer)
    });
}
