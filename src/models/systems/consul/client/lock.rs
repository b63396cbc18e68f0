//! The lock of the `api` library (`api/lock.go`), and the application's writes to the resource.
//!
//! Each lock has its own session. The holder has no clock: it learns of a loss only when its blocking query on the key
//! shows another session, or fails. The application then calls `Unlock`, as `consul lock` does.

use machines::key_value::Word;
use sim::{Completion, OperationId, Span};
use text::Text;

use super::Client;
use super::requests::{Purpose, failed_completion};
use super::session::Session;
use crate::rpc::{Consistency, Datacenter, Rpc, RpcError};
use crate::store::{LOCK_FLAG_VALUE, ReplyBody, Request, StoreReply};
use crate::{Ctx, Message, Operation, Outcome, Timer, config};

/// The wait time of a waiter's blocking query (`DefaultLockWaitTime`).
const LOCK_WAIT_TIME: Span = Span::seconds(15);
/// The pause after a free key could not be acquired, which indicates a lock-delay (`DefaultLockRetryTime`).
const LOCK_RETRY_TIME: Span = Span::seconds(5);
/// The application's timeout for a write to the resource.
const WRITE_TIMEOUT: Span = Span::seconds(10);

/// A lock that the application holds or waits for.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Lock {
    pub id: u64,
    pub key: Word,
    pub phase: Phase,
    /// Absent until the session is created.
    pub session: Option<Session>,
    /// The index of the next read; 0 does not block.
    wait_index: u64,
    /// The key's ModifyIndex at the acquisition, which is the fencing token.
    pub acquired_at: u64,
    lock_index: u64,
    /// The `lock` operation, until it completes.
    operation: Option<OperationId>,
}

/// The steps of `Lock.Lock`.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum Phase {
    CreatingSession,
    /// Reads the key until it is free.
    Waiting,
    Acquiring,
    /// The acquisition returned false; a read tells whether the key has a holder or is in a lock-delay.
    Rejected,
    /// `monitorLock` is running.
    Held {
        retries_left: u64,
    },
}

impl Lock {
    /// Whether the application believes that it holds the lock. Its session may already be invalid.
    pub fn is_held(&self) -> bool {
        matches!(self.phase, Phase::Held { .. })
    }

    pub fn session_id(&self) -> Option<u64> {
        self.session.as_ref().map(|session| session.id)
    }
}

impl Client {
    pub(super) fn lock_mut(&mut self, id: u64) -> Option<&mut Lock> {
        self.locks.iter_mut().find(|lock| lock.id == id)
    }

    pub(super) fn lock(&mut self, key: Word, ctx: &mut Ctx<'_>) {
        let operation = ctx.invoke(Operation::Lock(key.clone()));
        if self.locks.iter().any(|lock| lock.key == key) {
            return ctx.complete(operation, Completion::Failed("Lock already held"));
        }
        let (id, operation, phase) = (operation.number, Some(operation), Phase::CreatingSession);
        self.locks.push(Lock {
            id,
            key,
            phase,
            session: None,
            wait_index: 0,
            acquired_at: 0,
            lock_index: 0,
            operation,
        });
        self.call(Request::CreateSession(self.session_entry()).into(), Purpose::Lock(id), ctx);
    }

    /// Reads the lock's key: consistently for a holder, and in the default mode for a waiter.
    pub(super) fn read_lock(&mut self, id: u64, ctx: &mut Ctx<'_>) {
        let Some(lock) = self.lock_mut(id) else { return };
        let mut rpc = Rpc { index: lock.wait_index, ..Request::Get(lock.key.clone()).into() };
        if lock.is_held() {
            rpc.consistency = Consistency::Consistent;
        } else {
            rpc.wait = LOCK_WAIT_TIME;
        }
        self.call(rpc, Purpose::Lock(id), ctx);
    }

