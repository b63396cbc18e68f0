//! A challenge: its goal, the figure of the run so far, the allowed moves, and the verdict.

mod effects;
mod figure;
mod game;
mod help;
mod moves;
mod puzzle;
mod verdict;

use std::rc::Rc;

use ui_strings::fill;
use worker_api::course::{Attempt, ChallengeView, CourseReply, MoveKind, Query, Source};
use yew::{
    Callback, Html, NodeRef, Properties, component, hook, html, use_memo, use_mut_ref, use_node_ref, use_reducer,
    use_state,
};

use self::effects::{use_replay, use_saved_attempt, use_scrolling};
use self::figure::figure;
use self::game::{Controller, Game, GameEvent, MoveLog};
use self::help::Help;
use self::moves::{move_buttons, move_list};
pub(super) use self::puzzle::Puzzle;
use self::verdict::{SolutionLink, verdict};
use super::chapter::next_link;
use super::client::use_reply;
use super::navigation::{built_in_name, challenge_href, chapter_href, reveal, use_arrival};
use super::prediction::skip_notice;
use super::strings::LearnStrings;
use super::{Course, placeholder, problem, rendered};
use crate::ui::widgets::glossary_text::with_code;
use crate::ui::widgets::icons::{Icon, icon};

#[derive(Properties, PartialEq)]
pub(super) struct ChallengeProps {
    pub course: Course,
    pub source: Source,
    /// The moves in the address, one per line.
    pub moves: String,
}

#[component]
pub(super) fn ChallengePage(ChallengeProps { course, source, moves }: &ChallengeProps) -> Html {
    let reply = use_reply(course.language(), Query::Challenge(source.clone()));
    let view = use_challenge(reply.clone());
    use_arrival(view.as_ref().map(|view| view.title.clone()), 0);
    match view {
        Some(view) => {
            html! { <Playfield course={course.clone()} source={source.clone()} moves={moves.clone()} {view} /> }
        }
        None => placeholder(course, reply.as_deref()),
    }
}

/// Returns the challenge in a reply, and copies it only when the reply changes.
#[hook]
fn use_challenge(reply: Option<Rc<CourseReply>>) -> Option<Rc<ChallengeView>> {
    let view = use_memo(reply, |reply| match reply.as_deref() {
        Some(CourseReply::Challenge(view)) => Some(Rc::new(ChallengeView::clone(view))),
        _ => None,
    });
    (*view).clone()
}

#[derive(Properties, PartialEq)]
struct PlayfieldProps {
    course: Course,
    source: Source,
    moves: String,
    view: Rc<ChallengeView>,
}

#[component]
fn Playfield(PlayfieldProps { course, source, moves, view }: &PlayfieldProps) -> Html {
    let words = course.words();
    let game = use_reducer(Game::default);
    let start = use_memo(view.clone(), |view| view.start.clone());
    let attempt = game.attempt.clone().unwrap_or(start.clone());
    let log = use_mut_ref(MoveLog::default);
    let field = use_node_ref();
    let shows_solution = use_state(|| false);
    let controller =
        Controller { source: source.clone(), language: course.language(), start, log, dispatcher: game.dispatcher() };

    let has_verdict = !attempt.trials.is_empty() && !game.is_replaying;
    let is_solved = has_verdict && attempt.is_solved() && !game.is_demonstration;

    use_replay(&controller, &game, &attempt, moves);
    use_saved_attempt(course, source, &game);
    use_scrolling(game.is_replaying, has_verdict);

    let on_show = {
        let shows_solution = shows_solution.setter();
        move |()| shows_solution.set(true)
    };
    let on_play = {
        let controller = controller.clone();
        let view = view.clone();
        move |()| controller.demonstrate(view.solution.clone())
    };

    html! {
        <article class="challenge">
            { goal(course, source, view) }
            { playable_figure(course, view, &game, &attempt, &controller) }
            <div class="challenge-play">
                { controls(words, view, &game, &attempt, &controller, &field) }
                { outcome(words, view, &game, &attempt, &controller, has_verdict) }
                if (is_solved || *shows_solution) && !view.explanation_html.is_empty() {
                    <h2>{ words.explanation }</h2>
                    <div class="prose">{ rendered(&view.explanation_html) }</div>
                }
                if is_solved {
                    <SolutionLink strings={course.strings} link={game::link(source, &attempt)} />
                    { next(course, source) }
                }
                <Help
                    course={course.clone()}
                    view={view.clone()}
                    shows_solution={*shows_solution}
                    {is_solved}
                    {on_show}
                    {on_play}
                />
            </div>
        </article>
    }
}

/// The title, the goal, and how to play.
fn goal(course: &Course, source: &Source, view: &ChallengeView) -> Html {
    let words = course.words();
    let has_waits = view.rows.iter().any(|row| row.kind == MoveKind::Wait);

    html! {
        <div class="challenge-goal">
            { kicker(course, source, view) }
            <h1 tabindex="-1">{ view.title.as_str() }</h1>
            <div class="prose">{ rendered(&view.goal_html) }</div>
            <p class="how-to">
                { if has_waits { words.how_to_with_waits } else { words.how_to } }
                if let Some(note) = &view.time_note {
                    { " " }
                    <strong>{ if note.is_empty() { words.time_passes } else { note } }</strong>
                }
            </p>
        </div>
    }
}

