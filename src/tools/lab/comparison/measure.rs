//! Runs the partition experiment on a store, and measures availability, consistency and convergence.

use std::collections::BTreeSet;
use std::ops::Range;

use checkers::history::{Operation, Outcome};
use checkers::models::{self, Assumptions, ConsistencyModel, ModelKind};
use checkers::value::Value;
use describe::{NodeId, Span, StoreGuarantee, StoreMode, Time};
use engine::Engine;
use engine::client_history::TimedHistory;
use engine::script::Script;
use engine::system::System;
use text::{Text, text};
use worker_api::Diagnostic;
use worker_api::comparison::{Availability, KeyPositions, LinearizabilityResult, StoreReport};
use worker_api::frame::Position;

use crate::comparison::partition::{
    LATENCY_PROBE_AT_MS, PartitionExperiment, ROUNDS, is_private_key, partition_experiment,
};
use crate::comparison::play_to_inputs;
use crate::comparison::staleness::read_staleness;

const CONVERGENCE_POLL_INTERVAL: Span = Span::millis(10);
/// An operation that does not complete during the partition is shown this long after its invocation.
const PENDING_DISPLAY_DELAY: Span = Span::millis(500);
/// A slower response counts as unavailable, so that clients with different timeouts are comparable.
const AVAILABILITY_DEADLINE: Span = Span::seconds(1);
/// The checker's work limit.
const MAX_CONFIGURATIONS: u64 = 2_000_000;

/// Runs the experiment on one store, with one seed.
///
/// # Errors
/// The store names an option or a command that its system does not have.
pub fn measure_store(system: &'static dyn System, store: &StoreMode, seed: u64) -> Result<StoreReport, Diagnostic> {
    let PartitionExperiment { settings, script, minority, cut_at, heal_at, end_at } =
        partition_experiment(system, store, seed)?;
    let (run, _) = play_to_inputs(system, settings, &Script::parse(&script)?)?;
    let mut replay = run.replay();
    let mut engine = replay.run_to(Time(heal_at.0 - 1));
    let replicas_before_healing = distinct_replicas(engine.as_ref()) as u32;
    let mut convergence_time = None;
    let mut now = heal_at;
    while convergence_time.is_none() && now < end_at {
        engine = replay.run_to(now);
        convergence_time = (distinct_replicas(engine.as_ref()) == 1).then(|| now.since(heal_at));
        now += CONVERGENCE_POLL_INTERVAL;
    }
    let engine = replay.run_to(end_at);
    let timed_history = engine.timeline_data().client_history.timed_history();
    let (linearizability, at) = check_linearizability(&timed_history, |client| engine.node_name(client));
    let failover = first_ok_write(&timed_history, cut_at..heal_at, |client| !minority.contains(&client));
    let (lost_writes, first_loss) = lost_writes(&timed_history);
    let [larger, smaller] = [false, true].map(|is_smaller| {
        availability(&timed_history, cut_at..heal_at, |client| minority.contains(&client) == is_smaller)
    });
    Ok(StoreReport {
        system: system.name().to_owned(),
        title: system.title().into(),
        mode: store.description.into(),
        guarantee: guarantee_text(store.guarantee),
        is_linearizable_by_design: store.guarantee == StoreGuarantee::Linearizable,
        seed,
        failover_time: failover.map(|at| at.time.since(cut_at)),
        sides: [larger.0, smaller.0],
        linearizability,
        lost_writes,
        reads: read_staleness(&timed_history),
        distinct_replicas: replicas_before_healing,
        convergence_time,
        latency: ["put", "get"].map(|function| latency(&timed_history, function, cut_at)),
        script,
        positions: KeyPositions {
            sides: [larger.1, smaller.1],
            linearizability: at.unwrap_or(Position::at(heal_at)),
            failover: failover.unwrap_or(Position::at(cut_at)),
            lost_write: first_loss.unwrap_or(Position::at(end_at)),
            latency: Position::at(Time(LATENCY_PROBE_AT_MS * 1_000)),
            converged: Position::at(heal_at + convergence_time.unwrap_or_default()),
        },
    })
}

fn guarantee_text(guarantee: StoreGuarantee) -> Text {
    match guarantee {
        StoreGuarantee::Linearizable => text!("CP: linearizable"),
        StoreGuarantee::LeaderReads => text!("CP writes; reads can be briefly stale"),
        StoreGuarantee::Sequential => text!("CP writes; sequential reads, can be stale"),
        StoreGuarantee::StaleReads => text!("CP writes; reads can be stale"),
        StoreGuarantee::Eventual => text!("AP: eventually consistent"),
        StoreGuarantee::LossyFailover => text!("A failover can lose acknowledged writes"),
    }
}

/// The first acknowledgement of a write that a client on this side invoked and completed during the partition.
fn first_ok_write(
    timed_history: &TimedHistory,
    during: Range<Time>,
    is_on_side: impl Fn(NodeId) -> bool,
) -> Option<Position> {
    let acknowledged = timed_history.history.operations.iter().filter_map(|operation| {
        let Outcome::Ok { at, .. } = operation.outcome else { return None };
        let is_during = |event: u32| during.contains(&timed_history.times[event as usize].time);
        let is_write = &*operation.function == "put";
        (is_write && is_during(operation.called_at) && is_during(at) && is_on_side(client_of(operation)?)).then_some(at)
    });
    acknowledged.min().map(|at| timed_history.times[at as usize])
}

