//! Instruction execution. Each instruction is one atomic step on the machine's own memory.

use sim::{Completion, Span};

use super::input::Response;
use super::machine::{FIRST_MACHINE, Machine};
use super::memory::{Handoff, LockResult, ThreadId, describe_cycle};
use super::message::Errno;
use super::program::{Instruction, LockName};
use super::thread::ThreadState;
use super::{Ctx, Output, Timer, config};

impl Machine {
    /// Executes the thread's next instruction, or finishes the one that it was woken for.
    pub fn on_step(&mut self, thread: u8, ctx: &mut Ctx<'_>) {
        let state = self.thread_mut(thread);
        let (status, Some(instruction)) = (state.state, state.instruction()) else { return };
        if status == ThreadState::Running && self.is_recorded(instruction) {
            self.invoke(thread, instruction, ctx);
        }
        match (status, instruction) {
            (ThreadState::HandedOver { owner_died }, Instruction::Lock { lock, .. }) => {
                self.on_locked(thread, lock, owner_died, ctx)
            }
            (ThreadState::Running | ThreadState::SawLockFree | ThreadState::Woken, instruction)
                if self.is_remote(instruction) =>
            {
                self.send_remote_request(thread, instruction, ctx);
            }
            (ThreadState::Running | ThreadState::SawLockFree | ThreadState::Woken, instruction) => {
                self.execute(thread, instruction, ctx)
            }
            _ => {}
        }
    }

    fn execute(&mut self, thread: u8, instruction: Instruction, ctx: &mut Ctx<'_>) {
        match instruction {
            Instruction::Lock { .. } | Instruction::Try { .. } | Instruction::Unlock { .. }
                if self.config.bugs.no_lock =>
            {
                self.advance(thread, Span::ZERO, ctx);
            }
            Instruction::Lock { lock, timeout } => self.on_lock(thread, lock, timeout, ctx),
            Instruction::Try { lock } => match self.try_lock(thread, lock) {
                LockResult::Acquired { owner_died } => self.on_locked(thread, lock, owner_died, ctx),
                LockResult::Busy => self.fail(thread, Errno::Busy, ctx),
                LockResult::Failed(errno) => self.fail(thread, errno, ctx),
            },
            Instruction::Unlock { lock } => self.on_unlock(thread, lock, ctx),
            Instruction::Load => {
                let value = self.memory.x;
                self.thread_mut(thread).register = value;
                self.complete(thread, Completion::Ok(Response::Value(value)), ctx);
                self.advance(thread, Span::ZERO, ctx);
            }
            Instruction::Store => {
                let read = self.thread_mut(thread).register;
                let value = self.store(self.thread_id(thread), read, ctx);
                self.complete(thread, Completion::Ok(Response::Value(value)), ctx);
                self.advance(thread, Span::ZERO, ctx);
            }
            Instruction::Work(span) => self.advance(thread, span, ctx),
            Instruction::Consistent { lock } => {
                if self.make_consistent(lock, self.thread_id(thread), ctx) {
                    self.complete(thread, Completion::Ok(Response::Consistent), ctx);
                    self.advance(thread, Span::ZERO, ctx);
                } else {
                    self.fail(thread, Errno::AlreadyConsistent, ctx);
                }
            }
        }
    }

    /// Tries to acquire the lock. With `test_then_set`, a thread that saw it free takes it without checking again.
    fn try_lock(&mut self, thread: u8, lock: LockName) -> LockResult {
        let (caller, rules) = (self.thread_id(thread), self.config.rules);
        if self.thread_mut(thread).state == ThreadState::SawLockFree {
            return self.memory.force_lock(lock, caller);
        }
        self.memory.try_lock(lock, caller, rules)
    }

