//! The properties: those of Raft and of services, and those of locks, sessions, the catalog and watches. They cover
//! dc1.

use machines::Machine;
use raft::embedding::{leader, servers};
use sim::random::mix;
use sim::{KnownProblem, NodeId, Property, PropertyResult, Span, World, concat_slices};
use text::{Text, text};

use super::client::Client;
use super::client::watch::Watch;
use super::ghost::Invariant;
use super::rpc::Datacenter;
use super::server::{CallState, Replica};
use super::store::StoreReply;
use super::{Consul, Node};

/// Serf's `handleNodeJoin`.
pub const STUCK_LEAVING: &KnownProblem = &KnownProblem {
    name: "member_stuck_leaving",
    summary: "a running member is missing from the catalog",
    explanation: "The leader heard of a forced leave before it saw the member join, so it lists the member as \
        leaving and does not register it. That lasts until the member joins again.",
};

/// `canRetry`, and `ErrNotFound` in a blocking query.
pub const WATCH_STALLED: &KnownProblem = &KnownProblem {
    name: "watch_waits_for_timeout",
    summary: "a watch is outdated until its query times out",
    explanation: "The query waits on a server that has been removed, or from a higher index than the store's, as \
        after a snapshot restore. The server keeps it until its wait time ends.",
};

fn clients(world: &World<Consul>) -> impl Iterator<Item = (NodeId, &Client)> {
    world.roster().ids().filter_map(|id| match world.node(id) {
        Some(Node::Client(client)) if world.config().datacenter(id) == Datacenter::Dc1 => Some((id, &**client)),
        _ => None,
    })
}

fn violated(message: Text, node: NodeId) -> PropertyResult {
    PropertyResult::Violated { message, nodes: vec![node] }
}

fn gossip_reaches_the_catalog(world: &World<Consul>) -> PropertyResult {
    let Some(leader) = leader(world) else { return PropertyResult::NEEDS_LEADER };
    let mut result = PropertyResult::Holds;
    for id in (0..world.config().lan.agents).map(NodeId) {
        let name = world.roster().name(id);
        if world.config().datacenter(id) == Datacenter::Dc2 || world.node(id).is_some_and(|node| node.lan().is_none()) {
            continue;
        }
        // Serf lists a new member as leaving if it has buffered a leave intent for it (`handleNodeJoin`). Unless the
        // member sends a later join intent, that lasts, and the leader does not reconcile it.
        let status = world.node(leader.me).and_then(Node::lan).map(|lan| lan.peer(id).status);
        let listed = leader.machine.catalog.nodes.get(name).is_some_and(|node| node.is_alive);
        if !listed && status == Some(swim::Status::Leaving) && world.host(id).is_up() {
            let own_status = world.node(id).and_then(Node::lan).map(|lan| lan.peer(id).status);
            if own_status == Some(swim::Status::Alive) {
                result = PropertyResult::KnownProblem(STUCK_LEAVING);
            }
        } else if listed != world.host(id).is_up() {
            let message = match listed {
                true => text!("the catalog lists {name} as alive, but it is down"),
                false => text!("the catalog does not list {name} as alive, but it is running"),
            };
            return violated(message, id);
        }
    }
    result
}

fn catalog_matches_local_services(world: &World<Consul>) -> PropertyResult {
    let Some(leader) = leader(world) else { return PropertyResult::NEEDS_LEADER };
    let mut result = PropertyResult::Vacuous;
    for (id, client) in clients(world) {
        let name = world.roster().name(id);
        let listed = leader.machine.catalog.nodes.get(name).map(|node| &node.registrations);
        let registered = client.local.registered(name);
        let missing = registered
            .clone()
            .find(|registration| listed.is_none_or(|listed| !listed.values().any(|other| other == *registration)));
        if let Some(missing) = missing {
            return violated(
                text!(
                    "service {service} on {name} is missing or outdated in the catalog",
                    service = Text::verbatim(&missing.service)
                ),
                id,
            );
        }
        let listed_count = listed.map_or(0, |listed| listed.len());
        if listed_count > registered.count() {
            return violated(text!("the catalog lists a service on {name} that its agent does not have"), id);
        }
        if listed_count > 0 {
            result = PropertyResult::Holds;
        }
    }
    result
}

