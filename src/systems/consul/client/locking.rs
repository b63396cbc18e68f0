//! The lock of Consul's client library, step by step: a session takes a key for itself. Whoever does not get it waits until the key is
//! free; a key that is free and refused is left alone yet, and tried again later. A holder watches its key, and learns so if it is lost.

use machines::key_value::Word;
use sim::{Completion, OperationId, Span};
use text::Text;

use super::{Client, Purpose, WAIT, What};
use crate::message::{Message, Query};
use crate::store::{Answer, Body, Request};
use crate::{Ctx, Operation, Outcome, Timer, config};

/// When a key that is free and refused is tried again.
const RETRY: Span = Span::seconds(5);

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Lock {
    /// Of this attempt: what an earlier one asked for comes too late.
    pub id: u64,
    pub name: Word,
    pub phase: Phase,
    /// The index at which it was taken, and how many had it before and with this one.
    pub since: u64,
    locked: u64,
    /// Somebody waits for the lock.
    operation: Option<OperationId>,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum Phase {
    /// There is no session yet.
    Session,
    Acquiring,
    /// Refused: who has it?
    Looking,
    /// Somebody has it.
    Waiting,
    Held,
}

impl Client {
    pub(super) fn lock(&mut self, name: Word, ctx: &mut Ctx<'_>) {
        let operation = ctx.invoke(Operation::Lock(name.clone()));
        if self.locks.iter().any(|lock| lock.name == name) {
            ctx.complete(operation, Completion::Refused("lock already held or requested"));
            return;
        }
        let (id, operation) = (operation.number, Some(operation));
        self.locks.push(Lock { id, name, phase: Phase::Session, since: 0, locked: 0, operation });
        if self.has_session(ctx) {
            self.try_locks(ctx);
        }
    }

    pub(super) fn try_locks(&mut self, ctx: &mut Ctx<'_>) {
        let new = self.locks.iter().filter(|lock| lock.phase == Phase::Session);
        for id in new.map(|lock| lock.id).collect::<Vec<u64>>() {
            self.acquire(id, ctx);
        }
    }

    pub(super) fn acquire(&mut self, id: u64, ctx: &mut Ctx<'_>) {
        let Some(session) = self.session.id else { return };
        let Some(lock) = self.locks.iter_mut().find(|lock| lock.id == id) else { return };
        lock.phase = Phase::Acquiring;
        let (key, value) = (lock.name.clone(), self.name.clone());
        let request = Request::Acquire { key, value, session, is_in_lock_delay: false };
        self.ask(What::Log(request), Purpose::Lock(id), ctx);
    }

    fn look(&mut self, id: u64, phase: Phase, index: u64, ctx: &mut Ctx<'_>) {
        let Some(lock) = self.locks.iter_mut().find(|lock| lock.id == id) else { return };
        lock.phase = phase;
        let query =
            Query { request: Request::Get(lock.name.clone()), is_stale: false, index, wait: WAIT, in_dc2: None };
        self.ask(What::Query(query), Purpose::Lock(id), ctx);
    }

    pub(super) fn on_lock_answered(&mut self, id: u64, answer: Answer, ctx: &mut Ctx<'_>) {
        let session = self.session.id;
        let Some(lock) = self.locks.iter_mut().find(|lock| lock.id == id) else { return };
        match (lock.phase, answer.body) {
            (Phase::Acquiring, Body::Acquired(locked)) => {
                (lock.since, lock.locked) = (answer.index, locked);
                ctx.note("{0} acquires lock \"{1}\"", [ctx.me().into(), Text::verbatim(&lock.name).into()]);
                ctx.mark_as(config::GRANTED, "lock \"{0}\" acquired", [Text::verbatim(&lock.name).into()]);
                if let Some(operation) = lock.operation.take() {
                    ctx.complete(operation, Completion::Done(Outcome::Locked(answer.index)));
                }
                self.look(id, Phase::Held, answer.index, ctx);
            }
            (Phase::Acquiring, _) => self.look(id, Phase::Looking, 0, ctx),
            (phase, Body::Found(entry)) => match (phase, entry.and_then(|entry| entry.session)) {
                (Phase::Held, holder) if holder == session => self.look(id, Phase::Held, answer.index, ctx),
                (Phase::Held, _) => self.lose(id, ctx),
                (_, Some(_)) => self.look(id, Phase::Waiting, answer.index, ctx),
                (Phase::Looking, None) => ctx.set_timer(Timer::Lock(id), RETRY),
                (_, None) => self.acquire(id, ctx),
            },
            _ => {}
        }
    }

    /// Its session has ended, or somebody has deleted the key.
    fn lose(&mut self, id: u64, ctx: &mut Ctx<'_>) {
        if let Some(place) = self.locks.iter().position(|lock| lock.id == id) {
            let lock = self.locks.remove(place);
            ctx.note("{0} learns that it has lost lock \"{1}\"", [ctx.me().into(), Text::verbatim(&lock.name).into()]);
            ctx.mark_as(config::LOST, "lock \"{0}\" lost", [Text::verbatim(&lock.name).into()]);
        }
    }

    pub(super) fn unlock(&mut self, name: &Word, ctx: &mut Ctx<'_>) {
        let operation = ctx.invoke(Operation::Unlock(name.clone()));
        let place = self.locks.iter().position(|lock| lock.name == *name);
        let (Some(place), Some(session)) = (place, self.session.id) else {
            ctx.complete(operation, Completion::Refused("lock not held"));
            return;
        };
        let lock = self.locks.remove(place);
        self.forget_lock(&lock, ctx);
        if let Some(waiting) = lock.operation {
            ctx.complete(waiting, Completion::Refused("cancelled"));
        }
        ctx.mark_as(config::GIVEN_BACK, "lock \"{0}\" released", [Text::verbatim(&lock.name).into()]);
        let request = Request::Release { key: lock.name, session };
        self.ask(What::Log(request), Purpose::Person(operation), ctx);
    }

    /// Nobody wants to know any more who has it.
    fn forget_lock(&mut self, lock: &Lock, ctx: &mut Ctx<'_>) {
        ctx.cancel_timer(Timer::Lock(lock.id));
        self.asked.retain(|asked| asked.purpose != Purpose::Lock(lock.id));
    }

    pub(super) fn give_up_locks(&mut self, why: &'static str, ctx: &mut Ctx<'_>) {
        for lock in std::mem::take(&mut self.locks) {
            self.forget_lock(&lock, ctx);
            if let Some(operation) = lock.operation {
                ctx.complete(operation, Completion::Refused(why));
            }
        }
    }

    pub(super) fn write(&mut self, name: Word, value: Word, ctx: &mut Ctx<'_>) {
        let operation = ctx.invoke(Operation::Write { lock: name.clone(), value: value.clone() });
        let Some(lock) = self.locks.iter().find(|lock| lock.name == name && lock.phase == Phase::Held) else {
            ctx.complete(operation, Completion::Refused("lock not held"));
            return;
        };
        if self.config.is_far(ctx.me()) {
            ctx.complete(operation, Completion::Refused("the resource is in the other datacenter"));
            return;
        }
        let (since, locked) = (lock.since, lock.locked);
        let token = if self.config.flaws.lock_index_anew { locked } else { since };
        self.newest += 1;
        self.writes.push((self.newest, operation));
        ctx.set_timer(Timer::Request(self.newest), self.config.request_timeout);
        ctx.send(self.config.resource(), Message::Write { number: self.newest, token, since, value });
    }

    pub(super) fn on_written(&mut self, number: u64, is_accepted: bool, ctx: &mut Ctx<'_>) {
        let Some(place) = self.writes.iter().position(|(known, _)| *known == number) else { return };
        let (_, operation) = self.writes.remove(place);
        ctx.cancel_timer(Timer::Request(number));
        let refusal = Completion::Refused("stale fencing token");
        ctx.complete(operation, if is_accepted { Completion::Done(Outcome::Done) } else { refusal });
    }
}
