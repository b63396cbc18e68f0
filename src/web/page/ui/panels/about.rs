//! The "About this run" dialog, which the run's title opens.

use std::rc::Rc;

use ui_strings::{Strings, string_table};
use worker_api::SystemInfo;
use yew::{Html, html};

use crate::model::shared_view::SharedView;
use crate::model::state::find_cards;
use crate::platform::manual;
use crate::ui::widgets::glossary_text::GlossaryText;

string_table! {
    struct AboutStrings {
        original: "This run was changed. The original scenario:", "本次运行已被修改。原场景如下：";
    }
}

/// The body of the "About this run" dialog.
pub fn about_panel(
    strings: &'static Strings,
    catalog: Option<&Rc<Vec<SystemInfo>>>,
    view: Option<&SharedView>,
) -> Html {
    let Some((system, scenario)) = catalog.zip(view).and_then(|(catalog, view)| find_cards(catalog, view)) else {
        return html! { <p class="muted">{ strings.no_glossary }</p> };
    };
    let is_unchanged = view.and_then(|view| view.run.lesson.as_ref()).is_some_and(|lesson| lesson.is_unchanged);
    html! {
        <>
            if scenario.is_some() && !is_unchanged { <p class="muted">{ AboutStrings::of(strings).original }</p> }
            if let Some(scenario) = scenario {
                <p class="about"><GlossaryText text={scenario.caption.to_string()} /></p>
            }
            <h3>{ system.title.as_str() }</h3>
            <p class="muted"><GlossaryText text={system.summary.to_string()} /></p>
            { system_manual_link(strings, system) }
        </>
    }
}

/// A link to the system's page of the manual.
pub fn system_manual_link(strings: &Strings, system: &SystemInfo) -> Html {
    html! {
        <a class="system-manual" href={manual::system_url(&system.name)} target="_blank">{ strings.system_manual }</a>
    }
}
