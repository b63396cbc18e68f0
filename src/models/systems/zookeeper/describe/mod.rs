//! The system's views, scenarios and glossary, for the page and the command line.

mod availability;
mod board;
mod data;
mod history;
mod locks;
mod messages;
mod nodes;
mod story;
mod zxids;

use checker_types::ModelKind;
use describe::board::Section;
use describe::calls::CallHooks;
use describe::diagram::Diagram;
use describe::experiments::Experiment;
use describe::resizing::Resizing;
use describe::story::{Aftermath, Step};
use describe::{
    AckedWrites, CheckerOp, ClusterView, Controls, Datum, Epoch, FailpointPreset, FuzzHints, Guarantee,
    HistoryChecking, LegendLine, LockUse, LockView, MessageView, ModelCheckHints, NodeAction, NodeGroup, NodeView,
    Panels, StoreMode, Table, TimeSeries, TrackValue, Translation, lock_tracks, scenarios,
};
use machines::Machine;
use sim::{NodeId, Settings, World, concat_slices};
use text::Text;
use zab::describe::{acked_writes, cluster, epoch};

use super::client::Client;
use super::client::recipe::{Phase, RecipeKind};
use super::properties::{clients, leader};
use super::server::Server;
use super::{Message, Node, Operation, Outcome, Role, ZooKeeper, input};

const OWN_GLOSSARY: &[(&str, &str)] = &[
    ("znode", "A node in ZooKeeper's data tree: it has a path, a small value and a version"),
    (
        "fencing token",
        "A number that grows with each lock holder, here the zxid that created its znode. The \
         resource rejects lower ones",
    ),
    (
        "session",
        "A client's identity across the ensemble. It survives reconnects, and expires when no heartbeat \
         arrives within its timeout",
    ),
    ("ephemeral", "A znode that is deleted when the session that created it ends"),
    ("sequential", "A znode whose name ends in a counter that its parent increments"),
    ("watch", "A one-time notification of the next change to a znode. Persistent watches (addWatch) fire repeatedly"),
    (
        "suspended",
        "The client is disconnected and does not know whether its session is still alive (Curator's SUSPENDED)",
    ),
    ("zxid", "Transaction id, shown as epoch:counter. 4:3 is the third transaction of epoch 4"),
    ("quorum", "More than half of the voting servers"),
    ("epoch", "A leader's term of office, shown as e4. Each new leader gets a higher epoch"),
];

impl ClusterView for ZooKeeper {
    const CALLS: Option<CallHooks<Self>> = Some(services::describe::call_hooks());
    const INTERVENTIONS: &'static [&'static str] = services::describe::INTERVENTIONS;
    const ROLES: &'static [&'static str] = &[
        "leader", "follower", "looking", "old", "server", "holder", "waiter", "client", "resource", "instance",
        "database", "caller", "scaler",
    ];
    const ELECTION_RULE: &'static str = zab::describe::ELECTION_RULE;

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
        zab::describe::state::replica_data(world.roster().ids().filter_map(|id| world.node(id)?.zab()))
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
        zab::describe::messages::product_legend()
    }

    fn may_be_leader(world: &World<Self>, id: NodeId) -> bool {
        world.node(id).and_then(Node::zab).is_some_and(|zab| zab.known_leader() == Some(id))
    }

    fn leader(world: &World<Self>) -> Option<(NodeId, Option<Epoch>)> {
        let (id, server) = leader(world)?;
        let follows = |id, leader| world.node(id).and_then(Node::zab).is_some_and(|zab| zab.follows(leader));
        let number = server.zab.journal.current_epoch();
        cluster::has_reachable_quorum(world, id, follows).then(|| (id, Some(epoch(number))))
    }

    fn node_groups(world: &World<Self>) -> Vec<NodeGroup> {
        cluster::node_groups(world, &|client| home_server(world, client))
    }
}

impl Panels for ZooKeeper {
    fn board(world: &World<Self>) -> Vec<Section> {
        board::board(world)
    }

    fn tracks(world: &World<Self>) -> Vec<TrackValue> {
        lock_tracks(&locks::queues(world))
    }

