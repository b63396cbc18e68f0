//! The system's views, scenarios and glossary, for the page and the command line.

mod history;
mod nodes;
mod store;

use describe::{
    AckedWrites, CheckerOp, Deadline, Describe, Epoch, FailpointPreset, Fill, LegendLine, MessageView, NodeAction,
    NodeGroup, NodeView, Requirement, Row, Shape, StoreMode, Table, TimeSeries, TimerPurpose, WaitsFor, deadlines,
    scenario,
};
use raft::describe::{cluster, has_enough_bandwidth, messages as raft_tags, term};
use raft::embedding::{leader, replica_digests};
use sim::concat;
use sim::{NodeId, Settings, World};
use text::{Text, text};

use super::client::Client;
use super::client::lock::Phase;
use super::{Etcd, Message, Node, Operation, Outcome, Timer, input};

const SCENARIOS: &[(&str, &str)] = &[
    ("opening", scenario!("scenarios/opening.txt")),
    ("lock_in_line", scenario!("scenarios/lock_in_line.txt")),
    ("registry", scenario!("scenarios/registry.txt")),
    ("client_hangs", scenario!("scenarios/client_hangs.txt")),
    ("client_turns", scenario!("scenarios/client_turns.txt")),
    ("leader_crash", scenario!("scenarios/leader_crash.txt")),
    ("graceful_shutdown", scenario!("scenarios/graceful_shutdown.txt")),
    ("slow_disk", scenario!("scenarios/slow_disk.txt")),
    ("slow_disk_patient", scenario!("scenarios/slow_disk_patient.txt")),
    ("deposed_by_a_guest", scenario!("scenarios/deposed_by_a_guest.txt")),
    ("guest_asks_first", scenario!("scenarios/guest_asks_first.txt")),
    ("one_link_cut", scenario!("scenarios/one_link_cut.txt")),
    ("lease_lives_on", scenario!("scenarios/lease_lives_on.txt")),
    ("paused_holder", scenario!("scenarios/paused_holder.txt")),
    ("paused_holder_no_fencing", scenario!("scenarios/paused_holder_no_fencing.txt")),
    ("watch_compacted", scenario!("scenarios/watch_compacted.txt")),
    ("watch_in_silence", scenario!("scenarios/watch_in_silence.txt")),
    ("watch_requires_leader", scenario!("scenarios/watch_requires_leader.txt")),
    ("added_too_early", scenario!("scenarios/added_too_early.txt")),
    ("added_as_learner", scenario!("scenarios/added_as_learner.txt")),
    ("unhealthy_cluster", scenario!("scenarios/unhealthy_cluster.txt")),
    ("force_new_cluster", scenario!("scenarios/force_new_cluster.txt")),
    ("two_members", scenario!("scenarios/two_members.txt")),
    ("old_read", scenario!("scenarios/old_read.txt")),
    ("wiped_member", scenario!("scenarios/wiped_member.txt")),
    ("two_clusters", scenario!("scenarios/two_clusters.txt")),
    ("no_space", scenario!("scenarios/no_space.txt")),
    ("restored_behind", scenario!("scenarios/restored_behind.txt")),
    ("restored_raised", scenario!("scenarios/restored_raised.txt")),
    ("two_bosses", scenario!("scenarios/two_bosses.txt")),
    ("members_differ", scenario!("scenarios/members_differ.txt")),
    ("long_pause", scenario!("scenarios/long_pause.txt")),
    ("lock_after_the_lease", scenario!("scenarios/lock_after_the_lease.txt")),
    ("tombstone_lost", scenario!("scenarios/tombstone_lost.txt")),
    ("keepalive_not_retried", scenario!("scenarios/keepalive_not_retried.txt")),
    ("stale_leader_expires", scenario!("scenarios/stale_leader_expires.txt")),
    ("watch_resumes_from_now", scenario!("scenarios/watch_resumes_from_now.txt")),
    ("instance_dies", scenario!("scenarios/instance_dies.txt")),
    ("one_instance", scenario!("scenarios/one_instance.txt")),
    ("bottleneck_moves", scenario!("scenarios/bottleneck_moves.txt")),
    ("retry_storm", scenario!("scenarios/retry_storm.txt")),
    ("retry_budget", scenario!("scenarios/retry_budget.txt")),
    ("cold_instance", scenario!("scenarios/cold_instance.txt")),
    ("slow_start", scenario!("scenarios/slow_start.txt")),
    ("modulo", scenario!("scenarios/modulo.txt")),
    ("consistent", scenario!("scenarios/consistent.txt")),
    ("hot_key", scenario!("scenarios/hot_key.txt")),
    ("rolling_restart", scenario!("scenarios/rolling_restart.txt")),
    ("rolling_restart_loses", scenario!("scenarios/rolling_restart_loses.txt")),
    ("scaled_by_load", scenario!("scenarios/scaled_by_load.txt")),
    ("scaled_in_haste", scenario!("scenarios/scaled_in_haste.txt")),
    ("known_for_ever", scenario!("scenarios/known_for_ever.txt")),
    ("two_lists", scenario!("scenarios/two_lists.txt")),
];

