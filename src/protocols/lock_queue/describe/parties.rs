//! What systems that lease locks have in common: clients, resources, the table, and who waits for whom.

use describe::{FailpointPreset, Gauge, NodeAction, NodeView, Party, Row, TimerPurpose, WaitsFor};
use machines::key_value::Word;
use machines::lock_table::{LockTable, RequestStatus};
use sim::{NodeId, NodeKind, Time, World};
use text::{Text, text};

use super::ownership::{beliefs, gauge, grant, strip, token};
use crate::Timer;
use crate::acquisition::{Acquisition, Stage};
use crate::client::Client;
use crate::leased::{Leased, believers, clients};
use crate::resource::Resource;

pub const CLIENT_TRAPS: &[FailpointPreset] = &[
    FailpointPreset { label: "Pause before its next write", command: "pause", before: "WRITE" },
    FailpointPreset { label: "Crash before accepting a grant", command: "crash", before: "ACCEPT" },
];
pub const SERVER_TRAPS: &[FailpointPreset] =
    &[FailpointPreset { label: "Crash before sending a grant", command: "crash", before: "GRANT" }];

/// `1st`, `2nd`, `11th`.
fn ordinal(place: u32) -> Text {
    match (place % 10, place % 100) {
        (_, 11..=13) | (0 | 4.., _) => text!("{place}th"),
        (1, _) => text!("{place}st"),
        (2, _) => text!("{place}nd"),
        (3, _) => text!("{place}rd"),
    }
}

/// Whether this token is given and not taken back, by the word of whoever decides.
fn is_true<S: Leased>(world: &World<S>, resource: &str, token: u64) -> bool {
    grant(world, resource).is_some_and(|grant| grant.token == token)
}

fn standing_words<S: Leased>(
    world: &World<S>,
    now: Time,
    resource: &str,
    acquisition: &Acquisition,
) -> (&'static str, Text) {
    // The label names the lock only if there are several.
    let has_several = S::locks(world.config()).resources > 1;
    let resource = Text::verbatim(resource);
    let (role, short, long) = match acquisition.stage {
        Stage::Asking { .. } => ("waiter", text!("requesting"), text!("requesting {resource}")),
        Stage::Waiting { place, .. } => {
            let place = ordinal(place);
            ("waiter", text!("waiting, {place}"), text!("waiting for {resource}, {place}"))
        }
        Stage::Holding { .. } => match acquisition.believes(now) {
            Some(token) if is_true(world, &resource, token) => {
                ("holder", text!("holding #{token}"), text!("holding {resource} #{token}"))
            }
            Some(token) => ("believer", text!("stale lock #{token}"), text!("stale {resource} lock #{token}")),
            None => ("client", text!("lease ran out"), text!("{resource} lease ran out")),
        },
        Stage::Releasing { token, .. } => {
            ("client", text!("releasing #{token}"), text!("releasing {resource} #{token}"))
        }
        Stage::Cancelling => ("client", text!("cancelling"), text!("cancelling {resource}")),
    };
    (role, if has_several { long } else { short })
}

pub fn client_view<S: Leased>(world: &World<S>, id: NodeId, client: &Client) -> NodeView {
    let now = world.host(id).clock.monotonic(world.now());
    let words: Vec<_> = client
        .acquisitions()
        .map(|(resource, acquisition)| standing_words(world, now, resource, acquisition))
        .collect();
    let role = ["holder", "believer", "waiter"].into_iter().find(|role| words.iter().any(|(other, _)| other == role));
    let label = Text::clauses(words.into_iter().map(|(_, words)| words));
    let mut rows = vec![
        Row::new("sends requests to", Text::data(world.roster().name(client.desk))),
        Row::new("incarnation", client.life),
    ];
    for (resource, acquisition) in client.acquisitions() {
        let resource = Text::verbatim(resource);
        rows.push(Row::new(text!("request for {resource}"), Text::data(acquisition.request)));
        rows.push(Row::new(text!("lease on {resource}"), Text::data(acquisition.lease)));
        if let Stage::Holding { is_confirmed, .. } = acquisition.stage {
            rows.push(Row::new("lease confirmed", if is_confirmed { "yes" } else { "not yet" }));
        }
    }
    rows.extend(client.writes.values().map(|write| Row::new("writing to", Text::verbatim(&write.resource))));
    let mut gauges = Vec::new();
    for (resource, _) in client.acquisitions() {
        for (timer, label) in
            [(Timer::Belief(resource.clone()), "local lease"), (Timer::Patience(resource.clone()), "wait timeout")]
        {
            gauges.extend(gauge(world, id, timer, label.into()));
        }
    }
    gauges.truncate(2);
    NodeView {
        label: if label.is_empty() { text!("client") } else { label },
        role: role.unwrap_or("client").to_owned(),
        gauges,
        rows,
        beliefs: beliefs(world, id, client),
        ..NodeView::default()
    }
}

