//! Who has a lock, who sleeps in its line, and who only believes: by the lock's own memory and by each thread's.

use describe::{Certainty, Holder, LockQueueView, Metric, MetricSource, TrackKind, TrackValue, Waiter};
use sim::{NodeId, World};
use text::{Text, text};

use crate::Mutex;
use crate::config::{Config, HANDED, TAKEN, UPDATE_LOST};
use crate::invariants::{locks, machines};
use crate::line::Name;
use crate::machine::Machine;
use crate::memory::{Lock, Owner};
use crate::thread::Thread;

pub fn queues(machine: &Machine) -> Vec<LockQueueView> {
    let queue = |(name, lock): (&Name, &Lock)| LockQueueView {
        resource: name.to_string(),
        holders: lock.owner.map(|owner| holder(machine.config, owner)).into_iter().collect(),
        waiters: lock.line.iter().map(|owner| ticket(machine.config, *owner)).collect(),
        next_token: None,
    };
    machine.memory.locks.iter().map(queue).collect()
}

/// Where there are several machines, of which one.
fn name(config: Config, owner: Owner) -> Text {
    if config.machines > 1 { owner.in_full() } else { owner.text() }
}

fn holder(config: Config, owner: Owner) -> Holder {
    Holder {
        name: name(config, owner).to_string(),
        node: Some(NodeId(owner.machine)),
        token: None,
        certainty: Certainty::Settled,
        gauge: None,
    }
}

fn ticket(config: Config, owner: Owner) -> Waiter {
    Waiter { name: name(config, owner).to_string(), node: Some(NodeId(owner.machine)), gauge: None }
}

/// By lock: who owns it by its own memory, then which threads take themselves for its owner.
pub fn tenures(world: &World<Mutex>) -> Vec<TrackValue> {
    let (config, mut tenures) = (*world.config(), Vec::new());
    for (home, lock_name, lock) in locks(world) {
        let subject = format!("lock {lock_name}");
        tenures.extend(lock.owner.map(|owner| TrackValue {
            subject: subject.clone(),
            track: Text::default(),
            label: name(config, owner),
            certainty: Certainty::Settled,
            kind: TrackKind::Authoritative,
        }));
        for (owner, thread) in threads(world) {
            // Machines that share nothing have locks of the same names.
            let is_here = owner.machine == home.me.0 || home.config.shares_locks;
            if is_here && thread.holds.contains_key(&lock_name) {
                let certainty = if lock.owner == Some(owner) { Certainty::Settled } else { Certainty::Uncertain };
                tenures.push(TrackValue {
                    subject: subject.clone(),
                    track: name(config, owner),
                    label: text!("holding"),
                    certainty,
                    kind: TrackKind::Belief,
                });
            }
        }
    }
    tenures
}

fn threads(world: &World<Mutex>) -> impl Iterator<Item = (Owner, &Thread)> {
    machines(world).flat_map(|machine| {
        let owner = |place: usize| Owner { machine: machine.me.0, thread: place as u8 };
        machine.threads.iter().enumerate().map(move |(place, thread)| (owner(place), thread))
    })
}

pub fn figures(world: &World<Mutex>) -> Vec<Metric> {
    let number = |owner: Owner| u64::from(owner.machine) << 8 | u64::from(owner.thread);
    let owners: Vec<Text> = locks(world)
        .filter_map(|(_, lock_name, lock)| {
            Some(text!("{owner} holds lock {name}", owner = name(*world.config(), lock.owner?), name = lock_name))
        })
        .collect();
    let owners = if owners.is_empty() { text!("none") } else { Text::clauses(owners) };
    let held = locks(world).filter(|(_, _, lock)| lock.owner.is_some());
    let held = held.map(|(home, lock_name, _)| u64::from(home.me.0) << 8 | lock_name.number()).collect();
    let waiting = locks(world).flat_map(|(_, _, lock)| lock.line.iter().map(|owner| number(*owner))).collect();
    let figure = |label, reading, is_main| Metric { label, source: reading, is_main, must_be_zero: false };
    vec![
        figure("Lock owner", MetricSource::Text(owners), true),
        Metric { must_be_zero: true, ..figure("Lost updates", MetricSource::MilestoneCount(UPDATE_LOST), true) },
        figure("Time held", MetricSource::TotalDuration(held), false),
        figure("Longest wait", MetricSource::LongestDuration(waiting), false),
        figure("Acquisitions", MetricSource::MilestoneCount(TAKEN), false),
        figure("Handovers", MetricSource::MilestoneCount(HANDED), false),
    ]
}
