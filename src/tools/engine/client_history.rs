//! The client history of a run: calls and returns as clients saw them, for a black-box consistency checker.
//!
//! The history is recorded as the run executes, and checked only on demand.

use std::collections::BTreeMap;

use checkers::history::{self, EventNumber, History, HistoryEntry, Operation, Phase, SourcePosition};
use checkers::models::{Checker, ConsistencyModel, IncrementalChecker};
use checkers::report::{CheckReport, Verdict};
use checkers::value::Value;
use describe::{CheckerOp, Guarantee};
use litemap::LiteMap;
use sim::ChunkedLog;
use sim::{NodeId, OperationId, Time};
use text::{Text, text};
use worker_api::frame::{Outcome, Position};
use worker_api::history::{CheckView, HistoryRow, HistoryView, OperationView};

/// Calls and returns in real-time order.
#[derive(Clone, Debug, Default)]
pub struct ClientHistory {
    events: ChunkedLog<HistoryEvent>,
    /// Crashes per client. A restarted client remembers nothing, so the checker treats it as a new process.
    incarnations: LiteMap<NodeId, u32>,
    ok_count: u64,
}

/// A position, and the trace entry from which to follow the event: a return's own entry, or the cause of a call.
#[derive(Clone, Copy, Debug)]
pub struct TracePoint {
    pub at: Position,
    pub entry: u32,
}

/// An operation, and the client's process that invoked it if there are several.
#[derive(Clone, Debug)]
pub struct OperationKey {
    pub operation: OperationId,
    pub process: Option<String>,
}

#[derive(Clone, Debug)]
struct HistoryEvent {
    at: Position,
    entry: u32,
    operation: OperationId,
    process: Option<String>,
    incarnation: u32,
    kind: EventKind,
    /// The request, the response or the failure reason, as the protocol formats it.
    text: Text,
}

/// The payload is `None` for an operation that the checker ignores, because it neither changes nor reveals state.
#[derive(Clone, Debug)]
enum EventKind {
    Call(Option<CheckerOp>),
    Return(Option<CheckerOp>),
    Fail,
    /// The client gave up, and will never learn the outcome.
    Indeterminate,
}

impl HistoryEvent {
    /// Identifies the event's row in the history diagram.
    fn row_key(&self) -> (NodeId, Option<&str>) {
        (self.operation.client, self.process.as_deref())
    }
}

/// Builds the checker's [`History`]. `calls` maps each of its operations to the index among all calls.
#[derive(Default)]
struct HistoryBuilder {
    history: History,
    calls: Vec<u32>,
    pending: BTreeMap<OperationId, u32>,
    call_count: u32,
}

/// The checker's history, with its mapping back to the run.
pub struct TimedHistory {
    pub history: History,
    /// For each operation of `history`, its index among all calls.
    pub calls: Vec<u32>,
    /// The position of each call and return.
    pub times: Vec<Position>,
}

/// The effect of an event on the checker's history, with the operation's index.
enum HistoryChange {
    Call(u32),
    End(u32),
    None,
}

impl HistoryBuilder {
    fn push(&mut self, event: &HistoryEvent) -> HistoryChange {
        let at = self.history.events;
        self.history.events += 1;
        let (outcome, function) = match &event.kind {
            EventKind::Call(checker_op) => {
                self.call_count += 1;
                let Some(checker_op) = checker_op else { return HistoryChange::None };
                let index = self.history.operations.len() as u32;
                self.pending.insert(event.operation, index);
                self.calls.push(self.call_count - 1);
                let client = [i64::from(event.operation.client.0), i64::from(event.incarnation)].map(Value::Int);
                let session = client.into_iter().chain(event.process.as_deref().map(Value::text));
                self.history.operations.push(Operation {
                    process: Value::list(session),
                    function: checker_op.function.into(),
                    input: checker_op.value.clone(),
                    called_at: at,
                    outcome: history::Outcome::Indeterminate,
                    position: SourcePosition::default(),
                });
                return HistoryChange::Call(index);
            }
            EventKind::Return(Some(checker_op)) => {
                (history::Outcome::Ok { at, value: checker_op.value.clone() }, Some(checker_op.function))
            }
            EventKind::Fail => (history::Outcome::Failed { at }, None),
            EventKind::Return(None) | EventKind::Indeterminate => return HistoryChange::None,
        };
        let Some(index) = self.pending.remove(&event.operation) else { return HistoryChange::None };
        let operation = &mut self.history.operations[index as usize];
        operation.outcome = outcome;
        if let Some(function) = function {
            operation.function = function.into();
        }
        HistoryChange::End(index)
    }
}

