//! The locks that a client holds or waits for (`NacosLock`), and their renewal (`NacosLockWatchdog`).
//!
//! The watchdog stops after one failed renewal and only logs it. The application learns that it has lost a lock when
//! it unlocks, and not before.

use machines::key_value::Word;
use sim::{Completion, NodeId, OperationId, Span, Time};

use super::Client;
use super::calls::{ApiRequest, complete};
use crate::errors::{self, Failure};
use crate::message::Reply;
use crate::state_machine::locks::{Action, LockResult, Owner};
use crate::{Ctx, Outcome, Timer, config};

/// The timeout of a lock request (`LockGrpcClient.requestToServer`).
pub const REQUEST_TIMEOUT: Span = Span::seconds(15);
/// A waiter that gets no notification requests the lock again after this time (`NOTIFICATION_POLL_TIMEOUT_MS`).
const POLL_INTERVAL: Span = Span::seconds(60);
/// The watchdog renews after a third of the TTL, within these bounds.
const MIN_RENEW_INTERVAL: Span = Span::seconds(1);
const MAX_RENEW_INTERVAL: Span = Span::seconds(10);
/// The application calls `lock()` again this long after it has thrown.
const RETRY_DELAY: Span = Span::seconds(3);

/// The client's view of one lock.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Lock {
    pub name: Word,
    /// The acquisitions that the application has not yet unlocked (`localReentrantCount`).
    count: u32,
    /// The `lock` commands that have not returned. They run one after the other.
    operations: Vec<OperationId>,
    acquisition: Acquisition,
    watchdog: Watchdog,
}

/// The state of a `lock()` call.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
enum Acquisition {
    Idle,
    /// A request is in flight. A notification that arrives now is lost (`LockGrpcClient.waitForNotification`).
    Requesting,
    /// Waiting for a notification until this time.
    Waiting(Time),
    /// It has thrown, and is called again at this time.
    Failed(Time),
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
enum Watchdog {
    Stopped,
    /// The next renewal is due at this time.
    Sleeping(Time),
    Renewing,
}

impl Lock {
    /// Whether the application believes that it holds the lock.
    pub fn is_held(&self) -> bool {
        self.count > 0
    }

    pub fn is_awaited(&self) -> bool {
        self.acquisition != Acquisition::Idle
    }

    /// The requests that are sent when their time has come.
    fn scheduled_requests(&self) -> impl Iterator<Item = (Time, Action)> {
        let acquisition = match self.acquisition {
            Acquisition::Waiting(due) => Some((due, Action::Acquire { is_retry: true })),
            Acquisition::Failed(due) => Some((due, Action::Acquire { is_retry: false })),
            Acquisition::Idle | Acquisition::Requesting => None,
        };
        let renewal = match self.watchdog {
            Watchdog::Sleeping(due) => Some((due, Action::Renew)),
            Watchdog::Stopped | Watchdog::Renewing => None,
        };
        acquisition.into_iter().chain(renewal)
    }
}

impl Client {
    /// The identity under which this process, on the node `me`, holds locks.
    pub fn lock_owner(&self, me: NodeId) -> Owner {
        Owner { client: me, started_at: self.started_at.0 }
    }

    /// Returns the lock, which is created if necessary. [`Client::set_lock_timer`] removes unused ones.
    fn lock_mut(&mut self, name: &Word) -> &mut Lock {
        let index = self.locks.iter().position(|lock| lock.name == *name).unwrap_or_else(|| {
            let (acquisition, watchdog) = (Acquisition::Idle, Watchdog::Stopped);
            self.locks.push(Lock { name: name.clone(), count: 0, operations: Vec::new(), acquisition, watchdog });
            self.locks.len() - 1
        });
        &mut self.locks[index]
    }

    fn set_lock_timer(&mut self, ctx: &mut Ctx<'_>) {
        self.locks.retain(|lock| lock.is_held() || lock.is_awaited() || lock.watchdog != Watchdog::Stopped);
        match self.locks.iter().flat_map(Lock::scheduled_requests).map(|(due, _)| due).min() {
            Some(next) => ctx.set_timer(Timer::Lock, next.since(ctx.monotonic())),
            None => ctx.cancel_timer(Timer::Lock),
        }
    }

    fn request_lock(&mut self, name: &Word, action: Action, operation: Option<OperationId>, ctx: &mut Ctx<'_>) {
        match action {
            Action::Acquire { .. } => self.lock_mut(name).acquisition = Acquisition::Requesting,
            Action::Renew => self.lock_mut(name).watchdog = Watchdog::Renewing,
            Action::Release { .. } | Action::CancelWait => {}
        }
        self.call(ApiRequest::Lock { name: name.clone(), action }, operation, ctx);
    }

    pub(super) fn lock(&mut self, name: &Word, operation: Option<OperationId>, ctx: &mut Ctx<'_>) {
        let lock = self.lock_mut(name);
        lock.operations.extend(operation);
        if !lock.is_awaited() {
            self.request_lock(name, Action::Acquire { is_retry: false }, None, ctx);
        }
    }

    pub(super) fn unlock(&mut self, name: &Word, operation: Option<OperationId>, ctx: &mut Ctx<'_>) {
        let checks_owner = !self.config.bugs.skips_owner_check;
        match self.locks.iter_mut().find(|lock| lock.name == *name && lock.is_held()) {
            Some(lock) => lock.count -= 1,
            None if checks_owner => return complete(operation, Err(Failure::rejected(errors::LOCK_NOT_HELD)), ctx),
            None => {}
        }
        self.request_lock(name, Action::Release { checks_owner }, operation, ctx);
        self.set_lock_timer(ctx);
    }

