//! Views, scenarios and the consistency guarantee. The public modules are generic over [`crate::leased::LeasedLocks`].

mod availability;
pub mod board;
mod experiments;
pub mod messages;
mod nodes;
pub mod ownership;
pub mod shared_views;
pub mod story;

use checker_types::ModelKind;
use checker_types::Value;
use describe::board::Section;
use describe::diagram::Diagram;
use describe::experiments::Experiment;
use describe::story::{Aftermath, Step};
use describe::{
    Assumptions, CheckerOp, ClusterView, ConsistencyModel, Controls, Epoch, FailpointPreset, FuzzHints, Guarantee,
    HistoryChecking, LegendLine, LockView, MessageView, Metric, ModelCheckHints, NodeAction, NodeView, Panels,
    TrackValue, Translation, scenarios,
};
use sim::{NodeId, NodeKind, World};
use text::Text;

use super::leased::LeasedLocks;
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

impl ClusterView for LockQueue {
    const ROLES: &'static [&'static str] = &["broker", "server", "holder", "believer", "waiter", "client", "resource"];

    fn node_view(world: &World<Self>, id: NodeId) -> NodeView {
        nodes::view(world, id)
    }

    fn message_view(_world: &World<Self>, _from: NodeId, body: &Message) -> MessageView {
        messages::message_view(body)
    }

    fn locks(world: &World<Self>) -> Vec<LockView> {
        Self::table(world).map_or_else(Vec::new, |table| ownership::all_locks(world, table))
    }

    fn diagram(world: &World<Self>) -> Option<Diagram> {
        Some(story::diagram(world))
    }

    fn steps(run: &Aftermath<'_, Self>) -> Vec<Step> {
        story::steps(run)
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
}

impl Panels for LockQueue {
    fn board(world: &World<Self>) -> Vec<Section> {
        let mut sections = board::sections(world);
        sections.push(board::broker_queue(world));
        sections
    }

    fn tracks(world: &World<Self>) -> Vec<TrackValue> {
        ownership::tracks(world)
    }

    fn metrics(world: &World<Self>) -> Vec<Metric> {
        ownership::metrics(world)
    }

    fn response_text(response: &Response) -> Text {
        response.text()
    }
}

impl Controls for LockQueue {
    const SCENARIOS: &'static [(&'static str, &'static str)] = scenarios![
        "opening",
        "paused_holder",
        "four_steps",
        "contention",
        "waiter_times_out",
        "ten_drain",
        "all_are_woken",
        "holder_crashes",
        "cut_from_the_server",
        "two_believe",
        "late_release",
        "lost_grant",
        "duplicated_request",
        "deadlock",
        "clock_stepped",
        "server_restarts",
        "broker_crashes",
        "broker_redelivers",
        "crashes_and_pauses",
        "consumer_dies_in_silence",
        "acknowledgement_times_out",
        "message_kills_its_consumer",
        "order_is_confirmed",
        "paused_holder_no_fencing",
        "resource_forgets_token",
        "lease_ignored",
        "lease_ignored_no_fencing",
        "late_release_unchecked",
        "dead_head_blocks_all",
        "request_queued_twice",
        "timed_out_is_granted",
        "redelivery_is_the_lock",
        "volatile_tokens",
        "wall_clock_stepped"
    ];
    const COMMANDS: &'static [&'static [(&'static str, &'static str)]] = &[crate::input::COMMANDS];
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
            "Any traffic from the consumer counts; after two to three heartbeat timeouts the broker considers the connection dead",
        ),
        ("publisher confirm", "The broker's acknowledgement to a client that its message is on disk"),
        ("stale", "From a client that has lost the lock and may not know it yet"),
        ("deduplication", "The server remembers each request until its client confirms the final response"),
        ("deadlock", "Clients wait for each other's locks in a cycle"),
    ];
    const EXPERIMENTS: &'static [Experiment<Self>] =
        &[Experiment::PAUSE_HOLDER, Experiment::CUT_OFF_WAITER, experiments::CRASH_SERVER];
    const MAIN_OPTIONS: &'static [&'static str] = &["clients", "resources", "lease", "wait", "renewal"];
    const LEGACY_SPELLINGS: &'static [&'static str] = &[include_str!("../released.txt")];

    fn preferred_actions(_world: &World<Self>, _id: NodeId) -> &'static [&'static str] {
        &["Unlock", "Lock"]
    }

    fn has_disk(world: &World<Self>, id: NodeId) -> bool {
        world.roster().get(id).kind != NodeKind::Client
    }

    fn node_actions(world: &World<Self>, id: NodeId) -> Vec<NodeAction> {
        shared_views::node_actions(world, id)
    }

    fn failpoints(world: &World<Self>, id: NodeId) -> &'static [FailpointPreset] {
        shared_views::failpoints(world, id)
    }
}

impl Translation for LockQueue {
    const CHINESE: &'static [&'static str] = &[include_str!("../chinese.txt")];
}

impl FuzzHints for LockQueue {}

impl ModelCheckHints for LockQueue {}

impl HistoryChecking for LockQueue {
    const CHECKER_MODEL: Option<ModelKind> = Some(ModelKind::FencedLock);

    fn guarantee(_world: &World<Self>) -> Option<Guarantee> {
        Some(guarantee())
    }

    fn checker_op(operation: &Operation, response: Option<&Response>) -> Option<CheckerOp> {
        checker_op(operation, response)
    }
}