/// The server that keeps the table: what it adds to its own view.
pub fn keeper_gauges<S: Leased>(world: &World<S>, id: NodeId) -> Vec<Gauge> {
    let Some(table) = S::table(world) else { return Vec::new() };
    let gauges = table.locks().flat_map(|(name, _)| {
        let resource = Text::verbatim(name);
        let lease = gauge(world, id, Timer::Lease(name.clone()), text!("lease on {resource}"));
        let offer = gauge(world, id, Timer::Offer(name.clone()), text!("offer of {resource}"));
        lease.into_iter().chain(offer)
    });
    gauges.take(2).collect()
}

/// A copy of the table, for the inspector.
pub fn table_rows<S: Leased>(world: &World<S>, table: &LockTable) -> Vec<Row> {
    let name = |client: u16| world.roster().name(NodeId(client));
    let mut rows = Vec::new();
    for (resource, lock) in table.locks() {
        let holder = match lock.grant {
            Some(grant) => {
                let holder = format!("{} {}", name(grant.request.client), token(grant.token));
                if grant.is_held { text!("held by {holder}") } else { text!("offered to {holder}") }
            }
            None => text!("free"),
        };
        rows.push(Row::new(Text::verbatim(resource), holder));
        if !lock.queue.is_empty() {
            let line = Text::list(lock.queue.iter().map(|ticket| Text::data(name(ticket.request.client))));
            rows.push(Row::new("wait queue", line));
        }
    }
    rows.push(Row::new("next token", token(table.last_token() + 1)));
    rows.push(Row::new("deduplication entries", table.tracked_requests()));
    rows
}

pub fn resource_view<S: Leased>(world: &World<S>, id: NodeId, resource: &Resource) -> NodeView {
    let mut rows = vec![Row::new("highest token", format!("#{}", resource.highest))];
    rows.extend(resource.value.iter().map(|value| Row::new("value", Text::verbatim(value))));
    for stamp in resource.strip.iter().rev().take(8) {
        let (token, client) = (stamp.token, world.roster().name(stamp.client));
        let outcome = if stamp.is_accepted { text!("#{token} accepted") } else { text!("#{token} rejected") };
        rows.push(Row::new(outcome, text!("{value} from {client}", value = Text::verbatim(&stamp.value))));
    }
    NodeView {
        label: text!(
            "{name}, highest #{highest}",
            name = Text::verbatim(S::locks(world.config()).resource_name(id)),
            highest = resource.highest
        ),
        role: "resource".to_owned(),
        rows,
        resource_log: Some(strip(world, resource)),
        ..NodeView::default()
    }
}

/// What servers and clients do once they have waited long enough.
pub fn limit(timer: &Timer) -> Option<TimerPurpose> {
    Some(match timer {
        Timer::Redial => TimerPurpose::fixed("the lock server reconnects to the broker"),
        Timer::Offer(resource) => TimerPurpose::new(
            text!("the offer of lock \"{resource}\" expires", resource = Text::verbatim(resource)),
            "grant_timeout",
        )
        .releasing(text!("lock \"{resource}\"", resource = Text::verbatim(resource))),
        Timer::Retry(_) => TimerPurpose::new("the client retries", "retry"),
        Timer::Patience(_) => TimerPurpose::new("the lock request times out", "wait"),
        Timer::Write(_) => TimerPurpose::new("the write times out", "write_timeout"),
        _ => return None,
    })
}

