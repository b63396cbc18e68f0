//! Shared memory: the locks, each with an owner and a wait queue, and the variable that they protect. Every function is
//! one atomic step; scheduling is up to the caller.

use std::collections::VecDeque;
use std::fmt;

use litemap::LiteMap;
use sim::NoteArg;
use text::{Text, text};

use super::message::Errno;
use super::program::LockName;

/// A thread, identified by its machine and its index there.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct ThreadId {
    pub machine: u16,
    pub thread: u8,
}

impl ThreadId {
    /// Returns the name with its machine, such as `n1's t2`.
    pub fn qualified_name(self) -> Text {
        text!(
            "{machine}'s {thread}",
            machine = format!("n{}", self.machine + 1),
            thread = format!("t{}", self.thread + 1)
        )
    }

    /// Returns the thread's name, qualified unless it is on the first machine.
    pub fn text(self) -> Text {
        if self.machine == 0 { Text::data(format!("t{}", self.thread + 1)) } else { self.qualified_name() }
    }
}

text::inspect_as_display!(ThreadId);

impl From<ThreadId> for NoteArg {
    fn from(owner: ThreadId) -> NoteArg {
        owner.text().into()
    }
}

/// Lists which thread waits for which lock in a deadlock.
pub fn describe_cycle(cycle: &[(ThreadId, LockName)]) -> Text {
    Text::clauses(cycle.iter().map(|(thread, name)| text!("{who} waits for lock {name}", who = thread.text())))
}

impl fmt::Display for ThreadId {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&self.text())
    }
}

/// The attributes of all locks, including seeded bugs.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub struct LockRules {
    /// Unlocking hands the lock to the first waiter. Otherwise it frees the lock and wakes that waiter, which may lose
    /// the race to another thread.
    pub is_fair: bool,
    /// The owner may lock again.
    pub is_reentrant: bool,
    /// If the owner dies, the lock is freed and the next owner gets EOWNERDEAD.
    pub is_robust: bool,
    /// Seeded bug: unlock does not check the owner.
    pub unlock_by_anyone: bool,
    /// Seeded bug: the newest waiter is served first.
    pub serves_lifo: bool,
    /// Seeded bug: a waiter that gave up stays in the queue.
    pub keeps_cancelled_waiters: bool,
    /// Seeded bug: a woken waiter that gives up does not wake the next.
    pub loses_wakeups: bool,
}

#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub struct Lock {
    pub owner: Option<ThreadId>,
    /// The recursion count.
    pub depth: u32,
    /// In arrival order.
    pub waiters: VecDeque<ThreadId>,
    /// The waiter that has been woken to retry.
    pub woken: Option<ThreadId>,
    /// The previous owner died holding the lock, and it has not been marked consistent since.
    pub is_inconsistent: bool,
    /// It was unlocked while inconsistent, so every lock call fails with ENOTRECOVERABLE.
    pub is_unrecoverable: bool,
}

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Memory {
    /// The machine that this memory belongs to.
    home: u16,
    pub locks: LiteMap<LockName, Lock>,
    pub x: u64,
}

/// The result of a lock attempt.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum LockResult {
    Acquired { owner_died: bool },
    Busy,
    Failed(Errno),
}

/// The waiter chosen after an unlock. Unless `is_granted`, it is only woken and must still acquire the lock.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, text::Inspect)]
#[inspect(name = "Handed")]
pub struct NextWaiter {
    pub to: ThreadId,
    pub is_granted: bool,
    /// The head of the queue, which differs from `to` only with a seeded bug.
    pub first: ThreadId,
}

/// The effect of an unlock, a cancelled wait or a death on the waiters.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum Handoff {
    NoWaiter,
    To(NextWaiter),
    /// The lock became unrecoverable, and these waiters must be failed.
    Unrecoverable(Vec<ThreadId>),
}

impl Memory {
    pub fn new(home: u16) -> Memory {
        Memory { home, locks: LiteMap::new(), x: 0 }
    }

    pub fn lock_mut(&mut self, name: LockName) -> &mut Lock {
        self.locks.entry(name).or_default()
    }

    pub fn owner(&self, name: LockName) -> Option<ThreadId> {
        self.locks.get(&name).and_then(|lock| lock.owner)
    }

    /// Acquires the lock if it is free, regardless of waiters. A fair lock is never free while it has waiters.
    pub fn try_lock(&mut self, name: LockName, caller: ThreadId, rules: LockRules) -> LockResult {
        let lock = self.lock_mut(name);
        if lock.is_unrecoverable {
            return LockResult::Failed(Errno::NotRecoverable);
        }
        match lock.owner {
            None => self.force_lock(name, caller),
            Some(owner) if owner == caller && rules.is_reentrant => {
                lock.depth += 1;
                LockResult::Acquired { owner_died: false }
            }
            Some(_) => LockResult::Busy,
        }
    }

