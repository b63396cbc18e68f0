//! The client of `system zab`. It pipelines requests to one server, and moves to the next server when that one fails. A
//! write that was sent but not answered is indeterminate.

use std::collections::VecDeque;

use sim::{Completion, Event, NodeId, OperationId, Presence, Span};
use text::Text;

use super::config::Config;
use super::ghost::Output;
use super::machine::{KeyValue, Machine};
use super::message::{CLIENT_CHANNEL, Message, Reply};
use super::server::Ctx;
use super::zxid::Zxid;
use super::{Call, Input, Timer, Zab};

/// Commands are dropped while this many requests are pending.
const MAX_PENDING_REQUESTS: u64 = 64;
/// How long to wait before the next server is tried.
const RETRY_DELAY: Span = Span::millis(100);

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Client<M: Machine = KeyValue> {
    me: NodeId,
    config: Config,
    /// The current server.
    pub server: NodeId,
    pub is_connected: bool,
    /// The newest zxid that this session knows.
    pub last_zxid_seen: Zxid,
    pub requests: VecDeque<PendingRequest<M>>,
}

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct PendingRequest<M: Machine = KeyValue> {
    pub operation: OperationId,
    pub call: Call<M>,
    pub is_sent: bool,
}

impl<M: Machine> Client<M> {
    pub fn boot(config: Config, me: NodeId, presence: &Presence) -> Client<M> {
        let ordinal = me.0 - config.server_count();
        let server = NodeId(ordinal % presence.initial_count(config.server_count()));
        Client { me, config, server, is_connected: false, last_zxid_seen: Zxid::ZERO, requests: VecDeque::new() }
    }

    pub fn step(&mut self, event: Event<Zab<M>>, ctx: &mut Ctx<'_, M>) {
        match event {
            Event::Input(Input::Call(call)) => self.on_call(call, ctx),
            Event::Input(Input::UseServer(server)) => self.on_use(server, ctx),
            Event::Message { from, body: Message::Reply { xid, reply } } if from == self.server => {
                self.on_reply(xid, reply, ctx);
            }
            Event::Message { .. } => {}
            Event::Connected { peer, .. } if peer == self.server => {
                self.is_connected = true;
                self.send_unsent(ctx);
            }
            Event::Connected { peer, channel } => ctx.close(peer, channel),
            Event::Disconnected { peer, .. } if peer == self.server => self.on_lost(ctx),
            Event::Timer(Timer::Request) => self.on_request_timeout(ctx),
            Event::Timer(Timer::Retry) => self.send_unsent(ctx),
            Event::Disconnected { .. } | Event::Timer(_) | Event::Durable { .. } => {}
        }
    }

    fn on_call(&mut self, call: Call<M>, ctx: &mut Ctx<'_, M>) {
        if !self.config.knows_servers(&call) {
            ctx.note("{0} ignores the command: no such server", [self.me.into()]);
            return;
        }
        if self.requests.len() as u64 >= MAX_PENDING_REQUESTS {
            ctx.note("{0} drops `{1}`: too many pending requests", [self.me.into(), Text::verbatim(&call).into()]);
            return;
        }
        let operation = ctx.invoke(call.clone());
        if self.requests.is_empty() {
            ctx.set_timer(Timer::Request, self.config.request_timeout());
        }
        self.requests.push_back(PendingRequest { operation, call, is_sent: false });
        self.send_unsent(ctx);
    }

    fn on_use(&mut self, server: NodeId, ctx: &mut Ctx<'_, M>) {
        if !self.config.is_server(server) {
            ctx.note("{0} ignores the command: no such server", [self.me.into()]);
            return;
        }
        if server == self.server {
            return;
        }
        ctx.close(self.server, CLIENT_CHANNEL);
        self.fail_sent_requests("the client switched servers", ctx);
        self.server = server;
        self.is_connected = false;
        self.send_unsent(ctx);
    }

