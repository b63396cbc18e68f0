//! The system's views, scenarios and glossary, for the page and the command line.

mod locks;
mod nodes;
mod registry;

use checker_types::ModelKind;
use describe::key_value_operation;
use describe::{
    AckedWrites, Assumptions, CheckerOp, ConsistencyModel, Deadline, Describe, Epoch, Fill, Guarantee, LegendLine,
    MessageView, NodeAction, NodeGroup, NodeView, Requirement, Row, Shape, StoreMode, Table, TimeSeries, TimerPurpose,
    WaitsFor, deadlines, scenario,
};
use machines::key_value;
use raft::describe::{cluster, has_enough_bandwidth, messages as raft_tags, term};
use raft::embedding::leader;
use sim::concat;
use sim::{NodeId, Settings, Span, World};
use text::{Text, text};

use super::client::calls::ApiRequest;
use super::client::rpc::Task;
use super::message::{MESSAGES, Reply, Request, Sql};
use super::node::servers;
use super::{Message, Nacos, Node, Operation, Outcome, Timer};

const SCENARIOS: &[(&str, &str)] = &[
    ("opening", scenario!("scenarios/opening.txt")),
    ("whole_cluster_restarts", scenario!("scenarios/whole_cluster_restarts.txt")),
    ("own_clients_stay", scenario!("scenarios/own_clients_stay.txt")),
    ("loads_before_it_serves", scenario!("scenarios/loads_before_it_serves.txt")),
    ("counts_differ", scenario!("scenarios/counts_differ.txt")),
    ("compared", scenario!("scenarios/compared.txt")),
    ("never_compared", scenario!("scenarios/never_compared.txt")),
    ("ap_and_cp", scenario!("scenarios/ap_and_cp.txt")),
    ("kind_of_service", scenario!("scenarios/kind_of_service.txt")),
    ("served_for_fifteen", scenario!("scenarios/served_for_fifteen.txt")),
    ("instance_dies", scenario!("scenarios/instance_dies.txt")),
    ("third_cut_off", scenario!("scenarios/third_cut_off.txt")),
    ("dead_with_its_server", scenario!("scenarios/dead_with_its_server.txt")),
    ("ghost_instance", scenario!("scenarios/ghost_instance.txt")),
    ("crushed", scenario!("scenarios/crushed.txt")),
    ("protected", scenario!("scenarios/protected.txt")),
    ("two_lists", scenario!("scenarios/two_lists.txt")),
    ("heartbeats_to_the_dead", scenario!("scenarios/heartbeats_to_the_dead.txt")),
    ("blinking", scenario!("scenarios/blinking.txt")),
    ("registered_elsewhere", scenario!("scenarios/registered_elsewhere.txt")),
    ("own_registration", scenario!("scenarios/own_registration.txt")),
    ("offline_and_back", scenario!("scenarios/offline_and_back.txt")),
    ("gone_after_the_restart", scenario!("scenarios/gone_after_the_restart.txt")),
    ("configuration", scenario!("scenarios/configuration.txt")),
    ("long_polling", scenario!("scenarios/long_polling.txt")),
    ("listener_late", scenario!("scenarios/listener_late.txt")),
    ("configuration_missed", scenario!("scenarios/configuration_missed.txt")),
    ("lock_in_line", scenario!("scenarios/lock_in_line.txt")),
    ("anyone_unlocks", scenario!("scenarios/anyone_unlocks.txt")),
    ("clock_in_the_lock", scenario!("scenarios/clock_in_the_lock.txt")),
    ("local_cache", scenario!("scenarios/local_cache.txt")),
    ("redo", scenario!("scenarios/redo.txt")),
    ("registration_forgotten", scenario!("scenarios/registration_forgotten.txt")),
    ("subscription_forgotten", scenario!("scenarios/subscription_forgotten.txt")),
    ("needless_switch", scenario!("scenarios/needless_switch.txt")),
    ("weights", scenario!("scenarios/weights.txt")),
    ("database_down", scenario!("scenarios/database_down.txt")),
    ("orderly_shutdown", scenario!("scenarios/orderly_shutdown.txt")),
    ("empty_push_protection", scenario!("scenarios/empty_push_protection.txt")),
    ("known_for_ever", scenario!("scenarios/known_for_ever.txt")),
    ("retry_storm", scenario!("scenarios/retry_storm.txt")),
    ("cold_instance", scenario!("scenarios/cold_instance.txt")),
    ("rolling_restart_loses", scenario!("scenarios/rolling_restart_loses.txt")),
];

