//! Views shared by all systems with leased locks: clients, resources, the lock table and the wait-for graph.

use describe::{Datum, FailpointPreset, Gauge, LockUse, NodeAction, NodeView, Party, Row, TimerPurpose, WaitsFor};
use machines::key_value::Word;
use machines::lock_table::{LockTable, RequestStatus};
use sim::{NodeId, NodeKind, Time, World};
use text::{Text, text};

use super::ownership::{beliefs, gauge, grant, resource_log, token_label};
use crate::Timer;
use crate::acquisition::{Acquisition, AcquisitionState};
use crate::client::Client;
use crate::leased::{LeasedLocks, clients};
use crate::resource::Resource;

pub const CLIENT_FAILPOINTS: &[FailpointPreset] = &[
    FailpointPreset { label: "Pause before its next write", command: "pause", before: "WRITE" },
    FailpointPreset { label: "Crash before accepting a grant", command: "crash", before: "ACCEPT" },
];
pub const SERVER_FAILPOINTS: &[FailpointPreset] =
    &[FailpointPreset { label: "Crash before sending a grant", command: "crash", before: "GRANT" }];

/// Returns `1st`, `2nd`, `11th` and so on.
fn ordinal(position: u32) -> Text {
    match (position % 10, position % 100) {
        (_, 11..=13) | (0 | 4.., _) => text!("{position}th"),
        (1, _) => text!("{position}st"),
        (2, _) => text!("{position}nd"),
        (3, _) => text!("{position}rd"),
    }
}

/// Whether the authoritative table still grants the lock with this token.
fn is_current_token<S: LeasedLocks>(world: &World<S>, resource: &str, token: u64) -> bool {
    grant(world, resource).is_some_and(|grant| grant.token == token)
}

fn role_and_label<S: LeasedLocks>(
    world: &World<S>,
    now: Time,
    resource: &str,
    acquisition: &Acquisition,
) -> (&'static str, Text) {
    // The label names the lock only if there are several.
    let has_several = S::lock_config(world.config()).resources > 1;
    let resource = Text::verbatim(resource);
    let (role, short, long) = match acquisition.state {
        AcquisitionState::Requesting { .. } => ("waiter", text!("requesting"), text!("requesting {resource}")),
        AcquisitionState::Waiting { position, .. } => {
            let position = ordinal(position);
            (
                "waiter",
                text!("waiting, {place}", place = position),
                text!("waiting for {resource}, {place}", place = position),
            )
        }
        AcquisitionState::Holding { .. } => match acquisition.valid_token(now) {
            Some(token) if is_current_token(world, &resource, token) => {
                ("holder", text!("holding #{token}"), text!("holding {resource} #{token}"))
            }
            Some(token) => ("believer", text!("stale lock #{token}"), text!("stale {resource} lock #{token}")),
            None => ("client", text!("lease ran out"), text!("{resource} lease ran out")),
        },
        AcquisitionState::Releasing { token, .. } => {
            ("client", text!("releasing #{token}"), text!("releasing {resource} #{token}"))
        }
        AcquisitionState::Cancelling => ("client", text!("cancelling"), text!("cancelling {resource}")),
    };
    (role, if has_several { long } else { short })
}

pub fn client_view<S: LeasedLocks>(world: &World<S>, id: NodeId, client: &Client) -> NodeView {
    let now = world.host(id).clock.monotonic(world.now());
    let labels: Vec<_> = client
        .acquisitions()
        .map(|(resource, acquisition)| role_and_label(world, now, resource, acquisition))
        .collect();
    let role = ["holder", "believer", "waiter"].into_iter().find(|role| labels.iter().any(|(other, _)| other == role));
    let label = Text::clauses(labels.into_iter().map(|(_, labels)| labels));
    let mut rows = vec![
        Row::new("sends requests to", Text::data(world.roster().name(client.endpoint))),
        Row::new("incarnation", client.incarnation),
    ];
    for (resource, acquisition) in client.acquisitions() {
        let resource = Text::verbatim(resource);
        rows.push(Row::new(text!("request for {resource}"), Text::data(acquisition.request)));
        rows.push(Row::new(text!("lease on {resource}"), Text::data(acquisition.lease)));
        if let AcquisitionState::Holding { is_confirmed, .. } = acquisition.state {
            rows.push(Row::new("lease confirmed", if is_confirmed { "yes" } else { "not yet" }));
        }
    }
    rows.extend(client.writes.values().map(|write| Row::new("writing to", Text::verbatim(&write.resource))));
    let mut gauges = Vec::new();
    for (resource, _) in client.acquisitions() {
        for (timer, label) in [
            (Timer::LocalLease(resource.clone()), "local lease"),
            (Timer::ClientWait(resource.clone()), "wait timeout"),
        ] {
            gauges.extend(gauge(world, id, timer, label.into()));
        }
    }
    gauges.truncate(2);
    let view = NodeView {
        label: if label.is_empty() { text!("client") } else { label },
        role: role.unwrap_or("client").to_owned(),
        gauges,
        rows,
        beliefs: beliefs(world, id, client),
        endpoint: Some(client.endpoint),
        ..NodeView::default()
    };
    view.with_short_label(match role {
        Some("holder") => text!("holder"),
        Some("believer") => text!("stale holder"),
        Some(_) => text!("waiter"),
        None => text!("client"),
    })
}

