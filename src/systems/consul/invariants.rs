//! The claims: all of Raft's and of services', and what the catalog and watches come to.

use machines::Machine;
use raft::replicated::{leader, servers};
use sim::{Claim, Expectation, NodeId, Verdict, World};
use text::{Text, text};

use super::client::Client;
use super::ghost::Judged;
use super::{Consul, Node};

fn clients(world: &World<Consul>) -> impl Iterator<Item = (NodeId, &Client)> {
    world.roster().ids().filter_map(|id| match world.node(id) {
        Some(Node::Client(client)) if !world.config().is_far(id) => Some((id, &**client)),
        _ => None,
    })
}

fn violated(says: Text, node: NodeId) -> Verdict {
    Verdict::Violated { says, nodes: vec![node] }
}

fn gossip_reaches_the_catalog(world: &World<Consul>) -> Verdict {
    let Some(leader) = leader(world) else { return Verdict::Vacuous };
    for id in world.roster().ids() {
        let name = world.roster().name(id);
        if world.config().is_far(id) || world.node(id).is_some_and(|node| node.member().is_none()) {
            continue;
        }
        let known = leader.machine.catalog.hosts.get(name).is_some_and(|host| host.is_alive);
        if known != world.slot(id).is_up() {
            let says = match known {
                true => text!("the catalog lists {name} as alive, but it is down"),
                false => text!("the catalog does not list {name} as alive, but it is running"),
            };
            return violated(says, id);
        }
    }
    Verdict::Holds
}

fn agents_are_right(world: &World<Consul>) -> Verdict {
    let Some(leader) = leader(world) else { return Verdict::Vacuous };
    let mut verdict = Verdict::Vacuous;
    for (id, client) in clients(world) {
        let name = world.roster().name(id);
        let known = leader.machine.catalog.hosts.get(name).map(|host| &host.registrations);
        let offered = client.registrations.iter().filter(|local| local.is_wanted).map(|local| &local.registration);
        let missing = offered
            .clone()
            .find(|registration| known.is_none_or(|known| !known.values().any(|one| one == *registration)));
        if let Some(missing) = missing {
            return violated(
                text!(
                    "service {service} on {name} is missing or outdated in the catalog",
                    service = Text::verbatim(&missing.service)
                ),
                id,
            );
        }
        let all = known.map_or(0, |known| known.len());
        if all > offered.count() {
            return violated(text!("the catalog lists a service on {name} that its agent does not have"), id);
        }
        if all > 0 {
            verdict = Verdict::Holds;
        }
    }
    verdict
}

fn watches_come_right(world: &World<Consul>) -> Verdict {
    let Some(leader) = leader(world) else { return Verdict::Vacuous };
    let mut verdict = Verdict::Vacuous;
    for (id, client) in clients(world) {
        for follower in &client.followers {
            verdict = Verdict::Holds;
            if follower.body.as_ref() != Some(&leader.machine.read(&follower.request).body) {
                let name = world.roster().name(id);
                return violated(
                    text!(
                        "{name} has an outdated result for its watch on `{query}`",
                        query = Text::verbatim(follower.request.to_string())
                    ),
                    id,
                );
            }
        }
    }
    verdict
}

const fn eventually(name: &'static str, says: &'static str, check: fn(&World<Consul>) -> Verdict) -> Claim<Consul> {
    Claim { name, says, expectation: Expectation::Eventually, check }
}

const fn remembered(name: &'static str, says: &'static str, check: fn(&World<Consul>) -> Verdict) -> Claim<Consul> {
    Claim { name, says, expectation: Expectation::Always, check }
}

fn verdict(world: &World<Consul>, judged: Judged) -> Verdict {
    world.ghost().judgements.verdict(judged as u8, world.roster())
}

fn holders_have_sessions(world: &World<Consul>) -> Verdict {
    let mut verdict = Verdict::Vacuous;
    for server in servers(world) {
        let store = &server.machine;
        for (key, session) in store.keys.iter().filter_map(|(key, entry)| Some((key, entry.session?))) {
            if !store.sessions.contains_key(&session) {
                return violated(text!("key {key} is held by invalidated session {session}"), server.me);
            }
            verdict = Verdict::Holds;
        }
    }
    verdict
}

/// The agent of a session's host has it, unless the host was started again.
fn no_lock_is_forgotten(world: &World<Consul>) -> Verdict {
    let Some(leader) = leader(world) else { return Verdict::Vacuous };
    let mut verdict = Verdict::Vacuous;
    for (key, session) in leader.machine.keys.iter().filter_map(|(key, entry)| Some((key, entry.session?))) {
        verdict = Verdict::Holds;
        if !clients(world).any(|(_, client)| client.session.id == Some(session)) {
            return violated(text!("key {key} is held by session {session}, which no agent owns"), leader.me);
        }
    }
    verdict
}

const OWN: [Claim<Consul>; 10] = [
    remembered("one_session_has_a_key", "A key is held by at most one session at a time", |world| {
        verdict(world, Judged::Holders)
    }),
    remembered("holders_have_sessions", "Every locked key is held by a valid session", holders_have_sessions),
    remembered(
        "lock_indexes_only_grow",
        "A key's LockIndex never decreases while the key exists (in real Consul, a plain put resets it)",
        |world| verdict(world, Judged::Indexes),
    ),
    remembered(
        "freed_keys_are_left_alone",
        "Under one leader, a key is not acquired during the lock-delay after its session is invalidated",
        |world| verdict(world, Judged::Delays),
    ),
    remembered(
        "earlier_holders_are_refused",
        "The resource never accepts a write from an earlier lock holder after one from a later holder",
        |world| verdict(world, Judged::Accepted),
    ),
    remembered(
        "later_holders_are_taken",
        "The resource rejects a write only if a later lock holder has already written",
        |world| verdict(world, Judged::Refused),
    ),
    eventually(
        "no_lock_is_forgotten",
        "After faults heal, no key stays locked by an orphaned session",
        no_lock_is_forgotten,
    ),
    eventually(
        "gossip_reaches_the_catalog",
        "After faults heal, serfHealth is passing for exactly the nodes that are running",
        gossip_reaches_the_catalog,
    ),
    eventually(
        "agents_are_right",
        "After faults heal, the catalog matches each agent's local services",
        agents_are_right,
    ),
    eventually(
        "watches_come_right",
        "After faults heal, every watch has the store's current result",
        watches_come_right,
    ),
];

pub const CLAIMS: [Claim<Consul>; raft::invariants::COUNT + OWN.len() + services::invariants::COUNT] = {
    let [a, b, c, d, e, f, g, h, i, j, k, l, m] = raft::invariants::claims();
    let [n, o, p, q, r, s, t, u, v, w] = OWN;
    let [x, y, z, before_last, last] = services::invariants::claims();
    [a, b, c, d, e, f, g, h, i, j, k, l, m, n, o, p, q, r, s, t, u, v, w, x, y, z, before_last, last]
};
