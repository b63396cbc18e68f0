//! The claims: M1 to M5, what they are for, and that everybody comes to their turn.

use litemap::LiteMap;
use sim::{Expectation, NodeId, Property, PropertyResult, World};
use text::{Text, text};

use super::ghost::Ghost;
use super::line::Name;
use super::machine::{FIRST, Machine};
use super::memory::{Memory, Owner, describe_cycle};
use super::thread::{State, Thread};
use super::{Mutex, Node};

pub const CLAIMS: &[Property<Mutex>] = &[
    Property {
        name: "one_holder",
        description: "Mutual exclusion: at most one thread believes it holds a lock",
        expectation: Expectation::Always,
        check: one_holder,
    },
    Property {
        name: "only_the_owner_unlocks",
        description: "Only the owner releases a lock",
        expectation: Expectation::Always,
        check: |world| judge(world.ghost().has_released, world.ghost(), |ghost| ghost.foreign_release.as_ref()),
    },
    Property {
        name: "first_come_first_served",
        description: "FIFO fairness: waiters are served in arrival order (a thread that never waited may still barge)",
        expectation: Expectation::Always,
        check: |world| judge(somebody_waits(world), world.ghost(), |ghost| ghost.out_of_turn.as_ref()),
    },
    Property {
        name: "no_wakeup_is_lost",
        description: "No lost wakeup: if a lock is free and has waiters, one of them has been woken",
        expectation: Expectation::Always,
        check: no_wakeup_is_lost,
    },
    Property {
        name: "given_up_is_never_granted",
        description: "A waiter that timed out or was interrupted never gets the lock afterwards",
        expectation: Expectation::Always,
        check: given_up_is_never_granted,
    },
    Property {
        name: "no_update_is_lost",
        description: "No lost update: no thread overwrites a value that was stored after its own load",
        expectation: Expectation::Always,
        check: |world| judge(world.ghost().has_stored, world.ghost(), |ghost| ghost.update_lost.as_ref()),
    },
    Property {
        name: "no_circle_of_waits",
        description: "No deadlock: threads never wait for each other in a cycle",
        expectation: Expectation::Always,
        check: no_circle_of_waits,
    },
    Property {
        name: "every_waiter_is_served",
        description: "Eventually, no thread waits for a lock that will never be released",
        expectation: Expectation::Eventually,
        check: every_waiter_is_served,
    },
];

fn violated(says: Text, nodes: Vec<NodeId>) -> PropertyResult {
    PropertyResult::Violated { message: says, nodes }
}

fn judge(premise: bool, ghost: &Ghost, wrong: fn(&Ghost) -> Option<&Text>) -> PropertyResult {
    match wrong(ghost) {
        Some(says) => violated(says.clone(), vec![FIRST]),
        None if premise => PropertyResult::Holds,
        None => PropertyResult::Vacuous,
    }
}

pub fn machines(world: &World<Mutex>) -> impl Iterator<Item = &Machine> {
    world.roster().ids().filter_map(|id| world.node(id)).map(|Node(machine)| &**machine)
}

/// The locks of every machine that is up, each with the memory that it lies in.
pub fn locks(world: &World<Mutex>) -> impl Iterator<Item = (&Machine, Name, &super::memory::Lock)> {
    machines(world).flat_map(|machine| machine.memory.locks.iter().map(move |(name, lock)| (machine, *name, lock)))
}

fn somebody_waits(world: &World<Mutex>) -> bool {
    locks(world).any(|(_, _, lock)| !lock.line.is_empty())
}

/// A belief counts in the life of the machine that it came from: memory that died took its locks with it.
fn one_holder(world: &World<Mutex>) -> PropertyResult {
    let mut holders: LiteMap<(NodeId, Name), Vec<Owner>> = LiteMap::new();
    for machine in machines(world) {
        let home = if machine.config.shares_locks { FIRST } else { machine.me };
        let Some(Node(host)) = world.node(home) else { continue };
        for (place, thread) in machine.threads.iter().enumerate() {
            // Who has asked to release it no longer acts on having it.
            let gives_back = |name: &Name| {
                thread.state == State::Asks && thread.line() == Some(super::line::Line::Unlock { lock: *name })
            };
            let held = thread.holds.iter().filter(|(name, hold)| hold.boot_time == host.boot_time && !gives_back(name));
            for (name, _) in held {
                holders.entry((home, *name)).or_default().push(machine.owner(place as u8));
            }
        }
    }
    match holders.iter().find(|(_, who)| who.len() > 1) {
        Some(((home, name), who)) => {
            let nodes = who.iter().map(|who| NodeId(who.machine)).chain([*home]).collect();
            violated(
                text!("{first} and {second} both hold lock {name}", first = who[0].text(), second = who[1].text()),
                nodes,
            )
        }
        None if holders.is_empty() => PropertyResult::Vacuous,
        None => PropertyResult::Holds,
    }
}

