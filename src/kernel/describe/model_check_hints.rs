//! Hints for the model checker.

use sim::{NodeId, Protocol, World};

/// The model checker's options and inputs for a system.
pub trait ModelCheckHints: Protocol {
    /// The names of state projections whose distinct values the model checker can count.
    const PROJECTIONS: &'static [&'static str] = &[];
    /// The model checker's default options, as `(name, value)`.
    const MODEL_CHECK_OPTIONS: &'static [(&'static str, &'static str)] = &[];

    /// Returns the projection with a name from [`ModelCheckHints::PROJECTIONS`].
    fn projection(_name: &str) -> Option<fn(&World<Self>) -> u64> {
        None
    }

    /// Returns a client's `ordinal`-th input, from 0. The default takes it from the first workload.
    fn model_check_input(_config: &Self::Config, client: NodeId, ordinal: u32) -> Option<Self::Input> {
        let (kind, _) = Self::WORKLOADS.first()?;
        Self::workload(kind, client, u64::from(ordinal) + 1, 0)
    }

    /// Returns the inputs that the model checker may give to a node at any time.
    fn spontaneous_inputs(_node: &Self::Node) -> Vec<Self::Input> {
        Vec::new()
    }
}
