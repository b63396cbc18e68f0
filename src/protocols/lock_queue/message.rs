//! What nodes say to one another. Orders go from clients through the broker to the server; answers go straight back.
//! Between broker and server there is a connection, for only its loss tells the broker to deliver again; all else are
//! datagrams, and whoever wants an answer asks again.

use machines::key_value::Word;
use machines::lock_table::{Notification, RequestId};
use sim::{Route, Time};

/// What a client wants of the lock server.
#[derive(Clone, Debug, PartialEq, Eq, Hash, text::Inspect)]
pub enum Order {
    /// `retry`: the client has sent this request before.
    Acquire {
        request: RequestId,
        resource: Word,
        wait: Option<u64>,
        lease: u64,
        retry: bool,
    },
    /// `sent` is the client's clock, and comes back with the answer.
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

#[derive(Clone, Debug, PartialEq, Eq, Hash, text::Inspect)]
pub enum Message {
    /// Client to broker.
    Order(Order),
    /// Broker to client, if it confirms: the order of this kind is on my disk.
    PublishAck {
        request: RequestId,
        kind: u8,
    },
    /// Server to broker: deliver to me. `reconnect`: this process has consumed before.
    Consume {
        reconnect: bool,
    },
    /// Server to broker: are you there? A connection is not missed until something is sent over it.
    Heartbeat,
    /// Broker to server.
    Deliver {
        number: u64,
        redelivered: bool,
        order: Order,
    },
    /// Server to broker: what this message came to is on my disk.
    ConsumerAck {
        number: u64,
    },
    /// Server to client. `sent` is what the client wrote on what is answered; `duplicate` marks the response to a duplicate request.
    News {
        request: RequestId,
        resource: Word,
        news: Notification,
        sent: Option<Time>,
        duplicate: bool,
    },
    /// Client to resource.
    Write {
        id: WriteId,
        token: u64,
        value: Word,
    },
    /// Resource to client.
    Written {
        id: WriteId,
        token: u64,
    },
    Refused {
        id: WriteId,
        token: u64,
        highest: u64,
    },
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

impl Order {
    pub fn kind(&self) -> u8 {
        match self {
            Order::Acquire { .. } => 0,
            Order::Accept { .. } => 1,
            Order::Renew { .. } => 2,
            Order::Release { .. } => 3,
            Order::Cancel { .. } => 4,
            Order::Confirm { .. } => 5,
        }
    }

    pub fn name(&self) -> &'static str {
        MESSAGES[usize::from(self.kind())]
    }

    pub fn request(&self) -> RequestId {
        match self {
            Order::Acquire { request, .. }
            | Order::Accept { request, .. }
            | Order::Renew { request, .. }
            | Order::Release { request, .. }
            | Order::Cancel { request, .. }
            | Order::Confirm { upto: request } => *request,
        }
    }

    pub fn token(&self) -> Option<u64> {
        match self {
            Order::Accept { token, .. } | Order::Renew { token, .. } | Order::Release { token, .. } => Some(*token),
            _ => None,
        }
    }

    fn is_routine(&self) -> bool {
        matches!(self, Order::Renew { .. } | Order::Acquire { retry: true, .. })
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
