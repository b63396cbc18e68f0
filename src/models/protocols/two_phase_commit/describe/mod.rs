//! Views, scenarios, model checking hints and the consistency guarantee.

mod actions;
mod availability;
mod board;
mod diagram;
mod experiments;
mod messages;
mod nodes;
mod progress;
mod story;
mod waiting;

use checker_types::ModelKind;
use checker_types::Value;
use describe::board::Section;
use describe::diagram::Diagram;
use describe::experiments::Experiment;
use describe::resizing::Resizing;
use describe::story::{Aftermath, Step};
use describe::{
    Assumptions, CheckerOp, ClusterView, ConsistencyModel, Controls, FailpointPreset, FuzzHints, Guarantee,
    HistoryChecking, LegendLine, MessageView, Metric, ModelCheckHints, NodeAction, NodeGroup, NodeView, Panels,
    TrackValue, Translation, scenarios,
};
use machines::bank::{Account, INITIAL_BALANCE, Transaction};
use sim::{NodeId, NodeKind, World};
use text::{Text, text};

use super::node::Node;
use super::{Config, Input, Message, Response, TwoPhaseCommit, projection};

fn account(account: Account) -> Value {
    Value::text(&account.to_string())
}

const fn crash_failpoint(label: &'static str, before: &'static str) -> FailpointPreset {
    FailpointPreset { label, command: "crash", before }
}

const COORDINATOR_FAILPOINTS: &[FailpointPreset] = &[
    crash_failpoint("Crash before PREPARE", "PREPARE"),
    crash_failpoint("Crash before logging the decision", "sync"),
    crash_failpoint("Crash before sending the decision", "DECISION"),
];
const PARTICIPANT_FAILPOINTS: &[FailpointPreset] = &[
    crash_failpoint("Crash before logging the prepare record", "sync"),
    crash_failpoint("Crash before voting", "VOTE"),
    crash_failpoint("Crash before ACK", "ACK"),
];

impl ClusterView for TwoPhaseCommit {
    const ROLES: &'static [&'static str] = &["coordinator", "participant", "client"];
    const INTERVENTIONS: &'static [&'static str] = &["vote", "commit", "rollback", "abort"];
    const HAS_LEADER: bool = false;

    fn fixed_role(node: &sim::Member<Self::Role>) -> Option<&'static str> {
        if node.kind == NodeKind::Server { Some("participant") } else { describe::role_of_kind(node.kind) }
    }

    fn node_view(world: &World<Self>, id: NodeId) -> NodeView {
        nodes::view(world, id)
    }

    fn message_view(_world: &World<Self>, _from: NodeId, body: &Message) -> MessageView {
        messages::message_view(body)
    }

    fn diagram(world: &World<Self>) -> Option<Diagram> {
        Some(diagram::diagram(world))
    }

    fn steps(run: &Aftermath<'_, Self>) -> Vec<Step> {
        story::steps(run)
    }

    fn legend() -> Vec<LegendLine> {
        messages::legend()
    }

    fn node_groups(world: &World<Self>) -> Vec<NodeGroup> {
        waiting::node_groups(world)
    }
}

impl Panels for TwoPhaseCommit {
    fn board(world: &World<Self>) -> Vec<Section> {
        board::sections(world)
    }

    fn tracks(world: &World<Self>) -> Vec<TrackValue> {
        progress::tracks(world)
    }

    fn metrics(world: &World<Self>) -> Vec<Metric> {
        progress::metrics(world)
    }

    fn response_text(response: &Response) -> Text {
        match response {
            Response::Committed => text!("committed"),
            Response::Read(_) => Text::data(response),
        }
    }
}

