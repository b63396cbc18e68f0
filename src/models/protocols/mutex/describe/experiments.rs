//! The experiments that only this system offers.

use describe::experiments::Experiment;
use sim::{NodeId, World};

use crate::Mutex;

pub const SKIP_LOCK: Experiment<Mutex> = experiment("Add without the lock", |world| run_both(world, "add", "add"));

pub const OPPOSITE_ORDERS: Experiment<Mutex> = experiment("Lock in opposite orders", |world| {
    run_both(world, "lock a; lock b; add; unlock b; unlock a", "lock b; lock a; add; unlock a; unlock b")
});

pub const TIME_OUT: Experiment<Mutex> = experiment("Make a waiter time out", |world| {
    run_both(world, "lock a; work 3s; add; unlock a", "work 10ms; lock a for 1s; add; unlock a")
});

/// The workload is switched off, because it would keep the threads busy.
const fn experiment(label: &'static str, script: fn(&World<Mutex>) -> Option<String>) -> Experiment<Mutex> {
    Experiment { label, requirement: "two idle threads and no held lock", script, has_workload: false }
}

fn run_both(world: &World<Mutex>, first: &str, second: &str) -> Option<String> {
    let threads = &world.node(NodeId(0))?.0.threads;
    let are_idle = threads.iter().all(|thread| !thread.is_busy() && thread.held_locks.is_empty());
    (are_idle && threads.len() >= 2).then(|| format!("n1 t1 {first}\nn1 t2 {second}"))
}
