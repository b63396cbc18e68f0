//! Views, scenarios and the consistency guarantee. The public modules are generic over [`crate::leased::LeasedLocks`].

mod nodes;
pub mod ownership;
pub mod common;
pub mod messages;

use checker_types::ModelKind;
use checker_types::Value;
use describe::{
    Assumptions, CheckerOp, ConsistencyModel, Deadline, Describe, Epoch, FailpointPreset, Guarantee, LegendLine,
    MessageView, Metric, NodeAction, NodeView, Requirement, TrackValue, WaitsFor, deadlines, scenario,
};
use sim::{NodeId, World};
use text::Text;

use super::node::Node;
use super::{LockQueue, Message, Operation, Response};

/// A lease can expire without its holder knowing, so clients can rely only on the order of fencing tokens.
pub fn guarantee() -> Guarantee {
    Guarantee {
        model: ModelKind::FencedLock,
        consistency: ConsistencyModel::Linearizable,
        assumptions: Assumptions::default(),
    }
}

/// Converts an operation for the fenced-lock checker, which ignores unlocks.
pub fn checker_op(operation: &Operation, response: Option<&Response>) -> Option<CheckerOp> {
    let (function, resource) = match operation {
        Operation::Lock(resource) => ("acquire", resource),
        Operation::Write(resource, _) => ("write", resource),
        Operation::Unlock(_) => return None,
    };
    let value = match response {
        Some(Response::Granted(token) | Response::Written(token)) => {
            Value::list([Value::text(resource), Value::Int(token.cast_signed())])
        }
        _ => Value::Nil,
    };
    Some(CheckerOp { function, value })
}

