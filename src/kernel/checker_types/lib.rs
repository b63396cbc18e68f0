//! The plain data that checkers share with protocols and the page: the [`Value`]s of operations, the parameters of a
//! check ([`ModelKind`], [`Assumptions`], [`ConsistencyModel`]) and its result ([`CheckReport`]).
//!
//! Operations are always identified by their index in the history, and points in time by an [`EventNumber`].
//!
//! This crate has no algorithms, so that editing a checker does not rebuild its other dependents.

mod model;
pub mod report;
pub mod value;

pub use model::{Assumptions, ConsistencyModel, ModelKind};
pub use report::{Anomaly, AnomalyStep, CheckReport, Citation, Conflict, EventNumber, HistoryViolation, Verdict};
pub use value::Value;
