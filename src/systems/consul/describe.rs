//! How the system shows itself.

mod beside;
mod catalog;
mod locks;
mod nodes;

use collections::joined;
use describe::{
    Course, Deadline, Describe, Epoch, Fill, Ledger, LegendLine, Limit, Need, NodeView, Opinions, OwnVerb, Row, Said,
    Shape, Store, Table, Tag, Territory, Trap, WaitsFor, deadlines, scenario,
};
use raft::describe::{has_room, sides, tags as raft_tags, term};
use raft::replicated::{copies, leader};
use sim::{NodeId, Settings, World};

use super::client::locking::Phase;
use super::client::{Client, What};
use super::{Consul, Message, Node, Operation, Outcome, Timer};

const SCENARIOS: &[(&str, &str)] = &[
    ("opening", scenario!("scenarios/opening.txt")),
    ("flapping", scenario!("scenarios/flapping.txt")),
    ("flapping_with_lifeguard", scenario!("scenarios/flapping_with_lifeguard.txt")),
    ("comes_back", scenario!("scenarios/comes_back.txt")),
    ("dead_and_listed", scenario!("scenarios/dead_and_listed.txt")),
    ("failed_or_left", scenario!("scenarios/failed_or_left.txt")),
    ("three_reads", scenario!("scenarios/three_reads.txt")),
    ("woken_for_nothing", scenario!("scenarios/woken_for_nothing.txt")),
    ("paused_holder", scenario!("scenarios/paused_holder.txt")),
    ("restored_services", scenario!("scenarios/restored_services.txt")),
    ("restored_behind", scenario!("scenarios/restored_behind.txt")),
    ("server_crashes", scenario!("scenarios/server_crashes.txt")),
    ("all_left", scenario!("scenarios/all_left.txt")),
    ("all_crashed", scenario!("scenarios/all_crashed.txt")),
    ("rolling_reboot", scenario!("scenarios/rolling_reboot.txt")),
    ("rolling_reboot_patient", scenario!("scenarios/rolling_reboot_patient.txt")),
    ("replaced_servers", scenario!("scenarios/replaced_servers.txt")),
    ("two_datacenters", scenario!("scenarios/two_datacenters.txt")),
    ("released_late", scenario!("scenarios/released_late.txt")),
    ("accused_holder", scenario!("scenarios/accused_holder.txt")),
    ("process_dies", scenario!("scenarios/process_dies.txt")),
    ("process_is_checked", scenario!("scenarios/process_is_checked.txt")),
    ("two_holders", scenario!("scenarios/two_holders.txt")),
    ("no_lock_delay", scenario!("scenarios/no_lock_delay.txt")),
    ("session_without_checks", scenario!("scenarios/session_without_checks.txt")),
    ("lock_index_anew", scenario!("scenarios/lock_index_anew.txt")),
    ("new_holder_refused", scenario!("scenarios/new_holder_refused.txt")),
    ("instance_dies", scenario!("scenarios/instance_dies.txt")),
    ("known_for_ever", scenario!("scenarios/known_for_ever.txt")),
    ("two_lists", scenario!("scenarios/two_lists.txt")),
    ("retry_storm", scenario!("scenarios/retry_storm.txt")),
    ("cold_instance", scenario!("scenarios/cold_instance.txt")),
    ("rolling_restart_loses", scenario!("scenarios/rolling_restart_loses.txt")),
];

