//! What the partition does to a store.

use std::collections::BTreeSet;

use checkers::history::{Operation, Outcome};
use checkers::models::{self, Assumptions, ConsistencyModel, ModelKind};
use checkers::value::Value;
use describe::{NodeId, Span, StoreMode, Time};
use engine::Engine;
use engine::client_history::TimedHistory;
use engine::script::Script;
use engine::system::System;
use worker_api::Diagnostic;
use worker_api::comparison::{Availability, KeyPositions, LinearizabilityResult, StoreReport};
use worker_api::frame::Position;

use crate::comparison::ages::ages;
use crate::comparison::partition::{ASKED_FROM, CUT, END, HEALED, TIMED, is_own, partition};
use crate::comparison::run::{Run, stand_at};

/// Copies are looked at so often.
const LOOK: Span = Span::millis(10);
/// A question without an end is shown when it has waited so long.
const WAITED: Span = Span::millis(500);
/// Configurations that the judge may try.
const EFFORT: u64 = 2_000_000;

/// # Errors
/// The store's options or words do not exist.
pub fn measure(system: &'static dyn System, store: &StoreMode) -> Result<StoreReport, Diagnostic> {
    let partition = partition(system, store)?;
    let run = Run::with(system, partition.settings, &Script::parse(&partition.script)?)?;
    let mut ahead = run.begin();
    let mut engine = stand_at(&mut ahead, Time(HEALED.0 - 1));
    let copies = copies(engine.as_ref()) as u32;
    let mut agreed = None;
    let mut now = HEALED;
    while agreed.is_none() && now < END {
        engine = stand_at(&mut ahead, now);
        agreed = (self::copies(engine.as_ref()) == 1).then(|| now.since(HEALED));
        now += LOOK;
    }
    let engine = stand_at(&mut ahead, END);
    let statement = engine.timeline_data().client_history.timed_history();
    let (judged, at) = judged(&statement, |client| engine.node_name(client));
    let (lost, missed) = lost(&statement);
    let [larger, smaller] =
        [false, true].map(|is_smaller| served(&statement, |client| partition.smaller.contains(&client) == is_smaller));
    Ok(StoreReport {
        system: system.name().to_owned(),
        title: system.title().into(),
        mode: store.description.into(),
        sides: [larger.0, smaller.0],
        linearizability: judged,
        lost_writes: lost,
        reads: ages(&statement),
        distinct_replicas: copies,
        convergence_time: agreed,
        latency: ["put", "get"].map(|function| latency(&statement, function)),
        script: partition.script,
        positions: KeyPositions {
            sides: [larger.1, smaller.1],
            linearizability: at,
            lost_write: missed,
            latency: Position::at(Time(TIMED * 1_000)),
            converged: Position::at(HEALED + agreed.unwrap_or_default()),
        },
    })
}

/// How many different copies servers have.
fn copies(engine: &dyn Engine) -> usize {
    engine.replica_hashes().into_iter().collect::<BTreeSet<u64>>().len()
}

/// While the partition lasted, by those on one side; and of writes and of reads the first that was not answered, or else the first.
fn served(statement: &TimedHistory, is_here: impl Fn(NodeId) -> bool) -> (Availability, [Position; 2]) {
    let during = Time(ASKED_FROM * 1_000)..HEALED;
    let mut served = Availability::default();
    let mut moments = [[None; 2]; 2];
    for operation in &statement.history.operations {
        let called = statement.times[operation.called_at as usize];
        if !during.contains(&called.time) || !client(operation).is_some_and(&is_here) {
            continue;
        }
        let is_answered = match operation.outcome {
            Outcome::Ok { at, .. } => statement.times[at as usize].time < HEALED,
            _ => false,
        };
        let is_read = &*operation.function == "get";
        let (answered, all) = if is_read { &mut served.reads } else { &mut served.writes };
        *answered += u32::from(is_answered);
        *all += 1;
        let ended = match operation.outcome {
            Outcome::Ok { at, .. } | Outcome::Failed { at } => Some(statement.times[at as usize]),
            Outcome::Indeterminate => None,
        };
        let decided = ended.filter(|ended| ended.time < HEALED).unwrap_or(Position::at(called.time + WAITED));
        moments[usize::from(is_read)][usize::from(is_answered)].get_or_insert(decided);
    }
    (served, moments.map(|[refused, answered]| refused.or(answered).unwrap_or_default()))
}

