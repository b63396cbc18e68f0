//! Views of the protocol for the page and the command line.

mod availability;
mod board;
pub mod cluster;
pub mod messages;
pub mod nodes;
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
pub use self::cluster::quorum_leader;
use super::input::{CLUSTER_COMMANDS, STORE_COMMANDS};
use super::server::Node;
use super::{Call, Message, Output, Raft};

/// How a leader is chosen, for every system that embeds this protocol.
pub const ELECTION_RULE: &str =
    "the first candidate to request votes wins, if its log is at least as up to date as a majority's";

impl ClusterView for Raft {
    const ROLES: &'static [&'static str] = &["leader", "follower", "candidate", "learner", "spare", "old", "client"];
    const ELECTION_RULE: &'static str = ELECTION_RULE;

    fn node_view(world: &World<Self>, id: NodeId) -> NodeView {
        nodes::node_view(world, id)
    }

    fn message_view(_world: &World<Self>, _from: NodeId, body: &Message) -> MessageView {
        messages::message_view(body)
    }

    fn replica_data(world: &World<Self>) -> Vec<(NodeId, Vec<Datum>)> {
        state::replica_data(world)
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
        crate::embedding::is_leader(world, id)
    }

    fn leader(world: &World<Self>) -> Option<(NodeId, Option<Epoch>)> {
        quorum_leader(world)
    }

    fn node_groups(world: &World<Self>) -> Vec<NodeGroup> {
        cluster::node_groups(world)
    }
}

impl Panels for Raft {
    const NOTES_COVER_OPERATIONS: bool = false;

    fn board(world: &World<Self>) -> Vec<Section> {
        let machine = |id| Some((id, &crate::embedding::server(world, id)?.machine));
        let replicas: Vec<_> = world.config().server_ids().filter_map(machine).collect();
        vec![log_section(world), describe::state_section(&replicas)]
    }

    fn acked_writes(world: &World<Self>) -> AckedWrites {
        cluster::acked_writes(world)
    }

    fn output_text(output: &Output) -> Option<Text> {
        match output {
            Output::Trace(event) => Some(Text::verbatim(event)),
            _ => None,
        }
    }

    fn response_text(response: &Self::Response) -> Text {
        response.text()
    }
}

impl Controls for Raft {
    const SCENARIOS: &'static [(&'static str, &'static str)] = scenarios![
        "opening",
        "leader_crash_under_load",
        "log_repair",
        "split_vote",
        "leader_cut_off",
        "local_read",
        "snapshot_for_a_late_follower",
        "one_of_two_is_down",
        "back_with_a_later_term",
        "asks_before_it_disturbs",
        "lost_proposal",
        "slow_disk",
        "as_consul",
        "as_nacos",
        "fourth_member",
        "replaced_at_once",
        "hand_over",
        "orderly_shutdown",
        "force_new_cluster",
        "figure_8",
        "vote_not_persisted",
        "vote_without_log_check",
        "vote_reset",
        "ack_before_disk",
        "commit_without_quorum",
        "append_without_check",
        "truncate_always",
        "commit_beyond_match",
        "applied_ahead",
        "change_before_own_commit",
        "read_without_quorum",
        "election_blocked_by_membership_change",
    ];
    const COMMANDS: &'static [&'static [(&'static str, &'static str)]] = &[STORE_COMMANDS, CLUSTER_COMMANDS];
    const START_FLAGS: &'static [(&'static str, &'static str)] = &[
        ("restart n1 --force-new-cluster", "Unsafe recovery: discard uncommitted entries and become the only member"),
        ("restart n1 --peers n1 n2", "Unsafe recovery: apply the whole log and make these servers the voters"),
    ];
    const GLOSSARY: &'static [(&'static str, &'static str)] = &[
        ("term", "A numbered period (t4) that starts with an election and has at most one leader"),
        ("leader", "The server that appends entries and replicates them during its term"),
        ("follower", "A server that replicates the leader's log"),
        ("candidate", "A server that is requesting votes to become leader"),
        (
            "vote",
            "A server grants one vote per term, to the first candidate whose log is at least as up to date as its own",
        ),
        (
            "PreVote",
            "A trial election before the term is incremented, so a server that cannot win does not disrupt the leader",
        ),
        ("CheckQuorum", "A leader steps down if it does not hear from a majority within an election timeout"),
        ("election timeout", "How long a follower waits for the leader before it starts an election; randomized"),
        ("heartbeat", "A periodic message from the leader that resets the followers' election timers"),
        ("majority", "More than half of the voters"),
        ("log", "The ordered list of entries; its committed prefix is the same on every server"),
        ("entry", "One command in the log, with its index and the term in which it was created"),
        (
            "committed",
            "Stored on a majority by the leader of the entry's term, or followed by such an entry; it cannot be lost",
        ),
        ("applied", "Executed by the server's state machine"),
        ("probe", "The leader searches for the last entry that a follower's log shares with its own"),
        ("snapshot", "A copy of the state machine, sent to a follower that needs compacted entries"),
        ("learner", "A non-voting member that replicates the log, so it can catch up before it is promoted"),
        (
            "joint",
            "Joint consensus: during a change of several members, decisions need a majority of both the old and the new voters",
        ),
        ("local", "A serializable read, served from one server's state without the leader; it may be stale"),
    ];
    const EXPERIMENTS: &'static [Experiment<Self>] =
        &[Experiment::CRASH_LEADER, Experiment::TRAP_LEADER, Experiment::CRASH_MAJORITY];
    const RESIZING: Resizing<Self> = resizing::by_member_commands();
    const CONNECT_INPUT: Option<&'static str> = Some("use");
    const MAIN_OPTIONS: &'static [&'static str] =
        &["voters", "clients", "election_timeout", "pre_vote", "check_quorum"];
    const LEGACY_SPELLINGS: &'static [&'static str] = &[include_str!("../released.txt")];

    fn node_actions(world: &World<Self>, id: NodeId) -> Vec<NodeAction> {
        match world.node(id) {
            Some(Node::Client(_)) => {
                NodeAction::list(&[("Put", "put x 1"), ("Get", "get x"), ("Local get", "local get x")])
            }
            _ => Vec::new(),
        }
    }
}

