//! The puzzle on the contents page: a challenge of one move, which is checked at once.

use std::rc::Rc;

use worker_api::course::{Button, PUZZLE, Query, Source};
use yew::{Callback, Html, Properties, component, html, use_mut_ref, use_reducer};

use super::game::{Controller, Game, MoveLog};
use super::{figure, replay_notice, use_challenge};
use crate::apps::learn::client::use_reply;
use crate::apps::learn::{Course, problem, rendered};
use crate::runtime::workers::pool;
use crate::ui::widgets::icons::{Icon, icon};

#[derive(Properties, PartialEq)]
pub(in crate::apps::learn) struct PuzzleProps {
    pub course: Course,
}

#[component]
pub(in crate::apps::learn) fn Puzzle(PuzzleProps { course }: &PuzzleProps) -> Html {
    let (words, source) = (course.words(), Source::BuiltIn(PUZZLE.to_owned()));
    let reply = use_reply(course.language(), Query::Challenge(source.clone()));
    let view = use_challenge(reply);
    let (game, log) = (use_reducer(Game::default), use_mut_ref(MoveLog::default));
    let Some(view) = &view else { return html! { <section class="puzzle"></section> } };

    let start = Rc::new(view.start.clone());
    let attempt = game.attempt.clone().unwrap_or(start.clone());
    let controller = Controller { source, language: course.language(), start, log, dispatcher: game.dispatcher() };
    let on_move = {
        let controller = controller.clone();
        Callback::from(move |line: String| controller.play(vec![line], true))
    };
    let button = |button: &Button| {
        let line = button.line.clone();
        html! {
            <button class="button-outlined" onclick={on_move.reform(move |_| line.clone())}>
                { button.label.as_str() }
            </button>
        }
    };
    let again = {
        let controller = controller.clone();
        move |_| controller.play(Vec::new(), false)
    };
    let mut failures =
        attempt.trials.iter().flat_map(|trial| &trial.conditions).filter_map(|goal| goal.failure.as_ref());
    html! {
        <section class="puzzle" aria-labelledby="puzzle">
            <p class="eyebrow">{ words.puzzle }</p>
            <h2 id="puzzle">{ view.title.as_str() }</h2>
            <div class="prose">{ rendered(&view.goal_html) }</div>
            <div
                class="puzzle-moves"
                aria-live="polite"
                onpointerenter={|_| pool::warm_up()}
                onfocusin={|_| pool::warm_up()}
            >
                if attempt.moves.is_empty() {
                    { for view.rows.iter().flat_map(|row| &row.buttons).map(button) }
                } else if game.is_replaying {
                    { replay_notice(words, &controller) }
                } else {
                    if let Some(failure) = failures.next() {
                        <p class="prose"><strong>{ words.wrong }</strong>{ " " }{ failure.as_str() }</p>
                    } else {
                        <div class="prose solved">{ rendered(&view.explanation_html) }</div>
                    }
                    <button class="button-outlined" onclick={again}>{ icon(Icon::Undo) }{ words.try_another }</button>
                }
                if let Some(error) = &game.error { { problem(words, error) } }
            </div>
            <div class="no-playback">{ figure(course, view, &game, &attempt, &controller, on_move.clone()) }</div>
        </section>
    }
}
