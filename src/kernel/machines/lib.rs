//! Deterministic state machines, which protocols replicate and checkers use as sequential specifications.
//!
//! [`Machine`] is the interface to a replicated log; [`key_value::KeyValue`] and [`lock_table::LockTable`] implement it.
//! No machine reads a clock or a random source: the same operations in the same order give the same state.

#![deny(clippy::disallowed_macros, clippy::disallowed_methods, clippy::disallowed_types, clippy::float_arithmetic)]

pub mod bank;
mod bytes;
pub mod cas_register;
pub mod fence;
pub mod key_value;
pub mod ledger;
pub mod lock_table;
pub mod multi_register;
pub mod mutex;
pub mod queue;
pub mod register;
mod summary;

use std::fmt::{Debug, Display};
use std::hash::Hash;

use text::{Inspect, Text};

pub use bytes::Bytes;
pub use summary::OpSummary;

/// A replicated state machine: the same operations in the same order give the same responses and the same state.
pub trait Machine: Clone + Default + Eq + Hash + Debug + Inspect + Send + Sync + 'static {
    type Op: Clone + Eq + Hash + Debug + Inspect + Display + Send + Sync + 'static;
    /// The default is the response to a request that does not involve the machine.
    type Response: Clone + Default + Eq + Hash + Debug + Inspect + Display + Send + Sync + 'static;

    /// Applies an operation.
    fn apply(&mut self, op: &Self::Op) -> Self::Response;
    /// Like `apply`, for machines that record the log position of a change. Positions increase along the log.
    fn apply_at(&mut self, _position: u64, op: &Self::Op) -> Self::Response {
        self.apply(op)
    }
    /// Whether an operation is read-only, so that any replica may answer it with [`Machine::read`].
    fn is_read(op: &Self::Op) -> bool;
    fn read(&self, op: &Self::Op) -> Self::Response;
    /// Describes an operation's effect for users.
    fn summarize(_op: &Self::Op) -> OpSummary {
        OpSummary::None
    }

    /// Formats a response for users.
    fn response_text(response_text: &Self::Response) -> Text {
        Text::data(response_text)
    }
    /// Returns a hash that is equal for equal states on every platform.
    fn digest(&self) -> u64;
    /// The digest that a replica reports after every operation. A machine whose replicas are not compared that often
    /// returns a constant, which saves a pass over its state.
    fn digest_after_operation(&self) -> u64 {
        self.digest()
    }
    /// Serializes the state for a snapshot.
    fn encode(&self) -> Vec<u8>;
    /// Restores a snapshot. Corrupt bytes give some other state, which the digest reveals.
    fn decode(bytes: &[u8]) -> Self;
}