const OWN_GLOSSARY: [(&str, &str); 15] = [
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

impl Describe for Etcd {
    const TTL_OPTION: &'static str = "ttl";
    const ELECTION_RULE: &'static str =
        "the first candidate to request votes wins, if its log is at least as up to date as a majority's";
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
    ];
    const CHINESE: &'static [&'static str] =
        &[include_str!("chinese.txt"), raft::Raft::CHINESE[0], services::describe::CHINESE];
    const SCENARIOS: &'static [(&'static str, &'static str)] = SCENARIOS;

    const LEGACY_SPELLINGS: &'static [&'static str] =
        &[include_str!("released.txt"), raft::Raft::LEGACY_SPELLINGS[0], services::describe::LEGACY_SPELLINGS];
    const COMMANDS: &'static [&'static [(&'static str, &'static str)]] = &[input::COMMANDS, services::COMMANDS];

    const START_FLAGS: &'static [(&'static str, &'static str)] =
        &[("restart n1 --force-new-cluster", "Start a member as a one-member cluster that keeps its data")];

    const STORES: &'static [StoreMode] = history::STORES;

    fn replica_hashes(world: &World<Self>) -> Vec<u64> {
        replica_digests(world)
    }

    const GLOSSARY: &'static [(&'static str, &'static str)] = &concat::<
        _,
        { OWN_GLOSSARY.len() + services::describe::GLOSSARY.len() },
    >(&OWN_GLOSSARY, &services::describe::GLOSSARY);

    fn node_view(world: &World<Self>, id: NodeId) -> NodeView {
        nodes::node_view(world, id)
    }

    fn message_view(_world: &World<Self>, _from: NodeId, body: &Message) -> MessageView {
        message_view(body)
    }

    fn response_text(response: &Outcome) -> Text {
        response.text()
    }

    fn legend() -> Vec<LegendLine> {
        let line = |shape, fill, label: &'static str| LegendLine { shape, fill, label: label.into() };
        let mut lines = raft_tags::legend();
        lines.push(line(Shape::Decision, Fill::Reply { positive: true }, "event or response"));
        lines.push(line(Shape::Decision, Fill::Reply { positive: false }, "error or cancellation"));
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
            Timer::Retry(_) => Some(TimerPurpose::fixed("the client retries")),
            Timer::Shutdown => Some(TimerPurpose::fixed("the member stops waiting and continues its shutdown")),
            _ => None,
        })
    }

    fn waits(world: &World<Self>) -> Vec<WaitsFor> {
        let mut waits = Vec::new();
        for (id, client) in clients(world) {
            if let Some(rpc) = client.rpcs.first() {
                let target = text!("a response to `{call}`", call = Text::verbatim(&rpc.call));
                waits.push(match rpc.member() {
                    Some(member) => WaitsFor::new(id, target, [member]),
                    None => WaitsFor::new(id, target, client.balancer.members()).requiring(1),
                });
            }
            for lock in client.locks.iter().filter(|lock| lock.phase == Phase::Waiting) {
                let holder = clients(world).find(|(_, other)| {
                    other.locks.iter().any(|held| held.name == lock.name && held.phase == Phase::Held)
                });
                waits.push(WaitsFor::new(id, text!("lock \"{name}\"", name = lock.name), holder.map(|(id, _)| id)));
            }
        }
        waits.extend(cluster::server_waits(world));
        waits
    }

    /// The liveness properties do not hold with a NOSPACE alarm or with two separate clusters.
    fn is_fuzzable(settings: &Settings) -> bool {
        let is_one_cluster = settings.is("initial_cluster_state", "existing");
        is_one_cluster
            && settings.number("quota") > 100_000
            && settings.number("clients") > 0
            && has_enough_bandwidth(settings)
    }

    fn time_series(world: &World<Self>) -> Vec<TimeSeries> {
        services::describe::time_series(world)
    }

    fn tables(world: &World<Self>) -> Vec<Table> {
        services::describe::tables(world)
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
                ("Put", "put x 1"),
                ("Get", "get x"),
                ("Watch", "watch x"),
                ("Lock", "lock printer"),
                ("Write to resource", "write printer page"),
                ("Unlock", "unlock printer"),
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
                &[FailpointPreset { label: "Pause before next write", command: "pause", before: "Write" }]
            }
            _ => &[],
        }
    }
}

