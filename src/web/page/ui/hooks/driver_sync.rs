//! Keeps a driver's render options in sync with the application state and the user's preferences.

use std::rc::Rc;

use yew::{UseReducerHandle, hook, use_effect_with};

use crate::model::caption::current_narration;
use crate::model::state::AppState;
use crate::platform::hooks::use_media_query;
use crate::platform::theme;
use crate::runtime::driver::Driver;

#[hook]
pub fn use_driver_sync(driver: &Rc<Driver>, state: &UseReducerHandle<AppState>) {
    let reduced_motion = use_media_query("(prefers-reduced-motion: reduce)");
    {
        let driver = driver.clone();
        use_effect_with((), move |()| theme::on_fonts_loaded(move || driver.reload_theme()));
    }
    {
        let driver = driver.clone();
        use_effect_with(reduced_motion, move |&reduced_motion| driver.set_reduced_motion(reduced_motion));
    }
    {
        let driver = driver.clone();
        use_effect_with(state.selection, move |&selection| driver.select(selection));
    }
    {
        let driver = driver.clone();
        use_effect_with(state.arrangement.clone(), move |arrangement| {
            driver.update_options(|options| options.arrangement = arrangement.clone());
        });
    }
    {
        let driver = driver.clone();
        let has_narration = || state.view.as_ref().is_some_and(|view| current_narration(view).is_some());
        let has_banner = state.notice.is_some() || state.hint().is_some() || has_narration();
        use_effect_with(has_banner, move |&has_banner| {
            driver.update_options(|options| options.has_banner = has_banner)
        });
    }
}
