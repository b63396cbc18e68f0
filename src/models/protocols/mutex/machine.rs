//! A machine: its memory and its threads. Each firing of a thread's timer executes one atomic instruction, so the
//! order of firings is the thread schedule, and every race shows up in some order.

use sim::{Completion, Event, NodeId, OperationId, Span, Time};
use text::Text;

use super::input::{Operation, Response};
use super::instructions::note_lock;
use super::memory::{Handoff, Memory, ThreadId};
use super::message::{Errno, Message, Reply};
use super::program::{Instruction, LockName};
use super::thread::{Thread, ThreadState};
use super::{Config, Ctx, Input, Mutex, Output, Timer, config};

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Machine {
    pub me: NodeId,
    pub config: Config,
    /// The boot time on the machine's own clock. It distinguishes the locks of different incarnations.
    pub boot_time: Time,
    /// The highest operation number used before the last restart.
    pub operation_base: u64,
    pub memory: Memory,
    pub threads: Vec<Thread>,
    /// Whether the connection to the other machine is open, as seen from this end.
    pub is_connected: bool,
}

/// The machine that has the shared variable.
pub const FIRST_MACHINE: NodeId = NodeId(0);

impl Machine {
    pub fn boot(config: Config, ctx: &mut Ctx<'_>) -> Machine {
        let me = ctx.me();
        let mut machine = Machine {
            me,
            config,
            boot_time: ctx.monotonic(),
            operation_base: ctx.last_operation_number(),
            memory: Memory::new(me.0),
            threads: vec![Thread::default(); usize::from(config.threads)],
            is_connected: false,
        };
        for thread in 0..config.threads {
            let instructions = config.program(thread);
            if !instructions.is_empty() {
                machine.load_program(thread, &instructions, ctx);
            }
        }
        machine
    }

    pub fn step(&mut self, event: Event<Mutex>, ctx: &mut Ctx<'_>) {
        match event {
            Event::Timer(Timer::Step(thread)) => self.on_step(thread, ctx),
            Event::Timer(Timer::LockTimeout(thread)) => self.stop_waiting(thread, Errno::TimedOut, ctx),
            Event::Timer(Timer::RemoteOwnerTimeout(lock)) => self.on_remote_owner_timeout(lock, ctx),
            Event::Input(input) => self.on_input(&input, ctx),
            Event::Message { from, body: Message::Request { thread, instruction, register } } => {
                self.on_remote_request(ThreadId { machine: from.0, thread }, instruction, register, ctx);
            }
            Event::Message { from, body: Message::Cancel { thread, lock } } => {
                self.on_remote_cancel(ThreadId { machine: from.0, thread }, lock, ctx);
            }
            Event::Message { body: Message::Response { thread, reply }, .. } => {
                self.on_remote_response(thread, reply, ctx)
            }
            Event::Connected { .. } => self.on_connected(ctx),
            Event::Disconnected { peer, .. } => self.on_lost(peer, ctx),
            Event::Durable { .. } => {}
        }
    }

    pub fn thread_id(&self, thread: u8) -> ThreadId {
        ThreadId { machine: self.me.0, thread }
    }

    pub fn thread_mut(&mut self, thread: u8) -> &mut Thread {
        &mut self.threads[usize::from(thread)]
    }

    fn on_input(&mut self, input: &Input, ctx: &mut Ctx<'_>) {
        let idle = || self.threads.iter().position(|thread| !thread.is_busy()).map(|index| index as u8);
        match input {
            Input::Run { thread, instructions } => match thread.or_else(idle) {
                None => ctx.note("All threads of {0} are busy", [self.me.into()]),
                Some(thread) if thread >= self.config.threads => self.note_unknown_thread(thread, ctx),
                Some(thread) => self.load_program(thread, instructions, ctx),
            },
            Input::Interrupt { thread } | Input::Kill { thread } if *thread >= self.config.threads => {
                self.note_unknown_thread(*thread, ctx);
            }
            Input::Interrupt { thread } => self.stop_waiting(*thread, Errno::Interrupted, ctx),
            Input::Kill { thread } => self.on_kill(*thread, ctx),
        }
    }

    fn note_unknown_thread(&self, thread: u8, ctx: &mut Ctx<'_>) {
        ctx.note("{0} has no thread t{1}", [self.me.into(), (u64::from(thread) + 1).into()]);
    }

    fn load_program(&mut self, thread: u8, instructions: &[Instruction], ctx: &mut Ctx<'_>) {
        let was_busy = self.thread_mut(thread).is_busy();
        self.thread_mut(thread).load(instructions);
        if !was_busy {
            self.schedule(thread, Span::ZERO, ctx);
        }
    }

