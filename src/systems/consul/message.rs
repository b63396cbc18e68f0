//! Messages: those of Raft, gossip and services, Consul's RPCs, and writes to the resource.

use machines::key_value::Word;
use sim::{ProtocolTypes, Route, concat};

use crate::rpc::{Method, Response, Rpc, RpcError};
use crate::store::{Body, Request, Store};
use crate::{Log, gossip};

#[derive(Clone, Debug, PartialEq, Eq, Hash, text::Inspect)]
pub enum Message {
    Raft(raft::Message<Store>),
    /// Gossip in a datacenter's LAN pool.
    Gossip(swim::Message),
    /// Gossip among the servers of all datacenters.
    WanGossip(swim::Message),
    Service(services::Message),
    Rpc {
        channel: u8,
        frame: Frame,
    },
    /// A lock holder's write to the resource.
    Write {
        id: u64,
        token: u64,
        /// The index at which the sender acquired the lock. Only the ghost uses it.
        acquired_at: u64,
        value: Word,
    },
    Written {
        id: u64,
        is_accepted: bool,
    },
}

/// A message on a yamux session.
#[derive(Clone, Debug, PartialEq, Eq, Hash, text::Inspect)]
pub enum Frame {
    Request { id: u64, rpc: Rpc },
    Response { id: u64, response: Response },
    Error { id: u64, error: RpcError },
    Ping,
    Pong,
}

const RAFT: &[&str] = <Log as ProtocolTypes>::MESSAGES;
const GOSSIP: &[&str] = <swim::Swim as ProtocolTypes>::MESSAGES;
const OWN: [&str; 9] =
    ["Query", "QueryResp", "RpcError", "KeepAlive", "KeepAliveResp", "Renew", "Renewed", "Write", "Written"];

/// RPCs that write use the names of Raft's client messages.
const CLIENT_REQUEST: u8 = 15;
const CLIENT_RESPONSE: u8 = 16;

const WITH_GOSSIP: [&str; RAFT.len() + GOSSIP.len()] = concat(RAFT, GOSSIP);
const WITHOUT_SERVICES: [&str; WITH_GOSSIP.len() + OWN.len()] = concat(&WITH_GOSSIP, &OWN);

pub const MESSAGES: [&str; WITHOUT_SERVICES.len() + services::message::MESSAGES.len()] =
    concat(&WITHOUT_SERVICES, &services::message::MESSAGES);

impl Message {
    /// The message's position in [`MESSAGES`].
    pub fn kind(&self) -> u8 {
        let own = match self {
            Message::Raft(message) => return message.kind(),
            Message::Gossip(message) | Message::WanGossip(message) => return RAFT.len() as u8 + message.body.kind(),
            Message::Service(message) => return WITHOUT_SERVICES.len() as u8 + message.kind(),
            Message::Rpc { frame, .. } => match frame {
                Frame::Request { rpc: Rpc { method: Method::RenewSession(_), .. }, .. } => 5,
                Frame::Request { rpc, .. } if rpc.is_read() => 0,
                Frame::Request { .. } => return CLIENT_REQUEST,
                Frame::Response { response, .. } => match response.answer.body {
                    Body::Found(_) | Body::Instances(_) | Body::NodeServices(_) | Body::Peers { .. } => 1,
                    Body::Renewed { .. } => 6,
                    _ => return CLIENT_RESPONSE,
                },
                Frame::Error { .. } => 2,
                Frame::Ping => 3,
                Frame::Pong => 4,
            },
            Message::Write { .. } => 7,
            Message::Written { .. } => 8,
        };
        WITH_GOSSIP.len() as u8 + own
    }

    pub fn route(&self) -> Route {
        let shifted = |message: &swim::Message, base: u8| match message.route() {
            Route::Stream(channel) => Route::Stream(base + channel),
            Route::Datagram => Route::Datagram,
        };
        match self {
            Message::Raft(message) => message.route(),
            Message::Gossip(message) => shifted(message, gossip::LAN_CHANNEL),
            Message::WanGossip(message) => shifted(message, gossip::WAN_CHANNEL),
            Message::Service(message) => <services::Services as ProtocolTypes>::route(message),
            Message::Rpc { channel, .. } => Route::Stream(*channel),
            Message::Write { .. } | Message::Written { .. } => Route::Datagram,
        }
    }

    /// Whether this is background traffic: keep-alives, renewals, anti-entropy and the start of a blocking query.
    pub fn is_routine(&self) -> bool {
        match self {
            Message::Raft(message) => message.is_routine(),
            Message::Gossip(message) | Message::WanGossip(message) => {
                <swim::Swim as ProtocolTypes>::is_routine(message)
            }
            Message::Service(message) => message.is_traffic(),
            Message::Rpc { frame, .. } => match frame {
                Frame::Request { rpc, .. } => {
                    rpc.index > 0
                        || matches!(rpc.method, Method::RenewSession(_) | Method::Store(Request::NodeServices(_)))
                }
                Frame::Response { response, .. } => {
                    matches!(response.answer.body, Body::NodeServices(_) | Body::Renewed { exists: true })
                }
                Frame::Error { .. } => false,
                Frame::Ping | Frame::Pong => true,
            },
            Message::Write { .. } | Message::Written { .. } => false,
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn writes_are_named_like_the_client_messages_of_raft() {
        let names = [CLIENT_REQUEST, CLIENT_RESPONSE].map(|kind| MESSAGES[usize::from(kind)]);
        assert_eq!(names, ["ClientRequest", "ClientResponse"]);
    }
}
