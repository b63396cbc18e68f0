//! What a server does for its clients. Any server may be asked: writes go on to the leader, reads wait until this server is as
//! far as the leader says, and what is asked while nobody leads waits.

use std::collections::VecDeque;

use litemap::LiteMap;
use sim::{NodeId, Span};
use text::Text;

use super::log::{Command, Place, Request};
use super::machine::{KeyValue, Machine};
use super::message::{LEADER, Message, Reply};
use super::server::{Ctx, Server};
use super::{Call, Timer};

/// After this time a leader that has not said how far to read is asked again.
const READ_RETRY: Span = Span::millis(500);

#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub struct Desk<M: Machine = KeyValue> {
    /// Requests of connected clients that somebody works on.
    sessions: LiteMap<NodeId, Vec<u64>>,
    /// The leader to which a connection is open.
    pub link: Option<NodeId>,
    /// Proposals that wait for a leader, or for a connection to it.
    pub waiting: VecDeque<Request<M>>,
    /// Who waits for which leader.
    transfers: Vec<(NodeId, u64, NodeId)>,
    /// Reads that share one question to the leader, and those that will share the next.
    pub reads: Vec<Read<M>>,
    next_reads: Vec<Read<M>>,
    question: u64,
    /// Up to where this server must be to answer them.
    floor: Option<u64>,
}

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Read<M: Machine = KeyValue> {
    client: NodeId,
    xid: u64,
    op: M::Op,
}

impl<M: Machine> Desk<M> {
    pub fn welcome(&mut self, client: NodeId) {
        self.sessions.insert(client, Vec::new());
    }

    /// What it still wants to have done goes with its connection, as a cancelled context ends a proposal.
    pub fn forget(&mut self, client: NodeId) {
        self.sessions.remove(&client);
        self.waiting.retain(|request| request.client != client);
    }
}

impl<M: Machine> Server<M> {
    pub fn on_ask(&mut self, client: NodeId, xid: u64, call: Call<M>, ctx: &mut Ctx<'_, M>) {
        let Some(session) = self.desk.sessions.get_mut(&client) else { return };
        let command = match call {
            Call::Local(op) => {
                let (answer, at) = (self.machine.read(&op), self.place());
                ctx.send(client, Message::ClientResponse { xid, reply: Reply::Done { answer, at } });
                return;
            }
            Call::Execute(op) if M::is_read(&op) => {
                session.push(xid);
                self.desk.next_reads.push(Read { client, xid, op });
                self.ask_leader(ctx);
                return;
            }
            Call::Transfer(to) => {
                session.push(xid);
                self.desk.transfers.push((client, xid, to));
                self.hand_over(to, ctx);
                self.on_leader_known(ctx);
                return;
            }
            Call::Execute(op) => Command::Execute(op),
            Call::Change(change) => Command::Change(change),
        };
        session.push(xid);
        let request = Request { client, xid, command };
        if self.lead.is_some() {
            self.propose(request, ctx);
        } else {
            ctx.note("{0} has no leader and queues `{1}`", [self.me.into(), Text::verbatim(request.words()).into()]);
            self.desk.waiting.push_back(request);
        }
    }

    /// Has something done of this server's own accord, for whoever composes it with something else. Nobody waits for the answer.
    pub fn submit(&mut self, op: M::Op, ctx: &mut Ctx<'_, M>) {
        self.propose(Request { client: self.me, xid: 0, command: Command::Execute(op) }, ctx);
        self.flush(ctx);
        self.speak(ctx);
    }

    /// The state that this server answers from.
    fn place(&self) -> Place {
        Place { term: self.log.term_at(self.applied).unwrap_or_default(), index: self.applied }
    }

    pub fn forward(&mut self, request: Request<M>, ctx: &mut Ctx<'_, M>) {
        match self.lead {
            Some(leader) if self.desk.link == Some(leader) => self.send(leader, Message::Prop(request)),
            lead => {
                self.desk.waiting.push_back(request);
                if let Some(leader) = lead {
                    ctx.connect(leader, LEADER);
                }
            }
        }
    }

