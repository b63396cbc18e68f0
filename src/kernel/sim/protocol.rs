//! The traits that a protocol implements.

use std::fmt::{Debug, Display};
use std::hash::Hash;

use text::{Inspect, Text, text};

use super::background::BackgroundWorkload;
use super::context::Context;
use super::id::{NodeId, Roster};
use super::known_problem::KnownProblem;
use super::settings::{InvalidSetting, OptionSpec, SeededBug, Settings};
use super::trace::TraceEvent;
use super::world::World;

/// The bounds on everything that is stored in a world.
pub trait StateValue: Clone + Eq + Hash + Debug + Send + Sync + 'static {}
impl<T: Clone + Eq + Hash + Debug + Send + Sync + 'static> StateValue for T {}

/// The transport of a message.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum Route {
    /// Like UDP: may be lost, duplicated or reordered.
    Datagram,
    /// Like TCP: in order, over the connection with this channel number; lost only with the connection.
    Stream(u8),
}

/// The types that a node exchanges with the world. An embedded protocol needs only these; see [`Context::embed`].
pub trait ProtocolTypes: StateValue {
    type Message: StateValue + Inspect;
    type Timer: StateValue + Ord;
    /// One entry of a file on disk.
    type Record: StateValue + Inspect;
    /// A command to a node. It is displayed as a script spells it.
    type Input: StateValue + Display;
    /// An event for the parent protocol or, in a root protocol, for the ghost state.
    type Output: StateValue + Inspect;
    /// An operation in the client history.
    type Operation: StateValue + Display;
    /// The response to a successful operation.
    type Response: StateValue + Display;

    /// The short names of messages, indexed by [`ProtocolTypes::message_kind`].
    const MESSAGES: &'static [&'static str];
    /// The names of files, indexed by [`ProtocolTypes::file`].
    const FILES: &'static [&'static str] = &["log"];

    /// Returns the message's index in [`ProtocolTypes::MESSAGES`].
    fn message_kind(message: &Self::Message) -> u8;
    fn route(message: &Self::Message) -> Route;
    /// Returns the size on the wire, in bytes.
    fn size(_message: &Self::Message) -> u32 {
        64
    }
    /// Whether this is background traffic, such as a ping or a renewal. Playback neither slows down nor waits for it.
    fn is_routine(_message: &Self::Message) -> bool {
        false
    }
    /// Whether a routine message carries a request piggybacked, as gossip does. Free play slows down for it.
    fn carries_request(_message: &Self::Message) -> bool {
        false
    }
    /// Whether messages of this kind are so frequent that only their flow is drawn. Playback stays uniform meanwhile.
    fn is_bulk_traffic(_message: &Self::Message) -> bool {
        false
    }
    /// Returns the file of a record. Files are recovered independently, so records must not depend on order across files.
    fn file(_record: &Self::Record) -> u8 {
        0
    }
    /// Returns a timer's name in scripts and on the stage.
    fn timer_name(timer: &Self::Timer) -> String;
    /// Whether the timer represents work instead of waiting, such as a thread's next instruction. It is shown like a
    /// message and does not count against the model checker's timer limit.
    fn is_step(_timer: &Self::Timer) -> bool {
        false
    }
    /// Whether the timer stands for the time that it takes to answer a message. An exchange that it paces is still endless.
    fn is_processing_delay(_timer: &Self::Timer) -> bool {
        false
    }
}

/// A complete protocol that a [`World`] can run. All methods must be deterministic.
pub trait Protocol: ProtocolTypes {
    /// The identifier in scripts, links and the command line.
    const NAME: &'static str;
    /// The name in the menu.
    const TITLE: &'static str;
    /// One sentence for the menu.
    const SUMMARY: &'static str;
    /// An example input that any client accepts, for error hints: `put x 1`.
    const SAMPLE_INPUT: &'static str = "";

    /// Distinguishes the nodes of the roster at boot, such as server and client.
    type Role: StateValue + Copy;
    /// The parsed options and seeded bugs.
    type Config: StateValue;
    /// The volatile state of one process; a crash discards it.
    type Node: StateValue;
    /// The durable state: the result of replaying all synced records.
    type Stable: StateValue + Default;
    /// History variables for properties that a single state cannot decide. Nodes cannot read them. They may drop only
    /// what no later event can turn into a violation.
    type Ghost: StateValue + Default;

