//! View models: the plain data by which a protocol presents its state.
//!
//! A protocol implements [`Describe`] to produce a [`NodeView`] per node, a [`MessageView`] per message and the contents
//! of the panels. The engine adds the kernel's state (health, packets in flight, cut links), and the page draws the
//! result. These types contain no colours, pixels or HTML, and none is specific to one protocol.

mod requirements;
mod membership;
mod ownership;
pub mod scenario;
pub mod reachability;
mod stores;
mod tracks;
mod traffic;
mod waiting;

use std::fmt::Display;

use checker_types::Value;
pub use checker_types::{Assumptions, ConsistencyModel, ModelKind};
use serde::{Deserialize, Serialize};

pub use self::membership::{MemberStatus, MembershipMatrix};
pub use self::ownership::{
    Admission, Badge, BelievedLock, Certainty, Holder, LockQueueView, ResourceLog, ResourceWrite, Waiter,
};
pub use self::requirements::{Deadline, Requirement, TimerPurpose, deadlines};
pub use self::stores::{StoreMode, key_value_operation};
pub use self::tracks::{Metric, MetricSource, TrackKind, TrackValue};
pub use self::traffic::{CallStream, Load, Table, TimeSeries};
pub use self::waiting::{Party, WaitsFor};
/// The kernel types that views refer to.
pub use sim::{NodeId, NodeKind, OperationId, Span, Time};
use sim::{Protocol, Settings, World};
use text::Text;

/// The protocol-independent style of a node's role, which determines its outline.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub enum RoleStyle {
    /// A single outline.
    #[default]
    Follower,
    /// A double outline and a filled crown. Drawn as `UnconfirmedLeader` unless the system reports it as the leader.
    Leader,
    /// A hollow crown: only the node itself believes that it leads.
    UnconfirmedLeader,
    /// A dotted outline: in an election.
    Looking,
    /// A thin outline and an eye.
    Observer,
    /// Catching up: a partial outline that shows the progress in percent.
    Joining(u8),
}

/// The displayed state of one node.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct NodeView {
    /// The role in a word or two: `primary`, `backup of n1`.
    pub label: Text,
    /// A short second line below the label: `SNAP 40 %`, `votes n5`.
    pub detail: Text,
    /// The first word of the role, for selectors such as `crash primary`.
    pub role: String,
    pub role_style: RoleStyle,
    /// Epoch, term or promotion number, with its letter: `e4`.
    pub epoch: Option<Epoch>,
    /// Whether a higher epoch exists elsewhere.
    pub has_stale_epoch: bool,
    /// At most two timers, drawn as shrinking arcs.
    pub gauges: Vec<Gauge>,
    /// The last and the committed log position, formatted like the log's cell labels.
    pub last: Option<String>,
    pub committed: Option<String>,
    pub log: Option<LogView>,
    /// The log's title, if the log is also shown next to the node on the stage: `revisions`.
    pub log_title: Option<Text>,
    /// The remaining time of a client's session, by its own clock.
    pub session: Option<Gauge>,
    /// The replicated tree or map, in display order. Shown next to the stage.
    pub tree: Vec<TreeEntry>,
    /// Its positions in the replicated log, for conditions in scripts.
    pub progress: Vec<LogProgress>,
    /// Label and value, for the inspector.
    pub rows: Vec<Row>,
    /// Quorums that it is collecting, such as votes or the acknowledgements of an entry.
    pub tallies: Vec<Tally>,
    /// The program listing of each thread.
    pub threads: Vec<ThreadView>,
    /// Its current vote in an election where votes are broadcast, drawn as a needle. The first tally is its vote count.
    pub vote_for: Option<NodeId>,
    /// Its vote or replication state per peer, drawn on the outline in that peer's direction.
    pub peers: Vec<(NodeId, PeerStatus)>,
    /// The locks that it manages, with their holders and waiters.
    pub queues: Vec<LockQueueView>,
    /// The locks that it believes it holds.
    pub beliefs: Vec<BelievedLock>,
    pub resource_log: Option<ResourceLog>,
    pub badge: Option<Badge>,
    /// Its utilization, in systems that model load.
    pub load: Option<Load>,
    /// Its outgoing request flows, when requests are too frequent to draw individually.
    pub call_streams: Vec<CallStream>,
}

impl NodeView {
    /// Whether the node takes part in an election. If so, its first tally is the vote count.
    pub fn is_voting(&self) -> bool {
        self.vote_for.is_some() || self.peers.iter().any(|(_, status)| matches!(status, PeerStatus::Vote(_)))
    }
}

/// A node's view of one peer.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum PeerStatus {
    /// The node requested this peer's vote.
    Vote(Vote),
    /// The node replicates its log to this peer.
    Replication(ReplicationState),
}