impl Translation for Raft {
    const CHINESE: &'static [&'static str] = &[include_str!("../chinese.txt")];
}

impl FuzzHints for Raft {
    const FUZZ_STOP: bool = true;

    fn survives_disk_loss(world: &World<Self>, server: NodeId) -> bool {
        crate::properties::survives_disk_loss(world, server)
    }

    /// Lease reads can be stale by design. A lease that is checked by the time of last contact must outlast two
    /// heartbeats.
    fn is_fuzzable(settings: &Settings) -> bool {
        let keeps_lease = settings.is("rules", "etcd") || settings.span("lease") > settings.span("heartbeat").times(2);
        keeps_lease && settings.is("reads", "quorum") && settings.is("tla", "off") && has_enough_bandwidth(settings)
    }
}

impl ModelCheckHints for Raft {
    /// One client. Without PreVote and CheckQuorum, an election can start at any time.
    const MODEL_CHECK_OPTIONS: &'static [(&'static str, &'static str)] =
        &[("voters", "3"), ("clients", "1"), ("pre_vote", "off"), ("check_quorum", "off"), ("delivery", "set")];
}

impl HistoryChecking for Raft {
    const CHECKER_MODEL: Option<ModelKind> = Some(ModelKind::KeyValue);

    fn guarantee(_world: &World<Self>) -> Option<Guarantee> {
        Some(Guarantee {
            model: ModelKind::KeyValue,
            consistency: ConsistencyModel::Linearizable,
            assumptions: Assumptions::default(),
        })
    }

    /// Local reads may be stale, so they are left out of the checked history.
    fn checker_op(call: &Call, response: Option<&Self::Response>) -> Option<CheckerOp> {
        let Call::Execute(op) = call else { return None };
        let (function, value) = key_value_operation(op, response);
        Some(CheckerOp { function, value })
    }
}

/// Whether the links are fast enough for liveness. Each heartbeat response can make the leader resend entries, so the
/// backlog on a slower link may never drain.
pub fn has_enough_bandwidth(settings: &Settings) -> bool {
    settings.number("bandwidth") >= 1_000_000
}

/// A term as the views label it.
pub fn term(number: u32) -> Epoch {
    Epoch { kind: EpochKind::Term, number: u64::from(number) }
}
