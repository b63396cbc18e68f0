//! The menu of actions, in a column next to the selection.

use stage::placement::layout::Layout;
use stage::placement::menu::{MenuLayout, ROW_PITCH_PX, TOUCH_ROW_PITCH_PX};
use stage::selection::Selection;
use ui_strings::Strings;
use worker_api::frame::NodeAction;
use yew::{Callback, Html, Properties, component, html, use_effect_with, use_state_eq};

use crate::model::actions;
use crate::model::actions::split_primary;
use crate::model::intent::Intent;
use crate::model::shared_view::SharedView;
use crate::platform::hooks::{use_action_focus, use_media_query};
use crate::ui::widgets::action_button::action_button;
use crate::ui::widgets::icons::icon;

#[derive(Properties, PartialEq)]
pub struct ActionMenuProps {
    pub view: SharedView,
    pub layout: Layout,
    pub selection: Option<Selection>,
    pub strings: &'static Strings,
    pub on_intent: Callback<Intent>,
}

#[component]
pub fn ActionMenu(props: &ActionMenuProps) -> Html {
    let ActionMenuProps { view, layout, selection, strings, on_intent } = props;
    let open = use_state_eq(|| false);
    let coarse = use_media_query("(pointer: coarse)");
    use_action_focus(".action-menu");
    {
        let open = open.setter();
        use_effect_with(*selection, move |_| open.set(false));
    }
    let Some(selection) = *selection else { return Html::default() };
    let (first, rest) = split_primary(&actions::for_selection(view, selection, strings));
    if first.is_empty() && rest.is_empty() {
        return Html::default();
    }
    let has_more = !rest.is_empty();
    // A message's menu also has a "Why?" button.
    let message_id = if let Selection::Message(number) = selection { Some(number) } else { None };
    let more_at = first.len() + usize::from(message_id.is_some());
    let closed = more_at + usize::from(has_more);
    let pitch = if coarse { TOUCH_ROW_PITCH_PX } else { ROW_PITCH_PX };
    let Some(menu) = MenuLayout::of(layout, &view.frame, selection, closed, pitch) else { return Html::default() };
    let list = menu.list_area(layout, rest.len());
    let list_style =
        format!("left:{:.0}px;top:{:.0}px;width:{:.0}px;max-height:{:.0}px", list.x, list.y, list.w, list.h);
    let row_style = |row: usize, label: &str| position_style(&menu, layout, row, label);
    let more = {
        let open = open.clone();
        Callback::from(move |_| open.set(!*open))
    };
    let button = |(i, action): (usize, &NodeAction)| html! { <div class="action-menu-item" key={i} style={row_style(i, &action.label)}>{ action_button(i, action, on_intent) }</div> };
    html! {
        <div class="action-menu" role="toolbar" aria-label={selection.to_text(&view.frame)}>
            <>{ for first.iter().enumerate().map(button) }</>
            if let Some(number) = message_id {
                <div class="action-menu-item" style={row_style(first.len(), strings.why)}>
                    <button class="action-button" onclick={Intent::ExplainMessage(number).on_click(on_intent)}>{ icon("why") }{ strings.why }</button>
                </div>
            }
            if has_more {
                <div class="action-menu-item" style={row_style(more_at, strings.more)}>
                    <button class="action-button" aria-expanded={if *open { "true" } else { "false" }} onclick={more}>
                        { icon("dots") }{ strings.more }
                    </button>
                </div>
                if *open {
                    <div class="action-menu-more" role="group" aria-label={strings.more} style={list_style}>
                        { for (closed..).zip(&rest).map(|(i, action)| action_button(i, action, on_intent)) }
                    </div>
                }
            }
        </div>
    }
}

/// Returns the CSS that positions a row next to the selection, within the stage.
fn position_style(menu: &MenuLayout, layout: &Layout, row: usize, label: &str) -> String {
    let area = menu.button_area(layout, row, button_width(label));
    let y = area.centre().y;
    // The width is an estimate, so the edge that faces the selection is the one to fix.
    if menu.is_on_the_left {
        format!("right:{:.1}px;top:{y:.1}px", layout.width - area.x - area.w)
    } else {
        format!("left:{:.1}px;top:{y:.1}px", area.x)
    }
}

/// Estimates a button's width in pixels, including its icon and shortcut.
fn button_width(label: &str) -> f64 {
    76.0 + label.chars().map(|char| if char.is_ascii() { 7.2 } else { 13.0 }).sum::<f64>()
}