    fn on_lock(&mut self, thread: u8, lock: LockName, timeout: Option<Span>, ctx: &mut Ctx<'_>) {
        let state = self.thread_mut(thread).state;
        if self.config.bugs.test_then_set && state == ThreadState::Running && self.memory.owner(lock).is_none() {
            self.thread_mut(thread).state = ThreadState::SawLockFree;
            note_lock(
                "{0} sees that lock {1} is free and will set it in its next instruction",
                self.thread_id(thread),
                lock,
                ctx,
            );
            self.schedule(thread, Span::ZERO, ctx);
            return;
        }
        match self.try_lock(thread, lock) {
            LockResult::Acquired { owner_died } => self.on_locked(thread, lock, owner_died, ctx),
            LockResult::Failed(errno) => self.fail(thread, errno, ctx),
            LockResult::Busy => {
                self.memory.enqueue(lock, self.thread_id(thread));
                if !self.check_deadlock(self.thread_id(thread), lock, ctx) {
                    self.fail(thread, Errno::WouldDeadlock, ctx);
                    return;
                }
                self.thread_mut(thread).state = ThreadState::Blocked;
                ctx.mark_as(config::BLOCKED, "{0} blocked on lock {1}", [self.thread_id(thread).into(), lock.into()]);
                if let Some(span) = timeout.filter(|_| state == ThreadState::Running) {
                    ctx.set_timer(Timer::LockTimeout(thread), span);
                }
            }
        }
    }

    /// Reports a deadlock if the newly queued `caller` closes a cycle, and returns whether it may keep waiting. With
    /// deadlock detection it may not, and is removed from the queue.
    pub fn check_deadlock(&mut self, caller: ThreadId, lock: LockName, ctx: &mut Ctx<'_>) -> bool {
        let Some(cycle) = self.memory.wait_cycle(caller) else {
            if let Some(owner) = self.memory.owner(lock) {
                let args = [caller.into(), owner.into(), lock.into()];
                ctx.note("{0} blocks on lock {2}, held by {1}", args);
            }
            return true;
        };
        let waits = describe_cycle(&cycle);
        ctx.mark_as(config::DEADLOCK, "deadlock: {0}", [waits.clone().into()]);
        ctx.note("Deadlock detected: {0}", [waits.into()]);
        if self.config.detects_deadlock {
            let handoff = self.memory.cancel_wait(lock, caller, self.config.rules);
            ctx.expect(handoff == Handoff::NoWaiter, "a thread that just joined the wait queue was already woken");
        }
        !self.config.detects_deadlock
    }

    /// Completes the lock call of a thread that now owns the lock.
    pub fn on_locked(&mut self, thread: u8, lock: LockName, owner_died: bool, ctx: &mut Ctx<'_>) {
        let (boot_time, caller) = (self.boot_time, self.thread_id(thread));
        let was_handed_over = matches!(self.thread_mut(thread).state, ThreadState::HandedOver { .. });
        self.thread_mut(thread).record_acquire(lock, boot_time);
        ctx.cancel_timer(Timer::LockTimeout(thread));
        ctx.mark_as(config::ACQUIRED, "{0} acquired lock {1}", [caller.into(), lock.into()]);
        if owner_died {
            ctx.mark_as(config::OWNER_DIED, "{0} got EOWNERDEAD on lock {1}", [caller.into(), lock.into()]);
        }
        note_acquired(caller, lock, was_handed_over, owner_died, ctx);
        let response = if owner_died { Response::OwnerDied } else { Response::Locked };
        self.complete(thread, Completion::Ok(response), ctx);
        self.advance(thread, Span::ZERO, ctx);
    }

    fn on_unlock(&mut self, thread: u8, lock: LockName, ctx: &mut Ctx<'_>) {
        let caller = self.thread_id(thread);
        match self.release(caller, lock, ctx) {
            Ok(handoff) => {
                self.thread_mut(thread).record_release(lock);
                self.complete(thread, Completion::Ok(Response::Released), ctx);
                self.advance(thread, Span::ZERO, ctx);
                self.apply_handoff(lock, handoff, ctx);
            }
            Err(errno) => self.fail(thread, errno, ctx),
        }
    }

