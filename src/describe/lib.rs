//! The words in which a protocol shows itself: plain data in the viewer's vocabulary.
//!
//! A protocol fills these in; the lab adds what the world knows (who is up, what flies, which links are cut) and the
//! page draws them. There is no colour here, no pixel and no HTML, and nothing that only one protocol could use.

mod needs;
mod opinions;
mod ownership;
pub mod scenario;
pub mod sides;
mod stores;
mod tenure;
mod traffic;
mod waiting;

use std::fmt::Display;

use checker_types::Value;
pub use checker_types::{Assumptions, ConsistencyModel, ModelKind};
use serde::{Deserialize, Serialize};

pub use self::needs::{Deadline, Limit, Need, deadlines};
pub use self::opinions::{Opinion, Opinions};
pub use self::ownership::{Admission, Belief, Certainty, Emblem, Holder, Queue, Stamp, Strip, Ticket};
pub use self::stores::{Store, key_value_operation};
pub use self::tenure::{Figure, Reading, Tenure, Viewpoint};
pub use self::traffic::{Course, Load, Stream, Table};
pub use self::waiting::{Party, WaitsFor};
/// Who and when: nouns of the kernel that a viewer uses too.
pub use sim::{NodeId, NodeKind, OperationId, Span, Time};
use sim::{Protocol, Settings, World};
use text::Text;

/// How a node stands in its protocol; it decides the rim.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub enum Standing {
    /// One rim.
    #[default]
    Follower,
    /// Double rim, filled crown. Where the system says that another leads, or nobody, it is drawn as alone.
    Leader,
    /// Hollow crown: it leads by its own belief alone.
    Alone,
    /// Dotted rim.
    Looking,
    /// Thin rim and an eye.
    Observer,
    /// Catching up: a partial rim with the share done, in hundredths.
    Joining(u8),
}

/// What a protocol says of one node.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct NodeView {
    /// The role in a word or two: `primary`, `backup of n1`.
    pub label: Text,
    /// What else there is to say in a few words, a paler line below: `SNAP 40 %`, `votes n5`.
    pub detail: Text,
    /// The first word of the role, for selectors such as `crash primary`.
    pub role: String,
    pub standing: Standing,
    /// Epoch, term or promotion number, with its letter: `e4`.
    pub epoch: Option<Epoch>,
    /// The epoch is older than the highest that exists.
    pub behind: bool,
    /// At most two timers as arcs that empty.
    pub gauges: Vec<Gauge>,
    /// Last and committed position, as the log's own cells are labelled.
    pub last: Option<String>,
    pub committed: Option<String>,
    pub lane: Option<Lane>,
    /// The lane's title, where that stands beside the node on the stage as well: `revisions`.
    pub lane_title: Option<Text>,
    /// How long a client's session lasts by its own clock, if nobody hears from it.
    pub session: Option<Gauge>,
    /// The tree or the map that it keeps for all, in the order to be shown: beside the stage.
    pub tree: Vec<Leaf>,
    /// How far it is in a log that others have too: what scripts wait for.
    pub progress: Vec<Progress>,
    /// Label and value, for the inspector.
    pub rows: Vec<Row>,
    /// Facts on how something waits for others: a vote count, acknowledgements of a position.
    pub tallies: Vec<Tally>,
    /// What its threads do, each line by line.
    pub programs: Vec<Program>,
    /// For whom it votes, in an election by pointing: a needle. What it has counted is the first of the tallies.
    pub vote_for: Option<NodeId>,
    /// What it has to do with each of the others: a petal at its rim on that one's side.
    pub petals: Vec<(NodeId, Petal)>,
    /// What it gives away, and who waits for it.
    pub queues: Vec<Queue>,
    /// What it takes itself to hold.
    pub beliefs: Vec<Belief>,
    pub strip: Option<Strip>,
    pub emblem: Option<Emblem>,
    /// How much it has to do, where that is what it is about.
    pub load: Option<Load>,
    /// Calls that it makes, where they are many.
    pub streams: Vec<Stream>,
}

impl NodeView {
    /// Whether it takes part in an election: what it has counted is the first of its tallies.
    pub fn is_voting(&self) -> bool {
        self.vote_for.is_some() || self.petals.iter().any(|(_, petal)| matches!(petal, Petal::Vote(_)))
    }
}

