//! The requests that the tools accept and the results that they return, as plain data without browser code. The command
//! line uses them directly, and the page exchanges them with its workers.
//!
//! The page sends a [`Request`] and receives exactly one final [`Reply`], possibly after progress replies
//! ([`Reply::is_final`]). It has at most one request outstanding.
//! Most replies are a complete [`View`], so there are no deltas and no shared state. Script lines are the only way
//! to act on a run, so a click, a typed command and a scenario file mean the same.
//!
//! Messages are encoded with postcard, which depends on the order of fields and variants.
//!
//! - Payloads: [`frame`], [`history`], [`fuzz`], [`fuzz_stats`], [`live`], [`outage`], [`status`], [`why`] and
//!   [`comparison`].
//! - Link formats: [`share`] for runs, [`presentation`] for lectures and [`recording_link`] for recorded histories.
//! - Logic that both sides need: [`seed_queue`], [`search`], [`system_name`], [`mark_dedup`] and [`pace`].

pub mod assess;
pub mod cap;
pub mod comparison;
pub mod controls;
pub mod course;
pub mod deployment;
pub mod frame;
pub mod fuzz;
pub mod fuzz_stats;
pub mod history;
pub mod import;
mod input_text;
#[cfg(test)]
mod link_tests;
pub mod live;
pub mod mark_dedup;
mod menu;
mod messages;
pub mod outage;
pub mod pace;
pub mod presentation;
pub mod recording_link;
pub mod search;
pub mod seed_queue;
pub mod share;
pub mod stage_plan;
pub mod status;
pub mod story;
mod suggest;
pub mod system_name;
mod trace;
mod view;
pub mod why;

use std::rc::Rc;

use serde::de::DeserializeOwned;
use serde::{Deserialize, Serialize};
use text::Catalog;

pub use comparison::BranchComparison;
pub use input_text::{decode_utf16, normalize_line_ends};
pub use menu::{NEW_CLUSTER, PLAYGROUND, ScenarioGroup, ScenarioInfo, Subject, SystemInfo, Vocabulary};
pub use messages::{Reply, Request, RunSource, SampledOutcome, ScheduleEdit, SeedOutcomes, TraceChunk};
pub use suggest::{closest, did_you_mean};
pub use text::Diagnostic;
pub use trace::{TraceKind, TraceLine};
pub use view::{
    BranchView, FaultBar, LeaderBar, Lesson, Mark, MarkKind, OptionView, Pace, PaceSegment, ResourceArrival, RunInfo,
    ScheduleEntryView, SeededBugView, Sentence, SentenceKind, TimelineView, TrackInterval, View, WorkloadSwitch,
};

/// Larger scripts are rejected before parsing.
pub const MAX_SCRIPT_BYTES: usize = 1 << 20;
pub const MAX_BRANCH_NAME_CHARS: usize = 60;

pub fn encode<T: Serialize>(value: &T) -> Vec<u8> {
    postcard::to_allocvec(value).unwrap_or_default()
}

/// Returns `None` if `bytes` is not a valid encoding.
pub fn decode<'a, T: Deserialize<'a>>(bytes: &'a [u8]) -> Option<T> {
    postcard::from_bytes(bytes).ok()
}

/// Returns a copy of `value` in which every [`text::Text`] is in the catalog's language.
pub fn translated<T: Serialize + DeserializeOwned>(value: &T, catalog: &Rc<Catalog>) -> T {
    let bytes = text::with_translation(catalog, || encode(value));
    decode(&bytes).expect("a value decodes from its own encoding")
}