    pub(super) fn on_lock_result(
        &mut self,
        id: u64,
        rpc: &Rpc,
        result: Result<StoreReply, RpcError>,
        ctx: &mut Ctx<'_>,
    ) {
        let (config, value) = (self.config, self.name.clone());
        let Some(lock) = self.lock_mut(id) else {
            // The lock was cancelled while its session was being created.
            if let Ok(StoreReply { body: ReplyBody::Session(session), .. }) = result {
                self.destroy_session(session, ctx);
            }
            return;
        };
        let StoreReply { index, body } = match (result, lock.phase) {
            (Ok(reply), _) => reply,
            (Err(error), Phase::Held { retries_left }) => return self.on_monitor_error(id, error, retries_left, ctx),
            (Err(error), _) => return self.close_lock(id, failed_completion(rpc, error), None, ctx),
        };
        let held = Phase::Held { retries_left: config.monitor_retries };
        match (lock.phase, body) {
            (_, ReplyBody::Session(session)) => {
                lock.phase = Phase::Waiting;
                self.start_renewal(id, session, ctx);
            }
            (_, ReplyBody::Acquired(lock_index)) => {
                (lock.phase, lock.wait_index, lock.acquired_at, lock.lock_index) = (held, 0, index, lock_index);
                let key = Text::verbatim(&lock.key);
                ctx.note(
                    "{0} acquires lock \"{1}\" (LockIndex {2})",
                    [ctx.me().into(), key.clone().into(), lock_index.into()],
                );
                ctx.mark_as(config::LOCK_ACQUIRED, "lock \"{0}\" acquired", [key.into()]);
                if let Some(operation) = lock.operation.take() {
                    ctx.complete(operation, Completion::Ok(Outcome::Locked(index)));
                }
            }
            (phase, ReplyBody::Found(entry)) => {
                let holder = entry.as_ref().and_then(|entry| entry.session);
                match phase {
                    Phase::Held { .. } if holder == lock.session_id() => (lock.phase, lock.wait_index) = (held, index),
                    Phase::Held { .. } => return self.lose_lock(id, ctx),
                    Phase::Waiting if entry.is_some_and(|entry| entry.flags != LOCK_FLAG_VALUE) => {
                        let conflict = Completion::Failed("Existing key does not match lock use");
                        return self.close_lock(id, conflict, None, ctx);
                    }
                    _ if holder.is_some() => (lock.phase, lock.wait_index) = (Phase::Waiting, index),
                    Phase::Rejected => {
                        lock.phase = Phase::Waiting;
                        return ctx.set_timer(Timer::Lock(id), LOCK_RETRY_TIME);
                    }
                    _ => {
                        lock.phase = Phase::Acquiring;
                        let (key, session) = (lock.key.clone(), lock.session_id().unwrap_or_default());
                        return self.call(Request::Acquire { key, value, session }.into(), Purpose::Lock(id), ctx);
                    }
                }
            }
            _ => (lock.phase, lock.wait_index) = (Phase::Rejected, 0),
        }
        self.read_lock(id, ctx);
    }

    /// Any error of the monitor loses the lock, unless `MonitorRetries` allows another, non-blocking read.
    fn on_monitor_error(&mut self, id: u64, error: RpcError, retries_left: u64, ctx: &mut Ctx<'_>) {
        let Some(lock) = self.lock_mut(id) else { return };
        ctx.report(
            "{0}'s monitor of lock \"{1}\" fails: {2}",
            [ctx.me().into(), Text::verbatim(&lock.key).into(), Text::from(error.as_str()).into()],
        );
        let Some(retries_left) = retries_left.checked_sub(1) else { return self.lose_lock(id, ctx) };
        (lock.phase, lock.wait_index) = (Phase::Held { retries_left }, 0);
        ctx.set_timer(Timer::Lock(id), self.config.monitor_retry_time);
    }

    /// The application's own TTL timer has expired (`lock_watchdog`).
    pub(super) fn on_watchdog(&mut self, id: u64, ctx: &mut Ctx<'_>) {
        let Some(lock) = self.lock_mut(id) else { return };
        ctx.mark_as(config::SESSION_ENDED, "session {0} ended", [lock.session_id().unwrap_or_default().into()]);
        self.lose_lock(id, ctx);
    }

