//! Entries of the trace in words.

use serde::{Deserialize, Serialize};
use sim::NodeId;
use text::Text;

use crate::frame::{Outcome, Position};

/// What kind of thing an entry tells.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
#[repr(u8)]
pub enum Code {
    Boot,
    Send,
    Unsent,
    Deliver,
    Drop,
    Fire,
    Write,
    Sync,
    Durable,
    Connect,
    Lose,
    Offer,
    Invoke,
    Complete,
    Output,
    Mark,
    Note,
    Crash,
    Pause,
    Resume,
    Fault,
    Broken,
}

impl Code {
    /// The entry is about a message, whose kind it names.
    pub fn is_message(self) -> bool {
        matches!(self, Code::Send | Code::Unsent | Code::Deliver | Code::Drop)
    }

    pub fn word(self) -> &'static str {
        match self {
            Code::Boot => "boot",
            Code::Send => "send",
            Code::Unsent => "unsent",
            Code::Deliver => "deliver",
            Code::Drop => "drop",
            Code::Fire => "fire",
            Code::Write => "write",
            Code::Sync => "sync",
            Code::Durable => "durable",
            Code::Connect => "connect",
            Code::Lose => "lose",
            Code::Offer => "offer",
            Code::Invoke => "invoke",
            Code::Complete => "complete",
            Code::Output => "output",
            Code::Mark => "mark",
            Code::Note => "note",
            Code::Crash => "crash",
            Code::Pause => "pause",
            Code::Resume => "resume",
            Code::Fault => "fault",
            Code::Broken => "broken",
        }
    }
}

/// An entry of the trace in words.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct TraceLine {
    pub number: u32,
    pub cause: u32,
    pub at: Position,
    pub node: NodeId,
    pub code: Code,
    /// A message's kind, or how an operation ended.
    pub kind: u8,
    /// A flight, an operation's number, a peer or a file, by the code.
    pub detail: u64,
    /// The size of a message that was sent.
    pub bytes: u32,
    pub routine: bool,
    pub words: Text,
}

impl TraceLine {
    /// How an operation ended, of the entry that says so.
    pub fn outcome(&self) -> Outcome {
        match self.kind {
            0 => Outcome::Done,
            1 => Outcome::Refused,
            _ => Outcome::Unknown,
        }
    }
}
