//! The status of the calls: how many fail, and why.

use describe::ClusterView;
use describe::board::Status;
use describe::calls::{CallClause, CallCounts};
use describe::service::{can_talk, name_list};
use sim::{NodeId, World};
use text::{Text, text};

use super::calls::{is_bottleneck, registered, servers};
use super::{instance_on, local_time};
use crate::caller::Caller;
use crate::{Address, ServiceSystem, callers, instances};

/// The share of failures is that of this many complete seconds, so that it changes at most once a second.
const WINDOW_SECONDS: u64 = 3;

/// A present condition that makes calls fail or wait.
enum Obstacle {
    /// A clause that can stand alone, or after the share of the calls that fail.
    Fact(Text),
    /// A dead instance that the registry has yet to drop.
    Unnoticed(Text),
}

pub fn clauses<P: ServiceSystem + ClusterView>(world: &World<P>) -> Vec<CallClause> {
    let slowed: Vec<NodeId> = instances(world).filter(|(_, it)| it.slowdown.0.is_some()).map(|(id, _)| id).collect();
    let nodes = names(world, &slowed);
    let slowness = match slowed.len() {
        0 => None,
        1 => Some(text!("{nodes} is slow")),
        _ => Some(text!("{nodes} are slow")),
    };

    let (status, text) = outcome(world);
    slowness
        .map(|text| CallClause { status: Status::Warning, text })
        .into_iter()
        .chain([CallClause { status, text }])
        .collect()
}

fn names<P: ServiceSystem>(world: &World<P>, ids: &[NodeId]) -> Text {
    name_list(ids.iter().map(|id| world.roster().name(*id)), |count| text!("{count} instances"))
}

fn outcome<P: ServiceSystem + ClusterView>(world: &World<P>) -> (Status, Text) {
    let mut active: Vec<(NodeId, &Caller)> = callers(world).filter(|(id, _)| world.host(*id).is_up()).collect();
    if active.is_empty() {
        return (Status::Critical, text!("no caller is running"));
    }
    active.retain(|(_, caller)| caller.rate > 0);
    if active.is_empty() {
        return (Status::Ok, text!("the traffic is stopped"));
    }
    if active.iter().all(|(_, caller)| caller.calls == 0) {
        return (Status::Pending, text!("calls begin once the registry has sent a list of instances"));
    }

    let second = |age| {
        let each = active.iter().map(|(id, caller)| caller.stats.0.recent.seconds_ago(local_time(world, *id), age));
        each.fold(CallCounts::default(), CallCounts::plus)
    };
    let window = (1..=WINDOW_SECONDS).map(second).fold(CallCounts::default(), CallCounts::plus);
    let latest = second(0).plus(second(1));
    let obstacle = obstacle(world, &active);

    let has_recovered = obstacle.is_none() && latest.failed == 0 && latest.succeeded > 0;
    if has_recovered || window.plus(latest).failed == 0 {
        return match obstacle {
            Some(Obstacle::Fact(fact)) => (Status::Warning, fact),
            Some(Obstacle::Unnoticed(instance)) => {
                (Status::Warning, text!("{instance} still gets calls until the registry notices"))
            }
            None if window.plus(latest).succeeded == 0 => {
                (Status::Pending, text!("calls are waiting for their answers"))
            }
            None => (Status::Ok, success(world, &active)),
        };
    }

    let is_total = latest.succeeded == 0 && (second(1).failed > 0 || window.succeeded == 0);
    let failures = if is_total { text!("all calls fail") } else { share_of_failures(window) };
    let text = match obstacle {
        Some(Obstacle::Fact(fact)) => text!("{failures}: {fact}"),
        Some(Obstacle::Unnoticed(_)) if !is_total => text!("{failures} until the registry notices"),
        _ => failures,
    };
    (if is_total { Status::Critical } else { Status::Warning }, text)
}