    fn acked_writes(world: &World<Self>) -> AckedWrites {
        acked_writes::acked_writes(world, &world.ghost().acknowledged)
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

impl Controls for ZooKeeper {
    const SCENARIOS: &'static [(&'static str, &'static str)] = scenarios![
        "opening",
        "registry",
        "configuration",
        "watch_fires_once",
        "persistent_watch",
        "holder_without_listener",
        "ephemeral_stays",
        "leader_latch",
        "old_value",
        "lost_connection",
        "no_quorum",
        "expired_session",
        "paused_holder",
        "long_pause",
        "two_leaders",
        "two_leaders_stop",
        "orphan_lock",
        "node_exists",
        "node_replaced",
        "late_server",
        "slow_disks",
        "retries_exhausted",
        "read_only",
        "instance_dies",
        "third_cut_off",
        "two_sites",
        "orderly_shutdown",
        "rolling_restart",
        "scaled_out",
        "moved_house",
        "second_ensemble",
        "empty_member",
        "seen_too_much",
        "init_limit",
        "init_limit_longer",
        "not_serving",
        "idle_connection_dropped",
        "tcp_keep_alive",
        "paused_holder_no_fencing",
        "resource_forgets_token",
        "orphan_lock_no_id",
        "ephemeral_for_ever",
        "sessions_forgotten",
        "number_given_twice",
        "half_a_multi",
        "missed_while_away",
        "closed_quietly",
        "second_event_lost",
        "no_failover",
        "request_hangs",
        "pings_overtake",
        "retry_storm",
        "cold_instance",
        "rolling_restart_loses",
        "two_lists",
        "known_for_ever"
    ];
    const COMMANDS: &'static [&'static [(&'static str, &'static str)]] =
        &[input::COMMANDS, zab::RECONFIG_COMMANDS, services::COMMANDS];
    const GLOSSARY: &'static [(&'static str, &'static str)] =
        concat_slices![OWN_GLOSSARY, services::describe::GLOSSARY];
    const EXPERIMENTS: &'static [Experiment<Self>] =
        &[Experiment::PAUSE_HOLDER, Experiment::CUT_OFF_WAITER, Experiment::CRASH_LEADER];
    const RESIZING: Resizing<Self> = zab::describe::resizing::by_reconfig();
    const CONNECT_INPUT: Option<&'static str> = Some("use");
    const MAIN_OPTIONS: &'static [&'static str] = &["servers", "clients", "session_timeout", "tick_time", "read_only"];
    const LEGACY_SPELLINGS: &'static [&'static str] =
        &[include_str!("../released.txt"), zab::Zab::LEGACY_SPELLINGS[0], services::describe::LEGACY_SPELLINGS];
    const STORES: &'static [StoreMode] = history::STORES;
    const STEADY_WORKLOADS: &'static [&'static str] = &["puts"];

    fn replica_hashes(world: &World<Self>) -> Vec<u64> {
        let servers = world.roster().ids().filter_map(|id| match world.node(id) {
            Some(Node::Server(server)) => Some(server.zab.machine.digest()),
            _ => None,
        });
        servers.collect()
    }

    fn preferred_actions(world: &World<Self>, id: NodeId) -> &'static [&'static str] {
        if services::describe::node_actions(world, id).is_empty() {
            &["Unlock", "Lock", "Set", "Get and watch"]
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
                &[FailpointPreset { label: "Pause before its next write", command: "pause", before: "WRITE" }]
            }
            _ => &[],
        }
    }
}

impl Translation for ZooKeeper {
    const CHINESE: &'static [&'static str] =
        &[include_str!("../chinese.txt"), zab::Zab::CHINESE[0], services::describe::CHINESE];
}

impl FuzzHints for ZooKeeper {
    const UNSAMPLED_OPTIONS: &'static [&'static str] = services::config::REMEDY_OPTIONS;

    const FUZZ_STOP: bool = true;
    const FUZZ_FORGET: bool = true;

    fn survives_disk_loss(world: &World<Self>, server: NodeId) -> bool {
        zab::embedding::survives_disk_loss(world, server)
    }

    fn cause_of_endless_traffic(world: &World<Self>) -> Option<&'static sim::KnownProblem> {
        zab::known_problems::cause_of_endless_traffic(world)
    }

    /// Fuzzing needs at least one client.
    fn is_fuzzable(settings: &Settings) -> bool {
        settings.number("clients") > 0
    }
}

impl ModelCheckHints for ZooKeeper {}

impl HistoryChecking for ZooKeeper {
    const CHECKER_MODEL: Option<ModelKind> = Some(ModelKind::Mvcc);

    fn guarantee(world: &World<Self>) -> Option<Guarantee> {
        zxids::guarantee(world.config())
    }

    fn external_checker_op(operation: &Operation, response: Option<&Outcome>) -> Option<CheckerOp> {
        zxids::checker_op(operation, response)
    }

    fn checker_op(operation: &Operation, response: Option<&Outcome>) -> Option<CheckerOp> {
        history::checker_op(operation, response)
    }
}

/// The server on whose side of a partition a client is drawn.
fn home_server(world: &World<ZooKeeper>, client: NodeId) -> Option<NodeId> {
    match world.node(client) {
        Some(Node::Client(state)) => cluster::reachable_server(world, client, state.connection.server),
        Some(Node::Relay(relay)) => cluster::reachable_server(world, client, relay.handshake?.server),
        _ => None,
    }
}

/// Cuts off a text of an external client after `max_chars` characters.
fn shorten(text: String, max_chars: usize) -> String {
    match text.char_indices().nth(max_chars) {
        Some((end, _)) => format!("{}…", &text[..end]),
        None => text,
    }
}

/// The server whose tree is shown: the leader, or else the one that has applied the most.
fn newest_server(world: &World<ZooKeeper>) -> Option<(NodeId, &Server)> {
    let servers = world.roster().ids().filter_map(|id| match world.node(id) {
        Some(Node::Server(server)) => Some((id, &**server)),
        _ => None,
    });
    leader(world).or_else(|| servers.min_by_key(|(_, server)| std::cmp::Reverse(server.zab.applied.zxid)))
}

fn client_actions(world: &World<ZooKeeper>, id: NodeId, client: &Client) -> Vec<NodeAction> {
    let requests = clients(world).flat_map(|(id, client)| {
        let locks =
            client.recipes.iter().filter(|recipe| recipe.kind == RecipeKind::Lock && recipe.phase != Phase::Deleting);
        locks.map(move |recipe| (id, &*recipe.name, recipe.phase == Phase::Held))
    });
    let lock = LockUse::of(id, requests);
    vec![
        NodeAction::new("Create", "create /x 1"),
        NodeAction::new("Get and watch", "get -w /x"),
        NodeAction::new("Set", "put x 2"),
        lock.lock(),
        lock.write("Write to the resource", "page"),
        lock.unlock(),
        NodeAction::new("Close the session", "close")
            .disabled_if(client.session.id.is_none(), "the client has no session"),
    ]
}
