//! The menu of actions beside the selection. It keeps its size, and never moves under the pointer.

use gloo::events::EventListener;
use stage::placement::geometry::Area;
use stage::placement::layout::Layout;
use stage::placement::menu::{MenuLayout, PADDING_PX, ROW_PITCH_PX, TOUCH_ROW_PITCH_PX, selected_area};
use stage::selection::Selection;
use ui_strings::Strings;
use web_sys::Element;
use yew::{
    Callback, Html, Properties, TargetCast, component, hook, html, use_effect_with, use_memo, use_mut_ref, use_state_eq,
};

use crate::model::actions;
use crate::model::intent::Intent;
use crate::model::open_menu::OpenMenu;
use crate::model::shared_view::SharedView;
use crate::platform::hooks::use_media_query;
use crate::ui::widgets::action_list::{keyed_menu, link_sliders, use_action_list};
use crate::ui::widgets::icons::{Icon, icon};

const MAX_PRIMARY: usize = 5;
/// Has room for the inverse of each common action. A longer label wraps.
const MIN_WIDTH_PX: f64 = 140.0;
const MAX_WIDTH_PX: f64 = 200.0;
const SLIDERS_WIDTH_PX: f64 = 184.0;
const SLIDERS_HEIGHT_PX: f64 = 106.0;

#[derive(Clone, Properties, PartialEq)]
pub struct ActionMenuProps {
    pub view: SharedView,
    pub layout: Layout,
    pub selection: Option<Selection>,
    pub strings: &'static Strings,
    pub on_intent: Callback<Intent>,
}

#[component]
pub fn ActionMenu(props: &ActionMenuProps) -> Html {
    let Some(selection) = props.selection else { return Html::default() };
    keyed_menu(props.strings, selection, html! { <SelectionMenu {selection} menu={props.clone()} /> })
}

#[derive(Properties, PartialEq)]
struct SelectionMenuProps {
    selection: Selection,
    menu: ActionMenuProps,
}

#[component]
fn SelectionMenu(props: &SelectionMenuProps) -> Html {
    let ActionMenuProps { view, layout, strings, on_intent, .. } = &props.menu;
    let selection = props.selection;
    let actions = actions::for_selection(view, selection, strings);
    let list = use_action_list(strings, selection, &actions, MAX_PRIMARY);
    let pitch = if use_media_query("(pointer: coarse)") { TOUCH_ROW_PITCH_PX } else { ROW_PITCH_PX };
    let size = use_memo(pitch, |pitch| menu_size(&list.menu, selection, *pitch));
    let is_pointed_at = use_is_pointed_at();
    let placed = use_mut_ref(|| None::<MenuLayout>);

    // The menu follows a node that has moved once the pointer has left it. It never chases a message.
    let target = selected_area(layout, &view.frame, selection);
    let is_pinned = is_pointed_at || list.menu.more.is_some() || matches!(selection, Selection::Message(_));
    let kept = placed.take().filter(|menu| menu.fits(layout) && (is_pinned || Some(menu.target) == target));
    let menu = kept.or_else(|| MenuLayout::of(layout, &view.frame, selection, *size));
    placed.replace(menu);

    // The list avoids the selection where it is when the list opens.
    let more_area = use_memo((menu, list.menu.more.as_ref().map(Vec::len)), |&(menu, count)| {
        Some(menu?.list_area(target.unwrap_or(menu?.target), count?, pitch))
    });

    let Some(menu) = menu else { return Html::default() };
    let notch = menu.area.grown(-1.0).nearest(menu.target.centre());
    html! {
        <div
            class="action-menu"
            role="toolbar"
            aria-label={selection.to_text(&view.frame)}
            style={format!("--row-height:{pitch}px")}
        >
            if target == Some(menu.target) {
                <i class="action-menu-notch" style={format!("left:{:.0}px;top:{:.0}px", notch.x, notch.y)}></i>
            }
            <div class="action-menu-rows" style={area_style(menu.area)}>
                { list.buttons(on_intent) }
                if let Selection::Message(number) = selection {
                    <button class="action-button" onclick={Intent::ExplainMessage(number).on_click(on_intent)}>
                        { icon(Icon::Why) }
                        { strings.why }
                    </button>
                }
                { link_sliders(strings, &view.frame, selection, on_intent) }
            </div>
            { list.more("action-menu-more", more_area.map(area_style), on_intent) }
        </div>
    }
}

/// Whether the mouse is on the menu, or the last touch was.
#[hook]
fn use_is_pointed_at() -> bool {
    let is_pointed_at = use_state_eq(|| false);
    let setter = is_pointed_at.setter();
    use_effect_with((), move |()| {
        let listeners = ["pointermove", "pointerdown"].map(|name| {
            let setter = setter.clone();
            EventListener::new(&gloo::utils::document(), name, move |event| {
                let menu = event.target_dyn_into::<Element>().and_then(|target| target.closest(".action-menu").ok()?);
                setter.set(menu.is_some());
            })
        });
        move || drop(listeners)
    });
    *is_pointed_at
}

/// Returns the width and the height in pixels.
fn menu_size(menu: &OpenMenu, selection: Selection, pitch: f64) -> (f64, f64) {
    let widest = menu.primary.iter().map(|action| button_width(&action.label)).fold(0.0, f64::max);
    let width = widest.clamp(MIN_WIDTH_PX, MAX_WIDTH_PX);
    let height = (menu.primary.len() + usize::from(menu.has_more)) as f64 * pitch + PADDING_PX;
    match selection {
        Selection::Link(..) => (width.max(SLIDERS_WIDTH_PX), height + SLIDERS_HEIGHT_PX),
        Selection::Message(_) => (width, height + pitch),
        _ => (width, height),
    }
}

/// Estimates a button's width in pixels, including its icon and shortcut.
fn button_width(label: &str) -> f64 {
    70.0 + label.chars().map(|char| if char.is_ascii() { 7.0 } else { 13.0 }).sum::<f64>()
}

fn area_style(area: Area) -> String {
    format!("left:{:.0}px;top:{:.0}px;width:{:.0}px;height:{:.0}px", area.x, area.y, area.w, area.h)
}
