//! A lock's session and its renewal (`Session.RenewPeriodic` in `api/session.go`).
//!
//! The lock ignores how the renewal loop ends, so a holder is not notified when the loop gives up.

use sim::{Span, Time};

use super::Client;
use super::requests::Purpose;
use crate::ghost::SessionEvent;
use crate::rpc::{Method, RpcError};
use crate::store::{self, Behavior, ReplyBody, Request, StoreReply};
use crate::{Ctx, Output, Timer, config};

/// The pause after a failed renewal.
const RENEW_RETRY_DELAY: Span = Span::seconds(1);

/// The client's view of a session.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Session {
    pub id: u64,
    /// When the creation or the last renewal was acknowledged, on the agent's clock.
    pub renewed_at: Time,
}

impl Client {
    /// The settings of a new session.
    pub(super) fn session_entry(&self) -> store::Session {
        let has_checks = !self.config.bugs.session_without_checks;
        let service = self.local.registered(&self.name).next().filter(|_| has_checks && self.config.checks_service);
        store::Session {
            node: self.name.clone(),
            checks_serf_health: has_checks,
            service: service.map(|registration| registration.service.clone()),
            behavior: if self.config.deletes_keys { Behavior::Delete } else { Behavior::Release },
            ttl: if has_checks { self.config.session_ttl } else { 0 },
            lock_delay: self.config.lock_delay,
        }
    }

    /// Schedules the next renewal, half a TTL after a creation or a successful renewal.
    pub(super) fn start_renewal(&mut self, lock_id: u64, session: u64, ctx: &mut Ctx<'_>) {
        let Some(lock) = self.lock_mut(lock_id) else { return };
        lock.session = Some(Session { id: session, renewed_at: ctx.monotonic() });
        if self.config.bugs.session_without_checks {
            return;
        }
        let ttl = Span::seconds(self.config.session_ttl);
        ctx.set_timer(Timer::Renew(lock_id), Span(ttl.0 / 2));
        if self.config.has_lock_watchdog {
            ctx.set_timer(Timer::Watchdog(lock_id), ttl);
        }
        self.config.report_to_ghost(Output::Session { session, event: SessionEvent::Renewed }, ctx);
    }

    pub(super) fn renew_session(&mut self, lock_id: u64, ctx: &mut Ctx<'_>) {
        if let Some(session) = self.lock_mut(lock_id).and_then(|lock| lock.session_id()) {
            self.call(Method::RenewSession(session).into(), Purpose::Renew(lock_id), ctx);
        }
    }

    /// A failed renewal is retried every second, until a whole TTL has passed without a successful one.
    pub(super) fn on_renewal_result(&mut self, lock_id: u64, result: Result<StoreReply, RpcError>, ctx: &mut Ctx<'_>) {
        let Some(Session { id: session, renewed_at }) = self.lock_mut(lock_id).and_then(|lock| lock.session.clone())
        else {
            return;
        };
        let event = match result {
            Ok(StoreReply { body: ReplyBody::Renewed { exists: true }, .. }) => {
                return self.start_renewal(lock_id, session, ctx);
            }
            Ok(_) => {
                ctx.note("{0} finds that its session has ended", [ctx.me().into()]);
                ctx.mark_as(config::SESSION_ENDED, "session {0} ended", [session.into()]);
                SessionEvent::Closed
            }
            Err(_) => {
                let event = SessionEvent::RenewalFailed { known_servers: self.servers.0.clone() };
                self.config.report_to_ghost(Output::Session { session, event }, ctx);
                if ctx.monotonic().since(renewed_at) <= Span::seconds(self.config.session_ttl) {
                    return ctx.set_timer(Timer::Renew(lock_id), RENEW_RETRY_DELAY);
                }
                ctx.mark_as(config::SESSION_ENDED, "stops renewing session {0}", [session.into()]);
                SessionEvent::Abandoned
            }
        };
        self.config.report_to_ghost(Output::Session { session, event }, ctx);
    }

    pub(super) fn stop_renewal(&mut self, lock_id: u64, session: u64, ctx: &mut Ctx<'_>) {
        self.cancel_calls(Purpose::Renew(lock_id), ctx);
        ctx.cancel_timer(Timer::Renew(lock_id));
        ctx.cancel_timer(Timer::Watchdog(lock_id));
        self.config.report_to_ghost(Output::Session { session, event: SessionEvent::Closed }, ctx);
    }

    /// Tries once to destroy a session. If that fails, the session ends by its TTL.
    pub(super) fn destroy_session(&mut self, session: u64, ctx: &mut Ctx<'_>) {
        self.call(Request::DestroySession(session).into(), Purpose::Cleanup, ctx);
    }
}
