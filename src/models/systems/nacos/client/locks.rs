//! The locks that a client holds or waits for. It renews them at every heartbeat interval, and considers one lost when
//! its TTL has passed by the client's own clock.

use machines::key_value::Word;
use sim::{Completion, OperationId, Time};

use super::Client;
use super::calls::ApiRequest;
use crate::message::{Message, Reply};
use crate::{Ctx, Outcome, config, errors};

/// The client's view of one lock.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Lock {
    pub name: Word,
    /// One number for each reentrant acquisition.
    numbers: Vec<u64>,
    /// Set once the lock is granted.
    pub token: Option<u64>,
    /// The expiry time by the client's clock.
    pub expires_at: Time,
    /// The operations that wait for the grant.
    waiting: Vec<OperationId>,
    /// Whether the client is queued and its current connection will bring the grant.
    is_queued: bool,
}

impl Client {
    pub(super) fn lock(&mut self, name: Word, operation: Option<OperationId>, ctx: &mut Ctx<'_>) {
        self.schedule_beat(ctx);
        let number = self.last_number + 1;
        let index = self.locks.iter().position(|lock| lock.name == name).unwrap_or_else(|| {
            let (numbers, waiting) = (Vec::new(), Vec::new());
            self.locks.push(Lock {
                name: name.clone(),
                numbers,
                token: None,
                expires_at: Time::ZERO,
                waiting,
                is_queued: false,
            });
            self.locks.len() - 1
        });
        self.locks[index].numbers.push(number);
        self.locks[index].waiting.extend(operation);
        self.call(ApiRequest::Lock { name, number }, None, ctx);
    }

    pub(super) fn unlock(&mut self, name: Word, operation: Option<OperationId>, ctx: &mut Ctx<'_>) {
        let lock = self.locks.iter_mut().find(|lock| lock.name == name && lock.token.is_some());
        // With the seeded bug `anyone_unlocks`, a client may also release a lock that it does not hold.
        let number = lock.and_then(|lock| lock.numbers.pop()).unwrap_or_default();
        if number == 0 && !self.config.bugs.skips_owner_check {
            let refused = Completion::Failed(errors::LOCK_NOT_HELD);
            return operation.map_or((), |operation| ctx.complete(operation, refused));
        }
        self.locks.retain(|lock| !lock.numbers.is_empty());
        self.call(ApiRequest::Unlock { name, number }, operation, ctx);
    }

    /// Repeats the acquisitions that are neither pending nor queued. The lock may have been granted meanwhile.
    pub(super) fn retry_locks(&mut self, ctx: &mut Ctx<'_>) {
        let is_pending = |name: &Word| {
            self.has_pending_call(|api| matches!(api, ApiRequest::Lock { name: other, .. } if other == name))
        };
        let waiters =
            self.locks.iter().filter(|lock| lock.token.is_none() && !lock.is_queued && !is_pending(&lock.name));
        let retries: Vec<ApiRequest> = waiters
            .flat_map(|lock| {
                lock.numbers.iter().map(|number| ApiRequest::Lock { name: lock.name.clone(), number: *number })
            })
            .collect();
        for api in retries {
            self.call(api, None, ctx);
        }
    }

    pub(super) fn on_lock_reply(&mut self, name: &Word, reply: &Reply, ctx: &mut Ctx<'_>) {
        match reply {
            Reply::Locked(token) => self.on_locked(name, *token, ctx),
            Reply::Done => {
                self.locks.iter_mut().filter(|lock| lock.name == *name).for_each(|lock| lock.is_queued = true)
            }
            _ => {}
        }
    }

    /// A grant may have been missed while the client had no connection.
    pub(super) fn requeue_locks(&mut self) {
        self.locks.iter_mut().for_each(|lock| lock.is_queued = false);
    }

    pub(super) fn on_locked(&mut self, name: &Word, token: u64, ctx: &mut Ctx<'_>) {
        let expires_at = ctx.monotonic() + self.config.lock_ttl;
        let Some(lock) = self.locks.iter_mut().find(|lock| lock.name == *name) else { return };
        if lock.token != Some(token) {
            (lock.token, lock.expires_at) = (Some(token), expires_at);
            ctx.note("{0} acquires lock \"{1}\"", [ctx.me().into(), name.clone().into()]);
            ctx.mark_as(config::LOCK_ACQUIRED, "lock \"{0}\" acquired", [name.clone().into()]);
        }
        for operation in std::mem::take(&mut lock.waiting) {
            ctx.complete(operation, Completion::Ok(Outcome::Locked(token)));
        }
    }

    pub(super) fn renew_locks(&mut self, ctx: &mut Ctx<'_>) {
        let now = ctx.monotonic();
        let lost: Vec<Lock> =
            self.locks.extract_if(.., |lock| lock.token.is_some() && lock.expires_at <= now).collect();
        for lock in lost {
            self.lose_lock(&lock.name, ctx);
        }
        for lock in &self.locks {
            if let Some(token) = lock.token {
                ctx.send(self.server, Message::Renew { client: ctx.me(), name: lock.name.clone(), token });
            }
        }
    }

    fn lose_lock(&self, name: &Word, ctx: &mut Ctx<'_>) {
        ctx.note("{0} has lost lock \"{1}\"", [ctx.me().into(), name.clone().into()]);
        ctx.mark_as(config::LOCK_LOST, "lock \"{0}\" lost", [name.clone().into()]);
    }

    pub(super) fn on_renewed(&mut self, name: &Word, token: u64, is_held: bool, ctx: &mut Ctx<'_>) {
        let expires_at = ctx.monotonic() + self.config.lock_ttl;
        let Some(index) = self.locks.iter().position(|lock| lock.name == *name && lock.token == Some(token)) else {
            return;
        };
        if is_held {
            self.locks[index].expires_at = expires_at;
        } else {
            self.locks.remove(index);
            self.lose_lock(name, ctx);
        }
    }
}
