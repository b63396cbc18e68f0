//! Turns the steps that a system reports after a fault into a [`Story`] of at most five, with a result.

use describe::calls::CallCounts;
use describe::story::{Step, duration};
use sim::{Span, Time};
use text::{Text, text};
use worker_api::frame::{OperationFrame, Outcome, Position};
use worker_api::story::{Story, StoryStep};

use crate::StoryProgress;

const MIN_STEPS: usize = 3;
const MAX_STEPS: usize = 5;
/// While only routine messages flow, the system is asked this often.
const POLL_INTERVAL: Span = Span::millis(100);
/// Bounds the work for a busy run.
const MAX_POLLS: u32 = 2_500;
/// The result follows the last step once no request is pending, within these limits.
const MIN_SETTLING: Span = Span::millis(200);
const MAX_SETTLING: Span = Span::seconds(2);
/// A request that takes this long counts as having waited.
const NOTICEABLE_WAIT: Span = Span::millis(500);

#[derive(Clone)]
pub struct Narrator {
    start: Position,
    told: Vec<Step>,
    /// One for each of `told`.
    placed: Vec<StoryStep>,
    /// The fault itself and the clients' next requests. They complete a story for which the system has too few steps.
    general: Vec<StoryStep>,
    result: Option<StoryStep>,
    next_poll: Time,
    polls: u32,
}

/// The fault's effect on the clients so far.
pub struct Costs<'a> {
    pub completed: &'a [OperationFrame],
    /// Includes the pending operations.
    pub recent: Vec<OperationFrame>,
    /// Present if calls to a service are the subject.
    pub calls: Option<CallCounts>,
    /// Whether requests wait even without a fault, as for a lock.
    pub is_waiting_normal: bool,
    pub lost_writes: usize,
    pub are_writes_safe: bool,
}

fn place(at: Position, step: &Step) -> StoryStep {
    let text = text!("{sentence}.", sentence = step.text.capitalized());
    StoryStep { at, until: None, text, actors: step.actors.clone(), is_reason: step.is_reason }
}

impl Narrator {
    pub fn new(start: Position, fault: Option<Step>) -> Narrator {
        let general = fault.iter().map(|step| place(start, step)).collect();
        Narrator { start, told: Vec::new(), placed: Vec::new(), general, result: None, next_poll: start.time, polls: 0 }
    }

    pub fn told(&self) -> &[Step] {
        &self.told
    }

    fn has_ended(&self) -> bool {
        self.told.last().is_some_and(|step| step.is_last)
    }

    fn needs_general_steps(&self) -> bool {
        self.told.len() < MIN_STEPS
    }

    fn last_position(&self) -> Position {
        let general = self.general.last().filter(|_| self.needs_general_steps());
        self.placed.last().into_iter().chain(general).map(|step| step.at).max().unwrap_or(self.start)
    }

    pub fn wants_steps(&self, at: Position, is_eventful: bool) -> bool {
        !self.has_ended() && (is_eventful || at.time >= self.next_poll)
    }

    /// Withdraws the states that have ended, and tells the first step that is new.
    pub fn consider(&mut self, at: Position, current: Vec<Step>) {
        self.polls += 1;
        self.next_poll = at.time + POLL_INTERVAL;

        for (told, placed) in self.told.iter().zip(&mut self.placed) {
            if told.is_state && current.iter().all(|step| step.kind != told.kind) {
                placed.until.get_or_insert(at);
            }
        }

        if let Some(step) = current.into_iter().find(|step| self.told.iter().all(|told| told.kind != step.kind)) {
            self.placed.push(place(at, &step));
            self.told.push(step);
            self.result = None;
            self.next_poll = at.time;
        }
    }

    /// Notes how the latest request has ended.
    pub fn consider_request(&mut self, at: Position, client: &str, operation: &OperationFrame) {
        let is_new =
            operation.completed_at == Some(at.time) && self.general.last().is_some_and(|last| last.at.time < at.time);
        if !is_new || self.general.len() + self.told.len() >= MIN_STEPS || self.has_ended() {
            return;
        }

        let (request, time) = (Text::verbatim(&operation.request), duration(at.time.since(operation.invoked_at)));
        let text = match operation.outcome {
            Outcome::Ok => text!("{client}'s `{request}` succeeds after {time}"),
            Outcome::Failed => text!("{client}'s `{request}` fails after {time}"),
            _ => text!("{client} gets no answer to `{request}`, and cannot know whether it was applied"),
        };
        self.general.push(place(at, &Step::new("request", [operation.id.client], text)));
        self.result = None;
    }

