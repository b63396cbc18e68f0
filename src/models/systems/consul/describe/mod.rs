//! The system's views, scenarios and glossary, for the page and the command line.

mod availability;
mod board;
mod data;
mod experiments;
mod health;
mod history;
mod locks;
mod messages;
mod nodes;
mod resizing;
mod story;

use describe::board::Section;
use describe::calls::CallHooks;
use describe::diagram::Diagram;
use describe::experiments::Experiment;
use describe::resizing::Resizing;
use describe::story::{Aftermath, Step};
use describe::{
    AckedWrites, CheckerOp, ClusterView, Controls, Datum, Epoch, FailpointPreset, Fill, FuzzHints, HistoryChecking,
    LegendLine, LockUse, LockView, MembershipMatrix, MessageView, ModelCheckHints, NodeAction, NodeGroup, NodeView,
    Panels, Shape, StoreMode, Table, TimeSeries, TrackValue, Translation, lock_tracks, scenarios,
};
use raft::describe::{cluster, has_enough_bandwidth, messages as raft_messages};
use raft::embedding::{leader, replica_digests, servers};
use sim::{NodeId, Settings, World, concat_slices};
use text::Text;

use super::client::Client;
use super::server::Server;
use super::{Consul, Message, Node, Operation, Outcome, Role};

const OWN_GLOSSARY: &[(&str, &str)] = &[
    ("agent", "The Consul process on each node; it owns the node's service registrations and health checks"),
    ("catalog", "The servers' replicated record of all nodes, services and their health"),
    ("gossip", "The SWIM protocol by which agents track membership and detect failures, without a coordinator"),
    (
        "serfHealth",
        "A node's built-in health check; the leader sets it to critical when gossip reports the node as failed",
    ),
    ("anti-entropy", "A periodic sync in which an agent corrects the catalog to match its local services"),
    (
        "index",
        "A response carries the index of the last change to its result. Consul uses the Raft index; here the store counts its changes",
    ),
    (
        "blocking query",
        "A long poll: a read that waits until its result's index exceeds a given index, or its wait time ends",
    ),
    ("session", "Owns a client's locks; it is invalidated when one of its health checks fails or its TTL expires"),
    ("lock-delay", "The time after a session is invalidated during which its keys cannot be acquired"),
    ("LockIndex", "How often a key has been acquired; it restarts at 1 if the key is deleted"),
    ("Autopilot", "The leader's routine that promotes stable new servers to voters and removes dead servers"),
    (
        "health score",
        "Lifeguard's estimate of the agent's own health: 0 is healthy, and each point adds one interval to a probe",
    ),
    ("leader", "The server that appends to the Raft log in its term and reconciles gossip membership into the catalog"),
    ("RPC hold", "The 7 s for which a request is retried while there is no leader (rpc_hold_timeout)"),
    ("WAN pool", "The gossip pool of all datacenters' servers, which tells them where to forward requests"),
    (
        "peers.json",
        "A file that replaces a server's Raft configuration at startup, to recover from the loss of a quorum",
    ),
    ("majority", "More than half of the voting servers"),
    ("term", "Raft's election number, shown as t4; a term has at most one leader"),
];

