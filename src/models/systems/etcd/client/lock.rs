//! `concurrency.Mutex` and `concurrency.Election`. Each contender creates a key under its lease, and the key with the
//! lowest create revision wins. Every other contender waits for the deletion of the key just ahead of its own.

use machines::Bytes;
use raft::Call;
use sim::{Completion, OperationId};

use super::{Client, Purpose};
use crate::store::{Compare, KeyValue, Keys, Operand, Operator, Range, Request, Response, ResponseBody, Selection};
use crate::{Ctx, Operation, Outcome, Output, config, errors};

/// The value of every key in a lock's queue.
pub const LOCK_VALUE: &str = "held";

/// A lock or election that the client holds or waits for.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Lock {
    /// Identifies this attempt, so that responses to an earlier one are ignored.
    pub id: u64,
    pub name: Bytes,
    pub is_election: bool,
    /// This client's key, and the lease that it is attached to.
    pub key: Bytes,
    lease: Option<u64>,
    /// The key's create revision, which is the fencing token.
    pub create_revision: u64,
    pub phase: Phase,
    /// The `lock` or `campaign` that has not returned yet.
    pub operation: Option<OperationId>,
}

/// The steps of `Mutex.Lock`, in order.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum Phase {
    /// Waiting for the session lease, or for an earlier unlock to finish.
    Starting,
    /// Creating the key (`tryAcquire`).
    Enqueuing,
    /// Reading the key just ahead (`waitDeletes`).
    FindingPredecessor,
    /// Watching that key (`waitDelete`).
    Waiting,
    /// Checking that its own key still exists.
    Checking,
    Held,
}

fn range_request(keys: Keys, pick: Selection) -> Request {
    Request::range(Range::new(keys, pick))
}

impl Lock {
    fn prefix(&self) -> Keys {
        Keys::with_prefix([&self.name[..], b"/"].concat())
    }
}

impl Client {
    pub(super) fn lock(&mut self, name: Bytes, is_election: bool, ctx: &mut Ctx<'_>) {
        let operation = ctx.invoke(if is_election { Operation::Campaign } else { Operation::Lock }(name.clone()));
        if self.locks.iter().any(|lock| lock.name == name) {
            return ctx.complete(operation, Completion::Failed("lock already held or requested"));
        }
        let (id, key, phase, operation) = (operation.number, "".into(), Phase::Starting, Some(operation));
        self.locks.push(Lock { id, name, is_election, key, lease: None, create_revision: 0, phase, operation });
    }

    /// Creates the keys of the locks that can start.
    pub(super) fn enqueue_locks(&mut self, ctx: &mut Ctx<'_>) {
        for position in 0..self.locks.len() {
            if self.locks[position].phase != Phase::Starting {
                continue;
            }
            self.ensure_session(ctx);
            let (Some(lease), lock) = (self.session.lease, &mut self.locks[position]) else { return };
            let key = Bytes::from([&lock.name[..], format!("/{lease}").as_bytes()].concat());
            let unlock = Call::Execute(Request::delete(Keys::exact(key.clone())));
            if self.rpcs.iter().any(|rpc| rpc.call == unlock) {
                continue;
            }
            (lock.key, lock.lease, lock.phase) = (key.clone(), Some(lease), Phase::Enqueuing);
            let (own_key, owner) = (
                range_request(Keys::exact(key.clone()), Selection::All),
                range_request(lock.prefix(), Selection::First),
            );
            let request = Request::Txn {
                when: vec![Compare {
                    keys: Keys::exact(key.clone()),
                    operator: Operator::Equal,
                    operand: Operand::Create(0),
                }],
                then: vec![Request::put(key, LOCK_VALUE, Some(lease)), own_key.clone(), owner.clone()],
                otherwise: vec![own_key, owner],
            };
            let purpose = Purpose::Enqueue(lock.id);
            self.request(request, purpose, ctx);
        }
    }

    pub(super) fn on_lock_response(&mut self, id: u64, response: Response, ctx: &mut Ctx<'_>) {
        let Some(lock) = self.locks.iter_mut().find(|lock| lock.id == id) else { return };
        let revision = response.revision;
        match (lock.phase, response.body) {
            (Phase::Enqueuing, ResponseBody::Txn { responses, .. }) => {
                let mut results = responses.into_iter().filter_map(|response| match response {
                    ResponseBody::Range(result) => result.pairs.into_iter().next(),
                    _ => None,
                });
                let (own_key, owner) = (results.next(), results.next());
                lock.create_revision = own_key.as_ref().map_or(0, |own_key| own_key.create_revision);
                if own_key == owner { self.acquire(id, revision, ctx) } else { self.find_predecessor(id, ctx) }
            }
            (Phase::FindingPredecessor, ResponseBody::Range(result)) => match result.pairs.first() {
                Some(KeyValue { key, .. }) => {
                    lock.phase = Phase::Waiting;
                    self.watch_predecessor(id, key.clone(), revision);
                }
                // Unlike `Mutex.Lock`, `Election.Campaign` does not check that its own key still exists.
                None if lock.is_election || self.config.bugs.skips_own_key_check => self.acquire(id, revision, ctx),
                None => {
                    lock.phase = Phase::Checking;
                    let own_key = range_request(Keys::exact(lock.key.clone()), Selection::All);
                    self.request(own_key, Purpose::Lock(id), ctx);
                }
            },
            (Phase::Checking, ResponseBody::Range(own_key))
                if own_key.pairs.first().is_some_and(|own_key| own_key.create_revision == lock.create_revision) =>
            {
                self.acquire(id, revision, ctx);
            }
            _ => self.fail_lock(id, Completion::Failed(errors::SESSION_EXPIRED), ctx),
        }
    }