const OWN_NAMES: [(&str, &str); 12] = [
    ("agent", "Runs on every host: it knows what the host offers, and whether that works"),
    ("catalog", "What the servers have of all hosts and services, as agents and gossip say it"),
    ("gossip", "All agents know of each other who is there, and none of them is in charge"),
    ("anti-entropy", "An agent compares what it offers with the catalog, and corrects the catalog"),
    ("index", "Counts the changes of the store; an answer has that of what was asked for"),
    ("blocking query", "A question with an index: it is answered once there is something newer, or time is over"),
    ("session", "What an agent's host holds in the store: it ends with its checks, or if nobody renews it"),
    ("lock delay", "How long a key is left alone after its session has ended: its holder may not know yet"),
    ("LockIndex", "How often a key was taken since it was created; it begins with 1 again if the key was deleted"),
    ("leader", "The server that writes the log in its term, and what gossip says into the catalog"),
    ("majority", "More than half of the servers"),
    ("term", "The number of an election and of the reign after it: t4. It has one leader at most"),
];

const NAMES: [(&str, &str); OWN_NAMES.len() + services::describe::NAMES.len()] =
    joined(&OWN_NAMES, &services::describe::NAMES);

impl Describe for Consul {
    const HOLDS_FOR: &'static str = "session_ttl";
    const LEADS_BY: &'static str = "who first asks for votes wins, if its log is as new as those of a majority";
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
    const CHINESE: &'static [&'static str] =
        &[include_str!("chinese.txt"), raft::Raft::CHINESE[0], swim::Swim::CHINESE[0], services::describe::CHINESE];
    const SCENARIOS: &'static [(&'static str, &'static str)] = SCENARIOS;

    const NAMES: &'static [(&'static str, &'static str)] = &NAMES;

    const STORES: &'static [Store] = beside::STORES;

    fn copies(world: &World<Self>) -> Vec<u64> {
        copies(world)
    }

    fn said(operation: &Operation, answer: Option<&Outcome>) -> Option<Said> {
        beside::said(operation, answer)
    }

    fn node(world: &World<Self>, id: NodeId) -> NodeView {
        nodes::view(world, id)
    }

    fn tag(world: &World<Self>, _from: NodeId, body: &Message) -> Tag {
        tag(world, body)
    }

    fn legend() -> Vec<LegendLine> {
        let line = |shape, fill, words: &str| LegendLine { shape, fill, words: words.to_owned() };
        let mut lines = raft_tags::legend();
        lines.push(line(Shape::Decision, Fill::Reply { positive: true }, "change, answer"));
        lines.push(line(Shape::Decision, Fill::Reply { positive: false }, "a refusal"));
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
            Timer::Request(_) => Some(Limit::new("gives its request up", "request_timeout")),
            Timer::Lock(_) => Some(Limit::fixed("tries to get the lock again")),
            Timer::Retry => Some(Limit::fixed("tries another server")),
            Timer::Compare => Some(Limit::new("compares what it offers with the catalog", "sync_interval")),
            _ => None,
        })
    }

    fn waits(world: &World<Self>) -> Vec<WaitsFor> {
        let asked = |(id, client): (NodeId, &Client)| {
            let asked = client.asked.iter().find(|asked| asked.is_for_a_person())?;
            let what = match &asked.what {
                What::Log(request) => request.to_string(),
                What::Query(query) => query.question.to_string(),
            };
            Some(WaitsFor::new(id, format!("an answer to `{what}`"), [client.home]))
        };
        let mut waits: Vec<WaitsFor> = clients(world).filter_map(asked).collect();
        for (id, client) in clients(world) {
            for lock in client.locks.iter().filter(|lock| lock.phase != Phase::Held) {
                let holder = clients(world).find(|(_, other)| {
                    other.locks.iter().any(|held| held.name == lock.name && held.phase == Phase::Held)
                });
                waits.push(WaitsFor::new(id, format!("the {}", lock.name), holder.map(|(id, _)| id)));
            }
        }
        waits.extend(sides::servers_wait(world));
        waits
    }

    fn is_proper(settings: &Settings) -> bool {
        has_room(settings)
    }

    fn opinions(world: &World<Self>) -> Opinions {
        swim::describe::nodes::opinions(world, world.config().gossip.agents, Node::member)
    }

    fn courses(world: &World<Self>) -> Vec<Course> {
        services::describe::courses(world)
    }

    fn tables(world: &World<Self>) -> Vec<Table> {
        let mut tables = catalog::tables(world);
        tables.extend(services::describe::tables(world));
        tables
    }

    fn verbs(world: &World<Self>, id: NodeId) -> Vec<OwnVerb> {
        let own = services::describe::verbs(world, id);
        if !own.is_empty() {
            return own;
        }
        let words: &[(&str, &str)] = match world.node(id) {
            Some(Node::Client(_)) => &[
                ("Put", "put x 1"),
                ("Get", "get x"),
                ("Lock", "lock printer"),
                ("Write", "write printer page"),
                ("Unlock", "unlock printer"),
                ("Register", "register web"),
                ("Its check fails", "check web critical"),
                ("Deregister", "deregister web"),
                ("Who is healthy?", "lookup web"),
                ("Watch", "watch health web"),
            ],
            _ => &[],
        };
        words.iter().map(|(word, input)| OwnVerb { word, input: (*input).to_owned(), refused: None }).collect()
    }

    fn traps(world: &World<Self>, id: NodeId) -> &'static [Trap] {
        match world.node(id) {
            Some(Node::Client(_)) => &[Trap { word: "Pause before it writes", command: "pause", before: "Write" }],
            _ => &[],
        }
    }
}