    pub fn wants_result(&self, at: Position, has_pending_requests: bool) -> bool {
        let delay = if self.has_ended() && !has_pending_requests { MIN_SETTLING } else { MAX_SETTLING };
        self.result.is_none() && at.time >= self.last_position().time + delay
    }

    pub fn conclude(&mut self, at: Position, costs: &Costs<'_>) {
        let mut clauses: Vec<Text> = self.told.iter().filter_map(|step| step.outcome.clone()).collect();
        let troubles = costs.troubles(at.time);
        let time = duration(at.time.since(self.start.time));
        if costs.calls.is_some_and(|calls| calls.total() == 0) {
            clauses.push(text!("no call ended in the first {time}"));
        } else if let Some(calls) = costs.calls {
            clauses.push(text!(
                "{failed} of {total} calls failed in the first {time}",
                failed = calls.failed,
                total = calls.total()
            ));
        } else if clauses.is_empty() && troubles.is_empty() {
            clauses.push(text!("no request failed in the first {time}"));
        }
        clauses.extend(troubles);

        match costs.lost_writes {
            0 if costs.are_writes_safe && !costs.is_waiting_normal => {
                clauses.push(text!("no acknowledged write was lost"))
            }
            0 => {}
            1 => clauses.push(text!("an acknowledged write was lost")),
            count => clauses.push(text!("{count} acknowledged writes were lost")),
        }
        self.result = Some(place(at, &Step::new("result", [], Text::join("{first}; {next}", clauses))));
    }

    pub fn progress(&self, at: Position) -> StoryProgress {
        match (self.has_ended(), self.result.is_some()) {
            (true, true) => StoryProgress::Finished,
            (true, false) => StoryProgress::Ending,
            (false, true) if self.polls >= MAX_POLLS => StoryProgress::Finished,
            (false, true) => StoryProgress::Quiet,
            _ if self.told.is_empty() => StoryProgress::Ending,
            _ if self.placed.last().is_some_and(|step| step.at == at) => StoryProgress::NewStep,
            _ => StoryProgress::Unfolding,
        }
    }

    pub fn story(&self) -> Story {
        let mut own: Vec<(&Step, &StoryStep)> = self.told.iter().zip(&self.placed).collect();
        while own.len() > MAX_STEPS {
            let importance = |index: &usize| own[*index].0.is_reason || own[*index].0.outcome.is_some();
            own.remove((1..own.len()).min_by_key(importance).unwrap_or_default());
        }

        let general = self.general.iter().filter(|_| self.needs_general_steps());
        let mut steps: Vec<StoryStep> = own.into_iter().map(|(_, step)| step).chain(general).cloned().collect();
        steps.sort_by_key(|step| step.at);
        steps.dedup_by_key(|step| step.at);
        Story { start: self.start, result: self.result.clone().filter(|_| !steps.is_empty()), steps }
    }
}

impl Costs<'_> {
    fn troubles(&self, now: Time) -> Vec<Text> {
        let (succeeded, failed): (Vec<_>, Vec<_>) = self.completed.iter().partition(|it| it.outcome == Outcome::Ok);
        let pending = self.recent.iter().filter(|it| it.outcome == Outcome::Pending);
        let has_waited = |it: &&OperationFrame| it.completed_at.unwrap_or(now).since(it.invoked_at) >= NOTICEABLE_WAIT;

        let waited = match succeeded.into_iter().chain(pending).filter(has_waited).count() {
            _ if self.is_waiting_normal => None,
            0 => None,
            1 => Some(text!("1 request was held up")),
            count => Some(text!("{count} requests were held up")),
        };
        let failed = match failed.len() {
            0 => None,
            1 => Some(text!("1 request failed or timed out")),
            count => Some(text!("{count} requests failed or timed out")),
        };
        waited.into_iter().chain(failed).collect()
    }
}
