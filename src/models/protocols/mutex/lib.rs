//! A POSIX-style mutex on one machine: threads, locks and the shared variable that they protect.
//! `docs/systems/mutex.md` and the README list the simplifications and common misconceptions.
//!
//! [`Mutex`] implements the protocol. Each [`Node`] is a machine, an [`Input`] gives one of its threads a program, and
//! every executed instruction is an [`Operation`] in the history. [`Config`] holds the options.
//!
//! # Threads
//! A thread is a timer, and each firing executes one atomic instruction: a load, a store or a lock attempt. The order
//! of firings is the schedule, so every interleaving is a possible run, and under `hold` a user can step threads
//! manually. `x = x + 1` is two instructions, `r = x` and `x = r + 1`, so it needs the lock.
//!
//! # The lock
//! A lock is free, or has an owner and a queue of blocked waiters. Unlocking either hands it to the first waiter
//! (`fair`), or frees it and wakes the first waiter, which then races with running threads (`barging`). A waiter may
//! time out or be interrupted. The owner of a *reentrant* lock may lock it again. Taking two locks in opposite orders
//! can deadlock; the cycle is reported when it closes, and with `detection` that lock call fails.
//!
//! Processes share the lock through shared memory. If the owner's process dies, the next thread acquires a *robust*
//! mutex with EOWNERDEAD, because the protected state may be inconsistent. Unlocking it without `consistent a` makes it
//! permanently unusable (ENOTRECOVERABLE).
//!
//! Sources: POSIX `pthread_mutex_lock`, `pthread_mutexattr_setrobust` and `pthread_mutex_consistent`.
//!
//! # Invariants
//! - M1: a lock has at most one holder.
//! - M2: only the owner unlocks.
//! - M3: waiters are served in FIFO order.
//! - M4: no wakeup is lost.
//! - M5: a waiter that gave up is never granted the lock.
//! - As a result, no update is lost.
//!
//! [`properties`] checks these on the machine's state. Threads observe only their calls and results. That history is
//! linearizable, with one mutex per lock name and machine incarnation, where EOWNERDEAD takes over from a dead owner.
//!
//! # The cost of fairness
//! After a handoff, the lock is idle until its new owner wakes up. A barging lock goes to any running thread, so one
//! that unlocks and locks again keeps it, and the first waiter finds it taken each time it wakes. The tests measure
//! both: fairness costs one wakeup per handoff, and barging starves waiters.
//!
//! # State and interleaving counts
//! With `program=counter`, each of n threads runs four instructions: lock, load, store, unlock. Assume a fair lock.
//!
//! *States.* A finished thread has no state, so only the set of d finished threads matters: C(n, d) choices. A free
//! lock has no waiters, which gives 2^n states. Otherwise one of the other n−d threads owns it, and is before its load,
//! its store or its unlock, or is waking up after a handoff (only if d > 0). Of the remaining n−d−1 threads, w are
//! queued in some order. So S(2) = 24 and S(3) = 113, by
//!
//! ```text
//! S(n) = 2^n + Σ_{d<n} C(n,d) · (n−d) · (3 + [d>0]) · Σ_{w≤n−d−1} (n−d−1)!/(n−d−1−w)!
//! ```
//!
//! *Interleavings.* Fix the order of owners (n! choices). Their instructions form a chain of 4n steps, since waking up
//! after a handoff replaces the step that takes a free lock. The j-th owner calls lock in gap g(j) of that chain: at
//! the latest after its predecessor's unlock (g = 4(j−1), and it takes the lock), otherwise while the lock is held (and
//! it blocks), and not before g(j−1), since the queue is FIFO. Counting these sequences gives 8 interleavings for two
//! threads and 150 for three. Without the lock, n threads of two instructions have (2n)!/2^n interleavings (6 and 90),
//! of which only n! lose no update.
//!
//! Tests check both counts against the full state graph, and `netsplit explore mutex` reports the states.
//!
//! # Limits of a mutex
//! A mutex lives in one machine's memory. A restart loses both the lock and the variable, and a second machine's mutex
//! of the same name is a different mutex. Requesting the first machine's lock over the network works until an owner
//! goes silent: crashed, slow and partitioned are indistinguishable. Waiting may block forever, and revoking the lock
//! may admit two holders. The `lock_queue` crate addresses this with leases and fencing tokens.

#![deny(clippy::disallowed_macros, clippy::disallowed_methods, clippy::disallowed_types, clippy::float_arithmetic)]

