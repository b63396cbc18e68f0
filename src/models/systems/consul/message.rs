//! Messages: those of Raft, gossip and services, Consul's RPCs, and writes to the resource.

use machines::key_value::Word;
use sim::{ProtocolTypes, Route, concat_slices};

use crate::rpc::{Method, Response, Rpc, RpcError};
use crate::store::{ReplyBody, Request, Store};
use crate::{StoreRaft, gossip};

/// A message between any two nodes.
#[derive(Clone, Debug, PartialEq, Eq, Hash, text::Inspect)]
pub enum Message {
    Raft(raft::Message<Store>),
    /// Gossip in a datacenter's LAN pool.
    Gossip(swim::Message),
    /// Gossip among the servers of all datacenters.
    WanGossip(swim::Message),
    /// The sender's node ID, which Consul gossips as a Serf tag.
    NodeId(u64),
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
    /// `Status.Peers`, from a server that may bootstrap.
    GetPeers,
    Peers {
        has_configuration: bool,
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

const RAFT_MESSAGES: &[&str] = <StoreRaft as ProtocolTypes>::MESSAGES;
const GOSSIP_MESSAGES: &[&str] = <swim::Swim as ProtocolTypes>::MESSAGES;
const OWN_MESSAGES: &[&str] =
    &["Query", "QueryResp", "RpcError", "KeepAlive", "KeepAliveResp", "Renew", "Renewed", "Write", "Written"];

/// RPCs that write use the names of Raft's client messages.
const CLIENT_REQUEST: u8 = 15;
const CLIENT_RESPONSE: u8 = 16;
/// A node ID uses the name of this gossip message.
const GOSSIP: u8 = 4;

/// The message names, indexed by [`Message::kind`].
pub const MESSAGES: &[&str] = concat_slices![RAFT_MESSAGES, GOSSIP_MESSAGES, OWN_MESSAGES, services::message::MESSAGES];

/// The index of the first of [`OWN_MESSAGES`].
const FIRST_OWN_KIND: u8 = (RAFT_MESSAGES.len() + GOSSIP_MESSAGES.len()) as u8;
const FIRST_SERVICE_KIND: u8 = FIRST_OWN_KIND + OWN_MESSAGES.len() as u8;

impl Message {
    /// Returns the index of the message's name.
    pub fn kind(&self) -> u8 {
        let offset = match self {
            Message::Raft(message) => return message.kind(),
            Message::Gossip(message) | Message::WanGossip(message) => {
                return RAFT_MESSAGES.len() as u8 + message.body.kind();
            }
            Message::NodeId(_) => return RAFT_MESSAGES.len() as u8 + GOSSIP,
            Message::Service(message) => return FIRST_SERVICE_KIND + message.kind(),
            Message::Rpc { frame, .. } => match frame {
                Frame::Request { rpc: Rpc { method: Method::RenewSession(_), .. }, .. } => 5,
                Frame::Request { rpc, .. } if rpc.is_read() => 0,
                Frame::Request { .. } => return CLIENT_REQUEST,
                Frame::Response { response, .. } => match response.reply.body {
                    ReplyBody::Found(_)
                    | ReplyBody::Instances(_)
                    | ReplyBody::NodeServices(_)
                    | ReplyBody::Peers { .. } => 1,
                    ReplyBody::Renewed { .. } => 6,
                    _ => return CLIENT_RESPONSE,
                },
                Frame::Error { .. } => 2,
                Frame::Ping => 3,
                Frame::Pong => 4,
            },
            Message::GetPeers => 0,
            Message::Peers { .. } => 1,
            Message::Write { .. } => 7,
            Message::Written { .. } => 8,
        };
        FIRST_OWN_KIND + offset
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
            Message::NodeId(_)
            | Message::GetPeers
            | Message::Peers { .. }
            | Message::Write { .. }
            | Message::Written { .. } => Route::Datagram,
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
                    matches!(response.reply.body, ReplyBody::NodeServices(_) | ReplyBody::Renewed { exists: true })
                }
                Frame::Error { .. } => false,
                Frame::Ping | Frame::Pong => true,
            },
            Message::NodeId(_)
            | Message::GetPeers
            | Message::Peers { .. }
            | Message::Write { .. }
            | Message::Written { .. } => false,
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

    #[test]
    fn a_node_id_is_named_like_gossip() {
        assert_eq!(MESSAGES[usize::from(Message::NodeId(1).kind())], "Gossip");
    }
}
