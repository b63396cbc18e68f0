//! Who holds what, who waits, and who only believes: by the server's table and by each client's own clock.

use describe::{
    Admission, BelievedLock, Certainty, Gauge, Holder, LockQueueView, Metric, MetricSource, ResourceLog, ResourceWrite,
    TrackKind, TrackValue, Waiter,
};
use machines::key_value::Word;
use machines::lock_table::{Grant, Lock};
use sim::{Health, NodeId, NodeKind, World};
use text::{Text, text};

use crate::Timer;
use crate::acquisition::{Acquisition, Stage};
use crate::client::Client;
use crate::config::{HELD, REFUSED, STALE_ACCEPTED};
use crate::leased::{Leased, armed, clients};
use crate::resource::{self, Resource};

/// What stands next to a resource.
const STAMPS: usize = 7;

pub fn token(number: u64) -> String {
    format!("#{number}")
}

pub fn gauge<S: Leased>(world: &World<S>, id: NodeId, timer: Timer, label: Text) -> Option<Gauge> {
    armed(world, id, timer).map(|armed| Gauge { label, ends_at: armed.fires_at, span: armed.span })
}

/// Who has it, by the word of whoever decides.
pub fn grant<S: Leased>(world: &World<S>, resource: &str) -> Option<Grant> {
    S::table(world)?.grant(resource)
}

fn certainty(grant: Grant) -> Certainty {
    if grant.is_held { Certainty::Settled } else { Certainty::Waiting }
}

/// By resource: who has it, and who stands in line for it.
pub fn queues<S: Leased>(world: &World<S>) -> Vec<LockQueueView> {
    let Some(table) = S::table(world) else { return Vec::new() };
    let name = |client: u16| world.roster().name(NodeId(client)).to_owned();
    let kept = |timer, label| gauge(world, S::keeper(world)?, timer, label);
    let holder = |resource: &str, grant: Grant| {
        let (timer, label) = if grant.is_held {
            (Timer::Lease(resource.into()), text!("lease on {resource}", resource = Text::verbatim(resource)))
        } else {
            (Timer::Offer(resource.into()), text!("offer of {resource}", resource = Text::verbatim(resource)))
        };
        Holder {
            name: name(grant.request.client),
            node: Some(NodeId(grant.request.client)),
            token: Some(token(grant.token)),
            certainty: certainty(grant),
            gauge: kept(timer, label),
        }
    };
    let next_token = Some(token(table.last_token() + 1));
    let queue = |(resource, lock): (&Word, &Lock)| LockQueueView {
        resource: resource.to_string(),
        holders: lock.grant.map(|grant| holder(resource, grant)).into_iter().collect(),
        waiters: lock
            .queue
            .iter()
            .map(|ticket| Waiter {
                name: name(ticket.request.client),
                node: Some(NodeId(ticket.request.client)),
                gauge: kept(Timer::Wait(ticket.request), text!("wait timeout")),
            })
            .collect(),
        next_token: next_token.clone(),
    };
    let queues: Vec<LockQueueView> = table.locks().map(queue).collect();
    if !queues.is_empty() {
        return queues;
    }
    // Before anybody has asked there is no line, but there is something to ask for.
    let free = |id| LockQueueView {
        resource: S::locks(world.config()).resource_name(id).to_owned(),
        holders: Vec::new(),
        waiters: Vec::new(),
        next_token: next_token.clone(),
    };
    world.roster().of_kind(NodeKind::Resource).map(free).collect()
}

/// The token in which a client believes. One that is paused has not looked at its clock since: it still believes.
fn believed<S: Leased>(world: &World<S>, id: NodeId, acquisition: &Acquisition) -> Option<u64> {
    let Stage::Holding { token, .. } = acquisition.stage else { return None };
    let has_stopped = world.host(id).health == Health::Paused;
    let now = world.host(id).clock.monotonic(world.now());
    if has_stopped { Some(token) } else { acquisition.believes(now) }
}

pub fn beliefs<S: Leased>(world: &World<S>, id: NodeId, client: &Client) -> Vec<BelievedLock> {
    let belief = |(resource, acquisition): (&Word, &Acquisition)| {
        let number = believed(world, id, acquisition)?;
        let grant = grant(world, resource).filter(|grant| grant.token == number);
        Some(BelievedLock {
            resource: resource.to_string(),
            token: Some(token(number)),
            certainty: grant.map_or(Certainty::Uncertain, certainty),
            gauge: gauge(world, id, Timer::Belief(resource.clone()), text!("local lease")),
        })
    };
    client.acquisitions().filter_map(belief).collect()
}

/// All who believe, each with what it believes.
fn all_beliefs<S: Leased>(world: &World<S>) -> Vec<(NodeId, BelievedLock)> {
    clients(world)
        .flat_map(|(id, client, _)| beliefs(world, id, client).into_iter().map(move |belief| (id, belief)))
        .collect()
}

