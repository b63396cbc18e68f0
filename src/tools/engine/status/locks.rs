//! The clause about locks: a deadlock, a stale or silent holder, or else who holds a lock and who waits.

use describe::service::{LockExpiry, name_list};
use describe::{BelievedLock, Certainty, Holder, LockView};
use sim::{NodeId, Span};
use text::{Text, text};
use worker_api::status::StatusLevel;

use super::Clause;
use super::cluster::Cluster;
use super::faults::Faults;

/// `None` if no lock has been used.
pub(super) fn clause(cluster: &Cluster<'_>, faults: &mut Faults<'_>) -> Option<Clause> {
    let expiry = cluster.service.lock_expiry?;
    let locks = &cluster.frame.locks;
    stale_holder(cluster, faults)
        .or_else(|| deadlock(locks))
        .or_else(|| locks.iter().find_map(|lock| silent_holder(cluster, faults, lock, expiry)))
        .or_else(|| {
            let busiest = locks.iter().rev().max_by_key(|lock| (!lock.holders.is_empty(), !lock.waiters.is_empty()))?;
            let text = match (busiest.holders.is_empty(), busiest.waiters.is_empty()) {
                // The problem may be that nobody can take it.
                (true, _) if cluster.service.problem.is_some() => return None,
                (true, true) if locks.len() > 1 => text!("all locks are free"),
                _ => ownership(cluster, busiest),
            };
            Some(Clause::normal(text))
        })
}

/// `the lock`, or its name if there are several.
fn lock_name(cluster: &Cluster<'_>, resource: &str) -> Text {
    if cluster.frame.locks.len() > 1 {
        text!("lock \"{name}\"", name = Text::verbatim(resource))
    } else {
        text!("the lock")
    }
}

fn names<'a>(names: impl IntoIterator<Item = &'a String>) -> Text {
    name_list(names, |count| text!("{count} others"))
}

/// The whole seconds until the holder's lease ends. Only a working service ends it.
fn seconds_left(cluster: &Cluster<'_>, holder: &Holder) -> Option<u64> {
    let left = holder.gauge.as_ref()?.ends_at.since(cluster.frame.at.time);
    (left.0 > 0 && !cluster.service.serving.is_empty()).then(|| left.0.div_ceil(Span::seconds(1).0))
}

/// A node that relies on a lock which the servers no longer grant to it.
fn stale_holder(cluster: &Cluster<'_>, faults: &mut Faults<'_>) -> Option<Clause> {
    let find_lock = |resource: &str| cluster.frame.locks.iter().find(|lock| lock.resource == resource);
    let is_listed = |id: NodeId, lock: &LockView| {
        let holders = lock.holders.iter().map(|holder| holder.node);
        holders.chain(lock.waiters.iter().map(|waiter| waiter.node)).any(|node| node == Some(id))
    };
    let is_stale = |(id, belief): &(NodeId, &BelievedLock)| {
        belief.certainty == Certainty::Uncertain
            && find_lock(&belief.resource).is_some_and(|lock| !is_listed(*id, lock))
    };
    let beliefs =
        || cluster.frame.nodes.iter().flat_map(|node| node.view.beliefs.iter().map(|belief| (node.id, belief)));
    let (id, stale) = beliefs().find(is_stale)?;
    let rival = beliefs().find(|(other, belief)| {
        *other != id && belief.resource == stale.resource && belief.certainty != Certainty::Waiting
    });
    let (node, lock) = (cluster.name(id), lock_name(cluster, &stale.resource));
    if let Some((rival, _)) = rival {
        let text = text!("{node} and {rival} both think they hold {lock}", rival = cluster.name(rival));
        return Some(Clause::problem(StatusLevel::Harmed, text));
    }
    let text = match faults.take(id) {
        Some(fault) => text!("{node} {state} and has lost {lock} without knowing it", state = fault.state()),
        None => text!("{node} has lost {lock} without knowing it"),
    };
    Some(Clause::problem(StatusLevel::Degraded, text))
}

