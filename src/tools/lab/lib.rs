//! The tools that work on runs: interactive sessions, the fuzzer, "Why?" and comparisons.
//!
//! Everything here sees a system only through [`engine::system::System`], and relies on determinism: the same settings
//! and schedule always give the same run, so any state can be recomputed instead of stored.
//!
//! - [`timeline`] seeks in a run, and [`pace`] sets the playback speed.
//! - [`session`] holds a user's branches and handles the page's interactive requests.
//! - [`fuzz`] samples runs with faults, and [`shrink`] minimizes a failing one.
//! - [`why`] finds causes by re-running without them, and [`comparison`] compares runs.
//! - [`challenge`] judges the solutions of the course's challenges.
//! - [`outage`] simulates ahead to tell which waits are stuck, and which repairs would end them.
//! - [`worker`] dispatches the page's requests to all of these.
//! - [`testing`] plays and fuzzes one system from its own tests.

pub mod assess;
mod branch;
pub mod challenge;
pub mod comparison;
pub mod fuzz;
mod fuzz_requests;
mod inputs;
pub mod lesson;
pub mod outage;
pub mod pace;
mod sample;
pub mod session;
pub mod shrink;
pub mod story;
#[cfg(not(target_family = "wasm"))]
pub mod testing;
pub mod timeline;
mod trace_reader;
pub mod why;
pub mod worker;

pub use fuzz_requests::counterexample;
