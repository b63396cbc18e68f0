//! Plays a player's moves, and judges them by the goal.

use engine::command::Command;
use engine::lexer::Lexer;
use engine::play::{self, Playback};
use engine::script::{Script, Statement};
use engine::system::{self, RecordOptions, Systems};
use text::{Text, text};
use worker_api::Diagnostic;
use worker_api::course::{Attempt, GoalCondition, Language, MoveKind, Trial};
use worker_api::frame::Position;

use super::ending::end_on_goal;
use super::rules::{Move, is_setting, parse_statement};
use super::{Challenge, Goal, Line};
use crate::branch::Branch;

/// The same on every platform, so that the page and the command line reach the same verdict.
const MAX_EVENTS: u64 = 1_000_000;

/// Why moves have no result.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum AttemptError {
    /// A move breaks the rules. The line is one of the moves.
    Move(Diagnostic),
    /// The challenge is faulty. The line is one of its file.
    Challenge(Diagnostic),
}

/// Where a line of a composed script comes from.
#[derive(Clone, Copy)]
enum Origin<'a> {
    SetUp(&'a Line),
    After(&'a Line),
    Goal(&'a Line),
    Move(&'a Move),
}

struct Run<'a> {
    playback: Playback,
    /// The lines that failed or timed out, with the reason.
    failures: Vec<(Origin<'a>, Text)>,
}

impl Challenge {
    /// Plays `moves`, one per line, after the set-up. With `check`, also plays each goal section after them.
    ///
    /// # Errors
    /// A move breaks the rules, or the challenge names something that its system does not have.
    pub fn attempt(
        &self,
        systems: Systems,
        moves: &str,
        check: bool,
        language: Language,
    ) -> Result<Attempt, AttemptError> {
        let moves = self.check_moves(moves).map_err(AttemptError::Move)?;
        let title = &self.prose(language).title;
        let Run { playback, failures } = self.play(systems, &moves, &[])?;
        let is_last = |played: &Move| moves.last().is_some_and(|last| last.number == played.number);
        let notice = failures.into_iter().find(|(origin, _)| matches!(origin, Origin::Move(played) if is_last(played)));
        let has_effect = |line: &str| {
            Command::parse(&mut Lexer::new(line)).is_ok_and(|command| {
                playback.engine.validate_command(&command).is_ok()
                    && playback.engine.fork_headless().execute(&command).is_ok()
            })
        };
        let commands = self.buttons(MoveKind::Command).map(|button| button.line.clone());
        let goals = self.goals.iter().filter(|_| check);
        Ok(Attempt {
            ineffective: commands.filter(|line| !has_effect(line)).collect(),
            script: timed_script(title, &playback),
            end: playback.end,
            notice: notice.map(|(_, reason)| reason),
            trials: goals
                .map(|goal| self.trial(systems, &moves, playback.end, goal, language))
                .collect::<Result<_, _>>()?,
            moves: moves.iter().map(|played| (played.kind, played.text.clone())).collect(),
        })
    }

    fn trial(
        &self,
        systems: Systems,
        moves: &[Move],
        start: Position,
        goal: &Goal,
        language: Language,
    ) -> Result<Trial, AttemptError> {
        let Run { mut playback, failures } = self.play(systems, moves, &goal.lines)?;
        let failure = |line: &Line| {
            failures.iter().find_map(|(origin, reason)| match origin {
                Origin::SetUp(failed) | Origin::Goal(failed) if failed.number == line.number => Some(reason.clone()),
                _ => None,
            })
        };
        let condition = |line: &Line| {
            let outcome = line.otherwise.iter().find(|outcome| failure(outcome).is_none());
            let sentence = outcome.map(|outcome| Text::verbatim(outcome.label.get(language)));
            let label = line.label.or(language, if sentence.is_some() { "" } else { &line.text }).to_owned();
            GoalCondition { label, failure: failure(line).map(|reason| sentence.unwrap_or(reason)) }
        };
        // A choice of set-up can keep the cluster from reaching its starting state.
        let set_up = self.set_up.iter().any(|line| failure(line).is_some()).then(|| GoalCondition {
            label: String::new(),
            failure: Some(text!("With these settings, the cluster does not reach its starting state.")),
        });
        let is_listed = |line: &Line| {
            !line.label.english.is_empty() || matches!(parse_statement(&line.text), Ok(Some(Statement::Expect(_))))
        };
        let conditions = goal.lines.iter().filter_map(|line| {
            Some(condition(line))
                .filter(|condition| condition.failure.is_some() || is_listed(line) && line.is_condition())
        });
        let conditions: Vec<GoalCondition> = set_up.into_iter().chain(conditions).collect();

        if conditions.iter().all(|condition| condition.failure.is_none()) {
            end_on_goal(&mut playback, start, goal, language);
        }
        Ok(Trial {
            label: goal.header.label.get(language).to_owned(),
            script: timed_script(&self.prose(language).title, &playback),
            end: playback.end,
            conditions,
        })
    }

    /// The lines of the script for these moves and this goal.
    fn compose<'a>(&'a self, moves: &'a [Move], goal: &'a [Line]) -> Vec<(Origin<'a>, &'a str)> {
        let is_header = |line: &Line| is_setting(&line.text) || line.text.to_ascii_lowercase().starts_with("system");
        let header_length = self.set_up.iter().rposition(is_header).map_or(0, |last| last + 1);
        let mut lines: Vec<_> = self.set_up.iter().map(|line| (Origin::SetUp(line), line.text.as_str())).collect();
        let choices = moves.iter().filter(|played| played.kind == MoveKind::Choice);
        lines.splice(header_length..header_length, choices.map(|choice| (Origin::Move(choice), choice.text.as_str())));
        for played in moves.iter().filter(|played| played.kind != MoveKind::Choice) {
            lines.push((Origin::Move(played), &played.text));
            let after = self.after.iter().filter(|_| played.kind == MoveKind::Command);
            lines.extend(after.map(|line| (Origin::After(line), line.text.as_str())));
        }
        let goal = goal.iter().flat_map(|line| std::iter::once(line).chain(&line.otherwise));
        lines.extend(goal.map(|line| (Origin::Goal(line), line.text.as_str())));
        lines
    }

    /// A line that the moves have made impossible, such as a wait for a client that sent nothing, fails and is skipped.
    fn play<'a>(&'a self, systems: Systems, moves: &'a [Move], goal: &'a [Line]) -> Result<Run<'a>, AttemptError> {
        let mut lines = self.compose(moves, goal);
        let mut failures = Vec::new();
        let playback = loop {
            let text: String = lines.iter().flat_map(|(_, text)| [*text, "\n"]).collect();
            let error = match play_script(systems, &text) {
                Ok(playback) => break playback,
                Err(error) => error,
            };
            let failed = error.line.checked_sub(1).and_then(|index| lines.get_mut(index as usize));
            let Some((origin, text)) = failed.filter(|(_, text)| !text.is_empty()) else {
                return Err(AttemptError::Challenge(error.at(0, 0)));
            };
            let is_until = matches!(parse_statement(text), Ok(Some(Statement::Until { .. })));
            let column = error.column;
            match *origin {
                Origin::Move(played) if !is_until => return Err(AttemptError::Move(error.at_line(played.number))),
                Origin::SetUp(line) | Origin::After(line) if !is_until => {
                    return Err(AttemptError::Challenge(error.at(line.number, line.indent + column)));
                }
                origin => failures.push((origin, error.message)),
            }
            *text = "";
        };
        if playback.engine.event_count() >= MAX_EVENTS {
            let message = text!("the run is longer than {max} events", max = MAX_EVENTS);
            return Err(AttemptError::Move(Diagnostic::new(message, text!("wait for a shorter time"))));
        }
        // Line 0 is a violation that no line expected, which is often the point of a challenge.
        for (line, reason) in &playback.failures {
            let failed = line.checked_sub(1).and_then(|index| lines.get(index as usize));
            let counts = |text: &str| !matches!(parse_statement(text), Ok(Some(Statement::Settle { .. })));
            failures.extend(failed.filter(|(_, text)| counts(text)).map(|(origin, _)| (*origin, reason.clone())));
        }
        Ok(Run { playback, failures })
    }

    /// Finds the first button or `otherwise` line that names something unknown, even after the known solution's choices.
    pub(super) fn check_names(&self, systems: Systems, solution: &[Move]) -> Result<(), AttemptError> {
        let is_choice = |played: &&Move| played.kind == MoveKind::Choice;
        let choices: Vec<Move> = solution.iter().filter(is_choice).cloned().collect();
        let runs = [self.play(systems, &[], &[])?.playback, self.play(systems, &choices, &[])?.playback];
        for rule in &self.rules {
            for button in &rule.buttons {
                let validate = |Playback { engine, system, settings, .. }: &Playback| {
                    let mut settings = settings.clone();
                    match parse_statement(&button.line)? {
                        Some(Statement::Command(command)) => engine.validate_command(&command),
                        Some(Statement::Until { condition, .. }) => engine.validate_condition(&condition),
                        None if button.line.starts_with("option") || button.line.starts_with("flaw") => {
                            system::apply_setting_line(*system, &mut settings, &button.line)
                        }
                        _ => Ok(()),
                    }
                };
                let valid = validate(&runs[0]).or_else(|_| validate(&runs[1]));
                valid.map_err(|error| AttemptError::Challenge(error.at(rule.line.number, rule.line.indent + 1)))?;
            }
        }
        let outcomes = self.goals.iter().flat_map(|goal| &goal.lines).flat_map(|line| &line.otherwise);
        for line in outcomes {
            if let Ok(Some(Statement::Expect(condition))) = parse_statement(&line.text) {
                let valid = runs[1].engine.validate_condition(&condition);
                valid.map_err(|error| AttemptError::Challenge(error.at(line.number, line.indent + 1)))?;
            }
        }
        Ok(())
    }
}

fn play_script(systems: Systems, text: &str) -> Result<Playback, Diagnostic> {
    let script = Script::parse(text)?;
    let (system, settings) = system::settings(systems, &script)?;
    let options = RecordOptions { headless: true, ..RecordOptions::default() };
    play::play_with_limit(&script, system, settings, options, MAX_EVENTS)
}

/// A script with the same run and no conditions, so that it opens without a notice about those that failed.
fn timed_script(title: &str, playback: &Playback) -> String {
    let title = title.replace('\n', " ");
    Branch::root(title, playback.settings.clone(), playback.schedule.clone(), playback.end.time)
        .to_timed_script(playback.system)
}
