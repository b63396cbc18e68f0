//! The step or the result of a fault's story, in the caption's place.

use ui_strings::{Strings, string_table};
use worker_api::View;
use worker_api::controls::Procedure;
use worker_api::story::StoryStep;
use yew::{Callback, Html, html};

use crate::model::intent::Intent;
use crate::ui::widgets::glossary_text::GlossaryText;
use crate::ui::widgets::icons::{Icon, icon};

string_table! {
    struct StoryStrings {
        name: "What the fault leads to", "故障的后果";
        back: "Back", "上一步";
        next: "Next", "下一步";
        result: "Result", "结果";
        try_differently: "Try differently", "换个做法";
    }
}

/// Returns `None` unless a story is being told. A sentence that is no longer true leaves its place empty.
pub fn story_caption(strings: &Strings, view: &View, on_intent: &Callback<Intent>) -> Option<Html> {
    let (own, story, here) = (StoryStrings::of(strings), view.story.as_ref()?, view.frame.at);
    let latest = story.latest(here);
    let shown = latest.filter(|step| step.is_true_at(here));
    let is_result = latest.is_some() && latest == story.result.as_ref();
    let number = story.steps.iter().filter(|step| step.at <= here).count();
    let counter = if is_result { own.result.to_owned() } else { format!("{number}/{}", story.steps.len()) };

    let previous = story.sentences().rfind(|step| step.at < shown.map_or(here, |shown| shown.at));
    let button = |label: &'static str, symbol, target: Option<&StoryStep>| {
        let onclick = target.map(|step| Intent::Seek(step.at).on_click(on_intent));
        html! {
            <button
                class="button-plain"
                aria-label={label}
                title={label}
                aria-disabled={target.is_none().to_string()}
                {onclick}
            >
                { icon(symbol) }
            </button>
        }
    };
    let try_differently = Intent::Perform(Procedure::TryDifferently).on_click(on_intent);

    Some(html! {
        <div class="stage-caption story" role="group" aria-label={own.name}>
            { button(own.back, Icon::Back, previous) }
            <p aria-live="polite">
                if let Some(step) = shown {
                    <b>{ counter }</b>{ " " }<GlossaryText text={step.text.to_string()} is_focusable=false />
                } else {
                    <span aria-hidden="true">{ "…" }</span>
                }
            </p>
            if is_result {
                <button class="button-outlined" onclick={try_differently}>{ own.try_differently }</button>
            }
            { button(own.next, Icon::Forward, story.next(here)) }
        </div>
    })
}
