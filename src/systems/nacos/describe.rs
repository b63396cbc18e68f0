//! How the system shows itself.

mod locks;
mod nodes;
mod registry;

use checker_types::ModelKind;
use describe::key_value_operation;
use describe::{
    Course, Deadline, Describe, Epoch, Fill, Guarantee, Ledger, LegendLine, Limit, Need, NodeView, OwnVerb, Premises,
    Property, Row, Said, Shape, Store, Table, Tag, Territory, WaitsFor, deadlines, scenario,
};
use machines::key_value;
use raft::describe::{has_room, sides, tags as raft_tags, term};
use raft::replicated::leader;
use sim::joined;
use sim::{NodeId, Settings, Span, World};
use text::{Text, text};

use super::client::{Client, What};
use super::message::{Reply, Request};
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
    ("known_for_ever", scenario!("scenarios/known_for_ever.txt")),
    ("retry_storm", scenario!("scenarios/retry_storm.txt")),
    ("cold_instance", scenario!("scenarios/cold_instance.txt")),
    ("rolling_restart_loses", scenario!("scenarios/rolling_restart_loses.txt")),
];

const fn store(manner: &'static str, write: &'static str, read: &'static str) -> Store {
    Store { manner, options: &[("servers", "5"), ("clients", "4"), ("judged", "on")], write, read, failover: "" }
}

const STORES: &[Store] = &[
    store("ephemeral instances", "register KEY", "instance KEY WRITER"),
    store("persistent instances", "register KEY --persistent", "instance KEY WRITER"),
    store("configurations", "put KEY VALUE", "get KEY"),
];

