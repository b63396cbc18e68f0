//! Locks that a client has or waits for. It renews them whenever it says that it is there, and takes one for lost when its time is over by
//! its own clock.

use machines::key_value::Word;
use sim::{Completion, OperationId, Time};

use super::{Client, What};
use crate::message::Message;
use crate::{Ctx, Outcome, config};

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Lock {
    pub name: Word,
    /// By which it was taken, once for each time.
    numbers: Vec<u64>,
    /// Once the client has it.
    pub token: Option<u64>,
    /// Up to when, as far as it knows.
    pub until: Time,
    /// Who still waits for it.
    waiting: Vec<OperationId>,
    /// Its server knows that it waits, and will tell when it is its turn: as long as they are connected.
    is_in_line: bool,
}

impl Client {
    pub(super) fn lock(&mut self, name: Word, operation: Option<OperationId>, ctx: &mut Ctx<'_>) {
        let number = self.newest + 1;
        let place = self.locks.iter().position(|lock| lock.name == name).unwrap_or_else(|| {
            let (numbers, waiting) = (Vec::new(), Vec::new());
            self.locks.push(Lock {
                name: name.clone(),
                numbers,
                token: None,
                until: Time::ZERO,
                waiting,
                is_in_line: false,
            });
            self.locks.len() - 1
        });
        self.locks[place].numbers.push(number);
        self.locks[place].waiting.extend(operation);
        self.ask(What::Lock { name, number }, None, ctx);
    }

    pub(super) fn unlock(&mut self, name: Word, operation: Option<OperationId>, ctx: &mut Ctx<'_>) {
        let lock = self.locks.iter_mut().find(|lock| lock.name == name && lock.token.is_some());
        // Where anybody may, also who never had it.
        let number = lock.and_then(|lock| lock.numbers.pop()).unwrap_or_default();
        if number == 0 && !self.config.flaws.anyone_unlocks {
            let refused = Completion::Refused("lock not held");
            return operation.map_or((), |operation| ctx.complete(operation, refused));
        }
        self.locks.retain(|lock| !lock.numbers.is_empty());
        self.ask(What::Unlock { name, number }, operation, ctx);
    }

    /// What it waits for and nobody is asked about: it may have been given to it meanwhile.
    pub(super) fn lock_again(&mut self, ctx: &mut Ctx<'_>) {
        let is_open = |name: &Word| {
            self.asked.iter().any(|asked| matches!(&asked.what, What::Lock { name: other, .. } if other == name))
        };
        let waits = self.locks.iter().filter(|lock| lock.token.is_none() && !lock.is_in_line && !is_open(&lock.name));
        let again: Vec<What> = waits
            .flat_map(|lock| lock.numbers.iter().map(|number| What::Lock { name: lock.name.clone(), number: *number }))
            .collect();
        for what in again {
            self.ask(what, None, ctx);
        }
    }

    pub(super) fn on_in_line(&mut self, name: &Word) {
        if let Some(lock) = self.locks.iter_mut().find(|lock| lock.name == *name) {
            lock.is_in_line = true;
        }
    }

    /// A server to which it has just turned knows nothing of it.
    pub(super) fn lose_places(&mut self) {
        self.locks.iter_mut().for_each(|lock| lock.is_in_line = false);
    }

    pub(super) fn on_locked(&mut self, name: &Word, token: u64, ctx: &mut Ctx<'_>) {
        let until = ctx.monotonic() + self.config.lock_ttl;
        let Some(lock) = self.locks.iter_mut().find(|lock| lock.name == *name) else { return };
        if lock.token != Some(token) {
            (lock.token, lock.until) = (Some(token), until);
            ctx.note("{0} acquires lock \"{1}\"", [ctx.me().into(), name.clone().into()]);
            ctx.mark_as(config::LOCKED, "lock \"{0}\" acquired", [name.clone().into()]);
        }
        for operation in std::mem::take(&mut lock.waiting) {
            ctx.complete(operation, Completion::Done(Outcome::Locked(token)));
        }
    }

    pub(super) fn renew_locks(&mut self, ctx: &mut Ctx<'_>) {
        let now = ctx.monotonic();
        let lost: Vec<Lock> = self.locks.extract_if(.., |lock| lock.token.is_some() && lock.until <= now).collect();
        for lock in lost {
            self.lose_lock(&lock.name, ctx);
        }
        for lock in &self.locks {
            if let Some(token) = lock.token {
                ctx.send(self.home, Message::Renew { client: ctx.me(), name: lock.name.clone(), token });
            }
        }
    }

    fn lose_lock(&self, name: &Word, ctx: &mut Ctx<'_>) {
        ctx.note("{0} has lost lock \"{1}\"", [ctx.me().into(), name.clone().into()]);
        ctx.mark_as(config::LOST, "lock \"{0}\" lost", [name.clone().into()]);
    }

    pub(super) fn on_renewed(&mut self, name: &Word, token: u64, is_held: bool, ctx: &mut Ctx<'_>) {
        let until = ctx.monotonic() + self.config.lock_ttl;
        let Some(place) = self.locks.iter().position(|lock| lock.name == *name && lock.token == Some(token)) else {
            return;
        };
        if is_held {
            self.locks[place].until = until;
        } else {
            self.locks.remove(place);
            self.lose_lock(name, ctx);
        }
    }
}
