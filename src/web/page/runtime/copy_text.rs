//! Copies text for the user.

use ui_strings::Strings;
use wasm_bindgen_futures::spawn_local;
use yew::UseReducerDispatcher;

use crate::model::panel::Panel;
use crate::model::state::{AppState, Notice, StateAction};
use crate::platform::clipboard;

/// Copies text to the clipboard, or shows it in a panel if the clipboard is unavailable.
pub fn copy_text(dispatch: UseReducerDispatcher<AppState>, strings: &'static Strings, text: String) {
    spawn_local(async move {
        dispatch.dispatch(if clipboard::copy_to_clipboard(&text).await {
            StateAction::SetNotice(Some(Notice::transient(strings.text_copied)))
        } else {
            StateAction::SetPanel(Some(Panel::Text(text)))
        });
    });
}
