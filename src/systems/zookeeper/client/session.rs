//! A client's session: begun once, taken along from server to server, and over when the leader says so. The client cannot know
//! that before it is connected again.

use sim::{Completion, NodeId, Span, Time};
use zab::message::CLIENT;
use zab::{Call, Zxid};

use super::{Asked, Client, Purpose};
use crate::message::Message;
use crate::tree::{Body, Request};
use crate::{Ctx, Timer, config};

/// How long to wait before the next server is tried.
const RETRY: Span = Span::millis(200);

#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum Link {
    Idle,
    Connecting,
    /// Connected, and its session is not confirmed yet.
    Asking,
    Connected,
}

#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub struct Session {
    pub id: Option<u64>,
    pub timeout: Span,
    /// When its server was last heard from.
    pub heard: Time,
    /// The last one has ended, as this client knows by now.
    pub is_over: bool,
    /// Known to one server alone, which has no quorum.
    pub is_read_only: bool,
    /// The node of its instance is known to be its own.
    pub has_instance: bool,
    /// It is closed as soon as its client is connected.
    pub is_closing: bool,
}

impl Client {
    pub(super) fn connect(&mut self, ctx: &mut Ctx<'_>) {
        self.link = Link::Connecting;
        // `ClientCnxn.connectTimeout`: the time-out, shared among the servers.
        let share = Span(self.config.session_timeout.0 / u64::from(self.config.zab.servers()));
        ctx.set_timer(Timer::Read, share);
        ctx.connect(self.home, CLIENT);
    }

    pub(super) fn on_connected(&mut self, ctx: &mut Ctx<'_>) {
        self.link = Link::Asking;
        if let Some(session) = self.session.id {
            ctx.send(self.home, Message::Resume { session, last_zxid_seen: self.last_zxid_seen });
        } else {
            self.open(ctx);
        }
    }

    fn open(&mut self, ctx: &mut Ctx<'_>) {
        self.newest += 1;
        let call = Call::Op(Request::Open { timeout: self.config.session_timeout }.into());
        let ask =
            zab::Message::ClientRequest { xid: self.newest, call: call.clone(), last_zxid_seen: self.last_zxid_seen };
        self.asked.push(Asked { number: self.newest, call, purpose: Purpose::Session, is_sent: true });
        ctx.send(self.home, Message::Zab(ask));
    }

    pub(super) fn on_opened(&mut self, answer: &Body, ctx: &mut Ctx<'_>) {
        let heard = ctx.monotonic();
        match answer {
            Body::Session { id, timeout } => {
                ctx.note(
                    "{0} opens session {1} with a timeout of {2}",
                    [ctx.me().into(), (*id).into(), timeout.to_string().into()],
                );
                self.session = Session { id: Some(*id), timeout: *timeout, heard, ..Session::default() };
                ctx.mark_as(config::CONNECTED, "connected to {0}", [self.home.into()]);
            }
            Body::ReadOnly { timeout } => {
                self.session = Session { timeout: *timeout, heard, is_read_only: true, ..Session::default() };
                self.on_read_only(ctx);
            }
            _ => return,
        }
        self.set_watches(Zxid::NONE, ctx);
        self.on_ready(ctx);
    }

    pub(super) fn on_resumed(&mut self, timeout: Option<Span>, ctx: &mut Ctx<'_>) {
        if timeout.is_none() {
            self.expire(ctx);
            return;
        }
        ctx.mark_as(config::CONNECTED, "connected to {0}", [self.home.into()]);
        self.set_watches(self.last_zxid_seen, ctx);
        self.on_ready(ctx);
    }

    fn on_ready(&mut self, ctx: &mut Ctx<'_>) {
        self.link = Link::Connected;
        ctx.set_timer(Timer::Ping, self.third());
        self.hear(ctx);
        self.resume_lines(ctx);
        self.resume_follows(ctx);
        self.register_again(ctx);
        self.go_on(ctx);
        if self.session.is_closing {
            self.close_session(ctx);
        }
    }

    fn third(&self) -> Span {
        Span(self.session.timeout.0 / 3)
    }

    /// A third of the time-out is left to find another server (`ClientCnxn.readTimeout`).
    pub(super) fn hear(&mut self, ctx: &mut Ctx<'_>) {
        if self.link == Link::Connected {
            self.session.heard = ctx.monotonic();
            ctx.set_timer(Timer::Read, self.third().times(2));
        }
    }

    pub(super) fn ping(&mut self, ctx: &mut Ctx<'_>) {
        if self.link == Link::Connected {
            ctx.set_timer(Timer::Ping, self.third());
            ctx.send(self.home, Message::Ping);
        }
    }

    pub(super) fn on_disconnected(&mut self, ctx: &mut Ctx<'_>) {
        if self.session.is_read_only {
            // What it was shown may never have been committed: no server needs to have got as far.
            self.last_zxid_seen = Zxid::NONE;
        } else if self.link == Link::Connected {
            ctx.note("{0} is disconnected and does not know whether its session is still alive", [ctx.me().into()]);
            ctx.mark_as(config::SUSPENDED, "suspended (disconnected from {0})", [self.home.into()]);
        }
        self.link = Link::Idle;
        self.session.is_closing = false;
        ctx.cancel_timer(Timer::Read);
        self.abandon(ctx);
        self.home = NodeId((self.home.0 + 1) % self.config.zab.servers());
        ctx.set_timer(Timer::Retry, RETRY);
    }

    /// All that belonged to the session is gone. With the next thing to do a new one begins.
    fn expire(&mut self, ctx: &mut Ctx<'_>) {
        ctx.note("{0} learns that its session has expired", [ctx.me().into()]);
        ctx.mark_as(config::EXPIRED, "session expired", []);
        self.end_session("session expired", ctx);
        self.session.is_over = true;
        ctx.close(self.home, CLIENT);
        ctx.set_timer(Timer::Retry, RETRY);
    }

    pub(super) fn end_session(&mut self, why: &'static str, ctx: &mut Ctx<'_>) {
        self.session = Session::default();
        self.last_zxid_seen = Zxid::NONE;
        self.watches.clear();
        self.link = Link::Idle;
        ctx.cancel_timer(Timer::Read);
        // What a line still wanted to ask would be done for the next session, where nobody stands in it.
        self.asked.retain(|asked| !matches!(asked.purpose, Purpose::Line(_)));
        for line in std::mem::take(&mut self.lines) {
            if let Some(operation) = line.operation {
                ctx.complete(operation, Completion::Refused(why));
            }
        }
    }

    /// Closing says at once what silence says after a time-out.
    pub(super) fn close_session(&mut self, ctx: &mut Ctx<'_>) {
        if self.is_reading() {
            ctx.close(self.home, CLIENT);
            self.follows.clear();
            self.end_session("session closed", ctx);
            self.serve_on(ctx);
            return;
        }
        // What is asked while a connection is made waits for it (`ClientCnxn.close`).
        self.session.is_closing = matches!(self.link, Link::Connecting | Link::Asking) && self.session.id.is_some();
        if self.session.is_closing {
            return;
        }
        let Some(session) = self.session.id.filter(|_| self.link == Link::Connected) else {
            ctx.note("{0} cannot close its session while it is disconnected", [ctx.me().into()]);
            return;
        };
        self.newest += 1;
        let call = Call::Op(Request::Close { session }.into());
        ctx.send(
            self.home,
            Message::Zab(zab::Message::ClientRequest { xid: self.newest, call, last_zxid_seen: self.last_zxid_seen }),
        );
        self.follows.clear();
        self.end_session("session closed", ctx);
        self.serve_on(ctx);
    }
}
