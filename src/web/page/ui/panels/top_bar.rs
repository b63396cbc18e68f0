//! The top bar: the run's title and seed, and the actions that apply to the whole run.

use stage::gesture::Tool;
use ui_strings::{Strings, fill};
use yew::{Callback, Html, html};

use super::tracks::branch_letter;
use crate::model::intent::Intent;
use crate::model::panel::Panel;
use crate::model::shared_view::SharedView;
use crate::platform::fragment;
use crate::ui::widgets::icons::icon;
use crate::ui::widgets::learn_link::{learn_link, learn_offer};

/// `live_indicator` replaces the title.
pub fn top_bar(
    strings: &'static Strings,
    view: Option<&SharedView>,
    tool: Tool,
    is_narrow: bool,
    is_first_visit: bool,
    live_indicator: Option<Html>,
    on_intent: &Callback<Intent>,
) -> Html {
    let open = |panel: Panel| Intent::TogglePanel(panel.clone()).on_click(on_intent);
    let run = view.as_ref().map(|view| &view.run);
    let titles = run.map(|run| [run.caption.as_str(), &run.scenario, strings.untitled]);
    let caption = titles.and_then(|titles| titles.into_iter().find(|title| !title.is_empty()).map(str::to_owned));
    let system = run.map(|run| run.title.as_str());
    let share = Intent::Share.on_click(on_intent);
    let title = live_indicator.unwrap_or_else(|| html! {
        <h2 class="title"><button class="button-plain" title={strings.about} aria-description={strings.about} onclick={open(Panel::About)}>{ caption }</button></h2>
    });
    if is_narrow {
        return html! {
            <header class="top-bar">
                <button class="button-plain" aria-label={strings.menu} onclick={open(Panel::Menu)}>{ icon("menu") }</button>
                <h1 class="visually-hidden">{ "Netsplit" }</h1>{ title }
                <span class="spacer"></span>
                if is_first_visit { { learn_offer(strings, true) } }
                { branch_switcher(strings, view, on_intent) }
                { cut_tool_toggle(strings, tool, on_intent) }
                <button class="button-plain" aria-label={strings.share} onclick={share}>{ icon("share") }</button>
            </header>
        };
    }
    html! {
        <header class="top-bar">
            <h1 class="logo">{ logo() }{ "Netsplit" }</h1>
            <button class="button-plain" onclick={open(Panel::Menu)}>{ icon("menu") }{ strings.scenarios }</button>
            { if is_first_visit { learn_offer(strings, false) } else { learn_link(strings, "button-plain") } }
            <a class="button-plain" href={cap_url()} title={strings.cap_comparison}>{ icon("cap") }{ "CAP" }</a>
            <span class="divider"></span>
            { title }<span class="muted system">{ system }</span>
            <span class="spacer"></span>
            if let Some(run) = run {
                <span class="seed"><span class="muted">{ strings.seed }</span>{ run.seed }</span>
                <span class="divider"></span>
            }
            <button class="button-plain" onclick={open(Panel::Settings)}>{ icon("sliders") }{ strings.options }</button>
            <button class="button-plain" title={crate::ui::assess::AssessStrings::of(strings).title} onclick={open(Panel::Assess)}>{ icon("check") }{ crate::ui::assess::AssessStrings::of(strings).assess }</button>
            <button class="button-plain" onclick={share}>{ icon("share") }{ strings.share }</button>
            <button class="button-plain share-more" aria-label={strings.embed_or_export} title={strings.embed_or_export} aria-haspopup="dialog" onclick={Intent::EmbedOrExport.on_click(on_intent)}>{ icon("forward") }</button>
            <button class="button-plain" onclick={Intent::TogglePresenting.on_click(on_intent)} title={format!("{} (P)", strings.present)}>{ icon("present") }{ strings.present }<kbd aria-hidden="true">{ "P" }</kbd></button>
            <button class="button-plain" lang={strings.other().language_tag} onclick={Intent::ToggleLanguage.on_click(on_intent)}>{ strings.other_language }</button>
            <button class="button-plain" aria-label={strings.theme} title={strings.theme} onclick={Intent::ToggleTheme.on_click(on_intent)}>{ icon("theme") }</button>
            <button class="button-plain" aria-label={strings.keys} title={strings.keys} onclick={open(Panel::Shortcuts)}><kbd>{ "?" }</kbd></button>
        </header>
    }
}

/// Returns the URL of the CAP comparison.
pub fn cap_url() -> String {
    fragment::path() + "#both=partition"
}

/// Toggles the cut tool. A phone's stage has no space for the tool palette.
fn cut_tool_toggle(strings: &'static Strings, tool: Tool, on_intent: &Callback<Intent>) -> Html {
    let (pressed, other) = match tool {
        Tool::Cut => ("true", Tool::Select),
        Tool::Select => ("false", Tool::Cut),
    };
    html! { <button class="button-plain" aria-pressed={pressed} aria-label={strings.tool_cut} onclick={Intent::SetTool(other).on_click(on_intent)}>{ icon("knife") }</button> }
}

/// Shows the current branch if there are several. A tap switches to the next one.
fn branch_switcher(strings: &'static Strings, view: Option<&SharedView>, on_intent: &Callback<Intent>) -> Html {
    let Some(timeline) = view.map(|view| &view.timeline).filter(|timeline| timeline.branches.len() > 1) else {
        return Html::default();
    };
    let index = timeline.branches.iter().position(|branch| branch.id == timeline.branch).unwrap_or(0);
    let next = timeline.branches[(index + 1) % timeline.branches.len()].id;
    let label = fill(strings.next_branch, &[&branch_letter(index)]);
    html! { <button class="branch-chip" aria-label={label} onclick={Intent::SwitchBranch(next).on_click(on_intent)}>{ branch_letter(index) }</button> }
}

pub fn logo() -> Html {
    html! {
        <svg width="20" height="20" viewBox="0 0 20 20" fill="none" stroke="currentColor" stroke-width="1.8" stroke-linecap="round" aria-hidden="true">
            <circle cx="3.9" cy="10" r="2.5" /><circle cx="16.1" cy="10" r="2.5" /><path d="M6.6 10h2.1M11.3 10h2.1M8.7 6.9v6.2M11.3 6.9v6.2" />
        </svg>
    }
}