/// What one node has to do with another.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Petal {
    /// It asked for the other's vote, in an election by asking.
    Vote(Vote),
    /// It gives the other its log.
    Flow(Flow),
}

/// How a log is passed on.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Flow {
    /// One message at a time, until it is known where the logs agree.
    Probe,
    /// One after another, without waiting for answers.
    Stream,
    /// The whole state.
    Snapshot,
}

/// A number whose hue is shared by everything that belongs to it.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub struct Epoch {
    pub of: Reign,
    pub number: u64,
}

/// What is counted.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub enum Reign {
    Epoch,
    Term,
    Promotion,
}

impl Reign {
    /// It stands before the number: `e4`.
    pub fn letter(self) -> char {
        match self {
            Reign::Epoch => 'e',
            Reign::Term => 't',
            Reign::Promotion => 'p',
        }
    }
}

/// A node has dealt with a log up to an entry, in one of several ways: `applied` 8.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Progress {
    pub word: String,
    pub upto: u64,
}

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

/// A thread: its lines, and the one that it performs next.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Program {
    /// Its name: `t1`.
    pub title: String,
    /// How it stands, in a few words: `sleeps: t2 has a`.
    pub state: Text,
    pub lines: Vec<String>,
    /// Counted in lines, the first being 0; none where it has no line to perform.
    pub current: Option<u32>,
}

/// One entry of a tree or a map.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Leaf {
    /// How far below the top it stands.
    pub depth: u32,
    pub name: String,
    pub value: String,
    /// Whose it is, where it goes with somebody, and how long that one still has.
    pub owner: Option<Text>,
    pub gauge: Option<Gauge>,
    /// Who is told of its next change.
    pub watchers: Vec<String>,
}

/// A timer: it was set for `span` and fires at `ends`, both on the world's clock.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Gauge {
    pub label: Text,
    pub ends: Time,
    pub span: Span,
}

/// The first two set timers of a node that have a label.
pub fn gauges<P: Protocol>(
    world: &World<P>,
    id: NodeId,
    label: impl Fn(&P::Timer) -> Option<&'static str>,
) -> Vec<Gauge> {
    let timers = world.host(id).timers();
    let gauges = timers.filter_map(|(timer, armed)| {
        Some(Gauge { label: label(timer)?.into(), ends: armed.fires_at, span: armed.span })
    });
    gauges.take(2).collect()
}

/// A log, drawn as cells with pointers; only its tail travels.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Lane {
    /// How many entries stand before the first cell.
    pub before: u64,
    /// Up to where a snapshot has taken their place; empty if they are there.
    pub snapshot: String,
    pub cells: Vec<Cell>,
    pub pointers: Vec<Pointer>,
    /// Who still stands before the first cell.
    pub behind: Vec<String>,
}

/// Cells that travel: the newest of a log.
const CELLS: u64 = 16;

impl Lane {
    /// The newest entries of a log that ends with number `last`, where a snapshot has taken the place of those up to number
    /// `base`, whose name is `named`. `cells` makes those behind a number.
    pub fn newest(last: u64, base: u64, named: impl Display, cells: impl FnOnce(u64) -> Vec<Cell>) -> Lane {
        let before = last.saturating_sub(CELLS).max(base);
        let snapshot = if before > 0 && before == base { named.to_string() } else { String::new() };
        Lane { before, snapshot, cells: cells(before), ..Lane::default() }
    }
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Cell {
    pub label: String,
    pub title: Text,
    pub epoch: Option<Epoch>,
    pub state: CellState,
}

/// Filled is agreed; a foot is applied; dashed is not durable.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub enum CellState {
    Volatile,
    Durable,
    Committed,
    Applied,
    Truncated,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Pointer {
    /// Counted in cells of the lane, the first being 0.
    pub cell: u32,
    pub label: Text,
}

/// Who has answered and who is still awaited: `3 needs 2 of 3`.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Tally {
    pub title: Text,
    pub needed: u32,
    pub votes: Vec<(NodeId, Vote)>,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Vote {
    Given,
    Awaited,
    Refused,
}

/// What a message looks like in flight.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Tag {
    /// The protocol's short name with a position: `APPEND 3`.
    pub label: String,
    pub shape: Shape,
    pub fill: Fill,
    pub epoch: Option<Epoch>,
    pub rows: Vec<Row>,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Shape {
    /// Diamond.
    Election,
    /// Square.
    Proposal,
    /// Square with a tick.
    Decision,
    /// A wide block, as long as it is large.
    Bulk,
    /// A dot; the routine never slows the clock.
    Routine,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Fill {
    Request,
    /// Paper, with plus or minus.
    Reply {
        positive: bool,
    },
    /// Solid: what it carries is agreed.
    Agreed,
}

/// One line of the legend, shown while something of the kind is on stage.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct LegendLine {
    pub shape: Shape,
    pub fill: Fill,
    pub words: Text,
}

/// Nodes that belong together for now: a side of a partition, or those that have not heard of a decision.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Territory {
    pub members: Vec<NodeId>,
    /// How many of how many it has of those that count, where they are counted: 3 of 5.
    pub share: Option<(u32, u32)>,
    /// `quorum`, `in doubt`
    pub says: Text,
    /// It can go on: washed and outlined boldly.
    pub able: bool,
}

