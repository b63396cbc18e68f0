//! Consistency checkers for histories of concurrent operations.
//!
//! A [`History`](history::History) lists the operations that clients invoked and their results. A
//! [`Model`](model::Model) is the sequential specification that the system should implement. A checker decides
//! whether some order of the operations is valid for the model and respects real time ([`linearizability`]) or each
//! process's own order ([`sequential`]). The entry points are [`models::check`] and [`models::Checker`].
//!
//! | Module | Purpose |
//! |---|---|
//! | [`history`], [`model`], [`models`] | The input, the `Model` trait, and the built-in models |
//! | [`linearizability`], [`sequential`] | The general depth-first searches, built on `pending_list` and `visited` |
//! | `sweep` | A breadth-first search for contended registers |
//! | `beam` | An incomplete search for histories with many indeterminate operations |
//! | `queue_intervals`, `queue_pairing` | Queues with unique values, and with repeated values |
//! | `incremental_order` | Maintains a valid order while a history grows |
//! | [`generator`] | Random histories for tests and benchmarks |
//!
//! # Invariants
//!
//! - `Holds` and `Violated` are exact. Heuristics only reorder or shorten the search; a check that is cancelled or runs
//!   out of memory returns `Unknown`.
//! - A failed operation had no effect. An indeterminate one may take effect at any time after its call, or never.
//! - Checks are deterministic: budgets count configurations, not time.

mod beam;
pub mod generator;
pub mod history;
mod incremental_order;
pub mod linearizability;
pub mod model;
pub mod models;
mod pending_list;
mod queue_intervals;
mod queue_pairing;
pub mod sequential;
mod sweep;
mod visited;

pub use checker_types::{report, value};