/// The state of replication to a follower, like etcd's `tracker.StateType`.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum ReplicationState {
    /// One message at a time, until the match index is found.
    Probe,
    /// Pipelined, without waiting for responses.
    Replicate,
    /// A snapshot is being sent.
    Snapshot,
}

/// An epoch, term or promotion number. Everything that belongs to it is drawn in one colour.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub struct Epoch {
    pub kind: EpochKind,
    pub number: u64,
}

/// The protocol's name for its epochs.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub enum EpochKind {
    Epoch,
    Term,
    Promotion,
}

impl EpochKind {
    /// Returns the prefix of the number, as in `e4`.
    pub fn letter(self) -> char {
        match self {
            EpochKind::Epoch => 'e',
            EpochKind::Term => 't',
            EpochKind::Promotion => 'p',
        }
    }
}

/// How far a node has taken its log through one stage, such as `applied` up to 8.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct LogProgress {
    pub stage: String,
    pub upto: u64,
}

/// A labelled value in the inspector.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Row {
    pub label: Text,
    pub value: Text,
}

impl Row {
    pub fn new(label: impl Into<Text>, value: impl Into<Text>) -> Row {
        Row { label: label.into(), value: value.into() }
    }
}

/// A thread's program listing and program counter.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct ThreadView {
    /// Its name: `t1`.
    pub title: String,
    /// Its state in a few words: `sleeps: t2 has a`.
    pub state: Text,
    pub lines: Vec<String>,
    /// The index of the next line, from 0; `None` if it has none to run.
    pub current: Option<u32>,
}

/// One entry of a tree or a map.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct TreeEntry {
    /// The number of levels below the root.
    pub depth: u32,
    pub name: String,
    pub value: String,
    /// The session or lease that owns the entry; `gauge` is its remaining time.
    pub owner: Option<Text>,
    pub gauge: Option<Gauge>,
    /// The clients that watch the entry.
    pub watchers: Vec<String>,
}

/// A timer that was set for `span` and fires at `ends_at`, both in world time.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Gauge {
    pub label: Text,
    pub ends_at: Time,
    pub span: Span,
}

/// Returns gauges for the first two pending timers of a node that have a label.
pub fn gauges<P: Protocol>(
    world: &World<P>,
    id: NodeId,
    label: impl Fn(&P::Timer) -> Option<&'static str>,
) -> Vec<Gauge> {
    let timers = world.host(id).timers();
    let gauges = timers.filter_map(|(timer, pending)| {
        Some(Gauge { label: label(timer)?.into(), ends_at: pending.fires_at, span: pending.span })
    });
    gauges.take(2).collect()
}

/// The tail of a log, drawn as cells with pointers.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct LogView {
    /// The number of entries before the first cell.
    pub offset: u64,
    /// The label of the snapshot that replaces those entries; empty if there is none to show.
    pub snapshot: String,
    pub cells: Vec<LogCell>,
    pub pointers: Vec<LogPointer>,
    /// The labels of the pointers that are before the first cell.
    pub lagging: Vec<String>,
}

const MAX_LOG_CELLS: u64 = 16;

impl LogView {
    /// Builds the tail of a log whose last index is `last` and which is compacted through `base`. `cells` returns the cells
    /// after a given index.
    pub fn tail(
        last: u64,
        base: u64,
        snapshot_label: impl Display,
        cells: impl FnOnce(u64) -> Vec<LogCell>,
    ) -> LogView {
        let offset = last.saturating_sub(MAX_LOG_CELLS).max(base);
        let snapshot = if offset > 0 && offset == base { snapshot_label.to_string() } else { String::new() };
        LogView { offset, snapshot, cells: cells(offset), ..LogView::default() }
    }
}

/// One log entry.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct LogCell {
    pub label: String,
    pub title: Text,
    pub epoch: Option<Epoch>,
    pub state: CellState,
}

/// How far an entry has progressed. Volatile entries are dashed, committed ones filled, and applied ones underlined.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub enum CellState {
    Volatile,
    Durable,
    Committed,
    Applied,
    Truncated,
}

/// A marker at a log cell, such as a follower's match index.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct LogPointer {
    /// The index into [`LogView::cells`].
    pub cell: u32,
    pub label: Text,
}

/// The progress towards a quorum: `3 needs 2 of 3`.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Tally {
    pub title: Text,
    pub needed: u32,
    pub votes: Vec<(NodeId, Vote)>,
}

/// One node's contribution to a [`Tally`].
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Vote {
    Granted,
    Pending,
    Rejected,
}

/// The appearance of a message in flight.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct MessageView {
    /// The protocol's short name with a position: `APPEND 3`.
    pub label: String,
    pub shape: Shape,
    pub fill: Fill,
    pub epoch: Option<Epoch>,
    pub rows: Vec<Row>,
}

