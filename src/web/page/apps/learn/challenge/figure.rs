//! A challenge's figure, in which the reader can also make moves.

use std::rc::Rc;

use figure_spec::course::challenge_figure;
use worker_api::course::{Attempt, ChallengeView};
use yew::{Callback, Html, html};

use super::game::{self, Controller, Game, GameEvent};
use crate::apps::figure::{Figure, FigureEvent, FigureEventKind};
use crate::apps::learn::Course;
use crate::runtime::driver::clock::is_quiescent;

/// The run so far, or the watched trial. `on_move` gets the moves that are made in the cluster view.
pub(super) fn figure(
    course: &Course,
    view: &Rc<ChallengeView>,
    game: &Game,
    attempt: &Attempt,
    controller: &Controller,
    on_move: Callback<String>,
) -> Html {
    let trial = attempt.trials.get(game.trial);
    let (script, to) = trial.map_or((&attempt.script, attempt.end), |trial| (&trial.script, trial.end));
    let from = game.from.unwrap_or(to).min(to);
    let attributes = [
        ("script", script.clone()),
        ("caption", trial.map(|trial| trial.label.clone()).unwrap_or_default()),
        ("from", from.to_script()),
        ("to", to.to_script()),
    ];
    let attributes = attributes.into_iter().chain((from < to).then(|| ("autoplay", String::new())));

    let check_move = {
        let view = view.clone();
        let words = course.words();
        let has_budget = attempt.cost() < view.budget;
        Callback::from(move |lines: String| match lines.lines().all(|line| game::is_offered(&view, line)) {
            true => (!has_budget).then(|| words.no_moves_left.to_owned()),
            false => Some(words.not_allowed.to_owned()),
        })
    };
    let controller = controller.clone();
    let on_event = Callback::from(move |event: FigureEvent| match event.kind {
        FigureEventKind::Moved(lines) => on_move.emit(lines),
        FigureEventKind::Undone => controller.undo(),
        FigureEventKind::Ended if event.view.frame.at.time >= to.time || is_quiescent(&event.view) => {
            controller.dispatcher.dispatch(GameEvent::ReplayEnded);
        }
        FigureEventKind::Opened | FigureEventKind::Ended => {}
    });

    match challenge_figure(view, attributes, course.strings) {
        Ok(spec) => html! {
            <Figure
                spec={Rc::new(spec)}
                strings={course.strings}
                theme_revision={course.theme_revision}
                is_challenge=true
                {check_move}
                {on_event}
            />
        },
        Err(message) => html! { <p class="diagnostic" role="alert">{ message }</p> },
    }
}