/// Checks a growing history. While one order explains the whole history, only new events cost time.
#[derive(Default)]
pub struct HistoryMonitor {
    guarantee: Option<Guarantee>,
    builder: HistoryBuilder,
    incremental: Option<Box<dyn IncrementalChecker>>,
    violation: Option<HistoryViolation>,
    /// After an inconclusive check: the history length at which to try again.
    backoff_until: u64,
}

impl Clone for HistoryMonitor {
    /// Returns a fresh monitor, which starts over from the beginning of the history.
    fn clone(&self) -> HistoryMonitor {
        HistoryMonitor::default()
    }
}

impl HistoryMonitor {
    /// Returns the violation of `guarantee`, if a bounded check finds one. `checker` must be that of the guarantee's
    /// model.
    pub fn check(
        &mut self,
        client_history: &ClientHistory,
        guarantee: &Guarantee,
        checker: Checker,
    ) -> Option<HistoryViolation> {
        self.check_within(MAX_CONFIGURATIONS, client_history, guarantee, checker)
    }

    /// Whether the latest search gave up without a verdict.
    pub fn is_undecided(&self) -> bool {
        self.backoff_until > 0
    }

    /// Like [`HistoryMonitor::check`], but a search from scratch gives up after `limit` configurations.
    pub(crate) fn check_within(
        &mut self,
        limit: u64,
        client_history: &ClientHistory,
        guarantee: &Guarantee,
        checker: Checker,
    ) -> Option<HistoryViolation> {
        let processed = u64::from(self.builder.history.events);
        if self.guarantee.as_ref() != Some(guarantee) || processed > client_history.event_count() {
            let incremental = checker.incremental(&guarantee.assumptions, guarantee.consistency);
            *self = HistoryMonitor { guarantee: Some(guarantee.clone()), incremental, ..HistoryMonitor::default() };
        }
        let processed = u64::from(self.builder.history.events);
        if processed == client_history.event_count() {
            return self.violation.clone();
        }
        let mut is_explained = self.incremental.is_some();
        for (_, processed) in client_history.events.iter_from(client_history.events.first_index() + processed) {
            let change = self.builder.push(processed);
            let Some(incremental) = self.incremental.as_mut().filter(|_| is_explained) else { continue };
            match change {
                HistoryChange::Call(operation) => incremental.on_call(&self.builder.history, operation),
                HistoryChange::End(operation) => is_explained = incremental.on_return(&self.builder.history, operation),
                HistoryChange::None => (),
            }
        }
        // A linearizability violation is final: later events neither repair nor move it.
        let is_final = self.violation.is_some() && guarantee.consistency == ConsistencyModel::Linearizable;
        if !is_explained && !is_final && client_history.event_count() >= self.backoff_until {
            self.check_from_scratch(limit, client_history, guarantee, checker);
        }
        self.violation.clone()
    }

    fn check_from_scratch(
        &mut self,
        limit: u64,
        client_history: &ClientHistory,
        guarantee: &Guarantee,
        checker: Checker,
    ) {
        let history = &self.builder.history;
        self.incremental = None;
        self.violation = None;
        self.backoff_until = 0;
        let Some(report) = ClientHistory::run_checker(limit, history, guarantee, checker) else { return };
        if report.verdict == Verdict::Unknown {
            self.backoff_until = client_history.event_count() / 2 * 3;
        }
        if report.verdict == Verdict::Holds {
            let incremental = checker.incremental(&guarantee.assumptions, guarantee.consistency);
            self.incremental = incremental
                .and_then(|mut incremental| incremental.reset(history, &report.orders).then_some(incremental));
        }
        self.violation = client_history.violation_from(history, report);
    }
}