    pub(super) fn find_predecessor(&mut self, id: u64, ctx: &mut Ctx<'_>) {
        let Some(lock) = self.locks.iter_mut().find(|lock| lock.id == id) else { return };
        lock.phase = Phase::FindingPredecessor;
        let request = range_request(lock.prefix(), Selection::LastBefore(lock.create_revision));
        self.request(request, Purpose::Lock(id), ctx);
    }

    fn acquire(&mut self, id: u64, revision: u64, ctx: &mut Ctx<'_>) {
        let Some(lock) = self.locks.iter_mut().find(|lock| lock.id == id) else { return };
        lock.phase = Phase::Held;
        let (key, token) = (lock.key.clone(), lock.create_revision);
        ctx.note("{0} holds lock \"{1}\" with fencing token {2}", [ctx.me().into(), ctx.arg(&lock.name), token.into()]);
        ctx.mark_as(config::LOCK_ACQUIRED, "lock \"{0}\" acquired", [ctx.arg(&lock.name)]);
        ctx.output(Output::LockAcquired { key, revision, token, is_election: lock.is_election });
        if let Some(operation) = lock.operation.take() {
            ctx.complete(operation, Completion::Ok(Outcome::Locked(token)));
        }
        self.drop_held_locks();
    }

    /// Drops the held locks whose session has ended. A waiter does not watch its session, so it notices the loss only
    /// when it reaches the head of the queue.
    pub(super) fn drop_held_locks(&mut self) {
        self.locks.retain(|lock| lock.phase != Phase::Held || lock.lease == self.session.lease);
    }

    /// Removes a lock, cancels its requests and its watch, and ends a pending `lock` with the given failure.
    fn remove_lock(&mut self, id: u64, failure: Completion<Outcome>, ctx: &mut Ctx<'_>) -> Option<Lock> {
        let lock = self.locks.remove(self.locks.iter().position(|lock| lock.id == id)?);
        self.cancel_rpcs(&|purpose| purpose == Purpose::Enqueue(id) || purpose == Purpose::Lock(id), ctx);
        self.unwatch_predecessor(id, ctx);
        if let Some(operation) = lock.operation {
            ctx.complete(operation, failure);
        }
        Some(lock)
    }

    /// Ends an attempt with an error. As in `Mutex.Lock`, the key is deleted if waiting failed, but not if creating it
    /// did. `Election.Campaign` resigns only if it is cancelled, so its key stays and blocks later candidates.
    pub(super) fn fail_lock(&mut self, id: u64, failure: Completion<Outcome>, ctx: &mut Ctx<'_>) {
        if let Some(lock) =
            self.remove_lock(id, failure, ctx).filter(|lock| lock.phase == Phase::Waiting && !lock.is_election)
        {
            self.request(Request::delete(Keys::exact(lock.key)), Purpose::Deletion, ctx);
        }
    }

    pub(super) fn fail_locks_without_lease(&mut self, error: &'static str, ctx: &mut Ctx<'_>) {
        while let Some(lock) = self.locks.iter().find(|lock| lock.phase == Phase::Starting) {
            self.fail_lock(lock.id, Completion::Failed(error), ctx);
        }
    }

    pub(super) fn unlock(&mut self, command: Operation, name: &Bytes, ctx: &mut Ctx<'_>) {
        let operation = ctx.invoke(command);
        let id = self.locks.iter().find(|lock| lock.name == *name).map(|lock| lock.id);
        let Some(lock) = id.and_then(|id| self.remove_lock(id, Completion::Failed(errors::CANCELED), ctx)) else {
            return ctx.complete(operation, Completion::Failed("lock not held"));
        };
        ctx.mark_as(config::LOCK_RELEASED, "lock \"{0}\" released", [ctx.arg(name)]);
        if lock.phase == Phase::Starting {
            ctx.complete(operation, Completion::Ok(Outcome::Ok));
        } else {
            self.request(Request::delete(Keys::exact(lock.key)), Purpose::Command(operation), ctx);
        }
    }
}
