//! Session TTLs and lock-delays. Both depend on a clock, so the leader enforces them outside the Raft log.

use litemap::LiteMap;
use machines::key_value::Word;
use raft::log::Command;
use sim::{Span, Time};

use super::Server;
use crate::ghost::SessionEvent;
use crate::store::{LockChange, MemberStatus, Request};
use crate::{Ctx, Output, Timer, config};

/// The leader invalidates a session after this many TTLs (`SessionTTLMultiplier`).
const SESSION_TTL_MULTIPLIER: u64 = 2;

/// When the lock-delay of each key ends. Every server records this, so that a new leader enforces it too.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub struct LockDelays(LiteMap<Word, Time>);

impl LockDelays {
    /// Starts the lock-delay of a change, if it has one, and drops those that have ended.
    pub fn record(&mut self, change: &LockChange, now: Time) {
        self.0.retain(|_, until| *until > now);
        if change.lock_delay > 0 {
            self.0.insert(change.key.clone(), now + Span::seconds(change.lock_delay));
        }
    }

    /// The keys that are in a lock-delay, each with its end.
    pub fn active(&self, now: Time) -> impl Iterator<Item = (&Word, Time)> {
        self.0.iter().map(|(key, until)| (key, *until)).filter(move |(_, until)| *until > now)
    }

    pub fn is_active(&self, key: &Word, now: Time) -> bool {
        self.0.get(key).is_some_and(|until| *until > now)
    }
}

impl Server {
    /// Starts the timers of sessions that have none, and stops those of destroyed sessions. A new leader has no timers,
    /// so every session gets its full time again (`initializeSessionTimers`).
    pub(super) fn update_session_timers(&mut self, ctx: &mut Ctx<'_>) {
        let Some(leader) = self.leader.as_mut().filter(|leader| leader.is_established) else { return };
        let sessions = &self.raft.machine.sessions;
        leader.session_expiries.retain(|id, _| {
            if !sessions.contains_key(id) {
                ctx.cancel_timer(Timer::SessionExpiry(*id));
            }
            sessions.contains_key(id)
        });
        let new: Vec<u64> = sessions.keys().copied().filter(|id| !leader.session_expiries.contains_key(id)).collect();
        for id in new {
            self.reset_session_timer(id, ctx);
        }
    }

    /// Restarts a session's TTL (`resetSessionTimer`). Returns whether the session exists.
    pub(super) fn reset_session_timer(&mut self, id: u64, ctx: &mut Ctx<'_>) -> bool {
        let (Some(leader), Some(session)) = (&mut self.leader, self.raft.machine.sessions.get(&id)) else {
            return false;
        };
        if session.ttl > 0 {
            let timeout = Span::seconds(session.ttl * SESSION_TTL_MULTIPLIER);
            leader.session_expiries.insert(id, ctx.monotonic() + timeout);
            ctx.set_timer(Timer::SessionExpiry(id), timeout);
        }
        true
    }

    /// Destroys a session whose TTL has expired. Its timer is restarted, so that a rejected write is retried.
    pub(super) fn invalidate_session(&mut self, session: u64, ctx: &mut Ctx<'_>) {
        if self.reset_session_timer(session, ctx) {
            ctx.note("{1} invalidates session {0}: its TTL expired", [session.into(), ctx.me().into()]);
            ctx.mark_as(config::SESSION_EXPIRED, "session {0} expired", [session.into()]);
            self.config.report_to_ghost(Output::Session { session, event: SessionEvent::Expired }, ctx);
            self.submit(&Request::DestroySession(session), ctx);
        }
    }

    /// Whether a key cannot be acquired because of a lock-delay (`kvsPreApply`), including one that a pending entry may
    /// start.
    pub(super) fn is_lock_delayed(&self, key: &Word, now: Time) -> bool {
        let mut may_be_held = self.raft.machine.keys.get(key).is_some_and(|entry| entry.session.is_some());
        let mut may_be_delayed = self.lock_delays.is_active(key, now);
        for (_, entry) in self.raft.log.iter_from(self.raft.applied + 1) {
            match entry.request.as_ref().map(|request| &request.command) {
                Some(Command::Execute(Request::Acquire { key: other, .. })) => may_be_held |= other == key,
                Some(Command::Execute(Request::Restore)) => may_be_held = true,
                Some(Command::Execute(request)) => may_be_delayed |= may_be_held && may_invalidate_session(request),
                _ => {}
            }
        }
        may_be_delayed && !self.config.bugs.no_lock_delay
    }
}

fn may_invalidate_session(request: &Request) -> bool {
    match request {
        Request::DestroySession(_) | Request::Deregister { .. } => true,
        Request::Register { registration, .. } => !registration.is_passing,
        Request::Reconcile(members) => members.iter().any(|(_, status)| *status != MemberStatus::Alive),
        _ => false,
    }
}
