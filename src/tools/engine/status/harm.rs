//! The clause that reports a lost write or a violated invariant.

use describe::ConsistencyModel;
use text::{Text, text};
use worker_api::frame::{PropertyFrame, PropertyKind};
use worker_api::status::{StatusLevel, StatusTopic};

use super::Clause;
use super::cluster::Cluster;
use crate::consistency_property;

pub(super) fn clause(cluster: &Cluster<'_>) -> Option<Clause> {
    let (text, topic) = match lost_writes(cluster) {
        0 => violation(cluster)?,
        1 => (text!("an acknowledged write was lost"), StatusTopic::LostWrite),
        count => (text!("{count} acknowledged writes were lost"), StatusTopic::LostWrite),
    };
    Some(Clause { text, level: StatusLevel::Harmed, topic })
}

/// With an election, a write that has fallen below a quorum can still be restored from any disk that has it.
fn lost_writes(cluster: &Cluster<'_>) -> usize {
    let stats = &cluster.frame.stats;
    match cluster.service.election {
        Some(_) => stats.acked_writes.iter().filter(|write| write.is_lost && write.replicas == 0).count(),
        None => stats.lost_writes as usize,
    }
}

/// Prefers a violation whose harm is known, and among those the first.
fn violation(cluster: &Cluster<'_>) -> Option<(Text, StatusTopic)> {
    let invariants = cluster.frame.properties.iter().filter(|property| property.kind == PropertyKind::Always);
    let violated =
        invariants.filter_map(|property| Some((property.violation.as_ref()?.at, harm(cluster, property), property)));
    let (_, harm, property) = violated.min_by_key(|(at, harm, _)| (harm.is_none(), *at))?;
    Some((harm.unwrap_or_else(|| text!("a safety rule was broken")), StatusTopic::Violation(property.name.clone())))
}

fn harm(cluster: &Cluster<'_>, property: &PropertyFrame) -> Option<Text> {
    let models = [ConsistencyModel::Linearizable, ConsistencyModel::SequentiallyConsistent];
    if models.iter().any(|model| consistency_property(*model).0 == property.name) {
        return Some(text!("a client got a stale or impossible result"));
    }
    cluster.harms.iter().find(|(name, _)| *name == property.name).map(|(_, harm)| Text::from(*harm))
}
