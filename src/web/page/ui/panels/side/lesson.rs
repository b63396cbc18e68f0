//! The card that frames a scenario: its description until the user dismisses it or changes the run, and its conclusion
//! at the end.

use ui_strings::{Strings, fill};
use worker_api::frame::Position;
use worker_api::{Lesson, View};
use yew::{Callback, Html, hook, html, use_state_eq};

use crate::model::intent::Intent;
use crate::model::panel::Panel;
use crate::model::shared_view::{SharedView, is_opening};
use crate::platform::fragment;
use crate::ui::widgets::glossary_text::GlossaryText;
use crate::ui::widgets::icons::{Icon, icon};

/// Returns the lesson if the playhead has reached the end of the unedited scenario.
pub fn finished_lesson(view: &View) -> Option<&Lesson> {
    view.run.lesson.as_ref().filter(|lesson| lesson.is_unchanged && view.frame.at.time >= lesson.end.time)
}

#[derive(Clone, Copy, PartialEq)]
enum Card {
    Description,
    Conclusion,
}

/// Returns the card to show, if any.
#[hook]
pub fn use_lesson_card(
    strings: &'static Strings,
    view: Option<SharedView>,
    on_intent: &Callback<Intent>,
) -> Option<Html> {
    // The cards that were dismissed, and their scenario. It is identified by its system and its end, because its
    // name is dropped when the run is edited.
    let dismissed = use_state_eq(<((String, Position), Vec<Card>)>::default);
    let view = view?;
    // Without a scenario in its URL, the page shows a cluster that has no beginning and no end.
    let lesson = view.run.lesson.as_ref().filter(|lesson| lesson.is_unchanged && fragment::current().is_some())?;
    // Neither card describes the workload that follows an opening.
    if is_opening(&view) && view.frame.at.time > lesson.end.time {
        return None;
    }
    let scenario = (view.run.system.clone(), lesson.end);
    let mut cards = if dismissed.0 == scenario { dismissed.1.clone() } else { Vec::new() };
    let card = if finished_lesson(&view).is_some() { Card::Conclusion } else { Card::Description };
    if cards.contains(&card) || card == Card::Description && lesson.description.is_empty() {
        return None;
    }
    cards.push(card);
    let dismiss = Callback::from(move |_| dismissed.set((scenario.clone(), cards.clone())));
    let (class, content) = match card {
        Card::Description => {
            ("lesson-card", html! { <p><GlossaryText text={lesson.description.to_string()} is_focusable=false /></p> })
        }
        Card::Conclusion => ("lesson-card conclusion", conclusion(strings, &view, lesson, on_intent)),
    };
    Some(html! {
        <div {class} role="note">
            <div>{ content }</div>
            <button class="button-plain" aria-label={strings.dismiss} onclick={dismiss}>{ icon(Icon::Cross) }</button>
        </div>
    })
}

fn conclusion(strings: &Strings, view: &View, lesson: &Lesson, on_intent: &Callback<Intent>) -> Html {
    let open = |name: &str| Intent::OpenScenario { system: view.run.system.clone(), name: name.to_owned() };
    let text = if lesson.conclusion.is_empty() { strings.scenario_over } else { lesson.conclusion.as_str() };
    let (next_label, next) = match &lesson.next {
        Some((name, title)) => (fill(strings.next_scenario, &[title]), open(name)),
        None => (strings.more_scenarios.to_owned(), Intent::TogglePanel(Panel::Menu)),
    };
    html! {
        <>
            <p>
                <b>{ strings.conclusion }{ strings.colon }</b>
                <GlossaryText text={text.to_owned()} is_focusable=false />
            </p>
            <div class="lesson-actions">
                <button class="button-primary" title={next_label.clone()} onclick={next.on_click(on_intent)}>
                    <span>{ next_label }</span>
                    { icon(Icon::Forward) }
                </button>
                <button class="button-outlined" onclick={open(&view.run.scenario).on_click(on_intent)}>
                    { strings.watch_again }
                </button>
            </div>
        </>
    }
}