impl ClusterView for Consul {
    const CALLS: Option<CallHooks<Self>> = Some(services::describe::call_hooks());
    const INTERVENTIONS: &'static [&'static str] = services::describe::INTERVENTIONS;
    const ROLES: &'static [&'static str] = &[
        "leader",
        "follower",
        "candidate",
        "old",
        "holder",
        "waiter",
        "client",
        "resource",
        "instance",
        "database",
        "caller",
        "scaler",
    ];
    const ELECTION_RULE: &'static str = "the first candidate wins if its log is at least as up to date as a majority's";

    fn fixed_role(node: &sim::Member<Self::Role>) -> Option<&'static str> {
        match node.role {
            Role::Service(role) => Some(services::describe::role_name(role)),
            _ => describe::role_of_kind(node.kind),
        }
    }

    fn node_view(world: &World<Self>, id: NodeId) -> NodeView {
        nodes::node_view(world, id)
    }

    fn message_view(world: &World<Self>, _from: NodeId, body: &Message) -> MessageView {
        messages::message_view(world, body)
    }

    fn replica_data(world: &World<Self>) -> Vec<(NodeId, Vec<Datum>)> {
        raft::describe::state::replica_data(world)
    }

    fn locks(world: &World<Self>) -> Vec<LockView> {
        locks::all_locks(world)
    }

    fn diagram(world: &World<Self>) -> Option<Diagram> {
        Some(story::diagram(world))
    }

    fn steps(run: &Aftermath<'_, Self>) -> Vec<Step> {
        story::steps(run)
    }

    fn legend() -> Vec<LegendLine> {
        raft_messages::product_legend(&[
            LegendLine::new(Shape::Proposal, Fill::Request, "request, log, suspicion"),
            LegendLine::new(Shape::Proposal, Fill::Reply { positive: true }, "ack or refutation"),
            LegendLine::new(Shape::Decision, Fill::Committed, "commit, reply or death"),
            LegendLine::new(Shape::Bulk, Fill::Request, "snapshot or member list"),
        ])
    }

    fn may_be_leader(world: &World<Self>, id: NodeId) -> bool {
        raft::embedding::is_leader(world, id)
    }

    fn leader(world: &World<Self>) -> Option<(NodeId, Option<Epoch>)> {
        cluster::quorum_leader(world)
    }

    fn node_groups(world: &World<Self>) -> Vec<NodeGroup> {
        cluster::node_groups(world)
    }

    fn membership(world: &World<Self>) -> MembershipMatrix {
        swim::describe::nodes::membership(world, world.config().lan.agents, Node::lan)
    }
}

impl Panels for Consul {
    fn board(world: &World<Self>) -> Vec<Section> {
        board::board(world)
    }

    fn tracks(world: &World<Self>) -> Vec<TrackValue> {
        let mut tracks = lock_tracks(&locks::queues(world));
        tracks.extend(health::tracks(world));
        tracks
    }

    fn acked_writes(world: &World<Self>) -> AckedWrites {
        cluster::acked_writes(world)
    }

    fn time_series(world: &World<Self>) -> Vec<TimeSeries> {
        services::describe::time_series(world)
    }

    fn tables(world: &World<Self>) -> Vec<Table> {
        services::describe::tables(world)
    }

    fn response_text(response: &Outcome) -> Text {
        response.text()
    }
}

impl Controls for Consul {
    const SCENARIOS: &'static [(&'static str, &'static str)] = scenarios![
        "opening",
        "dead_and_listed",
        "failed_or_left",
        "comes_back",
        "woken_for_nothing",
        "three_reads",
        "released_late",
        "two_datacenters",
        "flapping",
        "flapping_with_lifeguard",
        "instance_dies",
        "paused_holder",
        "accused_holder",
        "two_holders",
        "lock_watchdog",
        "process_dies",
        "process_is_checked",
        "lock_lost_in_failover",
        "monitor_retries",
        "server_crashes",
        "no_cluster_leader",
        "no_pre_vote",
        "remote_server_fails",
        "all_crashed",
        "leader_leaves",
        "all_left",
        "rolling_reboot",
        "rolling_reboot_patient",
        "replaced_servers",
        "remove_peer",
        "min_quorum",
        "peers_json",
        "restored_services",
        "restored_behind",
        "no_lock_delay",
        "session_without_checks",
        "lock_index_anew",
        "new_holder_refused",
        "resource_forgets_token",
        "renews_at_one_server",
        "renewal_not_forwarded",
        "watch_skips_changes",
        "stale_read_after_restart",
        "retry_storm",
        "cold_instance",
        "rolling_restart_loses",
        "two_lists",
        "known_for_ever"
    ];
    const COMMANDS: &'static [&'static [(&'static str, &'static str)]] = &[crate::input::COMMANDS, services::COMMANDS];
    const START_FLAGS: &'static [(&'static str, &'static str)] = crate::input::START_FLAGS;
    const GLOSSARY: &'static [(&'static str, &'static str)] =
        concat_slices![OWN_GLOSSARY, services::describe::GLOSSARY];
    const EXPERIMENTS: &'static [Experiment<Self>] =
        &[experiments::CRASH_INSTANCE, Experiment::CRASH_LEADER, Experiment::TRAP_LEADER];
    const RESIZING: Resizing<Self> = resizing::BY_GOSSIP;
    const CONNECT_INPUT: Option<&'static str> = Some("use");
    const MAIN_OPTIONS: &'static [&'static str] = &["servers", "clients", "session_ttl", "lock_delay", "lifeguard"];
    const LEGACY_SPELLINGS: &'static [&'static str] = &[
        include_str!("../released.txt"),
        raft::Raft::LEGACY_SPELLINGS[0],
        swim::Swim::LEGACY_SPELLINGS[0],
        services::describe::LEGACY_SPELLINGS,
    ];
    const STORES: &'static [StoreMode] = history::STORES;

    fn replica_hashes(world: &World<Self>) -> Vec<u64> {
        replica_digests(world)
    }

    fn preferred_actions(world: &World<Self>, id: NodeId) -> &'static [&'static str] {
        if services::describe::node_actions(world, id).is_empty() {
            &["Unlock", "Lock", "Deregister", "Register"]
        } else {
            &[]
        }
    }

    fn node_actions(world: &World<Self>, id: NodeId) -> Vec<NodeAction> {
        let service_actions = services::describe::node_actions(world, id);
        match world.node(id) {
            Some(Node::Client(client)) if service_actions.is_empty() => client_actions(world, id, client),
            _ => service_actions,
        }
    }

    fn failpoints(world: &World<Self>, id: NodeId) -> &'static [FailpointPreset] {
        match world.node(id) {
            Some(Node::Client(_)) => {
                &[FailpointPreset { label: "Pause before writing", command: "pause", before: "Write" }]
            }
            _ => &[],
        }
    }
}

