//! The picture of the calls: the registry's list, each instance's work, the circuit breakers and the autoscaler.

use describe::ClusterView;
use describe::calls::{AutoscalerView, BreakerState, CallerView, CallsView, InstanceView, Workers};
use sim::{LinkFaults, NodeId, NodeKind, Span, Time, World};

use super::ring::key_ring;
use super::{has_flows, instance_on, local_time, policy};
use crate::caller::Caller;
use crate::caller::breaker::Breaker;
use crate::config::Scaling;
use crate::instance::{Instance, Phase};
use crate::scaler::TARGET_UTILIZATION;
use crate::{Address, Application, ServiceSystem, callers, instances};

/// Shorter requests in a flow, or more workers, are shown as a mean.
const MIN_VISIBLE_WORK: Span = Span::millis(200);
const MAX_VISIBLE_WORKERS: u32 = 6;
const MAX_DROP_AGE: Span = Span::seconds(1);

pub fn is_subject<P: ServiceSystem>(world: &World<P>) -> bool {
    let config = P::service_config(world.config());
    config.instance_count() > 0 && config.callers > 0
}

pub fn servers<P: ServiceSystem>(world: &World<P>) -> impl Iterator<Item = NodeId> {
    world.roster().of_kind(NodeKind::Server).filter(|id| !world.presence().is_absent(*id))
}

/// Whether the registry has clients of its own, or a fault. Isolating an instance or a caller is no fault of the registry.
pub fn involves_servers<P: ServiceSystem>(world: &World<P>) -> bool {
    let first_instance = P::service_config(world.config()).node(0);
    let has_clients = world.roster().of_kind(NodeKind::Client).any(|id| id < first_instance);

    let faults = |a, b| [world.network().faults(a, b), world.network().faults(b, a)];
    let is_isolated = |id| world.present_nodes().all(|other| other == id || faults(id, other).iter().all(|it| it.cut));
    let is_faulty = |server| {
        let host = world.host(server);
        let has_bad_link = |other| faults(server, other) != [LinkFaults::default(); 2] && !is_isolated(other);
        !host.is_up()
            || host.is_disk_failing()
            || host.extra_sync_latency() > Span::ZERO
            || world.present_nodes().filter(|other| *other != server).any(has_bad_link)
    };
    has_clients || servers(world).any(is_faulty)
}

/// The list of the leader, or else of the first running server.
pub fn registered<P: ServiceSystem + ClusterView>(world: &World<P>) -> Option<Vec<Address>> {
    let leader = P::leader(world).filter(|_| P::uses_leader(world)).map(|(id, _)| id);
    let mut running = leader.into_iter().chain(servers(world)).filter(|id| world.host(*id).is_up());
    running.find_map(|id| P::registered_instances(world.node(id)?))
}

/// Instances that wait for a saturated database are not the bottleneck themselves.
pub fn is_bottleneck<P: ServiceSystem>(world: &World<P>, id: NodeId) -> bool {
    let is_saturated = |id| instance_on(world, id).is_some_and(|instance| instance.is_saturated(local_time(world, id)));
    let database = P::service_config(world.config()).database().filter(|database| *database != id);
    is_saturated(id) && !database.is_some_and(is_saturated)
}

pub fn calls_view<P: ServiceSystem + ClusterView>(world: &World<P>) -> CallsView {
    let config = P::service_config(world.config());
    let nodes = |list: Vec<Address>| {
        let listed = (0..config.instance_count()).filter(|index| list.iter().any(|address| address.instance == *index));
        listed.map(|index| config.node(index)).collect()
    };
    let running: Vec<_> = callers(world).map(|(id, caller)| (id, caller, local_time(world, id))).collect();
    let count = config.instance_count() + u16::from(config.has_database());

    CallsView {
        registered: registered(world).map(nodes),
        involves_servers: involves_servers(world),
        callers: running.iter().map(|&(id, caller, now)| caller_view(id, caller, now)).collect(),
        instances: (0..count).map(|index| instance_view(world, index, &running)).collect(),
        ring: key_ring(config, policy(world), running.first().map(|(_, caller, _)| *caller)),
        autoscaler: (config.scaling != Scaling::Manual).then(|| autoscaler_view(world)),
    }
}

fn caller_view(id: NodeId, caller: &Caller, now: Time) -> CallerView {
    let breaker = caller.breaker.0.map(|breaker| match breaker {
        Breaker::Closed { .. } => BreakerState::Closed,
        Breaker::Open { until } if now < until => {
            BreakerState::Open { seconds_left: until.since(now).0.div_ceil(Span::seconds(1).0) as u32 }
        }
        Breaker::Open { .. } | Breaker::HalfOpen { .. } => BreakerState::HalfOpen,
    });
    let drops = caller.stats.0.drops.iter().map(|at| now.since(*at)).filter(|age| *age < MAX_DROP_AGE).collect();
    CallerView { id, breaker, drops }
}

fn instance_view<P: ServiceSystem>(world: &World<P>, index: u16, callers: &[(NodeId, &Caller, Time)]) -> InstanceView {
    let config = P::service_config(world.config());
    let id = config.node(index);
    let instance = instance_on(world, id);
    let is_too_fast =
        config.service_time < MIN_VISIBLE_WORK && callers.iter().any(|(_, caller, _)| has_flows(world, caller));
    let workers = |instance: &Instance| {
        let now = local_time(world, id);
        if is_too_fast || instance.capacity() > MAX_VISIBLE_WORKERS {
            Workers::Mean(instance.utilization(now))
        } else {
            Workers::Each((0..instance.capacity()).map(|worker| instance.remaining_work(worker, now)).collect())
        }
    };

    let mut view = InstanceView {
        id,
        rate: 0,
        failing: 0,
        workers: instance.map_or(Workers::Mean(0), workers),
        is_serving: instance.is_some_and(|instance| instance.phase == Phase::Serving),
        is_bottleneck: is_bottleneck(world, id),
        is_slowed: instance.is_some_and(|instance| instance.slowdown.0.is_some()),
        is_ejected: false,
    };
    for &(_, caller, now) in callers {
        for target in caller.targets.iter().filter(|target| target.address.instance == index) {
            view.rate += target.sent.last_second(now);
            view.failing += target.failing.last_second(now);
            view.is_ejected |= caller.is_ejected(target, now);
        }
    }
    view
}

fn autoscaler_view<P: ServiceSystem>(world: &World<P>) -> AutoscalerView {
    let scaler = world.roster().ids().find_map(|id| match P::application(world.node(id)?)? {
        Application::Scaler(scaler) => Some(scaler),
        _ => None,
    });
    let starting = instances(world).filter(|(_, instance)| instance.phase == Phase::Starting);
    AutoscalerView {
        load_percent: scaler.and_then(|scaler| scaler.load_percent()),
        target_percent: TARGET_UTILIZATION,
        desired_instances: scaler.map(|scaler| scaler.desired_instances),
        starting: starting.map(|(id, _)| id).collect(),
    }
}
