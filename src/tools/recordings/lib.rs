//! Parses histories recorded from real systems ([`parse()`]), and checks them against a model ([`mod@file`]). Invalid input
//! never panics: it gives a diagnostic with a position and a hint.
//!
//! There are four formats, detected from the content unless one is given.
//!
//! - `jepsen-edn`: the histories of Jepsen and Knossos. A vector, list or sequence of maps such as
//!   `{:process 0, :type :invoke, :f :write, :value 3}`; the types are `:invoke`, `:ok`, `:fail` and `:info`. If every value is
//!   `[key value]`, each key is checked independently.
//! - `jepsen-log`: the same as log lines, `INFO  jepsen.util - 0  :invoke  :write  3`.
//! - `porcupine-kv`: one map per line, with a key: `{:process 0, :type :invoke, :f :put, :key "a", :value "x"}`.
//! - `jsonl`: one object per event, `{"process": 0, "type": "invoke", "f": "write", "value": 3}`, with "key" for key-value
//!   stores; or one per operation (`intervals.rs`). "time" must not go backwards, unless "index" defines the order. null is nil.
//!   Values are as in the other formats: `[from, to]` for a cas, `[["r", "x", null], ["w", "y", 1]]` for a txn,
//!   `{"from": "a", "to": "b", "amount": 5}` for a transfer, and `["a-lock", 7]` for the fencing token that an acquire returned.
//!   For a mutex's `acquire` and `release`, the key names the lock and any other value is ignored.
//!
//! A completion need not repeat the fields of its invocation, and a transaction needs no function (`calls.rs`). `initial.rs` infers
//! the initial value of registers and the meaning of nil. A `drain` counts as concurrent dequeues (`drain.rs`). A register whose
//! values are `[version value]` is versioned.
//!
//! A process runs one operation at a time. An operation without a completion, or with `info`, is indeterminate: it may take effect
//! at any later time, or never. A failed operation had no effect.
//!
//! The entries of the process `nemesis` are faults (`nemesis.rs`), which are displayed but not checked. A fault lasts from an entry
//! such as `{"process": "nemesis", "type": "info", "f": "kill", "value": ["n1"]}` to one that ends it: `stop` ends `start`,
//! `stop-partition` and `heal` end a partition, `resume` ends a pause, and `start` and `restart` end a kill.

mod assumption;
mod calls;
mod clojure;
mod drain;
mod edn;
mod encoding;
pub mod file;
mod infer_model;
mod initial;
mod intervals;
mod jepsen_log;
mod json_lines;
mod nemesis;
mod notes;
mod options;
mod parse;
mod released;
mod transaction;
mod view;

#[cfg(test)]
mod tests;

pub use checkers::history::{History, Operation, Outcome};
use checkers::models::{self, ConsistencyModel};
pub use checkers::models::{Assumptions, ModelKind};
pub use checkers::report::{CheckReport, Conflict, HistoryViolation, Verdict};
pub use checkers::value::Value;
use text::Diagnostic;
pub use worker_api::history::Format;

pub use self::assumption::DecisiveAssumption;
pub use self::encoding::{MAX_HISTORY_BYTES, decode, decompressed};
pub use self::infer_model::infer_model;
pub use self::initial::NilReads;
use self::initial::Overrides;
pub use self::nemesis::Fault;
pub use self::options::{default_initial, parse_initial, resolve_names};
pub use self::parse::{DETECTION_BYTES, ParsedHistory, check_start, parse};
#[expect(deprecated, reason = "these are the deprecated names")]
pub use self::released::{Judgement, Kind, Ruling, judge, premises, read};

/// Returns the assumptions for [`check_history`]: `initial` if it is given, and otherwise those inferred from the history.
pub fn infer_assumptions(format: Format, kind: ModelKind, initial: Option<Value>, history: &History) -> Assumptions {
    initial::infer_assumptions(format, kind, &Overrides { initial, nil_reads: None }, history)
}

/// Checks whether a history is linearizable. `keep_going` is called periodically with the number of states explored; returning
/// false gives the verdict "unknown".
///
/// # Errors
/// The first operation that the model does not support.
pub fn check_history(
    history: &History,
    kind: ModelKind,
    assumptions: &Assumptions,
    keep_going: &mut dyn FnMut(u64) -> bool,
) -> Result<CheckReport, Diagnostic> {
    models::check(history, kind, assumptions, ConsistencyModel::Linearizable, keep_going)
}
