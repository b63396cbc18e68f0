//! Lock ownership for the stage, the timeline and the metrics: in the server's table, and as each client sees it.

use describe::{
    Admission, BelievedLock, Certainty, Gauge, Holder, LockView, Metric, MetricSource, ResourceLog, ResourceWrite,
    TrackKind, TrackValue, Waiter, with_free_locks,
};
use machines::fence::FencedWrite;
use machines::key_value::Word;
use machines::lock_table::{Grant, Lock, LockTable};
use sim::{Health, NodeId, NodeKind, World};
use text::{Text, text};

use crate::Timer;
use crate::acquisition::{Acquisition, AcquisitionState};
use crate::client::Client;
use crate::config::{OFFERED, STALE_WRITE_ACCEPTED, STALE_WRITE_REFUSED};
use crate::leased::{LeasedLocks, clients, find_timer};
use crate::resource::Resource;

const MAX_WRITES_SHOWN: usize = 7;

pub fn token_label(number: u64) -> String {
    format!("#{number}")
}

/// Returns a countdown for the node's timer, if it is set.
pub fn gauge<S: LeasedLocks>(world: &World<S>, id: NodeId, timer: Timer, label: Text) -> Option<Gauge> {
    find_timer(world, id, timer).map(|pending| Gauge { label, ends_at: pending.fires_at, span: pending.span })
}

/// Returns the current grant of a lock, according to the authoritative table.
pub fn grant<S: LeasedLocks>(world: &World<S>, resource: &str) -> Option<Grant> {
    S::table(world)?.grant(resource)
}

fn certainty(grant: Grant) -> Certainty {
    if grant.is_held { Certainty::Settled } else { Certainty::Waiting }
}

/// Returns the holder and the wait queue of each lock.
pub fn queues<S: LeasedLocks>(world: &World<S>) -> Vec<LockView> {
    S::table(world).map_or_else(Vec::new, |table| queues_in(world, table))
}

/// Returns every resource's lock in `table`, including the free ones.
pub fn all_locks<S: LeasedLocks>(world: &World<S>, table: &LockTable) -> Vec<LockView> {
    let config = S::lock_config(world.config());
    let names = world.roster().of_kind(NodeKind::Resource).map(|id| config.resource_name(id).to_owned());
    with_free_locks(queues_in(world, table), names)
}

fn queues_in<S: LeasedLocks>(world: &World<S>, table: &LockTable) -> Vec<LockView> {
    let name = |client: u16| world.roster().name(NodeId(client)).to_owned();
    let lessor_gauge = |timer, label| gauge(world, S::lessor_node(world)?, timer, label);
    let holder = |resource: &str, grant: Grant| {
        let (timer, label) = if grant.is_held {
            (Timer::Lease(resource.into()), text!("lease on {resource}", resource = Text::verbatim(resource)))
        } else {
            (Timer::Offer(resource.into()), text!("offer of {resource}", resource = Text::verbatim(resource)))
        };
        Holder {
            name: name(grant.request.client),
            node: Some(NodeId(grant.request.client)),
            token: Some(token_label(grant.token)),
            certainty: certainty(grant),
            gauge: lessor_gauge(timer, label),
        }
    };
    let next_token = Some(token_label(table.last_token() + 1));
    let queue = |(resource, lock): (&Word, &Lock)| LockView {
        resource: resource.to_string(),
        holders: lock.grant.map(|grant| holder(resource, grant)).into_iter().collect(),
        waiters: lock
            .queue
            .iter()
            .map(|waiter| Waiter {
                name: name(waiter.request.client),
                node: Some(NodeId(waiter.request.client)),
                gauge: lessor_gauge(Timer::Wait(waiter.request), text!("wait timeout")),
            })
            .collect(),
        next_token: next_token.clone(),
    };
    let queues: Vec<LockView> = table.locks().map(queue).collect();
    if !queues.is_empty() {
        return queues;
    }
    // Before the first request the table is empty; show every lock as free.
    let free = |id| LockView {
        resource: S::lock_config(world.config()).resource_name(id).to_owned(),
        holders: Vec::new(),
        waiters: Vec::new(),
        next_token: next_token.clone(),
    };
    world.roster().of_kind(NodeKind::Resource).map(free).collect()
}

/// Returns the token that a client believes is valid. A paused client cannot check its clock, so it keeps believing.
fn believed_token<S: LeasedLocks>(world: &World<S>, id: NodeId, acquisition: &Acquisition) -> Option<u64> {
    let AcquisitionState::Holding { token, .. } = acquisition.state else { return None };
    let is_paused = world.host(id).health == Health::Paused;
    let now = world.host(id).clock.monotonic(world.now());
    if is_paused { Some(token) } else { acquisition.valid_token(now) }
}

/// Returns the locks that the client believes it holds. Those that the table disagrees with are uncertain.
pub fn beliefs<S: LeasedLocks>(world: &World<S>, id: NodeId, client: &Client) -> Vec<BelievedLock> {
    let belief = |(resource, acquisition): (&Word, &Acquisition)| {
        let number = believed_token(world, id, acquisition)?;
        let grant = grant(world, resource).filter(|grant| grant.token == number);
        Some(BelievedLock {
            resource: resource.to_string(),
            token: Some(token_label(number)),
            // While every server is down, nothing can take the lock away.
            certainty: if S::table(world).is_some() {
                grant.map_or(Certainty::Uncertain, certainty)
            } else {
                Certainty::Settled
            },
            gauge: gauge(world, id, Timer::LocalLease(resource.clone()), text!("local lease")),
        })
    };
    client.acquisitions().filter_map(belief).collect()
}

