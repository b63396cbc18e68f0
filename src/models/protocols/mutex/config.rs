//! Options, seeded bugs and milestones.

use sim::{Milestone, OptionRange, OptionSpec, SeededBug, Settings, Span};

use super::memory::LockRules;
use super::program::{Instruction, parse_program};

const ON_OFF: OptionRange = OptionRange::Choice(&["on", "off"]);
const MAX_DURATION: Span = Span::seconds(600);

pub const OPTIONS: &[OptionSpec] = &[
    OptionSpec {
        name: "machines",
        title: "Number of machines; the shared variable is on the first",
        default: "1",
        range: OptionRange::Number { from: 1, to: 2 },
    },
    OptionSpec {
        name: "threads",
        title: "Threads per machine",
        default: "3",
        range: OptionRange::Number { from: 1, to: 6 },
    },
    OptionSpec {
        name: "program",
        title: "Initial program of each thread: none, a locked increment, an unlocked increment, or two locks in opposite orders",
        default: "none",
        range: OptionRange::Choice(&["none", "counter", "unlocked", "inverted"]),
    },
    OptionSpec {
        name: "handover",
        title: "Fairness: hand a released lock to the first waiter (fair), or let any running thread take it (barging)",
        default: "fair",
        range: OptionRange::Choice(&["fair", "barging"]),
    },
    OptionSpec {
        name: "reentrant",
        title: "Reentrant (recursive) locks: the owner may lock again and must unlock as many times",
        default: "off",
        range: ON_OFF,
    },
    OptionSpec {
        name: "detection",
        title: "Deadlock detection: a lock call that would deadlock fails with EDEADLK",
        default: "off",
        range: ON_OFF,
    },
    OptionSpec {
        name: "processes",
        title: "Processes: one for all threads, or one per thread so that each can be killed separately",
        default: "one",
        range: OptionRange::Choice(&["one", "each"]),
    },
    OptionSpec {
        name: "robust",
        title: "Robust mutex: if the owner dies, the next thread acquires the lock with EOWNERDEAD",
        default: "on",
        range: ON_OFF,
    },
    OptionSpec {
        name: "locks",
        title: "Locks used by the second machine: its own, or the first machine's over the network",
        default: "own",
        range: OptionRange::Choice(&["own", "first"]),
    },
    OptionSpec {
        name: "scheduling",
        title: "Instruction timing: constant (even), or random up to twice as long (drawn)",
        default: "even",
        range: OptionRange::Choice(&["even", "drawn"]),
    },
    OptionSpec {
        name: "instruction",
        title: "Time per instruction",
        default: "1ms",
        range: OptionRange::Span { from: Span::micros(1), to: MAX_DURATION },
    },
    OptionSpec {
        name: "wake",
        title: "Wake-up latency of a blocked thread",
        default: "3ms",
        range: OptionRange::Span { from: Span::micros(1), to: MAX_DURATION },
    },
    OptionSpec {
        name: "silence",
        title: "Timeout after which a silent remote owner is presumed dead (seeded bug `silence_is_death` only)",
        default: "2s",
        range: OptionRange::Span { from: Span::millis(1), to: MAX_DURATION },
    },
];

pub const SEEDED_BUGS: &[SeededBug] = &[
    SeededBug {
        name: "no_lock",
        title: "Lock and unlock do nothing",
        violates: "no_update_is_lost",
        scenario: "lock_off",
    },
    SeededBug {
        name: "test_then_set",
        title: "The lock is tested and set in two instructions instead of atomically",
        violates: "mutual_exclusion",
        scenario: "test_then_set",
    },
    SeededBug {
        name: "unlock_by_anyone",
        title: "Unlock does not check the lock's owner",
        violates: "only_the_owner_unlocks",
        scenario: "unlock_by_anyone",
    },
    SeededBug {
        name: "last_come_first_served",
        title: "The wait queue is LIFO, so a released lock goes to the newest waiter",
        violates: "first_come_first_served",
        scenario: "last_come_first_served",
    },
    SeededBug {
        name: "wakeup_lost",
        title: "A woken waiter that gives up does not wake the next one (lost wakeup)",
        violates: "no_wakeup_is_lost",
        scenario: "wakeup_lost",
    },
    SeededBug {
        name: "given_up_stays",
        title: "A waiter that timed out or was interrupted stays in the wait queue",
        violates: "no_grant_after_cancellation",
        scenario: "given_up_stays",
    },
    SeededBug {
        name: "silence_is_death",
        title: "A silent remote owner is presumed dead, and its lock goes to the next waiter without fencing",
        violates: "no_update_is_lost",
        scenario: "slow_is_not_dead",
    },
];