    fn lose_lock(&mut self, id: u64, ctx: &mut Ctx<'_>) {
        if let Some(lock) = self.lock_mut(id).filter(|lock| lock.is_held()) {
            ctx.note("{0} learns that it has lost lock \"{1}\"", [ctx.me().into(), Text::verbatim(&lock.key).into()]);
            ctx.mark_as(config::LOCK_LOST, "lock \"{0}\" lost", [Text::verbatim(&lock.key).into()]);
        }
        self.close_lock(id, Completion::Failed("session ended"), None, ctx);
    }

    pub(super) fn unlock(&mut self, key: &Word, ctx: &mut Ctx<'_>) {
        let operation = ctx.invoke(Operation::Unlock(key.clone()));
        let Some(lock) = self.locks.iter().find(|lock| lock.key == *key) else {
            return ctx.complete(operation, Completion::Failed("Lock not held"));
        };
        if lock.is_held() {
            ctx.mark_as(config::LOCK_RELEASED, "lock \"{0}\" released", [Text::verbatim(key).into()]);
        }
        self.close_lock(lock.id, Completion::Failed("cancelled"), Some(operation), ctx);
    }

    /// Ends a lock: completes a pending `lock` with `completion`, releases the key if it may be held, and destroys the
    /// session.
    fn close_lock(&mut self, id: u64, completion: Completion<Outcome>, unlock: Option<OperationId>, ctx: &mut Ctx<'_>) {
        let Some(position) = self.locks.iter().position(|lock| lock.id == id) else { return };
        let lock = self.locks.remove(position);
        if let Some(operation) = lock.operation {
            ctx.complete(operation, completion);
        }
        if let Some(session) = lock.session_id() {
            self.stop_renewal(id, session, ctx);
            self.cancel_calls(Purpose::Lock(id), ctx);
            ctx.cancel_timer(Timer::Lock(id));
            if lock.is_held() || lock.phase == Phase::Acquiring {
                let release = Request::Release { key: lock.key, value: self.name.clone(), session };
                return self.call(release.into(), Purpose::Release { session, unlock }, ctx);
            }
            self.destroy_session(session, ctx);
        }
        if let Some(operation) = unlock {
            ctx.complete(operation, Completion::Ok(Outcome::Done));
        }
    }

    pub(super) fn write(&mut self, key: Word, value: Word, ctx: &mut Ctx<'_>) {
        let operation = ctx.invoke(Operation::Write { lock: key.clone(), value: value.clone() });
        let Some(lock) = self.locks.iter().find(|lock| lock.key == key && lock.is_held()) else {
            return ctx.complete(operation, Completion::Failed("Lock not held"));
        };
        if self.config.datacenter(ctx.me()) == Datacenter::Dc2 {
            return ctx.complete(operation, Completion::Failed("the resource is in the other datacenter"));
        }
        let acquired_at = lock.acquired_at;
        let token = if self.config.bugs.fences_with_lock_index { lock.lock_index } else { acquired_at };
        let id = self.next_id();
        self.pending_writes.push((id, operation));
        ctx.set_timer(Timer::Write(id), WRITE_TIMEOUT);
        ctx.send(self.config.resource(), Message::Write { id, token, acquired_at, value });
    }

    /// Completes a write to the resource; `is_accepted` is `None` after a timeout.
    pub(super) fn finish_write(&mut self, id: u64, is_accepted: Option<bool>, ctx: &mut Ctx<'_>) {
        let Some(position) = self.pending_writes.iter().position(|(other, _)| *other == id) else { return };
        let (_, operation) = self.pending_writes.remove(position);
        ctx.cancel_timer(Timer::Write(id));
        let completion = match is_accepted {
            Some(true) => Completion::Ok(Outcome::Done),
            Some(false) => Completion::Failed("stale fencing token"),
            None => Completion::Indeterminate("timed out"),
        };
        ctx.complete(operation, completion);
    }
}
