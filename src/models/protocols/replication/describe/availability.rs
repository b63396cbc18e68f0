//! Availability: which side of a partition accepts writes, and which nodes are waiting for which.

use describe::reachability::{Reachability, unambiguous_server};
use describe::service::{Problem, can_talk, server_list};
use describe::{Availability, Deadline, NodeGroup, Requirement, ServiceState, TimerPurpose, WaitsFor, deadlines};
use sim::{NodeId, World};
use text::{Text, text};

use super::{is_primary, server};
use crate::config::Durability;
use crate::node::{Node, ServerRole};
use crate::properties::servers;
use crate::{Replication, Timer};

impl Availability for Replication {
    const HARMS: &'static [(&'static str, &'static str)] = &[
        ("acknowledged_writes_survive", "an acknowledged write was left on too few disks"),
        ("prefixes_agree", "servers applied different writes"),
        ("reads_are_monotonic", "a client read older data than before"),
        ("one_primary_per_epoch", "two primaries were promoted at once"),
    ];

    fn service(world: &World<Self>) -> ServiceState {
        let mut service = ServiceState::of_running(world);
        let primaries: Vec<NodeId> =
            service.serving.iter().copied().filter(|id| server(world, *id).is_some_and(is_primary)).collect();
        let has_backups = service.serving.len() > primaries.len();
        let writable: Vec<NodeId> = primaries.iter().copied().filter(|id| accepts_writes(world, *id)).collect();
        let names = server_list(world, &primaries);
        let problem = match (primaries.len(), writable.len()) {
            (0, _) if is_promoting(world) => Some(Problem::new(text!("no primary yet: writes must wait"))),
            (0, _) if has_backups => Some(Problem::new(text!("no primary: promote a backup"))),
            (0, _) => Some(Problem::new(text!("no server is running"))),
            (1, 0) => {
                Some(Problem::new(text!("the primary {primary} has too few backups to accept writes", primary = names)))
            }
            (1, _) => None,
            (2, 2) => Some(Problem::harmful(text!("two primaries accept writes: {names}"))),
            (_, 2..) => Some(Problem::harmful(text!(
                "several primaries accept writes: {names}",
                names = server_list(world, &writable)
            ))),
            (_, 1) => Some(Problem::new(text!(
                "{names} act as the primary, but only {writable} accepts writes",
                writable = server_list(world, &writable)
            ))),
            (_, 0) => Some(Problem::new(text!("{names} act as the primary, but none accepts writes"))),
        };
        let labels = [
            (&writable, text!("accepts writes")),
            (&primaries, text!("cannot commit")),
            (&service.serving, text!("no primary")),
        ];
        service.side_labels =
            labels.iter().flat_map(|(ids, label)| ids.iter().map(|id| (*id, label.clone()))).collect();
        let summary =
            writable.first().filter(|_| problem.is_none()).map(|primary| replication_summary(world, *primary));
        // A client that gets a rejection does not try another server.
        let is_stuck = |id: &NodeId| {
            let Some(Node::Client(client)) = world.node(*id) else { return false };
            let primary = client.primary;
            primaries.contains(&primary) && !writable.contains(&primary) && can_talk(world, *id, primary)
        };
        service.stuck = world.roster().ids().filter(is_stuck).collect();
        ServiceState { serving: writable, summary, problem, ..service }
    }

    fn waits(world: &World<Self>) -> Vec<WaitsFor> {
        waits(world)
    }

    fn requirements(world: &World<Self>) -> Vec<Requirement> {
        requirements(world)
    }

    fn deadlines(world: &World<Self>) -> Vec<Deadline> {
        deadlines(world, timer_purpose)
    }
}

/// The running servers that a primary reaches and that accept its writes.
fn reachable_backups(world: &World<Replication>, primary: NodeId) -> Vec<NodeId> {
    let epoch = |id| server(world, id).map(|server| server.promotion.number);
    servers(world)
        .filter(|id| *id != primary && can_talk(world, primary, *id) && epoch(*id) <= epoch(primary))
        .collect()
}

fn accepts_writes(world: &World<Replication>, primary: NodeId) -> bool {
    let config = world.config();
    config.durability == Durability::Preferred
        || reachable_backups(world, primary).len() >= usize::from(config.required_acks())
}

/// Whether a running backup is about to become the primary: it was promoted, or is the first primary and starting.
fn is_promoting(world: &World<Replication>) -> bool {
    let mut running = servers(world).filter(|id| world.host(*id).is_up()).filter_map(|id| server(world, id));
    running.any(|server| match &server.role {
        ServerRole::Backup(backup) => backup.was_promoted || server.promotion.primary == Some(server.me),
        ServerRole::Primary(_) => false,
    })
}

fn replication_summary(world: &World<Replication>, id: NodeId) -> Text {
    let (primary, backups) = (world.roster().name(id), reachable_backups(world, id));
    if backups.is_empty() {
        text!("the primary {primary} accepts writes without a backup")
    } else {
        text!(
            "the primary {primary} accepts writes and replicates to {backups}",
            backups = server_list(world, &backups)
        )
    }
}

