//! What a game does besides rendering: asking the worker, updating the address and the progress, and scrolling.

use worker_api::course::{Attempt, Source};
use yew::{hook, use_effect_with};

use super::game::{self, Controller, Game};
use crate::apps::learn::Course;
use crate::apps::learn::navigation::{built_in_name, reveal};
use crate::apps::learn::progress::Update;
use crate::platform::fragment;
use crate::runtime::workers::pool;

/// Plays the address's `moves` on opening. Replays the game when the language changes: the worker words the verdict.
#[hook]
pub(super) fn use_replay(controller: &Controller, game: &Game, attempt: &Attempt, moves: &str) {
    let controller = controller.clone();
    let moves = moves.to_owned();
    let has_played = game.attempt.is_some();
    let was_checked = !attempt.trials.is_empty();

    use_effect_with(controller.language, move |_| match (has_played, moves.is_empty()) {
        (true, _) => controller.replay(was_checked),
        (false, false) => controller.play(moves.lines().map(str::to_owned).collect(), false),
        (false, true) => pool::warm_up(),
    });
}

/// Saves the reader's own moves in the address, and a solution's cost in the course's progress.
#[hook]
pub(super) fn use_saved_attempt(course: &Course, source: &Source, game: &Game) {
    let source = source.clone();
    let on_progress = course.on_progress.clone();

    use_effect_with(game.attempt.clone().filter(|_| !game.is_demonstration), move |attempt| {
        let Some(attempt) = attempt else { return };
        fragment::replace(&game::address(&source, attempt));
        if let Some(name) = built_in_name(&source).filter(|_| attempt.is_solved()) {
            on_progress.emit(Update::Solved { challenge: name.to_owned(), cost: attempt.cost() });
        }
    });
}

/// Scrolls to the figure while it replays the checked run, and then to the verdict.
#[hook]
pub(super) fn use_scrolling(is_replaying: bool, has_verdict: bool) {
    use_effect_with((is_replaying, has_verdict), |state| match state {
        (true, _) => reveal(".challenge-figure"),
        (_, true) => reveal(".challenge-verdict"),
        _ => {}
    });
}