    pub(super) fn on_lock_timer(&mut self, ctx: &mut Ctx<'_>) {
        let now = ctx.monotonic();
        for lock in self.locks.clone() {
            for (_, action) in lock.scheduled_requests().filter(|(due, _)| *due <= now) {
                self.request_lock(&lock.name, action, None, ctx);
            }
        }
        self.set_lock_timer(ctx);
    }

    pub(super) fn on_lock_notification(&mut self, name: &Word, ctx: &mut Ctx<'_>) {
        if matches!(self.lock_mut(name).acquisition, Acquisition::Waiting(_)) {
            self.request_lock(name, Action::Acquire { is_retry: true }, None, ctx);
        }
        self.set_lock_timer(ctx);
    }

    pub(super) fn on_lock_reply(
        &mut self,
        name: &Word,
        action: Action,
        reply: &Reply,
        operation: Option<OperationId>,
        ctx: &mut Ctx<'_>,
    ) {
        match action {
            Action::Acquire { .. } => self.on_acquire_reply(name, reply, ctx),
            Action::Release { .. } => {
                let result = self.on_release_reply(name, reply, ctx);
                complete(operation, result, ctx);
            }
            Action::Renew => self.on_renew_reply(name, reply, ctx),
            Action::CancelWait => self.lock_mut(name).acquisition = Acquisition::Failed(ctx.monotonic() + RETRY_DELAY),
        }
        self.set_lock_timer(ctx);
    }

    fn on_acquire_reply(&mut self, name: &Word, reply: &Reply, ctx: &mut Ctx<'_>) {
        let args = [ctx.me().into(), name.clone().into()];
        match reply {
            Reply::Lock(LockResult::Acquired(count)) => return self.on_acquired(name, *count, ctx),
            Reply::Lock(LockResult::NotFirst) => {
                ctx.note("{0} requested lock \"{1}\" again, but is not first in the queue", args)
            }
            Reply::Failed(_) => {
                ctx.note("{0}'s request for lock \"{1}\" failed; the application will try again", args);
                return self.request_lock(name, Action::CancelWait, None, ctx);
            }
            _ => {}
        }
        self.lock_mut(name).acquisition = Acquisition::Waiting(ctx.monotonic() + POLL_INTERVAL);
    }

    /// Only a count of 1 starts the watchdog, so a first acquisition that was applied twice is never renewed.
    fn on_acquired(&mut self, name: &Word, server_count: u32, ctx: &mut Ctx<'_>) {
        let renew_at = ctx.monotonic() + self.renew_interval();
        let lock = self.lock_mut(name);
        (lock.count, lock.acquisition) = (lock.count + 1, Acquisition::Idle);
        if server_count == 1 {
            lock.watchdog = Watchdog::Sleeping(renew_at);
        }
        if server_count == 1 || lock.count == 1 {
            ctx.note("{0} acquires lock \"{1}\"", [ctx.me().into(), name.clone().into()]);
            ctx.mark_as(config::LOCK_ACQUIRED, "lock \"{0}\" acquired", [name.clone().into()]);
        }
        if !lock.operations.is_empty() {
            ctx.complete(lock.operations.remove(0), Completion::Ok(Outcome::Done));
        }
        if !lock.operations.is_empty() {
            self.request_lock(name, Action::Acquire { is_retry: false }, None, ctx);
        }
    }

    /// After a failure, the client forgets all its acquisitions.
    fn on_release_reply(&mut self, name: &Word, reply: &Reply, ctx: &mut Ctx<'_>) -> Result<Outcome, Failure> {
        let lock = self.lock_mut(name);
        if !matches!(reply, Reply::Lock(LockResult::Released(1..))) {
            (lock.count, lock.watchdog) = (0, Watchdog::Stopped);
        }
        match reply {
            Reply::Failed(failure) => Err(*failure),
            Reply::Lock(LockResult::NotHeld) => {
                ctx.note("{0} has lost lock \"{1}\"", [ctx.me().into(), name.clone().into()]);
                ctx.mark_as(config::LOCK_LOST, "lock \"{0}\" lost", [name.clone().into()]);
                Err(Failure::rejected(errors::LOCK_NOT_HELD))
            }
            _ => Ok(Outcome::Done),
        }
    }

    fn on_renew_reply(&mut self, name: &Word, reply: &Reply, ctx: &mut Ctx<'_>) {
        let renew_at = ctx.monotonic() + self.renew_interval();
        let lock = self.lock_mut(name);
        if lock.watchdog != Watchdog::Renewing {
            return;
        }
        if *reply == Reply::Lock(LockResult::Renewed(true)) {
            lock.watchdog = Watchdog::Sleeping(renew_at);
        } else {
            lock.watchdog = Watchdog::Stopped;
            let args = [ctx.me().into(), name.clone().into()];
            ctx.note("{0}'s watchdog fails to renew lock \"{1}\" and stops; the application is not told", args);
            ctx.mark_as(config::WATCHDOG_STOPPED, "watchdog of lock \"{0}\" stopped", [name.clone().into()]);
        }
    }

    fn renew_interval(&self) -> Span {
        Span(self.config.lock_ttl.0 / 3).clamp(MIN_RENEW_INTERVAL, MAX_RENEW_INTERVAL)
    }
}
