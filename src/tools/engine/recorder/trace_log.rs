//! The recorded trace of a run, in up to three forms.

use std::hash::{Hash as _, Hasher as _};

use sim::fingerprint::StableHasher;
use worker_api::TraceLine;
use worker_api::frame::Position;

use crate::erased::{ErasedEntry, NameTable};
use crate::system::RecordOptions;
use crate::trace::{CompactEntry, TraceSegment};
use crate::trace_text::trace_line;

#[derive(Clone, Debug)]
pub struct TraceLog {
    /// The compact trace since the last checkpoint.
    pub segment: TraceSegment,
    /// The formatted trace, if enabled.
    pub lines: Option<Vec<TraceLine>>,
    /// A running hash of the formatted trace, if enabled.
    pub hash: Option<u64>,
}

impl TraceLog {
    pub fn new(options: RecordOptions) -> TraceLog {
        TraceLog {
            segment: TraceSegment::default(),
            lines: options.trace.then(Vec::new),
            hash: options.hash.then_some(0),
        }
    }

    pub fn push(&mut self, entry: &ErasedEntry, at: Position, names: &NameTable, is_background: bool) {
        self.segment.push(CompactEntry::of(entry));
        if self.lines.is_none() && self.hash.is_none() {
            return;
        }
        let line = trace_line(entry, at, names);
        if let Some(hash) = &mut self.hash {
            let mut hasher = StableHasher::default();
            let TraceLine { number, cause, at, node, kind, text, .. } = &line;
            (*hash, number, cause, at.time, node, kind.name(), text).hash(&mut hasher);
            *hash = hasher.finish();
        }
        if let Some(lines) = &mut self.lines {
            lines.push(TraceLine { is_routine: line.is_routine || is_background, ..line });
        }
    }
}