    /// Makes `caller` the owner without checking that the lock is free.
    pub fn force_lock(&mut self, name: LockName, caller: ThreadId) -> LockResult {
        let lock = self.lock_mut(name);
        lock.owner = Some(caller);
        lock.depth = 1;
        lock.waiters.retain(|other| *other != caller);
        if lock.woken == Some(caller) {
            lock.woken = None;
        }
        LockResult::Acquired { owner_died: lock.is_inconsistent }
    }

    pub fn enqueue(&mut self, name: LockName, caller: ThreadId) {
        let lock = self.lock_mut(name);
        if lock.woken == Some(caller) {
            lock.woken = None;
        }
        if !lock.waiters.contains(&caller) {
            lock.waiters.push_back(caller);
        }
    }

    /// Unlocks once, and hands the lock off when the recursion count reaches zero.
    ///
    /// # Errors
    /// Returns EPERM if `caller` is not the owner.
    pub fn release(&mut self, name: LockName, caller: ThreadId, rules: LockRules) -> Result<Handoff, Errno> {
        let lock = self.lock_mut(name);
        if lock.owner.is_none() || lock.owner != Some(caller) && !rules.unlock_by_anyone {
            return Err(Errno::NotOwner);
        }
        lock.depth -= 1;
        if lock.depth > 0 {
            return Ok(Handoff::NoWaiter);
        }
        lock.owner = None;
        if lock.is_inconsistent {
            lock.is_unrecoverable = true;
            lock.woken = None;
            return Ok(Handoff::Unrecoverable(lock.waiters.drain(..).collect()));
        }
        Ok(self.hand_off(name, rules))
    }

    /// Grants an ownerless lock to the next waiter, or wakes it. A remote waiter cannot race for a word in this
    /// machine's memory, so it is always granted the lock.
    fn hand_off(&mut self, name: LockName, rules: LockRules) -> Handoff {
        let home = self.home;
        let lock = self.lock_mut(name);
        let Some(&first) = lock.waiters.front() else { return Handoff::NoWaiter };
        let next = if rules.serves_lifo { lock.waiters.back().copied().unwrap_or(first) } else { first };
        let is_remote = next.machine != home;
        let is_granted = rules.is_fair || is_remote;
        if is_granted {
            self.force_lock(name, next);
        } else {
            lock.woken = Some(next);
        }
        Handoff::To(NextWaiter { to: next, is_granted, first })
    }

    /// Removes a waiter from the queue. If it had been woken, the wakeup goes to the next waiter.
    pub fn cancel_wait(&mut self, name: LockName, caller: ThreadId, rules: LockRules) -> Handoff {
        let lock = self.lock_mut(name);
        if rules.keeps_cancelled_waiters {
            return Handoff::NoWaiter;
        }
        lock.waiters.retain(|other| *other != caller);
        if lock.woken == Some(caller) {
            lock.woken = None;
            if lock.owner.is_none() && !rules.loses_wakeups {
                return self.hand_off(name, rules);
            }
        }
        Handoff::NoWaiter
    }

    /// Removes a dead thread from all queues and, if locks are robust, frees those that it owned.
    pub fn on_thread_death(&mut self, caller: ThreadId, rules: LockRules) -> Vec<(LockName, Handoff)> {
        let names: Vec<LockName> = self.locks.keys().copied().collect();
        let mut handoffs = Vec::new();
        for name in names {
            handoffs.push((
                name,
                self.cancel_wait(
                    name,
                    caller,
                    LockRules { keeps_cancelled_waiters: false, loses_wakeups: false, ..rules },
                ),
            ));
            let lock = self.lock_mut(name);
            if lock.owner == Some(caller) && rules.is_robust {
                lock.owner = None;
                lock.is_inconsistent = true;
                handoffs.push((name, self.hand_off(name, rules)));
            }
        }
        handoffs
    }

    /// Returns the deadlock cycle that begins at `start`: each thread with the lock that it waits for.
    pub fn wait_cycle(&self, start: ThreadId) -> Option<Vec<(ThreadId, LockName)>> {
        let mut path: Vec<(ThreadId, LockName)> = Vec::new();
        let mut current = start;
        loop {
            let awaited = self.locks.iter().find(|(_, lock)| lock.owner.is_some() && lock.waiters.contains(&current));
            let (name, lock) = awaited?;
            path.push((current, *name));
            current = lock.owner?;
            if current == start {
                return Some(path);
            }
            if path.iter().any(|(other, _)| *other == current) {
                return None;
            }
        }
    }
}
