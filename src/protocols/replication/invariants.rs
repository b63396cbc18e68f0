//! The claims: what is promised, and nothing more. Each says when it has nothing to judge.

use sim::{Claim, Expectation, NodeId, Verdict, World};
use text::{Text, text};

use super::Replication;
use super::config::Mode;
use super::log::Position;
use super::node::{Duty, Node};

pub const CLAIMS: &[Claim<Replication>] = &[
    Claim {
        name: "acknowledged_writes_survive",
        says: "An acknowledged write is on the primary and on as many backups as the mode requires (none if its wait \
               was cut short). Except in synchronous mode, this ends when a server without the write is promoted",
        expectation: Expectation::Always,
        check: acknowledged_writes_survive,
    },
    Claim {
        name: "prefixes_agree",
        says: "Servers that have applied the log up to the same position have the same state",
        expectation: Expectation::Always,
        check: prefixes_agree,
    },
    Claim {
        name: "reads_are_monotonic",
        says: "Monotonic reads: within a session, a client never sees an older state than before",
        expectation: Expectation::Always,
        check: reads_are_monotonic,
    },
    Claim {
        name: "one_primary_per_promotion",
        says: "There is at most one primary per epoch",
        expectation: Expectation::Always,
        check: one_primary_per_promotion,
    },
    Claim {
        name: "a_write_is_acknowledged",
        says: "At least one write is acknowledged",
        expectation: Expectation::Sometimes,
        check: a_write_is_acknowledged,
    },
    Claim {
        name: "backups_catch_up",
        says: "After faults heal, every server catches up with the newest primary",
        expectation: Expectation::Eventually,
        check: backups_catch_up,
    },
];

fn violated(says: Text, nodes: Vec<NodeId>) -> Verdict {
    Verdict::Violated { says, nodes }
}

pub fn servers(world: &World<Replication>) -> impl Iterator<Item = NodeId> + use<> {
    (0..world.config().servers()).map(NodeId)
}

/// Whether a server would still have the write after a crash now.
pub fn is_held(world: &World<Replication>, server: NodeId, position: Position) -> bool {
    world.slot(server).disk.stable().holds(position)
}

/// It is enough to look at the newest acknowledged write of each reign, and at the newest that its backups confirmed: a
/// log that has it has all before it.
fn acknowledged_writes_survive(world: &World<Replication>) -> Verdict {
    let (ghost, config) = (world.ghost(), world.config());
    let copies = usize::from(config.needed()) + 1;
    let is_unconditional = config.mode == Mode::Synchronous;
    let mut verdict = Verdict::Vacuous;
    for reign in &ghost.reigns {
        let confirmed = if is_unconditional { reign.acknowledged } else { reign.promised };
        for (position, copies) in [(confirmed, copies), (reign.promised_alone, 1)] {
            let Some(position) = position else { continue };
            verdict = survives(world, position, copies);
            if verdict != Verdict::Holds {
                return verdict;
            }
        }
    }
    verdict
}

/// Whether a write is on so many disks, and on the newest primary's.
fn survives(world: &World<Replication>, position: Position, copies: usize) -> Verdict {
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
    Verdict::Holds
}

fn prefixes_agree(world: &World<Replication>) -> Verdict {
    match world.ghost().two_states {
        Some((position, node)) => {
            let name = world.roster().name(node);
            violated(
                text!("{name} has diverged: its state differs after applying the log up to {position}"),
                vec![node],
            )
        }
        None if !world.ghost().was_compared => Verdict::Vacuous,
        None => Verdict::Holds,
    }
}

fn reads_are_monotonic(world: &World<Replication>) -> Verdict {
    match world.ghost().went_back {
        Some((client, seen, then)) => {
            let name = world.roster().name(client);
            violated(text!("{name} saw position {seen}, then got a response from position {then}"), vec![client])
        }
        None if !world.ghost().was_followed => Verdict::Vacuous,
        None => Verdict::Holds,
    }
}

fn one_primary_per_promotion(world: &World<Replication>) -> Verdict {
    match world.ghost().two_primaries {
        Some((promotion, one, other)) => {
            let (a, b) = (world.roster().name(one), world.roster().name(other));
            violated(text!("{a} and {b} were both primary in epoch {promotion}"), vec![one, other])
        }
        None if world.ghost().reigns.is_empty() => Verdict::Vacuous,
        None => Verdict::Holds,
    }
}

fn a_write_is_acknowledged(world: &World<Replication>) -> Verdict {
    if world.ghost().acknowledged.is_empty() { Verdict::Vacuous } else { Verdict::Holds }
}

fn backups_catch_up(world: &World<Replication>) -> Verdict {
    let Some(newest) = world.ghost().newest() else { return Verdict::Vacuous };
    let server = |id: NodeId| match world.node(id) {
        Some(Node::Server(server)) => Some(server),
        _ => None,
    };
    let all_run = servers(world).all(|id| world.slot(id).is_up());
    let Some(primary) = server(newest.primary).filter(|primary| all_run && matches!(primary.duty, Duty::Primary(_)))
    else {
        return Verdict::Vacuous;
    };
    let behind: Vec<NodeId> = servers(world)
        .filter(|id| server(*id).is_none_or(|server| server.applied_position() != primary.applied_position()))
        .collect();
    if behind.is_empty() {
        return Verdict::Holds;
    }
    let position = primary.applied_position();
    violated(text!("some servers have not applied the log up to {position}"), behind)
}
