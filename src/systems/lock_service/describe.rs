//! Views, scenarios and the consistency guarantee, composed from those of `lock_queue` and `zab`.

mod nodes;

use describe::{
    CheckerOp, Deadline, Describe, Epoch, FailpointPreset, Fill, Guarantee, LegendLine, MessageView, Metric,
    NodeAction, NodeGroup, NodeView, Requirement, Shape, TrackValue, WaitsFor, deadlines, scenario,
};
use lock_queue::describe::{self as locks, common, messages as lock_tags, ownership};
use sim::{NodeId, World};
use text::Text;
use zab::describe::{cluster, epoch, messages as zab_tags, requirements};

use super::properties::leader;
use super::{LockService, Message, Node, Operation, Response, Timer};

impl Describe for LockService {
    const TTL_OPTION: &'static str = "lease";
    const ELECTION_RULE: &'static str = "the highest epoch wins, then the highest zxid, then the highest server id";
    const ROLES: &'static [&'static str] =
        &["leader", "follower", "looking", "old", "server", "holder", "believer", "waiter", "client", "resource"];
    const CHINESE: &'static [&'static str] =
        &[include_str!("chinese.txt"), lock_queue::LockQueue::CHINESE[0], zab::Zab::CHINESE[0]];
    const LEGACY_SPELLINGS: &'static [&'static str] =
        &[include_str!("released.txt"), lock_queue::LockQueue::LEGACY_SPELLINGS[0], zab::Zab::LEGACY_SPELLINGS[0]];
    const COMMANDS: &'static [&'static [(&'static str, &'static str)]] = lock_queue::LockQueue::COMMANDS;
    const SCENARIOS: &'static [(&'static str, &'static str)] = &[
        ("leader_crashes", scenario!("scenarios/leader_crashes.txt")),
        ("grant_survives_its_leader", scenario!("scenarios/grant_survives_its_leader.txt")),
        ("leader_cut_off", scenario!("scenarios/leader_cut_off.txt")),
        ("granted_in_a_minority", scenario!("scenarios/granted_in_a_minority.txt")),
        ("paused_across_failover", scenario!("scenarios/paused_across_failover.txt")),
        ("paused_across_failover_no_fencing", scenario!("scenarios/paused_across_failover_no_fencing.txt")),
        ("lease_ignored", scenario!("scenarios/lease_ignored.txt")),
        ("lease_ignored_no_fencing", scenario!("scenarios/lease_ignored_no_fencing.txt")),
        ("two_believe", scenario!("scenarios/two_believe.txt")),
        ("waiter_times_out", scenario!("scenarios/waiter_times_out.txt")),
        ("holder_dies_with_the_leader", scenario!("scenarios/holder_dies_with_the_leader.txt")),
        ("no_quorum_no_lock", scenario!("scenarios/no_quorum_no_lock.txt")),
        ("all_servers_restart", scenario!("scenarios/all_servers_restart.txt")),
        ("established_too_late", scenario!("scenarios/established_too_late.txt")),
        ("table_by_snapshot", scenario!("scenarios/table_by_snapshot.txt")),
    ];

    const GLOSSARY: &'static [(&'static str, &'static str)] = &[
        (
            "lease",
            "How long a lock stays held without renewal; only the leader times it, and a new leader restarts it in full",
        ),
        (
            "fencing token",
            "A number that increases with every grant; the resource rejects writes with a lower token than it has seen",
        ),
        (
            "offer",
            "A grant that the client has not acknowledged yet; after the grant timeout it goes to the next waiter",
        ),
        ("local lease", "The lease as the client times it on its own clock; the leader may already have expired it"),
        ("established", "A quorum has synchronized with the leader, so it can serve requests"),
        ("quorum", "More than half of the servers"),
        ("zxid", "An operation's id: the epoch in which it was proposed and a counter, such as 4:3"),
        ("deduplication", "The lock table remembers each request until its client confirms the final response"),
    ];

    fn response_text(response: &Response) -> Text {
        match response {
            Response::Lock(response) => response.text(),
            Response::Zab(outcomes) => Text::verbatim(outcomes.to_string()),
        }
    }

    fn node_view(world: &World<Self>, id: NodeId) -> NodeView {
        nodes::view(world, id)
    }

    fn message_view(world: &World<Self>, _from: NodeId, body: &Message) -> MessageView {
        match body {
            Message::Zab(body) => zab_tags::message_view(body, world.config().zab.first_server),
            Message::Lock(body) => lock_tags::message_view(body),
            Message::Redirect { leader } => {
                let target = leader.map_or("?", |leader| world.roster().name(leader));
                MessageView {
                    label: format!("REDIRECT {target}"),
                    shape: Shape::Decision,
                    fill: Fill::Reply { positive: false },
                    epoch: None,
                    rows: Vec::new(),
                }
            }
        }
    }

    fn legend() -> Vec<LegendLine> {
        let line = |shape, fill, label: &'static str| LegendLine { shape, fill, label: label.into() };
        let (yes, no) = (Fill::Reply { positive: true }, Fill::Reply { positive: false });
        vec![
            line(Shape::Election, Fill::Request, "vote, new epoch"),
            line(Shape::Election, yes, "reply: leader known"),
            line(Shape::Proposal, Fill::Request, "request or proposal"),
            line(Shape::Proposal, yes, "ACK (on disk)"),
            line(Shape::Decision, Fill::Committed, "commit, grant"),
            line(Shape::Decision, yes, "response"),
            line(Shape::Decision, no, "error response"),
            line(Shape::Bulk, Fill::Request, "lock table snapshot"),
            line(Shape::Routine, Fill::Request, "pings and renewals"),
        ]
    }

    fn leader(world: &World<Self>) -> Option<(NodeId, Option<Epoch>)> {
        let follows = |id, leader| world.node(id).and_then(Node::zab).is_some_and(|zab| zab.follows(leader));
        let (id, number) = leader(world)?;
        cluster::has_reachable_quorum(world, id, follows).then(|| (id, Some(epoch(number))))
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
            Timer::Lock(timer) => common::timer_purpose(timer),
        })
    }

    fn waits(world: &World<Self>) -> Vec<WaitsFor> {
        let servers = world.roster().ids().filter_map(|id| world.node(id)?.zab());
        let mut waits = common::waits(world);
        waits.extend(cluster::server_waits(world, &|client| home_server(world, client), servers));
        waits
    }

    fn tracks(world: &World<Self>) -> Vec<TrackValue> {
        ownership::tracks(world)
    }

    fn metrics(world: &World<Self>) -> Vec<Metric> {
        ownership::metrics(world)
    }

    fn guarantee(_world: &World<Self>) -> Option<Guarantee> {
        Some(locks::guarantee())
    }

    fn checker_op(operation: &Operation, response: Option<&Response>) -> Option<CheckerOp> {
        let Operation::Lock(operation) = operation else { return None };
        let response = match response {
            Some(Response::Lock(response)) => Some(response),
            _ => None,
        };
        locks::checker_op(operation, response)
    }

    fn failpoints(world: &World<Self>, id: NodeId) -> &'static [FailpointPreset] {
        common::failpoints(world, id)
    }

    fn node_actions(world: &World<Self>, id: NodeId) -> Vec<NodeAction> {
        common::node_actions(world, id)
    }
}

/// Returns the server whose side of a partition the client is drawn on.
fn home_server(world: &World<LockService>, client: NodeId) -> Option<NodeId> {
    match world.node(client) {
        Some(Node::Client(state)) => cluster::reachable_server(world, client, state.inner.endpoint),
        _ => None,
    }
}
