//! How the protocol shows itself.

pub mod nodes;
pub mod sides;
pub mod tags;

use checker_types::ModelKind;
use describe::key_value_operation;
use describe::{
    AckedWrites, Assumptions, CheckerOp, ConsistencyModel, Deadline, Describe, Epoch, EpochKind, Guarantee, LegendLine,
    MessageView, NodeAction, NodeGroup, NodeView, Requirement, WaitsFor, deadlines, scenario,
};
use sim::{NodeId, Settings, World};
use text::{Text, text};

use super::input::{CLUSTER_COMMANDS, STORE_COMMANDS};
use super::machine::KeyValue;
use super::replicated::leader;
use super::server::Node;
use super::{Call, Message, Output, Raft};

const SCENARIOS: &[(&str, &str)] = &[
    ("opening", scenario!("scenarios/opening.txt")),
    ("leader_crash_under_load", scenario!("scenarios/leader_crash_under_load.txt")),
    ("split_vote", scenario!("scenarios/split_vote.txt")),
    ("log_repair", scenario!("scenarios/log_repair.txt")),
    ("leader_cut_off", scenario!("scenarios/leader_cut_off.txt")),
    ("back_with_a_later_term", scenario!("scenarios/back_with_a_later_term.txt")),
    ("asks_before_it_disturbs", scenario!("scenarios/asks_before_it_disturbs.txt")),
    ("one_of_two_is_down", scenario!("scenarios/one_of_two_is_down.txt")),
    ("local_read", scenario!("scenarios/local_read.txt")),
    ("snapshot_for_a_late_follower", scenario!("scenarios/snapshot_for_a_late_follower.txt")),
    ("fourth_member", scenario!("scenarios/fourth_member.txt")),
    ("replaced_at_once", scenario!("scenarios/replaced_at_once.txt")),
    ("hand_over", scenario!("scenarios/hand_over.txt")),
    ("orderly_shutdown", scenario!("scenarios/orderly_shutdown.txt")),
    ("lost_proposal", scenario!("scenarios/lost_proposal.txt")),
    ("force_new_cluster", scenario!("scenarios/force_new_cluster.txt")),
    ("slow_disk", scenario!("scenarios/slow_disk.txt")),
    ("figure_8", scenario!("scenarios/figure_8.txt")),
    ("as_consul", scenario!("scenarios/as_consul.txt")),
    ("as_nacos", scenario!("scenarios/as_nacos.txt")),
    ("vote_not_persisted", scenario!("scenarios/vote_not_persisted.txt")),
    ("vote_without_log_check", scenario!("scenarios/vote_without_log_check.txt")),
    ("vote_reset", scenario!("scenarios/vote_reset.txt")),
    ("ack_before_disk", scenario!("scenarios/ack_before_disk.txt")),
    ("commit_without_quorum", scenario!("scenarios/commit_without_quorum.txt")),
    ("append_without_check", scenario!("scenarios/append_without_check.txt")),
    ("truncate_always", scenario!("scenarios/truncate_always.txt")),
    ("commit_beyond_match", scenario!("scenarios/commit_beyond_match.txt")),
    ("applied_ahead", scenario!("scenarios/applied_ahead.txt")),
    ("change_before_own_commit", scenario!("scenarios/change_before_own_commit.txt")),
    ("read_without_quorum", scenario!("scenarios/read_without_quorum.txt")),
];

