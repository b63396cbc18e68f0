//! Runs beside each other: what differs between two, and what one partition does to every store.
//!
//! In reading order: `run` plays a script to an instant, `ages` says how old what was read was, `account` what a run had come to,
//! `difference` where two part; `partition` is the script that all stores go through, and `measure` what comes of it.

mod account;
mod ages;
mod difference;
mod measure;
mod partition;
mod run;

pub use difference::differ;
use engine::system::{System, Systems};
pub use measure::measure;
use worker_api::comparison::{ComparisonReply, ComparisonRequest};

/// All ways of all systems to keep data, in the order of the menu.
pub fn stores(systems: Systems) -> impl Iterator<Item = (&'static dyn System, &'static describe::StoreMode)> {
    systems.iter().flat_map(|system| system.stores().iter().map(|store| (*system, store)))
}

pub fn answer(systems: Systems, question: &ComparisonRequest) -> ComparisonReply {
    let found = match question {
        ComparisonRequest::Diff { scripts, until } => {
            differ(systems, scripts, *until).map(|found| ComparisonReply::Diff(Box::new(found)))
        }
        ComparisonRequest::MeasureStore { store } => {
            let measured = stores(systems).nth(*store as usize).map(|(system, store)| measure(system, store));
            measured.transpose().map(|found| ComparisonReply::StoreReport(found.map(Box::new)))
        }
    };
    found.unwrap_or_else(ComparisonReply::Error)
}
