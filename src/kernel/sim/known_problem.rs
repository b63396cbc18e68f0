//! Failures that a model shares with the real product.

/// A stall or flood that the real product has too. A run that shows one neither passes nor has found a new bug.
///
/// The code that recognises it reads the nodes' state, and never calls the rule that causes it: a bug in that rule would
/// otherwise excuse itself.
#[derive(Debug, PartialEq, Eq)]
pub struct KnownProblem {
    /// As in `expect known problem NAME`.
    pub name: &'static str,
    /// A clause for the status line.
    pub summary: &'static str,
    /// The cause in the product, and the remedy.
    pub explanation: &'static str,
}
