//! The claims: what the service promises its clients. That its servers agree is promised by Zab.

use sim::{Claim, Expectation, Kind, NodeId, Verdict, World};
use text::{Text, text};

use super::client::Client;
use super::client::line::Phase;
use super::ghost::Judged;
use super::server::Server;
use super::{Node, ZooKeeper};

const fn always(name: &'static str, says: &'static str, check: fn(&World<ZooKeeper>) -> Verdict) -> Claim<ZooKeeper> {
    Claim { name, says, expectation: Expectation::Always, check }
}

/// A claim that the ghost judges as things happen.
macro_rules! remembered {
    ($name:literal, $judged:expr, $says:literal) => {
        always($name, $says, |world| world.ghost().judgements.verdict($judged as u8, world.roster()))
    };
}

const OWN: [Claim<ZooKeeper>; 9] = [
    always("ephemerals_have_a_session", "Every ephemeral znode belongs to a live session", ephemerals_have_a_session),
    always("every_session_is_timed", "The leader tracks the timeout of every session", every_session_is_timed),
    remembered!(
        "no_news_before_its_event",
        Judged::Watches,
        "Watch ordering: a client receives the watch event before it sees the changed znode"
    ),
    remembered!("numbers_are_given_once", Judged::Numbers, "Sequence numbers under a parent are never reused"),
    remembered!("all_or_nothing", Judged::Halves, "A multi is atomic: all of its operations are applied, or none"),
    remembered!(
        "sessions_see_forward",
        Judged::Order,
        "Monotonic reads: within a session a client never sees an older state, even after switching servers"
    ),
    always(
        "nobody_waits_for_itself",
        "No client waits for a lock behind a znode of its own session",
        nobody_waits_for_itself,
    ),
    remembered!(
        "accepted_zxids_never_decrease",
        Judged::Resource,
        "Fencing: the tokens (zxids) of the writes that the resource accepts never decrease"
    ),
    Claim {
        name: "sessions_of_the_dead_end",
        says: "Once faults have healed, every session without a client expires",
        expectation: Expectation::Eventually,
        check: sessions_of_the_dead_end,
    },
];

pub const CLAIMS: [Claim<ZooKeeper>; OWN.len() + services::invariants::COUNT] = {
    let [a, b, c, d, e, f, g, h, i] = OWN;
    let [j, k, l, m, n] = services::invariants::claims();
    [a, b, c, d, e, f, g, h, i, j, k, l, m, n]
};

pub fn clients(world: &World<ZooKeeper>) -> impl Iterator<Item = (NodeId, &Client)> {
    world.roster().ids().filter_map(|id| match world.node(id) {
        Some(Node::Client(client)) => Some((id, &**client)),
        _ => None,
    })
}

/// The server that leads: established, and of the newest epoch of those that are.
pub fn leader(world: &World<ZooKeeper>) -> Option<(NodeId, &Server)> {
    let leading = world.roster().of_kind(Kind::Server).filter_map(|id| match world.node(id) {
        Some(Node::Server(server)) if server.leads => Some((id, &**server)),
        _ => None,
    });
    leading.max_by_key(|(_, server)| server.zab.journal.current())
}

fn ephemerals_have_a_session(world: &World<ZooKeeper>) -> Verdict {
    let mut verdict = Verdict::Vacuous;
    for id in world.roster().of_kind(Kind::Server) {
        let Some(zab) = world.node(id).and_then(Node::zab).filter(|zab| zab.is_serving()) else { continue };
        for (path, node) in &zab.machine.nodes {
            let Some(owner) = node.owner else { continue };
            verdict = Verdict::Holds;
            if !zab.machine.sessions.contains_key(&owner) {
                let says = text!(
                    "{server} has ephemeral znode {path} of session {owner}, which has ended",
                    path = Text::verbatim(path),
                    server = world.roster().name(id)
                );
                return Verdict::Violated { says, nodes: vec![id] };
            }
        }
    }
    verdict
}

fn every_session_is_timed(world: &World<ZooKeeper>) -> Verdict {
    let Some((id, leader)) = leader(world) else { return Verdict::Vacuous };
    let sessions = &leader.zab.machine.sessions;
    match sessions.keys().find(|session| !leader.tracker.ends.contains_key(*session)) {
        Some(session) => {
            let says = text!("the leader does not track session {session}, so it never expires");
            Verdict::Violated { says, nodes: vec![id] }
        }
        None if sessions.is_empty() => Verdict::Vacuous,
        None => Verdict::Holds,
    }
}

fn nobody_waits_for_itself(world: &World<ZooKeeper>) -> Verdict {
    let Some((_, leader)) = leader(world) else { return Verdict::Vacuous };
    let mut verdict = Verdict::Vacuous;
    for (id, client) in clients(world) {
        for line in &client.lines {
            let Phase::Waiting(path) = &line.phase else { continue };
            verdict = Verdict::Holds;
            let owner = leader.zab.machine.get(path).and_then(|node| node.owner);
            if owner.is_some() && owner == client.session.id {
                let says = text!(
                    "{client} is waiting for {path}, which it created itself",
                    path = Text::verbatim(path),
                    client = world.roster().name(id)
                );
                return Verdict::Violated { says, nodes: vec![id] };
            }
        }
    }
    verdict
}

fn sessions_of_the_dead_end(world: &World<ZooKeeper>) -> Verdict {
    let Some((at, leader)) = leader(world) else { return Verdict::Vacuous };
    for session in leader.zab.machine.sessions.keys() {
        if !clients(world).any(|(_, client)| client.session.id == Some(*session)) {
            let says = text!("session {session} has no client but has not expired");
            return Verdict::Violated { says, nodes: vec![at] };
        }
    }
    Verdict::Holds
}