fn distinct_replicas(engine: &dyn Engine) -> usize {
    engine.replica_hashes().into_iter().collect::<BTreeSet<u64>>().len()
}

/// One side's operations during the partition, and the positions of its first unsuccessful write and read (or else the
/// first of each).
fn availability(
    timed_history: &TimedHistory,
    during: Range<Time>,
    is_on_side: impl Fn(NodeId) -> bool,
) -> (Availability, [Position; 2]) {
    // The totals are those of the script, so a request that a client drops counts as a failure. A side has two clients.
    let reads = 2 * ROUNDS as u32;
    let mut availability = Availability { writes: (0, 2 * reads), reads: (0, reads) };
    let mut positions = [[None; 2]; 2];
    for operation in &timed_history.history.operations {
        let called = timed_history.times[operation.called_at as usize];
        if !during.contains(&called.time) || !client_of(operation).is_some_and(&is_on_side) {
            continue;
        }
        let is_ok = match operation.outcome {
            Outcome::Ok { at, .. } => {
                timed_history.times[at as usize].time < during.end.min(called.time + AVAILABILITY_DEADLINE)
            }
            _ => false,
        };
        let is_read = &*operation.function == "get";
        let (ok, _) = if is_read { &mut availability.reads } else { &mut availability.writes };
        *ok += u32::from(is_ok);
        let ended = match operation.outcome {
            Outcome::Ok { at, .. } | Outcome::Failed { at } => Some(timed_history.times[at as usize]),
            Outcome::Indeterminate => None,
        };
        let decided =
            ended.filter(|ended| ended.time < during.end).unwrap_or(Position::at(called.time + PENDING_DISPLAY_DELAY));
        positions[usize::from(is_read)][usize::from(is_ok)].get_or_insert(decided);
    }
    (availability, positions.map(|[failed, ok]| failed.or(ok).unwrap_or_default()))
}

/// The latency of the last operation with this function before the partition.
fn latency(timed_history: &TimedHistory, function: &str, cut_at: Time) -> Option<Span> {
    let time = |event: u32| timed_history.times[event as usize].time;
    let operation = timed_history
        .history
        .operations
        .iter()
        .rfind(|one| *one.function == *function && time(one.called_at) < cut_at)?;
    let Outcome::Ok { at, .. } = operation.outcome else { return None };
    Some(time(at).since(time(operation.called_at)))
}

fn client_of(operation: &Operation) -> Option<NodeId> {
    Some(NodeId(operation.process.as_list()?.first()?.as_int()? as u16))
}

/// Checks the history, and returns the position of the violation if there is one.
fn check_linearizability(
    timed_history: &TimedHistory,
    name: impl Fn(NodeId) -> String,
) -> (LinearizabilityResult, Option<Position>) {
    let TimedHistory { history, times, .. } = timed_history;
    let should_continue = &mut |explored| explored < MAX_CONFIGURATIONS;
    let report = models::check(
        history,
        ModelKind::KeyValue,
        &Assumptions::default(),
        ConsistencyModel::Linearizable,
        should_continue,
    );
    let Ok(report) = report else { return Default::default() };
    let violation = report.violation.as_ref();
    let at = violation.and_then(|violation| times.get(violation.prefix.saturating_sub(1) as usize)).copied();
    let failing_operation =
        violation.map(|violation| describe_operation(&history.operations[violation.operation as usize], &name));
    (LinearizabilityResult { verdict: report.verdict, failing_operation }, at)
}

/// Formats `c3 get x: 1`.
fn describe_operation(operation: &Operation, name: impl Fn(NodeId) -> String) -> String {
    let client = client_of(operation).map(name).unwrap_or_default();
    let word = |value: &Value| {
        value.as_name().map_or_else(|| "nil".to_owned(), |name| name.trim_start_matches('/').to_owned())
    };
    let Some((key, argument)) = operation.input.as_pair() else { return client };
    let key = word(key);
    match &operation.outcome {
        Outcome::Ok { value, .. } if &*operation.function == "get" => {
            let seen = value.as_pair().map(|(_, seen)| word(seen)).unwrap_or_default();
            format!("{client} get {key}: {seen}")
        }
        _ => format!("{client} {} {key} {}", operation.function, word(argument)),
    }
}

/// Counts acknowledged writes to private keys as (missing from the final reads, total), and returns the position of the
/// first read that missed one.
fn lost_writes(timed_history: &TimedHistory) -> ((u32, u32), Option<Position>) {
    let operations = &timed_history.history.operations;
    let key = |operation: &Operation| operation.input.as_pair().map(|(key, _)| key.clone());
    let (mut lost, mut all, mut first) = (0, 0, None);
    let is_private = |write: &&Operation| {
        write
            .input
            .as_pair()
            .and_then(|(key, _)| key.as_name())
            .is_some_and(|key| is_private_key(key.trim_start_matches('/')))
    };
    let acknowledged = |write: &&Operation| &*write.function == "put" && matches!(write.outcome, Outcome::Ok { .. });
    for write in operations.iter().filter(acknowledged).filter(is_private) {
        let Some(read) = operations.iter().rfind(|read| &*read.function == "get" && key(read) == key(write)) else {
            continue;
        };
        // A read that did not succeed says nothing about the write.
        let Outcome::Ok { value, .. } = &read.outcome else { continue };
        let is_present = value.as_pair().is_some_and(|(_, seen)| !seen.is_nil());
        all += 1;
        if !is_present {
            lost += 1;
            first.get_or_insert(timed_history.times[read.called_at as usize]);
        }
    }
    ((lost, all), first)
}
