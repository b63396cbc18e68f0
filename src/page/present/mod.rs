//! The page on a projector: a large stage, one view beside it, one sentence below, and a timeline that tells no future.

mod controls;
mod qr;
mod qr_code;
mod side;
mod timeline;
mod veil;

use std::rc::Rc;

use yew::{Callback, Html, html};

use self::controls::controls;
pub use self::qr::Qr;
use self::side::side;
use self::timeline::Timeline;
pub use self::veil::{unanswered, veiled};
use crate::driver::Driver;
use crate::intent::Intent;
use crate::panels::caption;
use crate::state::State;
use crate::state::seen::Seen;

/// Everything beside the stage.
pub fn present(driver: &Rc<Driver>, state: &State, seen: &Seen, on: &Callback<Intent>) -> Html {
    let words = state.words;
    html! {
        <>
            { side(driver, state, seen, on) }
            <section class="caption-band" aria-label={words.what_happened}><h1 class="unseen">{ "Netsplit" }</h1><span>{ caption(seen) }</span></section>
            <footer class="present-dock">
                <Timeline driver={driver.clone()} {words} seen={seen.clone()} scale={state.scale} span={state.span} on={on.clone()} />
                { controls(state, on) }
            </footer>
        </>
    }
}
