//! The experiments on a service, and the controls for its traffic.

use describe::calls::TrafficControls;
use describe::experiments::{Experiment, command};
use sim::{NodeId, World};

use super::calls::servers;
use super::{SLOWDOWN, instance_on, policy, policy_label};
use crate::balancer::Policy;
use crate::instance::Phase;
use crate::{Input, ServiceSystem, callers, instances};

const REQUIREMENT: &str = "an instance that gets calls";

pub const fn experiments<P: ServiceSystem>() -> [Experiment<P>; 3] {
    [
        Experiment::new("Crash an instance", REQUIREMENT, |world| {
            Some(command(world, "crash", called_instance(world)?))
        }),
        Experiment::new("Slow down an instance", REQUIREMENT, |world| {
            Some(format!("{} {}", world.roster().name(called_instance(world)?), Input::Slowdown(SLOWDOWN)))
        }),
        Experiment::new("Crash the registry", REQUIREMENT, |world| {
            called_instance(world)?;
            Some(servers(world).map(|id| command(world, "crash", id)).collect::<Vec<_>>().join("\n"))
        }),
    ]
}

/// The second of the serving instances that the first caller uses, or the only one.
fn called_instance<P: ServiceSystem>(world: &World<P>) -> Option<NodeId> {
    let (_, caller) = callers(world).next().filter(|(_, caller)| caller.rate > 0 && caller.succeeded > 0)?;
    let serving = instances(world).filter(|(_, instance)| instance.phase == Phase::Serving);
    serving.filter(|(_, instance)| caller.listed.contains(&instance.address)).take(2).last().map(|(id, _)| id)
}

pub fn traffic_controls<P: ServiceSystem>(world: &World<P>) -> TrafficControls {
    let name = |id| world.roster().name(id).to_owned();
    let in_phase = |phase| {
        let running = instances(world).filter(|(id, instance)| !instance.is_database() && world.host(*id).is_up());
        running.filter(move |(_, instance)| instance.phase == phase).map(|(id, _)| id)
    };
    TrafficControls {
        callers: callers(world).map(|(id, _)| name(id)).collect(),
        rate: callers(world).map(|(_, caller)| caller.rate).sum(),
        policy: policy(world).name().to_owned(),
        policies: Policy::ALL.map(|policy| (policy.name().to_owned(), policy_label(policy))).to_vec(),
        instance_count: in_phase(Phase::Starting).chain(in_phase(Phase::Serving)).count() as u32,
        standby: in_phase(Phase::Off).next().map(name),
        newest: in_phase(Phase::Serving).last().map(name),
    }
}

pub fn repair<P: ServiceSystem>(world: &World<P>, id: NodeId) -> Option<P::Input> {
    instance_on(world, id)?.slowdown.0?;
    P::parse_input(&Input::Slowdown(1).to_string()).ok()
}