impl Controls for TwoPhaseCommit {
    const SCENARIOS: &'static [(&'static str, &'static str)] = scenarios![
        "opening",
        "coordinator_dies_after_its_decision",
        "commit",
        "abort_by_a_no",
        "read_only",
        "any_server_coordinates",
        "participant_dies_before_its_vote",
        "participant_dies_after_its_vote",
        "coordinator_dies_before_its_decision",
        "blocked",
        "resolved_by_a_peer",
        "in_doubt_locks_stall_others",
        "partition_blocks_both_sides",
        "duplicate_decision",
        "reader_is_not_asked",
        "deadlock",
        "under_load",
        "begun_and_committed_later",
        "settled_by_hand",
        "majority",
        "no_overlooked",
        "timeout_decides",
        "prepared_not_forced",
        "mixed_outcome",
        "decision_not_forced",
        "participants_not_logged",
        "late_yes_revives"
    ];
    const COMMANDS: &'static [&'static [(&'static str, &'static str)]] = &[crate::input::COMMANDS];
    const GLOSSARY: &'static [(&'static str, &'static str)] = &[
        ("coordinator", "The server that collects the votes and decides the outcome (transaction manager)"),
        ("participant", "A server that stores some of a transaction's rows (resource manager)"),
        ("prepare", "Phase one: the coordinator asks each participant to guarantee that it can commit"),
        ("in doubt", "The participant voted yes but does not know the outcome; it must wait and keep its locks"),
        ("presumed abort", "A transaction that the coordinator has no record of is treated as aborted"),
        ("forced write", "A log record that must be flushed to disk before the protocol continues"),
        ("cooperative termination", "An in-doubt participant asks the other participants for the outcome"),
        ("read-only", "A participant with no writes; it releases its locks when it votes and skips phase two"),
        (
            "heuristic decision",
            "An operator commits or rolls back an in-doubt transaction on one participant, risking atomicity",
        ),
        ("heuristic outcome", "A participant's outcome differs from the coordinator's decision"),
        ("two-phase locking", "A transaction holds all its locks until it commits or aborts (strict 2PL)"),
        ("deadlock", "Transactions wait for each other's locks; here a timeout breaks the cycle"),
        ("forgotten", "Every participant has acknowledged the commit, so the coordinator can drop its record"),
    ];
    const EXPERIMENTS: &'static [Experiment<Self>] =
        &[experiments::CRASH_COORDINATOR, experiments::CRASH_PARTICIPANT, experiments::VOTE_NO];
    const RESIZING: Resizing<Self> = Resizing::Restart { option: "participants" };
    const MAIN_OPTIONS: &'static [&'static str] =
        &["participants", "clients", "termination", "vote_timeout", "work_timeout"];
    const LEGACY_SPELLINGS: &'static [&'static str] = &[include_str!("../released.txt")];

    /// Rewrites `T1` to `tx1`. Old scripts use `T1`, which sounded the same as the node name `t1`.
    fn migrate_label(label: &str) -> String {
        let migrate = |word: &str| match word.strip_prefix('T').map(str::parse::<u64>) {
            Some(Ok(number)) => format!("tx{number}"),
            _ => word.to_owned(),
        };
        label.split(' ').map(migrate).collect::<Vec<_>>().join(" ")
    }

    fn preferred_actions(world: &World<Self>, id: NodeId) -> &'static [&'static str] {
        match world.roster().get(id).kind {
            NodeKind::Client => &["Commit", "Roll back", "Transfer", "Read"],
            NodeKind::Coordinator => &["Crash before sending the decision"],
            _ => &["Vote no", "Crash before voting"],
        }
    }

    fn node_actions(world: &World<Self>, id: NodeId) -> Vec<NodeAction> {
        actions::node_actions(world, id)
    }

    fn failpoints(world: &World<Self>, id: NodeId) -> &'static [FailpointPreset] {
        match world.roster().get(id).kind {
            NodeKind::Client => &[],
            NodeKind::Coordinator => COORDINATOR_FAILPOINTS,
            _ => PARTICIPANT_FAILPOINTS,
        }
    }
}

impl Translation for TwoPhaseCommit {
    const CHINESE: &'static [&'static str] = &[include_str!("../chinese.txt")];
}

impl FuzzHints for TwoPhaseCommit {}

impl ModelCheckHints for TwoPhaseCommit {
    const PROJECTIONS: &'static [&'static str] = &["twophase"];
    /// One transaction across all participants, in a network that keeps every message ever sent.
    const MODEL_CHECK_OPTIONS: &'static [(&'static str, &'static str)] =
        &[("delivery", "set"), ("clients", "1"), ("one_phase", "off")];

    fn projection(_name: &str) -> Option<fn(&World<Self>) -> u64> {
        Some(projection::code)
    }

    fn model_check_input(config: &Config, _client: NodeId, _ordinal: u32) -> Option<Input> {
        let everywhere = (0..config.participants).map(|letter| (Account(letter as u8), 1));
        let order = Transaction::Write { values: everywhere.collect(), read: Vec::new() };
        Some(Input::Execute { order, via: NodeId(0) })
    }

    fn spontaneous_inputs(node: &Node) -> Vec<Input> {
        let Node::Server(server) = node else { return Vec::new() };
        let can_vote_no = server.active.values().any(|active| !active.has_voted_yes());
        let can_abort = server.coordinated.values().any(super::coordinator::GlobalTransaction::is_undecided);
        let vote_no = can_vote_no.then_some(Input::VoteNo);
        vote_no.into_iter().chain(can_abort.then_some(Input::Abort)).collect()
    }
}

impl HistoryChecking for TwoPhaseCommit {
    const CHECKER_MODEL: Option<ModelKind> = Some(ModelKind::Bank);

    /// Strict two-phase locking makes transactions strictly serializable.
    fn guarantee(_world: &World<Self>) -> Option<Guarantee> {
        let accounts = (b'a'..=b'z').map(|letter| (account(Account(letter - b'a')), Value::Int(INITIAL_BALANCE)));
        let assumptions = Assumptions { initial: Some(Value::map(accounts)), ..Assumptions::default() };
        Some(Guarantee { model: ModelKind::Bank, consistency: ConsistencyModel::Linearizable, assumptions })
    }

    fn checker_op(order: &Transaction, response: Option<&Response>) -> Option<CheckerOp> {
        let known = match response {
            Some(Response::Read(balances)) => &balances[..],
            _ => &[],
        };
        let balance = |id: Account| known.iter().find(|(known, _)| *known == id).map(|(_, balance)| *balance);
        Some(match order {
            Transaction::Transfer { from, to, amount } => {
                let fields = [("from", account(*from)), ("to", account(*to)), ("amount", Value::Int(*amount))];
                CheckerOp {
                    function: "transfer",
                    value: Value::map(fields.map(|(name, value)| (Value::text(name), value))),
                }
            }
            Transaction::Read(_) => {
                let balances = known.iter().map(|(id, balance)| (account(*id), Value::Int(*balance)));
                let value = response.map_or(Value::Nil, |_| Value::map(balances));
                CheckerOp { function: "read", value }
            }
            Transaction::Write { values, read } => {
                let step = |function: &str, id: Account, balance: Option<i64>| {
                    Value::list([Value::text(function), account(id), balance.map_or(Value::Nil, Value::Int)])
                };
                let writes = values.iter().map(|(id, balance)| step("write", *id, Some(*balance)));
                let reads = read.iter().map(|id| step("read", *id, balance(*id)));
                CheckerOp { function: "txn", value: Value::list(reads.chain(writes)) }
            }
        })
    }
}
