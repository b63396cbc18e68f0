//! Lock ownership for the stage, the timeline and the metrics: as recorded in the lock and as seen by each thread.

use describe::{Certainty, Holder, LockView, Metric, MetricSource, TrackKind, TrackValue, Waiter};
use sim::{NodeId, World};
use text::{Text, text};

use crate::Mutex;
use crate::config::{ACQUIRED, Config, HANDED_OVER, UPDATE_LOST};
use crate::machine::Machine;
use crate::memory::{Lock, ThreadId};
use crate::program::LockName;
use crate::properties::{locks, machines};
use crate::thread::Thread;

pub fn queues(machine: &Machine) -> Vec<LockView> {
    let queue = |(name, lock): (&LockName, &Lock)| LockView {
        resource: name.to_string(),
        holders: lock.owner.map(|owner| holder(machine.config, owner)).into_iter().collect(),
        waiters: lock.waiters.iter().map(|owner| waiter(machine.config, *owner)).collect(),
        next_token: None,
    };
    machine.memory.locks.iter().map(queue).collect()
}

/// Returns the thread's name, qualified with its machine if there are several.
pub fn thread_name(config: Config, owner: ThreadId) -> Text {
    if config.machines > 1 { owner.qualified_name() } else { owner.text() }
}

fn holder(config: Config, owner: ThreadId) -> Holder {
    Holder {
        name: thread_name(config, owner).to_string(),
        node: Some(NodeId(owner.machine)),
        token: None,
        certainty: Certainty::Settled,
        gauge: None,
    }
}

fn waiter(config: Config, owner: ThreadId) -> Waiter {
    Waiter { name: thread_name(config, owner).to_string(), node: Some(NodeId(owner.machine)), gauge: None }
}

/// Returns, for each lock, a track for its actual owner and one for each thread that believes it holds the lock.
pub fn tracks(world: &World<Mutex>) -> Vec<TrackValue> {
    let (config, mut tracks) = (*world.config(), Vec::new());
    for (home, lock_name, lock) in locks(world) {
        let subject = format!("lock {lock_name}");
        tracks.extend(lock.owner.map(|owner| TrackValue {
            subject: subject.clone(),
            track: Text::default(),
            label: thread_name(config, owner),
            certainty: Certainty::Settled,
            kind: TrackKind::Authoritative,
        }));
        for (owner, thread) in threads(world) {
            // Independent machines have separate locks with the same names.
            let is_same_lock = owner.machine == home.me.0 || home.config.shares_locks;
            if is_same_lock && thread.held_locks.contains_key(&lock_name) {
                let certainty = if lock.owner == Some(owner) { Certainty::Settled } else { Certainty::Uncertain };
                tracks.push(TrackValue {
                    subject: subject.clone(),
                    track: thread_name(config, owner),
                    label: text!("holding"),
                    certainty,
                    kind: TrackKind::Belief,
                });
            }
        }
    }
    tracks
}

fn threads(world: &World<Mutex>) -> impl Iterator<Item = (ThreadId, &Thread)> {
    machines(world).flat_map(|machine| {
        let owner = |index: usize| ThreadId { machine: machine.me.0, thread: index as u8 };
        machine.threads.iter().enumerate().map(move |(index, thread)| (owner(index), thread))
    })
}

pub fn metrics(world: &World<Mutex>) -> Vec<Metric> {
    let key = |owner: ThreadId| u64::from(owner.machine) << 8 | u64::from(owner.thread);
    let owners: Vec<Text> = locks(world)
        .filter_map(|(_, lock_name, lock)| {
            Some(text!(
                "{owner} holds lock {name}",
                owner = thread_name(*world.config(), lock.owner?),
                name = lock_name
            ))
        })
        .collect();
    let owners = if owners.is_empty() { text!("none") } else { Text::clauses(owners) };
    let held = locks(world).filter(|(_, _, lock)| lock.owner.is_some());
    let held = held.map(|(home, lock_name, _)| u64::from(home.me.0) << 8 | lock_name.number()).collect();
    let waiting = locks(world).flat_map(|(_, _, lock)| lock.waiters.iter().map(|owner| key(*owner))).collect();
    let metric = |label, source, is_main| Metric { label, source, is_main, must_be_zero: false };
    vec![
        metric("Lock owner", MetricSource::Text(owners), true),
        Metric { must_be_zero: true, ..metric("Lost updates", MetricSource::MilestoneCount(UPDATE_LOST), true) },
        metric("Time held", MetricSource::TotalDuration(held), false),
        metric("Longest wait", MetricSource::LongestDuration(waiting), false),
        metric("Acquisitions", MetricSource::MilestoneCount(ACQUIRED), false),
        metric("Handovers", MetricSource::MilestoneCount(HANDED_OVER), false),
    ]
}
