//! Messages. Commands go from clients through the broker to the server, and responses go directly back.
//!
//! Broker and server use a connection, because its loss is the trigger for redelivery. All other messages are
//! datagrams, and the client retries until it has a response.

use machines::key_value::Word;
use machines::lock_table::{Notification, RequestId};
use sim::{Route, Time};

/// A client's command to the lock server. `wait` and `lease` are in microseconds.
#[derive(Clone, Debug, PartialEq, Eq, Hash, text::Inspect)]
pub enum LockCommand {
    /// `retry`: the client has sent this request before.
    Acquire {
        request: RequestId,
        resource: Word,
        wait: Option<u64>,
        lease: u64,
        retry: bool,
    },
    /// Acknowledges an offer. `sent` is the time on the client's clock, and is echoed in the response.
    Accept {
        request: RequestId,
        resource: Word,
        token: u64,
        sent: Time,
    },
    Renew {
        request: RequestId,
        resource: Word,
        token: u64,
        sent: Time,
    },
    Release {
        request: RequestId,
        resource: Word,
        token: u64,
    },
    Cancel {
        request: RequestId,
        resource: Word,
    },
    /// The client has the final response to every request up to `upto`, so their deduplication entries can go.
    Confirm {
        upto: RequestId,
    },
}

/// One write of one incarnation of a client.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, text::Inspect)]
pub struct WriteId {
    pub incarnation: u32,
    pub number: u32,
}

/// A message between any two roles.
#[derive(Clone, Debug, PartialEq, Eq, Hash, text::Inspect)]
pub enum Message {
    /// Client to broker.
    Order(LockCommand),
    /// Broker to client, with publisher confirms: the command of this kind is durable.
    PublishAck { request: RequestId, kind: u8 },
    /// Server to broker: subscribes to the queue. `reconnect`: this process has been the consumer before.
    Consume { reconnect: bool },
    /// Server to broker. It also probes the connection, whose loss is noticed only on sending.
    Heartbeat,
    /// Broker to server.
    Deliver { number: u64, redelivered: bool, order: LockCommand },
    /// Server to broker: the effects of this delivery are durable.
    ConsumerAck { number: u64 },
    /// Server to client. `sent` echoes the client's timestamp; `duplicate` marks the response to a duplicate request.
    News { request: RequestId, resource: Word, news: Notification, sent: Option<Time>, duplicate: bool },
    /// Client to resource.
    Write { id: WriteId, token: u64, value: Word },
    /// Resource to client: the write is durable.
    Written { id: WriteId, token: u64 },
    /// Resource to client: the token is lower than `highest`.
    Refused { id: WriteId, token: u64, highest: u64 },
}

pub const MESSAGES: &[&str] = &[
    "ACQUIRE",
    "ACCEPT",
    "RENEW",
    "RELEASE",
    "CANCEL",
    "CONFIRM",
    "CONSUME",
    "DELIVER",
    "CONSUMER_ACK",
    "QUEUED",
    "GRANT",
    "RENEWED",
    "LOST",
    "RELEASED",
    "NOT_HOLDER",
    "TIMED_OUT",
    "CANCELLED",
    "FREE",
    "WRITE",
    "WRITTEN",
    "REFUSED",
    "HEARTBEAT",
    "PUBLISH_ACK",
];

impl LockCommand {
    pub fn kind(&self) -> u8 {
        match self {
            LockCommand::Acquire { .. } => 0,
            LockCommand::Accept { .. } => 1,
            LockCommand::Renew { .. } => 2,
            LockCommand::Release { .. } => 3,
            LockCommand::Cancel { .. } => 4,
            LockCommand::Confirm { .. } => 5,
        }
    }

    pub fn name(&self) -> &'static str {
        MESSAGES[usize::from(self.kind())]
    }

    pub fn request(&self) -> RequestId {
        match self {
            LockCommand::Acquire { request, .. }
            | LockCommand::Accept { request, .. }
            | LockCommand::Renew { request, .. }
            | LockCommand::Release { request, .. }
            | LockCommand::Cancel { request, .. }
            | LockCommand::Confirm { upto: request } => *request,
        }
    }

    pub fn token(&self) -> Option<u64> {
        match self {
            LockCommand::Accept { token, .. }
            | LockCommand::Renew { token, .. }
            | LockCommand::Release { token, .. } => Some(*token),
            _ => None,
        }
    }

    fn is_routine(&self) -> bool {
        matches!(self, LockCommand::Renew { .. } | LockCommand::Acquire { retry: true, .. })
    }
}

impl Message {
    pub fn kind(&self) -> u8 {
        match self {
            Message::Order(order) => order.kind(),
            Message::Consume { .. } => 6,
            Message::Deliver { .. } => 7,
            Message::ConsumerAck { .. } => 8,
            Message::News { news, .. } => match news {
                Notification::Queued { .. } => 9,
                Notification::Granted { .. } => 10,
                Notification::Renewed { .. } => 11,
                Notification::Lost { .. } => 12,
                Notification::Released { .. } => 13,
                Notification::NotHolder { .. } => 14,
                Notification::TimedOut => 15,
                Notification::Cancelled => 16,
                Notification::Free => 17,
            },
            Message::Write { .. } => 18,
            Message::Written { .. } => 19,
            Message::Refused { .. } => 20,
            Message::Heartbeat => 21,
            Message::PublishAck { .. } => 22,
        }
    }

    pub fn route(&self) -> Route {
        match self {
            Message::Consume { .. } | Message::Heartbeat | Message::Deliver { .. } | Message::ConsumerAck { .. } => {
                Route::Stream(0)
            }
            _ => Route::Datagram,
        }
    }

    pub fn size(&self) -> u32 {
        match self {
            Message::Write { value, .. } => 64 + value.len() as u32,
            _ => 64,
        }
    }

    pub fn is_routine(&self) -> bool {
        match self {
            Message::Order(order) | Message::Deliver { order, .. } => order.is_routine(),
            Message::ConsumerAck { .. } | Message::Consume { .. } | Message::Heartbeat | Message::PublishAck { .. } => {
                true
            }
            Message::News { news, duplicate, .. } => match news {
                Notification::Renewed { .. } => true,
                Notification::Queued { .. } => *duplicate,
                _ => false,
            },
            Message::Write { .. } | Message::Written { .. } | Message::Refused { .. } => false,
        }
    }
}
