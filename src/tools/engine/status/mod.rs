//! Builds the [`ClusterStatus`] of a frame.
//!
//! The sentence has at most three clauses: the harm so far, the active faults, and their effect on the service. All of
//! them describe the current state, so none depends on the commands that led to it.

mod calls;
mod cluster;
mod faults;
mod harm;
mod locks;
mod service;
mod sides;
mod walls;

use describe::Describe;
use sim::NodeId;
use text::{Text, text};
use worker_api::frame::Frame;
use worker_api::status::{ClusterStatus, StatusLevel, StatusTopic};

use self::cluster::Cluster;
use self::faults::Faults;
use self::sides::Partition;
use crate::run::Run;

const MAX_CLAUSES: usize = 3;

/// One statement of the sentence.
struct Clause {
    text: Text,
    level: StatusLevel,
    topic: StatusTopic,
}

impl Clause {
    fn normal(text: Text) -> Clause {
        Clause { text, level: StatusLevel::Healthy, topic: StatusTopic::Normal }
    }

    fn problem(level: StatusLevel, text: Text) -> Clause {
        Clause { text, level, topic: StatusTopic::Problem }
    }
}

/// `frame` must be complete except for its status.
pub fn cluster_status<P: Describe>(run: &Run<P>, frame: &Frame) -> ClusterStatus {
    let (world, timeline) = (&run.world, &run.recorder.timeline);
    let select = |matches: &dyn Fn(NodeId) -> bool| world.roster().ids().filter(|id| matches(*id)).collect();
    let oldest_fault = timeline.faults.active().filter(|bar| !bar.line.is_empty()).map(|bar| bar.from).min();
    let elected_at = timeline.leaders.current.as_ref().map(|bar| bar.from);
    build(&Cluster {
        frame,
        service: P::service(world),
        calls: run.calls().map(|calls| (calls.status)(world)).unwrap_or_default(),
        cuts: cluster::cuts(frame),
        slow_disks: select(&|id| world.host(id).extra_sync_latency().0 > 0),
        failing_disks: select(&|id| world.host(id).is_disk_failing()),
        has_failed_over: !timeline.leaders.ended.is_empty() && oldest_fault.is_some() && oldest_fault <= elected_at,
        unsuccessful_streak: run.recorder.operations.unsuccessful_streak,
        harms: P::HARMS,
    })
}

fn build(cluster: &Cluster<'_>) -> ClusterStatus {
    let partition = Partition::of(cluster);
    let mut faults = Faults::of(cluster, &partition);
    if !cluster.calls.is_empty() {
        return join(cluster, calls::clauses(cluster, &faults), StatusLevel::Healthy);
    }

    let has_faults = !faults.is_empty();
    let affects_servers = faults.affects_servers();
    // These two take over the fault of the node that they name, so that it is not named twice.
    let lock = locks::clause(cluster, &mut faults);
    let deposed = service::deposed_leader(cluster, &mut faults);
    let is_absorbed = has_faults && faults.is_empty();

    let problems = [deposed, service::problem(cluster), service::unserved_clients(cluster, &faults)];
    let has_details = lock.is_some() || problems.iter().any(Option::is_some);
    let [deposed, problem, clients] = problems;
    let mut summary = service::summary(cluster, affects_servers, has_details);
    if is_absorbed && !affects_servers {
        summary.take_if(|summary| summary.level == StatusLevel::Healthy);
    }
    let traffic =
        service::failing_requests(cluster).filter(|_| faults.are_minor() && !is_absorbed && problem.is_none());
    let known = known_problem(cluster);
    let clauses = [harm::clause(cluster), faults.clause(), deposed, summary, known, problem, lock, clients, traffic];
    join(cluster, clauses.into_iter().flatten().collect(), service::level(cluster))
}

fn join(cluster: &Cluster<'_>, mut clauses: Vec<Clause>, min_level: StatusLevel) -> ClusterStatus {
    let level = clauses.iter().map(|clause| clause.level).fold(min_level, Ord::max);
    while clauses.len() > MAX_CLAUSES {
        // The faults always stay. Of the other clauses, the last of the least serious ones goes.
        let rank = |index: &usize| (clauses[*index].topic == StatusTopic::Fault, clauses[*index].level);
        clauses.remove((0..clauses.len()).rev().min_by_key(rank).unwrap_or_default());
    }
    let sentence = Text::sentences(clauses.iter().map(|clause| clause.text.capitalized()));
    let notable = clauses.into_iter().max_by_key(|clause| (clause.topic.clone(), clause.level));
    let Clause { text: finding, topic, .. } = notable.unwrap_or_else(|| Clause::normal(Text::default()));
    ClusterStatus { level, topic, finding, sentence: text!("{sentence}."), sides: sides::walled_sides(cluster) }
}

fn known_problem(cluster: &Cluster<'_>) -> Option<Clause> {
    let problem = cluster.frame.properties.iter().find_map(|property| property.known_problem.as_ref())?;
    let text = text!("known problem: {summary}", summary = problem.summary.clone());
    Some(Clause::problem(StatusLevel::Degraded, text))
}