/// The point at which a history stops having a valid order.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct HistoryViolation {
    pub at: Position,
    pub message: Text,
    pub client: NodeId,
    pub process: Option<String>,
}

/// The client's name, or `n1 t1` if it has several processes.
pub fn row_name(client: &str, process: Option<&str>) -> String {
    process.map_or_else(|| client.to_owned(), |process| format!("{client} {process}"))
}

/// The work limit of one check. Beyond it, the verdict is unknown.
pub(crate) const MAX_CONFIGURATIONS: u64 = 200_000;
/// The same limit in a fuzzed run, where a few very hard histories would otherwise take most of the time.
pub(crate) const MAX_FUZZING_CONFIGURATIONS: u64 = 10_000;

impl ClientHistory {
    /// For each of the ascending `times` at which exactly one operation other than a read was pending, returns that
    /// operation and its request.
    pub fn sole_writes_at(&self, times: impl Iterator<Item = Time>) -> Vec<(OperationId, String)> {
        let mut events = self.events.iter().map(|(_, event)| event).peekable();
        let mut pending: LiteMap<OperationId, &Text> = LiteMap::new();
        let sole_write = |time: Time| {
            while let Some(event) = events.next_if(|event| event.at.time < time) {
                match &event.kind {
                    EventKind::Call(Some(op)) if matches!(op.function, "get" | "read") => None,
                    EventKind::Call(_) => pending.insert(event.operation, &event.text),
                    _ => pending.remove(&event.operation),
                };
            }
            let (id, request) = pending.first().filter(|_| pending.len() == 1)?;
            Some((*id, request.to_string()))
        };
        times.filter_map(sole_write).collect()
    }

    pub fn record_call(&mut self, point: TracePoint, key: OperationKey, text: String, checker_op: Option<CheckerOp>) {
        self.push(point, key, EventKind::Call(checker_op), Text::verbatim(text));
    }

    pub fn record_return(&mut self, point: TracePoint, key: OperationKey, text: Text, checker_op: Option<CheckerOp>) {
        self.ok_count += u64::from(checker_op.is_some());
        self.push(point, key, EventKind::Return(checker_op), text);
    }

    pub fn record_failure(&mut self, point: TracePoint, key: OperationKey, reason: &'static str) {
        self.push(point, key, EventKind::Fail, reason.into());
    }

    pub fn record_indeterminate(&mut self, point: TracePoint, key: OperationKey, reason: &'static str) {
        self.push(point, key, EventKind::Indeterminate, reason.into());
    }

    pub fn record_crash(&mut self, client: NodeId) {
        *self.incarnations.entry(client).or_default() += 1;
    }

    fn push(&mut self, point: TracePoint, key: OperationKey, kind: EventKind, text: Text) {
        let OperationKey { operation, process } = key;
        let incarnation = self.incarnations.get(&operation.client).copied().unwrap_or_default();
        self.events.push(HistoryEvent {
            at: point.at,
            entry: point.entry,
            operation,
            process,
            incarnation,
            kind,
            text,
        });
    }

    /// The number of successful operations that the checker sees.
    pub fn ok_count(&self) -> u64 {
        self.ok_count
    }

    /// The times of the call and the return of each successful operation of a client, in the order of the calls.
    pub fn successes(&self, client: NodeId) -> Vec<(sim::Time, sim::Time)> {
        let mut calls: Vec<(u64, sim::Time, Option<sim::Time>)> = Vec::new();
        for (_, event) in self.events.iter().filter(|(_, event)| event.operation.client == client) {
            match event.kind {
                EventKind::Call(_) => calls.push((event.operation.number, event.at.time, None)),
                EventKind::Return(_) => {
                    if let Some((.., returned)) = calls.iter_mut().rfind(|call| call.0 == event.operation.number) {
                        *returned = Some(event.at.time);
                    }
                }
                EventKind::Fail | EventKind::Indeterminate => {}
            }
        }
        calls.into_iter().filter_map(|(_, called, returned)| Some((called, returned?))).collect()
    }

