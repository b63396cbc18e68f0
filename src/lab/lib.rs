//! The tools that work on runs: interactive sessions, the fuzzer, "Why?" and comparisons.
//!
//! Everything here sees a system only through [`engine::system::System`], and relies on determinism: the same settings and
//! schedule always give the same run, so any state can be recomputed instead of stored.
//!
//! - [`timeline`] seeks in a run, and [`pace`] sets the playback speed.
//! - [`session`] holds a user's branches and handles the page's interactive requests.
//! - [`fuzz`] samples runs with faults, and [`shrink`] minimizes a failing one.
//! - [`why`] finds causes by re-running without them, and [`comparison`] compares runs.
//! - [`worker`] dispatches the page's requests to all of these.

mod branch;
mod compare;
pub mod comparison;
pub mod fuzz;
mod fuzz_requests;
pub mod pace;
mod what_if;
mod trace_reader;
mod sample;
pub mod session;
pub mod shrink;
pub mod timeline;
pub mod why;
pub mod worker;