impl Describe for Raft {
    const ELECTION_RULE: &'static str =
        "the first candidate to request votes wins, if its log is at least as up to date as a majority's";
    const ROLES: &'static [&'static str] = &["leader", "follower", "candidate", "learner", "spare", "old", "client"];
    const CHINESE: &'static [&'static str] = &[include_str!("chinese.txt")];
    const LEGACY_SPELLINGS: &'static [&'static str] = &[include_str!("released.txt")];
    const COMMANDS: &'static [&'static [(&'static str, &'static str)]] = &[STORE_COMMANDS, CLUSTER_COMMANDS];
    const START_FLAGS: &'static [(&'static str, &'static str)] = &[
        ("restart n1 --force-new-cluster", "Unsafe recovery: discard uncommitted entries and become the only member"),
        ("restart n1 --peers n1 n2", "Unsafe recovery: apply the whole log and make these servers the voters"),
    ];
    const FUZZ_STOP: bool = true;
    const NOTES_COVER_OPERATIONS: bool = false;
    const SCENARIOS: &'static [(&'static str, &'static str)] = SCENARIOS;
    /// With one client, and every election to be had for the asking.
    const MODEL_CHECK_OPTIONS: &'static [(&'static str, &'static str)] =
        &[("voters", "3"), ("clients", "1"), ("pre_vote", "off"), ("check_quorum", "off"), ("delivery", "set")];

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

    fn node_view(world: &World<Self>, id: NodeId) -> NodeView {
        nodes::view(world, id)
    }

    fn message_view(_world: &World<Self>, _from: NodeId, body: &Message) -> MessageView {
        tags::tag(body)
    }

    fn response_text(answer: &<KeyValue as super::Machine>::Response) -> Text {
        answer.text()
    }

    fn legend() -> Vec<LegendLine> {
        tags::legend()
    }

    /// It leads as long as it reaches a majority that follows it.
    fn leader(world: &World<Self>) -> Option<(NodeId, Option<Epoch>)> {
        let leader = leader(world)?;
        sides::commands_a_quorum(world, leader).then(|| (leader.me, Some(term(leader.term))))
    }

    fn acked_writes(world: &World<Self>) -> AckedWrites {
        sides::ledger(world)
    }

    fn node_groups(world: &World<Self>) -> Vec<NodeGroup> {
        sides::territories(world)
    }

    fn requirements(world: &World<Self>) -> Vec<Requirement> {
        sides::needs(world, Self::leader(world).is_some())
    }

    fn deadlines(world: &World<Self>) -> Vec<Deadline> {
        deadlines(world, sides::limit)
    }

    fn waits(world: &World<Self>) -> Vec<WaitsFor> {
        let mut waits = Vec::new();
        for id in world.roster().ids() {
            if let Some(Node::Client(client)) = world.node(id) {
                let asked = client.requests.first();
                waits.extend(asked.map(|asked| {
                    WaitsFor::new(
                        id,
                        text!("a response to `{call}`", call = Text::verbatim(&asked.call)),
                        [client.home],
                    )
                }));
            }
        }
        waits.extend(sides::servers_wait(world));
        waits
    }

    fn guarantee(_world: &World<Self>) -> Option<Guarantee> {
        Some(Guarantee {
            model: ModelKind::KeyValue,
            consistency: ConsistencyModel::Linearizable,
            assumptions: Assumptions::default(),
        })
    }

    /// Lease reads can be stale by design. A lease that is checked by the time of last contact must outlast two heartbeats.
    fn is_fuzzable(settings: &Settings) -> bool {
        let keeps_lease = settings.is("rules", "etcd") || settings.span("lease") > settings.span("heartbeat").times(2);
        keeps_lease && settings.is("reads", "quorum") && settings.is("tla", "off") && has_room(settings)
    }

    /// Local reads may be old, and are not held to be new.
    fn checker_op(call: &Call, answer: Option<&<KeyValue as super::Machine>::Response>) -> Option<CheckerOp> {
        let Call::Execute(op) = call else { return None };
        let (function, value) = key_value_operation(op, answer);
        Some(CheckerOp { function, value })
    }

    fn output_text(output: &Output) -> Option<Text> {
        match output {
            Output::Trace(told) => Some(Text::verbatim(told)),
            _ => None,
        }
    }

    fn node_actions(world: &World<Self>, id: NodeId) -> Vec<NodeAction> {
        match world.node(id) {
            Some(Node::Client(_)) => [("Put", "put x 1"), ("Get", "get x"), ("Local get", "local get x")]
                .into_iter()
                .map(|(word, input)| NodeAction { label: word, input: input.to_owned(), disabled_reason: None })
                .collect(),
            _ => Vec::new(),
        }
    }
}

/// With each answer to a heartbeat a leader may send again what a follower lacks: on too narrow a link that never arrives.
pub fn has_room(settings: &Settings) -> bool {
    settings.number("bandwidth") >= 1_000_000
}

pub fn term(number: u32) -> Epoch {
    Epoch { kind: EpochKind::Term, number: u64::from(number) }
}
