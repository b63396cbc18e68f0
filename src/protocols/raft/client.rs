//! The client: it speaks to one server at a time and asks several things side by side. A write that was sent and not answered
//! is *unknown*: it may have happened, or may yet.

use sim::{Completion, Event, NodeId, OperationId, Span};
use text::Text;

use super::config::Config;
use super::ghost::Output;
use super::input::Input;
use super::machine::{KeyValue, Machine};
use super::message::{CLIENT, Message, Reply};
use super::server::Ctx;
use super::{Call, Raft, RequestError, Timer};

/// Requests that are open at once; more are turned away.
const MOST: usize = 64;
/// How long to wait before the next server is tried.
const RETRY: Span = Span::millis(100);

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Client<M: Machine = KeyValue> {
    me: NodeId,
    config: Config,
    /// Its server.
    pub home: NodeId,
    pub is_connected: bool,
    pub requests: Vec<Asked<M>>,
}

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Asked<M: Machine = KeyValue> {
    operation: OperationId,
    pub call: Call<M>,
    is_sent: bool,
}

impl<M: Machine> Client<M> {
    pub fn boot(config: Config, me: NodeId) -> Client<M> {
        let home = NodeId((me.0 - config.servers()) % config.voters);
        Client { me, config, home, is_connected: false, requests: Vec::new() }
    }

    pub fn step(&mut self, event: Event<Raft<M>>, ctx: &mut Ctx<'_, M>) {
        match event {
            Event::Input(Input::Ask(call)) => self.on_call(call, ctx),
            Event::Input(Input::Use(server)) => self.on_use(server, ctx),
            Event::Input(Input::Stop) => ctx.exit(),
            Event::Input(Input::Recover(flags)) => {
                ctx.report("{0} is a client and ignores `{1}`", [self.me.into(), Text::verbatim(flags).into()]);
            }
            Event::Message { from, body: Message::ClientResponse { xid, reply } } if from == self.home => {
                self.on_reply(xid, reply, ctx);
            }
            Event::Connected { peer, .. } if peer == self.home => {
                self.is_connected = true;
                self.send_all(ctx);
            }
            Event::Connected { peer, channel } => ctx.close(peer, channel),
            Event::Disconnected { peer, .. } if peer == self.home => {
                self.abandon("connection lost", ctx);
                self.turn_to(NodeId((self.home.0 + 1) % self.config.servers()));
                if !self.requests.is_empty() {
                    ctx.set_timer(Timer::Retry, RETRY);
                }
            }
            Event::Timer(Timer::Request(number)) => self.on_overdue(number, ctx),
            Event::Timer(Timer::Retry) => self.send_all(ctx),
            Event::Message { .. } | Event::Disconnected { .. } | Event::Timer(_) | Event::Durable { .. } => {}
        }
    }

    fn on_call(&mut self, call: Call<M>, ctx: &mut Ctx<'_, M>) {
        if self.requests.len() >= MOST {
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
        self.requests.push(Asked { operation, call, is_sent: false });
        self.send_all(ctx);
    }

    fn on_use(&mut self, server: NodeId, ctx: &mut Ctx<'_, M>) {
        if !self.config.is_server(server) {
            ctx.note("{0} ignores the command: unknown server", [self.me.into()]);
        } else if server != self.home {
            ctx.close(self.home, CLIENT);
            self.abandon("client switched servers", ctx);
            self.turn_to(server);
            self.send_all(ctx);
        }
    }

    fn turn_to(&mut self, server: NodeId) {
        self.home = server;
        self.is_connected = false;
    }

    fn send_all(&mut self, ctx: &mut Ctx<'_, M>) {
        if !self.is_connected {
            if !self.requests.is_empty() {
                ctx.connect(self.home, CLIENT);
            }
            return;
        }
        for asked in self.requests.iter_mut().filter(|asked| !asked.is_sent) {
            asked.is_sent = true;
            ctx.send(self.home, Message::ClientRequest { xid: asked.operation.number, call: asked.call.clone() });
        }
    }

    fn take(&mut self, number: u64, ctx: &mut Ctx<'_, M>) -> Option<Asked<M>> {
        let place = self.requests.iter().position(|asked| asked.operation.number == number)?;
        ctx.cancel_timer(Timer::Request(number));
        Some(self.requests.remove(place))
    }

    fn on_reply(&mut self, xid: u64, reply: Reply<M>, ctx: &mut Ctx<'_, M>) {
        // Like etcd's client, this one retries a read that a leader change has interrupted.
        if let Reply::Failed { error: RequestError::LeaderChanged, .. } = reply {
            for asked in self.requests.iter_mut().filter(|asked| asked.operation.number == xid) {
                asked.is_sent = false;
            }
            return self.send_all(ctx);
        }
        let Some(Asked { operation, call, .. }) = self.take(xid, ctx) else { return };
        let (answer, at) = match reply {
            Reply::Done { answer, at } => (answer, at),
            Reply::Failed { error, may_apply } => {
                let failure = if may_apply { Completion::Indeterminate } else { Completion::Failed };
                return ctx.complete(operation, failure(error.as_str()));
            }
        };
        if matches!(call, Call::Execute(_) | Call::Change(_)) {
            let is_foreign = self.config.is_foreign(self.home);
            ctx.output(Output::Saw { at, operation, is_write: call.is_write(), is_foreign });
        }
        ctx.complete(operation, Completion::Ok(answer));
    }

    /// Nobody will answer what was sent. Writes may have happened; reads are asked again elsewhere.
    fn abandon(&mut self, why: &'static str, ctx: &mut Ctx<'_, M>) {
        for mut asked in std::mem::take(&mut self.requests) {
            if asked.is_sent && asked.call.is_write() {
                ctx.cancel_timer(Timer::Request(asked.operation.number));
                ctx.complete(asked.operation, Completion::Indeterminate(why));
            } else {
                asked.is_sent = false;
                self.requests.push(asked);
            }
        }
    }

    /// It stays with its server: that may well be alive, and without a leader.
    fn on_overdue(&mut self, number: u64, ctx: &mut Ctx<'_, M>) {
        let Some(asked) = self.take(number, ctx) else { return };
        let completion = if asked.is_sent && asked.call.is_write() {
            Completion::Indeterminate("timed out")
        } else {
            Completion::Failed("timed out")
        };
        ctx.complete(asked.operation, completion);
    }
}