    /// The number of calls and returns. The verdict changes only if this does.
    pub fn event_count(&self) -> u64 {
        self.events.len()
    }

    pub fn timed_history(&self) -> TimedHistory {
        let HistoryBuilder { history, calls, .. } = self.build();
        TimedHistory { history, calls, times: self.events.iter().map(|(_, event)| event.at).collect() }
    }

    fn build(&self) -> HistoryBuilder {
        let mut builder = HistoryBuilder::default();
        for (_, event) in self.events.iter() {
            builder.push(event);
        }
        builder
    }

    fn run_checker(limit: u64, history: &History, guarantee: &Guarantee, checker: Checker) -> Option<CheckReport> {
        let should_continue = &mut |explored| explored < limit;
        // A system's operations are always valid for the model that it declares.
        checker.check(history, &guarantee.assumptions, guarantee.consistency, should_continue).ok()
    }

    /// The last call or return of a prefix.
    fn last_event_of(&self, prefix: EventNumber) -> Option<&HistoryEvent> {
        self.events.get(self.events.first_index() + u64::from(prefix.saturating_sub(1)))
    }

    fn violation_from(&self, history: &History, report: CheckReport) -> Option<HistoryViolation> {
        let violation = report.violation.filter(|_| report.verdict == Verdict::Violated)?;
        let operation = &history.operations[violation.operation as usize];
        let processed = self.last_event_of(violation.prefix)?;
        let result = match &operation.outcome {
            history::Outcome::Ok { value, .. } => format!("{} {value}", operation.function),
            _ => operation.function.to_string(),
        };
        Some(HistoryViolation {
            at: processed.at,
            message: text!("no valid order of the operations explains `{result}`", result = Text::verbatim(result)),
            client: processed.operation.client,
            process: processed.process.clone(),
        })
    }

    /// The whole history for display, checked against `guarantee` if there is one.
    pub fn view(&self, guarantee: Option<(&Guarantee, Checker)>, name: impl Fn(NodeId) -> String) -> HistoryView {
        let mut view = HistoryView { event_count: self.event_count(), ..HistoryView::default() };
        let mut open: BTreeMap<OperationId, (usize, u32)> = BTreeMap::new();
        let mut rows: Vec<(NodeId, Option<&str>)> = self.events.iter().map(|(_, event)| event.row_key()).collect();
        rows.sort();
        rows.dedup();
        for (_, event) in self.events.iter() {
            let outcome = match &event.kind {
                EventKind::Call(_) => {
                    open.insert(event.operation, (view.operations.len(), event.incarnation));
                    let row = rows.partition_point(|&row_key| row_key < event.row_key());
                    view.operations.push(OperationView {
                        row: row as u32,
                        request: event.text.to_string(),
                        response: Text::default(),
                        outcome: Outcome::Pending,
                        invoked_at: event.at,
                        completed_at: None,
                        entry: event.entry,
                    });
                    continue;
                }
                EventKind::Return(_) => Outcome::Ok,
                EventKind::Fail => Outcome::Failed,
                EventKind::Indeterminate => Outcome::Indeterminate,
            };
            if let Some((index, _)) = open.remove(&event.operation) {
                let operation_view = &mut view.operations[index];
                (operation_view.outcome, operation_view.completed_at) = (outcome, Some(event.at));
                operation_view.response.clone_from(&event.text);
                operation_view.entry = event.entry;
            }
        }
        for (operation, (index, incarnation)) in open {
            if self.incarnations.get(&operation.client).is_some_and(|&now| now > incarnation) {
                // The client crashed while the operation was pending.
                view.operations[index].outcome = Outcome::Indeterminate;
            }
        }
        let row = |(client, process)| HistoryRow { name: row_name(&name(client), process), node: Some(client) };
        view.rows = rows.into_iter().map(row).collect();
        view.check = guarantee.and_then(|(guarantee, checker)| self.check_view(guarantee, checker));
        view
    }