/// Returns the sides of a partition; empty unless the servers are partitioned.
pub fn node_groups(world: &World<Replication>) -> Vec<NodeGroup> {
    let servers = world.config().server_count();
    let home = |client| unambiguous_server(world, client, (0..servers).map(NodeId));
    let sides = Reachability::of(world, &|id| id.0 < servers, &home).sides();
    sides.into_iter().map(|side| node_group(world, side)).collect()
}

fn node_group(world: &World<Replication>, members: Vec<NodeId>) -> NodeGroup {
    let server_count = world.config().server_count();
    let local_servers: Vec<NodeId> = members.iter().copied().filter(|id| id.0 < server_count).collect();
    let up = local_servers.iter().filter(|id| world.host(**id).is_up()).count();
    let primaries: Vec<Text> = local_servers
        .iter()
        .filter(|id| server(world, **id).is_some_and(is_primary) && world.host(**id).is_up())
        .map(|id| Text::data(world.roster().name(*id)))
        .collect();
    let needed = match world.config().durability {
        Durability::Required => world.config().required_acks(),
        Durability::Preferred => 0,
    };
    let enough = up > usize::from(needed);
    let can_progress = enough && !primaries.is_empty();
    let label = match (primaries.is_empty(), enough) {
        (true, _) => text!("no primary"),
        (false, true) => text!("primary {names}, writable", names = Text::list(primaries)),
        (false, false) => text!("primary {names}, writes rejected", names = Text::list(primaries)),
    };
    NodeGroup { share: Some((local_servers.len() as u32, server_count.into())), label, members, can_progress }
}

/// Progress requires the primary and enough reachable backups. Only the operator can replace the primary.
pub fn requirements(world: &World<Replication>) -> Vec<Requirement> {
    let config = world.config();
    let Some(newest) = world.ghost().newest_epoch() else { return Vec::new() };
    let primary = newest.primary;
    let has_primary = server(world, primary).is_some_and(is_primary) && world.host(primary).is_up();
    let mut requirements = vec![Requirement::one_of("primary", [primary], has_primary)];
    if has_primary && config.durability == Durability::Required && config.required_acks() > 0 {
        let backups = (0..config.server_count()).map(NodeId).filter(|id| *id != primary);
        let reachable =
            backups.clone().filter(|id| world.host(*id).is_up() && world.network().is_connected(primary, *id));
        let is_met = reachable.count() >= usize::from(config.required_acks());
        requirements.push(Requirement {
            threshold: config.required_acks().into(),
            ..Requirement::one_of("enough backups", backups, is_met).reachable_from(primary)
        });
    }
    requirements
}

/// Describes the action that a timer triggers.
pub fn timer_purpose(timer: &Timer) -> Option<TimerPurpose> {
    Some(match timer {
        Timer::Failure => TimerPurpose::new("suspects that its primary has failed", "failure_timeout"),
        Timer::Reconnect(_) => TimerPurpose::fixed("reconnects to a backup"),
        Timer::Request => TimerPurpose::new("times out its request", "request_timeout"),
        Timer::Retry => TimerPurpose::fixed("tries another server"),
        Timer::SemiSync(_) => TimerPurpose::new("falls back to asynchronous replication", "semi_sync_timeout"),
        Timer::Heartbeat => return None,
    })
}

pub fn waits(world: &World<Replication>) -> Vec<WaitsFor> {
    let mut waits = Vec::new();
    for id in world.roster().ids() {
        if let Some(Node::Client(client)) = world.node(id) {
            let pending = client.pending.as_ref();
            waits.extend(pending.map(|pending| {
                let op = Text::verbatim(pending.op.to_string());
                WaitsFor::new(id, text!("a response to {op}"), [pending.target])
            }));
        }
    }
    waits.extend(servers(world).filter_map(|id| server_waits(world, id)));
    waits
}

fn server_waits(world: &World<Replication>, id: NodeId) -> Option<WaitsFor> {
    let server = server(world, id)?;
    match &server.role {
        ServerRole::Primary(primary) => {
            let index = primary.confirmed + 1;
            if primary.is_async_fallback || index > server.journal.durable_index() {
                return None;
            }
            let behind = primary.backups.iter().filter(|(_, peer_state)| peer_state.flushed < index);
            let from: Vec<NodeId> = behind.map(|(peer, _)| *peer).collect();
            let acks = primary.backups.len() - from.len();
            let missing = usize::from(server.config.required_acks()).saturating_sub(acks);
            let description = if missing == 1 {
                text!("1 more acknowledgement of write {index}")
            } else {
                text!("{missing} more acknowledgements of write {index}")
            };
            Some(WaitsFor::new(id, description, from).requiring(missing.max(1) as u32))
        }
        ServerRole::Backup(backup) if backup.suspects_primary => {
            Some(WaitsFor::new(id, "its primary or a failover", server.promotion.primary))
        }
        ServerRole::Backup(_) => None,
    }
}
