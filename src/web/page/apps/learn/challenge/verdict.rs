//! The verdict on a checked attempt, and the link to a solution.

use ui_strings::{Strings, fill};
use wasm_bindgen_futures::spawn_local;
use web_sys::{FocusEvent, HtmlInputElement};
use worker_api::course::{Attempt, ChallengeView, GoalCondition, Trial};
use yew::{Callback, Html, Properties, TargetCast, component, html, use_state};

use super::game::Game;
use crate::apps::learn::strings::LearnStrings;
use crate::platform::clipboard::copy_to_clipboard;
use crate::ui::widgets::glossary_text::with_code;
use crate::ui::widgets::icons::{Icon, icon};

pub fn verdict(
    words: &LearnStrings,
    view: &ChallengeView,
    attempt: &Attempt,
    game: &Game,
    on_watch: &Callback<usize>,
) -> Html {
    let mark = |is_met: bool| {
        html! {
            <>
                { icon(if is_met { Icon::Check } else { Icon::Cross }) }
                <span class="visually-hidden">{ if is_met { words.met } else { words.not_met } }</span>
            </>
        }
    };
    let condition_view = |condition: &GoalCondition| {
        html! {
            <li class={if condition.failure.is_none() { "met" } else { "unmet" }}>
                { mark(condition.failure.is_none()) }
                <div>
                    { condition.label.as_str() }
                    if let Some(reason) = &condition.failure { <small>{ with_code(reason) }</small> }
                </div>
            </li>
        }
    };
    let trial_view = |(index, trial): (usize, &Trial)| {
        let label = if trial.label.is_empty() { fill(words.trial, &[&(index + 1)]) } else { trial.label.clone() };
        html! {
            <div class="challenge-run">
                if attempt.trials.len() > 1 {
                    <p>
                        <b>{ label.as_str() }</b>
                        <button
                            class="button-plain"
                            aria-label={format!("{} {label}", words.watch)}
                            aria-pressed={(index == game.trial).to_string()}
                            onclick={on_watch.reform(move |_| index)}
                        >
                            { icon(Icon::Play) }
                            { words.watch }
                        </button>
                    </p>
                }
                <ul>{ for trial.conditions.iter().map(condition_view) }</ul>
            </div>
        }
    };
    let (cost, known) = (attempt.cost(), view.solution_cost);
    let (class, headline, remark) = match attempt.is_solved() {
        false => ("challenge-verdict", words.not_yet.to_owned(), words.try_more.to_owned()),
        true if game.is_demonstration => {
            ("challenge-verdict", words.watched.to_owned(), words.solve_it_yourself.to_owned())
        }
        true => {
            let remark = match cost.cmp(&known) {
                _ if known == 0 => String::new(),
                std::cmp::Ordering::Less => words.shorter_than_known.to_owned(),
                std::cmp::Ordering::Equal => words.as_short_as_known.to_owned(),
                std::cmp::Ordering::Greater => fill(words.shortest_known, &[&words.moves(known)]),
            };
            ("challenge-verdict solved", fill(words.solved_in, &[&words.moves(cost)]), remark)
        }
    };
    html! {
        <div {class}>
            <h2>{ headline }</h2>
            <p>{ remark }</p>
            { for attempt.trials.iter().enumerate().map(trial_view) }
        </div>
    }
}

#[derive(Properties, PartialEq)]
pub struct SolutionLinkProps {
    pub strings: &'static Strings,
    pub link: String,
}

#[component]
pub fn SolutionLink(SolutionLinkProps { strings, link }: &SolutionLinkProps) -> Html {
    let words = LearnStrings::of(strings);
    let copied = use_state(|| None);
    let onclick = {
        let (link, copied) = (link.clone(), copied.setter());
        move |_| {
            let (link, copied) = (link.clone(), copied.clone());
            spawn_local(async move { copied.set(Some(copy_to_clipboard(&link).await)) });
        }
    };
    let select = |event: FocusEvent| event.target_unchecked_into::<HtmlInputElement>().select();
    html! {
        <div class="solution-link">
            <label>
                <span>{ words.solution_link }</span>
                <input readonly=true value={link.clone()} onfocus={select} />
            </label>
            <button class="button-outlined" {onclick}>{ icon(Icon::Copy) }{ words.copy_link }</button>
            <small role="status">
                { copied.map(|is_copied| if is_copied { words.copied } else { words.not_copied }) }
            </small>
        </div>
    }
}
