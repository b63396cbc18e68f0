//! Availability: what clients need, and which nodes are waiting for which.

use describe::service::{Problem, can_talk, name_list};
use describe::{Availability, Deadline, Party, ServiceState, TimerPurpose, WaitsFor, deadlines};
use sim::{NodeId, World};
use text::{Text, text};

use crate::machine::{FIRST_MACHINE, Machine};
use crate::memory::ThreadId;
use crate::program::LockName;
use crate::properties::{locks, machines, stuck_reason};
use crate::thread::ThreadState;
use crate::{Mutex, Timer};

impl Availability for Mutex {
    const HARMS: &'static [(&'static str, &'static str)] = &[
        ("no_update_is_lost", "an update was lost"),
        ("mutual_exclusion", "two threads held one lock"),
        ("only_the_owner_unlocks", "a thread released another's lock"),
        ("no_wakeup_is_lost", "a waiting thread was not woken"),
        ("no_grant_after_cancellation", "a thread that had given up got the lock"),
        ("first_come_first_served", "a waiting thread was overtaken"),
        ("no_deadlock", "the program hung"),
    ];

    fn service(world: &World<Self>) -> ServiceState {
        let mut service = ServiceState::of_running(world);
        if world.config().shares_locks {
            service.serving.retain(|id| can_talk(world, *id, FIRST_MACHINE));
        }
        let problem =
            if service.serving.is_empty() { Some(text!("no thread can take a lock")) } else { stuck_threads(world) };
        let summary = (problem.is_none() && locks(world).next().is_none()).then(|| text!("no thread holds a lock"));
        ServiceState { problem: problem.map(Problem::new), summary, ..service }
    }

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

/// Describes a thread that is blocked for good outside a cycle of several, a lock that cannot be used, or else the threads that were killed.
fn stuck_threads(world: &World<Mutex>) -> Option<Text> {
    let stuck = locks(world).find_map(|(machine, name, lock)| {
        let waiter = *lock.waiters.front()?;
        let cycle = machine.memory.wait_cycle(waiter).or_else(|| machine.memory.wait_cycle(lock.owner?));
        cycle.is_none_or(|cycle| cycle.len() == 1).then(|| blocked_reason(world, machine, name, waiter))?
    });
    let threads = machines(world)
        .flat_map(|machine| (0..).zip(&machine.threads).map(|(index, thread)| (machine.thread_id(index), thread)));
    let dead: Vec<Text> =
        threads.filter(|(_, thread)| thread.state == ThreadState::Dead).map(|(id, _)| id.text()).collect();
    let names = name_list(&dead, |count| text!("{count} threads"));
    let unusable =
        locks(world).find(|(.., lock)| lock.is_unrecoverable).map(|(_, name, _)| text!("lock {name} is unrecoverable"));
    stuck.or(unusable).or(match dead.len() {
        0 => None,
        1 => Some(text!("{thread} was killed", thread = names)),
        _ => Some(text!("{threads} were killed", threads = names)),
    })
}
