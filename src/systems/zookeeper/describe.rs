//! The system's views, scenarios and glossary, for the page and the command line.

mod history;
mod nodes;
mod tree;

use describe::{
    AckedWrites, CheckerOp, Deadline, Describe, Epoch, FailpointPreset, Fill, LegendLine, MessageView, NodeAction,
    NodeGroup, NodeView, Requirement, Row, Shape, StoreMode, Table, TimeSeries, TimerPurpose, WaitsFor, deadlines,
    scenario,
};
use machines::Machine;
use sim::concat;
use sim::{NodeId, Settings, World};
use text::{Text, text};
use zab::describe::{acked_writes, cluster, epoch, messages as zab_tags, requirements};

use super::client::recipe::{Phase, RecipeKind};
use super::properties::{clients, leader};
use super::{Message, Node, Operation, Outcome, Timer, ZooKeeper, input};

const SCENARIOS: &[(&str, &str)] = &[
    ("opening", scenario!("scenarios/opening.txt")),
    ("leader_latch", scenario!("scenarios/leader_latch.txt")),
    ("registry", scenario!("scenarios/registry.txt")),
    ("configuration", scenario!("scenarios/configuration.txt")),
    ("lost_connection", scenario!("scenarios/lost_connection.txt")),
    ("no_quorum", scenario!("scenarios/no_quorum.txt")),
    ("slow_disks", scenario!("scenarios/slow_disks.txt")),
    ("expired_session", scenario!("scenarios/expired_session.txt")),
    ("retries_exhausted", scenario!("scenarios/retries_exhausted.txt")),
    ("orderly_shutdown", scenario!("scenarios/orderly_shutdown.txt")),
    ("ephemeral_stays", scenario!("scenarios/ephemeral_stays.txt")),
    ("node_exists", scenario!("scenarios/node_exists.txt")),
    ("node_replaced", scenario!("scenarios/node_replaced.txt")),
    ("long_pause", scenario!("scenarios/long_pause.txt")),
    ("two_leaders", scenario!("scenarios/two_leaders.txt")),
    ("two_leaders_stop", scenario!("scenarios/two_leaders_stop.txt")),
    ("orphan_lock", scenario!("scenarios/orphan_lock.txt")),
    ("orphan_lock_no_id", scenario!("scenarios/orphan_lock_no_id.txt")),
    ("watch_fires_once", scenario!("scenarios/watch_fires_once.txt")),
    ("persistent_watch", scenario!("scenarios/persistent_watch.txt")),
    ("old_value", scenario!("scenarios/old_value.txt")),
    ("read_only", scenario!("scenarios/read_only.txt")),
    ("seen_too_much", scenario!("scenarios/seen_too_much.txt")),
    ("empty_member", scenario!("scenarios/empty_member.txt")),
    ("init_limit", scenario!("scenarios/init_limit.txt")),
    ("init_limit_longer", scenario!("scenarios/init_limit_longer.txt")),
    ("not_serving", scenario!("scenarios/not_serving.txt")),
    ("late_server", scenario!("scenarios/late_server.txt")),
    ("moved_house", scenario!("scenarios/moved_house.txt")),
    ("second_ensemble", scenario!("scenarios/second_ensemble.txt")),
    ("scaled_out", scenario!("scenarios/scaled_out.txt")),
    ("two_sites", scenario!("scenarios/two_sites.txt")),
    ("idle_connection_dropped", scenario!("scenarios/idle_connection_dropped.txt")),
    ("tcp_keep_alive", scenario!("scenarios/tcp_keep_alive.txt")),
    ("paused_holder", scenario!("scenarios/paused_holder.txt")),
    ("paused_holder_no_fencing", scenario!("scenarios/paused_holder_no_fencing.txt")),
    ("ephemeral_for_ever", scenario!("scenarios/ephemeral_for_ever.txt")),
    ("sessions_forgotten", scenario!("scenarios/sessions_forgotten.txt")),
    ("number_given_twice", scenario!("scenarios/number_given_twice.txt")),
    ("half_a_multi", scenario!("scenarios/half_a_multi.txt")),
    ("missed_while_away", scenario!("scenarios/missed_while_away.txt")),
    ("closed_quietly", scenario!("scenarios/closed_quietly.txt")),
    ("second_event_lost", scenario!("scenarios/second_event_lost.txt")),
    ("no_failover", scenario!("scenarios/no_failover.txt")),
    ("request_hangs", scenario!("scenarios/request_hangs.txt")),
    ("pings_overtake", scenario!("scenarios/pings_overtake.txt")),
    ("instance_dies", scenario!("scenarios/instance_dies.txt")),
    ("third_cut_off", scenario!("scenarios/third_cut_off.txt")),
    ("retry_storm", scenario!("scenarios/retry_storm.txt")),
    ("cold_instance", scenario!("scenarios/cold_instance.txt")),
    ("rolling_restart", scenario!("scenarios/rolling_restart.txt")),
    ("rolling_restart_loses", scenario!("scenarios/rolling_restart_loses.txt")),
    ("known_for_ever", scenario!("scenarios/known_for_ever.txt")),
    ("two_lists", scenario!("scenarios/two_lists.txt")),
];

