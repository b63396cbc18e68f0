//! Remote access to the first machine's locks and variable. It works only while both machines are up and connected. A
//! silent owner may be crashed or slow: waiting may block forever, and revoking the lock may break mutual exclusion.

use sim::{Completion, NodeId, Span};

use super::input::Response;
use super::instructions::note_acquired;
use super::machine::{FIRST_MACHINE, Machine};
use super::memory::{Handoff, LockResult, ThreadId};
use super::message::{Errno, Message, Reply};
use super::program::{Instruction, LockName};
use super::thread::ThreadState;
use super::{Ctx, Timer, config};

impl Machine {
    /// Asks the first machine to execute an instruction, connecting first if necessary.
    pub fn send_remote_request(&mut self, thread: u8, instruction: Instruction, ctx: &mut Ctx<'_>) {
        let state = self.thread_mut(thread);
        state.state = ThreadState::AwaitingRemote;
        let register = state.register;
        if let Instruction::Lock { timeout: Some(span), .. } = instruction {
            ctx.set_timer(Timer::LockTimeout(thread), span);
        }
        if self.is_connected {
            ctx.send(FIRST_MACHINE, Message::Request { thread, instruction, register });
        } else {
            ctx.connect(FIRST_MACHINE, 0);
        }
    }

    pub fn on_connected(&mut self, ctx: &mut Ctx<'_>) {
        self.is_connected = true;
        for (index, state) in self.threads.iter().enumerate() {
            if let (ThreadState::AwaitingRemote, Some(instruction)) = (state.state, state.instruction()) {
                ctx.send(
                    FIRST_MACHINE,
                    Message::Request { thread: index as u8, instruction, register: state.register },
                );
            }
        }
    }

    /// First machine: executes an instruction for a remote thread.
    pub fn on_remote_request(&mut self, caller: ThreadId, instruction: Instruction, register: u64, ctx: &mut Ctx<'_>) {
        self.reset_remote_owner_timers(caller.machine, ctx);
        let reply = match instruction {
            Instruction::Lock { .. } | Instruction::Try { .. } if self.config.bugs.no_lock => {
                Reply::Locked { owner_died: false, boot_time: self.boot_time }
            }
            Instruction::Lock { lock, .. } => match self.memory.try_lock(lock, caller, self.config.rules) {
                LockResult::Acquired { owner_died } => return self.send_locked(caller, lock, owner_died, ctx),
                LockResult::Failed(errno) => Reply::Refused(errno),
                LockResult::Busy => {
                    self.memory.enqueue(lock, caller);
                    if self.check_deadlock(caller, lock, ctx) {
                        ctx.mark_as(config::BLOCKED, "{0} blocked on lock {1}", [caller.into(), lock.into()]);
                        return;
                    }
                    Reply::Refused(Errno::WouldDeadlock)
                }
            },
            Instruction::Try { lock } => match self.memory.try_lock(lock, caller, self.config.rules) {
                LockResult::Acquired { owner_died } => return self.send_locked(caller, lock, owner_died, ctx),
                LockResult::Busy => Reply::Refused(Errno::Busy),
                LockResult::Failed(errno) => Reply::Refused(errno),
            },
            Instruction::Unlock { lock } => match self.release(caller, lock, ctx) {
                Ok(handoff) => {
                    ctx.cancel_timer(Timer::RemoteOwnerTimeout(lock));
                    self.apply_handoff(lock, handoff, ctx);
                    Reply::Released
                }
                Err(errno) => Reply::Refused(errno),
            },
            Instruction::Load | Instruction::Work(_) => Reply::Value(self.memory.x),
            Instruction::Store => Reply::Value(self.store(caller, register, ctx)),
            Instruction::Consistent { lock } if self.make_consistent(lock, caller, ctx) => Reply::Released,
            Instruction::Consistent { .. } => Reply::Refused(Errno::AlreadyConsistent),
        };
        ctx.send(NodeId(caller.machine), Message::Response { thread: caller.thread, reply });
    }

    pub fn send_locked(&mut self, caller: ThreadId, lock: LockName, owner_died: bool, ctx: &mut Ctx<'_>) {
        let reply = Reply::Locked { owner_died, boot_time: self.boot_time };
        ctx.send(NodeId(caller.machine), Message::Response { thread: caller.thread, reply });
        if self.config.bugs.silence_is_death {
            ctx.set_timer(Timer::RemoteOwnerTimeout(lock), self.config.remote_owner_timeout);
        }
    }

    pub fn on_remote_cancel(&mut self, caller: ThreadId, lock: LockName, ctx: &mut Ctx<'_>) {
        self.reset_remote_owner_timers(caller.machine, ctx);
        if !self.memory.lock_mut(lock).waiters.contains(&caller) {
            ctx.note("{0} cannot cancel the wait: its reply is already in flight", [self.me.into()]);
            return;
        }
        ctx.mark_as(config::GAVE_UP, "{0} stopped waiting for lock {1}", [caller.into(), lock.into()]);
        let handoff = self.memory.cancel_wait(lock, caller, self.config.rules);
        let reply = Reply::Refused(Errno::StoppedWaiting);
        ctx.send(NodeId(caller.machine), Message::Response { thread: caller.thread, reply });
        self.apply_handoff(lock, handoff, ctx);
    }

