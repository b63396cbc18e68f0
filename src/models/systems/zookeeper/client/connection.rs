//! The connection loop of `ClientCnxn.SendThread.run`: choice of server, backoff, timeouts and pings.

use std::collections::VecDeque;

use sim::{NodeId, Presence, Span, Time};
use zab::Zxid;
use zab::message::CLIENT_CHANNEL;

use super::Client;
use crate::message::Message;
use crate::{Ctx, Output, Timer, config};

/// The sleep after a socket is closed (`ClientCnxnSocketNIO.cleanup`).
const CLEANUP_DELAY: Span = Span::millis(100);
/// The bound of the random sleep before a connection attempt (`SendThread.startConnect`).
const MAX_CONNECT_JITTER: Span = Span::seconds(1);
/// The additional sleep after all servers were tried (`HostProvider.next`).
pub const SPIN_DELAY: Span = Span::seconds(1);
/// The longest pause between two connection attempts, without [`SPIN_DELAY`].
pub const MAX_BACKOFF: Span = Span(CLEANUP_DELAY.0 + MAX_CONNECT_JITTER.0);
/// A client that wakes up after this much idle time sends its ping this much earlier.
const PING_MARGIN: Span = Span::seconds(1);
/// The longest time without a ping (`MAX_SEND_PING_INTERVAL`).
const MAX_PING_INTERVAL: Span = Span::seconds(10);

/// The state of the connection loop.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum State {
    /// There is no handle. The next command creates one.
    Closed,
    Connecting,
    /// The socket is open and the session is not confirmed yet.
    Handshake,
    Connected,
    /// The socket is closed, and the application has not been notified yet.
    Cleanup,
    /// Sleeping before the next attempt.
    Backoff,
}

impl State {
    pub fn has_socket(self) -> bool {
        matches!(self, State::Connecting | State::Handshake | State::Connected)
    }
}

/// The connection loop of one `ZooKeeper` handle.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Connection {
    /// The current server, or the next one to try.
    pub server: NodeId,
    pub state: State,
    /// A round of attempts ends at this server (`lastIndex`).
    pub(super) last_connected: NodeId,
    /// The server to try next, out of turn (`rwServerAddress`).
    pub(super) rw_server: Option<NodeId>,
    /// No socket has been opened yet, so there is no random sleep (`isFirstConnect`).
    is_first_connect: bool,
    /// Failed attempts of this handle.
    failures: u16,
    pub last_heard: Time,
    last_sent: Time,
    /// For each unanswered ping, the highest xid that was assigned before it.
    pings: VecDeque<u64>,
}

impl Connection {
    /// Returns the state without a handle. The next handle first tries `server`.
    pub fn closed(server: NodeId) -> Connection {
        Connection {
            server,
            state: State::Closed,
            last_connected: server,
            rw_server: None,
            is_first_connect: true,
            failures: 0,
            last_heard: Time::ZERO,
            last_sent: Time::ZERO,
            pings: VecDeque::new(),
        }
    }
}

impl Client {
    /// The negotiated session timeout, or the requested one before the first connection.
    fn session_timeout(&self) -> Span {
        if self.session.exists() { self.session.timeout } else { self.config.session_timeout }
    }

    /// The timeout for the TCP connection and the handshake together (`connectTimeout`).
    pub fn connect_timeout(&self, presence: &Presence) -> Span {
        Span(self.session_timeout().0 / u64::from(presence.initial_count(self.config.zab.server_count())))
    }

    /// Two thirds of the session timeout (`readTimeout`), so that a third remains to find another server.
    fn read_timeout(&self) -> Span {
        Span(self.session_timeout().0 * 2 / 3)
    }

    /// Creates a handle, unless there is one.
    pub(super) fn open_handle(&mut self, ctx: &mut Ctx<'_>) {
        if self.connection.state == State::Closed {
            self.start_connect(ctx);
        }
    }

    pub(super) fn start_connect(&mut self, ctx: &mut Ctx<'_>) {
        if self.check_expiration(ctx) {
            return;
        }
        self.connection.state = State::Connecting;
        ctx.set_timer(Timer::Read, self.connect_timeout(ctx.presence()));
        ctx.connect(self.connection.server, CLIENT_CHANNEL);
    }

    /// Resumes the session or requests a new one (`SendThread.primeConnection`).
    pub(super) fn prime_connection(&mut self, ctx: &mut Ctx<'_>) {
        self.connection.state = State::Handshake;
        self.connection.is_first_connect = false;
        match self.session.id {
            Some(session) => self.send(Message::Resume { session, last_zxid_seen: self.last_zxid_seen }, ctx),
            None => self.create_session(ctx),
        }
    }

    pub(super) fn on_socket_timeout(&mut self, ctx: &mut Ctx<'_>) {
        if self.connection.state != State::Connected && self.check_expiration(ctx) {
            return;
        }
        let server = self.connection.server;
        ctx.note("{0} disconnects from {1}: the connection timed out", [ctx.me().into(), server.into()]);
        self.close_socket(ctx);
    }