    pub fn release(&mut self, caller: ThreadId, lock: LockName, ctx: &mut Ctx<'_>) -> Result<Handoff, Errno> {
        let owner = self.memory.owner(lock);
        let handoff = self.memory.release(lock, caller, self.config.rules)?;
        ctx.output(Output::Released { lock, by: caller, owner });
        if self.memory.owner(lock) != Some(caller) {
            ctx.mark_as(config::RELEASED, "{0} released lock {1}", [caller.into(), lock.into()]);
            note_released(caller, lock, &handoff, ctx);
        }
        Ok(handoff)
    }

    /// Stores and returns `read + 1`. Values that other threads stored after the load are lost.
    pub fn store(&mut self, by: ThreadId, read: u64, ctx: &mut Ctx<'_>) -> u64 {
        let found = std::mem::replace(&mut self.memory.x, read + 1);
        ctx.output(Output::Stored { by, read, found });
        if found != read {
            ctx.mark_as(
                config::UPDATE_LOST,
                "update lost: {0} overwrote x = {1} with {2}",
                [by.into(), found.into(), (read + 1).into()],
            );
            ctx.note(
                "Lost update: {0} stores {1} over {2}, which another thread wrote after {0} read x",
                [by.into(), (read + 1).into(), found.into()],
            );
        }
        read + 1
    }

    /// Implements `pthread_mutex_consistent`. Returns false unless `caller` owns the lock and it is inconsistent.
    pub fn make_consistent(&mut self, lock: LockName, caller: ThreadId, ctx: &mut Ctx<'_>) -> bool {
        let state = self.memory.lock_mut(lock);
        let was_orphaned = state.owner == Some(caller) && std::mem::take(&mut state.is_inconsistent);
        if was_orphaned {
            note_lock("{0} marks lock {1} as consistent", caller, lock, ctx);
        }
        was_orphaned
    }

    /// Whether the instruction is recorded as an operation in the history. Local no-ops are not.
    fn is_recorded(&self, instruction: Instruction) -> bool {
        let is_no_op = match instruction {
            Instruction::Work(_) => true,
            Instruction::Lock { .. } | Instruction::Try { .. } | Instruction::Unlock { .. } => self.config.bugs.no_lock,
            Instruction::Load | Instruction::Store | Instruction::Consistent { .. } => false,
        };
        !is_no_op || self.is_remote(instruction)
    }

    /// Whether the instruction accesses another machine's memory.
    fn is_remote(&self, instruction: Instruction) -> bool {
        let is_shared = match instruction {
            Instruction::Load | Instruction::Store => true,
            Instruction::Work(_) => false,
            _ => self.config.shares_locks,
        };
        self.me != FIRST_MACHINE && is_shared
    }
}

/// Adds a note whose arguments are a thread and a lock.
pub fn note_lock(template: &'static str, caller: ThreadId, lock: LockName, ctx: &mut Ctx<'_>) {
    ctx.note(template, [caller.into(), lock.into()]);
}

pub fn note_acquired(caller: ThreadId, lock: LockName, was_handed_over: bool, owner_died: bool, ctx: &mut Ctx<'_>) {
    let template = match (owner_died, was_handed_over) {
        (true, _) => "{0} acquires lock {1} with EOWNERDEAD: the previous owner died",
        (_, true) => "{0} wakes up holding lock {1}",
        _ => "{0} acquires lock {1}",
    };
    note_lock(template, caller, lock, ctx);
}

fn note_released(caller: ThreadId, lock: LockName, handoff: &Handoff, ctx: &mut Ctx<'_>) {
    match handoff {
        Handoff::NoWaiter => note_lock("{0} releases lock {1}", caller, lock, ctx),
        Handoff::Unrecoverable(_) => {
            note_lock(
                "{0} releases lock {1} without marking it consistent, so it becomes permanently unusable",
                caller,
                lock,
                ctx,
            );
        }
        Handoff::To(next) => {
            let template = if next.is_granted {
                "{0} releases lock {1} and hands it over to {2}"
            } else {
                "{0} releases lock {1} and wakes {2} to retry"
            };
            ctx.note(template, [caller.into(), lock.into(), next.to.into()]);
        }
    }
}