impl Describe for LockQueue {
    const TTL_OPTION: &'static str = "lease";
    const ROLES: &'static [&'static str] = &["broker", "server", "holder", "believer", "waiter", "client", "resource"];
    const CHINESE: &'static [&'static str] = &[include_str!("chinese.txt")];
    const LEGACY_SPELLINGS: &'static [&'static str] = &[include_str!("released.txt")];
    const COMMANDS: &'static [&'static [(&'static str, &'static str)]] = &[crate::input::COMMANDS];
    const SCENARIOS: &'static [(&'static str, &'static str)] = &[
        ("four_steps", scenario!("scenarios/four_steps.txt")),
        ("contention", scenario!("scenarios/contention.txt")),
        ("waiter_times_out", scenario!("scenarios/waiter_times_out.txt")),
        ("holder_crashes", scenario!("scenarios/holder_crashes.txt")),
        ("paused_holder", scenario!("scenarios/paused_holder.txt")),
        ("paused_holder_no_fencing", scenario!("scenarios/paused_holder_no_fencing.txt")),
        ("lease_ignored", scenario!("scenarios/lease_ignored.txt")),
        ("lease_ignored_no_fencing", scenario!("scenarios/lease_ignored_no_fencing.txt")),
        ("two_believe", scenario!("scenarios/two_believe.txt")),
        ("late_release", scenario!("scenarios/late_release.txt")),
        ("late_release_unchecked", scenario!("scenarios/late_release_unchecked.txt")),
        ("lost_grant", scenario!("scenarios/lost_grant.txt")),
        ("dead_head_blocks_all", scenario!("scenarios/dead_head_blocks_all.txt")),
        ("duplicated_request", scenario!("scenarios/duplicated_request.txt")),
        ("request_queued_twice", scenario!("scenarios/request_queued_twice.txt")),
        ("timed_out_is_granted", scenario!("scenarios/timed_out_is_granted.txt")),
        ("server_restarts", scenario!("scenarios/server_restarts.txt")),
        ("volatile_tokens", scenario!("scenarios/volatile_tokens.txt")),
        ("cut_from_the_server", scenario!("scenarios/cut_from_the_server.txt")),
        ("broker_crashes", scenario!("scenarios/broker_crashes.txt")),
        ("broker_redelivers", scenario!("scenarios/broker_redelivers.txt")),
        ("consumer_dies_in_silence", scenario!("scenarios/consumer_dies_in_silence.txt")),
        ("acknowledgement_times_out", scenario!("scenarios/acknowledgement_times_out.txt")),
        ("message_kills_its_consumer", scenario!("scenarios/message_kills_its_consumer.txt")),
        ("order_is_confirmed", scenario!("scenarios/order_is_confirmed.txt")),
        ("redelivery_is_the_lock", scenario!("scenarios/redelivery_is_the_lock.txt")),
        ("clock_stepped", scenario!("scenarios/clock_stepped.txt")),
        ("wall_clock_stepped", scenario!("scenarios/wall_clock_stepped.txt")),
        ("ten_drain", scenario!("scenarios/ten_drain.txt")),
        ("all_are_woken", scenario!("scenarios/all_are_woken.txt")),
        ("deadlock", scenario!("scenarios/deadlock.txt")),
        ("crashes_and_pauses", scenario!("scenarios/crashes_and_pauses.txt")),
    ];

    const GLOSSARY: &'static [(&'static str, &'static str)] = &[
        ("lease", "How long a lock stays held without renewal; it starts when the client acknowledges the offer"),
        (
            "fencing token",
            "A number that increases with every grant; the resource rejects writes with a lower token than it has seen",
        ),
        (
            "offer",
            "A grant that the client has not acknowledged yet; after the grant timeout it goes to the next waiter",
        ),
        ("local lease", "The lease as the client times it on its own clock; the server may already have expired it"),
        ("broker", "A durable message queue; it keeps each delivered message until the consumer acknowledges it"),
        ("redelivery", "Messages that are unacknowledged when the consumer's connection closes are delivered again"),
        (
            "heartbeat",
            "Any traffic from the consumer counts; after the heartbeat timeout the broker considers the connection dead",
        ),
        ("publisher confirm", "The broker's acknowledgement to a client that its message is on disk"),
        ("stale", "From a client that has lost the lock and may not know it yet"),
        ("deduplication", "The server remembers each request until its client confirms the final response"),
        ("deadlock", "Clients wait for each other's locks in a cycle"),
    ];

    fn response_text(response: &Response) -> Text {
        response.text()
    }

    fn node_view(world: &World<Self>, id: NodeId) -> NodeView {
        nodes::view(world, id)
    }

    fn message_view(_world: &World<Self>, _from: NodeId, body: &Message) -> MessageView {
        messages::message_view(body)
    }

    fn legend() -> Vec<LegendLine> {
        messages::legend()
    }

    /// The lock server counts as the leader while it is connected to the broker.
    fn leader(world: &World<Self>) -> Option<(NodeId, Option<Epoch>)> {
        let id = world.config().server();
        match world.node(id) {
            Some(Node::Server(server)) if server.is_consuming => Some((id, None)),
            _ => None,
        }
    }

    fn requirements(world: &World<Self>) -> Vec<Requirement> {
        let is_met = Self::leader(world).is_some();
        vec![Requirement::one_of("lock server", [world.config().server()], is_met)]
    }

    fn deadlines(world: &World<Self>) -> Vec<Deadline> {
        deadlines(world, common::timer_purpose)
    }

    fn waits(world: &World<Self>) -> Vec<WaitsFor> {
        common::waits(world)
    }

    fn tracks(world: &World<Self>) -> Vec<TrackValue> {
        ownership::tracks(world)
    }

    fn metrics(world: &World<Self>) -> Vec<Metric> {
        ownership::metrics(world)
    }

    fn guarantee(_world: &World<Self>) -> Option<Guarantee> {
        Some(guarantee())
    }

    fn checker_op(operation: &Operation, response: Option<&Response>) -> Option<CheckerOp> {
        checker_op(operation, response)
    }

    fn failpoints(world: &World<Self>, id: NodeId) -> &'static [FailpointPreset] {
        common::failpoints(world, id)
    }

    fn node_actions(world: &World<Self>, id: NodeId) -> Vec<NodeAction> {
        common::node_actions(world, id)
    }
}
