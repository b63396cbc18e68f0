//! The view of a replicated log.

use std::fmt::Display;

use machines::OpSummary;
use serde::{Deserialize, Serialize};
use sim::{NodeId, Protocol, Span, Time, World};
use text::Text;

use crate::Epoch;

const MAX_LOG_CELLS: u64 = 16;
const MAX_SUMMARY_CHARS: usize = 8;
const TRUNCATION_SHOWN: Span = Span::seconds(10);

/// The tail of a log, drawn as cells with pointers.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct LogView {
    /// The number of entries before the first cell.
    pub offset: u64,
    /// The label of the snapshot that replaces those entries; empty if there is none to show.
    pub snapshot: String,
    pub cells: Vec<LogCell>,
    pub pointers: Vec<LogPointer>,
    /// The labels of the pointers that are before the first cell.
    pub lagging: Vec<String>,
    /// The summary of an entry that was truncated a moment ago.
    pub truncated: Option<String>,
}

/// The first entry that a server discarded when it last truncated its log. A server keeps it only for display.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Truncation {
    /// By the server's monotonic clock.
    pub at: Time,
    pub summary: String,
}

impl Truncation {
    pub fn new(at: Time, op: &OpSummary) -> Truncation {
        Truncation { at, summary: LogCell::summarize(op) }
    }
}

impl LogView {
    /// Adds a server's truncation while it is recent.
    #[must_use]
    pub fn with_truncation<P: Protocol>(
        self,
        world: &World<P>,
        id: NodeId,
        truncation: Option<&Truncation>,
    ) -> LogView {
        let now = world.host(id).clock.monotonic(world.now());
        let recent = truncation.filter(|truncation| now.since(truncation.at) < TRUNCATION_SHOWN);
        LogView { truncated: recent.map(|truncation| truncation.summary.clone()), ..self }
    }

    /// Builds the tail of a log whose last index is `last` and which is compacted through `base`. `cells` returns the cells
    /// after a given index.
    pub fn tail(
        last: u64,
        base: u64,
        snapshot_label: impl Display,
        cells: impl FnOnce(u64) -> Vec<LogCell>,
    ) -> LogView {
        let offset = last.saturating_sub(MAX_LOG_CELLS).max(base);
        let snapshot = if offset > 0 && offset == base { snapshot_label.to_string() } else { String::new() };
        LogView { offset, snapshot, cells: cells(offset), ..LogView::default() }
    }
}

/// One log entry.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct LogCell {
    pub label: String,
    /// The entry's effect in a few characters, such as `x=2` or `-x`; empty for an entry of the protocol itself.
    pub summary: String,
    pub title: Text,
    /// The entry's command, spelled as the request of a client operation, so that the two can be matched.
    pub command: Option<String>,
    pub epoch: Option<Epoch>,
    pub state: CellState,
}

impl LogCell {
    /// Formats [`LogCell::summary`]. A long key is shortened to its first letter before the value is cut.
    pub fn summarize(op: &OpSummary) -> String {
        let mut summary = op.to_string();
        if summary.chars().count() > MAX_SUMMARY_CHARS
            && let Some((key, value)) = summary.split_once('=')
        {
            summary = key.chars().take(1).chain(['=']).chain(value.chars()).collect();
        }
        if summary.chars().count() > MAX_SUMMARY_CHARS {
            summary = summary.chars().take(MAX_SUMMARY_CHARS - 1).chain(['…']).collect();
        }
        summary
    }
}

/// How far an entry has progressed. Volatile entries are dashed, committed ones filled, and applied ones underlined.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub enum CellState {
    Volatile,
    Durable,
    Committed,
    Applied,
    Truncated,
}

/// A marker at a log cell, such as a follower's match index.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct LogPointer {
    /// The index into [`LogView::cells`].
    pub cell: u32,
    pub label: Text,
}
