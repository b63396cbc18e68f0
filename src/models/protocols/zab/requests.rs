//! Client requests at a server. Writes are forwarded to the leader, reads are served locally, and each client's
//! requests are answered in order.

use sim::NodeId;

use super::Call;
use super::ghost::Output;
use super::machine::{KeyValue, Machine};
use super::message::{CLIENT_CHANNEL, Message, Reply, Request, Write};
use super::server::{Ctx, Phase, Server};
use super::zxid::Zxid;

/// A request in a client's queue.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct QueuedRequest<M: Machine = KeyValue> {
    pub xid: u64,
    pub kind: RequestKind<M>,
}

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum RequestKind<M: Machine = KeyValue> {
    /// Forwarded to the leader and not yet committed.
    Write,
    Sync,
    Read(M::Op),
}

impl<M: Machine> Server<M> {
    pub fn on_client_connected(&mut self, client: NodeId, ctx: &mut Ctx<'_, M>) {
        if self.config.is_server(client) {
            ctx.close(client, CLIENT_CHANNEL);
            return;
        }
        self.sessions.insert(client, std::collections::VecDeque::new());
    }

    pub fn on_client_request(
        &mut self,
        client: NodeId,
        xid: u64,
        call: Call<M>,
        last_zxid_seen: Zxid,
        ctx: &mut Ctx<'_, M>,
    ) {
        if !self.is_serving() {
            ctx.note("{0} is not serving requests, so {1} must try another server", [self.me.into(), client.into()]);
            ctx.send(client, Message::Reply { xid, reply: Reply::NotServing });
            return;
        }
        if last_zxid_seen > self.applied.zxid {
            ctx.note(
                "{2} rejects {0}: the client has seen zxid {1}, but the server is only at {3}",
                [client.into(), ctx.arg(last_zxid_seen), self.me.into(), ctx.arg(self.applied.zxid)],
            );
            ctx.send(client, Message::Reply { xid, reply: Reply::ServerBehind });
            return;
        }
        let (kind, write) = match call {
            Call::Sync => (RequestKind::Sync, None),
            Call::Op(op) if M::is_read(&op) => (RequestKind::Read(op), None),
            Call::Op(op) => (RequestKind::Write, Some(Write::Op(op))),
            Call::Reconfig(change) => (RequestKind::Write, Some(Write::Reconfig(change))),
        };
        let is_sync = kind == RequestKind::Sync;
        let Some(session) = self.sessions.get_mut(&client) else { return };
        session.push_back(QueuedRequest { xid, kind });
        if let Some(write) = write {
            self.forward(Request { client, xid, write }, ctx);
        } else if let (true, Phase::Learning(learner)) = (is_sync, &self.phase) {
            ctx.send(learner.leader, Message::Sync { client, xid });
        }
        self.serve_reads(client, ctx);
    }

    /// Proposes an operation on behalf of the embedding system. Only an established leader does so.
    pub fn submit(&mut self, op: M::Op, ctx: &mut Ctx<'_, M>) {
        let client = self.me;
        self.on_request(Request { client, xid: 0, write: Write::Op(op) }, ctx);
    }

    /// The leader, if this server is serving: itself, or the leader that it has synchronized with.
    pub fn known_leader(&self) -> Option<NodeId> {
        match &self.phase {
            Phase::Learning(learner) if self.is_serving() => Some(learner.leader),
            Phase::Leading(_) if self.is_serving() => Some(self.me),
            _ => None,
        }
    }

    fn forward(&mut self, request: Request<M>, ctx: &mut Ctx<'_, M>) {
        match &self.phase {
            Phase::Learning(learner) => ctx.send(learner.leader, Message::Request(request)),
            _ => self.on_request(request, ctx),
        }
    }

    /// Answers the reads at the head of a client's queue from the local state.
    fn serve_reads(&mut self, client: NodeId, ctx: &mut Ctx<'_, M>) {
        let at = self.applied.zxid;
        // The leader answers `sync` like a read (`CommitProcessor`, matchSyncs).
        let is_leader = matches!(self.phase, Phase::Leading(_));
        let Some(session) = self.sessions.get_mut(&client) else { return };
        let is_ready = |pending: &mut QueuedRequest<M>| {
            matches!(pending.kind, RequestKind::Read(_)) || is_leader && pending.kind == RequestKind::Sync
        };
        while let Some(QueuedRequest { xid, kind }) = session.pop_front_if(is_ready) {
            let response =
                if let RequestKind::Read(op) = &kind { self.machine.read(op) } else { M::Response::default() };
            ctx.output(Output::ReadServed { client, xid, response: response.clone() });
            ctx.send(client, Message::Reply { xid, reply: Reply::Done { response, at } });
        }
    }

    fn complete(
        &mut self,
        client: NodeId,
        xid: u64,
        kind: &RequestKind<M>,
        reply: Reply<M>,
        ctx: &mut Ctx<'_, M>,
    ) -> bool {
        let Some(session) = self.sessions.get_mut(&client) else { return false };
        if session.pop_front_if(|pending| pending.xid == xid && pending.kind == *kind).is_none() {
            return false;
        }
        ctx.send(client, Message::Reply { xid, reply });
        self.serve_reads(client, ctx);
        true
    }

    /// Replies to a committed write, if its client is connected to this server.
    pub fn on_write_committed(&mut self, client: NodeId, xid: u64, zxid: Zxid, reply: Reply<M>, ctx: &mut Ctx<'_, M>) {
        let is_done = matches!(reply, Reply::Done { .. });
        if self.complete(client, xid, &RequestKind::Write, reply, ctx) && is_done {
            ctx.output(Output::WriteAcknowledged { zxid, client });
        }
    }

    pub fn on_sync_reply(&mut self, client: NodeId, xid: u64, ctx: &mut Ctx<'_, M>) {
        let reply = Reply::Done { response: M::Response::default(), at: self.applied.zxid };
        self.complete(client, xid, &RequestKind::Sync, reply, ctx);
    }
}
