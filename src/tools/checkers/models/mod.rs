//! The built-in models. Each parses recorded operations into its own, and `checker.rs` selects its algorithms.

mod append_order;
mod balances;
mod bank;
mod bits;
mod checker;
mod conflict;
mod fenced_lock;
mod incremental;
pub mod key_value;
mod list_append;
mod multi_register;
mod mutex;
mod mvcc;
mod narrowing;
mod precedence;
mod prefix;
mod queue;
mod queue_direct;
mod recorded;
mod register;
mod rope;
mod set;
mod versioned;

use text::Diagnostic;

use crate::history::History;
use crate::linearizability::KeepGoing;
use crate::report::CheckReport;
pub use checker::Checker;
pub use checker_types::{Assumptions, ConsistencyModel, ModelKind};
pub use conflict::find_conflict;
pub use incremental::IncrementalChecker;

/// Whether a successful cas from nil shows that the registers were initially empty.
pub fn starts_empty(history: &History) -> bool {
    register::has_cas_from_nil(history)
}

/// Checks a history against a model. This links the checkers of all models; [`Checker`] links only one.
///
/// # Errors
/// The first operation that the model does not support.
pub fn check(
    history: &History,
    kind: ModelKind,
    assumptions: &Assumptions,
    consistency: ConsistencyModel,
    keep_going: KeepGoing,
) -> Result<CheckReport, Diagnostic> {
    Checker::of(kind).check(history, assumptions, consistency, keep_going)
}

/// Returns an incremental checker for a growing history, or `None` if the model has none.
pub fn incremental_checker(
    kind: ModelKind,
    assumptions: &Assumptions,
    consistency: ConsistencyModel,
) -> Option<Box<dyn IncrementalChecker>> {
    Checker::of(kind).incremental(assumptions, consistency)
}
