//! What servers say to each other of clients.

use super::{Datum, Id};

/// A client as it travels.
#[derive(Clone, Debug, PartialEq, Eq, Hash, text::Inspect)]
pub struct Copy<D> {
    pub id: Id,
    pub revision: u64,
    /// It has no connection, and whoever the hash names answers for it.
    pub is_hashed: bool,
    pub data: D,
}

#[derive(Clone, Debug, PartialEq, Eq, Hash, text::Inspect)]
pub enum Message<D> {
    /// All that a client publishes.
    Change {
        call: u64,
        copy: Copy<D>,
    },
    /// A client is gone.
    Delete {
        call: u64,
        id: Id,
    },
    Taken {
        call: u64,
    },
    /// So I have my clients.
    Verify {
        revisions: Vec<(Id, u64)>,
    },
    /// These I have otherwise, or not at all; or all is well.
    Verified {
        wrong: Vec<Id>,
    },
    /// What do you know?
    AskAll,
    All {
        copies: Vec<Copy<D>>,
    },
    /// I am there.
    Report,
    Reported,
}

pub const MESSAGES: [&str; 9] =
    ["Change", "Delete", "Taken", "Verify", "Verified", "AskAll", "All", "Report", "Reported"];

impl<D: Datum> Message<D> {
    pub fn kind(&self) -> u8 {
        match self {
            Message::Change { .. } => 0,
            Message::Delete { .. } => 1,
            Message::Taken { .. } => 2,
            Message::Verify { .. } => 3,
            Message::Verified { .. } => 4,
            Message::AskAll => 5,
            Message::All { .. } => 6,
            Message::Report => 7,
            Message::Reported => 8,
        }
    }

    pub fn size(&self) -> u32 {
        64 + match self {
            Message::Verify { revisions } => 32 * revisions.len() as u32,
            Message::All { copies } => 128 * copies.len() as u32,
            _ => 0,
        }
    }

    /// What is said all the time, and changes nothing as long as all is well.
    pub fn is_routine(&self) -> bool {
        match self {
            Message::Verify { .. } | Message::Report | Message::Reported => true,
            Message::Verified { wrong } => wrong.is_empty(),
            _ => false,
        }
    }
}
