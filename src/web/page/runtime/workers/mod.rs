//! The page's side of its Web Workers: [`WorkerClient`] talks to one, and [`pool`] shares those that have all systems.

mod client;
pub mod pool;

pub use self::client::{WorkerClient, WorkerFailure};

/// The number of logical cores, or 1 if the browser does not tell.
pub fn core_count() -> usize {
    web_sys::window().map_or(1, |window| window.navigator().hardware_concurrency() as usize).max(1)
}