/// An acknowledged write and how many of the voters hold it on disk now.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct LedgerEntry {
    pub label: String,
    pub epoch: Option<Epoch>,
    pub at: Time,
    pub holders: u32,
    pub lost: bool,
}

/// Acknowledged writes and where they stand.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Ledger {
    /// Newest last; the newest few hundred are enough.
    pub entries: Vec<LedgerEntry>,
    pub kept: u32,
    pub lost: u32,
    /// How many nodes could hold a write.
    pub voters: u32,
}

/// Something a person can ask of a node in the protocol's own words.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct OwnVerb {
    /// What stands on the button: `Promote`.
    pub word: &'static str,
    /// The input, as a script says it after the node's name: `promote`.
    pub input: String,
    pub refused: Option<Text>,
}

/// A step of a node at which a person can have it stop: just before it does what the effect is called.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Trap {
    /// `Die before its vote`
    pub word: &'static str,
    /// `crash` or `pause`, as in a script.
    pub command: &'static str,
    /// A message's name, `write`, `sync` or `answer`.
    pub before: &'static str,
}

/// What clients may rely on in what they see, whatever goes on inside.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Guarantee {
    /// The machine that they believe to be talking to.
    pub model: ModelKind,
    pub property: ConsistencyModel,
    pub premises: Assumptions,
}

/// An operation in a judge's words: its function, and what was asked or, once it ended, what was answered.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Said {
    pub function: &'static str,
    pub value: Value,
}

