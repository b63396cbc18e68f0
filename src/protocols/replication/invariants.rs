//! The claims: what is promised, and nothing more. Each says when it has nothing to judge.

use sim::{Expectation, NodeId, Property, PropertyResult, World};
use text::{Text, text};

use super::Replication;
use super::config::Mode;
use super::log::Position;
use super::node::{Duty, Node};

pub const CLAIMS: &[Property<Replication>] = &[
    Property {
        name: "acknowledged_writes_survive",
        description: "An acknowledged write is on the primary and on as many backups as the mode requires (none if its wait \
               was cut short). Except in synchronous mode, this ends when a server without the write is promoted",
        expectation: Expectation::Always,
        check: acknowledged_writes_survive,
    },
    Property {
        name: "prefixes_agree",
        description: "Servers that have applied the log up to the same position have the same state",
        expectation: Expectation::Always,
        check: prefixes_agree,
    },
    Property {
        name: "reads_are_monotonic",
        description: "Monotonic reads: within a session, a client never sees an older state than before",
        expectation: Expectation::Always,
        check: reads_are_monotonic,
    },
    Property {
        name: "one_primary_per_promotion",
        description: "There is at most one primary per epoch",
        expectation: Expectation::Always,
        check: one_primary_per_promotion,
    },
    Property {
        name: "a_write_is_acknowledged",
        description: "At least one write is acknowledged",
        expectation: Expectation::Sometimes,
        check: a_write_is_acknowledged,
    },
    Property {
        name: "backups_catch_up",
        description: "After faults heal, every server catches up with the newest primary",
        expectation: Expectation::Eventually,
        check: backups_catch_up,
    },
];

fn violated(says: Text, nodes: Vec<NodeId>) -> PropertyResult {
    PropertyResult::Violated { message: says, nodes }
}

pub fn servers(world: &World<Replication>) -> impl Iterator<Item = NodeId> + use<> {
    (0..world.config().servers()).map(NodeId)
}

/// Whether a server would still have the write after a crash now.
pub fn is_held(world: &World<Replication>, server: NodeId, position: Position) -> bool {
    world.host(server).disk.stable().holds(position)
}

/// It is enough to look at the newest acknowledged write of each reign, and at the newest that its backups confirmed: a
/// log that has it has all before it.
fn acknowledged_writes_survive(world: &World<Replication>) -> PropertyResult {
    let (ghost, config) = (world.ghost(), world.config());
    let copies = usize::from(config.needed()) + 1;
    let is_unconditional = config.mode == Mode::Synchronous;
    let mut verdict = PropertyResult::Vacuous;
    for reign in &ghost.reigns {
        let confirmed = if is_unconditional { reign.acknowledged } else { reign.promised };
        for (position, copies) in [(confirmed, copies), (reign.promised_alone, 1)] {
            let Some(position) = position else { continue };
            verdict = survives(world, position, copies);
            if verdict != PropertyResult::Holds {
                return verdict;
            }
        }
    }
    verdict
}

/// Whether a write is on so many disks, and on the newest primary's.
fn survives(world: &World<Replication>, position: Position, copies: usize) -> PropertyResult {
    let missing: Vec<NodeId> = servers(world).filter(|server| !is_held(world, *server, position)).collect();
    let held = usize::from(world.config().servers()) - missing.len();
    if held < copies {
        let says = text!("acknowledged write {position} has too few replicas: {held} of {copies} required");
        return violated(says, missing);
    }
    if let Some(newest) = world.ghost().newest().filter(|newest| missing.contains(&newest.primary)) {
        let name = world.roster().name(newest.primary);
        return violated(text!("acknowledged write {position} is missing on primary {name}"), missing);
    }
    PropertyResult::Holds
}

fn prefixes_agree(world: &World<Replication>) -> PropertyResult {
    match world.ghost().two_states {
        Some((position, node)) => {
            let name = world.roster().name(node);
            violated(
                text!("{name} has diverged: its state differs after applying the log up to {position}"),
                vec![node],
            )
        }
        None if !world.ghost().was_compared => PropertyResult::Vacuous,
        None => PropertyResult::Holds,
    }
}

fn reads_are_monotonic(world: &World<Replication>) -> PropertyResult {
    match world.ghost().went_back {
        Some((client, seen, then)) => {
            let name = world.roster().name(client);
            violated(text!("{name} saw position {seen}, then got a response from position {then}"), vec![client])
        }
        None if !world.ghost().was_followed => PropertyResult::Vacuous,
        None => PropertyResult::Holds,
    }
}

fn one_primary_per_promotion(world: &World<Replication>) -> PropertyResult {
    match world.ghost().two_primaries {
        Some((promotion, one, other)) => {
            let (a, b) = (world.roster().name(one), world.roster().name(other));
            violated(text!("{a} and {b} were both primary in epoch {promotion}"), vec![one, other])
        }
        None if world.ghost().reigns.is_empty() => PropertyResult::Vacuous,
        None => PropertyResult::Holds,
    }
}

fn a_write_is_acknowledged(world: &World<Replication>) -> PropertyResult {
    if world.ghost().acknowledged.is_empty() { PropertyResult::Vacuous } else { PropertyResult::Holds }
}

fn backups_catch_up(world: &World<Replication>) -> PropertyResult {
    let Some(newest) = world.ghost().newest() else { return PropertyResult::Vacuous };
    let server = |id: NodeId| match world.node(id) {
        Some(Node::Server(server)) => Some(server),
        _ => None,
    };
    let all_run = servers(world).all(|id| world.host(id).is_up());
    let Some(primary) = server(newest.primary).filter(|primary| all_run && matches!(primary.duty, Duty::Primary(_)))
    else {
        return PropertyResult::Vacuous;
    };
    let behind: Vec<NodeId> = servers(world)
        .filter(|id| server(*id).is_none_or(|server| server.applied_position() != primary.applied_position()))
        .collect();
    if behind.is_empty() {
        return PropertyResult::Holds;
    }
    let position = primary.applied_position();
    violated(text!("some servers have not applied the log up to {position}"), behind)
}
