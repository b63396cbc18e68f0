//! The properties of callers and instances, for any system with a registry.

use sim::{Claim, Expectation, Verdict, World};
use text::text;

use super::ghost::Invariant;
use super::instance::Phase;
use super::{Address, Served, callers, instances};

pub const COUNT: usize = 5;

pub const fn claims<P: Served>() -> [Claim<P>; COUNT] {
    let always = Expectation::Always;
    [
        Claim {
            name: "nobody_calls_who_has_left",
            says: "A caller sends no requests to an instance after learning that it was removed",
            expectation: always,
            check: |world| verdict(world, Invariant::Gone),
        },
        Claim {
            name: "the_drained_finish",
            says: "A draining instance completes every request that it accepted",
            expectation: always,
            check: |world| verdict(world, Invariant::Drained),
        },
        Claim {
            name: "retries_are_few",
            says: "Retries stay within the budget: 20% of requests plus a small burst",
            expectation: always,
            check: |world| verdict(world, Invariant::Retries),
        },
        Claim {
            name: "newcomers_are_spared",
            says: "A newly started instance gets less traffic than the others",
            expectation: always,
            check: |world| verdict(world, Invariant::Newcomers),
        },
        Claim {
            name: "only_the_living_are_known",
            says: "After faults heal, every caller lists exactly the live instances",
            expectation: Expectation::Eventually,
            check: only_the_living_are_known,
        },
    ]
}

fn verdict<P: Served>(world: &World<P>, invariant: Invariant) -> Verdict {
    P::remembered(world.ghost()).judgements.verdict(invariant as u8, world.roster())
}

fn only_the_living_are_known<P: Served>(world: &World<P>) -> Verdict {
    let serving = instances(world).filter(|(_, instance)| instance.phase == Phase::Serving && !instance.is_database());
    let serving: Vec<Address> = serving.map(|(_, instance)| instance.address).collect();
    let mut verdict = Verdict::Vacuous;
    for (id, caller) in callers(world) {
        verdict = Verdict::Holds;
        let dead = caller.listed.iter().find(|address| !serving.contains(address));
        let unknown = serving.iter().find(|address| !caller.listed.contains(address));
        let says = match (dead, unknown) {
            (Some(dead), _) => {
                text!("{caller} still lists {dead}, which is not serving", caller = world.roster().name(id))
            }
            (None, Some(unknown)) => text!("{caller} has not discovered {unknown}", caller = world.roster().name(id)),
            (None, None) => continue,
        };
        return Verdict::Violated { says, nodes: vec![id] };
    }
    verdict
}
