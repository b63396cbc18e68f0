//! The properties of callers and instances, for any system with a registry.

use sim::{KnownProblem, Property, PropertyResult, World};
use text::text;

use super::ghost::Invariant;
use super::instance::Phase;
use super::{Address, ServiceSystem, callers, instances};

/// A client's timeout does not withdraw a request that is on its way to the log.
pub const REGISTRATION_UNDONE: &KnownProblem = &KnownProblem {
    name: "registration_undone",
    summary: "a delayed request has undone a registration",
    explanation: "An earlier request of the instance timed out, but was applied after its new registration. The \
        instance does not notice, and stays unlisted until it registers again.",
};

pub const PROPERTY_COUNT: usize = 5;

pub const fn properties<P: ServiceSystem>() -> [Property<P>; PROPERTY_COUNT] {
    [
        Property::always(
            "no_requests_to_removed_instances",
            "A caller sends no requests to an instance after learning that it was removed",
            |world| ghost_result(world, Invariant::NoCallAfterRemoval),
        )
        .with_inputs(digest_of_checks::<P>),
        Property::always(
            "draining_completes_requests",
            "A draining instance completes every request that it accepted",
            |world| ghost_result(world, Invariant::GracefulDrain),
        )
        .with_inputs(digest_of_checks::<P>),
        Property::always(
            "retries_within_budget",
            "Retries stay within the budget: 20% of requests plus a burst of 10",
            |world| ghost_result(world, Invariant::RetryBudget),
        )
        .with_inputs(digest_of_checks::<P>),
        Property::always(
            "slow_start_limits_traffic",
            "In the first half of its warm-up, a new instance gets at most half of an even share of requests, plus 3",
            |world| ghost_result(world, Invariant::SlowStart),
        )
        .with_inputs(digest_of_checks::<P>),
        Property::eventually(
            "instance_lists_converge",
            "After faults heal, every caller lists exactly the live instances",
            instance_lists_converge,
        ),
    ]
}

fn digest_of_checks<P: ServiceSystem>(world: &World<P>) -> u64 {
    P::service_ghost(world.ghost()).checks.version()
}

fn ghost_result<P: ServiceSystem>(world: &World<P>, invariant: Invariant) -> PropertyResult {
    P::service_ghost(world.ghost()).checks.result(invariant as u8, world.roster())
}

fn instance_lists_converge<P: ServiceSystem>(world: &World<P>) -> PropertyResult {
    let serving = instances(world).filter(|(_, instance)| instance.phase == Phase::Serving && !instance.is_database());
    let serving: Vec<Address> = serving.map(|(_, instance)| instance.address).collect();
    let mut result = PropertyResult::Vacuous;
    for (id, caller) in callers(world) {
        let dead = caller.listed.iter().find(|address| !serving.contains(address));
        let mut unlisted = serving.iter().filter(|address| !caller.listed.contains(address));
        let is_complete = unlisted.clone().next().is_none();
        let unknown = unlisted.find(|address| !P::is_registration_undone(world, **address));
        let message = match (dead, unknown) {
            (Some(dead), _) => {
                text!("{caller} still lists {dead}, which is not serving", caller = world.roster().name(id))
            }
            (None, Some(unknown)) => text!("{caller} has not discovered {unknown}", caller = world.roster().name(id)),
            (None, None) => {
                let own =
                    if is_complete { PropertyResult::Holds } else { PropertyResult::KnownProblem(REGISTRATION_UNDONE) };
                result = PropertyResult::all([result, own]);
                continue;
            }
        };
        if let Some(problem) = P::blocked_election(world) {
            return PropertyResult::KnownProblem(problem);
        }
        return PropertyResult::Violated { message, nodes: vec![id] };
    }
    result
}
