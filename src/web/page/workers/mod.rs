//! The page's side of its Web Workers.
//!
//! `web_worker` wraps the browser's API, and `client` adds the request protocol with its `queue`. On top of `client`,
//! `fuzzer` fuzzes on several workers, `recordings` checks imported histories, and `why_runner` answers "Why?".
//! `on_demand` starts a worker for comparisons and single requests. `history_poller` paces the fetching of a run's
//! history. `assessor` runs a resilience report on all cores.

pub mod assessor;
pub mod client;
pub mod fuzz_job;
pub mod fuzzer;
pub mod history_poller;
pub mod on_demand;
mod queue;
pub mod recordings;
mod web_worker;
pub mod why_runner;

/// The number of logical cores, or 1 if the browser does not tell.
fn core_count() -> usize {
    web_sys::window().map_or(1, |window| window.navigator().hardware_concurrency() as usize).max(1)
}
