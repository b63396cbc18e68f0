//! The system's views, scenarios and glossary, for the page and the command line.

mod availability;
mod board;
mod data;
mod experiments;
mod locks;
mod messages;
mod nodes;
mod story;

use checker_types::ModelKind;
use describe::board::Section;
use describe::calls::CallHooks;
use describe::diagram::Diagram;
use describe::experiments::Experiment;
use describe::resizing::Resizing;
use describe::story::{Aftermath, Step};
use describe::{
    AckedWrites, Assumptions, CheckerOp, ClusterView, ConsistencyModel, Controls, Epoch, Fill, FuzzHints, Guarantee,
    HistoryChecking, LegendLine, LockUse, MessageView, ModelCheckHints, NodeAction, NodeGroup, NodeView, Panels, Shape,
    StoreGuarantee, StoreMode, Table, TimeSeries, TrackValue, Translation, WaitsFor, lock_tracks, scenarios,
};
use describe::{Datum, LockView, key_value_operation};
use machines::key_value;
use raft::describe::{cluster, has_enough_bandwidth, messages as raft_messages};
use raft::message::{PEER_CHANNEL, SNAPSHOT_CHANNEL};
use sim::{NodeId, Settings, Span, TraceEvent, World, concat_slices};
use text::{Text, text};

use super::client::Client;
use super::client::calls::ApiRequest;
use super::client::rpc::Task;
use super::disk::CONFIG_FILE;
use super::node::{clients, servers};
use super::state_machine::locks::Action;
use super::{Message, Nacos, Node, Operation, Outcome, Output, Role, Timer};

const fn store_profile(
    data_kind: &'static str,
    write: &'static str,
    read: &'static str,
    guarantee: StoreGuarantee,
) -> StoreMode {
    StoreMode {
        description: data_kind,
        options: &[("servers", "5"), ("clients", "4"), ("judged", "on")],
        write,
        read,
        failover: "",
        guarantee,
    }
}

const STORES: &[StoreMode] = &[
    store_profile("ephemeral instances", "register KEY", "instance KEY WRITER", StoreGuarantee::Eventual),
    store_profile(
        "persistent instances",
        "register KEY --persistent",
        "instance KEY WRITER",
        StoreGuarantee::StaleReads,
    ),
    store_profile("configurations", "put KEY VALUE", "get KEY", StoreGuarantee::StaleReads),
];

impl ClusterView for Nacos {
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
        "instance",
        "database",
        "caller",
        "scaler",
        "mysql",
    ];
    const ELECTION_RULE: &'static str = "the first candidate wins if its log is at least as up to date as a majority's";

    fn uses_leader(world: &World<Self>) -> bool {
        uses_raft(world)
    }

    fn is_consensus_event(event: &TraceEvent<'_, Self>) -> bool {
        match event {
            TraceEvent::Sent { body, .. }
            | TraceEvent::Unsent { body, .. }
            | TraceEvent::Delivered { body, .. }
            | TraceEvent::Dropped { body, .. } => matches!(body.as_ref(), Message::Raft(_)),
            TraceEvent::TimerFired { timer } => matches!(timer, Timer::Raft(_)),
            TraceEvent::Durable { file, .. } => *file != CONFIG_FILE,
            TraceEvent::Connected { channel, .. } | TraceEvent::Disconnected { channel, .. } => {
                [PEER_CHANNEL, SNAPSHOT_CHANNEL].contains(channel)
            }
            TraceEvent::Output { output } => matches!(output, Output::Raft(_)),
            _ => false,
        }
    }

    fn fixed_role(node: &sim::Member<Self::Role>) -> Option<&'static str> {
        match node.role {
            Role::Service(role) => Some(services::describe::role_name(role)),
            Role::Mysql => Some("mysql"),
            _ => describe::role_of_kind(node.kind),
        }
    }

    fn node_view(world: &World<Self>, id: NodeId) -> NodeView {
        nodes::node_view(world, id)
    }

    fn message_view(world: &World<Self>, _from: NodeId, body: &Message) -> MessageView {
        let view = messages::message_view(body);
        if matches!(body, Message::Raft(_)) && !uses_raft(world) {
            MessageView { shape: Shape::Routine, fill: Fill::Request, epoch: None, ..view }
        } else {
            view
        }
    }

    fn replica_data(world: &World<Self>) -> Vec<(NodeId, Vec<Datum>)> {
        data::replica_data(world)
    }

    fn locks(world: &World<Self>) -> Vec<LockView> {
        locks::all_locks(world)
    }

    fn condition_label(world: &World<Self>, id: NodeId) -> Text {
        nodes::condition_label(world, id)
    }

    fn diagram(world: &World<Self>) -> Option<Diagram> {
        story::diagram(world)
    }

    fn steps(run: &Aftermath<'_, Self>) -> Vec<Step> {
        story::steps(run)
    }

    fn legend() -> Vec<LegendLine> {
        raft_messages::product_legend(&[
            distro::describe::legend(),
            LegendLine::new(Shape::Bulk, Fill::Committed, "snapshot"),
        ])
    }

    fn may_be_leader(world: &World<Self>, id: NodeId) -> bool {
        raft::embedding::is_leader(world, id)
    }

    fn leader(world: &World<Self>) -> Option<(NodeId, Option<Epoch>)> {
        cluster::quorum_leader(world)
    }

    fn node_groups(world: &World<Self>) -> Vec<NodeGroup> {
        if uses_raft(world) { cluster::node_groups(world) } else { Vec::new() }
    }
}