    fn check_view(&self, guarantee: &Guarantee, checker: Checker) -> Option<CheckView> {
        let HistoryBuilder { history, calls, .. } = self.build();
        let report = ClientHistory::run_checker(MAX_CONFIGURATIONS, &history, guarantee, checker)?;
        let end = |prefix| Some(self.last_event_of(prefix)?.at);
        Some(CheckView::from_report(report, guarantee.model, guarantee.consistency, end, |operation| {
            calls[operation as usize]
        }))
    }
}

/// Appends an entry of a recorded or generated history. As in Jepsen, a client that times out continues as a new
/// process.
pub fn record_entry(client_history: &mut ClientHistory, entry: &HistoryEntry, at: u32) {
    let point = TracePoint { at: Position::default(), entry: at };
    let client = NodeId(entry.process.as_int().unwrap_or_default() as u16);
    let key = OperationKey { operation: OperationId { client, number: 0 }, process: None };
    let functions = ["get", "put", "append", "enqueue", "dequeue"];
    let function = functions.into_iter().find(|name| *name == &*entry.function).unwrap_or_default();
    let checker_op = Some(CheckerOp { function, value: entry.value.clone() });
    match entry.phase {
        Phase::Invoke => client_history.record_call(point, key, String::new(), checker_op),
        Phase::Ok => client_history.record_return(point, key, Text::default(), checker_op),
        Phase::Fail => client_history.record_failure(point, key, ""),
        Phase::Info => client_history.record_indeterminate(point, key, ""),
    }
}

#[cfg(test)]
mod tests {
    use checkers::generator::HistoryGenerator;
    use checkers::models::{Assumptions, ModelKind};
    use checkers::value::Value;

    use super::*;

    #[test]
    fn backs_off_after_an_inconclusive_check() {
        // Refuting a misordered dequeue exceeds the work limit if real time is ignored and values repeat.
        let run =
            HistoryGenerator { kind: ModelKind::Queue, clients: 10, operations: 400, timeout_percent: 0, size: 5 };
        let mut entries = run.generate(1);
        for entry in &mut entries {
            entry.value = entry.value.as_int().map_or(Value::Nil, |number| Value::Int(number % 7));
        }
        let is_dequeue =
            |entry: &HistoryEntry| entry.phase == Phase::Ok && &*entry.function == "dequeue" && !entry.value.is_nil();
        let dequeues: Vec<usize> = (0..entries.len()).filter(|at| is_dequeue(&entries[*at])).collect();
        let (one, other) = (dequeues[10], dequeues[60]);
        assert_ne!(entries[one].value, entries[other].value);
        let value = entries[one].value.clone();
        entries[one].value = std::mem::replace(&mut entries[other].value, value);
        let consistency = ConsistencyModel::SequentiallyConsistent;
        let guarantee = Guarantee { model: run.kind, consistency, assumptions: Assumptions::default() };
        let (mut client_history, mut monitor) = (ClientHistory::default(), HistoryMonitor::default());
        entries.iter().zip(0..).for_each(|(entry, at)| record_entry(&mut client_history, entry, at));
        let length = client_history.event_count();
        assert_eq!(monitor.check(&client_history, &guarantee, Checker::of(run.kind)), None);
        assert_eq!(monitor.backoff_until, length / 2 * 3);
        let more = |phase| HistoryEntry { phase, ..entries[0].clone() };
        let mut full_checks = 0;
        while client_history.event_count() <= length / 2 * 3 {
            for phase in [Phase::Invoke, Phase::Ok] {
                record_entry(&mut client_history, &more(phase), 0);
                let before = monitor.backoff_until;
                monitor.check(&client_history, &guarantee, Checker::of(run.kind));
                full_checks += u32::from(monitor.backoff_until != before);
            }
        }
        assert_eq!(full_checks, 1, "the next full check waits for 50% more events");
    }
}
