//! What can be chosen before a run: options, flaws, and the milestones that scripts wait for.

use sim::{Milestone, OptionRange, OptionSpec, SeededBug, Settings, Span};

use super::line::{Line, parse_program};
use super::memory::Rules;

const SWITCH: OptionRange = OptionRange::Choice(&["on", "off"]);
const MINUTES: Span = Span::seconds(600);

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
        range: SWITCH,
    },
    OptionSpec {
        name: "detection",
        title: "Deadlock detection: a lock call that would deadlock fails with EDEADLK",
        default: "off",
        range: SWITCH,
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
        range: SWITCH,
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
        range: OptionRange::Span { from: Span::micros(1), to: MINUTES },
    },
    OptionSpec {
        name: "wake",
        title: "Wake-up latency of a blocked thread",
        default: "3ms",
        range: OptionRange::Span { from: Span::micros(1), to: MINUTES },
    },
    OptionSpec {
        name: "silence",
        title: "Timeout after which a silent remote owner is presumed dead (seeded bug `silence_is_death` only)",
        default: "2s",
        range: OptionRange::Span { from: Span::millis(1), to: MINUTES },
    },
];

pub const FLAWS: &[SeededBug] = &[
    SeededBug {
        name: "no_lock",
        title: "Lock and unlock do nothing",
        violates: "no_update_is_lost",
        scenario: "lock_off",
    },
    SeededBug {
        name: "test_then_set",
        title: "The lock is tested and set in two instructions instead of atomically",
        violates: "one_holder",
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
        violates: "given_up_is_never_granted",
        scenario: "given_up_stays",
    },
    SeededBug {
        name: "silence_is_death",
        title: "A silent remote owner is presumed dead, and its lock goes to the next waiter without fencing",
        violates: "no_update_is_lost",
        scenario: "slow_is_not_dead",
    },
];

pub const TAKEN: &str = "lock acquired";
pub const WAITS: &str = "thread blocked";
pub const RELEASED: &str = "lock released";
pub const HANDED: &str = "lock handed over";
pub const WOKEN: &str = "thread woken";
pub const GAVE_UP: &str = "thread gave up";
pub const DEADLOCK: &str = "deadlock";
pub const KILLED: &str = "process killed";
pub const OWNER_DIED: &str = "owner died";
pub const UPDATE_LOST: &str = "update lost";
pub const ENDED: &str = "program ended";
pub const SILENCE: &str = "owner presumed dead";
pub const MACHINE_LOST: &str = "connection lost";

pub const MILESTONES: &[Milestone] = &[
    Milestone { name: TAKEN, title: "A thread acquires a lock" },
    Milestone { name: WAITS, title: "A thread blocks in a lock's wait queue" },
    Milestone { name: RELEASED, title: "A thread releases a lock" },
    Milestone { name: HANDED, title: "A lock is handed directly to a waiter that has not run yet" },
    Milestone { name: WOKEN, title: "A lock becomes free, and a waiter is woken to retry" },
    Milestone { name: GAVE_UP, title: "A waiter times out or is interrupted" },
    Milestone { name: DEADLOCK, title: "Threads wait for each other's locks in a cycle" },
    Milestone { name: KILLED, title: "A thread's process is killed" },
    Milestone { name: OWNER_DIED, title: "A thread acquires a lock whose previous owner died (EOWNERDEAD)" },
    Milestone {
        name: UPDATE_LOST,
        title: "A store overwrites a value that another thread wrote after this thread's load",
    },
    Milestone { name: ENDED, title: "A thread finishes its program" },
    Milestone { name: SILENCE, title: "A lock is revoked from a silent remote owner" },
    Milestone { name: MACHINE_LOST, title: "The connection to the other machine is lost" },
];

#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub struct Flaws {
    pub no_lock: bool,
    pub test_then_set: bool,
    pub silence_is_death: bool,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum Start {
    None,
    Counter,
    Unlocked,
    Inverted,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub struct Config {
    pub machines: u16,
    pub threads: u8,
    pub start: Start,
    pub rules: Rules,
    /// A lock that would close a circle of waits is refused.
    pub detects: bool,
    /// Each thread is a process of its own.
    pub has_processes: bool,
    /// The second machine's threads ask for the first one's locks.
    pub shares_locks: bool,
    pub draws: bool,
    pub instruction: Span,
    pub wake: Span,
    pub silence: Span,
    pub flaws: Flaws,
}

impl Config {
    pub fn new(settings: &Settings) -> Config {
        Config {
            machines: settings.number("machines") as u16,
            threads: settings.number("threads") as u8,
            start: match settings.text("program") {
                "counter" => Start::Counter,
                "unlocked" => Start::Unlocked,
                "inverted" => Start::Inverted,
                _ => Start::None,
            },
            rules: Rules {
                is_fair: settings.is("handover", "fair"),
                is_reentrant: settings.is("reentrant", "on"),
                is_robust: settings.is("robust", "on"),
                trusts_unlocks: settings.has_bug("unlock_by_anyone"),
                serves_the_last: settings.has_bug("last_come_first_served"),
                keeps_given_up: settings.has_bug("given_up_stays"),
                loses_wakeups: settings.has_bug("wakeup_lost"),
            },
            detects: settings.is("detection", "on"),
            has_processes: settings.is("processes", "each"),
            shares_locks: settings.is("locks", "first"),
            draws: settings.is("scheduling", "drawn"),
            instruction: settings.span("instruction"),
            wake: settings.span("wake"),
            silence: settings.span("silence"),
            flaws: Flaws {
                no_lock: settings.has_bug("no_lock"),
                test_then_set: settings.has_bug("test_then_set"),
                silence_is_death: settings.has_bug("silence_is_death"),
            },
        }
    }

    /// What a thread begins with.
    pub fn program(&self, thread: u8) -> Vec<Line> {
        let text = match self.start {
            Start::None => return Vec::new(),
            Start::Counter => "lock a; add; unlock a",
            Start::Unlocked => "add",
            Start::Inverted if thread.is_multiple_of(2) => "lock a; lock b; add; unlock b; unlock a",
            Start::Inverted => "lock b; lock a; add; unlock a; unlock b",
        };
        parse_program(text).unwrap_or_default()
    }
}
