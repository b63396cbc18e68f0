//! The system's views, scenarios and glossary, for the page and the command line.

mod catalog;
mod history;
mod locks;
mod nodes;

use describe::{
    AckedWrites, CheckerOp, Deadline, Describe, Epoch, FailpointPreset, Fill, LegendLine, MembershipMatrix,
    MessageView, NodeAction, NodeGroup, NodeView, Requirement, Row, Shape, StoreMode, Table, TimeSeries, TimerPurpose,
    WaitsFor, deadlines, scenario,
};
use raft::describe::{cluster, has_enough_bandwidth, messages as raft_tags, term};
use raft::embedding::{leader, replica_digests};
use sim::concat;
use sim::{NodeId, Settings, World};
use text::{Text, text};

use super::client::Client;
use super::message::Frame;
use super::rpc::Method;
use super::store::ReplyBody;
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
    ("no_cluster_leader", scenario!("scenarios/no_cluster_leader.txt")),
    ("leader_leaves", scenario!("scenarios/leader_leaves.txt")),
    ("no_pre_vote", scenario!("scenarios/no_pre_vote.txt")),
    ("all_left", scenario!("scenarios/all_left.txt")),
    ("all_crashed", scenario!("scenarios/all_crashed.txt")),
    ("rolling_reboot", scenario!("scenarios/rolling_reboot.txt")),
    ("rolling_reboot_patient", scenario!("scenarios/rolling_reboot_patient.txt")),
    ("replaced_servers", scenario!("scenarios/replaced_servers.txt")),
    ("remove_peer", scenario!("scenarios/remove_peer.txt")),
    ("min_quorum", scenario!("scenarios/min_quorum.txt")),
    ("peers_json", scenario!("scenarios/peers_json.txt")),
    ("two_datacenters", scenario!("scenarios/two_datacenters.txt")),
    ("remote_server_fails", scenario!("scenarios/remote_server_fails.txt")),
    ("released_late", scenario!("scenarios/released_late.txt")),
    ("accused_holder", scenario!("scenarios/accused_holder.txt")),
    ("process_dies", scenario!("scenarios/process_dies.txt")),
    ("process_is_checked", scenario!("scenarios/process_is_checked.txt")),
    ("two_holders", scenario!("scenarios/two_holders.txt")),
    ("lock_watchdog", scenario!("scenarios/lock_watchdog.txt")),
    ("lock_lost_in_failover", scenario!("scenarios/lock_lost_in_failover.txt")),
    ("monitor_retries", scenario!("scenarios/monitor_retries.txt")),
    ("no_lock_delay", scenario!("scenarios/no_lock_delay.txt")),
    ("session_without_checks", scenario!("scenarios/session_without_checks.txt")),
    ("lock_index_anew", scenario!("scenarios/lock_index_anew.txt")),
    ("new_holder_refused", scenario!("scenarios/new_holder_refused.txt")),
    ("renews_at_one_server", scenario!("scenarios/renews_at_one_server.txt")),
    ("renewal_not_forwarded", scenario!("scenarios/renewal_not_forwarded.txt")),
    ("watch_skips_changes", scenario!("scenarios/watch_skips_changes.txt")),
    ("stale_read_after_restart", scenario!("scenarios/stale_read_after_restart.txt")),
    ("instance_dies", scenario!("scenarios/instance_dies.txt")),
    ("known_for_ever", scenario!("scenarios/known_for_ever.txt")),
    ("two_lists", scenario!("scenarios/two_lists.txt")),
    ("retry_storm", scenario!("scenarios/retry_storm.txt")),
    ("cold_instance", scenario!("scenarios/cold_instance.txt")),
    ("rolling_restart_loses", scenario!("scenarios/rolling_restart_loses.txt")),
];

