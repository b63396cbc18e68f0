//! Scenarios, commands and node menus.

use sim::{NodeId, NodeKind, Protocol, World};
use text::Text;

use crate::StoreMode;
use crate::experiments::Experiment;
use crate::resizing::Resizing;

/// The ways in which users and scripts operate a system.
pub trait Controls: Protocol {
    /// The name and script of each scenario; see [`scenarios!`](crate::scenarios). The page opens the first.
    const SCENARIOS: &'static [(&'static str, &'static str)];
    /// Every input that [`Protocol::parse_input`] accepts, as an example script line and a description; one list per
    /// embedded protocol.
    const COMMANDS: &'static [&'static [(&'static str, &'static str)]] = &[];
    /// Every flag that [`Protocol::parse_start_flags`] accepts, as a complete example line and a description. The page
    /// offers each for the nodes of the example's kind, with the running nodes in place of a list of nodes.
    const START_FLAGS: &'static [(&'static str, &'static str)] = &[];
    /// Terms and their one-sentence definitions.
    const GLOSSARY: &'static [(&'static str, &'static str)] = &[];
    /// Tables of released spellings that scripts can still use, as pairs of lines: the current message name, label,
    /// response, failure reason, or the name of a milestone, timer or property, then the released one.
    const LEGACY_SPELLINGS: &'static [&'static str] = &[];
    /// The configurations in which the system can be compared with others as a key-value store.
    const STORES: &'static [StoreMode] = &[];
    /// The workloads of a resilience report that are not among [`Protocol::WORKLOADS`], from which the fuzzer samples.
    const STEADY_WORKLOADS: &'static [&'static str] = &[];

    /// The three experiments that the page offers.
    const EXPERIMENTS: &'static [Experiment<Self>] = &[];
    /// How servers are added and removed.
    const RESIZING: Resizing<Self> = Resizing::Fixed;
    /// The input that points a client at the server whose name follows it: `use`.
    const CONNECT_INPUT: Option<&'static str> = None;

    /// The five options that matter most. If empty, they are the first five.
    const MAIN_OPTIONS: &'static [&'static str] = &[];

    /// Returns a hash of the client-visible data of each running server, to detect convergence in a comparison.
    fn replica_hashes(_world: &World<Self>) -> Vec<u64> {
        Vec::new()
    }

    /// Converts a node label from a released script to its current spelling.
    fn migrate_label(label: &str) -> String {
        label.to_owned()
    }

    /// Returns the protocol's commands in a node's menu. The fuzzer samples those of the initial state by position.
    fn node_actions(_world: &World<Self>, _id: NodeId) -> Vec<NodeAction> {
        Vec::new()
    }

    /// Returns the labels of the commands and failpoints that a node's menu shows at once, best first. The first two that
    /// are enabled are used. Without labels, they are a client's or instance's first two commands, or a server's first.
    fn preferred_actions(_world: &World<Self>, _id: NodeId) -> &'static [&'static str] {
        &[]
    }

    /// Returns commands to other nodes that recover from the crash of this one, such as a promotion.
    fn failover_actions(_world: &World<Self>, _crashed: NodeId) -> Vec<(NodeId, NodeAction)> {
        Vec::new()
    }

    /// Whether a node's menu offers disk faults.
    fn has_disk(world: &World<Self>, id: NodeId) -> bool {
        matches!(world.roster().get(id).kind, NodeKind::Server | NodeKind::Broker | NodeKind::Coordinator)
    }

    /// Returns the failpoints that a node's menu offers.
    fn failpoints(_world: &World<Self>, _id: NodeId) -> &'static [FailpointPreset] {
        &[]
    }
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

impl NodeAction {
    /// Creates enabled actions from `(label, input)` pairs.
    pub fn list(actions: &[(&'static str, &str)]) -> Vec<NodeAction> {
        let action = |&(label, input): &(_, &str)| NodeAction { label, input: input.to_owned(), disabled_reason: None };
        actions.iter().map(action).collect()
    }

    pub fn new(label: &'static str, input: impl Into<String>) -> NodeAction {
        NodeAction { label, input: input.into(), disabled_reason: None }
    }

    /// Disables the action for `reason` if `condition` holds.
    pub fn disabled_if(self, condition: bool, reason: &'static str) -> NodeAction {
        NodeAction { disabled_reason: self.disabled_reason.or(condition.then(|| reason.into())), ..self }
    }
}

/// A client's part in a lock, from which its lock commands follow.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct LockUse<'a> {
    name: &'a str,
    is_requested: bool,
    is_held: bool,
}

impl<'a> LockUse<'a> {
    /// Selects the lock that `client` uses, or else one that another client uses, or else `printer`. `requests` has each
    /// client's locks, and whether it holds them.
    pub fn of(client: NodeId, requests: impl Iterator<Item = (NodeId, &'a str, bool)>) -> LockUse<'a> {
        let best = requests.min_by_key(|(id, _, is_held)| (*id != client, !is_held));
        let (id, name, is_held) =
            best.map_or((None, "printer", false), |(id, name, is_held)| (Some(id), name, is_held));
        let is_requested = id == Some(client);
        LockUse { name, is_requested, is_held: is_requested && is_held }
    }

    pub fn lock(self) -> NodeAction {
        NodeAction::new("Lock", format!("lock {}", self.name))
            .disabled_if(self.is_requested, "the lock is already held or requested")
    }

    /// Writes `value` to the resource that the lock guards.
    pub fn write(self, label: &'static str, value: &str) -> NodeAction {
        self.for_holder(NodeAction::new(label, format!("write {} {value}", self.name)))
    }

    pub fn unlock(self) -> NodeAction {
        self.for_holder(NodeAction::new("Unlock", format!("unlock {}", self.name)))
    }

    fn for_holder(self, action: NodeAction) -> NodeAction {
        action.disabled_if(!self.is_held, "lock not held")
    }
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
