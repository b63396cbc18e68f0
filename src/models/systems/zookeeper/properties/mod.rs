//! The properties that ZooKeeper guarantees to its clients. Zab's own invariants cover agreement between servers.

mod timing;

use sim::fingerprint::hash_of;
use sim::random::fold;
use sim::{NodeId, Property, PropertyResult, World, concat_slices};
use text::{Text, text};

use super::client::Client;
use super::client::recipe::{Phase, sequence_number};
use super::ghost::Invariant;
use super::relay::{self, Relay};
use super::server::Server;
use super::tree::parent;
use super::{Node, ZooKeeper};

/// An invariant that the ghost checks as events happen.
macro_rules! ghost_checked {
    ($name:literal, $check:expr, $says:literal) => {
        Property::always($name, $says, |world: &World<ZooKeeper>| {
            world.ghost().checks.result($check as u8, world.roster())
        })
        .with_inputs(ghost_version)
    };
}

const OWN_PROPERTIES: &[Property<ZooKeeper>] = &[
    Property::always(
        "ephemerals_have_a_session",
        "Every ephemeral znode belongs to a live session",
        ephemerals_have_a_session,
    )
    .with_node_inputs(session_digest),
    Property::always(
        "leader_tracks_every_session",
        "The leader tracks the timeout of every session",
        leader_tracks_every_session,
    )
    .with_node_inputs(session_digest),
    ghost_checked!(
        "watch_event_precedes_data",
        Invariant::WatchOrder,
        "Watch ordering: a client receives the watch event before it sees the changed znode"
    ),
    ghost_checked!(
        "sequence_numbers_are_unique",
        Invariant::SequenceNumbers,
        "Sequence numbers under a parent are never reused"
    ),
    ghost_checked!(
        "multi_is_atomic",
        Invariant::Atomicity,
        "A multi is atomic: all of its operations are applied, or none"
    ),
    ghost_checked!(
        "reads_are_monotonic",
        Invariant::MonotonicReads,
        "Monotonic reads: within a session a client never sees an older state, even after switching servers"
    ),
    Property::always(
        "no_client_waits_for_itself",
        "No client waits for a lock behind a znode of its own session",
        no_client_waits_for_itself,
    )
    .with_node_inputs(session_digest),
    ghost_checked!(
        "accepted_zxids_never_decrease",
        Invariant::Fencing,
        "Fencing: the tokens (zxids) of the writes that the resource accepts never decrease"
    ),
    Property::eventually(
        "orphaned_sessions_expire",
        "Once faults have healed, every session without a client expires",
        orphaned_sessions_expire,
    ),
    Property::always(
        "healthy_clients_keep_their_session",
        "A client that can reach a healthy quorum, and has had time to reconnect, keeps its session unless the leader ended it before then",
        timing::healthy_clients_keep_their_session,
    ),
    ghost_checked!(
        "watches_miss_no_event",
        Invariant::WatchDelivery,
        "A one-time watch fires for the next change, even across a reconnect; a persistent watch fires for every \
         change while connected"
    ),
    Property::always(
        "disconnected_requests_fail",
        "A request made while disconnected is sent, or fails with ConnectionLoss, by the end of the next connection attempt",
        timing::disconnected_requests_fail,
    ),
    ghost_checked!(
        "replies_in_order",
        Invariant::ReplyOrder,
        "FIFO order: a ping is answered after the session's earlier requests"
    ),
];

/// All properties: ZooKeeper's own, then those of the services.
pub const PROPERTIES: &[Property<ZooKeeper>] =
    concat_slices![OWN_PROPERTIES, services::properties::properties::<ZooKeeper>()];

fn ghost_version(world: &World<ZooKeeper>) -> u64 {
    world.ghost().checks.version()
}

/// One node's input digest for the invariants about sessions and ephemerals. A tree is only replaced while its server
/// is not serving.
fn session_digest(world: &World<ZooKeeper>, id: NodeId) -> u64 {
    match world.node(id) {
        Some(Node::Server(server)) if server.zab.is_serving() => {
            let led_epoch = if server.is_leader { server.zab.journal.current_epoch() } else { 0 };
            let tracked = server.tracker.deadlines.len() as u64;
            fold(&[server.zab.machine.session_change_count(), u64::from(led_epoch), tracked])
        }
        Some(Node::Client(client)) if client.recipes.iter().any(|recipe| matches!(recipe.phase, Phase::Waiting(_))) => {
            hash_of(&(client.session.id, client.last_zxid_seen.epoch, &client.recipes))
        }
        _ => 0,
    }
}