/// A protocol that can show itself, with all it brings for the lab.
pub trait Describe: Protocol {
    /// Scenario files by name, as text; the first is the opening of the page.
    const SCENARIOS: &'static [(&'static str, &'static str)];
    /// What it says, and its translation: its own table, and those of the protocols that it is composed of.
    const CHINESE: &'static [&'static str];
    /// Spellings of the last release that scripts can still use, in the format of [`Describe::CHINESE`]: the current message name, label,
    /// answer, failure reason, milestone name or timer name, then the released one.
    const RELEASED: &'static [&'static str] = &[];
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
    /// Functions of states by which a search can count them; see [`Describe::projection`].
    const PROJECTIONS: &'static [&'static str] = &[];
    /// Options that a search sets unless told otherwise.
    const EXPLORING: &'static [(&'static str, &'static str)] = &[];
    /// Terms of art with a sentence each.
    const NAMES: &'static [(&'static str, &'static str)];

    /// The parts that a node can play, as selectors such as `crash primary` name them.
    const ROLES: &'static [&'static str];

    /// The ways in which it keeps data for clients, where it does.
    const STORES: &'static [Store] = &[];

    /// A fingerprint of what each server that is up has for clients.
    fn copies(_world: &World<Self>) -> Vec<u64> {
        Vec::new()
    }

    /// Whether somebody leads in this system; where nobody does, nobody is missed.
    const HAS_LEADER: bool = true;
    /// Who comes to lead, in a clause.
    const LEADS_BY: &'static str = "";
    /// The option that says how long somebody who is silent keeps what it has; none where nobody does.
    const HOLDS_FOR: &'static str = "";
    /// Whether its notes tell what becomes of operations; otherwise their answers are told.
    const TELLS_OPERATIONS: bool = true;

    /// One node; while it is down, what its disk would tell.
    fn node(world: &World<Self>, id: NodeId) -> NodeView;
    fn tag(world: &World<Self>, from: NodeId, body: &Self::Message) -> Tag;
    fn legend() -> Vec<LegendLine>;
    /// Who leads now, seen by whoever decides that in this system; none where nobody does.
    fn leader(world: &World<Self>) -> Option<(NodeId, Option<Epoch>)>;
    fn ledger(_world: &World<Self>) -> Ledger {
        Ledger::default()
    }
    fn territories(_world: &World<Self>) -> Vec<Territory> {
        Vec::new()
    }
    /// Parts of nodes that have failed by themselves, such as a process that was killed, each in words of its own.
    fn casualties(_world: &World<Self>) -> Vec<Text> {
        Vec::new()
    }
    fn waits(_world: &World<Self>) -> Vec<WaitsFor> {
        Vec::new()
    }
    /// What has to be there for anybody to be served, and whether it is.
    fn needs(_world: &World<Self>) -> Vec<Need> {
        Vec::new()
    }
    /// What ends by itself, where somebody may wait for that.
    fn deadlines(_world: &World<Self>) -> Vec<Deadline> {
        Vec::new()
    }
    /// What the rows of ownership or of progress are now, each subject's in the order to be shown.
    fn tenures(_world: &World<Self>) -> Vec<Tenure> {
        Vec::new()
    }
    /// The protocol's own readout, always the same lines in the same order.
    fn figures(_world: &World<Self>) -> Vec<Figure> {
        Vec::new()
    }
    /// What became of calls over time.
    fn courses(_world: &World<Self>) -> Vec<Course> {
        Vec::new()
    }
    fn tables(_world: &World<Self>) -> Vec<Table> {
        Vec::new()
    }
    /// What members take each other for, where that is what the system is about.
    fn opinions(_world: &World<Self>) -> Opinions {
        Opinions::default()
    }
    /// The projection of a name out of [`Describe::PROJECTIONS`].
    fn projection(_name: &str) -> Option<fn(&World<Self>) -> u64> {
        None
    }
    /// How a node stands, as an older script has it, in today's words.
    fn in_todays_words(words: &str) -> String {
        words.to_owned()
    }
    /// Whether clients are set to do what the claims are made for. A hunt draws no other settings: what a lesson shows on
    /// purpose is no find.
    fn is_proper(_settings: &Settings) -> bool {
        true
    }
    /// What a client offers for the `ordinal`-th time in a search.
    fn offer(_config: &Self::Config, client: NodeId, ordinal: u32) -> Option<Self::Input> {
        let (kind, _) = Self::WORKLOADS.first()?;
        Self::workload(kind, client, u64::from(ordinal) + 1, 0)
    }
    /// What a node might do of its own accord at any time, for a search to try.
    fn choices(_node: &Self::Node) -> Vec<Self::Input> {
        Vec::new()
    }
    fn verbs(_world: &World<Self>, _id: NodeId) -> Vec<OwnVerb> {
        Vec::new()
    }
    /// The steps at which it is instructive for a node to stop.
    fn traps(_world: &World<Self>, _id: NodeId) -> &'static [Trap] {
        &[]
    }
    /// What clients are promised now; none where nothing is that a history of theirs could show.
    fn guarantee(_world: &World<Self>) -> Option<Guarantee> {
        None
    }
    /// Why clients are promised nothing any more, where they were at first.
    fn over(_world: &World<Self>) -> Option<&'static str> {
        None
    }
    /// Which of its client's processes asked for it, where the client has several that do: `t1`.
    fn process(_operation: &Self::Operation) -> Option<String> {
        None
    }
    /// An output in words of its own, for the trace.
    fn says(_output: &Self::Output) -> Option<Text> {
        None
    }
    /// An answer as users see it. Override this if answers contain words that need translation.
    fn answer(answer: &Self::Response) -> Text {
        Text::data(answer)
    }
    /// An operation as a judge reads it; none if it neither changes anything nor tells anything.
    fn said(_operation: &Self::Operation, _answer: Option<&Self::Response>) -> Option<Said> {
        None
    }
}