const fn store_profile(data_kind: &'static str, write: &'static str, read: &'static str) -> StoreMode {
    StoreMode {
        description: data_kind,
        options: &[("servers", "5"), ("clients", "4"), ("judged", "on")],
        write,
        read,
        failover: "",
    }
}

const STORES: &[StoreMode] = &[
    store_profile("ephemeral instances", "register KEY", "instance KEY WRITER"),
    store_profile("persistent instances", "register KEY --persistent", "instance KEY WRITER"),
    store_profile("configurations", "put KEY VALUE", "get KEY"),
];

impl Describe for Nacos {
    const ELECTION_RULE: &'static str = "the first candidate wins if its log is at least as up to date as a majority's";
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
    const FUZZ_STOP: bool = true;
    const FUZZ_FORGET: bool = true;
    const TTL_OPTION: &'static str = "lock_ttl";
    const CHINESE: &'static [&'static str] =
        &[include_str!("chinese.txt"), raft::Raft::CHINESE[0], distro::describe::CHINESE, services::describe::CHINESE];
    const SCENARIOS: &'static [(&'static str, &'static str)] = SCENARIOS;
    const LEGACY_SPELLINGS: &'static [&'static str] = &[
        include_str!("released.txt"),
        raft::Raft::LEGACY_SPELLINGS[0],
        distro::describe::LEGACY_SPELLINGS,
        services::describe::LEGACY_SPELLINGS,
    ];
    const COMMANDS: &'static [&'static [(&'static str, &'static str)]] = &[crate::input::COMMANDS, services::COMMANDS];
    const STORES: &'static [StoreMode] = STORES;

    const GLOSSARY: &'static [(&'static str, &'static str)] = &GLOSSARY;

    fn response_text(answer: &Outcome) -> Text {
        answer.text()
    }

    fn node_view(world: &World<Self>, id: NodeId) -> NodeView {
        nodes::node_view(world, id)
    }

    fn message_view(_world: &World<Self>, _from: NodeId, body: &Message) -> MessageView {
        message_view(body)
    }

    fn legend() -> Vec<LegendLine> {
        let line = |shape, fill, label: &'static str| LegendLine { shape, fill, label: label.into() };
        let mut lines = raft_tags::legend();
        lines.push(distro::describe::legend());
        lines.push(line(Shape::Decision, Fill::Reply { positive: true }, "push, response"));
        lines.push(line(Shape::Decision, Fill::Reply { positive: false }, "error response"));
        lines
    }

    fn leader(world: &World<Self>) -> Option<(NodeId, Option<Epoch>)> {
        let leader = leader(world)?;
        cluster::has_reachable_quorum(world, leader).then(|| (leader.me, Some(term(leader.term))))
    }

    fn acked_writes(world: &World<Self>) -> AckedWrites {
        cluster::acked_writes(world)
    }

    fn node_groups(world: &World<Self>) -> Vec<NodeGroup> {
        cluster::node_groups(world)
    }

    fn requirements(world: &World<Self>) -> Vec<Requirement> {
        cluster::requirements(world, Self::leader(world).is_some())
    }

    fn deadlines(world: &World<Self>) -> Vec<Deadline> {
        deadlines(world, |timer| match timer {
            Timer::Raft(timer) => cluster::timer_purpose(timer),
            Timer::Request(_) => Some(TimerPurpose::new("times out its request", "request_timeout")),
            Timer::Reconnect => Some(TimerPurpose::fixed("tries another server")),
            Timer::Redo => Some(TimerPurpose::fixed("repeats its unconfirmed registrations and subscriptions")),
            Timer::Exit => Some(TimerPurpose::new("finishes shutting down", "shutdown_time")),
            _ => None,
        })
    }

    fn waits(world: &World<Self>) -> Vec<WaitsFor> {
        let own = world.roster().ids().filter_map(|id| node_wait(id, world.node(id)?));
        own.chain(locks::waits(world)).chain(cluster::server_waits(world)).collect()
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

    fn time_series(world: &World<Self>) -> Vec<TimeSeries> {
        services::describe::time_series(world)
    }

    fn tables(world: &World<Self>) -> Vec<Table> {
        registry::table(world).into_iter().chain(services::describe::tables(world)).collect()
    }

    fn replica_hashes(world: &World<Self>) -> Vec<u64> {
        servers(world).map(|(_, server)| server.fingerprint()).collect()
    }

    /// Nacos does not guarantee linearizability. `option judged on` checks it anyway, to show where it fails.
    fn guarantee(world: &World<Self>) -> Option<Guarantee> {
        let guarantee = Guarantee {
            model: ModelKind::KeyValue,
            consistency: ConsistencyModel::Linearizable,
            assumptions: Assumptions::default(),
        };
        world.config().checks_linearizability.then_some(guarantee)
    }

    fn checker_op(operation: &Operation, answer: Option<&Outcome>) -> Option<CheckerOp> {
        let value_read = match answer {
            Some(Outcome::Value(Some(value))) => Some(key_value::Response::Value(value.clone())),
            _ => None,
        };
        let (function, value) = key_value_operation(&operation.as_key_value()?, value_read.as_ref());
        Some(CheckerOp { function, value })
    }

    fn node_actions(world: &World<Self>, id: NodeId) -> Vec<NodeAction> {
        let service_actions = services::describe::node_actions(world, id);
        if !service_actions.is_empty() {
            return service_actions;
        }
        let commands: &[(&str, &str)] = match world.node(id) {
            Some(Node::Client(_)) => &[
                ("Register", "register orders"),
                ("Deregister", "deregister orders"),
                ("Register persistent", "register ledger --persistent"),
                ("List instances", "lookup orders"),
                ("Subscribe", "subscribe orders"),
                ("Publish", "put app.yaml 1"),
                ("Listen", "listen app.yaml"),
                ("Lock", "lock printer"),
                ("Unlock", "unlock printer"),
            ],
            _ => &[],
        };
        commands
            .iter()
            .map(|(label, input)| NodeAction { label, input: (*input).to_owned(), disabled_reason: None })
            .collect()
    }
}