fn clients(world: &World<Consul>) -> impl Iterator<Item = (NodeId, &Client)> {
    world.roster().ids().filter_map(|id| match world.node(id) {
        Some(Node::Client(client)) => Some((id, &**client)),
        _ => None,
    })
}

fn tag(world: &World<Consul>, body: &Message) -> Tag {
    let yes = Fill::Reply { positive: true };
    let no = Fill::Reply { positive: false };
    let (label, shape, fill) = match body {
        Message::Raft(body) => return raft_tags::tag(body),
        Message::Gossip(body) => return swim::describe::tags::tag(world, body),
        Message::Service(body) => return services::describe::tag(body),
        Message::Query { query, .. } => (query.question.to_string(), Shape::Proposal, Fill::Request),
        Message::Found { answer, .. } => (answer.to_string(), Shape::Decision, yes),
        Message::NoLeader { .. } => ("NoLeader".to_owned(), Shape::Decision, no),
        Message::Relay { query, .. } => (query.question.to_string(), Shape::Proposal, Fill::Request),
        Message::Relayed { answer: Some(answer), .. } => (answer.to_string(), Shape::Decision, yes),
        Message::Relayed { answer: None, .. } => ("NoLeader".to_owned(), Shape::Decision, no),
        Message::Where { .. } => ("Where".to_owned(), Shape::Proposal, Fill::Request),
        Message::Here { applied, .. } => (format!("Here {applied}"), Shape::Proposal, yes),
        Message::Renew { session, .. } => (format!("Renew {session}"), Shape::Routine, Fill::Request),
        Message::Renewed { session, is_there: true, .. } => (format!("Renewed {session}"), Shape::Routine, yes),
        Message::Renewed { session, .. } => (format!("Gone {session}"), Shape::Decision, no),
        Message::Write { token, .. } => (format!("Write #{token}"), Shape::Proposal, Fill::Request),
        Message::Written { is_accepted: true, .. } => ("Written".to_owned(), Shape::Decision, yes),
        Message::Written { .. } => ("Refused".to_owned(), Shape::Decision, no),
        Message::Ping => ("KeepAlive".to_owned(), Shape::Routine, Fill::Request),
        Message::Pong => ("KeptAlive".to_owned(), Shape::Routine, yes),
    };
    let shape = if body.is_routine() { Shape::Routine } else { shape };
    let rows = match body {
        Message::Query { query, .. } if query.index > 0 => vec![Row::new("newer than", query.index)],
        Message::Found { answer, .. } => vec![Row::new("index", answer.index)],
        _ => Vec::new(),
    };
    Tag { label, shape, fill, epoch: None, rows }
}
