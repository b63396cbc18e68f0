//! An external client: the node through which one connection of a real client enters the simulation.
//!
//! A relay only forwards. Pings, timeouts, retries and the choice of a server are the real client's. Its [`Command`]s
//! are script lines, so a recorded session replays without the client.

mod command;
mod history;

use std::collections::VecDeque;

use machines::key_value::Word;
use sim::{Event, OperationId, Span};
use text::Text;
use zab::message::{CLIENT_CHANNEL, Reply};
use zab::{Call, Zxid};

pub use self::command::{Command, Handshake};
use crate::tree::{DataTree, ErrorCode, EventType, Request, Response};
use crate::{Config, Ctx, Input, Message, Operation, Output, ZooKeeper, config};

/// A relay's output for its real client.
#[derive(Clone, Debug, PartialEq, Eq, Hash, text::Inspect)]
pub enum Delivery {
    /// The handshake succeeded. A read-only server has no session to give.
    Connected {
        session: Option<u64>,
        timeout: Span,
    },
    /// The session to resume has ended. [`Delivery::Closed`] follows.
    Expired,
    /// Replies arrive in the order of the requests.
    Reply {
        xid: i32,
        zxid: Zxid,
        response: Response,
    },
    /// The zxid is zero for a change that the client missed while it was disconnected.
    Event {
        path: Word,
        event_type: EventType,
        zxid: Zxid,
    },
    Pong {
        zxid: Zxid,
    },
    /// The last delivery on a connection.
    Closed,
}

/// The state of a relay's connection.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum State {
    Closed,
    Connecting,
    /// The connection is open and the session is not confirmed yet.
    Handshake,
    Connected,
}

/// A request that awaits its reply.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Pending {
    /// The xid in the simulation. Unlike the client's, it is never reused on a later connection.
    xid: u64,
    client_xid: i32,
    pub call: Call<DataTree>,
    operation: Option<OperationId>,
    /// The server has no watch that the request names.
    has_no_watcher: bool,
}

/// The node of one external client.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Relay {
    config: Config,
    pub state: State,
    /// That of the current or last connection. `None` if this relay was never used.
    pub handshake: Option<Handshake>,
    /// The last confirmed session, until the client closes it or learns that it has expired.
    pub session: Option<u64>,
    pub pending: VecDeque<Pending>,
    /// Starts at the boot time, so that a reply to an earlier process never matches a request.
    last_xid: u64,
}

impl Relay {
    pub fn boot(config: Config, ctx: &Ctx<'_>) -> Relay {
        let last_xid = ctx.monotonic().0;
        Relay { config, state: State::Closed, handshake: None, session: None, pending: VecDeque::new(), last_xid }
    }

    pub fn step(&mut self, event: Event<ZooKeeper>, ctx: &mut Ctx<'_>) {
        let (state, server) = (self.state, self.handshake.map(|handshake| handshake.server));
        match event {
            Event::Input(Input::Relay(command)) => self.on_command(command, ctx),
            Event::Input(Input::Stop) => ctx.exit(),
            Event::Input(input) => {
                ctx.note(
                    "{0} ignores `{1}`: it is an external client",
                    [ctx.me().into(), Text::verbatim(input).into()],
                );
            }
            Event::Connected { peer, .. } if Some(peer) == server && state == State::Connecting => {
                self.send_handshake(ctx);
            }
            Event::Connected { peer, channel } => ctx.close(peer, channel),
            Event::Message { from, body }
                if Some(from) == server && matches!(state, State::Handshake | State::Connected) =>
            {
                self.on_message(body, ctx);
            }
            Event::Disconnected { peer, .. } if Some(peer) == server => self.close(ctx),
            Event::Message { .. } | Event::Disconnected { .. } | Event::Timer(_) | Event::Durable { .. } => {}
        }
    }

    fn on_command(&mut self, command: Command, ctx: &mut Ctx<'_>) {
        match command {
            Command::Connect(handshake) if !self.config.zab.is_server(handshake.server) => {
                ctx.note("{0} ignores the command: no such server", [ctx.me().into()]);
            }
            Command::Connect(handshake) => {
                self.close(ctx);
                self.session = self.session.filter(|session| handshake.session == Some(*session));
                (self.state, self.handshake) = (State::Connecting, Some(handshake));
                // Reads are monotonic from the zxid that the client presents, regardless of this relay's earlier clients.
                for at in [Zxid::ZERO, handshake.last_zxid_seen] {
                    ctx.output(Output::ClientObserved { at });
                }
                ctx.connect(handshake.server, CLIENT_CHANNEL);
            }
            Command::Disconnect => self.close(ctx),
            // The client has not noticed yet that its connection is closed.
            _ if self.state != State::Connected => {}
            Command::Ping => self.send(Message::Ping, ctx),
            Command::Request { xid: client_xid, mut call } => {
                if let Call::Op(txn) = &mut call
                    && matches!(*txn.request, Request::CloseSession { .. })
                {
                    txn.request = Request::CloseSession { session: self.session.unwrap_or_default() }.into();
                }
                // A read-only server may show uncommitted transactions, so its sessions are not in the history.
                let operation = self.session.map(|_| ctx.invoke(Operation::Call(call.clone())));
                self.send_request(call.clone(), Zxid::ZERO, ctx);
                self.pending.push_back(Pending {
                    xid: self.last_xid,
                    client_xid,
                    call,
                    operation,
                    has_no_watcher: false,
                });
            }
        }
    }