impl Describe for Nacos {
    const LEADS_BY: &'static str = "the first candidate wins if its log is at least as up to date as a majority's";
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
    ];
    const HOLDS_FOR: &'static str = "lock_ttl";
    const CHINESE: &'static [&'static str] =
        &[include_str!("chinese.txt"), raft::Raft::CHINESE[0], distro::describe::CHINESE, services::describe::CHINESE];
    const SCENARIOS: &'static [(&'static str, &'static str)] = SCENARIOS;
    const RELEASED: &'static [&'static str] = &[
        include_str!("released.txt"),
        raft::Raft::RELEASED[0],
        distro::describe::RELEASED,
        services::describe::RELEASED,
    ];
    const COMMANDS: &'static [&'static [(&'static str, &'static str)]] = &[crate::input::COMMANDS, services::COMMANDS];
    const STORES: &'static [Store] = STORES;

    const NAMES: &'static [(&'static str, &'static str)] = &NAMES;

    fn answer(answer: &Outcome) -> Text {
        answer.text()
    }

    fn node(world: &World<Self>, id: NodeId) -> NodeView {
        nodes::view(world, id)
    }

    fn tag(_world: &World<Self>, _from: NodeId, body: &Message) -> Tag {
        tag(body)
    }

    fn legend() -> Vec<LegendLine> {
        let line = |shape, fill, words: &'static str| LegendLine { shape, fill, words: words.into() };
        let mut lines = raft_tags::legend();
        lines.push(distro::describe::legend());
        lines.push(line(Shape::Decision, Fill::Reply { positive: true }, "push, response"));
        lines.push(line(Shape::Decision, Fill::Reply { positive: false }, "error response"));
        lines
    }

    fn leader(world: &World<Self>) -> Option<(NodeId, Option<Epoch>)> {
        let leader = leader(world)?;
        sides::commands_a_quorum(world, leader).then(|| (leader.me, Some(term(leader.term))))
    }

    fn ledger(world: &World<Self>) -> Ledger {
        sides::ledger(world)
    }

    fn territories(world: &World<Self>) -> Vec<Territory> {
        sides::territories(world)
    }

    fn needs(world: &World<Self>) -> Vec<Need> {
        sides::needs(world, Self::leader(world).is_some())
    }

    fn deadlines(world: &World<Self>) -> Vec<Deadline> {
        deadlines(world, |timer| match timer {
            Timer::Raft(timer) => sides::limit(timer),
            Timer::Request(_) => Some(Limit::new("times out its request", "request_timeout")),
            Timer::Retry => Some(Limit::fixed("tries another server")),
            _ => None,
        })
    }

    fn waits(world: &World<Self>) -> Vec<WaitsFor> {
        let asked = |(id, client): (NodeId, &Client)| {
            let what = client.asked.iter().find_map(|asked| words(&asked.what))?;
            Some(WaitsFor::new(id, text!("a response to `{request}`", request = Text::verbatim(what)), [client.home]))
        };
        clients(world).filter_map(asked).chain(locks::waits(world)).chain(sides::servers_wait(world)).collect()
    }

    /// What nobody confirms may be kept for long, and only then forgotten: a hunt would have to wait for it. Persistent instances that
    /// are dead stay known, and are told to callers where no other is left: that is as it should be. Neither is it a find that a judge
    /// sees what nobody has promised. Who says that it is there less often than it has to is now healthy, now not.
    fn is_proper(settings: &Settings) -> bool {
        let lives = settings.is("registration", "ephemeral") && settings.is("judged", "off");
        let is_heard = settings.span("beat").times(2) <= settings.span("beat_timeout");
        lives && is_heard && settings.span("client_expiry") <= Span::seconds(200) && has_room(settings)
    }

    fn courses(world: &World<Self>) -> Vec<Course> {
        services::describe::courses(world)
    }

    fn tables(world: &World<Self>) -> Vec<Table> {
        registry::table(world).into_iter().chain(services::describe::tables(world)).collect()
    }

    fn copies(world: &World<Self>) -> Vec<u64> {
        let copy = |id| match world.node(id) {
            Some(Node::Server(server)) => Some(server.copy()),
            _ => None,
        };
        world.roster().ids().filter_map(copy).collect()
    }

    /// Nobody has promised it: whoever asks for a judge sees where it is not so.
    fn guarantee(world: &World<Self>) -> Option<Guarantee> {
        let guarantee =
            Guarantee { model: ModelKind::KeyValue, property: Property::Linearizable, premises: Premises::default() };
        world.config().is_judged.then_some(guarantee)
    }

    fn said(operation: &Operation, answer: Option<&Outcome>) -> Option<Said> {
        let seen = match answer {
            Some(Outcome::Value(Some(value))) => Some(key_value::Answer::Value(value.clone())),
            _ => None,
        };
        let (function, value) = key_value_operation(&operation.on_keys()?, seen.as_ref());
        Some(Said { function, value })
    }

    fn verbs(world: &World<Self>, id: NodeId) -> Vec<OwnVerb> {
        let own = services::describe::verbs(world, id);
        if !own.is_empty() {
            return own;
        }
        let words: &[(&str, &str)] = match world.node(id) {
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
        words.iter().map(|(word, input)| OwnVerb { word, input: (*input).to_owned(), refused: None }).collect()
    }
}

const OWN_NAMES: [(&str, &str); 12] = [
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
    ("BeatAck", "The response to a heartbeat (Beat) of a 1.x client"),
    ("LockGranted", "Notifies a waiting client that it has acquired the lock"),
    ("leader", "The server that appends to the Raft log in its term"),
    ("majority", "More than half of the servers"),
    ("term", "A numbered election period, such as t4, with at most one leader"),
];

const WITH_DISTRO: [(&str, &str); OWN_NAMES.len() + distro::describe::NAMES.len()] =
    joined(&OWN_NAMES, &distro::describe::NAMES);

const NAMES: [(&str, &str); WITH_DISTRO.len() + services::describe::NAMES.len()] =
    joined(&WITH_DISTRO, &services::describe::NAMES);

fn clients(world: &World<Nacos>) -> impl Iterator<Item = (NodeId, &Client)> {
    world.roster().ids().filter_map(|id| match world.node(id) {
        Some(Node::Client(client)) => Some((id, &**client)),
        _ => None,
    })
}

