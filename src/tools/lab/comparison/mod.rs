//! Comparisons of runs.
//!
//! Two runs are compared by their summaries and by their first divergence. For two branches of a session, that is the
//! first trace entry that differs. For any two scripts ([`diff_runs`]), it is the first difference that a client can
//! see. [`measure_store`] runs the same partition experiment on every store.

mod branches;
mod diff;
mod measure;
mod partition;
mod staleness;
mod summary;

use engine::play;
use engine::script::Script;
use engine::system::{RecordOptions, Settings, System, Systems};
use sim::Time;
use worker_api::Diagnostic;
use worker_api::comparison::{ComparisonReply, ComparisonRequest};

pub(crate) use self::branches::compare_branches;
pub use self::diff::diff_runs;
pub use self::measure::measure_store;
use crate::inputs::RunInputs;

/// Every store mode of every system, in menu order.
pub fn stores(systems: Systems) -> impl Iterator<Item = (&'static dyn System, &'static describe::StoreMode)> {
    systems.iter().flat_map(|system| system.stores().iter().map(|store| (*system, store)))
}

pub fn handle(systems: Systems, request: &ComparisonRequest) -> ComparisonReply {
    let result = match request {
        ComparisonRequest::Diff { scripts, until } => {
            diff_runs(systems, scripts, *until).map(|result| ComparisonReply::Diff(Box::new(result)))
        }
        ComparisonRequest::MeasureStore { store, seed } => {
            let measured =
                stores(systems).nth(*store as usize).map(|(system, store)| measure_store(system, store, *seed));
            measured.transpose().map(|result| ComparisonReply::StoreReport(result.map(Box::new)))
        }
    };
    result.unwrap_or_else(ComparisonReply::Error)
}

/// Plays a script, and returns the inputs that reproduce its run and the time at which it ends.
fn play_to_inputs(
    system: &'static dyn System,
    settings: Settings,
    script: &Script,
) -> Result<(RunInputs, Time), Diagnostic> {
    let options = RecordOptions { headless: true, ..RecordOptions::default() };
    let playback = play::play_with(script, system, settings, options)?;
    Ok((RunInputs { system, settings: playback.settings, schedule: playback.schedule }, playback.end.time))
}