fn share_of_failures(counts: CallCounts) -> Text {
    match counts.failed * 100 / counts.total().max(1) {
        0..20 => text!("some calls fail"),
        20..28 => text!("a quarter of the calls fail"),
        28..42 => text!("a third of the calls fail"),
        42..60 => text!("half of the calls fail"),
        _ => text!("most calls fail"),
    }
}

fn success<P: ServiceSystem>(world: &World<P>, active: &[(NodeId, &Caller)]) -> Text {
    let ejected = active.iter().find_map(|&(id, caller)| {
        let target = caller.targets.iter().find(|target| caller.is_ejected(target, local_time(world, id)))?;
        let instance = world.roster().name(P::service_config(world.config()).node(target.address.instance));
        Some(text!("{caller} has ejected {instance}, and all calls succeed", caller = world.roster().name(id)))
    });
    ejected.unwrap_or_else(|| text!("all calls succeed"))
}

/// Whether the process with this address would answer `from`.
pub fn reaches<P: ServiceSystem>(world: &World<P>, from: NodeId, address: Address) -> bool {
    let id = P::service_config(world.config()).node(address.instance);
    can_talk(world, from, id) && instance_on(world, id).is_some_and(|it| it.is_listening() && it.address == address)
}

fn obstacle<P: ServiceSystem + ClusterView>(world: &World<P>, active: &[(NodeId, &Caller)]) -> Option<Obstacle> {
    if let Some(obstacle) = active.iter().find_map(|&(id, caller)| obstacle_of_caller(world, id, caller)) {
        return Some(obstacle);
    }

    let database = P::service_config(world.config()).database();
    let bottlenecks: Vec<NodeId> = instances(world).map(|(id, _)| id).filter(|id| is_bottleneck(world, *id)).collect();
    let nodes = names(world, &bottlenecks);
    Some(Obstacle::Fact(match bottlenecks[..] {
        _ if database.is_some_and(|id| !world.host(id).is_up()) => text!("the database does not answer"),
        [] => return None,
        [id] if Some(id) == database => text!("the database is the bottleneck"),
        [_] => text!("{nodes} is the bottleneck"),
        _ => text!("{nodes} are at their limit"),
    }))
}

fn obstacle_of_caller<P: ServiceSystem + ClusterView>(
    world: &World<P>,
    id: NodeId,
    state: &Caller,
) -> Option<Obstacle> {
    let config = P::service_config(world.config());
    let caller = world.roster().name(id);
    let usable = || state.targets.iter().filter(|target| !state.is_ejected(target, local_time(world, id)));
    if state.breaker.0.is_some_and(|breaker| !breaker.is_closed()) {
        return Some(Obstacle::Fact(text!("{caller}'s circuit breaker has tripped")));
    }
    if state.calls > 0 && usable().next().is_none() {
        return Some(Obstacle::Fact(text!("{caller} has no instance to call")));
    }

    let silent: Vec<Address> = usable().map(|target| target.address).filter(|it| !reaches(world, id, *it)).collect();
    let address = *silent.first()?;
    let node = config.node(address.instance);
    let mut ids: Vec<NodeId> = silent.iter().map(|address| config.node(address.instance)).collect();
    ids.dedup();
    let instance = names(world, &ids);

    let is_heard = servers(world).any(|server| reaches(world, server, address));
    let is_registered = registered(world).is_some_and(|list| list.contains(&address));
    let has_restarted = instance_on(world, node).is_some_and(|it| it.address != address);
    Some(if has_restarted {
        Obstacle::Fact(text!(
            "{caller} still calls the old address of {instance}",
            instance = world.roster().name(node)
        ))
    } else if is_heard {
        Obstacle::Fact(text!("{caller} cannot reach {instance}"))
    } else if is_registered && ids.len() == 1 && !config.bugs.registers_for_good {
        Obstacle::Unnoticed(instance)
    } else {
        Obstacle::Fact(text!("{caller} still lists {instance}"))
    })
}
