//! Runs a script from beginning to end: its transcript, its verdict, and the schedule that it comes to.

use std::fmt::Write as _;

use sim::{Expectation, Settings, Span, Time};
use text::{Text, text};
use worker_api::Diagnostic;
use worker_api::frame::{Position, Violation};

use crate::schedule::{Entry, Schedule};
use crate::script::{Condition, Item, LastOutcome, Script, alone};
use crate::system::{self, Keep, System, Systems};
use crate::words::Wrong;
use crate::{Claim, Engine, Promise, Reached};

/// What a script came to.
pub struct Played {
    pub system: &'static dyn System,
    pub settings: Settings,
    pub engine: Box<dyn Engine>,
    pub schedule: Schedule,
    pub end: Position,
    pub transcript: String,
    /// What was expected and is not so, each with its line.
    pub failures: Vec<(u32, Text)>,
    /// What should be so eventually and, as the script expects, is not at its end, though all has healed.
    pub unfulfilled: Vec<(String, Violation)>,
}

/// Nothing of interest for so long is calm.
const CALM: Span = Span::seconds(1);
/// Events that a script may take: one that never ends is stopped and says so.
pub const MOST_EVENTS: u64 = if cfg!(target_family = "wasm") { 1_500_000 } else { 5_000_000 };

impl Played {
    pub fn ok(&self) -> bool {
        self.failures.is_empty()
    }

    /// The whole file again: the source, and the transcript that belongs to it.
    pub fn file(&self, script: &Script) -> String {
        format!("{}---\n{}", script.source, self.transcript)
    }
}

/// # Errors
/// The first mistake in the script, with its place.
pub fn play(systems: Systems, script: &Script, keep: Keep) -> Result<Played, Diagnostic> {
    let (system, settings) = system::settings(systems, script)?;
    play_with(script, system, settings, keep)
}

/// Like [`play`], with settings that may differ from the script's own.
///
/// # Errors
/// The first mistake in the script, with its place.
pub fn play_with(
    script: &Script,
    system: &'static dyn System,
    settings: Settings,
    keep: Keep,
) -> Result<Played, Diagnostic> {
    play_within(script, system, settings, keep, MOST_EVENTS)
}

/// Like [`play_with`], with so many events at most.
///
/// # Errors
/// The first mistake in the script, with its place.
pub fn play_within(
    script: &Script,
    system: &'static dyn System,
    settings: Settings,
    keep: Keep,
    most: u64,
) -> Result<Played, Diagnostic> {
    system::validate_script(system, &settings, script)?;
    let mut player = Player {
        most,
        engine: system.start(&settings, keep),
        schedule: Schedule::default(),
        transcript: String::new(),
        failures: Vec::new(),
        since: Reached::default(),
        times: false,
        expected_violations: Vec::new(),
        unfulfilled: Vec::new(),
        cited: Vec::new(),
        told: Vec::new(),
    };
    player.check(script)?;
    player.engine.listen(false, false);
    for (line, item) in &script.items {
        player.can_come(script, *line, item)?;
        player.carry_out(*line, item);
        if player.is_exhausted() {
            player.fail(*line, text!("stopped at the limit of {most} events"));
            break;
        }
    }
    player.close();
    let end = player.engine.position();
    let mut unfulfilled = player.unfulfilled;
    unfulfilled.retain(|(_, violation)| violation.at == end);
    if !unfulfilled.is_empty() && player.engine.record().faults.iter().any(|bar| bar.to.is_none()) {
        unfulfilled.clear();
    }
    Ok(Played {
        system,
        settings,
        schedule: player.schedule,
        end,
        transcript: player.transcript,
        failures: player.failures,
        unfulfilled,
        engine: player.engine,
    })
}

struct Player {
    /// Events that may happen in all.
    most: u64,
    engine: Box<dyn Engine>,
    schedule: Schedule,
    transcript: String,
    failures: Vec<(u32, Text)>,
    /// Milestones reached when the script last stopped waiting.
    since: Reached,
    times: bool,
    expected_violations: Vec<String>,
    unfulfilled: Vec<(String, Violation)>,
    cited: Vec<(u32, String)>,
    /// Claims of which a failure says already that they are violated.
    told: Vec<String>,
}

impl Player {
    fn check(&self, script: &Script) -> Result<(), Diagnostic> {
        for (line, item) in &script.items {
            let checked = match item {
                Item::Do(command) => self.engine.check(command),
                Item::Until { condition, .. } | Item::Expect(condition) => self.engine.check_condition(condition),
                Item::Run(_) | Item::At(_) | Item::Settle { .. } | Item::Show { .. } => Ok(()),
            };
            checked.map_err(|(message, hint)| {
                let raw = text(script, *line);
                let column = quoted_column(raw, &message).unwrap_or_else(|| column(script, *line));
                let wrong = alone(raw, Wrong { column, message, hint });
                wrong.at_line(*line)
            })?;
        }
        Ok(())
    }

