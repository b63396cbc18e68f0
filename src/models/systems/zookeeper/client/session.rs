//! The session: it is created once, moves from server to server, and ends when it is closed or expires.
//!
//! Expiry is reported by a server on reconnect, by the client's own clock (since 3.9.3), or by Curator's.

use sim::{Span, Time};
use zab::{Call, Zxid};

use super::Client;
use super::connection::{Connection, State};
use super::queue::{Origin, Packet};
use crate::tree::{Request, Response};
use crate::{Ctx, Output, Timer, config};

/// The client's view of its session.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub struct Session {
    /// None before the first connection, and for a read-only session.
    pub id: Option<u64>,
    /// The negotiated timeout.
    pub timeout: Span,
    /// When the application was notified of the current disconnection.
    pub suspended_at: Option<Time>,
    /// The previous session expired, and there is no new one yet.
    pub is_expired: bool,
    /// The session is local to one server that has no quorum.
    pub is_read_only: bool,
    /// This session created the znode of its service instance.
    pub has_instance: bool,
}

impl Session {
    /// Whether the client has a global or a read-only session, connected or not.
    pub fn exists(&self) -> bool {
        self.id.is_some() || self.is_read_only
    }

    /// Whether the application believes that it is connected.
    pub fn is_connected(&self) -> bool {
        self.exists() && self.suspended_at.is_none()
    }
}

impl Client {
    pub(super) fn create_session(&mut self, ctx: &mut Ctx<'_>) {
        let xid = self.next_xid();
        let call = Call::Op(Request::CreateSession { timeout: self.config.session_timeout }.into());
        let packet =
            Packet { xid, call: call.clone(), origin: Origin::Session, is_sent: true, queued_at: ctx.monotonic() };
        self.queue.insert(0, packet);
        self.send_request(xid, call, ctx);
    }

    pub(super) fn on_session_created(&mut self, response: &Response, ctx: &mut Ctx<'_>) {
        self.session = match *response {
            Response::Session { id, timeout } => {
                ctx.note("{0} opens session {1} with a timeout of {2}", [ctx.me().into(), id.into(), ctx.arg(timeout)]);
                Session { id: Some(id), timeout, ..Session::default() }
            }
            Response::ReadOnly { timeout } => Session { timeout, is_read_only: true, ..Session::default() },
            _ => return,
        };
        self.on_connected(ctx);
    }

    /// A server has confirmed the session (`SendThread.onConnected`).
    pub(super) fn on_connected(&mut self, ctx: &mut Ctx<'_>) {
        let server = self.connection.server;
        self.connection.state = State::Connected;
        self.connection.last_connected = server;
        self.session.suspended_at = None;
        ctx.cancel_timer(Timer::SessionLost);
        if self.session.is_read_only {
            self.on_read_only(ctx);
        } else {
            ctx.mark_as(config::CONNECTED, "connected to {0}", [server.into()]);
        }
        self.record_receive(ctx);
        self.set_watches(ctx);
        self.flush(ctx);
        self.resume_recipes(ctx);
        self.resume_caches(ctx);
        self.reregister_instance(ctx);
    }

    /// Expires the session if no server has responded for 4/3 of its timeout (`expirationTimeout`, ZOOKEEPER-4508), and
    /// returns whether it did. As upstream, this is checked only when a connection attempt starts or times out.
    pub(super) fn check_expiration(&mut self, ctx: &mut Ctx<'_>) -> bool {
        let idle = ctx.monotonic().since(self.connection.last_heard);
        let is_due = self.config.client_expires && self.session.exists() && idle.0 >= self.session.timeout.0 * 4 / 3;
        if is_due {
            ctx.note(
                "{0} expires its own session: it has not heard from a server for 4/3 of the session timeout",
                [ctx.me().into()],
            );
            self.abandon_session(ctx);
        }
        is_due
    }

    /// Curator has been suspended for a whole session timeout (`ConnectionStateManager.checkSessionExpiration`).
    pub(super) fn inject_session_expiration(&mut self, ctx: &mut Ctx<'_>) {
        ctx.note("{0} gives up its session: Curator has been suspended for the session timeout", [ctx.me().into()]);
        self.abandon_session(ctx);
    }

    fn abandon_session(&mut self, ctx: &mut Ctx<'_>) {
        if let Some(session) = self.session.id {
            ctx.output(Output::SessionExpired { session });
        }
        self.on_session_expired(ctx);
    }

    /// The `Expired` event. Queued requests fail with `SessionExpired`.
    pub(super) fn on_session_expired(&mut self, ctx: &mut Ctx<'_>) {
        ctx.mark_as(config::SESSION_EXPIRED, "session expired", []);
        // Recipes that were started after `close` belong to the next session.
        if !self.is_closing() {
            self.on_session_lost();
        }
        self.close_handle("SessionExpired", ctx);
        self.session.is_expired = true;
    }

    /// Discards the session, its watches and its requests, and creates a new handle if anything needs one.
    pub(super) fn close_handle(&mut self, error: &'static str, ctx: &mut Ctx<'_>) {
        self.drop_socket(ctx);
        ctx.cancel_timer(Timer::SessionLost);
        ctx.output(Output::HandleClosed);
        self.connection = Connection::closed(self.connection.server);
        self.session = Session::default();
        self.last_zxid_seen = Zxid::ZERO;
        self.watches.clear();
        self.fail_requests(error, false, ctx);
        let is_registered =
            self.application.as_ref().is_some_and(|application| application.serving_address().is_some());
        if self.is_stopping {
            ctx.exit();
        } else if is_registered || !self.queue.is_empty() || !self.recipes.is_empty() || !self.caches.is_empty() {
            self.open_handle(ctx);
        }
    }

    /// Whether a `closeSession` request is queued. Requests behind it belong to the next handle.
    pub fn is_closing(&self) -> bool {
        self.queue.iter().any(Packet::is_close)
    }

    /// Queues `closeSession` (`ClientCnxn.close`). If that request fails, the handle is closed anyway, and the session
    /// remains on the servers until it times out.
    pub(super) fn close_session(&mut self, ctx: &mut Ctx<'_>) {
        self.cancel_recipes("session closed", ctx);
        self.caches.clear();
        if self.connection.state != State::Closed {
            self.submit(Request::CloseSession { session: 0 }, Origin::Close, ctx);
        }
        if !self.is_stopping {
            self.start_service(ctx);
        }
    }

    /// Orderly shutdown: closes the session, then exits.
    pub(super) fn stop(&mut self, ctx: &mut Ctx<'_>) {
        self.is_stopping = true;
        self.close_session(ctx);
        if !self.is_closing() {
            ctx.exit();
        }
    }
}