const OWN_GLOSSARY: [(&str, &str); 18] = [
    ("agent", "The Consul process on each node; it owns the node's service registrations and health checks"),
    ("catalog", "The servers' replicated record of all nodes, services and their health"),
    ("gossip", "The SWIM protocol by which agents track membership and detect failures, without a coordinator"),
    (
        "serfHealth",
        "A node's built-in health check; the leader sets it to critical when gossip reports the node as failed",
    ),
    ("anti-entropy", "A periodic sync in which an agent corrects the catalog to match its local services"),
    ("index", "The store's change counter; a response carries the index of the last change to its result"),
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

const GLOSSARY: [(&str, &str); OWN_GLOSSARY.len() + services::describe::GLOSSARY.len()] =
    concat(&OWN_GLOSSARY, &services::describe::GLOSSARY);

impl Describe for Consul {
    const FUZZ_FORGET: bool = true;
    const TTL_OPTION: &'static str = "session_ttl";
    const ELECTION_RULE: &'static str = "the first candidate wins if its log is at least as up to date as a majority's";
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
    const LEGACY_SPELLINGS: &'static [&'static str] = &[
        include_str!("released.txt"),
        raft::Raft::LEGACY_SPELLINGS[0],
        swim::Swim::LEGACY_SPELLINGS[0],
        services::describe::LEGACY_SPELLINGS,
    ];
    const COMMANDS: &'static [&'static [(&'static str, &'static str)]] = &[crate::input::COMMANDS, services::COMMANDS];
    const START_FLAGS: &'static [(&'static str, &'static str)] = crate::input::START_FLAGS;
    const SCENARIOS: &'static [(&'static str, &'static str)] = SCENARIOS;

    const GLOSSARY: &'static [(&'static str, &'static str)] = &GLOSSARY;

    const STORES: &'static [StoreMode] = history::STORES;

    fn response_text(reply: &Outcome) -> Text {
        reply.text()
    }

    fn replica_hashes(world: &World<Self>) -> Vec<u64> {
        replica_digests(world)
    }

    fn checker_op(operation: &Operation, reply: Option<&Outcome>) -> Option<CheckerOp> {
        history::checker_op(operation, reply)
    }

    fn node_view(world: &World<Self>, id: NodeId) -> NodeView {
        nodes::node_view(world, id)
    }

    fn message_view(world: &World<Self>, _from: NodeId, body: &Message) -> MessageView {
        message_view(world, body)
    }

    fn legend() -> Vec<LegendLine> {
        let line = |shape, fill, label: &'static str| LegendLine { shape, fill, label: label.into() };
        let mut lines = raft_tags::legend();
        lines.push(line(Shape::Decision, Fill::Reply { positive: true }, "write, response"));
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
            Timer::Request(_) => Some(TimerPurpose::new("the request times out", "request_timeout")),
            Timer::Lock(_) => Some(TimerPurpose::fixed("the lock is retried")),
            Timer::Retry(_) => Some(TimerPurpose::fixed("the request is retried")),
            Timer::KeepAlive(_) => Some(TimerPurpose::fixed("the connection is checked")),
            Timer::Watch(_) => Some(TimerPurpose::fixed("the watch is retried")),
            Timer::SessionExpiry(_) => Some(TimerPurpose::new("the session expires", "session_ttl")),
            Timer::AntiEntropy => Some(TimerPurpose::new("the next anti-entropy sync starts", "sync_interval")),
            _ => None,
        })
    }

    fn waits(world: &World<Self>) -> Vec<WaitsFor> {
        let request = |(id, client): (NodeId, &Client)| {
            let (rpc, server) = client.pending_request()?;
            let request = Text::verbatim(rpc.method.to_string());
            Some(WaitsFor::new(id, text!("a response to `{request}`"), [server]))
        };
        let mut waits: Vec<WaitsFor> = clients(world).filter_map(request).collect();
        for (id, client) in clients(world) {
            for lock in client.locks.iter().filter(|lock| !lock.is_held()) {
                let holder = clients(world)
                    .find(|(_, other)| other.locks.iter().any(|held| held.key == lock.key && held.is_held()));
                waits.push(WaitsFor::new(
                    id,
                    text!("lock \"{name}\"", name = Text::verbatim(&lock.key)),
                    holder.map(|(id, _)| id),
                ));
            }
        }
        waits.extend(cluster::server_waits(world));
        for id in world.config().raft.server_ids() {
            let is_holding = matches!(world.node(id), Some(Node::Server(server)) if server.is_holding_requests());
            if is_holding && waits.iter().all(|wait| wait.waiter.node != Some(id)) {
                let others = world.config().servers(world.config().datacenter(id)).filter(|other| *other != id);
                waits.push(WaitsFor::new(id, text!("a leader"), others).requiring(1));
            }
        }
        waits
    }

    fn is_fuzzable(settings: &Settings) -> bool {
        has_enough_bandwidth(settings)
    }

    fn membership(world: &World<Self>) -> MembershipMatrix {
        swim::describe::nodes::membership(world, world.config().lan.agents, Node::lan)
    }

    fn time_series(world: &World<Self>) -> Vec<TimeSeries> {
        services::describe::time_series(world)
    }

    fn tables(world: &World<Self>) -> Vec<Table> {
        let mut tables = catalog::tables(world);
        tables.extend(services::describe::tables(world));
        tables
    }

    fn node_actions(world: &World<Self>, id: NodeId) -> Vec<NodeAction> {
        let service_actions = services::describe::node_actions(world, id);
        if !service_actions.is_empty() {
            return service_actions;
        }
        let commands: &[(&str, &str)] = match world.node(id) {
            Some(Node::Client(_)) => &[
                ("Put", "put x 1"),
                ("Get", "get x"),
                ("Lock", "lock printer"),
                ("Write", "write printer page"),
                ("Unlock", "unlock printer"),
                ("Register", "register web"),
                ("Fail health check", "check web critical"),
                ("Deregister", "deregister web"),
                ("List healthy instances", "lookup web"),
                ("Watch", "watch health web"),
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
                &[FailpointPreset { label: "Pause before writing", command: "pause", before: "Write" }]
            }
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

fn message_view(world: &World<Consul>, body: &Message) -> MessageView {
    let yes = Fill::Reply { positive: true };
    let no = Fill::Reply { positive: false };
    let mut rows = Vec::new();
    let (label, shape, fill) = match body {
        Message::Raft(body) => return raft_tags::message_view(body),
        Message::Gossip(body) | Message::WanGossip(body) => return swim::describe::messages::message_view(world, body),
        Message::Service(body) => return services::describe::message_view(body),
        Message::Rpc { frame, .. } => match frame {
            Frame::Request { rpc, .. } => {
                rows.extend((rpc.index > 0).then(|| Row::new("blocks until index exceeds", rpc.index)));
                let label = match rpc.method {
                    Method::RenewSession(session) => format!("Renew {session}"),
                    _ => rpc.method.to_string(),
                };
                (label, Shape::Proposal, Fill::Request)
            }
            Frame::Response { response, .. } => {
                rows.push(Row::new("index", response.answer.index));
                let is_negative =
                    matches!(response.answer.body, ReplyBody::Unchanged | ReplyBody::Renewed { exists: false });
                (response.answer.to_string(), Shape::Decision, if is_negative { no } else { yes })
            }
            Frame::Error { error, .. } => {
                rows.push(Row::new("error", error.as_str()));
                ("RpcError".to_owned(), Shape::Decision, no)
            }
            Frame::Ping => ("KeepAlive".to_owned(), Shape::Routine, Fill::Request),
            Frame::Pong => ("KeepAliveResp".to_owned(), Shape::Routine, yes),
        },
        Message::Write { token, .. } => (format!("Write #{token}"), Shape::Proposal, Fill::Request),
        Message::Written { is_accepted: true, .. } => ("Written".to_owned(), Shape::Decision, yes),
        Message::Written { .. } => ("Rejected".to_owned(), Shape::Decision, no),
    };
    let shape = if body.is_routine() { Shape::Routine } else { shape };
    MessageView { label, shape, fill, epoch: None, rows }
}
