//! Messages between callers, instances, the database and the scaler.

use describe::calls::CALL_MESSAGES;
use text::Inspect;

/// The channel of requests to instances and the database.
pub const CHANNEL: u8 = 3;

#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Inspect)]
pub enum Message {
    Call {
        number: u64,
        /// The incarnation that the caller addresses.
        incarnation: u64,
        key: u16,
        is_traffic: bool,
    },
    CallResponse {
        number: u64,
        status: Status,
        is_traffic: bool,
    },
    /// The scaler polls an instance's load.
    LoadRequest,
    Load(Load),
    /// The scaler starts an instance.
    Start,
    Drain,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Inspect)]
pub enum Status {
    Done,
    /// The queue is full.
    Overloaded,
    /// The addressed incarnation is not running.
    NotFound,
}

/// An instance's state and its active and queued requests.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash, Inspect)]
pub struct Load {
    pub is_on: bool,
    pub is_starting: bool,
    pub working: u32,
    pub waiting: u32,
}

pub const MESSAGES: [&str; 6] = [CALL_MESSAGES[0], CALL_MESSAGES[1], "LoadRequest", "Load", "Start", "Drain"];

impl Message {
    pub fn kind(&self) -> u8 {
        match self {
            Message::Call { .. } => 0,
            Message::CallResponse { .. } => 1,
            Message::LoadRequest => 2,
            Message::Load(_) => 3,
            Message::Start => 4,
            Message::Drain => 5,
        }
    }

    /// Whether this is bulk traffic, which is not shown message by message.
    pub fn is_traffic(&self) -> bool {
        match self {
            Message::Call { is_traffic, .. } | Message::CallResponse { is_traffic, .. } => *is_traffic,
            Message::LoadRequest | Message::Load(_) => true,
            Message::Start | Message::Drain => false,
        }
    }
}
