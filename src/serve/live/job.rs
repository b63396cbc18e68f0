//! Script lines that run in wall-clock time, while the cluster and other jobs go on.

use std::collections::VecDeque;

use engine::command::Command;
use engine::script::{Condition, Script, Statement};
use engine::{Engine, MilestoneCounts};
use serde::Serialize;
use sim::{Span, Time};
use text::Diagnostic;
use tokio::sync::oneshot;

use crate::validation::first_column;

/// The milestone of a won election.
const ELECTED: &str = "elected";

/// The lines of one request to the control endpoint, or those of the script that is served.
pub(crate) struct Job {
    lines: VecDeque<Line>,
    /// When the first of `lines` began to wait.
    waiting_since: Option<Time>,
    /// `until` counts milestones from here.
    baseline: MilestoneCounts,
    results: Vec<LineResult>,
    /// `None` for the served script, which goes on after a failure.
    reply: Option<oneshot::Sender<JobReport>>,
}

struct Line {
    number: u32,
    column: u32,
    text: String,
    statement: Statement,
}

#[derive(Debug, Serialize)]
pub(crate) struct LineResult {
    line: u32,
    text: String,
    /// Why a command changed nothing.
    #[serde(skip_serializing_if = "Option::is_none")]
    no_effect: Option<String>,
    /// The operation that a condition on a client was about.
    #[serde(skip_serializing_if = "Option::is_none")]
    result: Option<String>,
}

pub(crate) struct JobReport {
    pub time: Time,
    pub leader: Option<String>,
    /// Of the lines that succeeded.
    pub results: Vec<LineResult>,
    pub failure: Option<Diagnostic>,
}

/// The result of [`Job::poll`].
pub(crate) enum Progress {
    /// The caller must execute the command, and then call [`Job::command_done`].
    Execute(Command),
    Waiting,
    /// An `until` has seen its milestone.
    ReachedMilestone,
    Failed(Diagnostic),
    Done,
}

impl Job {
    pub fn new(script: Script, baseline: MilestoneCounts, reply: Option<oneshot::Sender<JobReport>>) -> Job {
        let source: Vec<&str> = script.source.lines().collect();
        let line = |(number, statement): (u32, Statement)| {
            let text = source[number as usize - 1];
            Line { number, column: first_column(text), text: text.trim().to_owned(), statement }
        };
        let lines = script.statements.into_iter().map(line).collect();
        Job { lines, waiting_since: None, baseline, results: Vec::new(), reply }
    }

    /// Whether the lines came from the control endpoint.
    pub fn is_request(&self) -> bool {
        self.reply.is_some()
    }

    /// The time at which the current wait ends at the latest.
    pub fn deadline(&self) -> Option<Time> {
        let since = self.waiting_since?;
        match self.lines.front()?.statement {
            Statement::Run(span) | Statement::Until { within: span, .. } | Statement::Settle { within: span } => {
                Some(since + span)
            }
            Statement::At(position) => Some(position.time),
            Statement::Command(_) | Statement::Expect(_) | Statement::Show { .. } => None,
        }
    }

    /// Whether the job waits for a condition that holds now. Cheap enough for every event, because it leaves out the
    /// conditions that need a node's view.
    pub fn is_ready(&self, engine: &dyn Engine) -> bool {
        match self.lines.front().map(|line| &line.statement) {
            Some(Statement::Until { condition: Condition::State { .. } | Condition::Counter { .. }, .. }) => false,
            Some(Statement::Until { condition, .. }) => self.has_reached(condition, engine),
            _ => false,
        }
    }

    /// A node is elected before a quorum follows it. A request waits for that too, so that its sender finds a leader.
    fn has_reached(&self, condition: &Condition, engine: &dyn Engine) -> bool {
        let needs_leader =
            self.is_request() && matches!(condition, Condition::Milestone { name, .. } if name == ELECTED);
        engine.satisfies(condition, &self.baseline) && (!needs_leader || engine.leader().is_some())
    }

    /// Completes the lines that need nothing more.
    pub fn poll(&mut self, engine: &dyn Engine) -> Progress {
        let now = engine.position().time;
        loop {
            let since = *self.waiting_since.get_or_insert(now);
            let is_due = self.deadline().is_some_and(|deadline| deadline <= now);
            let Some(line) = self.lines.front() else { return Progress::Done };
            let operation = |condition: &Condition| {
                matches!(condition, Condition::LastOperation { .. }).then(|| engine.explain(condition).to_string())
            };
            let outcome = match &line.statement {
                Statement::Command(command) => return Progress::Execute(command.clone()),
                Statement::Show { .. } => Ok(None),
                Statement::Run(_) | Statement::At(_) if is_due => Ok(None),
                Statement::Expect(condition) if engine.satisfies(condition, &MilestoneCounts::default()) => {
                    Ok(operation(condition))
                }
                Statement::Expect(condition) => Err(Diagnostic::new(
                    format!("`{}` failed: {}", line.text, engine.explain(condition)),
                    "`until` waits for a condition",
                )),
                Statement::Until { condition, .. } if self.has_reached(condition, engine) => Ok(operation(condition)),
                Statement::Until { condition, within } if is_due => Err(timed_out(*within, &engine.explain(condition))),
                Statement::Until { condition, .. } if engine.unreachable_reason(condition).is_some() => {
                    let message = format!("this condition can no longer become true: {}", engine.explain(condition));
                    Err(Diagnostic::new(message, "`until c1 idle` waits for any outcome"))
                }
                Statement::Settle { .. } if has_settled(engine, since) => Ok(None),
                Statement::Settle { within } if is_due => Err(timed_out(*within, "the cluster is still busy")),
                _ => return Progress::Waiting,
            };
            let is_milestone =
                matches!(line.statement, Statement::Until { condition: Condition::Milestone { .. }, .. });
            if !matches!(line.statement, Statement::Expect(_) | Statement::Show { .. }) {
                self.baseline = engine.milestone_counts();
            }
            match outcome {
                Ok(result) => self.complete_line(None, result),
                Err(error) => {
                    let error = error.at(line.number, line.column);
                    self.next_line();
                    return Progress::Failed(error);
                }
            }
            if is_milestone {
                return Progress::ReachedMilestone;
            }
        }
    }

    pub fn command_done(&mut self, no_effect: Option<String>) {
        self.complete_line(no_effect, None);
    }

    fn complete_line(&mut self, no_effect: Option<String>, result: Option<String>) {
        if let Some(Line { number, text, .. }) = self.next_line() {
            self.results.push(LineResult { line: number, text, no_effect, result });
        }
    }

    fn next_line(&mut self) -> Option<Line> {
        self.waiting_since = None;
        self.lines.pop_front()
    }

    /// Answers the request.
    pub fn finish(self, engine: &dyn Engine, failure: Option<Diagnostic>) {
        let (time, leader) = (engine.position().time, engine.leader().map(|id| engine.node_name(id)));
        if let Some(reply) = self.reply {
            let _disconnected = reply.send(JobReport { time, leader, results: self.results, failure });
        }
    }
}

fn timed_out(within: Span, reason: &str) -> Diagnostic {
    Diagnostic::new(format!("timed out after {within}: {reason}"), "`within 2min` at the end of the line waits longer")
}

fn has_settled(engine: &dyn Engine, since: Time) -> bool {
    let quiet = engine.position().time.since(since.max(engine.last_activity()));
    quiet >= engine::play::SETTLE_TIME && engine.is_quiescent()
}