    /// Ends a connection or an attempt. [`Client::clean_up`] follows after a short sleep.
    pub(super) fn close_socket(&mut self, ctx: &mut Ctx<'_>) {
        self.drop_socket(ctx);
        self.connection.state = State::Cleanup;
        ctx.set_timer(Timer::Cleanup, CLEANUP_DELAY);
    }

    /// Closes the socket, if any, and cancels all timers of the connection loop.
    pub(super) fn drop_socket(&mut self, ctx: &mut Ctx<'_>) {
        ctx.close(self.connection.server, CLIENT_CHANNEL);
        self.connection.pings.clear();
        for timer in [Timer::Read, Timer::Ping, Timer::Cleanup, Timer::Retry] {
            ctx.cancel_timer(timer);
        }
    }

    /// Fails all requests, sent or not, and schedules the next attempt (`SendThread.cleanAndNotifyState`).
    ///
    /// A new handle keeps its unsent requests until it has tried every server once. This models an application that
    /// waits for its first connection before it sends anything.
    pub(super) fn clean_up(&mut self, ctx: &mut Ctx<'_>) {
        let servers = self.config.zab.server_count();
        self.connection.failures = self.connection.failures.saturating_add(1);
        let is_first_round = !self.session.exists() && self.connection.failures < ctx.presence().initial_count(servers);
        self.notify_disconnected(ctx);
        if self.is_closing() && !is_first_round {
            self.close_handle("ConnectionLoss", ctx);
            return;
        }
        let connection = &mut self.connection;
        let next_server = if self.config.bugs.no_failover {
            connection.server
        } else {
            ctx.presence().next_present(connection.server, servers)
        };
        connection.server = connection.rw_server.take().unwrap_or(next_server);
        connection.state = State::Backoff;
        let jitter =
            if connection.is_first_connect { 0 } else { ctx.random("reconnect", MAX_CONNECT_JITTER.0 / 1_000) };
        let spin = if connection.server == connection.last_connected { SPIN_DELAY } else { Span::ZERO };
        ctx.set_timer(Timer::Retry, Span::millis(jitter) + spin);
        self.fail_requests("ConnectionLoss", is_first_round || self.config.bugs.keeps_unsent_requests, ctx);
    }

    /// The `use` command: moves to another server at once. Only requests that were already sent fail.
    pub(super) fn switch_server(&mut self, server: NodeId, ctx: &mut Ctx<'_>) {
        if server == self.connection.server {
            return;
        }
        if self.connection.state == State::Closed {
            self.connection = Connection::closed(server);
            return;
        }
        self.drop_socket(ctx);
        self.notify_disconnected(ctx);
        self.connection.server = server;
        self.connection.state = State::Backoff;
        if self.queue.iter().any(|packet| packet.is_sent && packet.is_close()) {
            self.close_handle("ConnectionLoss", ctx);
        } else {
            self.fail_requests("ConnectionLoss", true, ctx);
            self.start_connect(ctx);
        }
    }

    /// The `Disconnected` event. Does nothing if the application already knows.
    fn notify_disconnected(&mut self, ctx: &mut Ctx<'_>) {
        if !self.session.is_connected() {
            return;
        }
        self.session.suspended_at = Some(ctx.monotonic());
        if self.session.is_read_only {
            // A read-only server may have shown uncommitted transactions, which no other server needs to have.
            self.last_zxid_seen = Zxid::ZERO;
        } else {
            ctx.note("{0} is disconnected and does not know whether its session is still alive", [ctx.me().into()]);
            ctx.mark_as(config::SUSPENDED, "suspended (disconnected from {0})", [self.connection.server.into()]);
        }
        ctx.output(Output::Disconnected);
        self.on_suspended(ctx);
    }

    pub(super) fn record_receive(&mut self, ctx: &mut Ctx<'_>) {
        if self.connection.state == State::Connected {
            self.connection.last_heard = ctx.monotonic();
            ctx.set_timer(Timer::Read, self.read_timeout());
            self.schedule_ping(ctx);
        }
    }

    pub(super) fn record_send(&mut self, ctx: &mut Ctx<'_>) {
        self.connection.last_sent = ctx.monotonic();
        if self.connection.state == State::Connected {
            self.schedule_ping(ctx);
        }
    }

    /// A ping is due when nothing was sent for half the read timeout (`timeToNextPing`).
    fn schedule_ping(&self, ctx: &mut Ctx<'_>) {
        let idle = ctx.monotonic().since(self.connection.last_sent);
        let margin = if idle > PING_MARGIN { PING_MARGIN } else { Span::ZERO };
        let delay = (self.read_timeout().0 / 2).saturating_sub(idle.0 + margin.0);
        ctx.set_timer(Timer::Ping, if idle > MAX_PING_INTERVAL { Span::ZERO } else { Span(delay) });
    }

    pub(super) fn send_ping(&mut self, ctx: &mut Ctx<'_>) {
        self.connection.pings.push_back(self.last_xid);
        self.send(Message::Ping, ctx);
    }

    pub(super) fn on_pong(&mut self, zxid: Zxid, ctx: &mut Ctx<'_>) {
        let Some(xid) = self.connection.pings.pop_front() else { return };
        let is_in_order = !self.queue.iter().any(|packet| packet.is_sent && packet.xid <= xid);
        ctx.output(Output::PingAnswered { zxid, is_in_order });
    }
}
