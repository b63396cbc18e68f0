//! A message's label, shape and inspector rows.

use describe::{Fill, MessageView, Row, Shape};
use raft::describe::messages as raft_messages;
use sim::World;

use crate::message::Frame;
use crate::rpc::Method;
use crate::store::ReplyBody;
use crate::{Consul, Message};

pub fn message_view(world: &World<Consul>, body: &Message) -> MessageView {
    let yes = Fill::Reply { positive: true };
    let no = Fill::Reply { positive: false };
    let mut rows = Vec::new();
    let (label, shape, fill) = match body {
        Message::Raft(body) => return raft_messages::message_view(body),
        Message::Gossip(body) | Message::WanGossip(body) => return swim::describe::messages::message_view(world, body),
        Message::NodeId(_) => ("NodeID".to_owned(), Shape::Proposal, Fill::Request),
        Message::GetPeers => ("Status.Peers".to_owned(), Shape::Proposal, Fill::Request),
        Message::Peers { has_configuration } => {
            ("Peers".to_owned(), Shape::Decision, Fill::Reply { positive: *has_configuration })
        }
        Message::Service(body) => return services::describe::message_view(body),
        Message::Rpc { frame, .. } => match frame {
            Frame::Request { rpc, .. } => {
                rows.extend((rpc.index > 0).then(|| Row::new("blocks until index exceeds", rpc.index)));
                let label = match rpc.method {
                    Method::RenewSession(session) => format!("Renew {session}"),
                    _ => rpc.method.to_string(),
                };
                (label, Shape::Proposal, Fill::Request)
            }
            Frame::Response { response, .. } => {
                rows.push(Row::new("index", response.reply.index));
                let is_negative =
                    matches!(response.reply.body, ReplyBody::Unchanged | ReplyBody::Renewed { exists: false });
                (response.reply.to_string(), Shape::Decision, if is_negative { no } else { yes })
            }
            Frame::Error { error, .. } => {
                rows.push(Row::new("error", error.as_str()));
                ("RpcError".to_owned(), Shape::Decision, no)
            }
            Frame::Ping => ("KeepAlive".to_owned(), Shape::Routine, Fill::Request),
            Frame::Pong => ("KeepAliveResp".to_owned(), Shape::Routine, yes),
        },
        Message::Write { token, .. } => (format!("Write #{token}"), Shape::Proposal, Fill::Request),
        Message::Written { is_accepted: true, .. } => ("Written".to_owned(), Shape::Decision, yes),
        Message::Written { .. } => ("Rejected".to_owned(), Shape::Decision, no),
    };
    let shape = if body.is_routine() { Shape::Routine } else { shape };
    MessageView { label, shape, fill, epoch: None, rows }
}
