//! Properties: M1 to M5, no lost update, no deadlock, and liveness for waiters.

use litemap::LiteMap;
use sim::{NodeId, Property, PropertyResult, World};
use text::{Text, text};

use super::ghost::Ghost;
use super::machine::{FIRST_MACHINE, Machine};
use super::memory::{Memory, ThreadId, describe_cycle};
use super::program::LockName;
use super::thread::{Thread, ThreadState};
use super::{Mutex, Node};

/// The properties of the mutex.
pub const PROPERTIES: &[Property<Mutex>] = &[
    Property::always(
        "mutual_exclusion",
        "Mutual exclusion: at most one thread believes it holds a lock",
        mutual_exclusion,
    ),
    Property::always("only_the_owner_unlocks", "Only the owner releases a lock", |world| {
        check_ghost(world.ghost().has_released, world.ghost(), |ghost| ghost.foreign_release.as_ref())
    }),
    Property::always(
        "first_come_first_served",
        "FIFO fairness: waiters are served in arrival order (a thread that never waited may still barge)",
        |world| check_ghost(has_waiters(world), world.ghost(), |ghost| ghost.fifo_violation.as_ref()),
    ),
    Property::always(
        "no_wakeup_is_lost",
        "No lost wakeup: if a lock is free and has waiters, one of them has been woken",
        no_wakeup_is_lost,
    ),
    Property::always(
        "no_grant_after_cancellation",
        "A waiter that timed out or was interrupted never gets the lock afterwards",
        no_grant_after_cancellation,
    ),
    Property::always(
        "no_update_is_lost",
        "No lost update: no thread overwrites a value that was stored after its own load",
        |world| check_ghost(world.ghost().has_stored, world.ghost(), |ghost| ghost.lost_update.as_ref()),
    ),
    Property::always("no_deadlock", "No deadlock: threads never wait for each other in a cycle", no_deadlock),
    Property::eventually(
        "every_waiter_is_served",
        "Eventually, no thread waits for a lock that will never be released",
        every_waiter_is_served,
    ),
];

fn violated(message: Text, nodes: Vec<NodeId>) -> PropertyResult {
    PropertyResult::Violated { message, nodes }
}

fn check_ghost(is_exercised: bool, ghost: &Ghost, violation: fn(&Ghost) -> Option<&Text>) -> PropertyResult {
    match violation(ghost) {
        Some(message) => violated(message.clone(), vec![FIRST_MACHINE]),
        None if is_exercised => PropertyResult::Holds,
        None => PropertyResult::Vacuous,
    }
}

/// Returns the machines that are running.
pub fn machines(world: &World<Mutex>) -> impl Iterator<Item = &Machine> {
    world.roster().ids().filter_map(|id| world.node(id)).map(|Node(machine)| &**machine)
}

/// Returns the locks of all running machines, each with its machine.
pub fn locks(world: &World<Mutex>) -> impl Iterator<Item = (&Machine, LockName, &super::memory::Lock)> {
    machines(world).flat_map(|machine| machine.memory.locks.iter().map(move |(name, lock)| (machine, *name, lock)))
}

fn has_waiters(world: &World<Mutex>) -> bool {
    locks(world).any(|(_, _, lock)| !lock.waiters.is_empty())
}

/// A thread's claim to a lock counts only until the lock's machine restarts, since its locks are lost with its memory.
fn mutual_exclusion(world: &World<Mutex>) -> PropertyResult {
    let mut holders: LiteMap<(NodeId, LockName), Vec<ThreadId>> = LiteMap::new();
    for machine in machines(world) {
        let home = if machine.config.shares_locks { FIRST_MACHINE } else { machine.me };
        let Some(Node(host)) = world.node(home) else { continue };
        for (index, thread) in machine.threads.iter().enumerate() {
            // A thread that has sent its unlock request no longer relies on the lock.
            let is_releasing = |name: &LockName| {
                thread.state == ThreadState::AwaitingRemote
                    && thread.instruction() == Some(super::program::Instruction::Unlock { lock: *name })
            };
            let held =
                thread.held_locks.iter().filter(|(name, hold)| hold.boot_time == host.boot_time && !is_releasing(name));
            for (name, _) in held {
                holders.entry((home, *name)).or_default().push(machine.thread_id(index as u8));
            }
        }
    }
    match holders.iter().find(|(_, owners)| owners.len() > 1) {
        Some(((home, name), owners)) => {
            let nodes = owners.iter().map(|owners| NodeId(owners.machine)).chain([*home]).collect();
            violated(
                text!(
                    "{first} and {second} both hold lock {name}",
                    first = owners[0].text(),
                    second = owners[1].text()
                ),
                nodes,
            )
        }
        None if holders.is_empty() => PropertyResult::Vacuous,
        None => PropertyResult::Holds,
    }
}

