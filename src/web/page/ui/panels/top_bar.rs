//! The top bar: the run's title, the Details switch, and the ways to other runs. `overlay::more` has the other commands.

use ui_strings::Strings;
use worker_api::{NEW_CLUSTER, RunInfo};
use yew::{Callback, Html, html};

use crate::model::intent::Intent;
use crate::model::panel::Panel;
use crate::model::state::AppState;
use crate::model::tour::TourStep;
use crate::platform::fragment;
use crate::ui::widgets::icons::{Icon, icon};
use crate::ui::widgets::learn_link::learn_link;
use crate::ui::widgets::switch::switch;

/// `live_indicator` replaces the title.
pub fn top_bar(state: &AppState, is_narrow: bool, live_indicator: Option<Html>, on_intent: &Callback<Intent>) -> Html {
    let strings = state.strings;
    let open = |panel: Panel| Intent::TogglePanel(panel).on_click(on_intent);
    let run = state.view.as_ref().map(|view| &view.run);
    let title = live_indicator.unwrap_or_else(|| {
        html! {
            if let Some(run) = run {
                <h2 class="title">
                    <button
                        class="button-plain"
                        title={strings.about}
                        aria-description={strings.about}
                        onclick={open(Panel::About)}
                    >
                        { run_title(strings, run) }
                    </button>
                </h2>
            }
        }
    });
    let details = switch(
        strings.details,
        format!("{} (D)", strings.details),
        state.shows_details,
        Intent::ToggleDetails.on_click(on_intent),
    );
    let share = Intent::Share.on_click(on_intent);
    let more = html! {
        <button
            class="button-plain"
            aria-label={strings.menu}
            title={strings.menu}
            aria-haspopup="dialog"
            onclick={open(Panel::More)}
        >
            { icon(Icon::Dots) }
        </button>
    };
    if is_narrow {
        return html! {
            <header class="top-bar">
                <button class="button-plain" aria-label={strings.scenarios} onclick={open(Panel::Menu)}>
                    { icon(Icon::Menu) }
                </button>
                <h1 class="visually-hidden">{ "Netsplit" }</h1>
                { title }
                <span class="spacer"></span>
                { details }
                <button class="button-plain" aria-label={strings.share} onclick={share}>{ icon(Icon::Share) }</button>
                { more }
            </header>
        };
    }
    // The first visit's title already names its system.
    let system = run.filter(|_| state.shows_details || state.tour == TourStep::Inactive).map(|run| run.title.as_str());
    html! {
        <header class="top-bar">
            <h1 class="logo">{ logo() }{ "Netsplit" }</h1>
            <button class="button-plain" onclick={open(Panel::Menu)}>{ icon(Icon::Menu) }{ strings.scenarios }</button>
            { learn_link(strings, "button-plain") }
            <span class="divider"></span>
            { title }<span class="muted system">{ system }</span>
            <span class="spacer"></span>
            if let Some(run) = run.filter(|_| state.shows_details) {
                <span class="seed"><span class="muted">{ strings.seed }</span>{ run.seed }</span>
                <span class="divider"></span>
            }
            { details }
            <button class="button-plain" onclick={share}>{ icon(Icon::Share) }{ strings.share }</button>
            { more }
        </header>
    }
}

fn run_title(strings: &Strings, run: &RunInfo) -> String {
    match run.caption.as_str() {
        "" if run.scenario == NEW_CLUSTER => strings.new_cluster,
        "" => strings.untitled,
        caption => caption,
    }
    .to_owned()
}

/// Returns the URL of the CAP comparison.
pub fn cap_url() -> String {
    fragment::path() + "#both=partition"
}

pub fn logo() -> Html {
    html! {
        <svg
            width="20"
            height="20"
            viewBox="0 0 20 20"
            fill="none"
            stroke="currentColor"
            stroke-width="1.8"
            stroke-linecap="round"
            aria-hidden="true"
        >
            <circle cx="3.9" cy="10" r="2.5" />
            <circle cx="16.1" cy="10" r="2.5" />
            <path d="M6.6 10h2.1M11.3 10h2.1M8.7 6.9v6.2M11.3 6.9v6.2" />
        </svg>
    }
}