impl Panels for Nacos {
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

impl Controls for Nacos {
    const SCENARIOS: &'static [(&'static str, &'static str)] = scenarios![
        "opening",
        "ap_and_cp",
        "configuration",
        "long_polling",
        "kind_of_service",
        "registered_elsewhere",
        "own_registration",
        "compared",
        "weights",
        "lock_in_line",
        "watchdog_stops",
        "counts_differ",
        "third_cut_off",
        "instance_dies",
        "served_for_fifteen",
        "dead_with_its_server",
        "crushed",
        "protected",
        "heartbeats_to_the_dead",
        "blinking",
        "listener_late",
        "local_cache",
        "redo",
        "orderly_shutdown",
        "empty_push_protection",
        "own_clients_stay",
        "offline_and_back",
        "database_down",
        "whole_cluster_restarts",
        "loads_before_it_serves",
        "never_compared",
        "ghost_instance",
        "gone_after_the_restart",
        "registration_forgotten",
        "subscription_forgotten",
        "needless_switch",
        "configuration_missed",
        "anyone_unlocks",
        "clock_in_the_lock",
        "retry_storm",
        "cold_instance",
        "rolling_restart_loses",
        "two_lists",
        "known_for_ever"
    ];
    const COMMANDS: &'static [&'static [(&'static str, &'static str)]] = &[crate::input::COMMANDS, services::COMMANDS];
    const GLOSSARY: &'static [(&'static str, &'static str)] =
        concat_slices![OWN_GLOSSARY, distro::describe::GLOSSARY, services::describe::GLOSSARY];
    const EXPERIMENTS: &'static [Experiment<Self>] =
        &[experiments::CUT_OFF_INSTANCE, experiments::CRASH_OWNER, Experiment::SPLIT_NETWORK];
    const RESIZING: Resizing<Self> = Resizing::Restart { option: "servers" };
    const CONNECT_INPUT: Option<&'static str> = Some("use");
    const MAIN_OPTIONS: &'static [&'static str] = &["servers", "clients", "sdk", "registration", "protect_threshold"];
    const LEGACY_SPELLINGS: &'static [&'static str] = &[
        include_str!("../released.txt"),
        raft::Raft::LEGACY_SPELLINGS[0],
        distro::describe::LEGACY_SPELLINGS,
        services::describe::LEGACY_SPELLINGS,
    ];
    const STORES: &'static [StoreMode] = STORES;
    const STEADY_WORKLOADS: &'static [&'static str] = &["register_ephemeral", "register_persistent"];

    fn replica_hashes(world: &World<Self>) -> Vec<u64> {
        servers(world).map(|(_, server)| server.fingerprint()).collect()
    }

    fn preferred_actions(world: &World<Self>, id: NodeId) -> &'static [&'static str] {
        if !services::describe::node_actions(world, id).is_empty() {
            &[]
        } else if clients(world).any(|(_, client)| !client.locks.is_empty()) {
            &["Unlock", "Lock", "Register", "Deregister"]
        } else {
            &["Register", "Deregister", "List instances"]
        }
    }

    fn node_actions(world: &World<Self>, id: NodeId) -> Vec<NodeAction> {
        let service_actions = services::describe::node_actions(world, id);
        match world.node(id) {
            Some(Node::Client(client)) if service_actions.is_empty() => client_actions(world, id, client),
            _ => service_actions,
        }
    }
}

