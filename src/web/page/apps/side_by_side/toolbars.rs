//! The top bar and the playback controls of the side-by-side page.

use std::rc::Rc;

use ui_strings::Strings;
use web_sys::HtmlSelectElement;
use yew::{Callback, Event, Html, TargetCast, html};

use super::controller::Controller;
use super::strings::SideBySideStrings;
use super::url;
use crate::model::intent::Intent;
use crate::model::panel::Panel;
use crate::platform::fragment;
use crate::ui::panels::{playback_mode_selector, scale_selector};
use crate::ui::stage_view::Clock;
use crate::ui::widgets::icons::{Icon, icon};
use crate::ui::widgets::play_button::play_button;
use crate::ui::widgets::switch::switch;

pub fn top_bar(
    strings: &'static Strings,
    own_strings: &'static SideBySideStrings,
    controller: &Rc<Controller>,
    is_table: bool,
    on_switch: &Callback<bool>,
    on_intent: &Callback<Intent>,
) -> Html {
    let tab = |shows_table: bool, name: &'static str| {
        let pressed = if shows_table == is_table { "true" } else { "false" };
        html! { <button aria-pressed={pressed} onclick={on_switch.reform(move |_| shows_table)}>{ name }</button> }
    };
    let shows_details = controller.state().shows_details;

    html! {
        <header class="top-bar">
            <a class="logo" href={fragment::path()}>{ "Netsplit" }</a>
            <h1>{ own_strings.title }</h1>
            <div class="segmented-control" role="group" aria-label={own_strings.title}>
                { tab(false, own_strings.two_runs) }
                { tab(true, own_strings.cap_comparison) }
            </div>
            if !is_table { { example_select(own_strings, controller) } }
            <span class="spacer"></span>
            if !is_table && shows_details { { detail_buttons(strings, controller, on_intent) } }
            { switch(
                strings.details,
                format!("{} (D)", strings.details),
                shows_details,
                Intent::ToggleDetails.on_click(on_intent),
            ) }
            if !is_table {
                <button class="button-plain" aria-label={strings.share} onclick={Intent::Share.on_click(on_intent)}>
                    { icon(Icon::Share) }
                    <span>{ strings.share }</span>
                </button>
            }
            <button
                class="button-plain"
                lang={strings.other().language_tag}
                onclick={Intent::ToggleLanguage.on_click(on_intent)}
            >
                { strings.other_language }
            </button>
            <button
                class="button-plain"
                aria-label={strings.theme}
                title={strings.theme}
                onclick={Intent::ToggleTheme.on_click(on_intent)}
            >
                { icon(Icon::Theme) }
            </button>
        </header>
    }
}

/// The top bar's buttons that only Details shows.
fn detail_buttons(strings: &Strings, controller: &Rc<Controller>, on_intent: &Callback<Intent>) -> Html {
    let own_strings = SideBySideStrings::of(strings);
    let save = {
        let controller = controller.clone();
        Callback::from(move |_| controller.save())
    };

    html! {
        <>
            <button class="button-plain" aria-label={own_strings.save} title={own_strings.save} onclick={save}>
                { icon(Icon::Download) }
            </button>
            <button
                class="button-plain"
                aria-label={strings.present}
                onclick={Intent::TogglePresenting.on_click(on_intent)}
                title={format!("{} (P)", strings.present)}
            >
                { icon(Icon::Present) }
                <span>{ strings.present }</span>
            </button>
            <button
                class="button-plain"
                aria-label={strings.keys}
                title={strings.keys}
                onclick={Intent::TogglePanel(Panel::Shortcuts).on_click(on_intent)}
            >
                <kbd>{ "?" }</kbd>
            </button>
        </>
    }
}

/// The list of example comparisons, named by the titles of their scenarios.
fn example_select(own_strings: &'static SideBySideStrings, controller: &Rc<Controller>) -> Html {
    let catalog = controller.panes[0].state.catalog.clone().unwrap_or_default();
    let title = |name: &str| {
        let (system, name) = name.split_once('/')?;
        let system = catalog.iter().find(|card| card.name == system)?;
        let scenario = system.scenarios.iter().find(|card| card.name == name)?;
        Some(format!("{}: {}", system.title, scenario.title))
    };
    let option = |pair: String| {
        let titles =
            pair.split_once('~').and_then(|(left, right)| Some(format!("{} | {}", title(left)?, title(right)?)));
        html! { <option value={pair.clone()}>{ titles.unwrap_or(pair) }</option> }
    };
    let choose = Callback::from(|event: Event| {
        fragment::navigate_to_pair(&event.target_unchecked_into::<HtmlSelectElement>().value())
    });
    html! {
        <select class="run-until" aria-label={own_strings.examples} onchange={choose}>
            <option value="" disabled=true selected=true>{ own_strings.examples }</option>
            { for url::examples().into_iter().map(option) }
        </select>
    }
}

pub fn playback_controls(
    strings: &'static Strings,
    controller: &Controller,
    is_narrow: bool,
    on_intent: &Callback<Intent>,
) -> Html {
    let button = |symbol: Icon, label: &'static str, keys: &'static str, intent: Intent| {
        html! {
            <button
                class="icon-button"
                aria-label={label}
                title={format!("{label} ({keys})")}
                onclick={intent.clone().on_click(on_intent)}
            >
                { icon(symbol) }
            </button>
        }
    };
    let state = &controller.panes[0].state;
    html! {
        <div class="playback-controls" role="toolbar" aria-label={strings.timeline}>
            { button(Icon::Start, strings.to_start, "Home", Intent::SeekToStart) }
            { button(Icon::MarkBack, strings.previous_marker, "Alt ←", Intent::StepMark { forward: false }) }
            { button(Icon::Back, strings.previous_step, "←", Intent::StepBurst { forward: false }) }
            { play_button(state, on_intent) }
            { button(Icon::Forward, strings.next_step, "→", Intent::StepBurst { forward: true }) }
            { button(Icon::MarkForward, strings.next_marker, "Alt →", Intent::StepMark { forward: true }) }
            { button(Icon::End, strings.to_end, "End", Intent::SeekToEnd) }
            if !is_narrow {
                { playback_mode_selector(strings, state.speed, on_intent) }
                { scale_selector(strings, state.scale, on_intent) }
                <span class="spacer"></span>
                if state.is_presenting { { exit_button(strings, on_intent) } }
            }
            <Clock driver={controller.panes[0].driver.clone()} speed={state.speed} {strings} is_precise={!is_narrow} />
        </div>
    }
}

pub fn exit_button(strings: &'static Strings, on_intent: &Callback<Intent>) -> Html {
    html! {
        <button
            class="button-plain"
            aria-label={strings.exit_presentation}
            title={format!("{} (Esc)", strings.exit_presentation)}
            onclick={Intent::TogglePresenting.on_click(on_intent)}
        >
            { icon(Icon::Cross) }
        </button>
    }
}
