//! What machines say to one another: one asks for an instruction to be performed on the other's memory, and is answered.

use std::hash::{Hash, Hasher};

use sim::Time;

use super::line::{Line, Name};

#[derive(Clone, Debug, PartialEq, Eq, Hash, text::Inspect)]
pub enum Message {
    /// A thread's line, with what is in its register.
    Request {
        thread: u8,
        line: Line,
        register: u64,
    },
    /// A thread waits no longer.
    Cancel {
        thread: u8,
        lock: Name,
    },
    Response {
        thread: u8,
        reply: Reply,
    },
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, text::Inspect)]
pub enum Reply {
    /// `boot_time`: since when the machine that the lock lies on has been up.
    Locked {
        owner_died: bool,
        boot_time: Time,
    },
    Released,
    Value(u64),
    Refused(Errno),
}

/// Why an instruction failed.
#[derive(Clone, Copy, Debug, PartialEq, Eq, text::Inspect)]
pub enum Errno {
    Busy,
    WouldDeadlock,
    AlreadyConsistent,
    NotOwner,
    NotRecoverable,
    TimedOut,
    StoppedWaiting,
    Interrupted,
}

impl Errno {
    /// The failure reason that users read.
    pub fn reason(self) -> &'static str {
        match self {
            Errno::Busy => "busy (EBUSY)",
            Errno::WouldDeadlock => "would deadlock (EDEADLK)",
            Errno::AlreadyConsistent => "not in an inconsistent state (EINVAL)",
            Errno::NotOwner => "not the owner (EPERM)",
            Errno::NotRecoverable => "state not recoverable (ENOTRECOVERABLE)",
            Errno::TimedOut => "timed out (ETIMEDOUT)",
            Errno::StoppedWaiting => "stopped waiting for the remote lock (ETIMEDOUT)",
            Errno::Interrupted => "interrupted (EINTR)",
        }
    }
}

/// Hashes fixed strings, because replies are part of the state fingerprint in shared links. Do not reword them.
impl Hash for Errno {
    fn hash<H: Hasher>(&self, state: &mut H) {
        let key = match self {
            Errno::Busy => "busy (EBUSY)",
            Errno::WouldDeadlock => "it would close a circle of waits (EDEADLK)",
            Errno::AlreadyConsistent => "nothing was left half done (EINVAL)",
            Errno::NotOwner => "it is not the owner (EPERM)",
            Errno::NotRecoverable => "what it guards was not put right (ENOTRECOVERABLE)",
            Errno::TimedOut => "timed out (ETIMEDOUT)",
            Errno::StoppedWaiting => "it waited for long enough (ETIMEDOUT)",
            Errno::Interrupted => "interrupted (EINTR)",
        };
        key.hash(state);
    }
}

pub const MESSAGES: &[&str] =
    &["LOCK", "TRY", "UNLOCK", "LOAD", "STORE", "CONSISTENT", "CANCEL", "LOCKED", "RELEASED", "VALUE", "REFUSED"];

impl Message {
    pub fn kind(&self) -> u8 {
        match self {
            Message::Request { line, .. } => match line {
                Line::Lock { .. } => 0,
                Line::Try { .. } => 1,
                Line::Unlock { .. } => 2,
                Line::Load | Line::Work(_) => 3,
                Line::Store => 4,
                Line::Consistent { .. } => 5,
            },
            Message::Cancel { .. } => 6,
            Message::Response { reply, .. } => match reply {
                Reply::Locked { .. } => 7,
                Reply::Released => 8,
                Reply::Value(_) => 9,
                Reply::Refused(_) => 10,
            },
        }
    }
}
