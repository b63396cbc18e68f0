//! A machine: its memory and its threads. A thread's timer fires one atomic instruction, and which timer fires next is the
//! scheduler's choice: whatever is wrong between two instructions shows itself in some order of them.

use sim::{Completion, Event, NodeId, OperationId, Span, Time};
use text::Text;

use super::input::{Answer, Operation};
use super::instructions::tell;
use super::line::{Line, Name};
use super::memory::{Memory, Owner, Passed};
use super::message::{Errno, Message, Reply};
use super::thread::{State, Thread};
use super::{Config, Ctx, Input, Mutex, Output, Timer, config};

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Machine {
    pub me: NodeId,
    pub config: Config,
    /// Since when it has been up, by its own clock: memory is of one life.
    pub boot_time: Time,
    /// The highest number of an operation in its former lives.
    pub base: u64,
    pub memory: Memory,
    pub threads: Vec<Thread>,
    /// Connected to the other machine, as far as this end knows.
    pub is_connected: bool,
}

/// The machine that the shared variable lies on.
pub const FIRST: NodeId = NodeId(0);

impl Machine {
    pub fn boot(config: Config, ctx: &mut Ctx<'_>) -> Machine {
        let me = ctx.me();
        let mut machine = Machine {
            me,
            config,
            boot_time: ctx.monotonic(),
            base: ctx.last_operation_number(),
            memory: Memory::of(me.0),
            threads: vec![Thread::default(); usize::from(config.threads)],
            is_connected: false,
        };
        for thread in 0..config.threads {
            let lines = config.program(thread);
            if !lines.is_empty() {
                machine.load(thread, &lines, ctx);
            }
        }
        machine
    }

    pub fn step(&mut self, event: Event<Mutex>, ctx: &mut Ctx<'_>) {
        match event {
            Event::Timer(Timer::Step(thread)) => self.on_step(thread, ctx),
            Event::Timer(Timer::Patience(thread)) => self.give_up(thread, Errno::TimedOut, ctx),
            Event::Timer(Timer::Silence(lock)) => self.on_silence(lock, ctx),
            Event::Input(input) => self.on_input(&input, ctx),
            Event::Message { from, body: Message::Request { thread, line, register } } => {
                self.on_ask(Owner { machine: from.0, thread }, line, register, ctx);
            }
            Event::Message { from, body: Message::Cancel { thread, lock } } => {
                self.on_leave(Owner { machine: from.0, thread }, lock, ctx);
            }
            Event::Message { body: Message::Response { thread, reply }, .. } => self.on_answer(thread, reply, ctx),
            Event::Connected { .. } => self.on_connected(ctx),
            Event::Disconnected { peer, .. } => self.on_lost(peer, ctx),
            Event::Durable { .. } => {}
        }
    }

    pub fn owner(&self, thread: u8) -> Owner {
        Owner { machine: self.me.0, thread }
    }

    pub fn thread(&mut self, thread: u8) -> &mut Thread {
        &mut self.threads[usize::from(thread)]
    }

    fn on_input(&mut self, input: &Input, ctx: &mut Ctx<'_>) {
        let idle = || self.threads.iter().position(|thread| !thread.is_busy()).map(|place| place as u8);
        match input {
            Input::Run { thread, lines } => match thread.or_else(idle) {
                None => ctx.note("All threads of {0} are busy", [self.me.into()]),
                Some(thread) if thread >= self.config.threads => self.say_missing(thread, ctx),
                Some(thread) => self.load(thread, lines, ctx),
            },
            Input::Interrupt { thread } | Input::Kill { thread } if *thread >= self.config.threads => {
                self.say_missing(*thread, ctx);
            }
            Input::Interrupt { thread } => self.give_up(*thread, Errno::Interrupted, ctx),
            Input::Kill { thread } => self.on_kill(*thread, ctx),
        }
    }

    fn say_missing(&self, thread: u8, ctx: &mut Ctx<'_>) {
        ctx.note("{0} has no thread t{1}", [self.me.into(), (u64::from(thread) + 1).into()]);
    }

