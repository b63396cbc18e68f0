//! Views, scenarios and the consistency guarantee, composed from those of `lock_queue` and `zab`.

mod availability;
mod nodes;

use describe::board::Section;
use describe::diagram::Diagram;
use describe::experiments::Experiment;
use describe::resizing::Resizing;
use describe::story::{self, Aftermath, Step, subject_or_cluster};
use describe::{
    CheckerOp, ClusterView, Controls, Epoch, FailpointPreset, Fill, FuzzHints, Guarantee, HistoryChecking, LegendLine,
    LockView, MessageView, Metric, ModelCheckHints, ModelKind, NodeAction, NodeGroup, NodeView, Panels, Shape,
    TrackValue, Translation, scenarios,
};
use lock_queue::describe::{self as locks, messages as lock_messages, ownership, shared_views};
use lock_queue::leased::LeasedLocks;
use sim::{NodeId, NodeKind, World};
use text::Text;
use zab::describe::state::newest_on_disk;
use zab::describe::{cluster, epoch, messages as zab_messages};

use super::properties::leader;
use super::{LockService, Message, Node, Operation, Response};

impl ClusterView for LockService {
    const ROLES: &'static [&'static str] =
        &["leader", "follower", "looking", "old", "server", "holder", "believer", "waiter", "client", "resource"];
    const ELECTION_RULE: &'static str = zab::describe::ELECTION_RULE;

    fn node_view(world: &World<Self>, id: NodeId) -> NodeView {
        nodes::view(world, id)
    }

    fn message_view(world: &World<Self>, _from: NodeId, body: &Message) -> MessageView {
        match body {
            Message::Zab(body) => zab_messages::message_view(body, world.config().zab.first_server),
            Message::Lock(body) => lock_messages::message_view(body),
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

    fn locks(world: &World<Self>) -> Vec<LockView> {
        match Self::table(world) {
            Some(table) => ownership::all_locks(world, table),
            None => newest_on_disk(world).map_or_else(Vec::new, |(table, _)| ownership::all_locks(world, &table)),
        }
    }

    fn diagram(world: &World<Self>) -> Option<Diagram> {
        Some(zab::describe::story::diagram(world, || story::locks::diagram(world)))
    }

    fn steps(run: &Aftermath<'_, Self>) -> Vec<Step> {
        subject_or_cluster(
            story::locks::steps(run, &lock_queue::describe::story::wording()),
            story::locks::with_kept_lock(run, zab::describe::story::steps(run)),
        )
    }

    fn legend() -> Vec<LegendLine> {
        zab_messages::product_legend()
    }

    fn leader(world: &World<Self>) -> Option<(NodeId, Option<Epoch>)> {
        let follows = |id, leader| world.node(id).and_then(Node::zab).is_some_and(|zab| zab.follows(leader));
        let (id, number) = leader(world)?;
        cluster::has_reachable_quorum(world, id, follows).then(|| (id, Some(epoch(number))))
    }

    fn node_groups(world: &World<Self>) -> Vec<NodeGroup> {
        cluster::node_groups(world, &|client| home_server(world, client))
    }
}

impl Panels for LockService {
    fn board(world: &World<Self>) -> Vec<Section> {
        let mut sections = locks::board::sections(world);
        sections.push(zab::describe::log_section(world, |id| world.node(id)?.zab()));
        sections
    }

    fn tracks(world: &World<Self>) -> Vec<TrackValue> {
        ownership::tracks(world)
    }

    fn metrics(world: &World<Self>) -> Vec<Metric> {
        ownership::metrics(world)
    }

    fn response_text(response: &Response) -> Text {
        match response {
            Response::Lock(response) => response.text(),
            Response::Zab(outcomes) => Text::verbatim(outcomes.to_string()),
        }
    }
}

impl Controls for LockService {
    const SCENARIOS: &'static [(&'static str, &'static str)] = scenarios![
        "opening",
        "leader_crashes",
        "no_quorum_no_lock",
        "grant_survives_its_leader",
        "leader_cut_off",
        "holder_dies_with_the_leader",
        "paused_across_failover",
        "two_believe",
        "waiter_times_out",
        "established_too_late",
        "all_servers_restart",
        "table_by_snapshot",
        "granted_in_a_minority",
        "paused_across_failover_no_fencing",
        "resource_forgets_token",
        "lease_ignored",
        "lease_ignored_no_fencing"
    ];
    const COMMANDS: &'static [&'static [(&'static str, &'static str)]] = lock_queue::LockQueue::COMMANDS;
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
    const EXPERIMENTS: &'static [Experiment<Self>] =
        &[Experiment::PAUSE_HOLDER, Experiment::CUT_OFF_WAITER, Experiment::CRASH_LEADER];
    const RESIZING: Resizing<Self> = Resizing::Restart { option: "servers" };
    const MAIN_OPTIONS: &'static [&'static str] = &["servers", "clients", "lease", "wait", "tick_time"];
    const LEGACY_SPELLINGS: &'static [&'static str] =
        &[include_str!("../released.txt"), lock_queue::LockQueue::LEGACY_SPELLINGS[0], zab::Zab::LEGACY_SPELLINGS[0]];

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

impl Translation for LockService {
    const CHINESE: &'static [&'static str] =
        &[include_str!("../chinese.txt"), lock_queue::LockQueue::CHINESE[0], zab::Zab::CHINESE[0]];
}

impl FuzzHints for LockService {
    fn survives_disk_loss(world: &World<Self>, server: NodeId) -> bool {
        zab::embedding::survives_disk_loss(world, server)
    }

    fn cause_of_endless_traffic(world: &World<Self>) -> Option<&'static sim::KnownProblem> {
        zab::known_problems::cause_of_endless_traffic(world)
    }
}

impl ModelCheckHints for LockService {}

impl HistoryChecking for LockService {
    const CHECKER_MODEL: Option<ModelKind> = Some(ModelKind::FencedLock);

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
}

/// Returns the server whose side of a partition the client is drawn on.
fn home_server(world: &World<LockService>, client: NodeId) -> Option<NodeId> {
    match world.node(client) {
        Some(Node::Client(state)) => cluster::reachable_server(world, client, state.inner.endpoint),
        _ => None,
    }
}