    /// Schedules the thread's next instruction after the instruction time plus `extra`.
    pub fn schedule(&mut self, thread: u8, extra: Span, ctx: &mut Ctx<'_>) {
        let base = self.config.instruction_time;
        let jitter = if self.config.random_timing { Span(ctx.random("instruction", base.0 + 1)) } else { Span::ZERO };
        ctx.set_timer(Timer::Step(thread), base + jitter + extra);
    }

    /// Moves on to the next instruction.
    pub fn advance(&mut self, thread: u8, extra: Span, ctx: &mut Ctx<'_>) {
        self.thread_mut(thread).program_counter += 1;
        self.resume(thread, extra, ctx);
    }

    /// Schedules the instruction at the program counter, or ends the program if there is none.
    pub fn resume(&mut self, thread: u8, extra: Span, ctx: &mut Ctx<'_>) {
        let me = self.me;
        let state = self.thread_mut(thread);
        if state.instruction().is_some() {
            state.state = ThreadState::Running;
            self.schedule(thread, extra, ctx);
            return;
        }
        state.state = ThreadState::Idle;
        state.register = 0;
        let holds = !state.held_locks.is_empty();
        ctx.mark_as(config::PROGRAM_ENDED, "{0} finished", [self.thread_id(thread).into()]);
        if holds {
            let number = u64::from(thread) + 1;
            ctx.note("Thread t{0} on {1} has finished without releasing its locks", [number.into(), me.into()]);
        }
    }

    /// Returns the id of the thread's current instruction. It depends on the program counter and not on the order in
    /// which threads ran, so equivalent states stay equal for the model checker.
    fn operation_id(&self, thread: u8) -> OperationId {
        let state = &self.threads[usize::from(thread)];
        let executed = u64::from(state.previous_instructions) + u64::from(state.program_counter);
        let number = self.operation_base + executed * u64::from(self.config.threads) + u64::from(thread) + 1;
        OperationId { client: self.me, number }
    }

    /// Records the invocation of the thread's current instruction in the history.
    pub fn invoke(&self, thread: u8, instruction: Instruction, ctx: &mut Ctx<'_>) {
        let body = Operation { thread, instruction, machine: self.me.0, boot_time: self.boot_time };
        ctx.invoke_as(self.operation_id(thread).number, body);
    }

    /// Records the completion of the thread's current instruction in the history.
    pub fn complete(&self, thread: u8, completion: Completion<Response>, ctx: &mut Ctx<'_>) {
        ctx.complete(self.operation_id(thread), completion);
    }

    /// Fails the current instruction. A failed lock call skips its critical section.
    pub fn fail(&mut self, thread: u8, errno: Errno, ctx: &mut Ctx<'_>) {
        let Some(instruction) = self.thread_mut(thread).instruction() else { return };
        self.complete(thread, Completion::Failed(errno.reason()), ctx);
        let caller = self.thread_id(thread);
        ctx.note(
            "`{1}` fails in {0}: {2}",
            [caller.into(), Text::verbatim(instruction.to_string()).into(), Text::from(errno.reason()).into()],
        );
        match instruction.acquires() {
            Some(lock) => self.thread_mut(thread).skip_critical_section(lock),
            None => self.thread_mut(thread).program_counter += 1,
        }
        self.resume(thread, Span::ZERO, ctx);
    }

    /// Ends a wait without the lock, after a timeout or an interrupt. A remote wait is cancelled by message.
    fn stop_waiting(&mut self, thread: u8, errno: Errno, ctx: &mut Ctx<'_>) {
        let (caller, rules) = (self.thread_id(thread), self.config.rules);
        let state = self.thread_mut(thread);
        let Some(lock) = state.awaited_lock() else {
            let number = u64::from(thread) + 1;
            ctx.note("Thread t{0} on {1} is not waiting for a lock", [number.into(), self.me.into()]);
            return;
        };
        let is_remote = state.state == ThreadState::AwaitingRemote;
        if is_remote && self.is_connected {
            ctx.send(FIRST_MACHINE, Message::Cancel { thread, lock });
            return;
        }
        ctx.cancel_timer(Timer::LockTimeout(thread));
        if is_remote {
            // The request has not been sent yet.
            ctx.mark_as(config::GAVE_UP, "{0} stopped waiting for lock {1}", [caller.into(), lock.into()]);
            return self.fail(thread, errno, ctx);
        }
        ctx.cancel_timer(Timer::Step(thread));
        ctx.mark_as(config::GAVE_UP, "{0} stopped waiting for lock {1}", [caller.into(), lock.into()]);
        let handoff = self.memory.cancel_wait(lock, caller, rules);
        self.fail(thread, errno, ctx);
        self.apply_handoff(lock, handoff, ctx);
    }