/// How long the last of its kind before the partition took.
fn latency(statement: &TimedHistory, function: &str) -> Option<Span> {
    let time = |event: u32| statement.times[event as usize].time;
    let operation =
        statement.history.operations.iter().rfind(|one| *one.function == *function && time(one.called_at) < CUT)?;
    let Outcome::Ok { at, .. } = operation.outcome else { return None };
    Some(time(at).since(time(operation.called_at)))
}

fn client(operation: &Operation) -> Option<NodeId> {
    Some(NodeId(operation.process.as_list()?.first()?.as_int()? as u16))
}

/// Whether one order of all operations explains what clients saw, and from when on none does.
fn judged(statement: &TimedHistory, name: impl Fn(NodeId) -> String) -> (LinearizabilityResult, Position) {
    let TimedHistory { history, times, .. } = statement;
    let goes_on = &mut |tried| tried < EFFORT;
    let verdict =
        models::check(history, ModelKind::KeyValue, &Assumptions::default(), ConsistencyModel::Linearizable, goes_on);
    let Ok(verdict) = verdict else { return Default::default() };
    let illegal = verdict.violation.as_ref();
    let at = illegal.and_then(|illegal| times.get(illegal.prefix.saturating_sub(1) as usize)).copied();
    let against = illegal.map(|illegal| told(&history.operations[illegal.operation as usize], &name));
    (LinearizabilityResult { verdict: verdict.verdict, failing_operation: against }, at.unwrap_or(Position::at(HEALED)))
}

/// `c3: get x, 1`
fn told(operation: &Operation, name: impl Fn(NodeId) -> String) -> String {
    let who = client(operation).map(name).unwrap_or_default();
    let word = |value: &Value| {
        value.as_name().map_or_else(|| "nil".to_owned(), |name| name.trim_start_matches('/').to_owned())
    };
    let Some((key, asked)) = operation.input.as_pair() else { return who };
    let key = word(key);
    match &operation.outcome {
        Outcome::Ok { value, .. } if &*operation.function == "get" => {
            let seen = value.as_pair().map(|(_, seen)| word(seen)).unwrap_or_default();
            format!("{who} get {key}: {seen}")
        }
        _ => format!("{who} {} {key} {}", operation.function, word(asked)),
    }
}

/// Acknowledged writes of keys that one client alone wrote, and that are not there in the end; of how many, and when the first was
/// missed.
fn lost(statement: &TimedHistory) -> ((u32, u32), Position) {
    let operations = &statement.history.operations;
    let key = |operation: &Operation| operation.input.as_pair().map(|(key, _)| key.clone());
    let (mut lost, mut all, mut first) = (0, 0, None);
    let is_own = |write: &&Operation| {
        write.input.as_pair().and_then(|(key, _)| key.as_name()).is_some_and(|key| is_own(key.trim_start_matches('/')))
    };
    let acknowledged = |write: &&Operation| &*write.function == "put" && matches!(write.outcome, Outcome::Ok { .. });
    for write in operations.iter().filter(acknowledged).filter(is_own) {
        let Some(read) = operations.iter().rfind(|read| &*read.function == "get" && key(read) == key(write)) else {
            continue;
        };
        let is_there = match &read.outcome {
            Outcome::Ok { value, .. } => value.as_pair().is_some_and(|(_, seen)| !seen.is_nil()),
            _ => false,
        };
        all += 1;
        if !is_there {
            lost += 1;
            first.get_or_insert(statement.times[read.called_at as usize]);
        }
    }
    ((lost, all), first.unwrap_or(Position::at(END)))
}
