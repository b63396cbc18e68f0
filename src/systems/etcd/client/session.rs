//! A client's session: a lease that it renews every third of its time. What is put under it is there as long as the client is,
//! or a little longer.

use machines::key_value::Word;
use sim::{Completion, Span, Time};

use super::{Client, Purpose};
use crate::message::Message;
use crate::store::{Body, Request};
use crate::{Ctx, Timer, config};

#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub struct Session {
    pub lease: Option<u64>,
    /// Up to when the client takes it to last, by its own clock.
    pub until: Time,
    /// A lease is asked for.
    is_wanted: bool,
    /// The last renewal was answered.
    is_heard: bool,
    /// What waits for a lease to be put under.
    waiting: Vec<(Word, Word, Purpose)>,
}

impl Session {
    /// It does not want this to be put under its lease any more.
    pub(super) fn forget(&mut self, key: &Word) {
        self.waiting.retain(|(waiting, ..)| waiting != key);
    }
}

impl Client {
    /// Whether there is a session; otherwise one is begun.
    pub(super) fn has_session(&mut self, ctx: &mut Ctx<'_>) -> bool {
        if self.session.lease.is_none() && !self.session.is_wanted {
            self.session.is_wanted = true;
            self.ask_store(Request::Grant { ttl: self.config.ttl }, Purpose::Session, ctx);
        }
        self.session.lease.is_some()
    }

    pub(super) fn register(&mut self, key: Word, value: Word, purpose: Purpose, ctx: &mut Ctx<'_>) {
        if self.has_session(ctx) {
            let request = Request::Put { key, value, lease: self.session.lease };
            self.ask_store(request, purpose, ctx);
        } else {
            self.session.waiting.push((key, value, purpose));
        }
    }

    pub(super) fn on_granted(&mut self, body: &Body, ctx: &mut Ctx<'_>) {
        self.session.is_wanted = false;
        let Body::Granted { lease, ttl } = body else {
            ctx.note("{0} could not get a lease: {1}", [ctx.me().into(), body.text().into()]);
            self.give_up_locks("no lease", ctx);
            return;
        };
        self.session.lease = Some(*lease);
        self.session.until = ctx.monotonic() + Span::seconds(*ttl);
        self.session.is_heard = true;
        ctx.set_timer(Timer::KeepAlive, self.renewal());
        for (key, value, purpose) in std::mem::take(&mut self.session.waiting) {
            self.register(key, value, purpose, ctx);
        }
        self.enter_locks(ctx);
    }

    fn renewal(&self) -> Span {
        Span(Span::seconds(self.config.ttl).0 / 3)
    }

    /// A watch needs a member that is there, too.
    pub(super) fn look_after(&mut self, ctx: &mut Ctx<'_>) {
        if self.session.lease.is_none() && self.followers.len() == 1 {
            self.session.is_heard = true;
            ctx.set_timer(Timer::KeepAlive, self.renewal());
        }
    }

    pub(super) fn keep_alive(&mut self, ctx: &mut Ctx<'_>) {
        if self.session.lease.is_some() && ctx.monotonic() >= self.session.until {
            self.end_session(ctx);
        }
        if self.session.lease.is_none() && self.followers.is_empty() {
            return;
        }
        // Without a lease it is only a question whether the member is there: a watch may be silent for long.
        let lease = self.session.lease.unwrap_or_default();
        ctx.set_timer(Timer::KeepAlive, self.renewal());
        if !std::mem::replace(&mut self.session.is_heard, false) {
            self.leave_silence(ctx);
        }
        if self.is_connected {
            ctx.send(self.home, Message::KeepAlive { lease });
        } else {
            self.send_all(ctx);
        }
    }

    pub(super) fn on_kept_alive(&mut self, lease: u64, ttl: u64, ctx: &mut Ctx<'_>) {
        self.session.is_heard = true;
        if self.session.lease != Some(lease) {
            return;
        }
        if ttl == 0 {
            self.end_session(ctx);
        } else {
            self.session.until = ctx.monotonic() + Span::seconds(ttl);
        }
    }

    /// Whatever was under the lease is gone, or will be.
    fn end_session(&mut self, ctx: &mut Ctx<'_>) {
        self.session.lease = None;
        ctx.note("{0} finds that its session lease has expired", [ctx.me().into()]);
        ctx.mark(config::SESSION_OVER);
        self.give_up_locks("session is expired", ctx);
        self.register_again(ctx);
    }

    fn give_up_locks(&mut self, why: &'static str, ctx: &mut Ctx<'_>) {
        for lock in std::mem::take(&mut self.locks) {
            self.followers.retain(|follower| !follower.is_for(lock.id));
            if let Some(operation) = lock.operation {
                ctx.complete(operation, Completion::Refused(why));
            }
        }
    }
}
