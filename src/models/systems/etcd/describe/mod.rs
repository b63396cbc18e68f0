//! The system's views, scenarios and glossary, for the page and the command line.

mod availability;
mod board;
mod data;
mod experiments;
mod history;
mod locks;
mod messages;
mod nodes;
mod revisions;
mod story;

use describe::board::Section;
use describe::calls::CallHooks;
use describe::diagram::Diagram;
use describe::experiments::Experiment;
use describe::resizing::Resizing;
use describe::story::{Aftermath, Step};
use describe::{
    AckedWrites, CheckerOp, ClusterView, Controls, Datum, Epoch, FailpointPreset, FuzzHints, HistoryChecking,
    LegendLine, LockUse, LockView, MessageView, ModelCheckHints, NodeAction, NodeGroup, NodeView, Panels, StoreMode,
    Table, TimeSeries, TrackValue, Translation, lock_tracks, scenarios,
};
use raft::describe::{cluster, has_enough_bandwidth, messages as raft_messages};
use raft::embedding::{is_leader, leader, replica_digests, servers};
use sim::{NodeId, Settings, World, concat_slices};
use text::Text;

use super::client::Client;
use super::client::lock::Phase;
use super::server::Server;
use super::{Etcd, Message, Node, Operation, Outcome, Role, input, relay};

const OWN_GLOSSARY: &[(&str, &str)] = &[
    (
        "fencing token",
        "A number that grows with each lock holder, here the lock key's create revision; the resource rejects older ones",
    ),
    ("revision", "The store's version number; each change or transaction increments it by one"),
    (
        "lease",
        "A TTL for keys: they are deleted unless the lease is renewed. Only the leader tracks the remaining time",
    ),
    ("session", "A lease that a client keeps alive; its locks and registrations are attached to it"),
    ("watch", "A stream of all changes to a key or prefix, starting at a revision"),
    ("compaction", "Discards the history before a revision; watchers that still need it must list again"),
    ("quota", "The maximum DB size; reaching it raises the NOSPACE alarm, and puts are rejected"),
    ("external client", "A real application that is connected to this cluster through `netsplit serve`"),
    ("leader", "The member that appends entries and replicates them during its term"),
    ("follower", "A member that replicates the leader's log"),
    ("learner", "A non-voting member that replicates the log, so it can catch up before it is promoted"),
    ("majority", "More than half of the voting members"),
    ("term", "A numbered period (t4) that starts with an election and has at most one leader"),
    (
        "PreVote",
        "A trial election before the term is incremented, so a member that cannot win does not disrupt the leader",
    ),
    ("election timeout", "How long a follower waits for the leader before it starts an election; randomized"),
    ("heartbeat", "A periodic message from the leader that resets the followers' election timers"),
];

impl ClusterView for Etcd {
    const CALLS: Option<CallHooks<Self>> = Some(services::describe::call_hooks());
    const INTERVENTIONS: &'static [&'static str] = services::describe::INTERVENTIONS;
    const ROLES: &'static [&'static str] = &[
        "leader",
        "follower",
        "candidate",
        "learner",
        "spare",
        "old",
        "holder",
        "waiter",
        "client",
        "resource",
        "instance",
        "database",
        "caller",
        "scaler",
        "external",
    ];
    const ELECTION_RULE: &'static str = raft::describe::ELECTION_RULE;

    fn fixed_role(node: &sim::Member<Self::Role>) -> Option<&'static str> {
        match node.role {
            Role::Service(role) => Some(services::describe::role_name(role)),
            _ => describe::role_of_kind(node.kind),
        }
    }

    fn node_view(world: &World<Self>, id: NodeId) -> NodeView {
        nodes::node_view(world, id)
    }

    fn message_view(_world: &World<Self>, _from: NodeId, body: &Message) -> MessageView {
        messages::message_view(body)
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
        raft_messages::product_legend(&[])
    }

    fn may_be_leader(world: &World<Self>, id: NodeId) -> bool {
        is_leader(world, id)
    }

    fn leader(world: &World<Self>) -> Option<(NodeId, Option<Epoch>)> {
        cluster::quorum_leader(world)
    }

    fn node_groups(world: &World<Self>) -> Vec<NodeGroup> {
        cluster::node_groups(world)
    }
}

impl Panels for Etcd {
    fn board(world: &World<Self>) -> Vec<Section> {
        board::board(world)
    }

