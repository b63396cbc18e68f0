//! The properties of Zab's TLA+ specification, plus durability and client guarantees.

use sim::{NodeId, Property, PropertyResult, World};
use text::{Text, text};

use super::Zab;
use super::embedding::active_members;
use super::ghost::invariant_index;
use super::leader::LeaderPhase;
use super::server::{Node, Phase, Server};
use super::zxid::Zxid;

/// An invariant that the ghost checks as events happen.
macro_rules! ghost_checked {
    ($name:literal, $description:literal) => {
        Property::always($name, $description, |world| {
            const INDEX: usize = invariant_index($name);
            ghost_checked(world, $name, INDEX)
        })
    };
}

pub const PROPERTIES: &[Property<Zab>] = &[
    Property::always("leadership", "No two servers act as leader in the same epoch", leadership),
    ghost_checked!("one_established_leader_per_epoch", "At most one leader is ever established per epoch"),
    ghost_checked!(
        "leaders_have_all_committed",
        "An established leader has every transaction committed in earlier epochs"
    ),
    Property::always(
        "committed_on_a_quorum",
        "Every committed transaction stays on the disks of a quorum",
        committed_on_a_quorum,
    ),
    ghost_checked!("prefix_consistency", "Servers that have applied up to the same zxid have the same state"),
    ghost_checked!(
        "integrity",
        "Integrity: every delivered transaction was proposed by a leader, with the same content"
    ),
    ghost_checked!("agreement", "Agreement: of any two servers, one has delivered everything that the other has"),
    ghost_checked!("total_order", "Total order: every server delivers transactions in zxid order"),
    ghost_checked!(
        "local_primary_order",
        "Local primary order: a leader's proposals are delivered in order, without gaps"
    ),
    ghost_checked!(
        "global_primary_order",
        "Global primary order: proposals of earlier epochs are delivered before those of later epochs"
    ),
    ghost_checked!(
        "primary_integrity",
        "Primary integrity: before it proposes, a leader has delivered every earlier proposal that is ever delivered"
    ),
    Property::always(
        "epochs_are_kept",
        "acceptedEpoch and currentEpoch are durable and never decrease",
        epochs_are_kept,
    ),
    Property::always("acks_are_durable", "A server acknowledges a proposal only after it is on disk", acks_are_durable),
    Property::always("zxids_contiguous", "Within an epoch, the zxids in a log have no gaps", zxids_contiguous),
    ghost_checked!(
        "elects_the_most_recent",
        "A server only elects a leader whose history is at least as recent as its own"
    ),
    ghost_checked!(
        "writes_linearizable",
        "Writes are linearizable: a write gets a higher zxid than any write acknowledged before it began"
    ),
    ghost_checked!(
        "sessions_monotonic",
        "Monotonic reads: a client never sees an older zxid than before, even after switching servers"
    ),
    Property::sometimes("a_leader_is_established", "A leader is established at least once", |world| {
        if world.ghost().leaderships.is_empty() { PropertyResult::Vacuous } else { PropertyResult::Holds }
    }),
    Property::sometimes("a_write_is_acknowledged", "At least one write is acknowledged", |world| {
        if world.ghost().acknowledged.is_empty() { PropertyResult::Vacuous } else { PropertyResult::Holds }
    }),
    Property::eventually(
        "a_quorum_follows",
        "Once faults have healed, a leader is established and a quorum follows it",
        a_quorum_follows,
    ),
    Property::eventually(
        "everyone_catches_up",
        "Once faults have healed, every server catches up with the leader, unless its acceptedEpoch is \
               higher than the leader's epoch",
        everyone_catches_up,
    ),
];

fn ghost_checked(world: &World<Zab>, name: &str, index: usize) -> PropertyResult {
    let ghost = world.ghost();
    if !ghost.was_checked(index) {
        return PropertyResult::Vacuous;
    }
    match ghost.violated.get(name) {
        Some((message, nodes)) => {
            let names = Text::list(nodes.iter().map(|id| Text::data(world.roster().name(*id))));
            violated(text!("{names}: {message}"), nodes.clone())
        }
        None => PropertyResult::Holds,
    }
}