pub fn strip<S: Leased>(world: &World<S>, resource: &Resource) -> ResourceLog {
    let skipped = resource.strip.len().saturating_sub(STAMPS);
    ResourceLog {
        title: text!("writes, oldest first"),
        note: text!("highest token seen: #{highest}", highest = resource.highest),
        writes: resource.strip.iter().skip(skipped).map(|write| stamp(world, write)).collect(),
    }
}

fn stamp<S: Leased>(world: &World<S>, write: &resource::Stamp) -> ResourceWrite {
    let admission = match (write.is_accepted, write.token < write.highest) {
        (false, _) => Admission::Rejected,
        (true, true) => Admission::Violation,
        (true, false) => Admission::Accepted,
    };
    let (stale, highest) = (write.token, write.highest);
    let says = match admission {
        Admission::Accepted => None,
        Admission::Rejected => Some(text!("stale #{stale} < #{highest}: rejected")),
        Admission::Violation => Some(text!("stale #{stale} < #{highest}: accepted anyway")),
    };
    ResourceWrite {
        label: token(write.token),
        title: text!(
            "{value} from {client}",
            value = Text::verbatim(&write.value),
            client = world.roster().name(write.client)
        ),
        admission,
        reason: says,
    }
}

/// By resource: who has it by the server's table, then who believes so, then how many wait.
pub fn tenures<S: Leased>(world: &World<S>) -> Vec<TrackValue> {
    let mut tenures = Vec::new();
    let beliefs = all_beliefs(world);
    for id in world.roster().of_kind(NodeKind::Resource) {
        let resource = S::locks(world.config()).resource_name(id);
        if let Some(grant) = grant(world, resource) {
            tenures.push(TrackValue {
                subject: resource.to_owned(),
                track: Text::default(),
                label: format!("{} {}", world.roster().name(NodeId(grant.request.client)), token(grant.token)).into(),
                certainty: certainty(grant),
                kind: TrackKind::Authoritative,
            });
        }
        tenures.extend(beliefs.iter().filter(|(_, belief)| belief.resource == resource).map(|(who, belief)| {
            TrackValue {
                subject: resource.to_owned(),
                track: Text::data(world.roster().name(*who)),
                label: belief.token.clone().unwrap_or_default().into(),
                certainty: belief.certainty,
                kind: TrackKind::Belief,
            }
        }));
        let waiting = S::table(world).map_or(0, |table| table.queue_len(resource));
        if waiting > 0 {
            tenures.push(TrackValue {
                subject: resource.to_owned(),
                track: text!("{resource} waiters", resource = Text::verbatim(resource)),
                label: Text::data(waiting),
                certainty: Certainty::Settled,
                kind: TrackKind::Level,
            });
        }
    }
    tenures
}

pub fn figures<S: Leased>(world: &World<S>) -> Vec<Metric> {
    let beliefs = all_beliefs(world);
    let resources = || world.roster().of_kind(NodeKind::Resource);
    let name = |id: NodeId| S::locks(world.config()).resource_name(id);
    let believers = |id: NodeId| beliefs.iter().filter(|(_, belief)| belief.resource == name(id)).count();
    let twice = resources().filter(|id| believers(*id) > 1).map(|id| u64::from(id.0));
    let grants = || resources().filter_map(|id| Some((id, grant(world, name(id))?)));
    let held = grants().filter(|(_, grant)| grant.is_held).map(|(id, _)| u64::from(id.0));
    let holder = |(_, grant): (NodeId, Grant)| {
        let words = format!("{} {}", world.roster().name(NodeId(grant.request.client)), token(grant.token));
        if grant.is_held { Text::data(words) } else { text!("offered to {holder}", holder = words) }
    };
    let holders: Vec<Text> = grants().map(holder).collect();
    let holders = if holders.is_empty() { text!("none") } else { Text::list(holders) };
    // Requests are numbered by client and life, so that each has a number of its own.
    let lines = S::table(world).into_iter().flat_map(|table| table.locks());
    let waiting = lines.flat_map(|(_, lock)| &lock.queue).map(|ticket| {
        let request = ticket.request;
        u64::from(request.client) << 48 | u64::from(request.incarnation as u16) << 32 | u64::from(request.number)
    });
    let figure = |label, reading, is_main| Metric { label, source: reading, is_main, must_be_zero: false };
    vec![
        figure("Two clients claim the lock", MetricSource::TotalDuration(twice.collect()), true),
        figure("Holder on the server", MetricSource::Text(holders), true),
        figure("Time held", MetricSource::TotalDuration(held.collect()), false),
        figure("Longest wait", MetricSource::LongestDuration(waiting.collect()), false),
        figure("Acquisitions", MetricSource::MilestoneCount(HELD), false),
        figure("Stale writes rejected", MetricSource::MilestoneCount(REFUSED), false),
        Metric {
            must_be_zero: true,
            ..figure("Stale writes accepted", MetricSource::MilestoneCount(STALE_ACCEPTED), false)
        },
    ]
}