/// Compares each watch for which `is_due` holds with the leader's store.
fn check_watches(world: &World<Consul>, is_due: &dyn Fn(&Watch, &StoreReply, &Replica) -> bool) -> PropertyResult {
    let Some(leader) = leader(world) else { return PropertyResult::Vacuous };
    let mut result = PropertyResult::Vacuous;
    for (id, client) in clients(world) {
        for watch in &client.watches {
            let current = leader.machine.read(&watch.request);
            if !is_due(watch, &current, leader) {
                continue;
            }
            if watch.result.as_ref() != Some(&current.body) {
                let (name, query) = (world.roster().name(id), Text::verbatim(watch.request.to_string()));
                return violated(text!("{name} has an outdated result for its watch on `{query}`"), id);
            }
            result = PropertyResult::Holds;
        }
    }
    result
}

fn watches_converge(world: &World<Consul>) -> PropertyResult {
    if leader(world).is_none() {
        return PropertyResult::NEEDS_LEADER;
    }
    let is_stalled = |watch: &Watch, current: &StoreReply, leader: &Replica| {
        let is_rewound = leader.machine.restores > 0 && watch.index > current.index;
        is_rewound || awaits_query_timeout(world, watch, current, leader)
    };

    let stalled = match check_watches(world, &is_stalled) {
        PropertyResult::Violated { .. } => PropertyResult::KnownProblem(WATCH_STALLED),
        result => result,
    };
    PropertyResult::all([check_watches(world, &|watch, current, leader| !is_stalled(watch, current, leader)), stalled])
}

/// Whether a server keeps the watch's query until its wait time ends, as Consul does in two cases:
///
/// - The server is outside the Raft configuration, so it learns of no leader and no write (`canRetry`).
/// - The query started with the current result, but at a lower index than the watch's. If that is a missing key, it stays
///   blocked even after the index has passed the watch's (`ErrNotFound`).
fn awaits_query_timeout(world: &World<Consul>, watch: &Watch, current: &StoreReply, leader: &Replica) -> bool {
    world.config().servers(Datacenter::Dc1).any(|id| {
        let Some(Node::Server(server)) = world.node(id) else { return false };
        server.queries(&watch.request, watch.index).any(|state| match state {
            CallState::Forwarded => false,
            CallState::Blocked(last) if last.reply.index < watch.index && last.reply.body == current.body => true,
            _ => !leader.members.contains(id),
        })
    })
}

fn watches_miss_no_result(world: &World<Consul>) -> PropertyResult {
    if world.ghost().is_recovered {
        return PropertyResult::Vacuous;
    }
    check_watches(world, &|watch, current, _| watch.index == current.index)
}

/// Vacuous if the options make the network too slow or too lossy for renewals.
fn healthy_clients_keep_sessions(world: &World<Consul>) -> PropertyResult {
    let network_config = world.network_config();
    let is_timely = network_config.latency.median() <= Span::millis(50)
        && network_config.loss_percent <= 10
        && network_config.bandwidth >= 10_000
        && network_config.connect_timeout.min(world.config().request_timeout) >= Span::seconds(1);
    if is_timely && !network_config.always_lowest {
        result(world, Invariant::SessionKept)
    } else {
        PropertyResult::Vacuous
    }
}

fn result(world: &World<Consul>, invariant: Invariant) -> PropertyResult {
    world.ghost().checks.result(invariant as u8, world.roster())
}

fn holders_have_sessions(world: &World<Consul>) -> PropertyResult {
    let mut result = PropertyResult::Vacuous;
    for server in servers(world) {
        let store = &server.machine;
        for (key, session) in store.keys.iter().filter_map(|(key, entry)| Some((key, entry.session?))) {
            if !store.sessions.contains_key(&session) {
                return violated(text!("key {key} is held by invalidated session {session}"), server.me);
            }
            result = PropertyResult::Holds;
        }
    }
    result
}

/// A session is orphaned when its agent has restarted or has given up the lock.
fn no_lock_is_orphaned(world: &World<Consul>) -> PropertyResult {
    let Some(leader) = leader(world) else { return PropertyResult::NEEDS_LEADER };
    let mut result = PropertyResult::Vacuous;
    for (key, session) in leader.machine.keys.iter().filter_map(|(key, entry)| Some((key, entry.session?))) {
        result = PropertyResult::Holds;
        if !clients(world).any(|(_, client)| client.locks.iter().any(|lock| lock.session_id() == Some(session))) {
            return violated(text!("key {key} is held by session {session}, which no agent owns"), leader.me);
        }
    }
    result
}

