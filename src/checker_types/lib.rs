//! The plain data that checkers share with protocols and the page: values, model names and verdicts.
//!
//! This crate has no algorithms, so that editing a checker does not rebuild its other dependents.

mod model;
pub mod value;
pub mod verdict;

pub use model::{ModelKind, Premises, Property};
pub use value::Value;
pub use verdict::{Anomaly, Conflict, EventNumber, Illegal, Ruling, Step, Verdict};