mod background;
mod config;
mod describe;
mod ghost;
mod input;
mod instructions;
mod machine;
mod memory;
mod message;
mod program;
pub mod properties;
mod remote;
#[cfg(test)]
mod tests;
mod thread;

use sim::background::BackgroundWorkload;
use sim::{
    BootInfo, Context, Event, Milestone, NodeId, NodeKind, Observation, OptionSpec, Property, Protocol, ProtocolTypes,
    Roster, Route, SeededBug, Settings,
};
use text::Text;

pub use config::Config;
pub use ghost::{Ghost, Output};
pub use input::{Input, Operation, Response};
use machine::Machine;
pub use message::Message;
use program::LockName;

/// The mutex protocol.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Mutex;

/// Every node is a machine.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum Role {
    Machine,
}

/// A running machine.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Node(Box<Machine>);

/// The timers of a machine. A `u8` is a thread's index.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Timer {
    /// The thread executes its next instruction.
    Step(u8),
    /// The thread's timed lock call expires.
    LockTimeout(u8),
    /// Seeded bug: the remote owner of this lock has been silent for too long.
    RemoteOwnerTimeout(LockName),
}

/// Uninhabited: a mutex has no durable state.
#[derive(Clone, Debug, PartialEq, Eq, Hash, text::Inspect)]
pub enum Record {}

pub type Ctx<'a> = Context<'a, Mutex>;

impl ProtocolTypes for Mutex {
    type Message = Message;
    type Timer = Timer;
    type Record = Record;
    type Input = Input;
    type Output = Output;
    type Operation = Operation;
    type Response = Response;

    const MESSAGES: &'static [&'static str] = message::MESSAGES;

    fn message_kind(message: &Message) -> u8 {
        message.kind()
    }

    fn route(_message: &Message) -> Route {
        Route::Stream(0)
    }

    fn timer_name(timer: &Timer) -> String {
        match timer {
            Timer::Step(thread) => format!("t{}", thread + 1),
            Timer::LockTimeout(thread) => format!("t{} deadline", thread + 1),
            Timer::RemoteOwnerTimeout(lock) => format!("expiry {lock}"),
        }
    }

    fn is_step(timer: &Timer) -> bool {
        matches!(timer, Timer::Step(_))
    }
}

impl Protocol for Mutex {
    const NAME: &'static str = "mutex";
    const TITLE: &'static str = "Mutex on one machine";
    const SUMMARY: &'static str =
        "Threads lock a mutex to increment a shared variable, in any interleaving of their instructions.";
    const SAMPLE_INPUT: &'static str = "t1 lock a; add; unlock a";

    type Role = Role;
    type Config = Config;
    type Node = Node;
    type Stable = ();
    type Ghost = Ghost;

    const OPTIONS: &'static [OptionSpec] = config::OPTIONS;
    const SEEDED_BUGS: &'static [SeededBug] = config::SEEDED_BUGS;
    const MILESTONES: &'static [Milestone] = config::MILESTONES;
    const PROPERTIES: &'static [Property<Self>] = properties::PROPERTIES;

    fn configure(settings: &Settings) -> Config {
        Config::new(settings)
    }

    fn roster(config: &Config) -> Roster<Role> {
        let mut roster = Roster::default();
        for _ in 0..config.machines {
            roster.add(NodeKind::Server, Role::Machine);
        }
        roster
    }

    fn boot(info: BootInfo<'_, Self>, _stable: &(), ctx: &mut Context<'_, Self>) -> Node {
        Node(Box::new(Machine::boot(*info.config, ctx)))
    }

    fn step(node: &mut Node, event: Event<Self>, ctx: &mut Context<'_, Self>) {
        node.0.step(event, ctx);
    }

    fn replay(_stable: &mut (), record: &Record) {
        match *record {}
    }

    fn parse_input(text: &str) -> Result<Input, Text> {
        Input::parse(text)
    }

    fn workload(kind: &str, machine: NodeId, ordinal: u64, bits: u64) -> Option<Input> {
        input::workload(kind, machine, ordinal, bits)
    }

    const WORKLOADS: &'static [(&'static str, &'static str)] = input::WORKLOADS;
    const BACKGROUND_WORKLOAD: Option<BackgroundWorkload<Self>> = Some(background::WORKLOAD);
    const RECOVERY_MILESTONES: &'static [&'static str] = &[config::PRESUMED_DEAD, config::CONNECTION_LOST];

    fn observe(ghost: &mut Ghost, observation: Observation<'_, Self>) {
        ghost.observe(&observation);
    }
}
