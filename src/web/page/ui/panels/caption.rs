//! The caption below the stage: the latest event that matters.

use worker_api::SentenceKind;
use yew::{Html, Properties, classes, component, html, use_mut_ref};

use crate::model::caption::HeldCaption;
use crate::model::shared_view::SharedView;
use crate::platform::animation::performance_now;
use crate::ui::widgets::glossary_text::GlossaryText;

#[derive(Properties, PartialEq)]
pub struct CaptionProps {
    pub view: SharedView,
    pub is_playing: bool,
}

#[component]
pub fn Caption(CaptionProps { view, is_playing }: &CaptionProps) -> Html {
    let held = use_mut_ref(HeldCaption::default);
    let mut held = held.borrow_mut();
    let Some(sentence) = held.update(view, *is_playing, performance_now()) else { return Html::default() };
    let kind = match sentence.kind {
        SentenceKind::Caption => Some("scripted"),
        SentenceKind::Violation => Some("violated"),
        SentenceKind::Note | SentenceKind::Command => None,
    };
    html! {
        <p class={classes!("stage-caption", kind)}>
            <span><GlossaryText text={sentence.text.to_string()} is_focusable=false /></span>
        </p>
    }
}