/// Returns the believed locks of every client.
pub fn all_beliefs<S: LeasedLocks>(world: &World<S>) -> Vec<(NodeId, BelievedLock)> {
    clients(world)
        .flat_map(|(id, client, _)| beliefs(world, id, client).into_iter().map(move |belief| (id, belief)))
        .collect()
}

/// Returns the most recent writes to a resource.
pub fn resource_log<S: LeasedLocks>(world: &World<S>, resource: &Resource) -> ResourceLog {
    let skipped = resource.fence.writes.len().saturating_sub(MAX_WRITES_SHOWN);
    ResourceLog {
        title: text!("writes, oldest first"),
        note: text!("highest token seen: #{highest}", highest = resource.fence.highest),
        writes: resource.fence.writes.iter().skip(skipped).map(|write| write_view(world, write)).collect(),
    }
}

fn write_view<S: LeasedLocks>(world: &World<S>, write: &FencedWrite) -> ResourceWrite {
    let admission = match (write.is_accepted, write.token < write.highest) {
        (false, _) => Admission::Rejected,
        (true, true) => Admission::Violation,
        (true, false) => Admission::Accepted,
    };
    let (stale, highest) = (write.token, write.highest);
    let reason = match admission {
        Admission::Accepted => None,
        Admission::Rejected => Some(text!("stale #{stale} < #{highest}: rejected")),
        Admission::Violation => Some(text!("stale #{stale} < #{highest}: accepted anyway")),
    };
    ResourceWrite {
        label: token_label(write.token),
        title: text!(
            "{value} from {client}",
            value = Text::verbatim(&write.value),
            client = world.roster().name(NodeId(write.from))
        ),
        admission,
        reason,
    }
}

/// Returns, for each lock, tracks for its holder in the table, for each client that believes it holds it, and for the
/// queue length.
pub fn tracks<S: LeasedLocks>(world: &World<S>) -> Vec<TrackValue> {
    let mut tracks = Vec::new();
    let beliefs = all_beliefs(world);
    for id in world.roster().of_kind(NodeKind::Resource) {
        let resource = S::lock_config(world.config()).resource_name(id);
        if let Some(grant) = grant(world, resource) {
            tracks.push(TrackValue {
                subject: resource.to_owned(),
                track: Text::default(),
                label: format!("{} {}", world.roster().name(NodeId(grant.request.client)), token_label(grant.token))
                    .into(),
                certainty: certainty(grant),
                kind: TrackKind::Authoritative,
            });
        }
        tracks.extend(beliefs.iter().filter(|(_, belief)| belief.resource == resource).map(|(client, belief)| {
            TrackValue {
                subject: resource.to_owned(),
                track: Text::data(world.roster().name(*client)),
                label: belief.token.clone().unwrap_or_default().into(),
                certainty: belief.certainty,
                kind: TrackKind::Belief,
            }
        }));
        let waiting = S::table(world).map_or(0, |table| table.queue_len(resource));
        if waiting > 0 {
            tracks.push(TrackValue {
                subject: resource.to_owned(),
                track: text!("{resource} waiters", resource = Text::verbatim(resource)),
                label: Text::data(waiting),
                certainty: Certainty::Settled,
                kind: TrackKind::Level,
            });
        }
    }
    tracks
}

/// Returns the run's lock metrics, such as the time during which two clients claim one lock.
pub fn metrics<S: LeasedLocks>(world: &World<S>) -> Vec<Metric> {
    let beliefs = all_beliefs(world);
    let resources = || world.roster().of_kind(NodeKind::Resource);
    let name = |id: NodeId| S::lock_config(world.config()).resource_name(id);
    let belief_count = |id: NodeId| beliefs.iter().filter(|(_, belief)| belief.resource == name(id)).count();
    let contested = resources().filter(|id| belief_count(*id) > 1).map(|id| u64::from(id.0));
    let grants = || resources().filter_map(|id| Some((id, grant(world, name(id))?)));
    let held = grants().filter(|(_, grant)| grant.is_held).map(|(id, _)| u64::from(id.0));
    let holder = |(_, grant): (NodeId, Grant)| {
        let label = format!("{} {}", world.roster().name(NodeId(grant.request.client)), token_label(grant.token));
        if grant.is_held { Text::data(label) } else { text!("offered to {holder}", holder = label) }
    };
    let holders: Vec<Text> = grants().map(holder).collect();
    let holders = if holders.is_empty() { text!("none") } else { Text::list(holders) };
    // Client, incarnation and number together identify a request.
    let locks = S::table(world).into_iter().flat_map(|table| table.locks());
    let waiting = locks.flat_map(|(_, lock)| &lock.queue).map(|waiter| {
        let request = waiter.request;
        u64::from(request.client) << 48 | u64::from(request.incarnation as u16) << 32 | u64::from(request.number)
    });
    let metric = |label, source, is_main| Metric { label, source, is_main, must_be_zero: false };
    vec![
        metric("Time with two holders", MetricSource::TotalDuration(contested.collect()), true),
        metric("Holder on the server", MetricSource::Text(holders), true),
        metric("Time held", MetricSource::TotalDuration(held.collect()), false),
        metric("Longest wait", MetricSource::LongestDuration(waiting.collect()), false),
        metric("Grants", MetricSource::MilestoneCount(OFFERED), false),
        metric("Stale writes rejected", MetricSource::MilestoneCount(STALE_WRITE_REFUSED), false),
        Metric {
            must_be_zero: true,
            ..metric("Stale writes accepted", MetricSource::MilestoneCount(STALE_WRITE_ACCEPTED), false)
        },
    ]
}