/// The category of a message, which determines its shape.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Shape {
    /// Diamond.
    Election,
    /// Square.
    Proposal,
    /// Square with a tick.
    Decision,
    /// A wide block whose length shows its size.
    Bulk,
    /// A dot. Playback does not slow down for it.
    Routine,
}

/// The fill of a message's shape.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Fill {
    Request,
    /// Unfilled, with a plus or a minus sign.
    Reply {
        positive: bool,
    },
    /// Solid: the content is committed.
    Committed,
}

/// One line of the legend, shown while such a message is on the stage.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct LegendLine {
    pub shape: Shape,
    pub fill: Fill,
    pub label: Text,
}

/// A highlighted set of nodes, such as one side of a partition or the participants in doubt.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct NodeGroup {
    pub members: Vec<NodeId>,
    /// The group's voters and all voters, if the system has quorums: 3 of 5.
    pub share: Option<(u32, u32)>,
    /// `quorum`, `in doubt`
    pub label: Text,
    /// Whether the group can make progress. If so, it is tinted and has a bold outline.
    pub can_progress: bool,
}

/// An acknowledged write and the number of voters that have it on disk.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct AckedWrite {
    pub label: String,
    pub epoch: Option<Epoch>,
    pub at: Time,
    pub replicas: u32,
    pub is_lost: bool,
}

/// The durability of acknowledged writes.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct AckedWrites {
    /// Newest last; the newest few hundred are enough.
    pub entries: Vec<AckedWrite>,
    pub kept: u32,
    pub lost: u32,
    /// The number of nodes that could store a write.
    pub voters: u32,
}

/// A protocol-specific command in a node's menu.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct NodeAction {
    /// The button's label: `Promote`.
    pub label: &'static str,
    /// The input, as a script spells it after the node's name: `promote`.
    pub input: String,
    pub disabled_reason: Option<Text>,
}

/// A failpoint that a node's menu offers.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct FailpointPreset {
    /// `Die before its vote`
    pub label: &'static str,
    /// `crash` or `pause`, as in a script.
    pub command: &'static str,
    /// The effect to interrupt: a message name, `write`, `sync` or `answer`.
    pub before: &'static str,
}

/// The consistency guarantee that the client history must satisfy.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Guarantee {
    /// The sequential specification.
    pub model: ModelKind,
    pub consistency: ConsistencyModel,
    pub assumptions: Assumptions,
}

/// An operation in the checker's format: the function name, and the argument or, after completion, the result.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct CheckerOp {
    pub function: &'static str,
    pub value: Value,
}

