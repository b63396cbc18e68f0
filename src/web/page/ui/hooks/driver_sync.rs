//! Keeps a driver's render options in sync with the application state and the user's preferences.

use std::rc::Rc;

use yew::{UseReducerHandle, hook, use_effect_with};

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
}