    /// The system's own options, cluster size first. [`NETWORK_OPTIONS`](crate::NETWORK_OPTIONS) are added to them.
    const OPTIONS: &'static [OptionSpec] = &[];
    const SEEDED_BUGS: &'static [SeededBug] = &[];
    /// Every milestone that a node passes to [`Context::mark`].
    const MILESTONES: &'static [Milestone] = &[];
    const PROPERTIES: &'static [Property<Self>] = &[];
    /// Every known problem that a property can report.
    const KNOWN_PROBLEMS: &'static [&'static KnownProblem] = &[];
    /// The `option` lines of a new cluster on the page, where the default has to stay for the sake of released scripts.
    const NEW_CLUSTER_OPTIONS: &'static str = "";

    /// Checks the constraints between options. Scripts, links and the page report the error; the fuzzer avoids such settings.
    ///
    /// # Errors
    /// The product would refuse to start with these settings.
    fn validate(_settings: &Settings) -> Result<(), InvalidSetting> {
        Ok(())
    }
    /// Parses the settings, once per run.
    fn configure(settings: &Settings) -> Self::Config;
    /// Lists the nodes of the run.
    fn roster(config: &Self::Config) -> Roster<Self::Role>;

    /// Starts a process, both at time zero and after a crash.
    fn boot(info: BootInfo<'_, Self>, stable: &Self::Stable, ctx: &mut Context<'_, Self>) -> Self::Node;
    /// Handles one event. A step cannot fail: a rejection is a message or an output.
    fn step(node: &mut Self::Node, event: super::event::Event<Self>, ctx: &mut Context<'_, Self>);
    /// Applies a record to the durable state when its sync completes.
    fn replay(stable: &mut Self::Stable, record: &Self::Record);
    /// Whether the process accepts connections on this channel. Otherwise its host refuses them.
    fn is_listening(_node: &Self::Node, _channel: u8) -> bool {
        true
    }
    /// Erases one file from the durable state. The default erases everything, which is right for a single file.
    fn erase(stable: &mut Self::Stable, _file: u8) {
        *stable = Self::wiped_stable();
    }
    /// The durable state of a wiped disk. Override it if the product prepares its data directory before it first serves, and
    /// so can tell a wiped disk from one to which the model has not written yet.
    fn wiped_stable() -> Self::Stable {
        Self::Stable::default()
    }
    /// Whether a process keeps running after a failed sync. Most products exit, so that memory never diverges from disk.
    const SURVIVES_DISK_ERRORS: bool = false;
    /// Handles a failed sync if [`Protocol::SURVIVES_DISK_ERRORS`] is set. The file's unsynced records are lost.
    fn on_disk_error(_node: &mut Self::Node, _stable: &Self::Stable, _ctx: &mut Context<'_, Self>) {}

    /// Parses the text after the node's name in a script line.
    ///
    /// # Errors
    /// A message for the user.
    fn parse_input(text: &str) -> Result<Self::Input, Text>;
    /// Parses the flags of `restart n1 --flag ...`, from `--` on. The node boots as usual and gets the input as its first event.
    ///
    /// # Errors
    /// The flags are unknown or malformed.
    fn parse_start_flags(_text: &str) -> Result<Self::Input, Text> {
        Err(text!("this system has no start flags"))
    }
    /// The input that `stop` (SIGTERM) gives to a node of any role, at most once per process. The node calls
    /// [`Context::exit`] when it has shut down. With `None`, `stop` is a process crash.
    fn stop_input() -> Option<Self::Input> {
        None
    }
    /// Generates a client's `ordinal`-th input in the workload `kind` from 64 uniform random bits.
    fn workload(_kind: &str, _client: NodeId, _ordinal: u64, _bits: u64) -> Option<Self::Input> {
        None
    }
    /// The name and description of each workload.
    const WORKLOADS: &'static [(&'static str, &'static str)] = &[];
    /// The workload of `workload on`.
    const BACKGROUND_WORKLOAD: Option<BackgroundWorkload<Self>> = None;
    /// The milestones that end the wait for a timeout after a fault, other than a change of leader. Free play
    /// fast-forwards to them.
    const RECOVERY_MILESTONES: &'static [&'static str] = &[];

    /// Whether an output is addressed to a real client, on whose behalf the node relays requests. A live run passes such
    /// outputs on; every other run treats them like any output. See [`EXTERNAL_CLIENTS`](crate::EXTERNAL_CLIENTS).
    fn is_external(_output: &Self::Output) -> bool {
        false
    }

    /// Updates the ghost state. Called for every trace event.
    fn observe(_ghost: &mut Self::Ghost, _observation: Observation<'_, Self>) {}
}

/// The static information that a node gets at boot.
pub struct BootInfo<'a, P: Protocol> {
    pub role: P::Role,
    pub config: &'a P::Config,
    pub roster: &'a Roster<P::Role>,
}

/// A trace event as passed to [`Protocol::observe`].
pub struct Observation<'a, P: Protocol> {
    pub now: super::time::Time,
    pub node: NodeId,
    pub event: &'a TraceEvent<'a, P>,
}

