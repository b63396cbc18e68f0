//! Availability: what clients need, and which nodes are waiting for which.

use describe::{Availability, Deadline, Party, TimerPurpose, WaitsFor, deadlines};
use sim::{NodeId, World};
use text::{Text, text};

use crate::machine::Machine;
use crate::memory::ThreadId;
use crate::program::LockName;
use crate::properties::{locks, stuck_reason};
use crate::{Mutex, Timer};

impl Availability for Mutex {
    fn waits(world: &World<Self>) -> Vec<WaitsFor> {
        locks(world)
            .flat_map(|(machine, name, lock)| {
                let owner = lock
                    .owner
                    .map(|owner| Party::new(owner.text(), text!("holds lock {name}"), Some(NodeId(owner.machine))));
                lock.waiters.iter().map(move |id| WaitsFor {
                    waiter: Party::new(id.text(), text!("waiting for lock {name}"), Some(NodeId(id.machine))),
                    description: text!("lock {name}"),
                    lock: Some(name.to_string()),
                    from: owner.iter().cloned().collect(),
                    required: 1,
                    blocked_reason: blocked_reason(world, machine, name, *id),
                })
            })
            .collect()
    }

    fn deadlines(world: &World<Self>) -> Vec<Deadline> {
        deadlines(world, |timer| match timer {
            Timer::LockTimeout(thread) => Some(TimerPurpose::fixed(text!(
                "the lock wait of {thread} times out",
                thread = format!("t{}", thread + 1)
            ))),
            Timer::RemoteOwnerTimeout(name) => {
                let limit = TimerPurpose::new(text!("the remote owner of lock {name} is presumed dead"), "silence");
                Some(limit.releasing(text!("lock {name}")))
            }
            Timer::Step(_) => None,
        })
    }
}

/// Returns the reason why `waiter` is blocked forever. Returns `None` if it or a thread in its cycle has a timeout, or
/// if the owner is remote and may therefore be presumed dead.
fn blocked_reason(world: &World<Mutex>, machine: &Machine, name: LockName, waiter: ThreadId) -> Option<Text> {
    let owner = machine.memory.locks.get(&name)?.owner;
    let cycle = machine.memory.wait_cycle(waiter).or_else(|| machine.memory.wait_cycle(owner?));
    let mut members = cycle.into_iter().flatten().map(|(member, _)| member).chain([waiter]);
    let has_timeout = |id: ThreadId| {
        world.host(NodeId(id.machine)).timers().any(|(timer, _)| *timer == Timer::LockTimeout(id.thread))
    };
    if members.any(has_timeout) || owner.is_some_and(|owner| owner.machine != machine.me.0) {
        return None;
    }
    stuck_reason(world, machine, name, waiter)
}
