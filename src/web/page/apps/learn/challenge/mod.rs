//! A challenge: its goal, the figure of the run so far, the allowed moves, and the verdict.

mod game;
mod moves;
mod puzzle;
mod verdict;

use std::rc::Rc;

use figure_spec::course::challenge_figure;
use ui_strings::fill;
use worker_api::course::{Attempt, ChallengeView, CourseReply, MoveKind, Query, Source};
use yew::{
    Callback, Html, Properties, component, hook, html, use_effect_with, use_memo, use_mut_ref, use_node_ref,
    use_reducer, use_state,
};

use self::game::{Controller, Game, GameEvent, MoveLog};
use self::moves::{move_buttons, move_list};
pub(super) use self::puzzle::Puzzle;
use self::verdict::{SolutionLink, verdict};
use super::chapter::next_link;
use super::client::use_reply;
use super::navigation::{built_in_name, challenge_href, chapter_href, focus, reveal, use_arrival};
use super::prediction::skip_notice;
use super::progress::Update;
use super::strings::LearnStrings;
use super::{Course, placeholder, problem, rendered};
use crate::apps::figure::{Figure, FigureEvent, FigureEventKind};
use crate::platform::fragment;
use crate::runtime::driver::clock::is_quiescent;
use crate::runtime::workers::pool;
use crate::ui::widgets::glossary_text::with_code;
use crate::ui::widgets::icons::icon;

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
    {
        let (controller, moves) = (controller.clone(), moves.clone());
        let (has_played, was_checked) = (game.attempt.is_some(), !attempt.trials.is_empty());
        // Runs on opening, and again for another language, in which the worker has to word the verdict.
        use_effect_with(course.language(), move |_| match (has_played, moves.is_empty()) {
            (true, _) => controller.replay(was_checked),
            (false, false) => controller.play(moves.lines().map(str::to_owned).collect(), false),
            (false, true) => pool::warm_up(),
        });
    }
    {
        let (source, on_progress) = (source.clone(), course.on_progress.clone());
        use_effect_with(game.attempt.clone().filter(|_| !game.is_demonstration), move |attempt| {
            let Some(attempt) = attempt else { return };
            fragment::replace(&game::address(&source, attempt));
            if let Some(name) = built_in_name(&source).filter(|_| attempt.is_solved()) {
                on_progress.emit(Update::Solved { challenge: name.to_owned(), cost: attempt.cost() });
            }
        });
    }
    let has_verdict = !attempt.trials.is_empty() && !game.is_replaying;
    use_effect_with((game.is_replaying, has_verdict), |state| match state {
        (true, _) => reveal(".challenge-figure"),
        (_, true) => reveal(".challenge-verdict"),
        _ => {}
    });
    let act = |action: fn(&Controller)| {
        let controller = controller.clone();
        move |_| action(&controller)
    };
    let (cost, is_solved) = (attempt.cost(), has_verdict && attempt.is_solved() && !game.is_demonstration);
    let on_move = {
        let controller = controller.clone();
        Callback::from(move |lines: String| controller.add(&lines))
    };
    let play_solution = {
        let (controller, view) = (controller.clone(), view.clone());
        move |()| {
            controller.dispatcher.dispatch(GameEvent::Demonstrate);
            controller.play(view.solution.clone(), true);
        }
    };
    let end = attempt.trials.get(game.trial).map_or(attempt.end, |trial| trial.end);
    let has_playback = game.from.is_some_and(|from| from < end);
    let is_untouched = attempt.moves.is_empty().to_string();
    let on_watch = {
        let dispatcher = game.dispatcher();
        Callback::from(move |trial| {
            dispatcher.dispatch(GameEvent::WatchTrial(trial));
            reveal(".challenge-figure");
        })
    };
    html! {
        <article class="challenge">
            <div class="challenge-goal">
                { kicker(course, source, view) }
                <h1 tabindex="-1">{ view.title.as_str() }</h1>
                <div class="prose">{ rendered(&view.goal_html) }</div>
                <p class="how-to">
                    { if view.rows.iter().any(|row| row.kind == MoveKind::Wait) { words.how_to_with_waits } else { words.how_to } }
                    if let Some(note) = &view.time_note { { " " }<strong>{ if note.is_empty() { words.time_passes } else { note } }</strong> }
                </p>
            </div>
            <div class={if has_playback { "challenge-figure" } else { "challenge-figure no-playback" }}>{ figure(course, view, &game, &attempt, &controller, on_move) }</div>
            <div class="challenge-play">
                <div class="challenge-controls">
                    <h2 class="budget">
                        { words.your_moves }
                        <small role="status">{ fill(words.used_of, &[&cost, &view.budget]) }</small>
                    </h2>
                    { move_buttons(words, view, &attempt, &controller, &field) }
                    <p class="challenge-actions">
                        <button class="button-primary" onclick={act(|controller| controller.replay(true))}>{ icon("check") }{ words.check }</button>
                        <button class="button-plain" aria-disabled={is_untouched.clone()} onclick={act(Controller::undo)}>{ icon("undo") }{ words.undo }</button>
                        <button class="button-plain" aria-disabled={is_untouched} onclick={act(|controller| controller.play(Vec::new(), false))}>{ icon("start") }{ words.reset }</button>
                        if game.pending > 0 { <small class="busy">{ words.working }</small> }
                    </p>
                    if let Some(error) = &game.error { { problem(words, error) } }
                </div>
                <div aria-live="polite">
                    { move_list(view, attempt.moves.iter().map(|(_, line)| line.as_str())) }
                    if let Some(notice) = &attempt.notice { <p class="footnote">{ with_code(notice) }</p> }
                    if game.is_replaying { { replay_notice(words, &controller) } }
                    if has_verdict { { verdict(words, view, &attempt, &game, &on_watch) } }
                </div>
                if (is_solved || *shows_solution) && !view.explanation_html.is_empty() {
                    <h2>{ words.explanation }</h2>
                    <div class="prose">{ rendered(&view.explanation_html) }</div>
                }
                if is_solved {
                    <SolutionLink strings={course.strings} link={game::link(source, &attempt)} />
                    { next(course, source) }
                }
                <Help course={course.clone()} view={view.clone()} shows_solution={*shows_solution} {is_solved}
                    on_show={let shows = shows_solution.setter(); move |()| shows.set(true)}
                    on_play={play_solution} />
            </div>
        </article>
    }
}

