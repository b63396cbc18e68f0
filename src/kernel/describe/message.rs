//! The view of a message in flight, and its legend.

use serde::{Deserialize, Serialize};
use text::Text;

use crate::{Epoch, Row};

/// The appearance of a message in flight.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct MessageView {
    /// The protocol's short name with a position: `APPEND 3`.
    pub label: String,
    pub shape: Shape,
    pub fill: Fill,
    pub epoch: Option<Epoch>,
    pub rows: Vec<Row>,
}

/// The category of a message, which determines its shape.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Shape {
    /// Diamond.
    Election,
    /// Square.
    Proposal,
    /// Square with a tick.
    Decision,
    /// A wide block whose length shows its size.
    Bulk,
    /// A dot. Playback does not slow down for it.
    Routine,
}

/// The fill of a message's shape.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Fill {
    Request,
    /// Unfilled, with a plus or a minus sign.
    Reply {
        positive: bool,
    },
    /// Solid: the content is committed.
    Committed,
}

/// One line of the legend, shown while such a message is on the stage.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct LegendLine {
    pub shape: Shape,
    pub fill: Fill,
    pub label: Text,
}

impl LegendLine {
    pub fn new(shape: Shape, fill: Fill, label: &'static str) -> LegendLine {
        LegendLine { shape, fill, label: label.into() }
    }
}
