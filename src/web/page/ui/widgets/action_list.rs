//! The parts that all menus of actions share: the primary buttons, "More" with its list, and a link's sliders.

use std::cell::RefCell;
use std::rc::Rc;

use stage::links::link_between;
use stage::selection::{Selection, node_name};
use ui_strings::Strings;
use web_sys::HtmlElement;
use worker_api::frame::{Frame, NodeAction};
use yew::{Callback, Html, NodeRef, UseStateSetter, hook, html, use_mut_ref, use_node_ref, use_state_eq};

use super::action_button::action_button;
use super::icons::{Icon, icon};
use super::stepped_slider::{latency_slider, loss_slider};
use crate::model::intent::Intent;
use crate::model::open_menu::{MenuStrings, OpenMenu};
use crate::platform::hooks::focused_element;

pub struct ActionList {
    pub menu: OpenMenu,
    kept: Rc<RefCell<OpenMenu>>,
    strings: &'static Strings,
    more_button: NodeRef,
    set_shows_more: UseStateSetter<bool>,
}

/// Keeps the entries in place for the life of the component, which [`keyed_menu`] ties to its selection.
#[hook]
pub fn use_action_list(
    strings: &'static Strings,
    selection: Selection,
    actions: &[NodeAction],
    max_primary: usize,
) -> ActionList {
    let shows_more = use_state_eq(|| false);
    let more_button = use_node_ref();
    let kept = use_mut_ref(|| OpenMenu::new(actions, max_primary));

    let mut menu = kept.borrow_mut();
    if menu.is_empty() {
        *menu = OpenMenu::new(actions, max_primary);
    }
    // A zone that is down gains actions when it restarts.
    menu.has_more |= matches!(selection, Selection::Zone(_)) && !actions.is_empty();
    menu.update(actions, *shows_more, strings);
    ActionList { menu: menu.clone(), kept: kept.clone(), strings, more_button, set_shows_more: shows_more.setter() }
}

/// Makes `menu` open again for another selection or language.
pub fn keyed_menu(strings: &Strings, selection: Selection, menu: Html) -> Html {
    let key = format!("{selection:?} {}", strings.language_tag);
    // A key only takes effect in a list.
    html! { <>{ for std::iter::once(html! { <key={key}>{ menu }</> }) }</> }
}

impl ActionList {
    /// Renders the primary actions and "More".
    pub fn buttons(&self, on_intent: &Callback<Intent>) -> Html {
        let is_open = self.menu.more.is_some();
        let set_shows_more = self.set_shows_more.clone();
        let kept = self.kept.clone();
        let on_press = on_intent.reform(move |intent| {
            if let Intent::RunCommand(command) = &intent {
                kept.borrow_mut().pressed.clone_from(command);
            }
            intent
        });

        html! {
            <>
                { buttons(&self.menu.primary, &on_press) }
                if self.menu.has_more {
                    <button
                        class="action-button"
                        ref={self.more_button.clone()}
                        aria-expanded={is_open.to_string()}
                        onclick={move |_| set_shows_more.set(!is_open)}
                    >
                        { icon(Icon::Dots) }<span>{ self.strings.more }</span>
                    </button>
                }
            </>
        }
    }

    /// Renders the list under "More" if it is open. A choice closes it, and returns the keyboard's focus to "More".
    pub fn more(&self, class: &'static str, style: Option<String>, on_intent: &Callback<Intent>) -> Html {
        let Some(entries) = &self.menu.more else { return Html::default() };

        let set_shows_more = self.set_shows_more.clone();
        let more_button = self.more_button.clone();
        let on_choice = on_intent.reform(move |intent| {
            if matches!(intent, Intent::RunCommand(_)) {
                set_shows_more.set(false);
                if let Some(button) = focused_element().and(more_button.cast::<HtmlElement>()) {
                    let _ = button.focus();
                }
            }
            intent
        });

        html! {
            <div {class} {style} role="group" aria-label={self.strings.more}>
                { buttons(entries, &on_choice) }
                if entries.is_empty() { <p class="muted">{ MenuStrings::of(self.strings).no_other_actions }</p> }
            </div>
        }
    }
}

fn buttons(actions: &[NodeAction], on_intent: &Callback<Intent>) -> Html {
    html! { <>{ for actions.iter().enumerate().map(|(index, action)| action_button(index, action, on_intent)) }</> }
}

/// The latency and loss of a selected link. A slider shows the worse direction, and sets both.
pub fn link_sliders(strings: &Strings, frame: &Frame, selection: Selection, on_intent: &Callback<Intent>) -> Html {
    let Selection::Link(a, b) = selection else { return Html::default() };
    let link = link_between(frame, a, b);
    let latency = link.a_to_b.extra_delay.max(link.b_to_a.extra_delay);
    let loss = link.a_to_b.loss_percent.max(link.b_to_a.loss_percent);

    let set = |verb: &str, unit: &'static str| {
        let start = format!("{verb} {} {}", node_name(frame, a), node_name(frame, b));
        on_intent.reform(move |value: u64| Intent::RunCommand(format!("{start} {value}{unit}")))
    };
    html! {
        <div class="link-sliders">
            { latency_slider(strings, latency, set("slow", "ms")) }
            { loss_slider(strings, loss, set("lose", "%")) }
        </div>
    }
}