/// A notable protocol event. It is marked on the timeline, and scripts can wait for it with `until`.
#[derive(Clone, Copy, Debug)]
pub struct Milestone {
    /// As in `until NAME`: `backup promoted`.
    pub name: &'static str,
    /// The label shown to users.
    pub title: &'static str,
}

/// When a property must hold.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Expectation {
    /// In every state: an invariant.
    Always,
    /// In at least one state of the run, which shows that the run was not trivial.
    Sometimes,
    /// After faults have healed and the run has settled: a liveness property.
    Eventually,
}

/// A named predicate over a world.
pub struct Property<P: Protocol> {
    pub name: &'static str,
    /// The property as a sentence.
    pub description: &'static str,
    pub expectation: Expectation,
    pub check: fn(&World<P>) -> PropertyResult,
    /// See [`Property::with_inputs`].
    pub inputs: Option<InputDigest<P>>,
    /// See [`Property::with_node_inputs`].
    pub node_inputs: Option<NodeInputDigest<P>>,
}

/// Returns a digest of a part of a world.
pub type InputDigest<P> = fn(&World<P>) -> u64;
/// Returns a digest of a part of one node's host.
pub type NodeInputDigest<P> = fn(&World<P>, NodeId) -> u64;

impl<P: Protocol> Property<P> {
    /// Declares an invariant.
    pub const fn always(name: &'static str, description: &'static str, check: fn(&World<P>) -> PropertyResult) -> Self {
        Property { name, description, expectation: Expectation::Always, check, inputs: None, node_inputs: None }
    }

    /// Makes the check incremental: after an event, it runs only if one of its digests has changed. Together, the
    /// digests must change whenever its result does; [`Settings::audits_inputs`] tests that.
    ///
    /// `inputs` is called after every event. Properties with the same function share one call.
    pub const fn with_inputs(self, inputs: InputDigest<P>) -> Self {
        Property { inputs: Some(inputs), ..self }
    }

    /// Like [`Property::with_inputs`], with one digest per node. It is called only for the nodes that an event changed,
    /// so it may read only that node's host and the configuration.
    pub const fn with_node_inputs(self, node_inputs: NodeInputDigest<P>) -> Self {
        Property { node_inputs: Some(node_inputs), ..self }
    }

    /// Declares a property that must hold in at least one state.
    pub const fn sometimes(
        name: &'static str,
        description: &'static str,
        check: fn(&World<P>) -> PropertyResult,
    ) -> Self {
        Property { name, description, expectation: Expectation::Sometimes, check, inputs: None, node_inputs: None }
    }

    /// Declares a liveness property.
    pub const fn eventually(
        name: &'static str,
        description: &'static str,
        check: fn(&World<P>) -> PropertyResult,
    ) -> Self {
        Property { name, description, expectation: Expectation::Eventually, check, inputs: None, node_inputs: None }
    }
}

// Deriving these would require `P: Copy`.
impl<P: Protocol> Clone for Property<P> {
    fn clone(&self) -> Self {
        *self
    }
}

impl<P: Protocol> Copy for Property<P> {}

/// The result of checking a [`Property`] in one state.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum PropertyResult {
    /// The precondition is not met, so there is nothing to check.
    Vacuous,
    Holds,
    Violated {
        message: Text,
        nodes: Vec<NodeId>,
    },
    /// A liveness property does not hold, for a reason that the real product shares.
    KnownProblem(&'static KnownProblem),
    /// A liveness property cannot be judged in this state, for this reason.
    Unchecked(&'static str),
}

impl PropertyResult {
    pub const NEEDS_LEADER: PropertyResult = PropertyResult::Unchecked("not checked while there is no leader");
    pub const NEEDS_ALL_NODES: PropertyResult = PropertyResult::Unchecked("not checked while a node is down or paused");

    /// Combines results into the first of the most serious ones.
    pub fn all(results: impl IntoIterator<Item = PropertyResult>) -> PropertyResult {
        let mut combined = PropertyResult::Vacuous;
        for result in results {
            if matches!(result, PropertyResult::Violated { .. }) {
                return result;
            }
            if result.digest() > combined.digest() {
                combined = result;
            }
        }
        combined
    }

    /// Returns a different number for each variant, as an input digest. A more serious result has a higher one.
    #[inline]
    pub fn digest(&self) -> u64 {
        match self {
            PropertyResult::Vacuous => 0,
            PropertyResult::Holds => 1,
            PropertyResult::Unchecked(_) => 2,
            PropertyResult::KnownProblem(_) => 3,
            PropertyResult::Violated { .. } => 4,
        }
    }
}
