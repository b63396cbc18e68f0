//! Builds the [`ClusterStatus`] of a frame.
//!
//! The sentence has at most three clauses: the harm so far, the active faults, and their effect on the service. All of
//! them describe the current state, so none depends on the commands that led to it.

mod calls;
mod cluster;
mod faults;
mod harm;
mod locks;
mod priority;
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

/// One statement of the sentence.
#[derive(Clone)]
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
    let faults = Faults::of(cluster, &partition);
    if !cluster.calls.is_empty() {
        return join(cluster, calls::clauses(cluster, &faults), StatusLevel::Healthy);
    }

    join(cluster, priority::clauses(cluster, faults), service::level(cluster))
}

fn join(cluster: &Cluster<'_>, mut clauses: Vec<Clause>, min_level: StatusLevel) -> ClusterStatus {
    let level = clauses.iter().map(|clause| clause.level).fold(min_level, Ord::max);
    priority::keep_most_important(&mut clauses);

    let sentence = Text::sentences(clauses.iter().map(|clause| clause.text.capitalized()));
    let notable = clauses.into_iter().max_by_key(|clause| (clause.topic.clone(), clause.level));
    let Clause { text: finding, topic, .. } = notable.unwrap_or_else(|| Clause::normal(Text::default()));
    ClusterStatus { level, topic, finding, sentence: text!("{sentence}."), sides: sides::walled_sides(cluster) }
}