impl Translation for Consul {
    const CHINESE: &'static [&'static str] =
        &[include_str!("../chinese.txt"), raft::Raft::CHINESE[0], swim::Swim::CHINESE[0], services::describe::CHINESE];
}

impl FuzzHints for Consul {
    const UNSAMPLED_OPTIONS: &'static [&'static str] = services::config::REMEDY_OPTIONS;

    const FUZZ_FORGET: bool = true;

    fn survives_disk_loss(world: &World<Self>, server: NodeId) -> bool {
        // A voter whose node ID has changed is about to be removed.
        let has_new_id = |id| matches!(world.node(id), Some(Node::Server(server)) if server.has_unrecorded_node_id());
        raft::properties::survives_disk_loss(world, server) && !world.config().raft.server_ids().any(has_new_id)
    }

    fn is_fuzzable(settings: &Settings) -> bool {
        has_enough_bandwidth(settings)
    }
}

impl ModelCheckHints for Consul {}

impl HistoryChecking for Consul {
    fn checker_op(operation: &Operation, response: Option<&Outcome>) -> Option<CheckerOp> {
        history::checker_op(operation, response)
    }
}

fn clients(world: &World<Consul>) -> impl Iterator<Item = (NodeId, &Client)> {
    world.roster().ids().filter_map(|id| match world.node(id) {
        Some(Node::Client(client)) => Some((id, &**client)),
        _ => None,
    })
}

/// The server whose store is shown: the leader, or else the one that has applied the most.
fn newest_server(world: &World<Consul>) -> Option<&Server> {
    let raft = leader(world).or_else(|| servers(world).min_by_key(|raft| std::cmp::Reverse(raft.applied)))?;
    match world.node(raft.me) {
        Some(Node::Server(server)) => Some(server),
        _ => None,
    }
}

fn client_actions(world: &World<Consul>, id: NodeId, client: &Client) -> Vec<NodeAction> {
    let requests =
        clients(world).flat_map(|(id, client)| client.locks.iter().map(move |lock| (id, &*lock.key, lock.is_held())));
    let lock = LockUse::of(id, requests);
    let is_registered =
        client.local.services.iter().any(|local| &*local.registration.service == "web" && !local.is_deleted);
    let for_service =
        |label, input| NodeAction::new(label, input).disabled_if(!is_registered, "the service is not registered");
    vec![
        NodeAction::new("Put", "put x 1"),
        NodeAction::new("Get", "get x"),
        lock.lock(),
        lock.write("Write", "page"),
        lock.unlock(),
        NodeAction::new("Register", "register web"),
        for_service("Fail health check", "check web critical"),
        for_service("Deregister", "deregister web"),
        NodeAction::new("List healthy instances", "lookup web"),
        NodeAction::new("Watch", "watch health web"),
    ]
}