    fn load(&mut self, thread: u8, lines: &[Line], ctx: &mut Ctx<'_>) {
        let was_busy = self.thread(thread).is_busy();
        self.thread(thread).load(lines);
        if !was_busy {
            self.schedule(thread, Span::ZERO, ctx);
        }
    }

    /// The next instruction of a thread comes after an instruction's time.
    pub fn schedule(&mut self, thread: u8, extra: Span, ctx: &mut Ctx<'_>) {
        let instruction = self.config.instruction;
        let drawn = if self.config.draws { Span(ctx.random("instruction", instruction.0 + 1)) } else { Span::ZERO };
        ctx.set_timer(Timer::Step(thread), instruction + drawn + extra);
    }

    /// Goes on behind the present line.
    pub fn go_on(&mut self, thread: u8, extra: Span, ctx: &mut Ctx<'_>) {
        self.thread(thread).next += 1;
        self.resume(thread, extra, ctx);
    }

    pub fn resume(&mut self, thread: u8, extra: Span, ctx: &mut Ctx<'_>) {
        let me = self.me;
        let at = self.thread(thread);
        if at.line().is_some() {
            at.state = State::Runs;
            self.schedule(thread, extra, ctx);
            return;
        }
        at.state = State::Idle;
        at.register = 0;
        let holds = !at.holds.is_empty();
        ctx.mark_as(config::ENDED, "{0} finished", [self.owner(thread).into()]);
        if holds {
            let number = u64::from(thread) + 1;
            ctx.note("Thread t{0} on {1} has finished without releasing its locks", [number.into(), me.into()]);
        }
    }

    /// The present line of a thread. Its number tells where the thread stands and not which of them came first: that makes
    /// no different states.
    fn operation(&self, thread: u8) -> OperationId {
        let at = &self.threads[usize::from(thread)];
        let lines = u64::from(at.begun) + u64::from(at.next);
        let number = self.base + lines * u64::from(self.config.threads) + u64::from(thread) + 1;
        OperationId { client: self.me, number }
    }

    /// The thread begins its present line: it stands in the history from here on.
    pub fn invoke(&self, thread: u8, line: Line, ctx: &mut Ctx<'_>) {
        let body = Operation { thread, line, machine: self.me.0, boot_time: self.boot_time };
        ctx.invoke_as(self.operation(thread).number, body);
    }

    /// The present line came to something.
    pub fn answer(&self, thread: u8, completion: Completion<Answer>, ctx: &mut Ctx<'_>) {
        ctx.complete(self.operation(thread), completion);
    }

    /// The line was refused; where it asked for a lock, what that guards is left out.
    pub fn refuse(&mut self, thread: u8, why: Errno, ctx: &mut Ctx<'_>) {
        let Some(line) = self.thread(thread).line() else { return };
        self.answer(thread, Completion::Failed(why.reason()), ctx);
        let who = self.owner(thread);
        ctx.note(
            "`{1}` fails in {0}: {2}",
            [who.into(), Text::verbatim(line.to_string()).into(), Text::from(why.reason()).into()],
        );
        match line.asks() {
            Some(lock) => self.thread(thread).skip(lock),
            None => self.thread(thread).next += 1,
        }
        self.resume(thread, Span::ZERO, ctx);
    }

    /// A waiter waits no longer, and does not get the lock.
    fn give_up(&mut self, thread: u8, why: Errno, ctx: &mut Ctx<'_>) {
        let (who, rules) = (self.owner(thread), self.config.rules);
        let at = self.thread(thread);
        let Some(lock) = at.awaits() else {
            let number = u64::from(thread) + 1;
            ctx.note("Thread t{0} on {1} is not waiting for a lock", [number.into(), self.me.into()]);
            return;
        };
        let is_elsewhere = at.state == State::Asks;
        if is_elsewhere && self.is_connected {
            ctx.send(FIRST, Message::Cancel { thread, lock });
            return;
        }
        ctx.cancel_timer(Timer::Patience(thread));
        if is_elsewhere {
            // The other machine has not been asked yet.
            ctx.mark_as(config::GAVE_UP, "{0} stopped waiting for lock {1}", [who.into(), lock.into()]);
            return self.refuse(thread, why, ctx);
        }
        ctx.cancel_timer(Timer::Step(thread));
        ctx.mark_as(config::GAVE_UP, "{0} stopped waiting for lock {1}", [who.into(), lock.into()]);
        let passed = self.memory.leave(lock, who, rules);
        self.refuse(thread, why, ctx);
        self.follow(lock, passed, ctx);
    }