impl Translation for Nacos {
    const CHINESE: &'static [&'static str] = &[
        include_str!("../chinese.txt"),
        raft::Raft::CHINESE[0],
        distro::describe::CHINESE,
        services::describe::CHINESE,
    ];
}

impl FuzzHints for Nacos {
    const UNSAMPLED_OPTIONS: &'static [&'static str] = services::config::REMEDY_OPTIONS;

    const FUZZ_STOP: bool = true;
    const FUZZ_FORGET: bool = true;

    fn survives_disk_loss(world: &World<Self>, server: NodeId) -> bool {
        raft::properties::survives_disk_loss(world, server)
    }

    /// Excludes settings under which Nacos itself violates a property. Dead persistent instances stay listed under a
    /// protection threshold, and dead instances of either kind under empty-push protection. Nacos is not linearizable.
    /// Instances flap if their heartbeats are too rare, and a long expiry time outlasts the fuzzer's quiet period.
    fn is_fuzzable(settings: &Settings) -> bool {
        let has_traffic =
            settings.number("callers") > 0 && settings.number("instances") + settings.number("standby") > 0;
        let lists_dead = settings.is("registration", "persistent") || settings.is("push_empty_protection", "on");
        let beats_in_time = settings.span("beat").times(2) <= settings.span("beat_timeout");
        let expires_in_time = settings.span("client_expiry") <= Span::seconds(200);
        !(has_traffic && lists_dead)
            && settings.is("judged", "off")
            && beats_in_time
            && expires_in_time
            && has_enough_bandwidth(settings)
    }
}

impl ModelCheckHints for Nacos {}

impl HistoryChecking for Nacos {
    const CHECKER_MODEL: Option<ModelKind> = Some(ModelKind::KeyValue);

    /// Nacos does not guarantee linearizability. `option judged on` checks it anyway, to show where it fails.
    fn guarantee(world: &World<Self>) -> Option<Guarantee> {
        let guarantee = Guarantee {
            model: ModelKind::KeyValue,
            consistency: ConsistencyModel::Linearizable,
            assumptions: Assumptions::default(),
        };
        world.config().checks_linearizability.then_some(guarantee)
    }

    fn checker_op(operation: &Operation, response: Option<&Outcome>) -> Option<CheckerOp> {
        let value_read = match response {
            Some(Outcome::Value(Some(value))) => Some(key_value::Response::Value(value.clone())),
            _ => None,
        };
        let (function, value) = key_value_operation(&operation.as_key_value()?, value_read.as_ref());
        Some(CheckerOp { function, value })
    }
}

const OWN_GLOSSARY: &[(&str, &str)] = &[
    ("ephemeral instance", "Registered only while its client is alive; replicated by Distro"),
    ("persistent instance", "Registered until it is explicitly deregistered; replicated by Raft"),
    (
        "protection threshold",
        "At or below this healthy ratio, all instances are reported healthy, to avoid overloading the survivors",
    ),
    ("health check", "Detects dead instances by connection, heartbeat or server-side probe"),
    ("configuration", "A named value (dataId); listeners are notified when it changes"),
    ("long polling", "The server holds a request until there is a change or a timeout"),
    ("push", "A server sends the new instance list to subscribers when a service changes"),
    ("redo", "Every 3 s, a 2.x client repeats the registrations and subscriptions that its current connection lacks"),
    ("weight", "An instance's relative share of traffic, for load balancers that use weights; 0 means no traffic"),
    ("empty-push protection", "A subscriber keeps its old instance list if the new one has no usable instance"),
    ("dump", "A server loads configurations from storage into the cache from which it serves them"),
    ("BeatAck", "The response to a heartbeat (Beat) of a 1.x client"),
    ("LockNotification", "Tells the first waiter to request the lock again"),
    ("watchdog", "A client thread that renews a lock every 10 s, and stops after one failed renewal"),
    ("leader", "The server that appends to the Raft log in its term"),
    ("majority", "More than half of the servers"),
    ("term", "A numbered election period, such as t4, with at most one leader"),
];

