//! Plays a script to its end, producing its transcript, its failed expectations and the equivalent timed schedule.

use std::fmt::Write as _;

use sim::{Expectation, KnownProblem, Settings, Span, Time};
use text::{Text, text};
use worker_api::Diagnostic;
use worker_api::frame::{Position, Violation};

use crate::schedule::{Schedule, ScheduleEntry};
use crate::script::{Condition, ExpectedOutcome, Script, Statement, hint_one_command_per_line};
use crate::system::{self, RecordOptions, System};
use crate::{Engine, MilestoneCounts, PropertyReport, PropertyStatus, spelling};

/// The result of playing a script.
pub struct Playback {
    pub system: &'static dyn System,
    pub settings: Settings,
    pub engine: Box<dyn Engine>,
    pub schedule: Schedule,
    pub end: Position,
    pub transcript: String,
    /// Failed expectations with their line numbers. Line 0 marks a violation that no line expected.
    pub failures: Vec<(u32, Text)>,
    /// Liveness properties that the script expects to be violated at its end, with all faults healed.
    pub liveness_violations: Vec<(String, Violation)>,
    /// The first `expect` that failed or `until` that timed out.
    pub first_unmet: Option<UnmetCondition>,
}

/// A condition of a script that did not hold.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct UnmetCondition {
    pub condition: Condition,
    /// The statement without its timeout: `expect no leader`.
    pub statement: String,
    /// Where an `until` started to wait; `None` for an `expect`.
    pub waiting_from: Option<Position>,
    /// Where it failed or timed out, and the number of commands before it.
    pub at: Position,
    pub command_count: usize,
}

/// `settle` ends after this long without activity.
pub const SETTLE_TIME: Span = Span::seconds(1);
/// A script fails after this many events, so that playing always terminates.
pub const MAX_EVENTS: u64 = if cfg!(target_family = "wasm") { 1_500_000 } else { 5_000_000 };
/// The same limit for the recording of a live session, which may have run for days.
const MAX_RECORDING_EVENTS: u64 = if cfg!(target_family = "wasm") { MAX_EVENTS } else { 100_000_000 };

impl Playback {
    /// Whether every expectation held and no property was violated unexpectedly.
    pub fn ok(&self) -> bool {
        self.failures.is_empty()
    }

    /// The scenario file: the script's source followed by this transcript.
    pub fn file_contents(&self, script: &Script) -> String {
        format!("{}---\n{}", script.source, self.transcript)
    }
}

