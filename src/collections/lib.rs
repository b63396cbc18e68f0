//! Collections that the simulation needs and the standard library lacks.

#![deny(clippy::disallowed_macros, clippy::disallowed_methods, clippy::disallowed_types, clippy::float_arithmetic)]

pub mod chunked_log;
mod joined;

pub use chunked_log::ChunkedLog;
pub use joined::joined;
