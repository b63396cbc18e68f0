//! The state of a challenge that is being played. The worker judges every change of the moves.

use std::cell::RefCell;
use std::rc::Rc;

use wasm_bindgen_futures::spawn_local;
use worker_api::Diagnostic;
use worker_api::course::{Address, Attempt, ChallengeView, CourseReply, Language, MoveKind, MoveRow, Query, Source};
use worker_api::frame::Position;
use yew::{Reducible, UseReducerDispatcher};

use crate::apps::learn::client;
use crate::platform::fragment;

#[derive(Clone, Default, PartialEq)]
pub struct Game {
    /// `None` until the worker has played some moves.
    pub attempt: Option<Rc<Attempt>>,
    /// Where the figure starts to play; `None` if it only shows the end.
    pub from: Option<Position>,
    /// The index of the trial in the figure.
    pub trial: usize,
    /// Whether the figure is still playing the checked run. The verdict waits for it.
    pub is_replaying: bool,
    /// Whether the known solution was played for the reader. It lasts until no move is left.
    pub is_demonstration: bool,
    /// Why the last move was rejected.
    pub error: Option<Diagnostic>,
    /// The number of unanswered requests.
    pub pending: u32,
}

pub enum GameEvent {
    Asked,
    /// With the attempt before the first move.
    Played(Attempt, Rc<Attempt>),
    Rejected(Diagnostic),
    WatchTrial(usize),
    ReplayEnded,
    Demonstrate,
}

impl Reducible for Game {
    type Action = GameEvent;

    fn reduce(self: Rc<Game>, event: GameEvent) -> Rc<Game> {
        let game = (*self).clone();
        let pending = game.pending.saturating_sub(1);
        Rc::new(match event {
            GameEvent::Asked => Game { pending: game.pending + 1, ..game },
            GameEvent::Rejected(error) => Game { error: Some(error), pending, ..game },
            GameEvent::WatchTrial(trial) => Game { trial, ..game },
            GameEvent::ReplayEnded => Game { is_replaying: false, ..game },
            GameEvent::Demonstrate => Game { is_demonstration: true, ..game },
            GameEvent::Played(attempt, _) if game.attempt.as_deref() == Some(&attempt) => {
                Game { error: None, pending, ..game }
            }
            GameEvent::Played(attempt, start) => {
                let previous = game.attempt.unwrap_or(start);
                let added = attempt.moves.strip_prefix(previous.moves.as_slice());
                // A choice of set-up changes the whole run, so there is no common past to continue from.
                let continues = added.is_some_and(|added| added.iter().all(|(kind, _)| *kind != MoveKind::Choice));
                let from = continues.then_some(previous.end).or((!attempt.trials.is_empty()).then_some(attempt.end));
                let trial = attempt.trials.iter().position(|trial| !trial.is_met()).unwrap_or(0);
                let is_replaying = attempt.trials.get(trial).is_some_and(|trial| from < Some(trial.end));
                let is_demonstration = game.is_demonstration && !attempt.moves.is_empty();
                Game {
                    attempt: Some(Rc::new(attempt)),
                    from,
                    trial,
                    is_replaying,
                    is_demonstration,
                    error: None,
                    pending,
                }
            }
        })
    }
}

/// The moves that were last sent, and those that were last accepted. A quick second click adds to the former.
#[derive(Default)]
pub struct MoveLog {
    sent: Vec<String>,
    accepted: Vec<String>,
}

#[derive(Clone)]
pub struct Controller {
    pub source: Source,
    pub language: Language,
    pub start: Rc<Attempt>,
    pub log: Rc<RefCell<MoveLog>>,
    pub dispatcher: UseReducerDispatcher<Game>,
}

impl Controller {
    fn moves(&self) -> Vec<String> {
        self.log.borrow().sent.clone()
    }

    /// Adds one or more lines.
    pub fn add(&self, lines: &str) {
        self.play(self.moves().into_iter().chain(lines.lines().map(str::to_owned)).collect(), false);
    }

    /// Plays and checks the known solution, which does not count as the reader's own.
    pub fn demonstrate(&self, solution: Vec<String>) {
        self.dispatcher.dispatch(GameEvent::Demonstrate);
        self.play(solution, true);
    }

    /// Replaces the choice in a row, or withdraws it if it is chosen again.
    pub fn choose(&self, row: &MoveRow, line: &str) {
        let mut moves = self.moves();
        let was_chosen = moves.iter().any(|played| played == line);
        moves.retain(|played| row.buttons.iter().all(|button| button.line != *played));
        moves.extend((!was_chosen).then(|| line.to_owned()));
        self.play(moves, false);
    }

    pub fn undo(&self) {
        let mut moves = self.moves();
        moves.pop();
        self.play(moves, false);
    }

    /// Plays the same moves again, with or without the goal.
    pub fn replay(&self, check: bool) {
        self.play(self.moves(), check);
    }

    pub fn play(&self, moves: Vec<String>, check: bool) {
        let query = Query::Attempt { challenge: self.source.clone(), moves: moves.join("\n"), check };
        self.log.borrow_mut().sent = moves;
        self.dispatcher.dispatch(GameEvent::Asked);
        let Controller { language, start, log, dispatcher, .. } = self.clone();
        let sent = self.moves();
        spawn_local(async move {
            let reply = client::ask(language, query).await;
            let is_latest = log.borrow().sent == sent;
            let event = match reply {
                CourseReply::Attempt(attempt) => {
                    log.borrow_mut().accepted = lines(&attempt);
                    GameEvent::Played(attempt, start)
                }
                CourseReply::Error(error) => GameEvent::Rejected(error),
                _ => GameEvent::Rejected(Diagnostic::default()),
            };
            if is_latest {
                let accepted = log.borrow().accepted.clone();
                log.borrow_mut().sent = accepted;
            }
            dispatcher.dispatch(event);
        });
    }
}

fn lines(attempt: &Attempt) -> Vec<String> {
    attempt.moves.iter().map(|(_, line)| line.clone()).collect()
}

/// The URL fragment of a challenge with these moves.
pub fn address(source: &Source, attempt: &Attempt) -> String {
    Address::Challenge { source: source.clone(), moves: lines(attempt).join("\n") }.fragment()
}

pub fn link(source: &Source, attempt: &Attempt) -> String {
    format!("{}#{}", fragment::base_url(), address(source, attempt))
}

/// Whether the cluster view should offer a command. The worker has the last word.
pub fn is_offered(view: &ChallengeView, line: &str) -> bool {
    let words = |line: &str| {
        let sides = line.split('|').map(|side| side.split_whitespace().map(str::to_owned).collect::<Vec<_>>());
        let mut sides: Vec<Vec<String>> = sides.collect();
        let verb = sides.first_mut().filter(|first| !first.is_empty()).map(|first| first.remove(0));
        if matches!(verb.as_deref(), Some("cut" | "heal" | "partition")) && !line.contains("->") {
            sides.iter_mut().for_each(|side| side.sort());
            sides.sort();
        }
        (verb, sides)
    };
    let commands = view.rows.iter().filter(|row| row.kind == MoveKind::Command).flat_map(|row| &row.buttons);
    let mut prefixes = view.patterns.iter().map(|pattern| pattern.trim_end_matches('*'));
    commands.map(|button| words(&button.line)).any(|allowed| allowed == words(line))
        || prefixes.any(|prefix| format!("{line} ").starts_with(prefix))
}
