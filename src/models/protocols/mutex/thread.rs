//! A thread: its program, its state, and the locks that it believes it holds.

use litemap::LiteMap;
use sim::Time;

use super::program::{Instruction, LockName};

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash)]
pub enum ThreadState {
    /// The program has ended, or there is none.
    #[default]
    Idle,
    Running,
    /// Seeded bug: it has seen the lock free, and will take it in a separate step.
    SawLockFree,
    /// In a lock's wait queue.
    Blocked,
    /// Woken to retry, because the lock became free.
    Woken,
    /// It has been handed the lock and has not run since.
    HandedOver {
        owner_died: bool,
    },
    /// Waiting for the other machine's response.
    AwaitingRemote,
    /// Its process was killed.
    Dead,
}

/// The recursion count of a held lock, and the boot time of the lock's machine.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub struct HeldLock {
    pub depth: u32,
    pub boot_time: Time,
}

#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub struct Thread {
    pub program: Vec<Instruction>,
    /// The index of the next instruction.
    pub program_counter: u32,
    /// The total length of its earlier programs, which keeps operation numbers unique.
    pub previous_instructions: u32,
    pub state: ThreadState,
    pub register: u64,
    pub held_locks: LiteMap<LockName, HeldLock>,
}

impl Thread {
    pub fn instruction(&self) -> Option<Instruction> {
        self.program.get(self.program_counter as usize).copied()
    }

    /// Whether the current instruction has been invoked and has not completed.
    pub fn has_pending_operation(&self) -> bool {
        matches!(
            self.state,
            ThreadState::SawLockFree
                | ThreadState::Blocked
                | ThreadState::Woken
                | ThreadState::HandedOver { .. }
                | ThreadState::AwaitingRemote
        )
    }

    /// Returns the lock that the thread is waiting for, whether blocked, woken or remote.
    pub fn awaited_lock(&self) -> Option<LockName> {
        match self.state {
            ThreadState::Blocked | ThreadState::Woken | ThreadState::AwaitingRemote => {
                self.instruction().and_then(Instruction::acquires)
            }
            _ => None,
        }
    }

    pub fn is_busy(&self) -> bool {
        !matches!(self.state, ThreadState::Idle | ThreadState::Dead)
    }

    /// Starts a program, or appends to the running one.
    pub fn load(&mut self, instructions: &[Instruction]) {
        if !self.is_busy() {
            self.previous_instructions += self.program.len() as u32;
            self.program.clear();
            self.program_counter = 0;
            self.state = ThreadState::Running;
        }
        self.program.extend_from_slice(instructions);
    }

    /// Moves the program counter past the next unlock of `lock`, or to the end of the program.
    pub fn skip_critical_section(&mut self, lock: LockName) {
        let from = self.program_counter as usize + 1;
        let guarded = self.program[from.min(self.program.len())..].iter();
        let end = guarded.take_while(|instruction| **instruction != Instruction::Unlock { lock }).count();
        self.program_counter = (from + end + 1).min(self.program.len()) as u32;
    }

    pub fn record_acquire(&mut self, lock: LockName, boot_time: Time) {
        self.held_locks.entry(lock).or_insert(HeldLock { depth: 0, boot_time }).depth += 1;
    }

    pub fn record_release(&mut self, lock: LockName) {
        if let Some(held) = self.held_locks.get_mut(&lock) {
            held.depth -= 1;
            if held.depth == 0 {
                self.held_locks.remove(&lock);
            }
        }
    }
}
