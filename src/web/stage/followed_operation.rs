//! The messages of the selected client operation, which the stage highlights.

use describe::NodeId;
use worker_api::frame::{InFlightMessage, Position};

#[derive(Clone, Debug, PartialEq, Eq)]
pub struct FollowedOperation {
    pub client: NodeId,
    /// In the order in which they were sent.
    pub messages: Vec<CausedMessage>,
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub struct CausedMessage {
    pub name: String,
    pub from: NodeId,
    pub to: NodeId,
    /// The number of the send entry.
    pub entry: u32,
    pub sent: Position,
    /// The position of the delivery (true) or drop (false).
    pub ended: Option<(Position, bool)>,
    pub message_id: u64,
}

impl FollowedOperation {
    /// Whether the operation caused this message.
    pub fn caused(&self, flight: &InFlightMessage) -> bool {
        self.messages.iter().any(|message| message.message_id == flight.id)
    }

    /// Returns the last message that the client had sent by `now`.
    pub fn last_sent(&self, now: Position) -> Option<&CausedMessage> {
        let mut sent = self.messages.iter().rev().filter(|message| message.sent <= now);
        sent.find(|message| message.from == self.client)
    }
}