fn no_wakeup_is_lost(world: &World<Mutex>) -> PropertyResult {
    let mut verdict = PropertyResult::Vacuous;
    for (machine, name, lock) in locks(world).filter(|(_, _, lock)| !lock.waiters.is_empty()) {
        verdict = PropertyResult::Holds;
        if lock.owner.is_none() && !lock.woken.is_some_and(|woken| lock.waiters.contains(&woken)) {
            let message = text!(
                "lock {name} is free and {who} is waiting for it, but no thread was woken",
                who = lock.waiters[0].text()
            );
            return violated(message, vec![machine.me]);
        }
    }
    verdict
}

/// The owner of a lock either knows that it holds it, or is about to wake up with it.
fn no_grant_after_cancellation(world: &World<Mutex>) -> PropertyResult {
    let mut verdict = PropertyResult::Vacuous;
    for (machine, name, lock) in locks(world) {
        let Some(owner) = lock.owner.filter(|owner| owner.machine == machine.me.0) else { continue };
        verdict = PropertyResult::Holds;
        let thread: &Thread = &machine.threads[usize::from(owner.thread)];
        let is_waking_up = matches!(thread.state, ThreadState::HandedOver { .. })
            && thread.instruction().and_then(|instruction| instruction.acquires()) == Some(name);
        let is_dead =
            thread.state == ThreadState::Dead || machine.config.process_per_thread && !machine.config.rules.is_robust;
        if !thread.held_locks.contains_key(&name) && !is_waking_up && !is_dead && !machine.config.rules.unlock_by_anyone
        {
            return violated(
                text!("lock {name} was handed to {owner}, which had stopped waiting", owner = owner.text()),
                vec![machine.me],
            );
        }
    }
    verdict
}

fn no_deadlock(world: &World<Mutex>) -> PropertyResult {
    let mut verdict = PropertyResult::Vacuous;
    for machine in machines(world) {
        let memory: &Memory = &machine.memory;
        for waiter in memory.locks.values().flat_map(|lock| &lock.waiters) {
            verdict = PropertyResult::Holds;
            if let Some(cycle) = memory.wait_cycle(*waiter) {
                return violated(describe_cycle(&cycle), vec![machine.me]);
            }
        }
    }
    verdict
}

/// A live owner that is not blocked may still unlock; that is up to its program, so it is not a violation.
fn every_waiter_is_served(world: &World<Mutex>) -> PropertyResult {
    let mut verdict = PropertyResult::Vacuous;
    for (machine, name, lock) in locks(world) {
        let Some(first) = lock.waiters.front() else { continue };
        verdict = PropertyResult::Holds;
        if let Some(reason) = stuck_reason(world, machine, name, *first) {
            return violated(reason, vec![machine.me]);
        }
    }
    verdict
}

/// Returns the reason why `caller` will never get the lock in the current state, if that is so.
pub fn stuck_reason(world: &World<Mutex>, machine: &Machine, name: LockName, caller: ThreadId) -> Option<Text> {
    let lock = machine.memory.locks.get(&name)?;
    let waiter = caller.text();
    let Some(owner) = lock.owner else {
        return lock.woken.is_none().then(|| text!("{waiter} is blocked on lock {name}, which is free"));
    };
    let holder = owner.text();
    let Some(Node(host)) = world.node(NodeId(owner.machine)) else {
        return Some(text!("{waiter} is blocked on lock {name}, held by {holder}, whose machine crashed"));
    };
    let thread = &host.threads[usize::from(owner.thread)];
    let is_stuck = machine.memory.wait_cycle(caller).is_some() || machine.memory.wait_cycle(owner).is_some();
    match thread.state {
        ThreadState::Dead => Some(text!("{waiter} is blocked on lock {name}, held by {holder}, which is dead")),
        _ if is_stuck => Some(text!("{waiter} is blocked on lock {name} by a deadlock")),
        ThreadState::Idle if !thread.held_locks.contains_key(&name) => {
            Some(text!("{waiter} is blocked on lock {name}, and {holder} does not know that it holds it"))
        }
        _ => None,
    }
}
