//! The lock of etcd's client library (`concurrency.Mutex`), step by step. Whoever wants it puts a key under its lease; the key
//! that was created first has the lock. The others each wait for the one before them to go, and look again.

use machines::key_value::Word;
use sim::{Completion, OperationId};
use text::Text;

use super::{Client, Purpose};
use crate::store::{Answer, Body, Compare, Keys, Pair, Pick, Range, Request, Target};
use crate::{Ctx, Operation, Outcome, Output, config};

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Lock {
    /// Of this attempt: what an earlier one asked for comes too late.
    pub id: u64,
    pub name: Word,
    /// The key that stands for this client.
    pub key: Word,
    /// When that was created: whoever comes later has a higher one.
    pub revision: u64,
    pub phase: Phase,
    /// Somebody waits for the lock.
    pub operation: Option<OperationId>,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum Phase {
    /// There is no lease yet.
    Session,
    /// Its key is being put.
    Entering,
    /// Who is before it?
    Looking,
    /// That one's key is watched.
    Waiting,
    /// Is its own key still there?
    Checking,
    Held,
}

impl Client {
    pub(super) fn lock(&mut self, as_asked: Operation, name: Word, ctx: &mut Ctx<'_>) {
        let operation = ctx.invoke(as_asked);
        if self.locks.iter().any(|lock| lock.name == name) {
            ctx.complete(operation, Completion::Refused("lock already held or requested"));
            return;
        }
        let (id, key, phase) = (operation.number, "".into(), Phase::Session);
        self.locks.push(Lock { id, name, key, revision: 0, phase, operation: Some(operation) });
        if self.has_session(ctx) {
            self.enter_locks(ctx);
        }
    }

    pub(super) fn enter_locks(&mut self, ctx: &mut Ctx<'_>) {
        let Some(lease) = self.session.lease else { return };
        let mut entering = Vec::new();
        for lock in self.locks.iter_mut().filter(|lock| lock.phase == Phase::Session) {
            lock.key = format!("{}/{lease}", lock.name).into();
            lock.phase = Phase::Entering;
            entering.push((lock.id, lock.name.clone(), lock.key.clone()));
        }
        for (id, name, key) in entering {
            let get = |keys, pick| Request::Range(Range::of(keys, pick));
            let own = get(Keys::one(&key), Pick::All);
            let first = get(Keys::under(&format!("{name}/")), Pick::First);
            let request = Request::Txn {
                when: vec![Compare { target: Target::Create, key: key.clone(), number: 0 }],
                then: vec![Request::Put { key, value: "held".into(), lease: Some(lease) }, own.clone(), first.clone()],
                otherwise: vec![own, first],
            };
            self.ask_store(request, Purpose::Lock(id), ctx);
        }
    }

    pub(super) fn on_lock_answered(&mut self, id: u64, answer: Answer, ctx: &mut Ctx<'_>) {
        let Some(lock) = self.locks.iter_mut().find(|lock| lock.id == id) else { return };
        let revision = answer.revision;
        match (lock.phase, answer.body) {
            (Phase::Entering, Body::Txn { answers, .. }) => {
                let mut got = answers.into_iter().filter_map(|answer| match answer {
                    Body::Got(pairs) => Some(pairs),
                    _ => None,
                });
                let own = got.next().and_then(|pairs| pairs.into_iter().next());
                let first = got.next().and_then(|pairs| pairs.into_iter().next());
                lock.revision = own.as_ref().map_or(0, |own| own.created);
                if own.is_some() && first == own { self.hold(id, revision, ctx) } else { self.look_ahead(id, ctx) }
            }
            (Phase::Looking, Body::Got(before)) => match before.first() {
                Some(Pair { key, .. }) => {
                    lock.phase = Phase::Waiting;
                    self.await_deletion(id, key, revision + 1, ctx);
                }
                None => self.on_turn(id, revision, ctx),
            },
            (Phase::Checking, Body::Got(own)) if !own.is_empty() => self.hold(id, revision, ctx),
            (Phase::Entering | Phase::Checking, _) => {
                let operation = lock.operation;
                self.locks.retain(|lock| lock.id != id);
                if let Some(operation) = operation {
                    ctx.complete(operation, Completion::Refused("session is expired"));
                }
            }
            _ => {}
        }
    }

    /// The last that was created before its own, if there is one.
    pub(super) fn look_ahead(&mut self, id: u64, ctx: &mut Ctx<'_>) {
        let Some(lock) = self.locks.iter_mut().find(|lock| lock.id == id) else { return };
        lock.phase = Phase::Looking;
        let range = Range::of(Keys::under(&format!("{}/", lock.name)), Pick::LastBefore(lock.revision));
        self.ask_store(Request::Range(range), Purpose::Lock(id), ctx);
    }

    /// Nobody is before it any more. Its own lease may have ended meanwhile, and its key with it.
    fn on_turn(&mut self, id: u64, revision: u64, ctx: &mut Ctx<'_>) {
        if self.config.flaws.no_second_look {
            self.hold(id, revision, ctx);
            return;
        }
        let Some(lock) = self.locks.iter_mut().find(|lock| lock.id == id) else { return };
        lock.phase = Phase::Checking;
        let own = Range::of(Keys::one(&lock.key), Pick::All);
        self.ask_store(Request::Range(own), Purpose::Lock(id), ctx);
    }

    fn hold(&mut self, id: u64, revision: u64, ctx: &mut Ctx<'_>) {
        let Some(lock) = self.locks.iter_mut().find(|lock| lock.id == id) else { return };
        lock.phase = Phase::Held;
        let (key, token) = (lock.key.clone(), lock.revision);
        ctx.note(
            "{0} holds lock \"{1}\" with fencing token {2}",
            [ctx.me().into(), lock.name.to_string().into(), token.into()],
        );
        ctx.mark_as(config::GRANTED, "lock \"{0}\" acquired", [Text::data(&lock.name).into()]);
        ctx.output(Output::LockAcquired { key, revision });
        if let Some(operation) = lock.operation.take() {
            ctx.complete(operation, Completion::Done(Outcome::Locked(token)));
        }
    }

    pub(super) fn unlock(&mut self, as_asked: Operation, name: &Word, ctx: &mut Ctx<'_>) {
        let operation = ctx.invoke(as_asked);
        let Some(place) = self.locks.iter().position(|lock| lock.name == *name) else {
            ctx.complete(operation, Completion::Refused("lock not held"));
            return;
        };
        let lock = self.locks.remove(place);
        self.followers.retain(|follower| !follower.is_for(lock.id));
        if let Some(waiting) = lock.operation {
            ctx.complete(waiting, Completion::Refused("canceled"));
        }
        ctx.mark_as(config::GIVEN_BACK, "lock \"{0}\" released", [Text::data(name).into()]);
        self.ask_store(Request::Delete(Keys::one(&lock.key)), Purpose::Person(operation), ctx);
    }
}
