//! memberlist's messages, and the broadcasts (rumours) that are piggybacked on them.

use std::fmt::{self, Debug, Display, Formatter};

use sim::{NodeId, Route};

use super::peer::{NodeState, Status};

pub const MESSAGES: &[&str] = &["Ping", "IndirectPing", "Ack", "Nack", "Gossip", "PushPull", "TcpPing", "TcpAck"];

/// The payload size of a UDP packet (`UDPBufferSize`).
pub const UDP_PACKET_BYTES: u32 = 1_400;
/// The length prefix of each broadcast in a packet.
const LENGTH_PREFIX_BYTES: u32 = 2;

#[derive(Clone, Debug, PartialEq, Eq, Hash, text::Inspect)]
pub struct Message {
    pub body: Body,
    pub rumours: Vec<Rumour>,
}

#[derive(Clone, Debug, PartialEq, Eq, Hash, text::Inspect)]
pub enum Body {
    Ping {
        sequence: u32,
    },
    /// Asks the receiver to ping `target`, and to send a nack if that fails.
    IndirectPing {
        sequence: u32,
        target: NodeId,
        nack: bool,
    },
    Ack {
        sequence: u32,
    },
    /// The indirect ping was not acknowledged.
    Nack {
        sequence: u32,
    },
    Gossip,
    PushPull(Box<State>),
    TcpPing {
        sequence: u32,
        channel: u8,
    },
    TcpAck {
        sequence: u32,
        channel: u8,
    },
}

/// An agent's full state, as exchanged by push/pull.
#[derive(Clone, Debug, PartialEq, Eq, Hash, text::Inspect)]
pub struct State {
    pub channel: u8,
    pub is_response: bool,
    pub members: Vec<Entry>,
    pub clock: u32,
    pub event_clock: u32,
    pub events: Vec<UserEvent>,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, text::Inspect)]
pub struct Entry {
    pub about: NodeId,
    pub state: NodeState,
    pub status: Status,
    pub time: u32,
}

/// A broadcast, which is gossiped until it reaches the retransmit limit.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, text::Inspect)]
pub enum Rumour {
    Alive { about: NodeId, incarnation: u32 },
    Suspect { about: NodeId, incarnation: u32, from: NodeId },
    Dead { about: NodeId, incarnation: u32, from: NodeId },
    JoinIntent { about: NodeId, time: u32 },
    LeaveIntent { about: NodeId, time: u32 },
    Event(UserEvent),
}

/// A Serf user event, such as `deploy`.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, text::Inspect)]
pub struct UserEvent {
    pub time: u32,
    pub name: EventName,
}

/// Up to eight ASCII characters, padded with zeros.
#[derive(Clone, Copy, Default, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct EventName([u8; 8]);

impl EventName {
    /// `None` unless the text has 1 to 8 ASCII letters, digits or hyphens.
    pub fn new(text: &str) -> Option<EventName> {
        let mut name = EventName::default();
        let fits = !text.is_empty() && text.len() <= name.0.len();
        let is_plain = text.bytes().all(|byte| byte.is_ascii_alphanumeric() || byte == b'-');
        name.0.iter_mut().zip(text.bytes()).for_each(|(letter, byte)| *letter = byte);
        (fits && is_plain).then_some(name)
    }
}

impl Display for EventName {
    fn fmt(&self, f: &mut Formatter<'_>) -> fmt::Result {
        self.0.iter().take_while(|byte| **byte > 0).try_for_each(|byte| write!(f, "{}", char::from(*byte)))
    }
}

text::inspect_as_display!(EventName);

impl Debug for EventName {
    fn fmt(&self, f: &mut Formatter<'_>) -> fmt::Result {
        write!(f, "{self}")
    }
}

impl Rumour {
    /// The size in bytes. Alive messages include the tags of a Consul agent.
    pub fn size(&self) -> u32 {
        LENGTH_PREFIX_BYTES
            + match self {
                Rumour::Alive { .. } => 160,
                Rumour::Suspect { .. } | Rumour::Dead { .. } => 48,
                Rumour::JoinIntent { .. } | Rumour::LeaveIntent { .. } => 32,
                Rumour::Event(_) => 64,
            }
    }

    /// The member whose older broadcasts this one invalidates.
    pub fn subject(&self) -> Option<NodeId> {
        match self {
            Rumour::Alive { about, .. } | Rumour::Suspect { about, .. } | Rumour::Dead { about, .. } => Some(*about),
            Rumour::JoinIntent { .. } | Rumour::LeaveIntent { .. } | Rumour::Event(_) => None,
        }
    }

    /// The send priority: memberlist's messages, then intents, then user events.
    pub fn priority(&self) -> u8 {
        match self {
            Rumour::Alive { .. } | Rumour::Suspect { .. } | Rumour::Dead { .. } => 0,
            Rumour::JoinIntent { .. } | Rumour::LeaveIntent { .. } => 1,
            Rumour::Event(_) => 2,
        }
    }

    /// Whether this is a suspect or dead message.
    pub fn is_failure(&self) -> bool {
        matches!(self, Rumour::Suspect { .. } | Rumour::Dead { .. })
    }
}

impl Body {
    /// Whether this is the push/pull of an agent that knows no other member.
    pub fn is_join_request(&self) -> bool {
        matches!(self, Body::PushPull(state) if !state.is_response && state.members.len() == 1)
    }

    fn size(&self) -> u32 {
        match self {
            Body::Gossip => 2,
            Body::PushPull(state) => 64 + 180 * state.members.len() as u32 + 64 * state.events.len() as u32,
            _ => 40,
        }
    }

    pub fn kind(&self) -> u8 {
        match self {
            Body::Ping { .. } => 0,
            Body::IndirectPing { .. } => 1,
            Body::Ack { .. } => 2,
            Body::Nack { .. } => 3,
            Body::Gossip => 4,
            Body::PushPull(_) => 5,
            Body::TcpPing { .. } => 6,
            Body::TcpAck { .. } => 7,
        }
    }

    /// The bytes that remain for broadcasts in this message's packet.
    pub fn remaining_bytes(&self) -> u32 {
        UDP_PACKET_BYTES.saturating_sub(self.size())
    }
}

impl Message {
    pub fn size(&self) -> u32 {
        self.body.size() + self.rumours.iter().map(Rumour::size).sum::<u32>()
    }

    /// Push/pull and TCP pings use connections; everything else uses UDP.
    pub fn route(&self) -> Route {
        match &self.body {
            Body::PushPull(state) => Route::Stream(state.channel),
            Body::TcpPing { channel, .. } | Body::TcpAck { channel, .. } => Route::Stream(*channel),
            _ => Route::Datagram,
        }
    }
}