    fn on_kill(&mut self, thread: u8, ctx: &mut Ctx<'_>) {
        let (caller, rules) = (self.thread_id(thread), self.config.rules);
        if !self.config.process_per_thread {
            ctx.note("All threads of {0} share one process; crash the machine, or set `option processes each` to kill one thread", [self.me.into()]);
            return;
        }
        let state = self.thread_mut(thread);
        if state.state == ThreadState::Dead {
            ctx.note("{0} is already dead", [caller.into()]);
            return;
        }
        let has_pending_operation = state.has_pending_operation();
        state.state = ThreadState::Dead;
        state.register = 0;
        state.held_locks.clear();
        match self.memory.locks.iter().find(|(_, lock)| lock.owner == Some(caller)) {
            Some((lock, _)) if rules.is_robust => {
                note_lock("{0} dies holding lock {1}; the next owner will get EOWNERDEAD", caller, *lock, ctx);
            }
            Some((lock, _)) => {
                note_lock("{0} dies holding lock {1}, which no other thread can release", caller, *lock, ctx)
            }
            None => ctx.note("{0} dies while holding no lock", [caller.into()]),
        }
        ctx.cancel_timer(Timer::Step(thread));
        ctx.cancel_timer(Timer::LockTimeout(thread));
        ctx.mark_as(config::KILLED, "process of {0} killed", [caller.into()]);
        if has_pending_operation {
            self.complete(thread, Completion::Indeterminate("the process died"), ctx);
        }
        for (lock, handoff) in self.memory.on_thread_death(caller, rules) {
            self.apply_handoff(lock, handoff, ctx);
        }
    }

    /// Carries out the result of an unlock, a death or a cancelled wait: grants the lock, wakes a waiter or fails all.
    pub fn apply_handoff(&mut self, lock: LockName, handoff: Handoff, ctx: &mut Ctx<'_>) {
        match handoff {
            Handoff::NoWaiter => {}
            Handoff::To(handed) => {
                let subjects = [handed.to.into(), lock.into()];
                if handed.is_granted {
                    ctx.mark_as(config::HANDED_OVER, "lock {1} handed over to {0}", subjects);
                } else {
                    ctx.mark_as(config::WOKEN, "{0} woken to retry lock {1}", subjects);
                }
                ctx.output(Output::HandedOff { lock, handed });
                let owner_died = self.memory.lock_mut(lock).is_inconsistent;
                if handed.to.machine == self.me.0 {
                    self.wake(handed.to.thread, lock, handed.is_granted, owner_died, ctx);
                } else {
                    self.send_locked(handed.to, lock, owner_died, ctx);
                }
            }
            Handoff::Unrecoverable(waiters) => {
                for waiter in waiters {
                    if waiter.machine == self.me.0 {
                        if self.thread_mut(waiter.thread).awaited_lock() != Some(lock) {
                            // Only a seeded bug leaves a thread in the queue after it stopped waiting.
                            continue;
                        }
                        ctx.cancel_timer(Timer::LockTimeout(waiter.thread));
                        ctx.cancel_timer(Timer::Step(waiter.thread));
                        self.fail(waiter.thread, Errno::NotRecoverable, ctx);
                    } else {
                        let response =
                            Message::Response { thread: waiter.thread, reply: Reply::Refused(Errno::NotRecoverable) };
                        ctx.send(NodeId(waiter.machine), response);
                    }
                }
            }
        }
    }

    fn wake(&mut self, thread: u8, lock: LockName, is_granted: bool, owner_died: bool, ctx: &mut Ctx<'_>) {
        let (latency, caller) = (self.config.wake_latency, self.thread_id(thread));
        let state = self.thread_mut(thread);
        if state.awaited_lock() != Some(lock) {
            // Only a seeded bug gets here: the lock now belongs to a thread that does not know it.
            note_lock("Lock {1} goes to {0}, which has stopped waiting and will never know", caller, lock, ctx);
            return;
        }
        state.state = if is_granted { ThreadState::HandedOver { owner_died } } else { ThreadState::Woken };
        if is_granted {
            ctx.cancel_timer(Timer::LockTimeout(thread));
        }
        ctx.set_timer(Timer::Step(thread), latency);
    }
}