/// A cycle of two or more holders that wait for each other's locks.
fn deadlock(locks: &[LockView]) -> Option<Clause> {
    let blocker = |name: &String| {
        let awaited = locks.iter().find(|lock| lock.waiters.iter().any(|waiter| waiter.name == *name))?;
        awaited.holders.first().map(|holder| &holder.name)
    };
    let mut cycle = locks.iter().filter_map(|lock| lock.holders.first()).find_map(|start| {
        let path = std::iter::successors(blocker(&start.name), |name| blocker(name));
        let path: Vec<&String> = path.take(locks.len()).collect();
        let end = path.iter().position(|name| **name == start.name).filter(|end| *end > 0)?;
        Some(path[..=end].to_vec())
    })?;
    cycle.sort();
    let members = name_list(cycle, |count| text!("{count} holders"));
    Some(Clause::problem(StatusLevel::Degraded, text!("deadlock: {members} wait for each other's locks")))
}

/// A holder that is down, paused or cut off.
fn silent_holder(
    cluster: &Cluster<'_>,
    faults: &mut Faults<'_>,
    lock: &LockView,
    expiry: LockExpiry,
) -> Option<Clause> {
    let holder = lock.holders.first().filter(|holder| holder.certainty == Certainty::Settled)?;
    let name = lock_name(cluster, &lock.resource);
    let state = match holder.node {
        None => text!("a client that is gone still holds {lock}", lock = name),
        // A thread shares the fault of its machine, which another clause reports.
        Some(id) if cluster.is_server(id) || faults.of_node(id).is_none() => return None,
        Some(id) => match (faults.take(id), cluster.name(id)) {
            (Some(fault), node) => text!("{node} {state} but still holds {lock}", state = fault.state(), lock = name),
            (None, node) => text!("{node} still holds {lock}", lock = name),
        },
    };
    let text = match (seconds_left(cluster, holder), expiry) {
        (None, _) => state,
        (Some(seconds), LockExpiry::Lease) => text!("{state}; its lease ends in {seconds} s"),
        (Some(seconds), LockExpiry::Session) => text!("{state}; its session ends within {seconds} s"),
    };
    Some(Clause::problem(StatusLevel::Degraded, text))
}

fn ownership(cluster: &Cluster<'_>, view: &LockView) -> Text {
    let lock = lock_name(cluster, &view.resource);
    let holders = name_list(view.holders.iter().map(|holder| &holder.name), |count| text!("{count} holders"));
    let believes = |id: &NodeId| cluster.node(*id).view.beliefs.iter().any(|belief| belief.resource == view.resource);
    let state = match view.holders.as_slice() {
        [] => text!("{lock} is free"),
        // A holder without a node is a delay that keeps the lock from being taken.
        [delay @ Holder { node: None, .. }] => match seconds_left(cluster, delay) {
            Some(seconds) => text!("{lock} cannot be taken for {seconds} s"),
            None => text!("{lock} cannot be taken yet"),
        },
        [Holder { certainty: Certainty::Waiting, node: Some(id), .. }] if believes(id) => {
            text!("{holder} holds {lock}", holder = holders)
        }
        [Holder { certainty: Certainty::Waiting, .. }] => text!("{lock} is offered to {holder}", holder = holders),
        [Holder { node: Some(id), .. }]
            if cluster.service.serving.is_empty() && !cluster.is_server(*id) && !believes(id) =>
        {
            text!("{lock} is recorded for {holder}, but unused", holder = holders)
        }
        [_] => text!("{holder} holds {lock}", holder = holders),
        _ => text!("{holders} share {lock}"),
    };
    let waiters = names(view.waiters.iter().map(|waiter| &waiter.name));
    match view.waiters.len() {
        0 => state,
        1 => text!("{state}; {waiter} waits", waiter = waiters),
        _ => text!("{state}; {waiters} wait"),
    }
}