    /// Sends the unsent requests, up to the pipeline limit.
    fn send_unsent(&mut self, ctx: &mut Ctx<'_, M>) {
        if self.requests.iter().all(|request| request.is_sent) {
            return;
        }
        if !self.is_connected {
            ctx.connect(self.server, CLIENT_CHANNEL);
            return;
        }
        for request in self.requests.iter_mut().take(self.config.max_inflight_requests as usize) {
            if !request.is_sent {
                request.is_sent = true;
                let (xid, call) = (request.operation.number, request.call.clone());
                ctx.send(self.server, Message::ClientRequest { xid, call, last_zxid_seen: self.last_zxid_seen });
            }
        }
    }

    fn on_reply(&mut self, xid: u64, reply: Reply<M>, ctx: &mut Ctx<'_, M>) {
        let Some(index) = self.requests.iter().position(|request| request.operation.number == xid && request.is_sent)
        else {
            return;
        };
        match reply {
            Reply::Done { response, at } => self.complete_request(index, Completion::Ok(response), at, ctx),
            Reply::Refused { error: reason, at } => {
                self.complete_request(index, Completion::Failed(reason.as_str()), at, ctx)
            }
            Reply::NotServing | Reply::ServerBehind => {
                // Close the connection, so that later requests cannot overtake this one if the server recovers.
                if let Some(request) = self.requests.get_mut(index) {
                    request.is_sent = false;
                }
                ctx.close(self.server, CLIENT_CHANNEL);
                self.fail_sent_requests("the server is not serving requests", ctx);
                self.try_next_server(ctx);
            }
        }
    }

    fn complete_request(&mut self, index: usize, completion: Completion<M::Response>, at: Zxid, ctx: &mut Ctx<'_, M>) {
        let Some(request) = self.requests.remove(index) else { return };
        let is_write = request.call.is_write();
        ctx.output(Output::ClientObserved { zxid: at, wrote: is_write.then_some(request.operation) });
        self.last_zxid_seen = self.last_zxid_seen.max(at);
        ctx.complete(request.operation, completion);
        if self.requests.is_empty() {
            ctx.cancel_timer(Timer::Request);
        } else {
            ctx.set_timer(Timer::Request, self.config.request_timeout());
        }
        self.send_unsent(ctx);
    }

    fn on_lost(&mut self, ctx: &mut Ctx<'_, M>) {
        self.fail_sent_requests("connection lost", ctx);
        self.try_next_server(ctx);
    }

    fn try_next_server(&mut self, ctx: &mut Ctx<'_, M>) {
        self.is_connected = false;
        self.server = ctx.presence().next_present(self.server, self.config.server_count());
        if !self.requests.is_empty() {
            ctx.set_timer(Timer::Retry, RETRY_DELAY);
        }
    }

    /// Handles a lost connection. Sent writes, and all requests before them, become indeterminate, because a retry
    /// would reorder them. The remaining requests are retried at the next server.
    fn fail_sent_requests(&mut self, reason: &'static str, ctx: &mut Ctx<'_, M>) {
        let is_lost = |request: &PendingRequest<M>| request.is_sent && request.call.is_write();
        let last_sent_write = self.requests.iter().rposition(is_lost);
        for (position, mut request) in std::mem::take(&mut self.requests).into_iter().enumerate() {
            if last_sent_write.is_some_and(|last_sent_write| position <= last_sent_write) {
                ctx.complete(request.operation, Completion::Indeterminate(reason));
            } else {
                request.is_sent = false;
                self.requests.push_back(request);
            }
        }
        if self.requests.is_empty() {
            ctx.cancel_timer(Timer::Request);
        }
    }

    fn on_request_timeout(&mut self, ctx: &mut Ctx<'_, M>) {
        ctx.close(self.server, CLIENT_CHANNEL);
        self.fail_sent_requests("timed out", ctx);
        for request in std::mem::take(&mut self.requests) {
            ctx.complete(request.operation, Completion::Failed("no server responded in time"));
        }
        ctx.cancel_timer(Timer::Retry);
        self.try_next_server(ctx);
    }
}
