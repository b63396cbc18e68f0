//! A figure's buttons: playback, the author's controls, and the actions of the selection.

use std::rc::Rc;

use figure_spec::spec::{ExtraView, ScriptButton, SettingSwitch};
use figure_spec::strings::FigureStrings;
use stage::placement::menu::selected_area;
use stage::selection::Selection;
use ui_strings::{Strings, fill};
use web_sys::{Element, HtmlInputElement, SubmitEvent};
use worker_api::RunInfo;
use worker_api::frame::NodeAction;
use yew::{Callback, Event, Html, Properties, TargetCast, component, html, use_memo, use_node_ref};

use super::FigureProps;
use super::controller::{Controller, Progress};
use crate::model::intent::Intent;
use crate::model::state::AppState;
use crate::platform::fragment;
use crate::runtime::driver::Driver;
use crate::ui::widgets::action_list::use_action_list;
use crate::ui::widgets::glossary_text::with_code;
use crate::ui::widgets::icons::{Icon, icon};
use crate::ui::widgets::play_button::PlayStrings;

/// With more actions than this, the less common ones are behind "More".
const MAX_VISIBLE_ACTIONS: usize = 5;

pub struct Controls<'a> {
    pub props: &'a FigureProps,
    pub controller: &'a Controller,
    pub state: &'a AppState,
    pub progress: &'a Progress,
    pub on_intent: &'a Callback<Intent>,
}

impl Controls<'_> {
    pub fn render(&self) -> Html {
        let Controls { props, controller, state, progress, on_intent } = *self;
        let (strings, own, spec) = (props.strings, FigureStrings::of(props.strings), &props.spec);
        let is_off = props.is_locked || state.view.is_none() || progress.error.is_some();
        // `aria-disabled` lets a button keep the focus when it stops applying.
        let button = |symbol: Icon, label: &'static str, intent: Intent, is_disabled: bool| {
            html! {
                <button
                    class="figure-button"
                    aria-label={label}
                    title={label}
                    aria-disabled={(is_off || is_disabled).then_some("true")}
                    onclick={intent.on_click(on_intent)}
                >
                    { icon(symbol) }
                    <span>{ label }</span>
                </button>
            }
        };
        let offers_continue = state.stop_reason.is_some() && !progress.is_at_end;
        let (symbol, label) = match (state.is_playing, progress.is_at_end) {
            (true, _) => (Icon::Pause, strings.pause),
            (false, true) if progress.end > Some(progress.start) => (Icon::Loop, own.replay),
            (false, _) if offers_continue => (Icon::Play, PlayStrings::of(strings).continue_playing),
            (false, _) => (Icon::Play, strings.play),
        };
        let script_button = |button: &ScriptButton| {
            let refusal = controller.refusal(&button.lines);
            html! {
                <button
                    class="figure-button custom"
                    aria-disabled={(is_off || refusal.is_some()).then_some("true")}
                    title={refusal.unwrap_or_else(|| button.lines.clone())}
                    onclick={Intent::RunCommand(button.lines.clone()).on_click(on_intent)}
                >
                    { &button.label }
                </button>
            }
        };
        html! {
            <div class="figure-controls">
                <button
                    class="figure-play"
                    aria-label={label}
                    title={label}
                    aria-disabled={is_off.then_some("true")}
                    onclick={Intent::PlayPause.on_click(on_intent)}
                >
                    { icon(symbol) }
                    if offers_continue { <b>{ label }</b> }
                </button>
                { button(Icon::End, own.step, Intent::PlayBurst, progress.is_at_end) }
                if !props.is_challenge {
                    { button(Icon::Start, own.reset, Intent::ResetScene, false) }
                    if spec.allowed.as_ref().is_none_or(|allowed| !allowed.is_empty()) || !spec.buttons.is_empty() {
                        { button(Icon::Undo, strings.undo, Intent::Undo, progress.moves == 0) }
                    }
                }
                <div class="figure-custom">
                    { for spec.buttons.iter().map(script_button) }
                    if let (Some(switch), Some(view)) = (&spec.switch, &state.view) {
                        { setting_switch(strings, switch, &view.run, on_intent) }
                    }
                    if spec.shows(ExtraView::Command) { <CommandField {strings} on_intent={on_intent.clone()} /> }
                </div>
                if !props.is_challenge && !is_off { { full_page_link(own, &controller.driver) } }
            </div>
        }
    }
}

/// The address changes on every frame, so it is computed only when the link is about to be used.
fn full_page_link(own: &FigureStrings, driver: &Rc<Driver>) -> Html {
    let driver = driver.clone();
    let update = Callback::from(move |event: Event| {
        if let Ok(Some(link)) = event.target_unchecked_into::<Element>().closest("a") {
            let _ = link.set_attribute(
                "href",
                &format!("./{}#{}", fragment::WITHOUT_DETAILS, fragment::of_run(&driver.script(), driver.position())),
            );
        }
    });
    html! {
        <a
            class="figure-button open"
            href="./"
            target="_blank"
            rel="noopener"
            aria-label={own.open_full_page}
            title={own.open_full_page}
            onpointerdown={update.reform(Event::from)}
            onfocus={update.reform(Event::from)}
            onclick={update.reform(Event::from)}
        >
            <span>{ "Netsplit" }</span>
            <svg class="icon" width="16" height="16" viewBox="0 0 16 16" aria-hidden="true">
                <path d="M9 3h4v4M13 3 7.5 8.5M11.5 9.5V13H3V4.5h3.5" />
            </svg>
        </a>
    }
}

