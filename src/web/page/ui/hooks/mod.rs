//! Yew hooks that connect a component to the runtime.

pub mod driver_sync;
pub mod file_drop;
pub mod notice_timeout;
pub mod recording;
