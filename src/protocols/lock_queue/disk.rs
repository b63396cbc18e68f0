//! What the disks hold: the broker its queue, the server its table, a resource its highest token, a client which of its
//! lives it is in.

use std::sync::Arc;

use litemap::LiteMap;
use machines::key_value::Word;
use machines::lock_table::{LockTable, Op, Rules};

use super::message::Order;

#[derive(Clone, Debug, PartialEq, Eq, Hash, text::Inspect)]
pub enum Record {
    /// Broker: one more message in the queue.
    Enqueued(Order),
    /// Broker: this message is in the queue no more.
    Removed { number: u64 },
    /// Broker: this message was delivered over a connection that was lost.
    Failed { number: u64 },
    /// Server: an operation of the table.
    Applied(Op, Rules),
    /// Server: the token counter is at zero, as if it had never been on disk.
    TokensReset,
    /// Resource: a write.
    Written { token: u64, value: Word },
    /// Client.
    Incarnation(u32),
}

#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub struct Stable {
    pub queue: Queue,
    pub table: Arc<LockTable>,
    pub highest: u64,
    pub value: Option<Word>,
    pub life: u32,
}

/// Messages by their numbers.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub struct Queue {
    messages: LiteMap<u64, Queued>,
    /// The number that the next one gets.
    pub next: u64,
}

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
struct Queued {
    order: Order,
    /// How often it was delivered over a connection that was lost.
    failures: u32,
}

impl Queue {
    pub fn push(&mut self, order: Order) {
        self.messages.insert(self.next, Queued { order, failures: 0 });
        self.next += 1;
    }

    pub fn remove(&mut self, number: u64) {
        self.messages.remove(&number);
    }

    /// Counts a failure, and says how many there were.
    pub fn fail(&mut self, number: u64) -> u32 {
        self.messages.get_mut(&number).map_or(0, |queued| {
            queued.failures += 1;
            queued.failures
        })
    }

    pub fn get(&self, number: u64) -> Option<&Order> {
        self.messages.get(&number).map(|queued| &queued.order)
    }

    pub fn orders(&self) -> impl Iterator<Item = (u64, &Order)> {
        self.messages.iter().map(|(number, queued)| (*number, &queued.order))
    }

    pub fn len(&self) -> usize {
        self.messages.len()
    }
}

impl Stable {
    pub fn replay(&mut self, record: &Record) {
        match record {
            Record::Enqueued(order) => self.queue.push(order.clone()),
            Record::Removed { number } => self.queue.remove(*number),
            Record::Failed { number } => {
                self.queue.fail(*number);
            }
            Record::Applied(op, rules) => {
                Arc::make_mut(&mut self.table).apply(op, *rules);
            }
            Record::TokensReset => Arc::make_mut(&mut self.table).reset_token_counter(),
            Record::Written { token, value } => {
                self.highest = self.highest.max(*token);
                self.value = Some(value.clone());
            }
            Record::Incarnation(life) => self.life = *life,
        }
    }
}