/// The chapter that the challenge belongs to, and its level.
fn kicker(course: &Course, source: &Source, view: &ChallengeView) -> Html {
    let (words, name) = (course.words(), built_in_name(source));
    let mut chapters = course.chapters().iter();
    let chapter = chapters.find(|chapter| chapter.challenges.iter().any(|entry| Some(entry.name.as_str()) == name));
    html! {
        <p class="eyebrow">
            if let Some(chapter) = chapter { <a href={chapter_href(&chapter.name)}>{ chapter.title.as_str() }</a>{ " · " } }
            if name.is_none() { { words.own_file }{ " · " } }
            { words.level(view.level) }
            if let Some(cost) = name.and_then(|name| course.progress.best_cost(name)) { { " · " }{ fill(words.your_best, &[&words.moves(cost)]) } }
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

/// The run so far, or the watched trial. `on_move` gets the moves that are made in the cluster view.
fn figure(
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
        let (view, words, has_budget) = (view.clone(), course.words(), attempt.cost() < view.budget);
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
            <Figure spec={Rc::new(spec)} strings={course.strings} theme_revision={course.theme_revision} is_challenge=true {check_move} {on_event} />
        },
        Err(message) => html! { <p class="diagnostic" role="alert">{ message }</p> },
    }
}

#[derive(Properties, PartialEq)]
struct HelpProps {
    course: Course,
    view: Rc<ChallengeView>,
    shows_solution: bool,
    is_solved: bool,
    on_show: Callback<()>,
    on_play: Callback<()>,
}

/// The hints, one at a time, and then the solution.
#[component]
fn Help(HelpProps { course, view, shows_solution, is_solved, on_show, on_play }: &HelpProps) -> Html {
    let words = course.words();
    let hint_count = use_state(|| 0);
    // The button that had the focus may be gone.
    use_effect_with((*hint_count, *shows_solution), |&(hint_count, shows_solution)| {
        if hint_count > 0 || shows_solution {
            focus(if shows_solution { ".known-solution" } else { ".challenge-hint:last-of-type" });
        }
    });
    let hint_view = |(html, number): (&String, usize)| {
        html! { <div class="challenge-hint prose" tabindex="-1"><p class="eyebrow">{ fill(words.hint, &[&number]) }</p>{ rendered(html) }</div> }
    };
    let has_hint = *hint_count < view.hints_html.len() && !is_solved && !shows_solution;
    let next_hint = {
        let hint_count = hint_count.clone();
        move |_| hint_count.set(*hint_count + 1)
    };
    html! {
        <div class="challenge-help">
            <div>{ for view.hints_html.iter().zip(1..).take(*hint_count).map(hint_view) }</div>
            if has_hint {
                <button class="button-outlined" onclick={next_hint}>{ icon("why") }{ fill(words.show_hint, &[&(*hint_count + 1), &view.hints_html.len()]) }</button>
            } else if *shows_solution {
                <div class="known-solution" tabindex="-1">
                    <h2>{ words.solution }</h2>
                    { move_list(view, view.solution.iter().map(String::as_str)) }
                    <button class="button-outlined" onclick={on_play.reform(|_| ())}>{ icon("play") }{ words.play_solution }</button>
                </div>
            } else if !view.solution.is_empty() {
                <button class="button-outlined" onclick={on_show.reform(|_| ())}>{ words.show_solution }</button>
            }
        </div>
    }
}