/// Covers the ghost's checks, the latest leadership, and the servers that an unsafe recovery has left behind.
fn digest_of_ghost(world: &World<Consul>) -> u64 {
    let ghost = world.ghost();
    let leadership =
        ghost.raft.latest_leadership().map_or(0, |latest| u64::from(latest.term) << 16 | u64::from(latest.leader.0));
    let digest = leadership << 16 ^ ghost.checks.version();
    if !ghost.is_recovered {
        return digest;
    }
    let servers = world.config().raft.server_ids();
    servers.fold(digest, |digest, id| mix(digest) ^ u64::from(ghost.raft.is_in_cluster(id)))
}

/// Covers a server's store, term and role, or a client agent's watches.
fn digest_of_node(world: &World<Consul>, id: NodeId) -> u64 {
    match world.node(id) {
        Some(Node::Server(server)) => {
            let raft = &server.raft;
            mix(raft.applied << 32 ^ raft.machine.index) ^ u64::from(raft.term) << 1 ^ u64::from(raft.is_leader())
        }
        Some(Node::Client(client)) => client.digest_of_watches(),
        Some(Node::Resource(_)) | None => 0,
    }
}

const OWN_PROPERTIES: &[Property<Consul>] = &[
    Property::always("one_session_per_key", "A key is held by at most one session at a time", |world| {
        result(world, Invariant::OneHolder)
    }).with_inputs(digest_of_ghost),
    Property::always("holders_have_sessions", "Every locked key is held by a valid session", holders_have_sessions).with_inputs(digest_of_ghost).with_node_inputs(digest_of_node),
    Property::always(
        "lock_index_never_decreases",
        "A key's LockIndex never decreases, unless the key is deleted or overwritten by a plain put",
        |world| result(world, Invariant::LockIndex),
    ).with_inputs(digest_of_ghost),
    Property::always(
        "lock_delay_is_enforced",
        "Under one leader, a key is not acquired during the lock-delay after its session is invalidated",
        |world| result(world, Invariant::LockDelay),
    ).with_inputs(digest_of_ghost),
    Property::always(
        "stale_writes_are_rejected",
        "The resource never accepts a write from an earlier lock holder after one from a later holder",
        |world| result(world, Invariant::WriteAccepted),
    ).with_inputs(digest_of_ghost),
    Property::always(
        "only_stale_writes_are_rejected",
        "The resource rejects a write only if a later lock holder has already written",
        |world| result(world, Invariant::WriteRejected),
    ).with_inputs(digest_of_ghost),
    Property::always(
        "healthy_clients_keep_sessions",
        "A session's TTL does not run out while all running servers follow one leader and the only faults are crashed processes",
        healthy_clients_keep_sessions,
    ).with_inputs(digest_of_ghost),
    Property::always(
        "watches_miss_no_result",
        "A watch blocks from an index only after it has delivered the result at that index",
        watches_miss_no_result,
    ).with_inputs(digest_of_ghost).with_node_inputs(digest_of_node),
    Property::always(
        "stale_reads_need_leader_contact",
        "A server serves stale reads only after it has heard from a leader since it started",
        |world| result(world, Invariant::StaleRead),
    ).with_inputs(digest_of_ghost),
    Property::eventually(
        "no_lock_is_orphaned",
        "After faults heal, no key stays locked by an orphaned session",
        no_lock_is_orphaned,
    ),
    Property::eventually(
        "gossip_reaches_the_catalog",
        "After faults heal, serfHealth is passing for exactly the nodes that are running",
        gossip_reaches_the_catalog,
    ),
    Property::eventually(
        "catalog_matches_local_services",
        "After faults heal, the catalog matches each agent's local services",
        catalog_matches_local_services,
    ),
    Property::eventually(
        "watches_converge",
        "After faults heal, every watch has the store's current result",
        watches_converge,
    ),
];

/// All properties: Raft's, then Consul's own, then those of the services.
pub const PROPERTIES: &[Property<Consul>] = concat_slices![
    raft::properties::properties::<Consul>(),
    OWN_PROPERTIES,
    services::properties::properties::<Consul>()
];