    fn send_handshake(&mut self, ctx: &mut Ctx<'_>) {
        let Some(Handshake { session, timeout, last_zxid_seen, .. }) = self.handshake else { return };
        self.state = State::Handshake;
        match session {
            Some(session) => self.send(Message::Resume { session, last_zxid_seen }, ctx),
            None => self.send_request(Call::Op(Request::CreateSession { timeout }.into()), last_zxid_seen, ctx),
        }
    }

    fn on_message(&mut self, body: Message, ctx: &mut Ctx<'_>) {
        let Some(handshake) = self.handshake else { return };
        match body {
            Message::Zab(zab::Message::Reply { xid, reply: Reply::Done { response, at } }) => match response {
                Response::Session { id, timeout } => {
                    ctx.note(
                        "{0} opens session {1} with a timeout of {2}",
                        [ctx.me().into(), id.into(), timeout.to_string().into()],
                    );
                    self.on_connected(Some(id), timeout, ctx);
                }
                Response::ReadOnly { timeout } if handshake.allows_read_only => self.on_connected(None, timeout, ctx),
                Response::ReadOnly { .. } => self.close(ctx),
                response => self.on_reply(xid, response, at, ctx),
            },
            // A real server closes the connection if it is not serving, or is behind the client.
            Message::Zab(_) => self.close(ctx),
            Message::Resumed { timeout: Some(timeout) } => self.on_connected(handshake.session, timeout, ctx),
            Message::Resumed { timeout: None } => {
                ctx.mark_as(config::SESSION_EXPIRED, "session expired", []);
                self.session = None;
                self.deliver(Delivery::Expired, ctx);
                self.close(ctx);
            }
            Message::Event { path, event_type, zxid } => {
                ctx.output(Output::WatchFired { path: path.clone(), event_type, zxid });
                let args = [Text::verbatim(event_type.name()).into(), Text::verbatim(&path).into()];
                ctx.mark_as(config::WATCH_FIRED, "watch fired: {0} {1}", args);
                self.deliver(Delivery::Event { path, event_type, zxid }, ctx);
            }
            Message::NoWatcher { xid } => {
                if let Some(pending) = self.pending.iter_mut().find(|pending| pending.xid == xid) {
                    pending.has_no_watcher = true;
                }
            }
            Message::Pong { zxid } => self.deliver(Delivery::Pong { zxid }, ctx),
            _ => ctx.expect(false, "a client received a message meant for a server"),
        }
    }

    fn on_connected(&mut self, session: Option<u64>, timeout: Span, ctx: &mut Ctx<'_>) {
        let Some(Handshake { server, .. }) = self.handshake else { return };
        (self.state, self.session) = (State::Connected, session);
        match session {
            Some(_) => ctx.mark_as(config::CONNECTED, "connected to {0}", [server.into()]),
            None => ctx.mark_as(config::CONNECTED_READ_ONLY, "connected to {0}, read-only", [server.into()]),
        }
        self.deliver(Delivery::Connected { session, timeout }, ctx);
    }

    fn on_reply(&mut self, xid: u64, response: Response, zxid: Zxid, ctx: &mut Ctx<'_>) {
        let Some(pending) = self.pending.pop_front_if(|pending| pending.xid == xid) else {
            return ctx.expect(false, "a reply arrived out of order");
        };
        let response = if pending.has_no_watcher { Response::Refused(ErrorCode::NoWatcher) } else { response };
        if let Some(operation) = pending.operation {
            history::complete(operation, &pending.call, &response, zxid, ctx);
        }
        self.deliver(Delivery::Reply { xid: pending.client_xid, zxid, response }, ctx);
        if matches!(&pending.call, Call::Op(txn) if matches!(*txn.request, Request::CloseSession { .. })) {
            self.session = None;
            self.close(ctx);
        }
    }

    /// Ends the connection, if there is one. Its watches end with it.
    fn close(&mut self, ctx: &mut Ctx<'_>) {
        let Some(Handshake { server, .. }) = self.handshake.filter(|_| self.state != State::Closed) else { return };
        if self.state == State::Connected && self.session.is_some() {
            ctx.mark_as(config::SUSPENDED, "suspended (disconnected from {0})", [server.into()]);
        }
        self.state = State::Closed;
        ctx.close(server, CLIENT_CHANNEL);
        for pending in std::mem::take(&mut self.pending) {
            if let Some(operation) = pending.operation {
                history::abandon(operation, &pending.call, ctx);
            }
        }
        ctx.output(Output::HandleClosed);
        self.deliver(Delivery::Closed, ctx);
    }

    fn send_request(&mut self, call: Call<DataTree>, last_zxid_seen: Zxid, ctx: &mut Ctx<'_>) {
        self.last_xid += 1;
        self.send(Message::Zab(zab::Message::ClientRequest { xid: self.last_xid, call, last_zxid_seen }), ctx);
    }

    fn send(&self, message: Message, ctx: &mut Ctx<'_>) {
        if let Some(handshake) = self.handshake {
            ctx.send(handshake.server, message);
        }
    }

    fn deliver(&self, delivery: Delivery, ctx: &mut Ctx<'_>) {
        if let Some(Handshake { connection, .. }) = self.handshake {
            ctx.output(Output::External { connection, delivery });
        }
    }
}
