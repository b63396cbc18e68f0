//! The whole: which side of a split can go on, and who waits for whom.

use describe::reachability::{Reachability, unambiguous_server};
use describe::{NodeGroup, Requirement, TimerPurpose, WaitsFor};
use sim::{NodeId, World};
use text::{Text, text};

use super::{is_primary, server};
use crate::config::Durability;
use crate::invariants::servers;
use crate::node::{Duty, Node};
use crate::{Replication, Timer};

/// The sides of a split; none unless servers are split.
pub fn territories(world: &World<Replication>) -> Vec<NodeGroup> {
    let servers = world.config().servers();
    let home = |client| unambiguous_server(world, client, (0..servers).map(NodeId));
    let sides = Reachability::of(world, &|id| id.0 < servers, &home).sides();
    sides.into_iter().map(|side| territory(world, side)).collect()
}

fn territory(world: &World<Replication>, members: Vec<NodeId>) -> NodeGroup {
    let all = world.config().servers();
    let here: Vec<NodeId> = members.iter().copied().filter(|id| id.0 < all).collect();
    let up = here.iter().filter(|id| world.host(**id).is_up()).count();
    let primaries: Vec<Text> = here
        .iter()
        .filter(|id| server(world, **id).is_some_and(is_primary) && world.host(**id).is_up())
        .map(|id| Text::data(world.roster().name(*id)))
        .collect();
    let needed = match world.config().durability {
        Durability::Required => world.config().needed(),
        Durability::Preferred => 0,
    };
    let enough = up > usize::from(needed);
    let able = enough && !primaries.is_empty();
    let says = match (primaries.is_empty(), enough) {
        (true, _) => text!("no primary"),
        (false, true) => text!("primary {names}, writable", names = Text::list(primaries)),
        (false, false) => text!("primary {names}, writes rejected", names = Text::list(primaries)),
    };
    NodeGroup { share: Some((here.len() as u32, all.into())), label: says, members, can_progress: able }
}

/// A primary, and around it as many backups as its writes must have. Nobody takes its place unless a person says so.
pub fn needs(world: &World<Replication>) -> Vec<Requirement> {
    let config = world.config();
    let Some(newest) = world.ghost().newest() else { return Vec::new() };
    let primary = newest.primary;
    let leads = server(world, primary).is_some_and(is_primary) && world.host(primary).is_up();
    let mut needs = vec![Requirement::one_of("primary", [primary], leads)];
    if leads && config.durability == Durability::Required && config.needed() > 0 {
        let backups = (0..config.servers()).map(NodeId).filter(|id| *id != primary);
        let reached =
            backups.clone().filter(|id| world.host(*id).is_up() && world.network().is_connected(primary, *id));
        let is_met = reached.count() >= usize::from(config.needed());
        needs.push(Requirement {
            threshold: config.needed().into(),
            ..Requirement::one_of("enough backups", backups, is_met).reachable_from(primary)
        });
    }
    needs
}

/// What servers and clients do once they have waited long enough.
pub fn limit(timer: &Timer) -> Option<TimerPurpose> {
    Some(match timer {
        Timer::Silence => TimerPurpose::new("suspects that its primary has failed", "failure_timeout"),
        Timer::Redial(_) => TimerPurpose::fixed("reconnects to a backup"),
        Timer::Request => TimerPurpose::new("times out its request", "request_timeout"),
        Timer::Retry => TimerPurpose::fixed("tries another server"),
        Timer::Wait(_) => TimerPurpose::new("falls back to asynchronous replication", "semi_sync_timeout"),
        Timer::Heartbeat => return None,
    })
}

pub fn waits(world: &World<Replication>) -> Vec<WaitsFor> {
    let mut waits = Vec::new();
    for id in world.roster().ids() {
        if let Some(Node::Client(client)) = world.node(id) {
            let asked = client.current.as_ref();
            waits.extend(asked.map(|asked| {
                let op = Text::verbatim(asked.op.to_string());
                WaitsFor::new(id, text!("a response to {op}"), [asked.target])
            }));
        }
    }
    waits.extend(servers(world).filter_map(|id| server_waits(world, id)));
    waits
}

fn server_waits(world: &World<Replication>, id: NodeId) -> Option<WaitsFor> {
    let server = server(world, id)?;
    match &server.duty {
        Duty::Primary(primary) => {
            let index = primary.confirmed + 1;
            if primary.is_alone || index > server.journal.durable() {
                return None;
            }
            let behind = primary.followers.iter().filter(|(_, follower)| follower.held < index);
            let from: Vec<NodeId> = behind.map(|(peer, _)| *peer).collect();
            let held = primary.followers.len() - from.len();
            let missing = usize::from(server.config.needed()).saturating_sub(held);
            let what = if missing == 1 {
                text!("1 more acknowledgement of write {index}")
            } else {
                text!("{missing} more acknowledgements of write {index}")
            };
            Some(WaitsFor::new(id, what, from).requiring(missing.max(1) as u32))
        }
        Duty::Backup(backup) if backup.suspects => {
            Some(WaitsFor::new(id, "its primary or a failover", server.promotion.primary))
        }
        Duty::Backup(_) => None,
    }
}
