//! Questions for the other datacenter: a server passes them on, and its answers back. Nothing else crosses, and nothing is copied.

use sim::{NodeId, Span, Time};

use super::Server;
use crate::Ctx;
use crate::message::{Message, Query};
use crate::store::Answer;

/// An agent asks again after less.
const PATIENCE: Span = Span::seconds(30);

#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub struct Relays {
    open: Vec<Relay>,
    newest: u64,
}

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
struct Relay {
    number: u64,
    client: NodeId,
    /// As its client counts.
    asked: u64,
    until: Time,
}

impl Server {
    pub(super) fn relay(&mut self, client: NodeId, asked: u64, query: Query, ctx: &mut Ctx<'_>) {
        let now = ctx.monotonic();
        let others: Vec<NodeId> = self.config.servers(!self.is_far()).collect();
        self.relays.newest += 1;
        let number = self.relays.newest;
        let Some(other) = others.get(number as usize % others.len().max(1)) else { return };
        ctx.note("{0} forwards a query to {1} in the other datacenter", [ctx.me().into(), (*other).into()]);
        self.relays.open.retain(|relay| relay.until > now);
        self.relays.open.push(Relay { number, client, asked, until: now + query.wait + PATIENCE });
        ctx.send(*other, Message::Relay { number, query });
    }

    pub(super) fn on_relayed(&mut self, number: u64, answer: Option<Answer>, ctx: &mut Ctx<'_>) {
        let place = self.relays.open.iter().position(|relay| relay.number == number);
        let Some(Relay { client, asked, .. }) = place.map(|place| self.relays.open.remove(place)) else { return };
        ctx.send(
            client,
            match answer {
                Some(answer) => Message::QueryResp { number: asked, answer },
                None => Message::NoLeader { number: asked },
            },
        );
    }

    /// To an agent, or to the server that asks for one.
    pub(super) fn answer(&self, to: NodeId, body: Message, ctx: &mut Ctx<'_>) {
        let body = match body {
            Message::QueryResp { number, answer } if self.config.raft.is_server(to) => {
                Message::RelayResp { number, answer: Some(answer) }
            }
            Message::NoLeader { number } if self.config.raft.is_server(to) => {
                Message::RelayResp { number, answer: None }
            }
            body => body,
        };
        ctx.send(to, body);
    }
}