    /// Nobody can wait for an instant that is over, nor for what can never be.
    fn can_come(&self, script: &Script, line: u32, item: &Item) -> Result<(), Diagnostic> {
        let now = self.engine.position().time;
        let (message, hint) = match item {
            Item::At(position) if position.time < now => (
                text!("{time} is in the past: the run is already at {now} s", time = position.to_script()),
                "move this line up, or use a later time",
            ),
            Item::Until { condition, .. } if !self.engine.satisfies(condition, &self.since) => {
                let Some(why) = self.engine.hopeless(condition) else { return Ok(()) };
                (text!("this condition can never become true: {why}"), "send a request before this line")
            }
            _ => return Ok(()),
        };
        Err(Diagnostic { line, column: column(script, line), message, hint: hint.into() })
    }

    fn carry_out(&mut self, line: u32, item: &Item) {
        match item {
            Item::Do(command) => {
                let at = self.engine.position();
                self.schedule.insert(Entry { at, command: command.clone() });
                self.write(at.time, &format!("> {command}"));
                let outcome = self.engine.act(command);
                self.drain();
                if let Err(none) = outcome {
                    self.write(at.time, &format!("  no effect: {}", none.0));
                }
            }
            Item::Run(span) => {
                let until = self.engine.position().time + *span;
                self.run(until);
            }
            Item::At(position) => self.run_to(*position),
            Item::Until { condition, within } => self.wait(line, condition, *within),
            Item::Settle { within } => self.settle(line, *within),
            Item::Expect(condition) => self.expect(line, condition),
            Item::Show { notes, messages, times } => {
                self.times = *times;
                self.engine.listen(*notes, *messages);
            }
        }
    }

    fn write(&mut self, time: Time, words: &str) {
        if self.times {
            let _infallible = write!(self.transcript, "{:<12}  ", time.to_string());
        }
        self.transcript.push_str(words);
        self.transcript.push('\n');
    }

    fn drain(&mut self) {
        for (time, words) in self.engine.heard() {
            self.write(time, &words);
        }
    }

    fn run(&mut self, until: Time) {
        self.step_while(|engine| engine.next().is_some_and(|next| next <= until));
        self.engine.advance(until);
        self.since = self.engine.reached();
    }

    fn run_to(&mut self, position: Position) {
        self.step_while(|engine| {
            let here = engine.position();
            engine.next().is_some_and(|next| {
                let k = if next > here.time { 0 } else { here.seq };
                Position { time: next, seq: k + 1 } <= position
            })
        });
        self.engine.advance(position.time);
        self.since = self.engine.reached();
    }

    /// Steps while something should still happen, and the script may still go on.
    fn step_while(&mut self, mut goes_on: impl FnMut(&dyn Engine) -> bool) {
        while !self.is_exhausted() && goes_on(self.engine.as_ref()) && self.engine.step() {}
        self.drain();
    }

    fn is_exhausted(&self) -> bool {
        self.engine.events() >= self.most
    }

    fn wait(&mut self, line: u32, condition: &Condition, within: Span) {
        let deadline = self.engine.position().time + within;
        let since = std::mem::take(&mut self.since);
        let begun = self.engine.position().time;
        self.step_while(|engine| {
            !engine.satisfies(condition, &since)
                && engine.next().is_some_and(|next| next <= deadline)
                && engine.hopeless(condition).is_none()
        });
        if !self.is_exhausted() && !self.engine.satisfies(condition, &since) {
            let why = self.engine.explain(condition);
            let waited = self.engine.hopeless(condition).map_or(within, |_| self.engine.position().time.since(begun));
            self.fail(line, text!("timed out after {waited}: {why}"));
        }
        self.since = self.engine.reached();
    }

    fn settle(&mut self, line: u32, within: Span) {
        let deadline = self.engine.position().time + within;
        let mut calm_since = self.engine.position().time;
        self.step_while(|engine| {
            let now = engine.position().time;
            if !engine.is_calm() {
                calm_since = now;
            }
            calm_since = calm_since.max(engine.last_of_interest());
            let is_over = |next: Time| engine.is_calm() && next.since(calm_since) > CALM;
            engine.next().is_some_and(|next| next <= deadline && !is_over(next))
        });
        let calm_until = (calm_since + CALM).min(deadline);
        self.engine.advance(calm_until);
        // Where nothing is to come, whoever waits does so for ever.
        let goes_on = self.engine.next().is_some();
        if !self.is_exhausted() && goes_on && !self.engine.is_calm() {
            self.fail(line, text!("the run did not settle within {within}"));
        }
        self.since = self.engine.reached();
    }

