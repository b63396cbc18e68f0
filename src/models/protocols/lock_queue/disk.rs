//! Durable state: the broker's queue, the server's lock table, a resource's highest token and a client's incarnation.

use std::sync::Arc;

use litemap::LiteMap;
use machines::fence::{AcceptedWrite, StoredFence};
use machines::lock_table::{LockTable, Op, Rules};

use super::message::LockCommand;

/// A write to a node's disk.
#[derive(Clone, Debug, PartialEq, Eq, Hash, text::Inspect)]
pub enum Record {
    /// Broker: a message was published.
    Enqueued(LockCommand),
    /// Broker: a message was acknowledged or dropped.
    Removed { number: u64 },
    /// Broker: a message was delivered on a connection that was then lost.
    Failed { number: u64 },
    /// Server: an operation changed the lock table.
    Applied(Op, Rules),
    /// Server, seeded bug: the token counter restarts at zero, as if it were not persisted.
    TokensReset,
    /// Resource: an accepted write.
    Written(AcceptedWrite),
    /// Client: its new incarnation.
    Incarnation(u32),
}

impl From<AcceptedWrite> for Record {
    fn from(write: AcceptedWrite) -> Record {
        Record::Written(write)
    }
}

/// The state that survives a crash. Each role uses only its own fields.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub struct Stable {
    pub queue: Queue,
    pub table: Arc<LockTable>,
    pub resource: StoredFence,
    pub incarnation: u32,
}

/// The broker's messages, by delivery tag.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub struct Queue {
    messages: LiteMap<u64, QueuedMessage>,
    pub next_number: u64,
}

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
struct QueuedMessage {
    command: LockCommand,
    /// The number of deliveries on connections that were then lost.
    failures: u32,
}

impl Queue {
    pub fn push(&mut self, command: LockCommand) {
        self.messages.insert(self.next_number, QueuedMessage { command, failures: 0 });
        self.next_number += 1;
    }

    pub fn remove(&mut self, number: u64) {
        self.messages.remove(&number);
    }

    /// Counts a failed delivery and returns the message's total.
    pub fn record_failure(&mut self, number: u64) -> u32 {
        self.messages.get_mut(&number).map_or(0, |queued| {
            queued.failures += 1;
            queued.failures
        })
    }

    pub fn get(&self, number: u64) -> Option<&LockCommand> {
        self.messages.get(&number).map(|queued| &queued.command)
    }

    pub fn commands(&self) -> impl Iterator<Item = (u64, &LockCommand)> {
        self.messages.iter().map(|(number, queued)| (*number, &queued.command))
    }

    pub fn len(&self) -> usize {
        self.messages.len()
    }
}

impl Stable {
    pub fn replay(&mut self, record: &Record) {
        match record {
            Record::Enqueued(command) => self.queue.push(command.clone()),
            Record::Removed { number } => self.queue.remove(*number),
            Record::Failed { number } => {
                self.queue.record_failure(*number);
            }
            Record::Applied(op, rules) => {
                Arc::make_mut(&mut self.table).apply(op, *rules);
            }
            Record::TokensReset => Arc::make_mut(&mut self.table).reset_token_counter(),
            Record::Written(write) => self.resource.replay(write),
            Record::Incarnation(incarnation) => self.incarnation = *incarnation,
        }
    }
}