/// Returns countdowns for the first two lease or offer timers of the lessor's server.
pub fn lessor_gauges<S: LeasedLocks>(world: &World<S>, id: NodeId) -> Vec<Gauge> {
    let Some(table) = S::table(world) else { return Vec::new() };
    let gauges = table.locks().flat_map(|(name, _)| {
        let resource = Text::verbatim(name);
        let lease = gauge(world, id, Timer::Lease(name.clone()), text!("lease on {resource}"));
        let offer = gauge(world, id, Timer::Offer(name.clone()), text!("offer of {resource}"));
        lease.into_iter().chain(offer)
    });
    gauges.take(2).collect()
}

/// Returns inspector rows for one replica of the lock table.
pub fn table_rows<S: LeasedLocks>(world: &World<S>, table: &LockTable) -> Vec<Row> {
    let name = |client: u16| world.roster().name(NodeId(client));
    let mut rows = Vec::new();
    for (resource, lock) in table.locks() {
        let holder = match lock.grant {
            Some(grant) => {
                let holder = format!("{} {}", name(grant.request.client), token_label(grant.token));
                if grant.is_held { text!("held by {holder}") } else { text!("offered to {holder}") }
            }
            None => text!("free"),
        };
        rows.push(Row::new(Text::verbatim(resource), holder));
        if !lock.queue.is_empty() {
            let waiters = Text::list(lock.queue.iter().map(|waiter| Text::data(name(waiter.request.client))));
            rows.push(Row::new("wait queue", waiters));
        }
    }
    rows.push(Row::new("next token", token_label(table.last_token() + 1)));
    rows.push(Row::new("deduplication entries", table.tracked_requests()));
    rows
}

pub fn resource_view<S: LeasedLocks>(world: &World<S>, id: NodeId, resource: &Resource) -> NodeView {
    let mut rows = vec![Row::new("highest token", format!("#{}", resource.fence.highest))];
    rows.extend(resource.fence.value.iter().map(|value| Row::new("value", Text::verbatim(value))));
    for write in resource.fence.writes.iter().rev().take(8) {
        let (token, client) = (write.token, world.roster().name(NodeId(write.from)));
        let outcome = if write.is_accepted { text!("#{token} accepted") } else { text!("#{token} rejected") };
        rows.push(Row::new(outcome, text!("{value} from {client}", value = Text::verbatim(&write.value))));
    }
    NodeView {
        label: text!("resource"),
        data: resource_data(resource.fence.value.as_ref()),
        hidden_label: text!(
            "{name}, highest #{highest}",
            name = Text::verbatim(S::lock_config(world.config()).resource_name(id)),
            highest = resource.fence.highest
        ),
        role: "resource".to_owned(),
        rows,
        resource_log: Some(resource_log(world, resource)),
        ..NodeView::default()
    }
}

/// Describes the action that a timer triggers.
pub fn timer_purpose(timer: &Timer) -> Option<TimerPurpose> {
    Some(match timer {
        Timer::Reconnect => TimerPurpose::fixed("the lock server reconnects to the broker"),
        Timer::Offer(resource) => TimerPurpose::new(
            text!("the offer of lock \"{resource}\" expires", resource = Text::verbatim(resource)),
            "grant_timeout",
        )
        .releasing(text!("lock \"{resource}\"", resource = Text::verbatim(resource))),
        Timer::Retry(_) => TimerPurpose::new("the client retries", "retry"),
        Timer::ClientWait(_) => TimerPurpose::new("the lock request times out", "wait"),
        Timer::Write(_) => TimerPurpose::new("the write times out", "write_timeout"),
        _ => return None,
    })
}

