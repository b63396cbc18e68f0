//! Timeline tracks and metrics. The protocol reports current values, and the engine turns them into intervals.

use serde::{Deserialize, Serialize};
use text::Text;

use super::Certainty;
use super::board::Status;

/// The current value of one timeline track; omitted tracks are blank. At most one per subject and track.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct TrackValue {
    /// Groups related tracks: `printer`.
    pub subject: String,
    /// The track's name: `c2`, `T7 c1`; empty for the subject's own track.
    pub track: Text,
    /// The text in the bar: `c4 #34`.
    pub label: Text,
    pub certainty: Certainty,
    pub kind: TrackKind,
}

/// The meaning of a track's values.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub enum TrackKind {
    /// The state according to the node that decides it.
    Authoritative,
    /// One node's belief, which may be stale. Overlapping beliefs are of interest.
    Belief,
    /// A quantity: the label is a number, and an omitted track is 0.
    Level,
    /// A health check's result, which determines the colour of the bar.
    Health(Status),
}

/// A protocol-specific figure in the summary.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Metric {
    pub label: &'static str,
    pub source: MetricSource,
    /// Whether it is the main result, which is drawn large.
    pub is_main: bool,
    pub must_be_zero: bool,
}

/// How a metric is computed. The engine measures durations, so that protocols keep no statistics.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum MetricSource {
    Count(u64),
    Text(Text),
    /// How often a milestone was reached.
    MilestoneCount(&'static str),
    /// The total time during which any of these ids was reported.
    TotalDuration(Vec<u64>),
    /// The longest time for which one id was reported.
    LongestDuration(Vec<u64>),
}
