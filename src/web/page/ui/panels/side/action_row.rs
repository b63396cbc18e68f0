//! The selection's actions on a phone, in a row within reach of the thumb.

use stage::selection::Selection;
use ui_strings::Strings;
use yew::{Callback, Html, Properties, component, html};

use crate::model::actions;
use crate::model::intent::Intent;
use crate::model::shared_view::SharedView;
use crate::ui::widgets::action_list::{keyed_menu, link_sliders, use_action_list};

const MAX_PRIMARY: usize = 4;

pub fn action_row(
    strings: &'static Strings,
    view: &SharedView,
    selection: Selection,
    on_intent: &Callback<Intent>,
) -> Html {
    let row = html! { <ActionRow {strings} view={view.clone()} {selection} on_intent={on_intent.clone()} /> };
    keyed_menu(strings, selection, row)
}

#[derive(Properties, PartialEq)]
struct ActionRowProps {
    strings: &'static Strings,
    view: SharedView,
    selection: Selection,
    on_intent: Callback<Intent>,
}

#[component]
fn ActionRow(ActionRowProps { strings, view, selection, on_intent }: &ActionRowProps) -> Html {
    let actions = actions::for_selection(view, *selection, strings);
    let list = use_action_list(strings, *selection, &actions, MAX_PRIMARY);
    html! {
        <div class="action-row" role="toolbar" aria-label={selection.to_text(&view.frame)}>
            { list.buttons(on_intent) }
            { link_sliders(strings, &view.frame, *selection, on_intent) }
            { list.more("action-row-more", None, on_intent) }
        </div>
    }
}
