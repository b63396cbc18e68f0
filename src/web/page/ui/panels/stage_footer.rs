//! The area below the stage. Its size is fixed, so nothing in it covers or resizes the canvas.
//!
//! At the default level it has the caption, the tools and one card. With Details the side panel has the caption and the
//! cards, and the legend takes their place.

use std::rc::Rc;

use ui_strings::{fill, string_table};
use yew::{Callback, Html, html};

use super::caption::Caption;
use super::experiments::experiment_offer;
use super::hint::hint_pill;
use super::side::{selection_card, why_panel};
use super::story::story_caption;
use super::tracks::branch_letter;
use crate::model::intent::Intent;
use crate::model::shared_view::SharedView;
use crate::model::state::AppState;
use crate::runtime::driver::Driver;
use crate::ui::stage_view::{Legend, Toolbar};
use crate::ui::widgets::icons::{Icon, icon};
use crate::ui::widgets::play_button::PlayStrings;

string_table! {
    struct FooterStrings {
        name: "Caption and tools", "说明与工具";
        branch(1): "Branch {}", "分支 {}";
    }
}

/// `lesson` is the scenario's card, which an answer or a selection replaces.
pub fn stage_footer(
    driver: &Rc<Driver>,
    state: &AppState,
    lesson: Option<Html>,
    is_narrow: bool,
    on_intent: &Callback<Intent>,
) -> Html {
    let AppState { strings, tool, has_previous_run, shows_details, is_playing, .. } = *state;
    let content = |view: &SharedView| {
        let card = || match (&state.why, state.selection) {
            (Some(why), _) => Some(html! {
                <>
                    { why_panel(strings, why, view, state.selection, on_intent) }
                    if !is_narrow { { continue_button(state, on_intent) } }
                </>
            }),
            (None, Some(selection)) => Some(selection_card(
                strings,
                view,
                selection,
                driver.operation_trace().as_deref(),
                is_narrow,
                on_intent,
            )),
            (None, None) => lesson,
        };
        let hint = state.hint();
        let has_room_for_offer = !shows_details && hint.is_none() && state.selection.is_none();
        html! {
            <>
                if !shows_details {
                    { story_caption(strings, view, on_intent).unwrap_or_else(|| html! {
                        <Caption view={view.clone()} {is_playing} />
                    }) }
                }
                if let Some(hint) = hint { { hint_pill(strings, &view.frame, hint, on_intent) } }
                if has_room_for_offer { { experiment_offer(strings, &view.controls.experiments, on_intent) } }
                if let Some(card) = (!shows_details).then(card).flatten() {
                    <div class="stage-card" tabindex="0" role="group" aria-label={strings.details}>{ card }</div>
                }
                <Toolbar
                    {strings}
                    view={view.clone()}
                    {tool}
                    {has_previous_run}
                    {hint}
                    shows_all={shows_details}
                    {is_narrow}
                    on_intent={on_intent.clone()}
                >
                    if !shows_details || is_narrow { { branch_switcher(state, view, on_intent) } }
                </Toolbar>
                if shows_details && !is_narrow && hint.is_none() {
                    <Legend view={view.clone()} {is_playing} {strings} />
                }
            </>
        }
    };
    html! {
        <section class="stage-footer" aria-label={FooterStrings::of(strings).name}>
            { state.view.as_ref().map(content) }
        </section>
    }
}

/// Closes an answer and plays on. It stands in for the playback controls, whose space the answer takes.
fn continue_button(state: &AppState, on_intent: &Callback<Intent>) -> Html {
    let is_playing = state.is_playing;
    let on_intent = on_intent.clone();
    let on_click = move |_| {
        on_intent.emit(Intent::CloseWhy);
        if !is_playing {
            on_intent.emit(Intent::PlayPause);
        }
    };
    html! {
        <button class="button-primary" onclick={on_click}>
            { icon(Icon::Play) }
            { PlayStrings::of(state.strings).continue_playing }
        </button>
    }
}

/// Shows the current branch if there are several. A click switches to the next one.
fn branch_switcher(state: &AppState, view: &SharedView, on_intent: &Callback<Intent>) -> Html {
    let (strings, branches) = (state.strings, &view.timeline.branches);
    if branches.len() < 2 {
        return Html::default();
    }
    let index = branches.iter().position(|branch| branch.id == view.timeline.branch).unwrap_or(0);
    let next = Intent::SwitchBranch(branches[(index + 1) % branches.len()].id);
    let description = fill(strings.next_branch, &[&branch_letter(index)]);
    html! {
        <button aria-label={description.clone()} title={description} onclick={next.on_click(on_intent)}>
            { icon(Icon::Branch) }<span>{ fill(FooterStrings::of(strings).branch, &[&branch_letter(index)]) }</span>
        </button>
    }
}
