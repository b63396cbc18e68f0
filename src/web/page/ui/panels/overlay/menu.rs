//! The dialog with the gallery of scenarios.

use std::rc::Rc;

use ui_strings::Strings;
use worker_api::SystemInfo;
use yew::{AttrValue, Callback, Html, html};

use crate::model::import::strings::ImportStrings;
use crate::model::intent::Intent;
use crate::model::panel::Panel;
use crate::model::shared_view::SharedView;
use crate::platform::fragment;
use crate::ui::panels::gallery::Gallery;

/// Returns the names of the open system and scenario.
fn open_scenario(view: &SharedView) -> (AttrValue, AttrValue) {
    (view.run.system.clone().into(), view.run.scenario.clone().into())
}

/// Below the gallery are the other ways to open a run, except in a side-by-side pane.
pub fn menu(
    strings: &'static Strings,
    catalog: Option<&Rc<Vec<SystemInfo>>>,
    view: Option<&SharedView>,
    is_side_by_side: bool,
    on_intent: &Callback<Intent>,
) -> Html {
    html! {
        <>
            if let Some(catalog) = catalog {
                <Gallery
                    {strings}
                    catalog={catalog.clone()}
                    current={view.map(open_scenario)}
                    on_intent={on_intent.clone()}
                />
            }
            if !is_side_by_side {
                <div class="menu-footer">
                    <button
                        class="button-outlined"
                        onclick={Intent::TogglePanel(Panel::Import(None)).on_click(on_intent)}
                    >
                        { ImportStrings::of(strings).title }
                    </button>
                    <a class="button-outlined" href={fragment::path() + "#both"}>{ strings.side_by_side }</a>
                </div>
            }
        </>
    }
}
