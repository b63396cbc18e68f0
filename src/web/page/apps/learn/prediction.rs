//! A prediction: its question, its choices and, once the figure has played the result, the feedback.

use worker_api::course::{Choice, Prediction};
use yew::{Callback, Html, html};

use super::strings::LearnStrings;
use super::{Course, rendered};
use crate::ui::widgets::icons::{Icon, icon};

/// An answer is the index of a choice.
pub(super) enum PredictionState {
    /// The callback takes the answer.
    Open(Callback<usize>),
    /// The figure is playing the result.
    Playing(usize),
    Marked(usize),
}

pub(super) fn prediction_view(course: &Course, id: &str, prediction: &Prediction, state: &PredictionState) -> Html {
    let words = course.words();
    let (answer, is_marked) = match state {
        PredictionState::Open(_) => (None, false),
        PredictionState::Playing(answer) => (Some(*answer), false),
        PredictionState::Marked(answer) => (Some(*answer), true),
    };
    let choice_view = |(index, choice): (usize, &Choice)| {
        let is_chosen = answer == Some(index);
        let letter = || html! { { char::from(b'A' + (index % 26) as u8).to_string() } };
        let (class, mark, note) = match (is_marked, choice.is_right) {
            (true, true) => ("choice correct", icon(Icon::Check), Some(words.what_happens)),
            (true, false) if is_chosen => ("choice incorrect", icon(Icon::Cross), Some(words.your_answer)),
            (false, _) if is_chosen => ("choice chosen", letter(), Some(words.your_answer)),
            _ => ("choice", letter(), None),
        };
        let onclick = match state {
            PredictionState::Open(on_answer) => Some(on_answer.reform(move |_| index)),
            PredictionState::Playing(..) | PredictionState::Marked(_) => None,
        };
        html! {
            <button {class} aria-pressed={is_chosen.to_string()} aria-disabled={answer.is_some().to_string()} {onclick}>
                <i aria-hidden="true">{ mark }</i><span>{ rendered(&choice.html) }</span>
                if let Some(note) = note { <small>{ note }</small> }
            </button>
        }
    };
    let chosen = answer.filter(|_| is_marked).and_then(|answer| prediction.choices.get(answer));
    let right = prediction.choices.iter().find(|choice| choice.is_right);
    html! {
        <div class="prediction" role="group" aria-labelledby={id.to_owned()}>
            <p class="eyebrow">{ words.predict }</p>
            <div class="prose" id={id.to_owned()}>{ rendered(&prediction.question_html) }</div>
            <div class="choices">{ for prediction.choices.iter().enumerate().map(choice_view) }</div>
            <div class="prose feedback" role="status">
                if let Some(chosen) = chosen {
                    <p><strong>{ if chosen.is_right { words.right } else { words.wrong } }</strong></p>
                    <div>{ rendered(&chosen.feedback_html) }</div>
                    if let Some(right) = right.filter(|_| !chosen.is_right) {
                        <div>{ rendered(&right.feedback_html) }</div>
                    }
                }
            </div>
        </div>
    }
}

/// The verdict and the right answer, for the figure that the reader has just watched.
pub(super) fn short_verdict(words: &LearnStrings, prediction: &Prediction, answer: usize) -> Html {
    let is_right = prediction.choices.get(answer).is_some_and(|choice| choice.is_right);
    let right = prediction.choices.iter().find(|choice| choice.is_right);
    html! {
        <>
            { icon(if is_right { Icon::Check } else { Icon::Cross }) }
            <strong>{ if is_right { words.right } else { words.wrong } }</strong>
            if let Some(right) = right { <small>{ words.what_happens }</small><span>{ rendered(&right.html) }</span> }
        </>
    }
}

/// Says that a figure is playing a result, and offers to skip to it.
pub(super) fn skip_notice(words: &LearnStrings, on_skip: &Callback<()>) -> Html {
    html! {
        <p class="replay-notice">
            { words.watch_result }
            <button class="button-plain" onclick={on_skip.reform(|_| ())}>{ words.skip }</button>
        </p>
    }
}
