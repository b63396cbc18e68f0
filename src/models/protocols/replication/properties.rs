//! Properties. Each is vacuous until the run has exercised it.

use sim::{NodeId, Property, PropertyResult, World};
use text::{Text, text};

use super::Replication;
use super::config::Mode;
use super::log::Position;
use super::node::{Node, ServerRole};

pub const PROPERTIES: &[Property<Replication>] = &[
    Property::always(
        "acknowledged_writes_survive",
        "An acknowledged write is on the primary and on as many backups as the mode requires (none if its wait \
               was cut short). Except in synchronous mode, this ends when a server without the write is promoted",
        acknowledged_writes_survive,
    ),
    Property::always(
        "prefixes_agree",
        "Servers that have applied the log up to the same position have the same state",
        prefixes_agree,
    ),
    Property::always(
        "reads_are_monotonic",
        "Monotonic reads: within a session, a client never sees an older state than before",
        reads_are_monotonic,
    ),
    Property::always("one_primary_per_epoch", "There is at most one primary per epoch", one_primary_per_epoch),
    Property::sometimes("a_write_is_acknowledged", "At least one write is acknowledged", a_write_is_acknowledged),
    Property::eventually(
        "backups_catch_up",
        "After faults heal, every server catches up with the newest primary",
        backups_catch_up,
    ),
];

fn violated(message: Text, nodes: Vec<NodeId>) -> PropertyResult {
    PropertyResult::Violated { message, nodes }
}

pub fn servers(world: &World<Replication>) -> impl Iterator<Item = NodeId> + use<> {
    (0..world.config().server_count()).map(NodeId)
}

/// Whether the write would survive if `server` crashed now.
pub fn is_durable_on(world: &World<Replication>, server: NodeId, position: Position) -> bool {
    world.host(server).disk.stable().contains(position)
}

/// Checks only each epoch's newest acknowledged write and newest confirmed write: a log that contains an entry
/// contains all earlier ones.
fn acknowledged_writes_survive(world: &World<Replication>) -> PropertyResult {
    let (ghost, config) = (world.ghost(), world.config());
    let min_replicas = usize::from(config.required_acks()) + 1;
    let is_unconditional = config.mode == Mode::Synchronous;
    let mut verdict = PropertyResult::Vacuous;
    for epoch in &ghost.epochs {
        let confirmed = if is_unconditional { epoch.acknowledged } else { epoch.guaranteed };
        for (position, min_replicas) in [(confirmed, min_replicas), (epoch.guaranteed_on_primary, 1)] {
            let Some(position) = position else { continue };
            verdict = check_replicas(world, position, min_replicas);
            if verdict != PropertyResult::Holds {
                return verdict;
            }
        }
    }
    verdict
}

/// Checks that a write is on at least `min_replicas` disks, including the newest primary's.
fn check_replicas(world: &World<Replication>, position: Position, min_replicas: usize) -> PropertyResult {
    let missing: Vec<NodeId> = servers(world).filter(|server| !is_durable_on(world, *server, position)).collect();
    let replicas = usize::from(world.config().server_count()) - missing.len();
    if replicas < min_replicas {
        let message =
            text!("acknowledged write {position} has too few replicas: {replicas} of {min_replicas} required");
        return violated(message, missing);
    }
    if let Some(newest) = world.ghost().newest_epoch().filter(|newest| missing.contains(&newest.primary)) {
        let name = world.roster().name(newest.primary);
        return violated(text!("acknowledged write {position} is missing on primary {name}"), missing);
    }
    PropertyResult::Holds
}

fn prefixes_agree(world: &World<Replication>) -> PropertyResult {
    match world.ghost().divergence {
        Some((position, node)) => {
            let name = world.roster().name(node);
            violated(
                text!("{name} has diverged: its state differs after applying the log up to {position}"),
                vec![node],
            )
        }
        None if !world.ghost().compared_states => PropertyResult::Vacuous,
        None => PropertyResult::Holds,
    }
}

fn reads_are_monotonic(world: &World<Replication>) -> PropertyResult {
    match world.ghost().session_regression {
        Some((client, previous, current)) => {
            let name = world.roster().name(client);
            violated(text!("{name} saw position {previous}, then got a response from position {current}"), vec![client])
        }
        None if !world.ghost().compared_session_positions => PropertyResult::Vacuous,
        None => PropertyResult::Holds,
    }
}

fn one_primary_per_epoch(world: &World<Replication>) -> PropertyResult {
    match world.ghost().two_primaries {
        Some((promotion, one, other)) => {
            let (a, b) = (world.roster().name(one), world.roster().name(other));
            violated(text!("{a} and {b} were both primary in epoch {promotion}"), vec![one, other])
        }
        None if world.ghost().epochs.is_empty() => PropertyResult::Vacuous,
        None => PropertyResult::Holds,
    }
}

fn a_write_is_acknowledged(world: &World<Replication>) -> PropertyResult {
    if world.ghost().acknowledged.is_empty() { PropertyResult::Vacuous } else { PropertyResult::Holds }
}

fn backups_catch_up(world: &World<Replication>) -> PropertyResult {
    let Some(newest) = world.ghost().newest_epoch() else { return PropertyResult::Vacuous };
    let server = |id: NodeId| match world.node(id) {
        Some(Node::Server(server)) => Some(server),
        _ => None,
    };
    let all_up = servers(world).all(|id| world.host(id).is_up());
    let Some(primary) =
        server(newest.primary).filter(|primary| all_up && matches!(primary.role, ServerRole::Primary(_)))
    else {
        return if all_up { PropertyResult::NEEDS_LEADER } else { PropertyResult::NEEDS_ALL_NODES };
    };
    // Equal positions imply equal states, unless a primary has lost its disk and used the positions again.
    let has_caught_up = |id: &NodeId| {
        server(*id).is_some_and(|server| {
            server.applied_position() == primary.applied_position() && server.machine == primary.machine
        })
    };
    let behind: Vec<NodeId> = servers(world).filter(|id| !has_caught_up(id)).collect();
    if behind.is_empty() {
        return PropertyResult::Holds;
    }
    let position = primary.applied_position();
    violated(text!("some servers have not applied the log up to {position}"), behind)
}

/// A backup that loses its disk catches up from the primary.
pub fn survives_disk_loss(world: &World<Replication>, server: NodeId) -> bool {
    backups_catch_up(world) == PropertyResult::Holds
        && world.ghost().newest_epoch().is_some_and(|epoch| epoch.primary != server)
}