/// Plays a script with the system and settings that it selects. Failed expectations are reported in the result.
///
/// # Errors
/// The first invalid line of the script.
pub fn play(systems: &[&'static dyn System], script: &Script, options: RecordOptions) -> Result<Playback, Diagnostic> {
    let (system, settings) = system::settings(systems, script)?;
    play_with(script, system, settings, options)
}

/// Like [`play`], with settings that may differ from the script's own.
///
/// # Errors
/// The first invalid line of the script.
pub fn play_with(
    script: &Script,
    system: &'static dyn System,
    settings: Settings,
    options: RecordOptions,
) -> Result<Playback, Diagnostic> {
    let max_events = if settings.external_clients() > 0 { MAX_RECORDING_EVENTS } else { MAX_EVENTS };
    play_with_limit(script, system, settings, options, max_events)
}

/// Like [`play_with`], with a custom limit on the number of events.
///
/// # Errors
/// The first invalid line of the script.
pub fn play_with_limit(
    script: &Script,
    system: &'static dyn System,
    settings: Settings,
    options: RecordOptions,
    max_events: u64,
) -> Result<Playback, Diagnostic> {
    system::validate_script(system, &settings, script)?;
    let mut player = Player {
        max_events,
        engine: system.start(&settings, options),
        schedule: Schedule::default(),
        transcript: String::new(),
        failures: Vec::new(),
        milestone_baseline: MilestoneCounts::default(),
        shows_times: false,
        expected_violations: Vec::new(),
        liveness_violations: Vec::new(),
        expected_to_hold: Vec::new(),
        reported: Vec::new(),
        first_unmet: None,
    };
    validate_statements(&*player.engine, script)?;
    player.engine.enable_transcript(false, false);
    for (line, statement) in &script.statements {
        player.check_reachable(script, *line, statement)?;
        player.execute_statement(*line, statement);
        if player.is_exhausted() {
            player.fail(*line, text!("stopped at the limit of {max_events} events"));
            break;
        }
    }
    player.check_final_properties();
    player.report_known_problems();
    let end = player.engine.position();
    let mut liveness_violations = player.liveness_violations;
    liveness_violations.retain(|(_, violation)| violation.at == end);
    if !liveness_violations.is_empty() && player.engine.timeline_data().faults.iter().any(|bar| bar.to.is_none()) {
        liveness_violations.clear();
    }
    Ok(Playback {
        system,
        settings,
        schedule: player.schedule,
        end,
        transcript: player.transcript,
        failures: player.failures,
        liveness_violations,
        first_unmet: player.first_unmet,
        engine: player.engine,
    })
}

/// Checks that a script's statements name only things that exist in the run.
///
/// # Errors
/// The first invalid line.
pub fn validate_statements(engine: &dyn Engine, script: &Script) -> Result<(), Diagnostic> {
    for (line, statement) in &script.statements {
        let checked = match statement {
            Statement::Command(command) => engine.validate_command(command),
            Statement::Until { condition, .. } | Statement::Expect(condition) => {
                engine.validate_condition(condition).and_then(|()| spelling::check_status_words(condition, script))
            }
            Statement::Run(_) | Statement::At(_) | Statement::Settle { .. } | Statement::Show { .. } => Ok(()),
        };
        checked.map_err(|error| {
            let raw = source_line(script, *line);
            let column = argument_column(raw, &error.message).unwrap_or_else(|| column(script, *line));
            hint_one_command_per_line(raw, error).at(*line, column)
        })?;
    }
    Ok(())
}

struct Player {
    max_events: u64,
    engine: Box<dyn Engine>,
    schedule: Schedule,
    transcript: String,
    failures: Vec<(u32, Text)>,
    /// The milestone counts at the end of the last statement that advanced time.
    milestone_baseline: MilestoneCounts,
    shows_times: bool,
    expected_violations: Vec<&'static str>,
    liveness_violations: Vec<(String, Violation)>,
    expected_to_hold: Vec<(u32, &'static str)>,
    /// Properties whose violation is already reported as a failure.
    reported: Vec<&'static str>,
    first_unmet: Option<UnmetCondition>,
}

impl Player {
    /// Rejects waiting for a time in the past, or for a condition that can never hold.
    fn check_reachable(&self, script: &Script, line: u32, statement: &Statement) -> Result<(), Diagnostic> {
        let now = self.engine.position().time;
        let (message, hint) = match statement {
            Statement::At(position) if position.time < now => (
                text!("{time} is in the past: the run is already at {now} s", time = position.to_script()),
                "move this line up, or use a later time",
            ),
            Statement::Until { condition, .. } if !self.engine.satisfies(condition, &self.milestone_baseline) => {
                let Some(reason) = self.engine.unreachable_reason(condition) else { return Ok(()) };
                (text!("this condition can never become true: {reason}"), "send a request before this line")
            }
            _ => return Ok(()),
        };
        Err(Diagnostic { line, column: column(script, line), message, hint: hint.into() })
    }

    fn execute_statement(&mut self, line: u32, statement: &Statement) {
        match statement {
            Statement::Command(command) => {
                let at = self.engine.position();
                self.schedule.insert(ScheduleEntry { at, command: command.clone() });
                self.write(at.time, &format!("> {command}"));
                let outcome = self.engine.execute(command);
                self.drain_transcript();
                if let Err(no_effect) = outcome {
                    self.write(at.time, &format!("  no effect: {}", no_effect.0));
                }
            }
            Statement::Run(span) => {
                let until = self.engine.position().time + *span;
                self.run_until_time(until);
            }
            Statement::At(position) => self.run_to(*position),
            Statement::Until { condition, within } => self.run_until_condition(line, condition, *within),
            Statement::Settle { within } => self.settle(line, *within),
            Statement::Expect(condition) => self.expect(line, condition),
            Statement::Show { notes, messages, times: shows_times } => {
                self.shows_times = *shows_times;
                self.engine.enable_transcript(*notes, *messages);
            }
        }
    }

    fn write(&mut self, time: Time, text: &str) {
        if self.shows_times {
            let _infallible = write!(self.transcript, "{:<12}  ", time.to_string());
        }
        self.transcript.push_str(text);
        self.transcript.push('\n');
    }

    fn drain_transcript(&mut self) {
        for (time, text) in self.engine.take_transcript() {
            self.write(time, &text);
        }
    }

    fn run_until_time(&mut self, until: Time) {
        self.step_while(|engine| engine.next_event_time().is_some_and(|next| next <= until));
        self.engine.advance(until);
        self.milestone_baseline = self.engine.milestone_counts();
    }

    fn run_to(&mut self, position: Position) {
        self.step_while(|engine| {
            let here = engine.position();
            engine.next_event_time().is_some_and(|next| {
                let seq = if next > here.time { 0 } else { here.seq };
                Position { time: next, seq: seq + 1 } <= position
            })
        });
        self.engine.advance(position.time);
        self.milestone_baseline = self.engine.milestone_counts();
    }

    /// Executes events while `should_continue` holds and the event limit is not reached.
    fn step_while(&mut self, mut should_continue: impl FnMut(&dyn Engine) -> bool) {
        while !self.is_exhausted() && should_continue(self.engine.as_ref()) && self.engine.step() {}
        self.drain_transcript();
    }

    fn is_exhausted(&self) -> bool {
        self.engine.event_count() >= self.max_events
    }

    fn run_until_condition(&mut self, line: u32, condition: &Condition, within: Span) {
        let deadline = self.engine.position().time + within;
        let milestone_baseline = std::mem::take(&mut self.milestone_baseline);
        let from = self.engine.position();
        let start = from.time;
        self.step_while(|engine| {
            !engine.satisfies(condition, &milestone_baseline)
                && engine.next_event_time().is_some_and(|next| next <= deadline)
                && engine.unreachable_reason(condition).is_none()
        });
        if !self.is_exhausted() && !self.engine.satisfies(condition, &milestone_baseline) {
            let reason = self.engine.explain(condition);
            let waited =
                self.engine.unreachable_reason(condition).map_or(within, |_| self.engine.position().time.since(start));
            self.record_unmet(condition, Some(from), Position { time: start + waited, seq: u32::MAX });
            self.fail(line, text!("timed out after {waited}: {reason}"));
        }
        self.milestone_baseline = self.engine.milestone_counts();
    }

    fn settle(&mut self, line: u32, within: Span) {
        let deadline = self.engine.position().time + within;
        let mut quiet_since = self.engine.position().time;
        self.step_while(|engine| {
            let now = engine.position().time;
            if !engine.is_quiescent() {
                quiet_since = now;
            }
            quiet_since = quiet_since.max(engine.last_activity());
            let has_settled = |next: Time| engine.is_quiescent() && next.since(quiet_since) > SETTLE_TIME;
            engine.next_event_time().is_some_and(|next| next <= deadline && !has_settled(next))
        });
        let quiet_until = (quiet_since + SETTLE_TIME).min(deadline);
        self.engine.advance(quiet_until);
        // With no event left, pending operations stay pending forever, which counts as settled.
        let has_next_event = self.engine.next_event_time().is_some();
        if !self.is_exhausted() && has_next_event && !self.engine.is_quiescent() {
            self.fail(line, text!("the run did not settle within {within}"));
        }
        self.milestone_baseline = self.engine.milestone_counts();
    }

    fn expect(&mut self, line: u32, condition: &Condition) {
        let property = match condition {
            Condition::Property { name, holds } => self.engine.property_name(name).map(|name| (name, *holds)),
            _ => None,
        };
        match property {
            Some((name, true)) => self.expected_to_hold.push((line, name)),
            Some((name, false)) => self.expected_violations.push(name),
            None => {}
        }
        let time = self.engine.position().time;
        let is_satisfied = self.engine.satisfies(condition, &MilestoneCounts::default());
        let text = format_condition(condition);
        if is_satisfied {
            self.write(time, &format!("expect {text}: ok"));
        } else {
            if let Some((name, true)) = property {
                self.reported.push(name);
            }
            let reason = self.engine.explain(condition);
            self.record_unmet(condition, None, self.engine.position());
            self.write(time, &format!("expect {text}: FAILED, {reason}"));
            self.failures.push((line, text!("expected `{words}`: {reason}", words = Text::verbatim(text))));
        }
        if is_satisfied
            && let Some((name, false)) = property
            && let Some(PropertyStatus::Violated(message)) = self.engine.property_status(name)
        {
            self.write(time, &format!("  {message}"));
            let is_liveness =
                |property: &PropertyReport| property.name == name && property.expectation == Expectation::Eventually;
            if self.engine.properties().iter().any(is_liveness) {
                let violation = Violation { at: self.engine.position(), message, nodes: Vec::new() };
                self.liveness_violations.push((name.to_owned(), violation));
            }
        }
    }

    fn record_unmet(&mut self, condition: &Condition, waiting_from: Option<Position>, at: Position) {
        let keyword = if waiting_from.is_some() { "until" } else { "expect" };
        self.first_unmet.get_or_insert_with(|| UnmetCondition {
            condition: condition.clone(),
            statement: format!("{keyword} {}", format_condition(condition)),
            waiting_from,
            at,
            command_count: self.schedule.len(),
        });
    }

    fn fail(&mut self, line: u32, text: Text) {
        let time = self.engine.position().time;
        self.write(time, &format!("FAILED: {text}"));
        self.failures.push((line, text));
    }

    fn report_known_problems(&mut self) {
        let time = self.engine.position().time;
        let mut explained = Vec::new();
        for (property, problem) in self.engine.known_problems() {
            self.write(time, &format!("{} ({property} does not hold)", known_problem_text(problem)));
            if !explained.contains(&problem) {
                explained.push(problem);
                self.write(time, &format!("  {}", problem.explanation));
            }
        }
    }

    /// Fails for each unexpected violation, and for each property that was expected to hold but never exercised.
    fn check_final_properties(&mut self) {
        for PropertyReport { name, expectation, times_exercised, violation, unchecked_reason, .. } in
            self.engine.properties()
        {
            let expected = self.expected_violations.contains(&name);
            if let Some(violation) = violation.filter(|_| !expected && !self.reported.contains(&name)) {
                self.fail(
                    0,
                    text!(
                        "{name} is violated at {time} s: {reason}",
                        name = Text::verbatim(name),
                        time = violation.at.time,
                        reason = violation.message
                    ),
                );
            }
            if times_exercised == 0 && unchecked_reason.is_none() && expectation != Expectation::Eventually {
                let expected_to_hold =
                    self.expected_to_hold.iter().find(|(_, other)| *other == name).map(|(line, _)| *line);
                if let Some(line) = expected_to_hold {
                    self.fail(line, text!("{name} was never exercised in this run", name = Text::verbatim(name)));
                }
            }
        }
    }
}

pub(crate) fn known_problem_text(problem: &KnownProblem) -> Text {
    text!("known problem {name}: {summary}", name = Text::verbatim(problem.name), summary = Text::from(problem.summary))
}

pub(crate) fn format_condition(condition: &Condition) -> String {
    match condition {
        Condition::Milestone { name, times: 1 } => name.clone(),
        Condition::Milestone { name, times: shows_times } => format!("{name} x{shows_times}"),
        Condition::Property { name, holds } => format!("{name} {}", if *holds { "holds" } else { "violated" }),
        Condition::Unchecked { name } => format!("{name} unchecked"),
        Condition::State { node, label: text, expected: is_satisfied } => {
            format!("{node} is {}{text}", if *is_satisfied { "" } else { "not " })
        }
        Condition::Counter { node, name, at_least, expected: is_satisfied } => {
            format!("{node} has {}{name} {at_least}", if *is_satisfied { "" } else { "not " })
        }
        Condition::LastOperation { client, outcome, result } => {
            let outcome = match outcome {
                ExpectedOutcome::Ok => "ok",
                ExpectedOutcome::Failed => "failed",
                ExpectedOutcome::Indeterminate => "indeterminate",
                ExpectedOutcome::Pending => "pending",
                ExpectedOutcome::Idle => "idle",
            };
            result.as_ref().map_or(format!("{client} {outcome}"), |result| format!("{client} {outcome} {result}"))
        }
        Condition::Leader { node } => format!("leader {node}"),
        Condition::KnownProblem { name } => format!("known problem {name}"),
        Condition::NoLeader => "no leader".to_owned(),
        Condition::KeptWrites(n) => format!("kept {n}"),
        Condition::LostWrites(n) => format!("lost {n}"),
    }
}

fn source_line(script: &Script, line: u32) -> &str {
    script.source.lines().nth(line.saturating_sub(1) as usize).unwrap_or("")
}

fn column(script: &Script, line: u32) -> u32 {
    let raw = source_line(script, line);
    (raw.len() - raw.trim_start().len()) as u32 + 1
}

/// The column of the first value of an error message that is among the line's arguments.
fn argument_column(line: &str, message: &Text) -> Option<u32> {
    let lowercase = line.to_ascii_lowercase();
    let mut values = message.values().into_iter().filter(|value| !value.is_empty());
    let at = values.find_map(|value| lowercase.find(&format!(" {}", value.to_ascii_lowercase())))?;
    Some(line[..at].chars().count() as u32 + 2)
}