/// The figure, whose moves are added to the attempt.
fn playable_figure(
    course: &Course,
    view: &Rc<ChallengeView>,
    game: &Game,
    attempt: &Attempt,
    controller: &Controller,
) -> Html {
    let on_move = {
        let controller = controller.clone();
        Callback::from(move |lines: String| controller.add(&lines))
    };

    let end = attempt.trials.get(game.trial).map_or(attempt.end, |trial| trial.end);
    let has_playback = game.from.is_some_and(|from| from < end);
    let class = if has_playback { "challenge-figure" } else { "challenge-figure no-playback" };
    html! { <div {class}>{ figure(course, view, game, attempt, controller, on_move) }</div> }
}

/// The budget, the allowed moves, and the buttons that check, undo and reset them.
fn controls(
    words: &'static LearnStrings,
    view: &ChallengeView,
    game: &Game,
    attempt: &Attempt,
    controller: &Controller,
    field: &NodeRef,
) -> Html {
    let on_click = |action: fn(&Controller)| {
        let controller = controller.clone();
        move |_| action(&controller)
    };
    let check = on_click(|controller| controller.replay(true));
    let undo = on_click(Controller::undo);
    let reset = on_click(|controller| controller.play(Vec::new(), false));
    let is_untouched = attempt.moves.is_empty().to_string();

    html! {
        <div class="challenge-controls">
            <h2 class="budget">
                { words.your_moves }
                <small role="status">{ fill(words.used_of, &[&attempt.cost(), &view.budget]) }</small>
            </h2>
            { move_buttons(words, view, attempt, controller, field) }
            <p class="challenge-actions">
                <button class="button-primary" onclick={check}>{ icon(Icon::Check) }{ words.check }</button>
                <button class="button-plain" aria-disabled={is_untouched.clone()} onclick={undo}>
                    { icon(Icon::Undo) }
                    { words.undo }
                </button>
                <button class="button-plain" aria-disabled={is_untouched} onclick={reset}>
                    { icon(Icon::Start) }
                    { words.reset }
                </button>
                if game.pending > 0 { <small class="busy">{ words.working }</small> }
            </p>
            if let Some(error) = &game.error { { problem(words, error) } }
        </div>
    }
}

/// The moves made so far and, once they are checked, the verdict.
fn outcome(
    words: &'static LearnStrings,
    view: &ChallengeView,
    game: &Game,
    attempt: &Attempt,
    controller: &Controller,
    has_verdict: bool,
) -> Html {
    let dispatcher = controller.dispatcher.clone();
    let on_watch = Callback::from(move |trial| {
        dispatcher.dispatch(GameEvent::WatchTrial(trial));
        reveal(".challenge-figure");
    });

    html! {
        <div aria-live="polite">
            { move_list(view, attempt.moves.iter().map(|(_, line)| line.as_str())) }
            if let Some(notice) = &attempt.notice { <p class="footnote">{ with_code(notice) }</p> }
            if game.is_replaying { { replay_notice(words, controller) } }
            if has_verdict { { verdict(words, view, attempt, game, &on_watch) } }
        </div>
    }
}

/// The chapter that the challenge belongs to, and its level.
fn kicker(course: &Course, source: &Source, view: &ChallengeView) -> Html {
    let (words, name) = (course.words(), built_in_name(source));
    let mut chapters = course.chapters().iter();
    let chapter = chapters.find(|chapter| chapter.challenges.iter().any(|entry| Some(entry.name.as_str()) == name));
    html! {
        <p class="eyebrow">
            if let Some(chapter) = chapter {
                <a href={chapter_href(&chapter.name)}>{ chapter.title.as_str() }</a>
                { " · " }
            }
            if name.is_none() { { words.own_file }{ " · " } }
            { words.level(view.level) }
            if let Some(cost) = name.and_then(|name| course.progress.best_cost(name)) {
                { " · " }
                { fill(words.your_best, &[&words.moves(cost)]) }
            }
        </p>
    }
}

/// The chapter's next challenge, or else the next chapter.
fn next(course: &Course, source: &Source) -> Html {
    let (words, name) = (course.words(), built_in_name(source));
    let next = course.chapters().iter().enumerate().find_map(|(index, chapter)| {
        let position = chapter.challenges.iter().position(|entry| Some(entry.name.as_str()) == name)?;
        let challenge = chapter.challenges.get(position + 1);
        let challenge = challenge.map(|next| (challenge_href(&next.name), words.next_challenge, next.title.as_str()));
        let chapter = course.chapters().get(index + 1);
        challenge.or(chapter.map(|next| (chapter_href(&next.name), words.next_chapter, next.title.as_str())))
    });
    next_link(course, next)
}

fn replay_notice(words: &LearnStrings, controller: &Controller) -> Html {
    let dispatcher = controller.dispatcher.clone();
    skip_notice(words, &Callback::from(move |()| dispatcher.dispatch(GameEvent::ReplayEnded)))
}