    fn tracks(world: &World<Self>) -> Vec<TrackValue> {
        lock_tracks(&locks::queues(world))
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

impl Controls for Etcd {
    const SCENARIOS: &'static [(&'static str, &'static str)] = scenarios![
        "opening",
        "lock_in_line",
        "playground",
        "leader_crash",
        "registry",
        "old_read",
        "watch_compacted",
        "two_bosses",
        "two_members",
        "paused_holder",
        "long_pause",
        "lease_lives_on",
        "client_hangs",
        "client_turns",
        "zone_lost",
        "two_regions",
        "one_link_cut",
        "watch_in_silence",
        "watch_requires_leader",
        "slow_disk",
        "slow_disk_patient",
        "deposed_by_a_guest",
        "guest_asks_first",
        "instance_dies",
        "one_instance",
        "hot_key",
        "retry_same_instance",
        "without_ejection",
        "without_breaker",
        "graceful_shutdown",
        "added_as_learner",
        "added_too_early",
        "unhealthy_cluster",
        "no_space",
        "force_new_cluster",
        "wiped_member",
        "two_clusters",
        "restored_behind",
        "restored_raised",
        "rolling_restart",
        "slow_start",
        "retry_budget",
        "retry_other_instance",
        "passive_ejection",
        "circuit_breaker",
        "modulo",
        "consistent",
        "bottleneck_moves",
        "scaled_by_load",
        "scaled_in_haste",
        "paused_holder_no_fencing",
        "resource_forgets_token",
        "lock_after_the_lease",
        "members_differ",
        "tombstone_lost",
        "watch_resumes_from_now",
        "keepalive_not_retried",
        "stale_leader_expires",
        "retry_storm",
        "cold_instance",
        "rolling_restart_loses",
        "two_lists",
        "known_for_ever"
    ];
    const COMMANDS: &'static [&'static [(&'static str, &'static str)]] =
        &[input::COMMANDS, services::COMMANDS, relay::COMMANDS];
    const START_FLAGS: &'static [(&'static str, &'static str)] = &[
        ("restart n1 --force-new-cluster", "Start a member as a one-member cluster that keeps its data"),
        (
            "restart n1 --initial-cluster-state=existing",
            "Start a member with an empty disk without checking whether it has run before",
        ),
    ];
    const GLOSSARY: &'static [(&'static str, &'static str)] =
        concat_slices![OWN_GLOSSARY, services::describe::GLOSSARY];
    const EXPERIMENTS: &'static [Experiment<Self>] =
        &[Experiment::CRASH_LEADER, Experiment::TRAP_LEADER, experiments::CUT_OFF_WATCHER];
    const RESIZING: Resizing<Self> = raft::describe::resizing::by_member_commands();
    const CONNECT_INPUT: Option<&'static str> = Some("use");
    const MAIN_OPTIONS: &'static [&'static str] = &["members", "clients", "election_timeout", "ttl", "pre_vote"];
    const LEGACY_SPELLINGS: &'static [&'static str] =
        &[include_str!("../released.txt"), raft::Raft::LEGACY_SPELLINGS[0], services::describe::LEGACY_SPELLINGS];
    const STORES: &'static [StoreMode] = history::STORES;

    fn replica_hashes(world: &World<Self>) -> Vec<u64> {
        replica_digests(world)
    }

    fn preferred_actions(world: &World<Self>, id: NodeId) -> &'static [&'static str] {
        if services::describe::node_actions(world, id).is_empty() { &["Unlock", "Lock", "Put", "Get"] } else { &[] }
    }

    fn node_actions(world: &World<Self>, id: NodeId) -> Vec<NodeAction> {
        let service_actions = services::describe::node_actions(world, id);
        match world.node(id) {
            Some(Node::Client(_)) if service_actions.is_empty() => client_actions(world, id),
            _ => service_actions,
        }
    }

    fn failpoints(world: &World<Self>, id: NodeId) -> &'static [FailpointPreset] {
        match world.node(id) {
            Some(Node::Client(_)) => {
                &[FailpointPreset { label: "Pause before next write", command: "pause", before: "Write" }]
            }
            _ => &[],
        }
    }
}

impl Translation for Etcd {
    const CHINESE: &'static [&'static str] =
        &[include_str!("../chinese.txt"), raft::Raft::CHINESE[0], services::describe::CHINESE];
}

impl FuzzHints for Etcd {
    const UNSAMPLED_OPTIONS: &'static [&'static str] = services::config::REMEDY_OPTIONS;

    /// The liveness properties do not hold with a NOSPACE alarm or with two separate clusters.
    fn is_fuzzable(settings: &Settings) -> bool {
        let is_one_cluster = settings.is("initial_cluster_state", "existing");
        is_one_cluster
            && settings.number("quota") > 100_000
            && settings.number("clients") > 0
            && settings.number(sim::EXTERNAL_CLIENTS) == 0
            && has_enough_bandwidth(settings)
    }
}

impl ModelCheckHints for Etcd {}

impl HistoryChecking for Etcd {
    const CHECKER_MODEL: Option<checker_types::ModelKind> = Some(checker_types::ModelKind::Mvcc);

    fn guarantee(world: &World<Self>) -> Option<describe::Guarantee> {
        revisions::guarantee(world)
    }

    fn guarantee_voided(world: &World<Self>) -> Option<&'static str> {
        revisions::guarantee_voided(world)
    }

    fn external_checker_op(operation: &Operation, response: Option<&Outcome>) -> Option<CheckerOp> {
        revisions::checker_op(operation, response)
    }

    fn checker_op(operation: &Operation, response: Option<&Outcome>) -> Option<CheckerOp> {
        history::checker_op(operation, response)
    }
}

fn clients(world: &World<Etcd>) -> impl Iterator<Item = (NodeId, &Client)> {
    world.roster().ids().filter_map(|id| match world.node(id) {
        Some(Node::Client(client)) => Some((id, &**client)),
        _ => None,
    })
}

/// The member whose store is shown: the leader, or else the one that has applied the most.
fn newest_member(world: &World<Etcd>) -> Option<&Server> {
    let raft = leader(world).or_else(|| servers(world).min_by_key(|raft| std::cmp::Reverse(raft.applied)))?;
    match world.node(raft.me) {
        Some(Node::Server(server)) => Some(server),
        _ => None,
    }
}

fn client_actions(world: &World<Etcd>, id: NodeId) -> Vec<NodeAction> {
    let requests = clients(world).flat_map(|(id, client)| {
        client.locks.iter().filter_map(move |lock| Some((id, lock.name.as_str()?, lock.phase == Phase::Held)))
    });
    let lock = LockUse::of(id, requests);
    vec![
        NodeAction::new("Put", "put x 1"),
        NodeAction::new("Get", "get x"),
        NodeAction::new("Watch", "watch x"),
        lock.lock(),
        lock.write("Write to resource", "page"),
        lock.unlock(),
    ]
}