/// As a person would ask for it; nothing where the question may wait for long.
fn words(what: &What) -> Option<String> {
    Some(match what {
        What::Publish { service, is_there, is_persistent, .. } => {
            let verb = if *is_there { "register" } else { "deregister" };
            format!("{verb} {service}{}", if *is_persistent { " --persistent" } else { "" })
        }
        What::Subscribe(service) => format!("subscribe {service}"),
        What::Query(service) => format!("instances {service}"),
        What::Configure { key, value } => format!("publish {key} {value}"),
        What::Find { service, address } => format!("instance {service} {address}"),
        What::Switch { service, address, is_enabled } => {
            format!("{} {service} {address}", if *is_enabled { "online" } else { "offline" })
        }
        What::Read(key) => format!("config {key}"),
        What::Compare => return None,
        What::Lock { name, .. } => format!("lock {name}"),
        What::Unlock { name, .. } => format!("unlock {name}"),
    })
}

fn tag(body: &Message) -> Tag {
    let yes = Fill::Reply { positive: true };
    let no = Fill::Reply { positive: false };
    let (label, shape, fill) = match body {
        Message::Raft(body) => return raft_tags::tag(body),
        Message::Distro(body) => return distro::describe::tag(body),
        Message::Service(body) => return services::describe::tag(body),
        Message::Request { request, .. } => match request {
            Request::Register { service, .. } => (format!("Register {service}"), Shape::Proposal, Fill::Request),
            Request::Deregister { service, .. } => (format!("Deregister {service}"), Shape::Proposal, Fill::Request),
            Request::Subscribe { service } => (format!("Subscribe {service}"), Shape::Proposal, Fill::Request),
            Request::Query { service } => (format!("Query {service}"), Shape::Routine, Fill::Request),
            Request::Read { key } => (format!("Read {key}"), Shape::Proposal, Fill::Request),
            Request::Listen { known, .. } => (format!("Listen {}", known.len()), Shape::Routine, Fill::Request),
        },
        Message::Response { reply: Reply::Refused(_), .. } => ("Rejected".to_owned(), Shape::Decision, no),
        Message::Response { reply: Reply::Instances { listing, .. }, .. } => {
            (format!("Instances {}", listing.healthy().count()), Shape::Decision, yes)
        }
        Message::Response { reply: Reply::Modified(keys), .. } if keys.is_empty() => {
            ("Unchanged".to_owned(), Shape::Routine, yes)
        }
        Message::Response { reply: Reply::Modified(keys), .. } => {
            (format!("Modified {}", keys.join(" ")), Shape::Decision, yes)
        }
        Message::Response { .. } => ("OK".to_owned(), Shape::Decision, yes),
        Message::Push { listing, .. } => (format!("Push {}", listing.healthy().count()), Shape::Decision, yes),
        Message::Ping => ("Ping".to_owned(), Shape::Routine, Fill::Request),
        Message::Pong => ("Pong".to_owned(), Shape::Routine, yes),
        Message::Beat { .. } => ("Beat".to_owned(), Shape::Routine, Fill::Request),
        Message::BeatAck { .. } => ("BeatAck".to_owned(), Shape::Routine, yes),
        Message::Probe { .. } => ("Probe".to_owned(), Shape::Routine, Fill::Request),
        Message::ProbeAck { .. } => ("ProbeAck".to_owned(), Shape::Routine, yes),
        Message::ConfigChanged { key } => (format!("ConfigChanged {key}"), Shape::Decision, yes),
        Message::Dump { key } => (format!("Dump {key}"), Shape::Proposal, Fill::Request),
        Message::LockGranted { token, .. } => (format!("LockGranted #{token}"), Shape::Decision, yes),
        Message::Renew { token, .. } => (format!("Renew #{token}"), Shape::Routine, Fill::Request),
        Message::Renewed { token, is_held: true, .. } => (format!("Renewed #{token}"), Shape::Routine, yes),
        Message::Renewed { token, .. } => (format!("Expired #{token}"), Shape::Decision, no),
    };
    let rows = match body {
        Message::Push { service, listing, .. } => vec![Row::new(Text::verbatim(service), listing.text())],
        _ => Vec::new(),
    };
    Tag { label, shape, fill, epoch: None, rows }
}