/// One value of a switch.
struct Choice {
    label: String,
    line: String,
    is_current: bool,
}

/// Returns the title and the values of an option or seeded bug, or `None` if the run has neither of that name.
fn choices(own: &FigureStrings, switch: &SettingSwitch, run: &RunInfo) -> Option<(String, Vec<Choice>)> {
    let name = &switch.name;
    if let Some(bug) = run.bugs.iter().find(|bug| bug.name == *name) {
        let choice = |(is_enabled, word): (bool, &str)| Choice {
            label: own.off_on[usize::from(is_enabled)].to_owned(),
            line: format!("flaw {name} {word}"),
            is_current: bug.is_enabled == is_enabled,
        };
        return Some((bug.title.to_string(), [(false, "off"), (true, "on")].map(choice).into()));
    }
    let option = run.options.iter().find(|option| option.name == *name)?;
    let mut values: Vec<&String> = switch.values.iter().collect();
    if values.is_empty() {
        values.extend(option.choices.iter().map(|(value, _)| value));
    }
    if !values.contains(&&option.value) {
        values.insert(0, &option.value);
    }
    let choice = |value: &String| Choice {
        label: option
            .choices
            .iter()
            .find(|(other, _)| other == value)
            .map_or(value.clone(), |(_, label)| label.to_string()),
        line: format!("option {name} {value}"),
        is_current: *value == option.value,
    };
    Some((option.title.to_string(), values.into_iter().map(choice).collect()))
}

fn setting_switch(strings: &Strings, switch: &SettingSwitch, run: &RunInfo, on_intent: &Callback<Intent>) -> Html {
    let own = FigureStrings::of(strings);
    let Some((title, choices)) = choices(own, switch, run) else {
        return html! { <p role="alert">{ with_code(&fill(own.unknown_setting, &[&switch.name])) }</p> };
    };
    let button = |Choice { label, line, is_current }| {
        html! {
            <button
                aria-pressed={if is_current { "true" } else { "false" }}
                onclick={Intent::ChangeSetting(line).on_click(on_intent)}
            >
                { label }
            </button>
        }
    };
    html! {
        <div class="figure-switch" role="group" aria-label={title.clone()}>
            <span aria-hidden="true">{ title }</span><div>{ for choices.into_iter().map(button) }</div>
        </div>
    }
}

#[derive(Properties, PartialEq)]
struct CommandFieldProps {
    strings: &'static Strings,
    on_intent: Callback<Intent>,
}

#[component]
fn CommandField(CommandFieldProps { strings, on_intent }: &CommandFieldProps) -> Html {
    let field = use_node_ref();
    let on_submit = {
        let (field, on_intent) = (field.clone(), on_intent.clone());
        Callback::from(move |event: SubmitEvent| {
            event.prevent_default();
            if let Some(field) = field.cast::<HtmlInputElement>().filter(|field| !field.value().trim().is_empty()) {
                on_intent.emit(Intent::RunCommand(field.value().trim().to_owned()));
                // The line stays, selected, so that it can be corrected or typed over.
                field.select();
            }
        })
    };
    html! {
        <form class="figure-command" onsubmit={on_submit}>
            <input
                ref={field}
                aria-label={strings.command}
                placeholder={strings.command_hint}
                autocapitalize="off"
                autocomplete="off"
                spellcheck="false"
            />
            <button class="figure-button custom" type="submit">{ strings.send }</button>
        </form>
    }
}

#[derive(Properties, PartialEq)]
pub struct ActionRowProps {
    pub strings: &'static Strings,
    pub selection: Selection,
    /// The name of the selection.
    pub name: String,
    pub driver: Rc<Driver>,
    pub actions: Vec<NodeAction>,
    pub on_intent: Callback<Intent>,
}

#[component]
pub fn ActionRow(ActionRowProps { strings, selection, name, driver, actions, on_intent }: &ActionRowProps) -> Html {
    let own = FigureStrings::of(strings);
    let all_fit = actions.len() <= MAX_VISIBLE_ACTIONS;
    let actions: Vec<_> = actions
        .iter()
        .map(|action| NodeAction { is_primary: action.is_primary || all_fit, ..action.clone() })
        .collect();
    let list = use_action_list(strings, *selection, &actions, MAX_VISIBLE_ACTIONS - usize::from(!all_fit));
    let style = use_memo(list.menu.more.is_some(), |_| list_style(driver, *selection));

    html! {
        <div class="figure-actions" role="group" aria-label={format!("{}{}{name}", own.actions, strings.colon)}>
            if list.menu.is_empty() { <p class="muted">{ own.no_actions }</p> }
            { list.buttons(on_intent) }
            { list.more("figure-more", (*style).clone(), on_intent) }
        </div>
    }
}

/// Puts the list under "More" below or above the selection, wherever the stage has more space.
fn list_style(driver: &Driver, selection: Selection) -> Option<String> {
    let layout = driver.layout()?;
    let target = selected_area(&layout, &driver.view()?.frame, selection)?;

    let below = layout.height - target.y - target.h;
    let (lift, space) = if below >= target.y { (0.0, below) } else { (layout.height - target.y, target.y) };
    Some(format!("margin-bottom:{lift:.0}px;--free-height:{space:.0}px"))
}