/// Returns the running clients, including those of instances and callers.
pub fn clients(world: &World<ZooKeeper>) -> impl Iterator<Item = (NodeId, &Client)> {
    let ids = world.config().zab.server_count()..world.roster().len() as u16;
    ids.map(NodeId).filter_map(|id| match world.node(id) {
        Some(Node::Client(client)) => Some((id, &**client)),
        _ => None,
    })
}

/// Returns the running relays of external clients.
pub fn relays(world: &World<ZooKeeper>) -> impl Iterator<Item = (NodeId, &Relay)> {
    world.roster().ids().filter_map(|id| match world.node(id) {
        Some(Node::Relay(relay)) => Some((id, &**relay)),
        _ => None,
    })
}

/// The established leader with the highest epoch.
pub fn leader(world: &World<ZooKeeper>) -> Option<(NodeId, &Server)> {
    let leading = world.config().zab.server_ids().filter_map(|id| match world.node(id) {
        Some(Node::Server(server)) if server.is_leader => Some((id, &**server)),
        _ => None,
    });
    leading.max_by_key(|(_, server)| server.zab.journal.current_epoch())
}

fn ephemerals_have_a_session(world: &World<ZooKeeper>) -> PropertyResult {
    let mut result = PropertyResult::Vacuous;
    for id in world.config().zab.server_ids() {
        let Some(zab) = world.node(id).and_then(Node::zab).filter(|zab| zab.is_serving()) else { continue };
        for (owner, path) in zab.machine.ephemerals() {
            result = PropertyResult::Holds;
            if !zab.machine.sessions.contains_key(&owner) {
                let message = text!(
                    "{server} has ephemeral znode {path} of session {owner}, which has ended",
                    path = Text::verbatim(path),
                    server = world.roster().name(id)
                );
                return PropertyResult::Violated { message, nodes: vec![id] };
            }
        }
    }
    result
}

fn leader_tracks_every_session(world: &World<ZooKeeper>) -> PropertyResult {
    let Some((id, leader)) = leader(world) else { return PropertyResult::Vacuous };
    let sessions = &leader.zab.machine.sessions;
    match sessions.keys().find(|session| !leader.tracker.deadlines.contains_key(*session)) {
        Some(session) => {
            let message = text!("the leader does not track session {session}, so it never expires");
            PropertyResult::Violated { message, nodes: vec![id] }
        }
        None if sessions.is_empty() => PropertyResult::Vacuous,
        None => PropertyResult::Holds,
    }
}

fn no_client_waits_for_itself(world: &World<ZooKeeper>) -> PropertyResult {
    let Some((_, leader)) = leader(world) else { return PropertyResult::Vacuous };
    let mut result = PropertyResult::Vacuous;
    // A deposed leader's tree may still have znodes that the client has deleted since.
    let epoch = leader.zab.journal.current_epoch();
    for (id, client) in clients(world).filter(|(_, client)| client.last_zxid_seen.epoch <= epoch) {
        for recipe in &client.recipes {
            let (Phase::Waiting(_), Some((own_path, _))) = (&recipe.phase, &recipe.znode) else { continue };
            result = PropertyResult::Holds;
            // The znode of a failed attempt is about to be deleted in the background.
            if client.recipes.iter().any(|other| other.name == recipe.name && other.phase == Phase::Deleting) {
                continue;
            }
            let is_ahead =
                |path: &str| parent(path) == parent(own_path) && sequence_number(path) < sequence_number(own_path);
            let mut ephemerals = client.session.id.into_iter().flat_map(|id| leader.zab.machine.ephemerals_of(id));
            if let Some(path) = ephemerals.find(|path| is_ahead(path)) {
                let message = text!(
                    "{client} is waiting for {path}, which it created itself",
                    path = Text::verbatim(path),
                    client = world.roster().name(id)
                );
                return PropertyResult::Violated { message, nodes: vec![id] };
            }
        }
    }
    result
}

fn orphaned_sessions_expire(world: &World<ZooKeeper>) -> PropertyResult {
    let Some((leader_id, leader)) = leader(world) else {
        return zab::known_problems::blocked_election(world)
            .map_or(PropertyResult::NEEDS_LEADER, PropertyResult::KnownProblem);
    };
    for session in leader.zab.machine.sessions.keys() {
        let is_relayed =
            relays(world).any(|(_, relay)| relay.state == relay::State::Connected && relay.session == Some(*session));
        if !is_relayed && !clients(world).any(|(_, client)| client.session.id == Some(*session)) {
            let message = text!("session {session} has no client but has not expired");
            return PropertyResult::Violated { message, nodes: vec![leader_id] };
        }
    }
    PropertyResult::Holds
}