fn violated(message: Text, nodes: Vec<NodeId>) -> PropertyResult {
    PropertyResult::Violated { message, nodes }
}

pub fn servers(world: &World<Zab>) -> impl Iterator<Item = NodeId> + use<> {
    (0..world.config().server_count()).map(NodeId)
}

pub fn server(world: &World<Zab>, id: NodeId) -> Option<&Server> {
    match world.node(id) {
        Some(Node::Server(server)) => Some(server),
        _ => None,
    }
}

/// Whether a server would still have a committed transaction after a crash now.
pub fn is_on_disk(world: &World<Zab>, server: NodeId, zxid: Zxid) -> bool {
    world.host(server).disk.stable().contains(zxid)
}

fn leadership(world: &World<Zab>) -> PropertyResult {
    let mut leaders: Vec<(u32, NodeId)> = servers(world)
        .filter_map(|id| match &server(world, id)?.phase {
            Phase::Leading(leader) if leader.phase >= LeaderPhase::Synchronization => Some((leader.epoch, id)),
            _ => None,
        })
        .collect();
    leaders.sort();
    match leaders.windows(2).find(|pair| pair[0].0 == pair[1].0) {
        Some(pair) => {
            violated(text!("two servers are leaders of epoch {epoch}", epoch = pair[0].0), vec![pair[0].1, pair[1].1])
        }
        None if leaders.is_empty() => PropertyResult::Vacuous,
        None => PropertyResult::Holds,
    }
}

/// The number of recent epochs that are checked.
const CHECKED_EPOCHS: usize = 6;

/// Checks only the last transaction of each epoch. By `zxids_contiguous`, a log that has it also has the earlier ones.
fn committed_on_a_quorum(world: &World<Zab>) -> PropertyResult {
    let mut result = PropertyResult::Vacuous;
    let members = active_members(world);
    for (_, zxid) in world.ghost().last_of_epoch.iter().rev().take(CHECKED_EPOCHS) {
        result = PropertyResult::Holds;
        if !members.has_quorum(&|id| is_on_disk(world, id, *zxid)) {
            let voters = members.voters.len();
            let missing: Vec<NodeId> =
                members.voters.keys().copied().filter(|id| !is_on_disk(world, *id, *zxid)).collect();
            let message = text!(
                "zxid {zxid} is committed but is on only {count} of {voters} disks",
                count = voters - missing.len()
            );
            let committed_at =
                servers(world).filter(|id| server(world, *id).is_some_and(|server| server.committed >= *zxid));
            let committed_at: Vec<NodeId> = committed_at.collect();
            return violated(message, if committed_at.is_empty() { missing } else { committed_at });
        }
    }
    result
}

fn epochs_are_kept(world: &World<Zab>) -> PropertyResult {
    let ghost = world.ghost();
    for id in servers(world) {
        let stable = world.host(id).disk.stable();
        let promised = ghost.accepted_epochs.get(&id).copied().unwrap_or(0);
        let entered = ghost.acked_new_leader_epochs.get(&id).copied().unwrap_or(0);
        let name = world.roster().name(id);
        if stable.accepted_epoch < promised {
            return violated(
                text!(
                    "{name} accepted epoch {promised}, but acceptedEpoch on its disk is {stored}",
                    stored = stable.accepted_epoch
                ),
                vec![id],
            );
        }
        if stable.current_epoch < entered {
            return violated(
                text!(
                    "{name} acknowledged NEWLEADER for epoch {entered}, but currentEpoch on its disk is {stored}",
                    stored = stable.current_epoch
                ),
                vec![id],
            );
        }
        if stable.current_epoch > stable.accepted_epoch {
            return violated(text!("the currentEpoch of {name} is higher than its acceptedEpoch"), vec![id]);
        }
    }
    if ghost.accepted_epochs.is_empty() { PropertyResult::Vacuous } else { PropertyResult::Holds }
}