    pub fn on_leader_connected(&mut self, peer: NodeId, ctx: &mut Ctx<'_, M>) {
        if self.lead == Some(peer) && !self.is_leader() {
            self.desk.link = Some(peer);
            for request in std::mem::take(&mut self.desk.waiting) {
                self.forward(request, ctx);
            }
        }
    }

    pub fn on_leader_known(&mut self, ctx: &mut Ctx<'_, M>) {
        let lead = self.lead;
        if let Some(old) = self.desk.link.take_if(|old| lead != Some(*old)) {
            ctx.close(old, LEADER);
        }
        // A connection from when it was the other way round may be half of one: whoever followed then has closed its end.
        if let Some(leader) = lead.filter(|leader| *leader != self.me && self.desk.link.is_none()) {
            ctx.close(leader, LEADER);
        }
        for request in std::mem::take(&mut self.desk.waiting) {
            self.propose(request, ctx);
        }
        let (done, open) = std::mem::take(&mut self.desk.transfers).into_iter().partition(|(.., to)| Some(*to) == lead);
        self.desk.transfers = open;
        let at = self.place();
        for (client, xid, _) in done {
            self.on_done(client, xid, M::Answer::default(), at, ctx);
        }
        if !self.desk.reads.is_empty() && self.desk.floor.is_none() {
            self.ask_again(ctx);
        }
    }

    /// Something was done; if its client asked here, it is told.
    pub fn on_done(&mut self, client: NodeId, xid: u64, answer: M::Answer, at: Place, ctx: &mut Ctx<'_, M>) {
        let Some(session) = self.desk.sessions.get_mut(&client) else { return };
        let Some(place) = session.iter().position(|open| *open == xid) else { return };
        session.remove(place);
        ctx.send(client, Message::ClientResponse { xid, reply: Reply::Done { answer, at } });
    }

    /// One question to the leader is for all reads that have come meanwhile.
    fn ask_leader(&mut self, ctx: &mut Ctx<'_, M>) {
        if self.desk.reads.is_empty() && !self.desk.next_reads.is_empty() {
            self.desk.reads = std::mem::take(&mut self.desk.next_reads);
            self.desk.question += 1;
            self.desk.floor = None;
            self.ask_again(ctx);
        }
    }

    fn ask_again(&mut self, ctx: &mut Ctx<'_, M>) {
        ctx.set_timer(Timer::Read, READ_RETRY);
        let number = self.desk.question;
        match self.lead {
            Some(leader) if leader == self.me => self.on_read_index(self.me, number, ctx),
            Some(leader) => self.send(leader, Message::ReadIndex { number }),
            None => {}
        }
    }

    pub fn on_read_overdue(&mut self, ctx: &mut Ctx<'_, M>) {
        if !self.desk.reads.is_empty() && self.desk.floor.is_none() {
            self.ask_again(ctx);
        }
    }

    pub fn on_read_confirmed(&mut self, number: u64, index: u64, ctx: &mut Ctx<'_, M>) {
        if number == self.desk.question && !self.desk.reads.is_empty() && self.desk.floor.is_none() {
            ctx.cancel_timer(Timer::Read);
            self.desk.floor = Some(index);
            self.answer_reads(ctx);
        }
    }

    pub fn answer_reads(&mut self, ctx: &mut Ctx<'_, M>) {
        if self.desk.floor.is_none_or(|floor| self.applied < floor) || self.is_installing() {
            return;
        }
        self.desk.floor = None;
        let at = self.place();
        for Read { client, xid, op } in std::mem::take(&mut self.desk.reads) {
            let answer = self.machine.read(&op);
            self.on_done(client, xid, answer, at, ctx);
        }
        self.ask_leader(ctx);
    }
}
