//! The panels and the timeline.

use serde::{Deserialize, Serialize};
use sim::{Protocol, Time, World};
use text::Text;

use crate::board::Section;
use crate::{Epoch, Metric, Table, TimeSeries, TrackValue};

/// A system's contributions to the board, the timeline, the summary, the charts and the trace.
pub trait Panels: Protocol {
    /// Whether the protocol's notes describe the results of operations. Otherwise the narration shows the responses.
    const NOTES_COVER_OPERATIONS: bool = true;

    /// Returns the sections of the board, most important first. Called once per displayed frame, not per event.
    fn board(_world: &World<Self>) -> Vec<Section> {
        Vec::new()
    }

    /// Returns the acknowledged writes and their durability.
    fn acked_writes(_world: &World<Self>) -> AckedWrites {
        AckedWrites::default()
    }

    /// Describes the failed components of running nodes, such as a killed process.
    fn failed_components(_world: &World<Self>) -> Vec<Text> {
        Vec::new()
    }

    /// Returns the current value of each timeline track, in display order per subject.
    fn tracks(_world: &World<Self>) -> Vec<TrackValue> {
        Vec::new()
    }

    /// Returns the system's metrics: always the same ones in the same order.
    fn metrics(_world: &World<Self>) -> Vec<Metric> {
        Vec::new()
    }

    /// Returns charts of request results over time.
    fn time_series(_world: &World<Self>) -> Vec<TimeSeries> {
        Vec::new()
    }

    fn tables(_world: &World<Self>) -> Vec<Table> {
        Vec::new()
    }

    /// Returns a custom description of an output for the trace.
    fn output_text(_output: &Self::Output) -> Option<Text> {
        None
    }

    /// Formats a response for users. Override this if responses contain words that need translation.
    fn response_text(response: &Self::Response) -> Text {
        Text::data(response)
    }
}

/// An acknowledged write and the number of voters that have it on disk.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct AckedWrite {
    pub label: String,
    pub epoch: Option<Epoch>,
    pub at: Time,
    pub replicas: u32,
    pub is_lost: bool,
}

/// The durability of acknowledged writes.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct AckedWrites {
    /// Newest last; the newest few hundred are enough.
    pub entries: Vec<AckedWrite>,
    pub kept: u32,
    pub lost: u32,
    /// The number of nodes that could store a write.
    pub voters: u32,
}
