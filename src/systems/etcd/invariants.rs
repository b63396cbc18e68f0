//! The claims: all of Raft's, and what the store's clients may rely on.

use raft::invariants::{COUNT, claims};
use raft::replicated::leader;
use sim::{Claim, Expectation, Verdict, World};
use text::text;

use super::client::following::Kind;
use super::ghost::Judged;
use super::{Etcd, Node};

const fn remembered(name: &'static str, says: &'static str, check: fn(&World<Etcd>) -> Verdict) -> Claim<Etcd> {
    Claim { name, says, expectation: Expectation::Always, check }
}

fn verdict(world: &World<Etcd>, judged: Judged) -> Verdict {
    world.ghost().judgements.verdict(judged as u8, world.roster())
}

/// Copies that follow the store end up as it is.
fn caches_come_right(world: &World<Etcd>) -> Verdict {
    let Some(leader) = leader(world) else { return Verdict::Vacuous };
    let mut verdict = Verdict::Vacuous;
    for id in world.roster().ids() {
        let Some(Node::Client(client)) = world.node(id) else { continue };
        for follower in &client.followers {
            let Kind::Cache(copy) = &follower.kind else { continue };
            verdict = Verdict::Holds;
            let there = leader.machine.pairs().filter(|pair| follower.keys.has(&pair.key));
            if !there
                .map(|pair| (pair.key, pair.value))
                .eq(copy.iter().map(|(key, value)| (key.clone(), value.clone())))
            {
                let name = world.roster().name(id);
                let says = text!("{name}'s cache of `{keys}` differs from the store", keys = follower.keys);
                return Verdict::Violated { says, nodes: vec![id] };
            }
        }
    }
    verdict
}

const OWN: [Claim<Etcd>; 4] = [
    Claim {
        name: "caches_come_right",
        says: "After faults heal, every list-watch cache matches the store",
        expectation: Expectation::Eventually,
        check: caches_come_right,
    },
    remembered(
        "watchers_miss_nothing",
        "A watch delivers every event once and in order, or fails with a compaction error",
        |world| verdict(world, Judged::Watchers),
    ),
    remembered(
        "holders_have_their_key",
        "A client acquires a lock only if its key exists and is first in the queue",
        |world| verdict(world, Judged::Holders),
    ),
    remembered("accepted_revisions_never_decrease", "The fencing tokens of accepted writes never decrease", |world| {
        verdict(world, Judged::Resource)
    }),
];

pub const CLAIMS: [Claim<Etcd>; COUNT + OWN.len() + services::invariants::COUNT] = {
    let [a, b, c, d, e, f, g, h, i, j, k, l, m] = claims();
    let [n, o, p, q] = OWN;
    let [r, s, t, u, v] = services::invariants::claims();
    [a, b, c, d, e, f, g, h, i, j, k, l, m, n, o, p, q, r, s, t, u, v]
};