/// Who waits for whom: a client for the holder of a lock, by the table of whoever decides, and before that for an answer.
pub fn waits<S: Leased>(world: &World<S>) -> Vec<WaitsFor> {
    let table = S::keeper(world).and_then(|_| S::table(world));
    let mut waits: Vec<WaitsFor> =
        clients(world).flat_map(|(id, client, _)| unanswered(world, table, id, client)).collect();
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
        for ticket in &lock.queue {
            let who = NodeId(ticket.request.client);
            waits.push(WaitsFor {
                waiter: Party::new(Text::default(), text!("waiting for lock \"{resource}\""), Some(who)),
                description: text!("lock \"{resource}\""),
                from: vec![Party::new(Text::default(), holds.clone(), Some(holder))],
                required: 1,
                blocked_reason: table.find_cycle(who.0).map(|circle| circle_words(world, &circle)),
            });
        }
    }
    waits
}

/// What a client has asked and heard nothing of, but for a lock that it is in line for.
fn unanswered<S: Leased>(world: &World<S>, table: Option<&LockTable>, id: NodeId, client: &Client) -> Vec<WaitsFor> {
    let answer =
        |to: String, from| WaitsFor::new(id, text!("a response to `{command}`", command = Text::verbatim(to)), [from]);
    let is_in_line = |request| table.is_some_and(|table| table.status(request) == Some(RequestStatus::Waiting));
    let orders = client.acquisitions().filter_map(|(resource, acquisition)| {
        let word = match acquisition.stage {
            Stage::Asking { .. } | Stage::Waiting { .. } if !is_in_line(acquisition.request) => "lock",
            Stage::Releasing { .. } => "unlock",
            _ => return None,
        };
        Some(answer(format!("{word} {resource}"), client.desk))
    });
    let writes = client.writes.values().filter_map(|write| {
        Some(answer(format!("write {}", write.resource), S::locks(world.config()).resource(&write.resource)?))
    });
    orders.chain(writes).collect()
}

/// Describes a deadlock: which client waits for which lock.
fn circle_words<S: Leased>(world: &World<S>, circle: &[(u16, Word)]) -> Text {
    let name = |client: &u16| world.roster().name(NodeId(*client)).to_owned();
    // Each who waits begins the circle with itself; the sentence is the same for all.
    let first = circle.iter().enumerate().min_by_key(|(_, (client, _))| *client).map_or(0, |(place, _)| place);
    let round: Vec<&(u16, Word)> = circle.iter().cycle().skip(first).take(circle.len()).collect();
    let waits = Text::clauses(round.iter().map(|(client, resource)| {
        text!("{client} waits for lock \"{resource}\"", resource = Text::verbatim(resource), client = name(client))
    }));
    text!("deadlock ({waits}), which only a lease expiry or a wait timeout can break")
}

pub fn verbs<S: Leased>(world: &World<S>, id: NodeId) -> Vec<NodeAction> {
    if world.roster().get(id).kind != NodeKind::Client {
        return Vec::new();
    }
    let holds = believers(world).iter().any(|(who, _, _)| *who == id);
    let without = (!holds).then(|| text!("lock not held"));
    let verb =
        |word, input: &str, refused| NodeAction { label: word, input: input.to_owned(), disabled_reason: refused };
    vec![
        verb("Lock", "lock printer", None),
        verb("Write", "write printer hello", without.clone()),
        verb("Unlock", "unlock printer", without),
    ]
}

pub fn traps<S: Leased>(world: &World<S>, id: NodeId) -> &'static [FailpointPreset] {
    match world.roster().get(id).kind {
        NodeKind::Client => CLIENT_TRAPS,
        NodeKind::Server => SERVER_TRAPS,
        _ => &[],
    }
}