fn no_wakeup_is_lost(world: &World<Mutex>) -> PropertyResult {
    let mut verdict = PropertyResult::Vacuous;
    for (machine, name, lock) in locks(world).filter(|(_, _, lock)| !lock.line.is_empty()) {
        verdict = PropertyResult::Holds;
        if lock.owner.is_none() && !lock.woken.is_some_and(|woken| lock.line.contains(&woken)) {
            let says = text!(
                "lock {name} is free and {who} is waiting for it, but no thread was woken",
                who = lock.line[0].text()
            );
            return violated(says, vec![machine.me]);
        }
    }
    verdict
}

/// A thread that owns a lock has it, or is about to learn that it was given it.
fn given_up_is_never_granted(world: &World<Mutex>) -> PropertyResult {
    let mut verdict = PropertyResult::Vacuous;
    for (machine, name, lock) in locks(world) {
        let Some(owner) = lock.owner.filter(|owner| owner.machine == machine.me.0) else { continue };
        verdict = PropertyResult::Holds;
        let thread: &Thread = &machine.threads[usize::from(owner.thread)];
        let is_told =
            matches!(thread.state, State::Given { .. }) && thread.line().and_then(|line| line.asks()) == Some(name);
        let is_dead = thread.state == State::Dead || machine.config.has_processes && !machine.config.rules.is_robust;
        if !thread.holds.contains_key(&name) && !is_told && !is_dead && !machine.config.rules.trusts_unlocks {
            return violated(
                text!("lock {name} was handed to {owner}, which had stopped waiting", owner = owner.text()),
                vec![machine.me],
            );
        }
    }
    verdict
}

fn no_circle_of_waits(world: &World<Mutex>) -> PropertyResult {
    let mut verdict = PropertyResult::Vacuous;
    for machine in machines(world) {
        let memory: &Memory = &machine.memory;
        for who in memory.locks.values().flat_map(|lock| &lock.line) {
            verdict = PropertyResult::Holds;
            if let Some(circle) = memory.circle(*who) {
                return violated(describe_cycle(&circle), vec![machine.me]);
            }
        }
    }
    verdict
}

/// An owner that lives and waits for nothing may release yet; it is for its program to do so.
fn every_waiter_is_served(world: &World<Mutex>) -> PropertyResult {
    let mut verdict = PropertyResult::Vacuous;
    for (machine, name, lock) in locks(world) {
        let Some(first) = lock.line.front() else { continue };
        verdict = PropertyResult::Holds;
        if let Some(why) = hopeless(world, machine, name, *first) {
            return violated(why, vec![machine.me]);
        }
    }
    verdict
}

/// Why nobody releases a lock that this one waits for, as things are.
pub fn hopeless(world: &World<Mutex>, machine: &Machine, name: Name, who: Owner) -> Option<Text> {
    let lock = machine.memory.locks.get(&name)?;
    let waiter = who.text();
    let Some(owner) = lock.owner else {
        return lock.woken.is_none().then(|| text!("{waiter} is blocked on lock {name}, which is free"));
    };
    let holder = owner.text();
    let Some(Node(host)) = world.node(NodeId(owner.machine)) else {
        return Some(text!("{waiter} is blocked on lock {name}, held by {holder}, whose machine crashed"));
    };
    let thread = &host.threads[usize::from(owner.thread)];
    let is_stuck = machine.memory.circle(who).is_some() || machine.memory.circle(owner).is_some();
    match thread.state {
        State::Dead => Some(text!("{waiter} is blocked on lock {name}, held by {holder}, which is dead")),
        _ if is_stuck => Some(text!("{waiter} is blocked on lock {name} by a deadlock")),
        State::Idle if !thread.holds.contains_key(&name) => {
            Some(text!("{waiter} is blocked on lock {name}, and {holder} does not know that it holds it"))
        }
        _ => None,
    }
}