fn acks_are_durable(world: &World<Zab>) -> PropertyResult {
    let acks = &world.ghost().acks;
    match acks.iter().find(|(id, zxid)| !is_on_disk(world, *id, *zxid)) {
        Some((id, zxid)) => violated(
            text!("{name} acknowledged zxid {zxid}, which is not on its disk", name = world.roster().name(*id)),
            vec![*id],
        ),
        None if acks.is_empty() => PropertyResult::Vacuous,
        None => PropertyResult::Holds,
    }
}

/// Checks only the end of each log, because only that can have changed in the last step.
fn zxids_contiguous(world: &World<Zab>) -> PropertyResult {
    let mut result = PropertyResult::Vacuous;
    for id in servers(world) {
        let Some(log) = server(world, id).map(|server| server.journal.log()) else { continue };
        let last = log.last();
        let Some(before) = last.index.checked_sub(1).and_then(|index| log.zxid_at(index)) else { continue };
        result = PropertyResult::Holds;
        let expected = if before.epoch == last.zxid.epoch { before.counter + 1 } else { 1 };
        if last.zxid < before || last.zxid.counter != expected {
            let message = text!(
                "the log of {name} jumps from zxid {before} to {zxid}",
                name = world.roster().name(id),
                zxid = last.zxid
            );
            return violated(message, vec![id]);
        }
    }
    result
}

/// The leader of the highest epoch, if it still leads.
pub fn established_leader(world: &World<Zab>) -> Option<(NodeId, u32)> {
    let newest = world.ghost().latest_leadership()?;
    match &server(world, newest.leader)?.phase {
        Phase::Leading(leader) if leader.is_established() && leader.epoch == newest.epoch => {
            Some((newest.leader, newest.epoch))
        }
        _ => None,
    }
}

fn is_following(world: &World<Zab>, id: NodeId, leader: NodeId) -> bool {
    server(world, id).is_some_and(|server| match &server.phase {
        Phase::Learning(learner) => learner.leader == leader && server.is_serving(),
        _ => id == leader,
    })
}

/// Does not apply with an oracle, which may name different leaders to different servers forever.
fn a_quorum_follows(world: &World<Zab>) -> PropertyResult {
    if world.config().uses_oracle {
        return PropertyResult::Vacuous;
    }
    let Some((leader, _)) = established_leader(world) else {
        return violated(text!("there is no leader"), Vec::new());
    };
    let members = active_members(world);
    let follows = |id| is_following(world, id, leader);
    if members.has_quorum(&follows) {
        PropertyResult::Holds
    } else {
        let following = members.voters.keys().filter(|id| follows(**id)).count();
        violated(
            text!("leader {leader} has no quorum (voters in sync: {following})", leader = world.roster().name(leader)),
            vec![leader],
        )
    }
}

fn everyone_catches_up(world: &World<Zab>) -> PropertyResult {
    if world.config().uses_oracle {
        return PropertyResult::Vacuous;
    }
    let Some((leader, epoch)) = established_leader(world) else {
        return violated(text!("there is no leader"), Vec::new());
    };
    let committed = server(world, leader).map_or(Zxid::ZERO, |server| server.applied.zxid);
    for id in servers(world) {
        let Some(server) = server(world, id) else { continue };
        if server.journal.accepted_epoch() > epoch {
            continue;
        }
        if !is_following(world, id, leader) || server.applied.zxid != committed {
            let message = text!(
                "{name} is not in sync: it is at zxid {applied}, the leader at {committed}",
                name = world.roster().name(id),
                applied = server.applied.zxid
            );
            return violated(message, vec![id]);
        }
    }
    PropertyResult::Holds
}
