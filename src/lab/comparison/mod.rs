//! Comparisons of runs: the diff of two scripts, and the same partition experiment on every store.

mod summary;
mod staleness;
mod diff;
mod measure;
mod partition;
mod run;

pub use diff::diff_runs;
use engine::system::{System, Systems};
pub use measure::measure_store;
use worker_api::comparison::{ComparisonReply, ComparisonRequest};

/// Every store mode of every system, in menu order.
pub fn stores(systems: Systems) -> impl Iterator<Item = (&'static dyn System, &'static describe::StoreMode)> {
    systems.iter().flat_map(|system| system.stores().iter().map(|store| (*system, store)))
}

pub fn handle(systems: Systems, request: &ComparisonRequest) -> ComparisonReply {
    let result = match request {
        ComparisonRequest::Diff { scripts, until } => {
            diff_runs(systems, scripts, *until).map(|result| ComparisonReply::Diff(Box::new(result)))
        }
        ComparisonRequest::MeasureStore { store } => {
            let measured = stores(systems).nth(*store as usize).map(|(system, store)| measure_store(system, store));
            measured.transpose().map(|result| ComparisonReply::StoreReport(result.map(Box::new)))
        }
    };
    result.unwrap_or_else(ComparisonReply::Error)
}
