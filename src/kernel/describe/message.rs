//! The view of a message in flight, and its legend.

use machines::OpSummary;
use serde::{Deserialize, Serialize};
use text::Text;

use crate::{Epoch, Row};

const MAX_LABEL_CHARS: usize = 12;

/// The appearance of a message in flight.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct MessageView {
    /// What the message does: `append x=2`. The engine shortens it with [`MessageView::abbreviated`].
    pub label: String,
    pub shape: Shape,
    pub fill: Fill,
    pub epoch: Option<Epoch>,
    pub rows: Vec<Row>,
}

impl MessageView {
    /// Replaces the label by a plainer one, and keeps the present one as the first row.
    pub fn with_short_label(mut self, label: String) -> MessageView {
        if label != self.label {
            let full = std::mem::replace(&mut self.label, label);
            self.rows.insert(0, Row::new("message", Text::verbatim(full)));
        }
        self
    }

    /// Returns a label for a request whose own spelling hides its purpose, such as the transaction that joins a lock's queue.
    pub fn operation_label(op: &OpSummary) -> Option<String> {
        match op {
            OpSummary::Lock { .. } | OpSummary::Unlock { .. } => Some(op.to_string()),
            OpSummary::Register { .. } => Some("register".to_owned()),
            _ => None,
        }
    }

    /// Shortens the label to 12 characters, by dropping its last words if possible.
    pub fn abbreviated(self) -> MessageView {
        let mut label = self.label.as_str();
        while label.chars().count() > MAX_LABEL_CHARS
            && let Some((start, _)) = label.rsplit_once(' ')
        {
            label = start.trim_end_matches([',', ':']);
        }
        let label = match label.chars().count() {
            ..=MAX_LABEL_CHARS => label.to_owned(),
            _ => label.chars().take(MAX_LABEL_CHARS - 1).chain(['…']).collect(),
        };
        let has_full_label = self.rows.first().is_some_and(|row| row.label == "message");
        if has_full_label { MessageView { label, ..self } } else { self.with_short_label(label) }
    }
}

/// The category of a message, which determines its shape.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Shape {
    /// Diamond.
    Election,
    /// An envelope, or a pointed tag for a reply.
    Proposal,
    /// A pointed tag with a tick.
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
