//! The button on the registry's box, which shows or hides its servers.

use stage::placement::arrangement::Arrangement;
use stage::placement::geometry::Area;
use stage::placement::layout::Layout;
use stage::selection::node_names;
use stage::strings::StageStrings;
use ui_strings::Strings;
use worker_api::frame::Frame;
use yew::{Callback, Html, html};

use crate::model::intent::Intent;
use crate::ui::widgets::icons::{Icon, icon};

pub fn registry_button(
    strings: &Strings,
    frame: &Frame,
    layout: &Layout,
    arrangement: &Arrangement,
    on_intent: &Callback<Intent>,
) -> Option<Html> {
    let Area { x, y, w, h } = layout.registry_button()?;
    let words = StageStrings::of(strings);
    let list = node_names(frame, frame.calls.as_ref()?.registered.as_deref().unwrap_or_default());

    let is_open = arrangement.sketch.opens_registry;
    let mut toggled = arrangement.clone();
    toggled.sketch.opens_registry = !is_open;
    Some(html! {
        <button
            class="registry-button"
            style={format!("left:{x:.1}px;top:{y:.1}px;width:{w:.1}px;height:{h:.1}px")}
            title={format!("{}{}{list}", words.registry, strings.colon)}
            aria-expanded={is_open.to_string()}
            onclick={Intent::SetArrangement(toggled).on_click(on_intent)}
        >
            { icon(if is_open { Icon::Minus } else { Icon::Plus }) }{ words.registry_servers }
        </button>
    })
}