    fn on_kill(&mut self, thread: u8, ctx: &mut Ctx<'_>) {
        let (who, rules) = (self.owner(thread), self.config.rules);
        if !self.config.has_processes {
            ctx.note("All threads of {0} share one process; crash the machine, or set `option processes each` to kill one thread", [self.me.into()]);
            return;
        }
        let at = self.thread(thread);
        if at.state == State::Dead {
            ctx.note("{0} is already dead", [who.into()]);
            return;
        }
        let has_asked = at.has_asked();
        at.state = State::Dead;
        at.register = 0;
        at.holds.clear();
        match self.memory.locks.iter().find(|(_, lock)| lock.owner == Some(who)) {
            Some((lock, _)) if rules.is_robust => {
                tell("{0} dies holding lock {1}; the next owner will get EOWNERDEAD", who, *lock, ctx);
            }
            Some((lock, _)) => tell("{0} dies holding lock {1}, which no other thread can release", who, *lock, ctx),
            None => ctx.note("{0} dies while holding no lock", [who.into()]),
        }
        ctx.cancel_timer(Timer::Step(thread));
        ctx.cancel_timer(Timer::Patience(thread));
        ctx.mark_as(config::KILLED, "process of {0} killed", [who.into()]);
        if has_asked {
            self.answer(thread, Completion::Indeterminate("the process died"), ctx);
        }
        for (lock, passed) in self.memory.bury(who, rules) {
            self.follow(lock, passed, ctx);
        }
    }

    /// What a release, a death or a waiter's leaving leads to: the next one is given the lock, or woken.
    pub fn follow(&mut self, lock: Name, passed: Passed, ctx: &mut Ctx<'_>) {
        match passed {
            Passed::Nobody => {}
            Passed::To(handed) => {
                let subjects = [handed.to.into(), lock.into()];
                if handed.is_granted {
                    ctx.mark_as(config::HANDED, "lock {1} handed over to {0}", subjects);
                } else {
                    ctx.mark_as(config::WOKEN, "{0} woken to retry lock {1}", subjects);
                }
                ctx.output(Output::HandedOff { lock, handed });
                let owner_died = self.memory.lock(lock).is_orphaned;
                if handed.to.machine == self.me.0 {
                    self.wake(handed.to.thread, lock, handed.is_granted, owner_died, ctx);
                } else {
                    self.send_locked(handed.to, lock, owner_died, ctx);
                }
            }
            Passed::Lost(waiters) => {
                for waiter in waiters {
                    if waiter.machine == self.me.0 {
                        if self.thread(waiter.thread).awaits() != Some(lock) {
                            // Only a flaw leaves one in line who waits no longer.
                            continue;
                        }
                        ctx.cancel_timer(Timer::Patience(waiter.thread));
                        ctx.cancel_timer(Timer::Step(waiter.thread));
                        self.refuse(waiter.thread, Errno::NotRecoverable, ctx);
                    } else {
                        let answer =
                            Message::Response { thread: waiter.thread, reply: Reply::Refused(Errno::NotRecoverable) };
                        ctx.send(NodeId(waiter.machine), answer);
                    }
                }
            }
        }
    }

    fn wake(&mut self, thread: u8, lock: Name, is_granted: bool, owner_died: bool, ctx: &mut Ctx<'_>) {
        let (wake, who) = (self.config.wake, self.owner(thread));
        let at = self.thread(thread);
        if at.awaits() != Some(lock) {
            // Only a flaw leaves one in line who waits no longer: the lock is with a thread that does not know it.
            tell("Lock {1} goes to {0}, which has stopped waiting and will never know", who, lock, ctx);
            return;
        }
        at.state = if is_granted { State::Given { owner_died } } else { State::Woken };
        if is_granted {
            ctx.cancel_timer(Timer::Patience(thread));
        }
        ctx.set_timer(Timer::Step(thread), wake);
    }
}
