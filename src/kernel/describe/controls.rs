//! Scenarios, commands and node menus.

use sim::{NodeId, Protocol, World};
use text::Text;

use crate::StoreMode;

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

    /// Returns a hash of the client-visible data of each running server, to detect convergence in a comparison.
    fn replica_hashes(_world: &World<Self>) -> Vec<u64> {
        Vec::new()
    }

    /// Converts a node label from a released script to its current spelling.
    fn migrate_label(label: &str) -> String {
        label.to_owned()
    }

    /// Returns the protocol's commands in a node's menu.
    fn node_actions(_world: &World<Self>, _id: NodeId) -> Vec<NodeAction> {
        Vec::new()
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
