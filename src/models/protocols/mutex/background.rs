//! The background workload: the threads contend for one lock, and increment `x` under it.

use sim::background::{BackgroundRequests, BackgroundWorkload, Turn};
use sim::{Span, World};

use super::Mutex;

pub const WORKLOAD: BackgroundWorkload<Mutex> = BackgroundWorkload {
    interval: Span::seconds(1),
    clients: |world| world.roster().ids().collect(),
    requests: BackgroundRequests::RoundRobin(run_on_idle_thread),
};

/// Skips a thread that the user has left holding a lock.
fn run_on_idle_thread(world: &World<Mutex>, turn: Turn) -> Option<String> {
    let threads = &world.node(turn.client)?.0.threads;
    let mut indexes = (0..threads.len()).map(|offset| (turn.round as usize + offset) % threads.len());
    let index = indexes.find(|index| !threads[*index].is_busy() && threads[*index].held_locks.is_empty())?;
    Some(format!("t{} lock a; work 2500ms; add; unlock a", index + 1))
}
