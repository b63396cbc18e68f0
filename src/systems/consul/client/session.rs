//! The session of an agent's host. It lasts as long as the host is there and the agent renews it; an agent that cannot renew it in time
//! takes it for over, and the servers do so later.

use sim::{Span, Time};

use super::{Client, Purpose, What};
use crate::message::Message;
use crate::store::{Answer, Behaviour, Body, Request, Session};
use crate::{Ctx, Timer, config};

#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub struct Own {
    pub id: Option<u64>,
    /// Up to when it lasts without renewal, by the agent's clock.
    pub until: Time,
    is_wanted: bool,
}

impl Client {
    /// Whether there is one; otherwise it is asked for.
    pub(super) fn has_session(&mut self, ctx: &mut Ctx<'_>) -> bool {
        if self.session.id.is_none() && !self.session.is_wanted {
            self.session.is_wanted = true;
            let hangs_on_nothing = self.config.flaws.session_without_checks;
            let offered = self.registrations.iter().find(|local| local.is_wanted && self.config.hangs_on_service);
            let service = offered.filter(|_| !hangs_on_nothing).map(|local| local.registration.service.clone());
            let session = Session {
                host: self.name.clone(),
                needs_host: !hangs_on_nothing,
                service,
                behaviour: if self.config.deletes { Behaviour::Delete } else { Behaviour::Release },
                ttl: if hangs_on_nothing { 0 } else { self.config.session_ttl },
                lock_delay: self.config.lock_delay,
            };
            self.ask(What::Log(Request::CreateSession(session)), Purpose::Session, ctx);
        }
        self.session.id.is_some()
    }

    fn ttl(&self) -> Span {
        Span::seconds(self.config.session_ttl)
    }

    pub(super) fn on_session(&mut self, answer: &Answer, ctx: &mut Ctx<'_>) {
        self.session.is_wanted = false;
        let Body::Session(id) = answer.body else {
            self.give_up_locks("session health check is not passing", ctx);
            return;
        };
        self.session.id = Some(id);
        self.session.until = ctx.monotonic() + self.ttl();
        ctx.set_timer(Timer::Renew, Span(self.ttl().0 / 2));
        self.try_locks(ctx);
    }

    pub(super) fn renew(&mut self, ctx: &mut Ctx<'_>) {
        let Some(session) = self.session.id else { return };
        if ctx.monotonic() >= self.session.until && !self.config.flaws.session_without_checks {
            self.end_session(ctx);
            return;
        }
        ctx.set_timer(Timer::Renew, Span(self.ttl().0 / 4));
        ctx.send(self.home, Message::Renew { session, agent: ctx.me() });
    }

    pub(super) fn on_renewed(&mut self, session: u64, exists: bool, ctx: &mut Ctx<'_>) {
        if self.session.id != Some(session) {
            return;
        }
        if exists {
            self.session.until = ctx.monotonic() + self.ttl();
        } else {
            self.end_session(ctx);
        }
    }

    pub(super) fn end_session(&mut self, ctx: &mut Ctx<'_>) {
        let Some(session) = self.session.id.take() else { return };
        ctx.cancel_timer(Timer::Renew);
        ctx.note("{0} finds that its session has ended", [ctx.me().into()]);
        ctx.mark_as(config::SESSION_OVER, "session {0} ended", [session.into()]);
        self.give_up_locks("session ended", ctx);
    }
}