/// Returns the wait-for graph: queued clients wait for the holder in the authoritative table, others for a response.
pub fn waits<S: LeasedLocks>(world: &World<S>) -> Vec<WaitsFor> {
    let table = S::lessor_node(world).and_then(|_| S::table(world));
    let mut waits: Vec<WaitsFor> =
        clients(world).flat_map(|(id, client, _)| pending_requests(world, table, id, client)).collect();
    let Some(table) = table else { return waits };
    for (resource, lock) in table.locks() {
        let Some(grant) = lock.grant else { continue };
        let holder = NodeId(grant.request.client);
        let (resource, token) = (Text::verbatim(resource), grant.token);
        let holds = if grant.is_held {
            text!("holds lock \"{resource}\", #{token}")
        } else {
            text!("was offered lock \"{resource}\", #{token}")
        };
        for waiter in &lock.queue {
            let client = NodeId(waiter.request.client);
            waits.push(WaitsFor {
                waiter: Party::new(Text::default(), text!("waiting for lock \"{resource}\""), Some(client)),
                description: text!("lock \"{resource}\""),
                lock: Some(resource.to_string()),
                from: vec![Party::new(Text::default(), holds.clone(), Some(holder))],
                required: 1,
                blocked_reason: table.find_cycle(client.0).map(|cycle| describe_deadlock(world, &cycle)),
            });
        }
    }
    waits
}

/// Returns the client's requests that have no response, except for lock requests that the table has queued.
fn pending_requests<S: LeasedLocks>(
    world: &World<S>,
    table: Option<&LockTable>,
    id: NodeId,
    client: &Client,
) -> Vec<WaitsFor> {
    let wait_for_response =
        |to: String, from| WaitsFor::new(id, text!("a response to `{command}`", command = Text::verbatim(to)), [from]);
    let is_queued = |request| table.is_some_and(|table| table.status(request) == Some(RequestStatus::Waiting));
    let commands = client.acquisitions().filter_map(|(resource, acquisition)| {
        let label = match acquisition.state {
            AcquisitionState::Requesting { .. } | AcquisitionState::Waiting { .. }
                if !is_queued(acquisition.request) =>
            {
                "lock"
            }
            AcquisitionState::Releasing { .. } => "unlock",
            _ => return None,
        };
        Some(wait_for_response(format!("{label} {resource}"), client.endpoint))
    });
    let writes = client.writes.values().filter_map(|write| {
        Some(wait_for_response(
            format!("write {}", write.resource),
            S::lock_config(world.config()).resource(&write.resource)?,
        ))
    });
    commands.chain(writes).collect()
}

/// Describes a deadlock: which client waits for which lock.
fn describe_deadlock<S: LeasedLocks>(world: &World<S>, cycle: &[(u16, Word)]) -> Text {
    let name = |client: &u16| world.roster().name(NodeId(*client)).to_owned();
    // Each waiter's cycle starts with itself. Rotate it so that all of them get the same text.
    let first = cycle.iter().enumerate().min_by_key(|(_, (client, _))| *client).map_or(0, |(position, _)| position);
    let rotated: Vec<&(u16, Word)> = cycle.iter().cycle().skip(first).take(cycle.len()).collect();
    let waits = Text::clauses(rotated.iter().map(|(client, resource)| {
        text!("{client} waits for lock \"{resource}\"", resource = Text::verbatim(resource), client = name(client))
    }));
    text!("deadlock ({waits}), which only a lease expiry or a wait timeout can break")
}

/// Returns the last value that a resource accepted.
pub fn resource_data(value: Option<&Word>) -> Vec<Datum> {
    value.map(|value| Datum::labelled(text!("value"), value)).into_iter().collect()
}

/// Returns the lock, write and unlock buttons of a client.
pub fn node_actions<S: LeasedLocks>(world: &World<S>, id: NodeId) -> Vec<NodeAction> {
    if world.roster().get(id).kind != NodeKind::Client {
        return Vec::new();
    }
    let requests = clients(world).flat_map(|(id, client, now)| {
        client.acquisitions().map(move |(name, acquisition)| (id, &**name, acquisition.valid_token(now).is_some()))
    });
    let lock = LockUse::of(id, requests);
    vec![lock.lock(), lock.write("Write", "hello"), lock.unlock()]
}

pub fn failpoints<S: LeasedLocks>(world: &World<S>, id: NodeId) -> &'static [FailpointPreset] {
    match world.roster().get(id).kind {
        NodeKind::Client => CLIENT_FAILPOINTS,
        NodeKind::Server => SERVER_FAILPOINTS,
        _ => &[],
    }
}