pub const ACQUIRED: &str = "lock acquired";
pub const BLOCKED: &str = "thread blocked";
pub const RELEASED: &str = "lock released";
pub const HANDED_OVER: &str = "lock handed over";
pub const WOKEN: &str = "thread woken";
pub const GAVE_UP: &str = "thread gave up";
pub const DEADLOCK: &str = "deadlock";
pub const KILLED: &str = "process killed";
pub const OWNER_DIED: &str = "owner died";
pub const UPDATE_LOST: &str = "update lost";
pub const PROGRAM_ENDED: &str = "program ended";
pub const PRESUMED_DEAD: &str = "owner presumed dead";
pub const CONNECTION_LOST: &str = "connection lost";

pub const MILESTONES: &[Milestone] = &[
    Milestone { name: ACQUIRED, title: "A thread acquires a lock" },
    Milestone { name: BLOCKED, title: "A thread blocks in a lock's wait queue" },
    Milestone { name: RELEASED, title: "A thread releases a lock" },
    Milestone { name: HANDED_OVER, title: "A lock is handed directly to a waiter that has not run yet" },
    Milestone { name: WOKEN, title: "A lock becomes free, and a waiter is woken to retry" },
    Milestone { name: GAVE_UP, title: "A waiter times out or is interrupted" },
    Milestone { name: DEADLOCK, title: "Threads wait for each other's locks in a cycle" },
    Milestone { name: KILLED, title: "A thread's process is killed" },
    Milestone { name: OWNER_DIED, title: "A thread acquires a lock whose previous owner died (EOWNERDEAD)" },
    Milestone {
        name: UPDATE_LOST,
        title: "A store overwrites a value that another thread wrote after this thread's load",
    },
    Milestone { name: PROGRAM_ENDED, title: "A thread finishes its program" },
    Milestone { name: PRESUMED_DEAD, title: "A lock is revoked from a silent remote owner" },
    Milestone { name: CONNECTION_LOST, title: "The connection to the other machine is lost" },
];

/// The enabled seeded bugs that affect instructions. Those inside the lock are part of [`LockRules`].
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub struct Bugs {
    pub no_lock: bool,
    pub test_then_set: bool,
    pub silence_is_death: bool,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum InitialProgram {
    None,
    Counter,
    Unlocked,
    Inverted,
}

/// The parsed options of a run.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub struct Config {
    pub machines: u16,
    pub threads: u8,
    pub initial_program: InitialProgram,
    pub rules: LockRules,
    /// A lock call that would deadlock fails with EDEADLK.
    pub detects_deadlock: bool,
    /// Each thread is a separate process and can be killed alone.
    pub process_per_thread: bool,
    /// The second machine's threads use the first machine's locks over the network.
    pub shares_locks: bool,
    pub random_timing: bool,
    pub instruction_time: Span,
    pub wake_latency: Span,
    pub remote_owner_timeout: Span,
    pub bugs: Bugs,
}

impl Config {
    pub fn new(settings: &Settings) -> Config {
        Config {
            machines: settings.number("machines") as u16,
            threads: settings.number("threads") as u8,
            initial_program: match settings.text("program") {
                "counter" => InitialProgram::Counter,
                "unlocked" => InitialProgram::Unlocked,
                "inverted" => InitialProgram::Inverted,
                _ => InitialProgram::None,
            },
            rules: LockRules {
                is_fair: settings.is("handover", "fair"),
                is_reentrant: settings.is("reentrant", "on"),
                is_robust: settings.is("robust", "on"),
                unlock_by_anyone: settings.has_bug("unlock_by_anyone"),
                serves_lifo: settings.has_bug("last_come_first_served"),
                keeps_cancelled_waiters: settings.has_bug("given_up_stays"),
                loses_wakeups: settings.has_bug("wakeup_lost"),
            },
            detects_deadlock: settings.is("detection", "on"),
            process_per_thread: settings.is("processes", "each"),
            shares_locks: settings.is("locks", "first"),
            random_timing: settings.is("scheduling", "drawn"),
            instruction_time: settings.span("instruction"),
            wake_latency: settings.span("wake"),
            remote_owner_timeout: settings.span("silence"),
            bugs: Bugs {
                no_lock: settings.has_bug("no_lock"),
                test_then_set: settings.has_bug("test_then_set"),
                silence_is_death: settings.has_bug("silence_is_death"),
            },
        }
    }

    /// Returns the thread's initial program.
    pub fn program(&self, thread: u8) -> Vec<Instruction> {
        let text = match self.initial_program {
            InitialProgram::None => return Vec::new(),
            InitialProgram::Counter => "lock a; add; unlock a",
            InitialProgram::Unlocked => "add",
            InitialProgram::Inverted if thread.is_multiple_of(2) => "lock a; lock b; add; unlock b; unlock a",
            InitialProgram::Inverted => "lock b; lock a; add; unlock a; unlock b",
        };
        parse_program(text).unwrap_or_default()
    }
}