/// Whether anything in this run has needed Raft so far. Ephemeral instances and their subscribers do not.
fn uses_raft(world: &World<Nacos>) -> bool {
    let config = world.config();
    let has_requests = |id: NodeId| {
        let log = &world.host(id).disk.stable().raft.log;
        log.base().index > 0 || log.iter_from(1).any(|(_, entry)| entry.request.is_some())
    };
    let requests = &world.ghost().requests;
    config.is_persistent
        || requests.has_raft_write
        || requests.has_publication && config.mysql.is_none()
        || config.raft.server_ids().any(has_requests)
}

/// Returns the script command that corresponds to a request, or `None` for background traffic.
fn command_text(api: &ApiRequest) -> Option<String> {
    let kind = |is_persistent: &bool| if *is_persistent { " --persistent" } else { "" };
    Some(match api {
        ApiRequest::Register { service, is_persistent, .. } => format!("register {service}{}", kind(is_persistent)),
        ApiRequest::Deregister { service, is_persistent, .. } => format!("deregister {service}{}", kind(is_persistent)),
        ApiRequest::GetInstances { service, address: Some(address), .. } => format!("instance {service} {address}"),
        ApiRequest::GetInstances { service, subscribes: true, .. } => format!("subscribe {service}"),
        ApiRequest::GetInstances { service, .. } => format!("instances {service}"),
        ApiRequest::UpdateInstance { service, address, weight: Some(weight), .. } => {
            format!("weight {service} {address} {weight}")
        }
        ApiRequest::UpdateInstance { service, address, is_enabled: Some(true), .. } => {
            format!("online {service} {address}")
        }
        ApiRequest::UpdateInstance { service, address, .. } => format!("offline {service} {address}"),
        ApiRequest::PublishConfig { key, value } => format!("publish {key} {value}"),
        ApiRequest::GetConfig(key) => format!("config {key}"),
        ApiRequest::Lock { name, action: Action::Acquire { .. } } => format!("lock {name}"),
        ApiRequest::Lock { name, action: Action::Release { .. } } => format!("unlock {name}"),
        ApiRequest::Lock { .. } | ApiRequest::Beat { .. } | ApiRequest::BatchListen => return None,
    })
}

/// Returns the connection or response that a node waits for, apart from locks and Raft.
fn node_wait(id: NodeId, node: &Node) -> Option<WaitsFor> {
    let datasource = match node {
        Node::Client(client) => {
            if let Task::Connect { server, .. } | Task::Backoff { next: server, .. } = client.rpc.task {
                return Some(WaitsFor::new(id, text!("a connection to a server"), [server]));
            }
            let (request, server) =
                client.calls.iter().find_map(|call| Some((command_text(&call.api)?, call.server)))?;
            let target = text!("a response to `{request}`", request = Text::verbatim(request));
            return Some(WaitsFor::new(id, target, [server]));
        }
        Node::Starting(startup) => &startup.datasource,
        Node::Server(server) => server.datasource.as_ref().filter(|datasource| !datasource.queries.is_empty())?,
        Node::Mysql(_) => return None,
    };
    Some(WaitsFor::new(id, text!("a response from MySQL"), [datasource.mysql]))
}

fn client_actions(world: &World<Nacos>, id: NodeId, client: &Client) -> Vec<NodeAction> {
    let requests = clients(world).flat_map(|(id, client)| {
        let used = client.locks.iter().filter(|lock| lock.is_held() || lock.is_awaited());
        used.map(move |lock| (id, &*lock.name, lock.is_held()))
    });
    let lock = LockUse::of(id, requests);
    let is_registered =
        client.registrations.iter().any(|registration| &*registration.service == "orders" && registration.is_expected);
    vec![
        NodeAction::new("Register", "register orders").disabled_if(is_registered, "the service is already registered"),
        NodeAction::new("Deregister", "deregister orders").disabled_if(!is_registered, "the service is not registered"),
        NodeAction::new("Register persistent", "register ledger --persistent"),
        NodeAction::new("List instances", "lookup orders"),
        NodeAction::new("Subscribe", "subscribe orders"),
        NodeAction::new("Publish", "put app.yaml 1"),
        NodeAction::new("Listen", "listen app.yaml"),
        lock.lock(),
        lock.unlock(),
    ]
}
