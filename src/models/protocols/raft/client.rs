//! The client of `system raft`. It pipelines requests to one server, and moves to the next server when the connection
//! fails. A write that was sent but not answered is indeterminate: it may have been applied, or may still be.

use sim::{Completion, Event, NodeId, OperationId, Span};
use text::Text;

use super::config::Config;
use super::ghost::Output;
use super::input::Input;
use super::machine::{KeyValue, Machine};
use super::message::{CLIENT_CHANNEL, Message, Reply};
use super::server::Ctx;
use super::{Call, Raft, RequestError, Timer};

/// Commands are dropped while this many requests are pending.
const MAX_PENDING_REQUESTS: usize = 64;
/// How long to wait before the next server is tried.
const RETRY_DELAY: Span = Span::millis(100);

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Client<M: Machine = KeyValue> {
    me: NodeId,
    config: Config,
    /// The server that gets its requests.
    pub server: NodeId,
    pub is_connected: bool,
    pub requests: Vec<PendingRequest<M>>,
}

/// A request that has not completed.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct PendingRequest<M: Machine = KeyValue> {
    operation: OperationId,
    pub call: Call<M>,
    is_sent: bool,
}

impl<M: Machine> Client<M> {
    pub fn boot(config: Config, me: NodeId) -> Client<M> {
        let server = NodeId((me.0 - config.server_count()) % config.voters);
        Client { me, config, server, is_connected: false, requests: Vec::new() }
    }

    pub fn step(&mut self, event: Event<Raft<M>>, ctx: &mut Ctx<'_, M>) {
        match event {
            Event::Input(Input::Call(call)) => self.on_call(call, ctx),
            Event::Input(Input::UseServer(server)) => self.on_use(server, ctx),
            Event::Input(Input::Stop) => ctx.exit(),
            Event::Input(Input::Recover(flags)) => {
                ctx.report("{0} is a client and ignores `{1}`", [self.me.into(), Text::verbatim(flags).into()]);
            }
            Event::Message { from, body: Message::ClientResponse { xid, reply } } if from == self.server => {
                self.on_reply(xid, reply, ctx);
            }
            Event::Connected { peer, .. } if peer == self.server => {
                self.is_connected = true;
                self.send_unsent(ctx);
            }
            Event::Connected { peer, channel } => ctx.close(peer, channel),
            Event::Disconnected { peer, .. } if peer == self.server => {
                self.fail_sent_requests("connection lost", ctx);
                self.switch_server(ctx.presence().next_present(self.server, self.config.server_count()));
                if !self.requests.is_empty() {
                    ctx.set_timer(Timer::Retry, RETRY_DELAY);
                }
            }
            Event::Timer(Timer::Request(number)) => self.on_request_timeout(number, ctx),
            Event::Timer(Timer::Retry) => self.send_unsent(ctx),
            Event::Message { .. } | Event::Disconnected { .. } | Event::Timer(_) | Event::Durable { .. } => {}
        }
    }

    fn on_call(&mut self, call: Call<M>, ctx: &mut Ctx<'_, M>) {
        if self.requests.len() >= MAX_PENDING_REQUESTS {
            ctx.note(
                "{0} has too many pending requests and drops `{1}`",
                [self.me.into(), Text::verbatim(&call).into()],
            );
            return;
        }
        if !self.config.knows_servers(&call) {
            ctx.note("{0} ignores the command: unknown server", [self.me.into()]);
            return;
        }
        let operation = ctx.invoke(call.clone());
        ctx.set_timer(Timer::Request(operation.number), self.config.request_timeout);
        self.requests.push(PendingRequest { operation, call, is_sent: false });
        self.send_unsent(ctx);
    }

    fn on_use(&mut self, server: NodeId, ctx: &mut Ctx<'_, M>) {
        if !self.config.is_server(server) {
            ctx.note("{0} ignores the command: unknown server", [self.me.into()]);
        } else if server != self.server {
            ctx.close(self.server, CLIENT_CHANNEL);
            self.fail_sent_requests("client switched servers", ctx);
            self.switch_server(server);
            self.send_unsent(ctx);
        }
    }

    fn switch_server(&mut self, server: NodeId) {
        self.server = server;
        self.is_connected = false;
    }

    /// Sends the unsent requests, or connects first.
    fn send_unsent(&mut self, ctx: &mut Ctx<'_, M>) {
        if !self.is_connected {
            if !self.requests.is_empty() {
                ctx.connect(self.server, CLIENT_CHANNEL);
            }
            return;
        }
        for request in self.requests.iter_mut().filter(|request| !request.is_sent) {
            request.is_sent = true;
            ctx.send(self.server, Message::ClientRequest { xid: request.operation.number, call: request.call.clone() });
        }
    }

    fn take_request(&mut self, number: u64, ctx: &mut Ctx<'_, M>) -> Option<PendingRequest<M>> {
        let position = self.requests.iter().position(|request| request.operation.number == number)?;
        ctx.cancel_timer(Timer::Request(number));
        Some(self.requests.remove(position))
    }

    fn on_reply(&mut self, xid: u64, reply: Reply<M>, ctx: &mut Ctx<'_, M>) {
        // Like etcd's client, this one retries a read that a leader change has interrupted.
        if let Reply::Failed { error: RequestError::LeaderChanged, .. } = reply {
            for request in self.requests.iter_mut().filter(|request| request.operation.number == xid) {
                request.is_sent = false;
            }
            return self.send_unsent(ctx);
        }
        let Some(PendingRequest { operation, call, .. }) = self.take_request(xid, ctx) else { return };
        let (response, at) = match reply {
            Reply::Done { response, at } => (response, at),
            Reply::Failed { error, may_apply } => {
                let failure = if may_apply { Completion::Indeterminate } else { Completion::Failed };
                return ctx.complete(operation, failure(error.as_str()));
            }
        };
        if matches!(call, Call::Execute(_) | Call::Change(_)) {
            let is_from_second_cluster = self.config.is_in_second_cluster(self.server);
            ctx.output(Output::ResponseObserved { at, operation, is_write: call.is_write(), is_from_second_cluster });
        }
        ctx.complete(operation, Completion::Ok(response));
    }

    /// Gives up on the current connection. Sent writes become indeterminate; other requests are retried.
    fn fail_sent_requests(&mut self, reason: &'static str, ctx: &mut Ctx<'_, M>) {
        for mut request in std::mem::take(&mut self.requests) {
            if request.is_sent && request.call.is_write() {
                ctx.cancel_timer(Timer::Request(request.operation.number));
                ctx.complete(request.operation, Completion::Indeterminate(reason));
            } else {
                request.is_sent = false;
                self.requests.push(request);
            }
        }
    }

    /// Fails a request but keeps the connection, because the server may be healthy and only lack a leader.
    fn on_request_timeout(&mut self, number: u64, ctx: &mut Ctx<'_, M>) {
        let Some(request) = self.take_request(number, ctx) else { return };
        let completion = if request.is_sent && request.call.is_write() {
            Completion::Indeterminate("timed out")
        } else {
            Completion::Failed("timed out")
        };
        ctx.complete(request.operation, completion);
    }
}
