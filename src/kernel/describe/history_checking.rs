//! Consistency checking of the client history.

use checker_types::{Assumptions, ConsistencyModel, ModelKind, Value};
use sim::{Protocol, World};

/// A system's consistency guarantee, and its operations in the checker's format.
pub trait HistoryChecking: Protocol {
    /// The model of [`HistoryChecking::guarantee`]. It is a constant so that the system's own worker links only this
    /// model's checker; all checkers together are a third of a worker's code.
    const CHECKER_MODEL: Option<ModelKind> = None;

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

    /// Converts an operation for the checker. Returns `None` if it neither changes nor observes the state.
    fn checker_op(_operation: &Self::Operation, _response: Option<&Self::Response>) -> Option<CheckerOp> {
        None
    }

    /// Replaces [`HistoryChecking::checker_op`] in a run with external clients, whose requests may need another model.
    fn external_checker_op(operation: &Self::Operation, response: Option<&Self::Response>) -> Option<CheckerOp> {
        Self::checker_op(operation, response)
    }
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
