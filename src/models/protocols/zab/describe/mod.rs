//! Views of the protocol for the page and the command line.

pub mod acked_writes;
mod availability;
mod board;
pub mod cluster;
pub mod log;
pub mod messages;
pub mod nodes;
pub mod requirements;
pub mod resizing;
pub mod state;
pub mod story;

use checker_types::ModelKind;
use describe::board::Section;
use describe::diagram::Diagram;
use describe::experiments::Experiment;
use describe::resizing::Resizing;
use describe::story::{Aftermath, Step};
use describe::{
    AckedWrites, Assumptions, CheckerOp, ClusterView, ConsistencyModel, Controls, Epoch, EpochKind, FuzzHints,
    Guarantee, HistoryChecking, LegendLine, MessageView, ModelCheckHints, NodeAction, NodeGroup, NodeView, Panels,
    Translation, scenarios,
};
use describe::{Datum, key_value_operation};
use sim::{NodeId, Settings, World};
use text::Text;

pub use self::board::log_section;
use super::machine::Machine;
use super::properties::{established_leader, server, servers};
use super::server::{Node, Server};
use super::{Call, Message, Zab, input};

/// How a leader is chosen, for every system that embeds this protocol.
pub const ELECTION_RULE: &str = "the highest epoch wins, then the highest zxid, then the highest server id";

impl ClusterView for Zab {
    const ROLES: &'static [&'static str] = &["leader", "follower", "observer", "looking", "old", "client"];
    const ELECTION_RULE: &'static str = ELECTION_RULE;

    fn node_view(world: &World<Self>, id: NodeId) -> NodeView {
        nodes::node_view(world, id)
    }

    fn message_view(world: &World<Self>, _from: NodeId, body: &Message) -> MessageView {
        messages::message_view(body, world.config().first_server)
    }

    fn replica_data(world: &World<Self>) -> Vec<(NodeId, Vec<Datum>)> {
        state::replica_data(servers(world).filter_map(|id| server(world, id)))
    }

    fn diagram(world: &World<Self>) -> Option<Diagram> {
        Some(story::diagram(world, || None))
    }

    fn steps(run: &Aftermath<'_, Self>) -> Vec<Step> {
        story::steps(run)
    }

    fn legend() -> Vec<LegendLine> {
        messages::legend()
    }

    fn may_be_leader(world: &World<Self>, id: NodeId) -> bool {
        server(world, id).is_some_and(|server| server.known_leader() == Some(id))
    }

    fn leader(world: &World<Self>) -> Option<(NodeId, Option<Epoch>)> {
        let follows = |id, leader| server(world, id).is_some_and(|server| server.follows(leader));
        let (id, number) = established_leader(world)?;
        cluster::has_reachable_quorum(world, id, follows).then(|| (id, Some(epoch(number))))
    }

    fn node_groups(world: &World<Self>) -> Vec<NodeGroup> {
        cluster::node_groups(world, &|client| cluster::server_of_client(world, client))
    }
}

impl Panels for Zab {
    const NOTES_COVER_OPERATIONS: bool = false;

    fn board(world: &World<Self>) -> Vec<Section> {
        let shown = world.config().server_ids().take(board::MAX_LOGS);
        let replicas: Vec<_> = shown.filter_map(|id| Some((id, &server(world, id)?.machine))).collect();
        vec![log_section(world, |id| server(world, id)), describe::state_section(&replicas)]
    }

    fn acked_writes(world: &World<Self>) -> AckedWrites {
        acked_writes::acked_writes(world, &world.ghost().acknowledged)
    }

    fn response_text(response: &Self::Response) -> Text {
        response.text()
    }
}