    /// Restarts the timeouts of the locks held on `machine`, which has just sent a message.
    fn reset_remote_owner_timers(&mut self, machine: u16, ctx: &mut Ctx<'_>) {
        if !self.config.bugs.silence_is_death {
            return;
        }
        let held =
            self.memory.locks.iter().filter(|(_, lock)| lock.owner.is_some_and(|owner| owner.machine == machine));
        for (name, _) in held {
            ctx.set_timer(Timer::RemoteOwnerTimeout(*name), self.config.remote_owner_timeout);
        }
    }

    /// Seeded bug: presumes a silent remote owner dead and revokes its lock.
    pub fn on_remote_owner_timeout(&mut self, lock: LockName, ctx: &mut Ctx<'_>) {
        let Some(owner) = self.memory.owner(lock).filter(|owner| owner.machine != self.me.0) else { return };
        ctx.mark_as(config::PRESUMED_DEAD, "{0} presumed dead; lock {1} revoked", [owner.into(), lock.into()]);
        ctx.note(
            "{0} times out waiting to hear from {1} and revokes its lock",
            [self.me.into(), NodeId(owner.machine).into()],
        );
        let rules = super::memory::LockRules { is_robust: true, ..self.config.rules };
        for (lock, handoff) in self.memory.on_thread_death(owner, rules) {
            self.apply_handoff(lock, handoff, ctx);
        }
    }

    pub fn on_remote_response(&mut self, thread: u8, reply: Reply, ctx: &mut Ctx<'_>) {
        let state = self.thread_mut(thread);
        let (ThreadState::AwaitingRemote, Some(instruction)) = (state.state, state.instruction()) else {
            ctx.note("{0} ignores a reply that no thread is waiting for", [self.me.into()]);
            return;
        };
        ctx.cancel_timer(Timer::LockTimeout(thread));
        let response = match (reply, instruction) {
            (Reply::Locked { owner_died, boot_time }, Instruction::Lock { lock, .. } | Instruction::Try { lock }) => {
                if !self.config.bugs.no_lock {
                    self.thread_mut(thread).record_acquire(lock, boot_time);
                    ctx.mark_as(
                        config::ACQUIRED,
                        "{0} acquired lock {1}",
                        [self.thread_id(thread).into(), lock.into()],
                    );
                    note_acquired(self.thread_id(thread), lock, false, owner_died, ctx);
                }
                if owner_died { Response::OwnerDied } else { Response::Locked }
            }
            (Reply::Released, Instruction::Unlock { lock }) => {
                state.record_release(lock);
                Response::Released
            }
            (Reply::Value(value), _) => {
                state.register = value;
                Response::Value(value)
            }
            (Reply::Refused(errno), _) => {
                if let Instruction::Unlock { lock } = instruction {
                    state.record_release(lock);
                }
                return self.fail(thread, errno, ctx);
            }
            (Reply::Released, Instruction::Consistent { .. }) => Response::Consistent,
            _ => return ctx.expect(false, "a reply did not match the instruction"),
        };
        self.complete(thread, Completion::Ok(response), ctx);
        self.advance(thread, Span::ZERO, ctx);
    }

    pub fn on_lost(&mut self, peer: NodeId, ctx: &mut Ctx<'_>) {
        let was_connected = std::mem::take(&mut self.is_connected);
        if self.me == FIRST_MACHINE {
            self.on_remote_machine_lost(peer, ctx);
            return;
        }
        for thread in 0..self.config.threads {
            let shares = self.config.shares_locks;
            let state = self.thread_mut(thread);
            if shares {
                // The lock was in the other process's memory, which is presumed lost with the connection.
                state.held_locks.clear();
            }
            if state.state != ThreadState::AwaitingRemote {
                continue;
            }
            ctx.cancel_timer(Timer::LockTimeout(thread));
            let completion = if was_connected {
                Completion::Indeterminate("connection to the other machine lost")
            } else {
                Completion::Failed("the other machine is unreachable")
            };
            self.complete(thread, completion, ctx);
            let state = self.thread_mut(thread);
            state.program_counter = state.program.len() as u32;
            self.resume(thread, Span::ZERO, ctx);
        }
    }

    /// Removes the peer's waiters from all queues. Its locks stay held, because it may be partitioned and not crashed.
    fn on_remote_machine_lost(&mut self, peer: NodeId, ctx: &mut Ctx<'_>) {
        let rules = self.config.rules;
        ctx.mark_as(config::CONNECTION_LOST, "connection to {0} lost", [peer.into()]);
        ctx.note(
            "{0} lost its connection to {1} and does not release any lock held there, because {1} may still be running",
            [self.me.into(), peer.into()],
        );
        let remote_waiters = |(name, lock): (&LockName, &super::memory::Lock)| {
            let remote = lock.waiters.iter().filter(|caller| caller.machine == peer.0);
            remote.map(|caller| (*name, *caller)).collect::<Vec<_>>()
        };
        let waiters: Vec<(LockName, ThreadId)> = self.memory.locks.iter().flat_map(remote_waiters).collect();
        for (name, caller) in waiters {
            let handoff: Handoff = self.memory.cancel_wait(name, caller, rules);
            self.apply_handoff(name, handoff, ctx);
        }
    }
}
