//! Views of the protocol for the page and the command line.

pub mod log;
pub mod acked_writes;
pub mod requirements;
mod nodes;
pub mod cluster;
pub mod messages;

use checker_types::ModelKind;
use describe::key_value_operation;
use describe::{
    AckedWrites, Assumptions, CheckerOp, ConsistencyModel, Deadline, Describe, Epoch, EpochKind, Guarantee, LegendLine,
    MessageView, NodeAction, NodeGroup, NodeView, Requirement, WaitsFor, deadlines, scenario,
};
use sim::{NodeId, Settings, World};
use text::Text;

use super::machine::Machine;
use super::properties::{established_leader, server, servers};
use super::server::{Node, Server};
use super::{Call, Message, Zab, input};

const SCENARIOS: &[(&str, &str)] = &[
    ("opening", scenario!("scenarios/opening.txt")),
    ("leader_crash_under_load", scenario!("scenarios/leader_crash_under_load.txt")),
    ("follower_crash_and_diff", scenario!("scenarios/follower_crash_and_diff.txt")),
    ("trunc_of_a_deposed_leader", scenario!("scenarios/trunc_of_a_deposed_leader.txt")),
    ("snap_for_one_away_too_long", scenario!("scenarios/snap_for_one_away_too_long.txt")),
    ("snapshot_cut_midway", scenario!("scenarios/snapshot_cut_midway.txt")),
    ("snapshot_ahead_of_the_leader", scenario!("scenarios/snapshot_ahead_of_the_leader.txt")),
    ("snapshot_ahead_of_an_empty_leader", scenario!("scenarios/snapshot_ahead_of_an_empty_leader.txt")),
    ("two_up_no_leader", scenario!("scenarios/two_up_no_leader.txt")),
    ("minority_partition", scenario!("scenarios/minority_partition.txt")),
    ("stale_read_and_sync", scenario!("scenarios/stale_read_and_sync.txt")),
    ("asked_in_order", scenario!("scenarios/asked_in_order.txt")),
    ("two_partitions_in_turn", scenario!("scenarios/two_partitions_in_turn.txt")),
    ("one_way_cut", scenario!("scenarios/one_way_cut.txt")),
    ("half_dead_switch", scenario!("scenarios/half_dead_switch.txt")),
    ("slow_disk", scenario!("scenarios/slow_disk.txt")),
    ("paused_leader", scenario!("scenarios/paused_leader.txt")),
    ("late_leader", scenario!("scenarios/late_leader.txt")),
    ("ack_of_one_that_left", scenario!("scenarios/ack_of_one_that_left.txt")),
    ("full_restart", scenario!("scenarios/full_restart.txt")),
    ("observer", scenario!("scenarios/observer.txt")),
    ("sixth_server_joins", scenario!("scenarios/sixth_server_joins.txt")),
    ("members_change", scenario!("scenarios/members_change.txt")),
    ("leader_removed", scenario!("scenarios/leader_removed.txt")),
    ("new_members_missing", scenario!("scenarios/new_members_missing.txt")),
    ("heavy_votes", scenario!("scenarios/heavy_votes.txt")),
    ("flapping_link", scenario!("scenarios/flapping_link.txt")),
    ("purge_at_every_commit", scenario!("scenarios/purge_at_every_commit.txt")),
    ("purge_with_retained_snapshots", scenario!("scenarios/purge_with_retained_snapshots.txt")),
    ("zookeeper_2845", scenario!("scenarios/zookeeper_2845.txt")),
    ("zookeeper_3911", scenario!("scenarios/zookeeper_3911.txt")),
    ("zookeeper_4882", scenario!("scenarios/zookeeper_4882.txt")),
    ("lost_transaction_logs", scenario!("scenarios/lost_transaction_logs.txt")),
    ("epoch_before_log", scenario!("scenarios/epoch_before_log.txt")),
    ("trunc_behind_snapshot", scenario!("scenarios/trunc_behind_snapshot.txt")),
    ("vote_by_id", scenario!("scenarios/vote_by_id.txt")),
    ("propose_to_synced_only", scenario!("scenarios/propose_to_synced_only.txt")),
    ("commit_without_quorum", scenario!("scenarios/commit_without_quorum.txt")),
    ("accepted_epoch_not_persisted", scenario!("scenarios/accepted_epoch_not_persisted.txt")),
    ("new_members_alone", scenario!("scenarios/new_members_alone.txt")),
];

impl Describe for Zab {
    const ELECTION_RULE: &'static str = "the highest epoch wins, then the highest zxid, then the highest server id";
    const ROLES: &'static [&'static str] = &["leader", "follower", "observer", "looking", "old", "client"];
    const CHINESE: &'static [&'static str] = &[include_str!("chinese.txt")];
    const LEGACY_SPELLINGS: &'static [&'static str] = &[include_str!("released.txt")];
    const COMMANDS: &'static [&'static [(&'static str, &'static str)]] = &[input::COMMANDS, input::RECONFIG_COMMANDS];
    const NOTES_COVER_OPERATIONS: bool = false;
    const SCENARIOS: &'static [(&'static str, &'static str)] = SCENARIOS;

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

    fn response_text(response: &Self::Response) -> Text {
        response.text()
    }

    fn node_view(world: &World<Self>, id: NodeId) -> NodeView {
        nodes::node_view(world, id)
    }

    fn message_view(world: &World<Self>, _from: NodeId, body: &Message) -> MessageView {
        messages::message_view(body, world.config().first_server)
    }

    fn legend() -> Vec<LegendLine> {
        messages::legend()
    }

    fn leader(world: &World<Self>) -> Option<(NodeId, Option<Epoch>)> {
        let follows = |id, leader| server(world, id).is_some_and(|server| server.follows(leader));
        let (id, number) = established_leader(world)?;
        cluster::has_reachable_quorum(world, id, follows).then(|| (id, Some(epoch(number))))
    }

    fn acked_writes(world: &World<Self>) -> AckedWrites {
        acked_writes::acked_writes(world, &world.ghost().acknowledged)
    }

    fn node_groups(world: &World<Self>) -> Vec<NodeGroup> {
        cluster::node_groups(world, &|client| cluster::server_of_client(world, client))
    }

    fn waits(world: &World<Self>) -> Vec<WaitsFor> {
        cluster::waits(world)
    }

    fn requirements(world: &World<Self>) -> Vec<Requirement> {
        requirements::leader_quorum(world, Self::leader(world).is_some())
    }

    fn deadlines(world: &World<Self>) -> Vec<Deadline> {
        deadlines(world, requirements::timer_purpose)
    }

    /// Sequential consistency: reads are local and may be stale, but all operations fit one order that respects each client's
    /// own.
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

    /// Earlier releases have known bugs, so the fuzzer does not choose them.
    fn is_fuzzable(settings: &Settings) -> bool {
        settings.is("release", "3.9.3")
    }

    fn node_actions(world: &World<Self>, id: NodeId) -> Vec<NodeAction> {
        match world.node(id) {
            Some(Node::Client(_)) => [("Put", "put x 1"), ("Get", "get x"), ("Sync", "sync")]
                .into_iter()
                .map(|(label, input)| NodeAction { label, input: input.to_owned(), disabled_reason: None })
                .collect(),
            _ => Vec::new(),
        }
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
