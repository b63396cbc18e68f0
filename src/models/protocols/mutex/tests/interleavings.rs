//! Enumerates all interleavings of a few threads, and compares the counts with independently derived formulas.

use std::collections::{BTreeMap, BTreeSet};

use sim::{Expectation, NodeId, PropertyResult, Protocol, Settings, World};

use crate::{Mutex, Node};

/// The number of distinct states, of complete runs, and of complete runs without a lost update.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
struct Counts {
    states: u64,
    runs: u64,
    correct_runs: u64,
}

struct Explorer {
    /// For each state's fingerprint: the number of runs from there, and of those without a lost update.
    memo: BTreeMap<u64, (u64, u64)>,
    violated: BTreeSet<&'static str>,
}

fn explore(options: &[(&str, &str)], bugs: &[&str]) -> (Counts, BTreeSet<&'static str>) {
    let mut settings = Settings::with_options::<Mutex>(options).expect("valid options");
    for bug in Mutex::SEEDED_BUGS.iter().filter(|bug| bugs.contains(&bug.name)) {
        settings.set_bug(bug, true);
    }
    let mut world = World::<Mutex>::new(&settings, &mut ());
    world.disable_queue();
    let mut explorer = Explorer { memo: BTreeMap::new(), violated: BTreeSet::new() };
    let (runs, correct_runs) = explorer.visit(&world);
    (Counts { states: explorer.memo.len() as u64, runs, correct_runs }, explorer.violated)
}

impl Explorer {
    /// Terminates because threads only move forward, so the state graph is acyclic.
    fn visit(&mut self, world: &World<Mutex>) -> (u64, u64) {
        let key = world.fingerprint();
        if let Some(counts) = self.memo.get(&key) {
            return *counts;
        }
        for property in Mutex::PROPERTIES {
            let is_due = property.expectation == Expectation::Always || world.enabled_actions().is_empty();
            if is_due && matches!((property.check)(world), PropertyResult::Violated { .. }) {
                self.violated.insert(property.name);
            }
        }
        let actions = world.enabled_actions();
        let mut counts = (0, 0);
        if actions.is_empty() {
            counts = (1, u64::from(world.ghost().lost_update.is_none()));
        }
        for action in actions {
            let mut next = world.clone();
            next.apply(action, &mut ()).expect("a timer that is set can fire");
            let (runs, correct_runs) = self.visit(&next);
            counts = (counts.0 + runs, counts.1 + correct_runs);
        }
        self.memo.insert(key, counts);
        counts
    }
}

fn factorial(n: u64) -> u64 {
    (1..=n).product()
}

fn choose(n: u64, k: u64) -> u64 {
    factorial(n) / factorial(k) / factorial(n - k)
}

/// The number of states of n threads that each increment under a fair lock; derived in the crate documentation.
fn states(n: u64) -> u64 {
    let mut sum = 1 << n;
    for d in 0..n {
        let others = n - d - 1;
        let queues: u64 = (0..=others).map(|w| factorial(others) / factorial(others - w)).sum();
        sum += choose(n, d) * (n - d) * (3 + u64::from(d > 0)) * queues;
    }
    sum
}

/// The number of runs of the same program: for each order of owners, the ways in which waiters can arrive.
fn runs(n: u64) -> u64 {
    fn arrivals(j: u64, n: u64, from: u64) -> u64 {
        if j > n {
            return 1;
        }
        // In the last gap the lock is free, and the next thread takes it without waiting.
        let free = 4 * (j - 1);
        (from..=free).map(|gap| arrivals(j + 1, n, if gap == free { free + 1 } else { gap })).sum()
    }
    factorial(n) * arrivals(2, n, 1)
}

#[test]
fn fair_lock_state_and_run_counts_match_the_formulas() {
    for (threads, expected) in [(1, (5, 1)), (2, (24, 8)), (3, (113, 150)), (4, (560, 4_584))] {
        assert_eq!(states(threads), expected.0, "states by the formula, {threads} threads");
        let (counts, violated) = explore(&[("program", "counter"), ("threads", &threads.to_string())], &[]);
        assert_eq!(counts.states, states(threads), "{threads} threads");
        assert_eq!((counts.runs, counts.correct_runs), (runs(threads), runs(threads)), "{threads} threads");
        assert!(violated.is_empty(), "{violated:?}");
        assert_eq!(counts.runs, expected.1, "runs by the formula, {threads} threads");
    }
}

/// With n threads of two instructions, only the serial interleavings lose no update.
#[test]
fn without_the_lock_only_serial_runs_keep_every_update() {
    for threads in 1..=4 {
        let (counts, violated) = explore(&[("program", "unlocked"), ("threads", &threads.to_string())], &[]);
        assert_eq!(counts.runs, factorial(2 * threads) >> threads, "{threads} threads");
        assert_eq!(counts.correct_runs, factorial(threads), "{threads} threads");
        assert_eq!(violated.contains("no_update_is_lost"), threads > 1);
    }
}

/// With no-op locks, the four instructions of each thread interleave freely.
#[test]
fn a_no_op_lock_allows_every_interleaving() {
    let (counts, violated) = explore(&[("program", "counter"), ("threads", "2")], &["no_lock"]);
    assert_eq!(counts.runs, choose(8, 4));
    assert!(violated.contains("no_update_is_lost"));
}

#[test]
fn a_barging_lock_is_correct_in_every_interleaving() {
    for threads in ["2", "3"] {
        let options = [("program", "counter"), ("handover", "barging"), ("threads", threads)];
        let (counts, violated) = explore(&options, &[]);
        assert!(violated.is_empty(), "{violated:?}");
        assert_eq!(counts.runs, counts.correct_runs);
    }
}

#[test]
fn opposite_lock_orders_can_deadlock() {
    let (_, violated) = explore(&[("program", "inverted"), ("threads", "2")], &[]);
    assert_eq!(violated, BTreeSet::from(["no_deadlock", "every_waiter_is_served"]));
    let (_, violated) = explore(&[("program", "inverted"), ("threads", "2"), ("detection", "on")], &[]);
    assert!(violated.is_empty(), "{violated:?}");
}

#[test]
fn each_seeded_lock_bug_violates_its_property() {
    for (bug, handover, property) in [
        ("test_then_set", "fair", "mutual_exclusion"),
        ("test_then_set", "barging", "no_update_is_lost"),
        ("last_come_first_served", "fair", "first_come_first_served"),
    ] {
        let options = [("program", "counter"), ("handover", handover), ("threads", "3")];
        let (_, violated) = explore(&options, &[bug]);
        assert!(violated.contains(property), "{bug}: {violated:?}");
    }
}

/// An ordinary timed run, as on the page, agrees with the enumeration: every increment is applied.
#[test]
fn a_timed_run_applies_every_increment() {
    let mut run = super::Run::new(1, &[("program", "counter"), ("threads", "4")], &[]);
    run.run_for(sim::Span::seconds(1));
    let Some(Node(machine)) = run.world.node(NodeId(0)) else { panic!("n1 is down") };
    assert_eq!(machine.memory.x, 4);
    run.assert_invariants();
}
