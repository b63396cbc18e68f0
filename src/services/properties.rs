//! The properties of callers and instances, for any system with a registry.

use sim::{Expectation, Property, PropertyResult, World};
use text::text;

use super::ghost::Invariant;
use super::instance::Phase;
use super::{Address, ServiceSystem, callers, instances};

pub const PROPERTY_COUNT: usize = 5;

pub const fn properties<P: ServiceSystem>() -> [Property<P>; PROPERTY_COUNT] {
    let always = Expectation::Always;
    [
        Property {
            name: "nobody_calls_who_has_left",
            description: "A caller sends no requests to an instance after learning that it was removed",
            expectation: always,
            check: |world| ghost_result(world, Invariant::NoCallAfterRemoval),
        },
        Property {
            name: "the_drained_finish",
            description: "A draining instance completes every request that it accepted",
            expectation: always,
            check: |world| ghost_result(world, Invariant::GracefulDrain),
        },
        Property {
            name: "retries_are_few",
            description: "Retries stay within the budget: 20% of requests plus a small burst",
            expectation: always,
            check: |world| ghost_result(world, Invariant::RetryBudget),
        },
        Property {
            name: "newcomers_are_spared",
            description: "A newly started instance gets less traffic than the others",
            expectation: always,
            check: |world| ghost_result(world, Invariant::SlowStart),
        },
        Property {
            name: "only_the_living_are_known",
            description: "After faults heal, every caller lists exactly the live instances",
            expectation: Expectation::Eventually,
            check: only_the_living_are_known,
        },
    ]
}

fn ghost_result<P: ServiceSystem>(world: &World<P>, invariant: Invariant) -> PropertyResult {
    P::service_ghost(world.ghost()).checks.result(invariant as u8, world.roster())
}

fn only_the_living_are_known<P: ServiceSystem>(world: &World<P>) -> PropertyResult {
    let serving = instances(world).filter(|(_, instance)| instance.phase == Phase::Serving && !instance.is_database());
    let serving: Vec<Address> = serving.map(|(_, instance)| instance.address).collect();
    let mut result = PropertyResult::Vacuous;
    for (id, caller) in callers(world) {
        result = PropertyResult::Holds;
        let dead = caller.listed.iter().find(|address| !serving.contains(address));
        let unknown = serving.iter().find(|address| !caller.listed.contains(address));
        let description = match (dead, unknown) {
            (Some(dead), _) => {
                text!("{caller} still lists {dead}, which is not serving", caller = world.roster().name(id))
            }
            (None, Some(unknown)) => text!("{caller} has not discovered {unknown}", caller = world.roster().name(id)),
            (None, None) => continue,
        };
        return PropertyResult::Violated { message: description, nodes: vec![id] };
    }
    result
}
