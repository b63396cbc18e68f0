//! The claims: all of Raft's, Distro's and services', and what clients of the registry may rely on.

use raft::replicated::leader;
use sim::{Claim, Expectation, Verdict, World};
use text::{Text, text};

use super::client::publishing::Publication;
use super::ghost::Judged;
use super::{Nacos, Node};

fn is_kept(world: &World<Nacos>, Publication { service, instance, is_persistent, .. }: &Publication) -> bool {
    let key = (service.clone(), instance.address.clone());
    !is_persistent || leader(world).is_some_and(|leader| leader.machine.instances.contains_key(&key))
}

/// Who is there and has registered is known to all.
fn registrations_last(world: &World<Nacos>) -> Verdict {
    let mut verdict = Verdict::Vacuous;
    for id in world.roster().ids() {
        let Some(Node::Client(client)) = world.node(id) else { continue };
        // An older word may take back for good what was registered for good: then the log has it so.
        let is_due = |publication: &&Publication| publication.is_settled() && is_kept(world, publication);
        for publication in client.publications.iter().filter(is_due) {
            verdict = Verdict::Holds;
            let address = &publication.instance.address;
            let lacks = world.roster().ids().find(|id| match world.node(*id) {
                Some(Node::Server(server)) => {
                    let view = server.naming.views.get(&publication.service);
                    !view.is_some_and(|view| view.iter().any(|instance| instance.address == *address))
                }
                _ => false,
            });
            if let Some(server) = lacks {
                let (server_name, name) = (world.roster().name(server), world.roster().name(id));
                let says = text!(
                    "{server_name} is missing instance {name} of service {service}",
                    service = Text::verbatim(&publication.service)
                );
                return Verdict::Violated { says, nodes: vec![server, id] };
            }
        }
    }
    verdict
}

/// What was published last is what every server says, and every client that listens has heard.
fn configurations_come_right(world: &World<Nacos>) -> Verdict {
    let Some(leader) = leader(world) else { return Verdict::Vacuous };
    let newest = &leader.machine.configurations;
    if newest.is_empty() {
        return Verdict::Vacuous;
    }
    for id in world.roster().ids() {
        let is_old = match world.node(id) {
            Some(Node::Server(server)) => server.configurations != *newest,
            Some(Node::Client(client)) => {
                client.listened.iter().any(|listened| newest.get(&listened.key) != listened.value.as_ref())
            }
            None => false,
        };
        if is_old {
            let says = text!("{node} has a stale configuration", node = world.roster().name(id));
            return Verdict::Violated { says, nodes: vec![id] };
        }
    }
    Verdict::Holds
}

const OWN: [Claim<Nacos>; 4] = [
    Claim {
        name: "registrations_last",
        says: "After faults heal, every server has the registrations of all live clients",
        expectation: Expectation::Eventually,
        check: registrations_last,
    },
    Claim {
        name: "every_server_answers",
        says: "Availability: a running server handles requests about ephemeral instances, even when partitioned",
        expectation: Expectation::Always,
        check: |world| world.ghost().judgements.verdict(Judged::Answers as u8, world.roster()),
    },
    Claim {
        name: "configurations_come_right",
        says: "After faults heal, all servers and listeners have the latest configuration",
        expectation: Expectation::Eventually,
        check: configurations_come_right,
    },
    Claim {
        name: "only_the_holder_gives_back",
        says: "A lock is released only by its holder or by expiry",
        expectation: Expectation::Always,
        check: |world| world.ghost().judgements.verdict(Judged::Locks as u8, world.roster()),
    },
];

pub const CLAIMS: [Claim<Nacos>;
    raft::invariants::COUNT + distro::invariants::COUNT + OWN.len() + services::invariants::COUNT] = {
    let [a, b, c, d, e, f, g, h, i, j, k, l, m] = raft::invariants::claims();
    let [n, o, p] = distro::invariants::claims();
    let [q, r, s, t] = OWN;
    let [u, v, w, x, y] = services::invariants::claims();
    [a, b, c, d, e, f, g, h, i, j, k, l, m, n, o, p, q, r, s, t, u, v, w, x, y]
};