/// A protocol with everything that the engine and the page need to present it.
pub trait Describe: Protocol {
    /// The name and script of each scenario. The page opens the first.
    const SCENARIOS: &'static [(&'static str, &'static str)];
    /// The Chinese translation tables: the system's own, then those of its embedded protocols.
    const CHINESE: &'static [&'static str];
    /// Released spellings that scripts can still use, as pairs of lines: the current message name, label, response, failure
    /// reason, milestone name or timer name, then the released one.
    const LEGACY_SPELLINGS: &'static [&'static str] = &[];
    /// Every input that `parse_input` accepts, as an example script line and a description; one list per embedded part.
    const COMMANDS: &'static [&'static [(&'static str, &'static str)]] = &[];
    /// Every flag that `parse_start_flags` accepts, as a complete example line and a description. The page offers each for the
    /// nodes of the example's kind, with the nodes that are still running in place of a list of nodes.
    const START_FLAGS: &'static [(&'static str, &'static str)] = &[];
    /// Whether the fuzzer injects `stop`. Turning it on changes the run of every seed.
    const FUZZ_STOP: bool = false;
    /// Whether the fuzzer injects `forget`. Healing does not restore a forgotten connection, so the liveness properties must
    /// hold by the system's own timeouts and keepalives.
    const FUZZ_FORGET: bool = false;
    /// The names of state projections whose distinct values the model checker can count.
    const PROJECTIONS: &'static [&'static str] = &[];
    /// The model checker's default options, as `(name, value)`.
    const MODEL_CHECK_OPTIONS: &'static [(&'static str, &'static str)] = &[];
    /// Terms and their one-sentence definitions.
    const GLOSSARY: &'static [(&'static str, &'static str)];

    /// The role names that selectors such as `crash primary` accept.
    const ROLES: &'static [&'static str];

    /// The configurations in which the system can be compared with others as a key-value store.
    const STORES: &'static [StoreMode] = &[];

    /// Returns a hash of the client-visible data of each running server, to detect convergence.
    fn replica_hashes(_world: &World<Self>) -> Vec<u64> {
        Vec::new()
    }

    /// Whether the system has a leader. If not, time without one is not reported.
    const HAS_LEADER: bool = true;
    /// How the leader is chosen, as a clause.
    const ELECTION_RULE: &'static str = "";
    /// The name of the lease or session TTL option; empty if there is none.
    const TTL_OPTION: &'static str = "";
    /// Whether the protocol's notes describe the results of operations. Otherwise the narration shows the responses.
    const NOTES_COVER_OPERATIONS: bool = true;

    /// Describes a node. While it is down, the view is derived from its disk.
    fn node_view(world: &World<Self>, id: NodeId) -> NodeView;
    fn message_view(world: &World<Self>, from: NodeId, body: &Self::Message) -> MessageView;
    fn legend() -> Vec<LegendLine>;
    /// Returns the current leader by the system's own criterion, with its epoch.
    fn leader(world: &World<Self>) -> Option<(NodeId, Option<Epoch>)>;
    fn acked_writes(_world: &World<Self>) -> AckedWrites {
        AckedWrites::default()
    }
    fn node_groups(_world: &World<Self>) -> Vec<NodeGroup> {
        Vec::new()
    }
    /// Describes the failed components of running nodes, such as a killed process.
    fn failed_components(_world: &World<Self>) -> Vec<Text> {
        Vec::new()
    }
    fn waits(_world: &World<Self>) -> Vec<WaitsFor> {
        Vec::new()
    }
    /// Returns the conditions for serving clients, and whether each is met.
    fn requirements(_world: &World<Self>) -> Vec<Requirement> {
        Vec::new()
    }
    /// Returns the pending timeouts that can end a wait.
    fn deadlines(_world: &World<Self>) -> Vec<Deadline> {
        Vec::new()
    }
    /// Returns the current value of each timeline track, in display order per subject.
    fn tracks(_world: &World<Self>) -> Vec<TrackValue> {
        Vec::new()
    }
    /// Returns the system's metrics: always the same ones in the same order.
    fn metrics(_world: &World<Self>) -> Vec<Metric> {
        Vec::new()
    }
    /// Returns charts of request results over time.
    fn time_series(_world: &World<Self>) -> Vec<TimeSeries> {
        Vec::new()
    }
    fn tables(_world: &World<Self>) -> Vec<Table> {
        Vec::new()
    }
    /// Returns each member's view of the others, in systems with a membership protocol.
    fn membership(_world: &World<Self>) -> MembershipMatrix {
        MembershipMatrix::default()
    }
    /// Returns the projection with a name from `PROJECTIONS`.
    fn projection(_name: &str) -> Option<fn(&World<Self>) -> u64> {
        None
    }
    /// Converts a node label from a released script to its current spelling.
    fn migrate_label(label: &str) -> String {
        label.to_owned()
    }
    /// Whether the properties are meant to hold with these settings. The fuzzer skips settings that violate them by design.
    fn is_fuzzable(_settings: &Settings) -> bool {
        true
    }
    /// Returns a client's `ordinal`-th input, from 0, in model checking.
    fn model_check_input(_config: &Self::Config, client: NodeId, ordinal: u32) -> Option<Self::Input> {
        let (kind, _) = Self::WORKLOADS.first()?;
        Self::workload(kind, client, u64::from(ordinal) + 1, 0)
    }
    /// Returns the inputs that the model checker may give to a node at any time.
    fn spontaneous_inputs(_node: &Self::Node) -> Vec<Self::Input> {
        Vec::new()
    }
    fn node_actions(_world: &World<Self>, _id: NodeId) -> Vec<NodeAction> {
        Vec::new()
    }
    /// Returns the failpoints that a node's menu offers.
    fn failpoints(_world: &World<Self>, _id: NodeId) -> &'static [FailpointPreset] {
        &[]
    }
    /// Returns the current guarantee, or `None` if there is none that a client history could refute.
    fn guarantee(_world: &World<Self>) -> Option<Guarantee> {
        None
    }
    /// Returns the reason if the initial guarantee no longer applies.
    fn guarantee_voided(_world: &World<Self>) -> Option<&'static str> {
        None
    }
    /// Returns the client process that invoked an operation, if a client has several: `t1`.
    fn process_name(_operation: &Self::Operation) -> Option<String> {
        None
    }
    /// Returns a custom description of an output for the trace.
    fn output_text(_output: &Self::Output) -> Option<Text> {
        None
    }
    /// Formats a response for users. Override this if responses contain words that need translation.
    fn response_text(response_text: &Self::Response) -> Text {
        Text::data(response_text)
    }
    /// Converts an operation for the checker. Returns `None` if it neither changes nor observes the state.
    fn checker_op(_operation: &Self::Operation, _response: Option<&Self::Response>) -> Option<CheckerOp> {
        None
    }
}
