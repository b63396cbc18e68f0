//! Lock ownership for the stage, the timeline and the metrics: as recorded in the lock and as seen by each thread.

use describe::{BelievedLock, Certainty, Holder, LockView, Metric, MetricSource, TrackKind, TrackValue, Waiter};
use sim::{NodeId, World};
use text::{Text, text};

use crate::config::{ACQUIRED, Config, HANDED_OVER, UPDATE_LOST};
use crate::machine::{FIRST_MACHINE, Machine};
use crate::memory::{Lock, ThreadId};
use crate::program::LockName;
use crate::properties::{locks, machines};
use crate::thread::{Thread, ThreadState};
use crate::{Mutex, Node};

pub fn queues(machine: &Machine) -> Vec<LockView> {
    let queue = |(name, lock): (&LockName, &Lock)| LockView {
        resource: name.to_string(),
        holders: lock.owner.map(|owner| holder(machine.config, owner)).into_iter().collect(),
        waiters: lock.waiters.iter().map(|owner| waiter(machine.config, *owner)).collect(),
        next_token: None,
    };
    machine.memory.locks.iter().map(queue).collect()
}

/// Returns the locks of all machines. If each machine has its own, their names start with the machine's.
pub fn all_locks(world: &World<Mutex>) -> Vec<LockView> {
    let qualified = |machine: &Machine| {
        let mut locks = queues(machine);
        locks.iter_mut().for_each(|lock| lock.resource = lock_name(world, machine, &lock.resource));
        locks
    };
    machines(world).flat_map(qualified).collect()
}

fn lock_name(world: &World<Mutex>, machine: &Machine, name: &str) -> String {
    let is_own = machine.config.machines > 1 && !machine.config.shares_locks;
    if is_own { format!("{} {name}", world.roster().name(machine.me)) } else { name.to_owned() }
}

/// Returns the locks that a machine's live threads believe they hold.
pub fn beliefs(world: &World<Mutex>, machine: &Machine) -> Vec<BelievedLock> {
    let home = if machine.config.shares_locks { FIRST_MACHINE } else { machine.me };
    let owner = |name| world.node(home).and_then(|Node(home)| home.memory.owner(name));
    let mut beliefs = Vec::new();
    for (index, thread) in (0..).zip(&machine.threads).filter(|(_, thread)| thread.state != ThreadState::Dead) {
        beliefs.extend(thread.held_locks.keys().map(|name| BelievedLock {
            resource: lock_name(world, machine, &name.to_string()),
            token: None,
            certainty: if owner(*name) == Some(machine.thread_id(index)) {
                Certainty::Settled
            } else {
                Certainty::Uncertain
            },
            gauge: None,
        }));
    }
    beliefs
}

/// Returns the thread's name, qualified with its machine if there are several.
pub fn thread_name(config: Config, owner: ThreadId) -> Text {
    if config.machines > 1 { owner.qualified_name() } else { owner.text() }
}

/// Like [`thread_name`], for every language: `n2 t1`.
fn plain_name(config: Config, owner: ThreadId) -> String {
    let thread = format!("t{}", owner.thread + 1);
    if config.machines > 1 { format!("n{} {thread}", owner.machine + 1) } else { thread }
}

fn holder(config: Config, owner: ThreadId) -> Holder {
    Holder {
        name: plain_name(config, owner),
        node: Some(NodeId(owner.machine)),
        token: None,
        certainty: Certainty::Settled,
        gauge: None,
    }
}

fn waiter(config: Config, owner: ThreadId) -> Waiter {
    Waiter { name: plain_name(config, owner), node: Some(NodeId(owner.machine)), gauge: None }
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