const OWN_GLOSSARY: [(&str, &str); 10] = [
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

impl Describe for ZooKeeper {
    const FUZZ_STOP: bool = true;
    const FUZZ_FORGET: bool = true;
    const TTL_OPTION: &'static str = "session_timeout";
    const ELECTION_RULE: &'static str = "the highest epoch wins, then the highest zxid, then the highest server id";
    const ROLES: &'static [&'static str] = &[
        "leader", "follower", "looking", "old", "server", "holder", "waiter", "client", "resource", "instance",
        "database", "caller", "scaler",
    ];
    const CHINESE: &'static [&'static str] =
        &[include_str!("chinese.txt"), zab::Zab::CHINESE[0], services::describe::CHINESE];
    const LEGACY_SPELLINGS: &'static [&'static str] =
        &[include_str!("released.txt"), zab::Zab::LEGACY_SPELLINGS[0], services::describe::LEGACY_SPELLINGS];
    const COMMANDS: &'static [&'static [(&'static str, &'static str)]] =
        &[input::COMMANDS, zab::RECONFIG_COMMANDS, services::COMMANDS];
    const SCENARIOS: &'static [(&'static str, &'static str)] = SCENARIOS;

    const STORES: &'static [StoreMode] = history::STORES;

    fn replica_hashes(world: &World<Self>) -> Vec<u64> {
        let servers = world.roster().ids().filter_map(|id| match world.node(id) {
            Some(Node::Server(server)) => Some(server.zab.machine.digest()),
            _ => None,
        });
        servers.collect()
    }

    const GLOSSARY: &'static [(&'static str, &'static str)] = &concat::<
        _,
        { OWN_GLOSSARY.len() + services::describe::GLOSSARY.len() },
    >(&OWN_GLOSSARY, &services::describe::GLOSSARY);

    fn response_text(response: &Outcome) -> Text {
        response.text()
    }

    fn node_view(world: &World<Self>, id: NodeId) -> NodeView {
        nodes::node_view(world, id)
    }

    fn message_view(world: &World<Self>, _from: NodeId, body: &Message) -> MessageView {
        message_view(world, body)
    }

    fn legend() -> Vec<LegendLine> {
        let line = |shape, fill, label: &'static str| LegendLine { shape, fill, label: label.into() };
        let (yes, no) = (Fill::Reply { positive: true }, Fill::Reply { positive: false });
        vec![
            line(Shape::Election, Fill::Request, "vote or new epoch"),
            line(Shape::Proposal, Fill::Request, "request or proposal"),
            line(Shape::Proposal, yes, "ACK"),
            line(Shape::Decision, Fill::Committed, "commit or reply"),
            line(Shape::Decision, yes, "watch event"),
            line(Shape::Decision, no, "request rejected"),
            line(Shape::Bulk, Fill::Request, "snapshot"),
            line(Shape::Routine, Fill::Request, "ping"),
        ]
    }

    fn leader(world: &World<Self>) -> Option<(NodeId, Option<Epoch>)> {
        let (id, server) = leader(world)?;
        let follows = |id, leader| world.node(id).and_then(Node::zab).is_some_and(|zab| zab.follows(leader));
        let number = server.zab.journal.current_epoch();
        cluster::has_reachable_quorum(world, id, follows).then(|| (id, Some(epoch(number))))
    }

    fn acked_writes(world: &World<Self>) -> AckedWrites {
        acked_writes::acked_writes(world, &world.ghost().acknowledged)
    }

    fn node_groups(world: &World<Self>) -> Vec<NodeGroup> {
        cluster::node_groups(world, &|client| home_server(world, client))
    }

    fn requirements(world: &World<Self>) -> Vec<Requirement> {
        requirements::leader_quorum(world, Self::leader(world).is_some())
    }

    fn deadlines(world: &World<Self>) -> Vec<Deadline> {
        deadlines(world, |timer| match timer {
            Timer::Zab(timer) => requirements::timer_purpose(timer),
            Timer::Read => Some(TimerPurpose::new("the client read timeout expires", "session_timeout")),
            Timer::Retry => Some(TimerPurpose::fixed("the next server is tried")),
            Timer::Write(_) => Some(TimerPurpose::fixed("the write to the resource times out")),
            Timer::ReadOnly => Some(TimerPurpose::fixed("read-only mode starts")),
            Timer::Cleanup => Some(TimerPurpose::fixed("pending requests fail with ConnectionLoss")),
            Timer::SessionLost => Some(TimerPurpose::new("Curator gives up the session", "session_timeout")),
            Timer::Recipe(_) => Some(TimerPurpose::fixed("Curator tries the request")),
            Timer::SessionCheck | Timer::Ping | Timer::Isro | Timer::Service(_) => None,
        })
    }

    fn waits(world: &World<Self>) -> Vec<WaitsFor> {
        let mut waits = Vec::new();
        for (id, client) in clients(world) {
            let server = client.connection.server;
            let is_sent = client.queue.first().map_or(client.session.is_connected(), |packet| packet.is_sent);
            let has_pending_recipe = client.recipes.iter().any(|recipe| recipe.operation.is_some());
            match client.queue.first() {
                Some(packet) if is_sent => {
                    let target = text!("a reply to `{request}`", request = Text::verbatim(&packet.call));
                    waits.push(WaitsFor::new(id, target, [server]));
                }
                packet if !is_sent && (packet.is_some() || has_pending_recipe) => {
                    waits.push(WaitsFor::new(id, text!("a connection to the ensemble"), [server]));
                }
                _ => {}
            }
            for recipe in &client.recipes {
                let Phase::Waiting(path) = &recipe.phase else { continue };
                let own = clients(world).find(|(_, other)| {
                    other.recipes.iter().any(|recipe| recipe.znode.as_ref().is_some_and(|(own, _)| own == path))
                });
                let name = &recipe.name;
                let target = match recipe.kind {
                    RecipeKind::LeaderLatch => text!("leader latch {name}"),
                    RecipeKind::Barrier(_) => text!("barrier {name}"),
                    RecipeKind::Queue => text!("an item in queue {name}"),
                    RecipeKind::Lock | RecipeKind::ReadLock | RecipeKind::Group => text!("lock {name}"),
                };
                waits.push(WaitsFor::new(id, target, own.map(|(id, _)| id)));
            }
        }
        let servers = world.roster().ids().filter_map(|id| world.node(id)?.zab());
        waits.extend(cluster::server_waits(world, &|client| home_server(world, client), servers));
        waits
    }

    fn time_series(world: &World<Self>) -> Vec<TimeSeries> {
        services::describe::time_series(world)
    }

    fn tables(world: &World<Self>) -> Vec<Table> {
        services::describe::tables(world)
    }

    /// Fuzzing needs at least one client.
    fn is_fuzzable(settings: &Settings) -> bool {
        settings.number("clients") > 0
    }

    fn checker_op(operation: &Operation, response: Option<&Outcome>) -> Option<CheckerOp> {
        history::checker_op(operation, response)
    }

    fn node_actions(world: &World<Self>, id: NodeId) -> Vec<NodeAction> {
        let service_actions = services::describe::node_actions(world, id);
        if !service_actions.is_empty() {
            return service_actions;
        }
        let commands: &[(&str, &str)] = match world.node(id) {
            Some(Node::Client(_)) => &[
                ("Create", "create /x 1"),
                ("Get and watch", "get -w /x"),
                ("Set", "put x 2"),
                ("Lock", "lock printer"),
                ("Write to the resource", "write printer page"),
                ("Unlock", "unlock printer"),
                ("Close the session", "close"),
            ],
            _ => &[],
        };
        commands
            .iter()
            .map(|(label, input)| NodeAction { label, input: (*input).to_owned(), disabled_reason: None })
            .collect()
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

/// The server on whose side of a partition a client is drawn.
fn home_server(world: &World<ZooKeeper>, client: NodeId) -> Option<NodeId> {
    match world.node(client) {
        Some(Node::Client(state)) => cluster::reachable_server(world, client, state.connection.server),
        _ => None,
    }
}

fn message_view(world: &World<ZooKeeper>, body: &Message) -> MessageView {
    let (yes, no) = (Fill::Reply { positive: true }, Fill::Reply { positive: false });
    let (label, shape, fill) = match body {
        Message::Zab(body) => return zab_tags::message_view(body, world.config().zab.first_server),
        Message::Service(body) => return services::describe::message_view(body),
        Message::Resume { session, .. } => (format!("RESUME {session}"), Shape::Proposal, Fill::Request),
        Message::Resumed { timeout: Some(_) } => ("RESUMED".to_owned(), Shape::Decision, yes),
        Message::Resumed { timeout: None } => ("EXPIRED".to_owned(), Shape::Decision, no),
        Message::SetWatches { watches, .. } => {
            (format!("SETWATCHES {}", watches.len()), Shape::Proposal, Fill::Request)
        }
        Message::Event { path, .. } => (format!("EVENT {path}"), Shape::Decision, yes),
        Message::Ping | Message::Touch { .. } => ("PING".to_owned(), Shape::Routine, Fill::Request),
        Message::Pong { .. } => ("PONG".to_owned(), Shape::Routine, yes),
        Message::Revalidate { session, .. } => (format!("REVALIDATE {session}"), Shape::Proposal, Fill::Request),
        Message::Revalidated { timeout, .. } => {
            ("REVALIDATED".to_owned(), Shape::Decision, if timeout.is_some() { yes } else { no })
        }
        Message::SessionMoved { .. } => ("SESSION MOVED".to_owned(), Shape::Decision, no),
        Message::IsReadOnly => ("ISRO".to_owned(), Shape::Routine, Fill::Request),
        Message::Mode { writes } => {
            (if *writes { "RW" } else { "RO" }.to_owned(), Shape::Routine, Fill::Reply { positive: *writes })
        }
        Message::Write { token, .. } => {
            (format!("WRITE #{}", zab::Zxid::from_u64(*token)), Shape::Proposal, Fill::Request)
        }
        Message::Written { is_accepted, .. } => {
            ("WRITTEN".to_owned(), Shape::Decision, if *is_accepted { yes } else { no })
        }
    };
    let rows = match body {
        Message::Event { zxid, event_type, .. } => {
            vec![Row::new("event type", Text::verbatim(event_type.name())), Row::new("as of zxid", *zxid)]
        }
        _ => Vec::new(),
    };
    MessageView { label, shape, fill, epoch: None, rows }
}
