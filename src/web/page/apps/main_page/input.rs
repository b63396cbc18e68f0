//! Routes intents to their handler, and turns page-wide input into intents.

use std::rc::Rc;

use web_sys::KeyboardEvent;
use yew::{Callback, UseReducerHandle, hook, use_memo, use_mut_ref};

use crate::model::intent::Intent;
use crate::model::state::AppState;
use crate::platform::hooks::use_keys;
use crate::runtime::driver::Driver;
use crate::runtime::handlers::handle_intent;
use crate::runtime::key_events::handle_key;
use crate::ui::hooks::file_drop::use_file_input;

/// Returns the callback that carries out intents, and connects keyboard shortcuts and dropped files to it. The callback
/// keeps its identity across renders.
#[hook]
pub fn use_intents(driver: &Rc<Driver>, state: &UseReducerHandle<AppState>) -> Callback<Intent> {
    // The callbacks are memoized, so they read the current state through this cell.
    let latest_state = use_mut_ref(|| state.clone());
    *latest_state.borrow_mut() = state.clone();
    let on_intent = {
        let (driver, latest_state) = (driver.clone(), latest_state.clone());
        use_memo((), move |()| {
            Callback::from(move |intent: Intent| {
                let state = latest_state.borrow().clone();
                handle_intent(&driver, &state.dispatcher(), &state, intent);
            })
        })
    };
    let on_intent: Callback<Intent> = (*on_intent).clone();
    let on_key = {
        let (on_intent, driver) = (on_intent.clone(), driver.clone());
        use_memo((), move |()| {
            Callback::from(move |event: KeyboardEvent| {
                let handled = handle_key(&event, &driver, &latest_state.borrow());
                handled.map(|intent| intent.into_iter().for_each(|intent| on_intent.emit(intent))).is_some()
            })
        })
    };
    let on_blur = {
        let driver = driver.clone();
        Callback::from(move |()| {
            driver.services.cut_key.release();
        })
    };
    use_keys((*on_key).clone(), on_blur);
    use_file_input(state.strings, on_intent.reform(|files| Intent::ImportFiles { files, with_sessions: false }));
    on_intent
}