const OWN_GLOSSARY: [(&str, &str); 16] = [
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
    ("LockGranted", "Notifies a waiting client that it has acquired the lock"),
    ("leader", "The server that appends to the Raft log in its term"),
    ("majority", "More than half of the servers"),
    ("term", "A numbered election period, such as t4, with at most one leader"),
];

const GLOSSARY_WITHOUT_SERVICES: [(&str, &str); OWN_GLOSSARY.len() + distro::describe::GLOSSARY.len()] =
    concat(&OWN_GLOSSARY, &distro::describe::GLOSSARY);

const GLOSSARY: [(&str, &str); GLOSSARY_WITHOUT_SERVICES.len() + services::describe::GLOSSARY.len()] =
    concat(&GLOSSARY_WITHOUT_SERVICES, &services::describe::GLOSSARY);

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
        ApiRequest::Lock { name, .. } => format!("lock {name}"),
        ApiRequest::Unlock { name, .. } => format!("unlock {name}"),
        ApiRequest::Beat { .. } | ApiRequest::BatchListen => return None,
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

fn message_view(body: &Message) -> MessageView {
    let (yes, no) = (Fill::Reply { positive: true }, Fill::Reply { positive: false });
    let name = || MESSAGES[usize::from(body.kind())].to_owned();
    let (label, shape, fill) = match body {
        Message::Raft(body) => return raft_tags::message_view(body),
        Message::Distro(body) => return distro::describe::message_view(body),
        Message::Service(body) => return services::describe::message_view(body),
        Message::Request { request, .. } => match request {
            Request::Register { service, .. } => (format!("Register {service}"), Shape::Proposal, Fill::Request),
            Request::Deregister { service, .. } => (format!("Deregister {service}"), Shape::Proposal, Fill::Request),
            Request::Subscribe { service } => (format!("Subscribe {service}"), Shape::Proposal, Fill::Request),
            Request::Query { service } => (format!("Query {service}"), Shape::Routine, Fill::Request),
            Request::Read { key } => (format!("Read {key}"), Shape::Proposal, Fill::Request),
            Request::Publish { key, .. } => (format!("Publish {key}"), Shape::Proposal, Fill::Request),
            Request::Listen { digests, .. } => (format!("Listen {}", digests.len()), Shape::Routine, Fill::Request),
        },
        Message::Response { reply: Reply::Failed(_), .. } | Message::BeatAck { error: Some(_), .. } => {
            ("Rejected".to_owned(), Shape::Decision, no)
        }
        Message::Response { reply: Reply::Instances(info), .. } => {
            (format!("Instances {}", info.selected().count()), Shape::Decision, yes)
        }
        Message::Response { reply: Reply::Modified(keys), .. } if keys.is_empty() => {
            ("Unchanged".to_owned(), Shape::Routine, yes)
        }
        Message::Response { reply: Reply::Modified(keys), .. } => {
            (format!("Modified {}", keys.join(" ")), Shape::Decision, yes)
        }
        Message::Response { .. } => ("OK".to_owned(), Shape::Decision, yes),
        Message::Push { info, .. } => (format!("Push {}", info.selected().count()), Shape::Decision, yes),
        Message::ServerCheck
        | Message::HealthCheck
        | Message::ClientDetection
        | Message::Beat(_)
        | Message::Probe { .. } => (name(), Shape::Routine, Fill::Request),
        Message::ProbeAck { is_open: false, .. } => (name(), Shape::Routine, no),
        Message::PushAck { .. }
        | Message::ServerCheckResponse
        | Message::HealthCheckResponse
        | Message::ClientDetectionResponse
        | Message::BeatAck { .. }
        | Message::ProbeAck { .. }
        | Message::DumpAck { .. } => (name(), Shape::Routine, yes),
        Message::ConfigChanged { key, .. } => (format!("ConfigChanged {key}"), Shape::Decision, yes),
        Message::Dump { key, .. } => (format!("Dump {key}"), Shape::Proposal, Fill::Request),
        Message::Sql { sql: Sql::Upsert { key, .. }, .. } => (format!("UPDATE {key}"), Shape::Proposal, Fill::Request),
        Message::Sql { .. } => ("SELECT".to_owned(), Shape::Proposal, Fill::Request),
        Message::SqlResult { .. } => (name(), Shape::Decision, yes),
        Message::LockGranted { token, .. } => (format!("LockGranted #{token}"), Shape::Decision, yes),
        Message::Renew { token, .. } => (format!("Renew #{token}"), Shape::Routine, Fill::Request),
        Message::Renewed { token, is_held: true, .. } => (format!("Renewed #{token}"), Shape::Routine, yes),
        Message::Renewed { token, .. } => (format!("Expired #{token}"), Shape::Decision, no),
    };
    let rows = match body {
        Message::Push { service, info, .. } => vec![Row::new(Text::verbatim(service), info.text())],
        _ => Vec::new(),
    };
    MessageView { label, shape, fill, epoch: None, rows }
}