    fn expect(&mut self, line: u32, condition: &Condition) {
        if let Condition::Claim { name, holds } = condition {
            if *holds {
                self.cited.push((line, name.clone()));
            } else {
                self.expected_violations.push(name.clone());
            }
        }
        let time = self.engine.position().time;
        let so = self.engine.satisfies(condition, &Reached::default());
        let words = condition_words(condition);
        if so {
            self.write(time, &format!("expect {words}: ok"));
        } else {
            if let Condition::Claim { name, holds: true } = condition {
                self.told.push(name.clone());
            }
            let why = self.engine.explain(condition);
            self.write(time, &format!("expect {words}: FAILED, {why}"));
            self.failures.push((line, text!("expected `{words}`: {why}", words = Text::verbatim(words))));
        }
        if let (Condition::Claim { name, holds: false }, true) = (condition, so)
            && let Some(Promise::Broken(says)) = self.engine.judge(name)
        {
            self.write(time, &format!("  {says}"));
            let eventual = |claim: &Claim| claim.name == name && claim.expectation == Expectation::Eventually;
            if self.engine.claims().iter().any(eventual) {
                let violation = Violation { at: self.engine.position(), message: says, nodes: Vec::new() };
                self.unfulfilled.push((name.clone(), violation));
            }
        }
    }

    fn fail(&mut self, line: u32, words: Text) {
        let time = self.engine.position().time;
        self.write(time, &format!("FAILED: {words}"));
        self.failures.push((line, words));
    }

    /// A violation that no line expected, and a claim that was cited and never had anything to judge, are failures.
    fn close(&mut self) {
        for Claim { name, expectation, premises, violation, over, .. } in self.engine.claims() {
            let expected = self.expected_violations.iter().any(|other| other == name);
            if let Some(violation) = violation.filter(|_| !expected && !self.told.iter().any(|told| told == name)) {
                self.fail(
                    0,
                    text!(
                        "{name} is violated at {time} s: {why}",
                        name = Text::verbatim(name),
                        time = violation.at.time,
                        why = violation.message
                    ),
                );
            }
            if premises == 0 && over.is_none() && expectation != Expectation::Eventually {
                let cited = self.cited.iter().find(|(_, other)| other == name).map(|(line, _)| *line);
                if let Some(line) = cited {
                    self.fail(line, text!("{name} was never exercised in this run", name = Text::verbatim(name)));
                }
            }
        }
    }
}

fn condition_words(condition: &Condition) -> String {
    match condition {
        Condition::Milestone { name, times: 1 } => name.clone(),
        Condition::Milestone { name, times } => format!("{name} x{times}"),
        Condition::Claim { name, holds } => format!("{name} {}", if *holds { "holds" } else { "violated" }),
        Condition::Over { name } => format!("{name} unchecked"),
        Condition::Is { node, words, so } => format!("{node} is {}{words}", if *so { "" } else { "not " }),
        Condition::Has { node, word, upto, so } => {
            format!("{node} has {}{word} {upto}", if *so { "" } else { "not " })
        }
        Condition::Last { client, outcome, answer } => {
            let outcome = match outcome {
                LastOutcome::Done => "ok",
                LastOutcome::Refused => "failed",
                LastOutcome::Unknown => "indeterminate",
                LastOutcome::Pending => "pending",
                LastOutcome::Idle => "idle",
            };
            answer.as_ref().map_or(format!("{client} {outcome}"), |answer| format!("{client} {outcome} {answer}"))
        }
        Condition::Leader { node } => format!("leader {node}"),
        Condition::NoLeader => "no leader".to_owned(),
        Condition::Kept(n) => format!("kept {n}"),
        Condition::Lost(n) => format!("lost {n}"),
    }
}

fn text(script: &Script, line: u32) -> &str {
    script.source.lines().nth(line.saturating_sub(1) as usize).unwrap_or("")
}

fn column(script: &Script, line: u32) -> u32 {
    let raw = text(script, line);
    (raw.len() - raw.trim_start().len()) as u32 + 1
}

/// The column of the words that an error message quotes in backticks, if they are among the line's arguments.
fn quoted_column(line: &str, message: &str) -> Option<u32> {
    let quoted = message.split('`').nth(1)?.to_ascii_lowercase();
    let at = line.to_ascii_lowercase().find(&format!(" {quoted}"))?;
    Some(line[..at].chars().count() as u32 + 2)
}