impl Controls for Zab {
    const SCENARIOS: &'static [(&'static str, &'static str)] = scenarios![
        "opening",
        "leader_crash_under_load",
        "minority_partition",
        "stale_read_and_sync",
        "follower_crash_and_diff",
        "trunc_of_a_deposed_leader",
        "snap_for_one_away_too_long",
        "observer",
        "two_up_no_leader",
        "paused_leader",
        "slow_disk",
        "full_restart",
        "one_way_cut",
        "half_dead_switch",
        "flapping_link",
        "two_partitions_in_turn",
        "late_leader",
        "asked_in_order",
        "ack_of_one_that_left",
        "snapshot_cut_midway",
        "snapshot_ahead_of_the_leader",
        "snapshot_ahead_of_an_empty_leader",
        "lost_transaction_logs",
        "sixth_server_joins",
        "members_change",
        "leader_removed",
        "new_members_missing",
        "heavy_votes",
        "purge_at_every_commit",
        "purge_with_retained_snapshots",
        "zookeeper_2845",
        "zookeeper_3911",
        "zookeeper_4882",
        "epoch_before_log",
        "trunc_behind_snapshot",
        "vote_by_id",
        "propose_to_synced_only",
        "commit_without_quorum",
        "accepted_epoch_not_persisted",
        "new_members_alone",
        "election_blocked_by_reconfig",
        "notification_flood",
    ];
    const COMMANDS: &'static [&'static [(&'static str, &'static str)]] = &[input::COMMANDS, input::RECONFIG_COMMANDS];
    const GLOSSARY: &'static [(&'static str, &'static str)] = &[
        ("epoch", "A leader's term of office, shown as e4. Each new leader gets a higher epoch"),
        ("zxid", "Transaction id, shown as epoch:counter. 4:3 is the third transaction of epoch 4"),
        ("round", "The election round (logicalclock), which keeps votes of different elections apart"),
        ("looking", "The state of a server that has no leader and is in an election"),
        ("vote", "The candidate that a server supports, with the candidate's epoch and last zxid"),
        ("finalizeWait", "How long a server waits for a better vote once a quorum agrees"),
        (
            "quorum",
            "More than half of the voters. An even number of voters works, but tolerates no more \
             failures than one fewer",
        ),
        ("leader", "The server that orders all writes in an epoch"),
        ("established", "A quorum has the leader's history on disk, so the leader can serve clients"),
        ("stale leader", "A leader that does not know yet that a newer leader is established"),
        ("follower", "A voting server that replicates the leader's log"),
        ("observer", "A non-voting server: it adds read capacity without enlarging the quorum"),
        ("learner", "A follower or an observer"),
        (
            "discovery",
            "The phase in which the leader and a quorum agree on a new epoch and check that the leader's \
             history is the most recent",
        ),
        ("synchronization", "The phase in which the leader brings each learner up to date, by DIFF, TRUNC or SNAP"),
        (
            "broadcast",
            "Normal operation: the leader proposes writes and commits them in order once a quorum \
             has acknowledged them",
        ),
        ("acceptedEpoch", "The highest epoch that a server has accepted; it rejects leaders of lower epochs"),
        ("currentEpoch", "The epoch of the last leader that a server synchronized with"),
        ("DIFF", "Incremental sync: the leader sends the transactions that a learner is missing"),
        ("TRUNC", "The leader tells a learner to remove uncommitted transactions from the end of its log"),
        ("SNAP", "Full sync: the leader sends a snapshot of its state"),
        ("NEWLEADER", "Marks the end of the leader's history; a learner acknowledges it once that history is on disk"),
        ("UPTODATE", "Tells a learner that a quorum has acknowledged NEWLEADER, so it can serve clients"),
        ("committed", "Stored on the disks of a quorum, so it survives leader changes"),
        ("applied", "Executed on this server's state machine, and visible to its reads"),
        ("tick", "The base unit of timeouts (tickTime), 2 s by default"),
        ("initLimit", "Ticks that a learner has to connect to the leader and synchronize"),
        ("syncLimit", "Ticks without a response before a leader or learner drops the connection"),
        (
            "sync",
            "Makes the client's server catch up with the leader before the next read. It does not contact a quorum",
        ),
    ];
    const EXPERIMENTS: &'static [Experiment<Self>] =
        &[Experiment::CRASH_LEADER, Experiment::TRAP_LEADER, Experiment::CRASH_MAJORITY];
    const RESIZING: Resizing<Self> = resizing::by_reconfig();
    const CONNECT_INPUT: Option<&'static str> = Some("use");
    const MAIN_OPTIONS: &'static [&'static str] = &["voters", "observers", "clients", "tick_time", "sync_limit"];
    const LEGACY_SPELLINGS: &'static [&'static str] = &[include_str!("../released.txt")];

    fn node_actions(world: &World<Self>, id: NodeId) -> Vec<NodeAction> {
        match world.node(id) {
            Some(Node::Client(_)) => NodeAction::list(&[("Put", "put x 1"), ("Get", "get x"), ("Sync", "sync")]),
            _ => Vec::new(),
        }
    }
}

impl Translation for Zab {
    const CHINESE: &'static [&'static str] = &[include_str!("../chinese.txt")];
}

impl FuzzHints for Zab {
    fn survives_disk_loss(world: &World<Self>, server: NodeId) -> bool {
        crate::embedding::survives_disk_loss(world, server)
    }

    fn cause_of_endless_traffic(world: &World<Self>) -> Option<&'static sim::KnownProblem> {
        crate::known_problems::cause_of_endless_traffic(world)
    }

    /// Earlier releases have known bugs, so the fuzzer does not choose them.
    fn is_fuzzable(settings: &Settings) -> bool {
        settings.is("release", "3.9.3")
    }
}

impl ModelCheckHints for Zab {}

impl HistoryChecking for Zab {
    const CHECKER_MODEL: Option<ModelKind> = Some(ModelKind::KeyValue);

    /// Sequential consistency: reads are local and may be stale, but all operations fit one order that respects each
    /// client's own.
    fn guarantee(_world: &World<Self>) -> Option<Guarantee> {
        Some(Guarantee {
            model: ModelKind::KeyValue,
            consistency: ConsistencyModel::SequentiallyConsistent,
            assumptions: Assumptions::default(),
        })
    }

    fn checker_op(call: &Call, response: Option<&Self::Response>) -> Option<CheckerOp> {
        let Call::Op(op) = call else { return None };
        let (function, value) = key_value_operation(op, response);
        Some(CheckerOp { function, value })
    }
}

pub fn epoch(number: u32) -> Epoch {
    Epoch { kind: EpochKind::Epoch, number: u64::from(number) }
}

/// The last committed zxid. A looking server has none until it has synchronized again.
pub fn committed_label<M: Machine>(server: &Server<M>) -> Option<String> {
    server.is_serving().then(|| server.committed.to_string())
}

/// The highest epoch in which a leader was established.
fn highest_epoch(world: &World<Zab>) -> u32 {
    world.ghost().latest_leadership().map_or(0, |leadership| leadership.epoch)
}

fn is_up(world: &World<Zab>, id: NodeId) -> bool {
    world.host(id).is_up() && server(world, id).is_some()
}

fn running_servers(world: &World<Zab>) -> impl Iterator<Item = NodeId> + '_ {
    servers(world).filter(|id| is_up(world, *id))
}
