//! Messages for executing an instruction on the other machine's memory.

use std::hash::{Hash, Hasher};

use sim::Time;

use super::program::{Instruction, LockName};

/// A request from the second machine, or the first machine's response.
#[derive(Clone, Debug, PartialEq, Eq, Hash, text::Inspect)]
pub enum Message {
    /// A thread's instruction and the value of its register.
    Request {
        thread: u8,
        #[inspect(name = "line")]
        instruction: Instruction,
        register: u64,
    },
    /// The thread has timed out or been interrupted.
    Cancel {
        thread: u8,
        lock: LockName,
    },
    Response {
        thread: u8,
        reply: Reply,
    },
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, text::Inspect)]
pub enum Reply {
    /// `boot_time` identifies the incarnation of the machine that has the lock.
    Locked {
        owner_died: bool,
        boot_time: Time,
    },
    Released,
    Value(u64),
    Refused(Errno),
}

/// The reason why an instruction failed.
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
    /// Returns the message shown to users.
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
            Message::Request { instruction, .. } => match instruction {
                Instruction::Lock { .. } => 0,
                Instruction::Try { .. } => 1,
                Instruction::Unlock { .. } => 2,
                Instruction::Load | Instruction::Work(_) => 3,
                Instruction::Store => 4,
                Instruction::Consistent { .. } => 5,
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