fn clients(world: &World<Etcd>) -> impl Iterator<Item = (NodeId, &Client)> {
    world.roster().ids().filter_map(|id| match world.node(id) {
        Some(Node::Client(client)) => Some((id, &**client)),
        _ => None,
    })
}

fn message_view(body: &Message) -> MessageView {
    let yes = Fill::Reply { positive: true };
    let no = Fill::Reply { positive: false };
    let (label, shape, fill) = match body {
        Message::Raft(body) => return raft_tags::message_view(body),
        Message::Service(body) => return services::describe::message_view(body),
        Message::Watch { keys, .. } => (format!("Watch {keys}"), Shape::Proposal, Fill::Request),
        Message::RequireLeader { xid, call } => {
            return raft_tags::message_view(&raft::Message::ClientRequest { xid: *xid, call: call.clone() });
        }
        Message::RstStream { .. } => ("RstStream".to_owned(), Shape::Proposal, Fill::Request),
        Message::Settings => ("Settings".to_owned(), Shape::Routine, yes),
        Message::Ping => ("Ping".to_owned(), Shape::Routine, Fill::Request),
        Message::PingAck => ("PingAck".to_owned(), Shape::Routine, yes),
        Message::GoAway => ("GoAway".to_owned(), Shape::Decision, no),
        Message::Created { revision, .. } => (format!("Created {revision}"), Shape::Decision, yes),
        Message::StreamError { .. } => ("StreamError".to_owned(), Shape::Decision, no),
        Message::Promote { .. } => ("Promote".to_owned(), Shape::Proposal, Fill::Request),
        Message::PeerResp { error, .. } => {
            ("PeerResp".to_owned(), Shape::Decision, if error.is_some() { no } else { yes })
        }
        Message::Unwatch { .. } => ("Unwatch".to_owned(), Shape::Proposal, Fill::Request),
        Message::Events { revision, .. } => (format!("Events {revision}"), Shape::Decision, yes),
        Message::Cancelled { .. } => ("Cancelled".to_owned(), Shape::Decision, no),
        Message::KeepAlive { lease, .. } => (format!("KeepAlive {lease}"), Shape::Routine, Fill::Request),
        Message::Renew { lease, .. } => (format!("Renew {lease}"), Shape::Routine, Fill::Request),
        Message::KeepAliveResp { lease, ttl: 0 } | Message::Renewed { lease, ttl: 0, .. } => {
            (format!("Expired {lease}"), Shape::Decision, no)
        }
        Message::KeepAliveResp { lease, .. } => (format!("KeepAliveResp {lease}"), Shape::Routine, yes),
        Message::Renewed { lease, .. } => (format!("Renewed {lease}"), Shape::Routine, yes),
        Message::Write { token, .. } => (format!("Write #{token}"), Shape::Proposal, Fill::Request),
        Message::Written { refused: None, .. } => ("Written".to_owned(), Shape::Decision, yes),
        Message::Written { refused: Some(highest), .. } => (format!("Rejected, #{highest}"), Shape::Decision, no),
    };
    let rows = match body {
        Message::Events { changes, .. } => {
            changes.iter().take(4).map(|change| Row::new(change.revision, store::change_text(change))).collect()
        }
        Message::StreamError { error, .. } | Message::PeerResp { error: Some(error), .. } => {
            vec![Row::new("error", Text::verbatim(error))]
        }
        _ => Vec::new(),
    };
    MessageView { label, shape, fill, epoch: None, rows }
}
