//! The properties of Zab's TLA+ specification, plus durability and client guarantees.

use sim::fingerprint::hash_of;
use sim::random::fold;
use sim::{NodeId, Property, PropertyResult, World};
use text::{Text, text};

use super::Zab;
use super::embedding::{ZabSystem, active_members};
use super::ghost::Invariant;
use super::known_problems::{EPOCH_AHEAD, blocked_election};
use super::leader::LeaderPhase;
use super::server::{Phase, Server};
use super::zxid::Zxid;

/// An invariant that the ghost checks as events happen.
macro_rules! ghost_checked {
    ($invariant:expr, $description:literal) => {
        Property::always($invariant.name(), $description, |world| ghost_checked(world, $invariant))
            .with_inputs(ghost_version)
    };
}

pub const PROPERTIES: &[Property<Zab>] = &[
    Property::always(
        "leadership",
        "No two servers act as leader in the same epoch, except that after a reconfig a leader that is not yet \
         established may share its epoch",
        leadership,
    )
    .with_node_inputs(server_digest),
    ghost_checked!(Invariant::OneEstablishedLeaderPerEpoch, "At most one leader is ever established per epoch"),
    ghost_checked!(
        Invariant::LeadersHaveAllCommitted,
        "An established leader has every transaction committed in earlier epochs"
    ),
    Property::always(
        "committed_on_a_quorum",
        "Every committed transaction stays on the disks of a quorum",
        committed_on_a_quorum,
    )
    .with_inputs(|world: &World<Zab>| world.ghost().delivery_order.next_index())
    .with_node_inputs(server_digest),
    ghost_checked!(Invariant::PrefixConsistency, "Servers that have applied up to the same zxid have the same state"),
    ghost_checked!(
        Invariant::Integrity,
        "Integrity: every delivered transaction was proposed by a leader, with the same content"
    ),
    ghost_checked!(
        Invariant::Agreement,
        "Agreement: of any two servers, one has delivered everything that the other has"
    ),
    ghost_checked!(Invariant::TotalOrder, "Total order: every server delivers transactions in zxid order"),
    ghost_checked!(
        Invariant::LocalPrimaryOrder,
        "Local primary order: a leader's proposals are delivered in order, without gaps"
    ),
    ghost_checked!(
        Invariant::GlobalPrimaryOrder,
        "Global primary order: proposals of earlier epochs are delivered before those of later epochs"
    ),
    ghost_checked!(
        Invariant::PrimaryIntegrity,
        "Primary integrity: before it proposes, a leader has delivered every earlier proposal that is ever delivered"
    ),
    Property::always(
        "epochs_never_decrease",
        "acceptedEpoch and currentEpoch are durable and never decrease",
        epochs_never_decrease,
    )
    .with_inputs(ghost_version)
    .with_node_inputs(server_digest),
    Property::always("acks_are_durable", "A server acknowledges a proposal only after it is on disk", acks_are_durable),
    Property::always("zxids_contiguous", "Within an epoch, the zxids in a log have no gaps", zxids_contiguous)
        .with_node_inputs(server_digest),
    ghost_checked!(
        Invariant::ElectsTheMostRecent,
        "A server only elects a leader whose history is at least as recent as its own"
    ),
    ghost_checked!(
        Invariant::WritesLinearizable,
        "Writes are linearizable: a write gets a higher zxid than any write acknowledged before it began"
    ),
    ghost_checked!(
        Invariant::SessionsMonotonic,
        "Monotonic reads: a client never sees an older zxid than before, even after switching servers"
    ),
    Property::sometimes("a_leader_is_established", "A leader is established at least once", |world: &World<Zab>| {
        if world.ghost().leaderships.is_empty() { PropertyResult::Vacuous } else { PropertyResult::Holds }
    })
    .with_inputs(ghost_version),
    Property::sometimes("a_write_is_acknowledged", "At least one write is acknowledged", |world: &World<Zab>| {
        if world.ghost().acknowledged.is_empty() { PropertyResult::Vacuous } else { PropertyResult::Holds }
    })
    .with_inputs(ghost_version),
    Property::eventually(
        "leader_has_a_quorum",
        "Once faults have healed, a leader is established and a quorum follows it",
        leader_has_a_quorum,
    ),
    Property::eventually(
        "all_servers_catch_up",
        "Once faults have healed, every server catches up with the leader",
        all_servers_catch_up,
    ),
];

fn ghost_version(world: &World<Zab>) -> u64 {
    world.ghost().version()
}

/// The invariants' input digest for one server. Appending a transaction to a disk cannot violate any of them.
fn server_digest(world: &World<Zab>, id: NodeId) -> u64 {
    let rewrites = world.host(id).disk.stable().rewrite_count();
    fold(&[
        rewrites,
        acting_leader(world, id).map_or(0, |leader| hash_of(&leader)),
        log_is_contiguous(world, id).digest(),
    ])
}

fn ghost_checked(world: &World<Zab>, invariant: Invariant) -> PropertyResult {
    let ghost = world.ghost();
    if !ghost.was_checked(invariant) {
        return PropertyResult::Vacuous;
    }
    match ghost.violated.get(invariant.name()) {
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
    Zab::zab_server(world.node(id)?)
}

/// Whether a server would still have a committed transaction after a crash now.
pub fn is_on_disk(world: &World<Zab>, server: NodeId, zxid: Zxid) -> bool {
    world.host(server).disk.stable().contains(zxid)
}

/// A leader whose epoch a quorum has accepted.
#[derive(Hash)]
struct ActingLeader {
    id: NodeId,
    epoch: u32,
    is_established: bool,
    config_version: Zxid,
}

impl ActingLeader {
    /// Discovery counts only the leader's active configuration (`Leader.waitForEpochAck`), so after a reconfig, disjoint
    /// quorums can accept the same epoch. An established leader may have activated its configuration since then.
    fn conflicts_with(&self, other: &ActingLeader) -> bool {
        let has_same_config = self.config_version == other.config_version;
        self.epoch == other.epoch
            && match (self.is_established, other.is_established) {
                (true, true) => true,
                (false, false) => has_same_config,
                _ => has_same_config && self.config_version == Zxid::ZERO,
            }
    }
}

fn acting_leader(world: &World<Zab>, id: NodeId) -> Option<ActingLeader> {
    let server = server(world, id)?;
    let Phase::Leading(leader) = &server.phase else { return None };
    (leader.phase >= LeaderPhase::Synchronization).then(|| ActingLeader {
        id,
        epoch: leader.epoch,
        is_established: leader.is_established(),
        config_version: server.journal.quorum_configs().current.version,
    })
}

fn leadership(world: &World<Zab>) -> PropertyResult {
    let leaders: Vec<ActingLeader> = servers(world).filter_map(|id| acting_leader(world, id)).collect();
    for (index, one) in leaders.iter().enumerate() {
        if let Some(other) = leaders[index + 1..].iter().find(|other| one.conflicts_with(other)) {
            return violated(
                text!("two servers are leaders of epoch {epoch}", epoch = one.epoch),
                vec![one.id, other.id],
            );
        }
    }
    if leaders.is_empty() { PropertyResult::Vacuous } else { PropertyResult::Holds }
}

/// Checks only the last transaction of each epoch. By `zxids_contiguous`, a log that has it also has the earlier ones.
fn committed_on_a_quorum(world: &World<Zab>) -> PropertyResult {
    let mut result = PropertyResult::Vacuous;
    let members = active_members(world);
    for (_, zxid) in world.ghost().last_of_epoch.iter().rev() {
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

fn epochs_never_decrease(world: &World<Zab>) -> PropertyResult {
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

fn zxids_contiguous(world: &World<Zab>) -> PropertyResult {
    PropertyResult::all(servers(world).map(|id| log_is_contiguous(world, id)))
}

/// Checks only the end of the log, because only that can have changed in the last step.
fn log_is_contiguous(world: &World<Zab>, id: NodeId) -> PropertyResult {
    let Some(log) = server(world, id).map(|server| server.journal.log()) else { return PropertyResult::Vacuous };
    let last = log.last();
    let Some(before) = last.index.checked_sub(1).and_then(|index| log.zxid_at(index)) else {
        return PropertyResult::Vacuous;
    };
    let expected = if before.epoch == last.zxid.epoch { before.counter + 1 } else { 1 };
    if last.zxid >= before && last.zxid.counter == expected {
        return PropertyResult::Holds;
    }
    let message =
        text!("the log of {name} jumps from zxid {before} to {zxid}", name = world.roster().name(id), zxid = last.zxid);
    violated(message, vec![id])
}

/// The leader of the highest epoch, if it still leads.
pub fn established_leader(world: &World<Zab>) -> Option<(NodeId, u32)> {
    if world.has_lost_disk() {
        let leaders = servers(world).filter_map(|id| acting_leader(world, id)).filter(|leader| leader.is_established);
        return leaders.map(|leader| (leader.id, leader.epoch)).max_by_key(|(_, epoch)| *epoch);
    }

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

/// The result of a liveness property while there is no leader.
fn result_without_leader(world: &World<Zab>) -> PropertyResult {
    let unexplained = || violated(text!("there is no leader"), Vec::new());
    blocked_election(world).map_or_else(unexplained, PropertyResult::KnownProblem)
}

/// An oracle may name different leaders to different servers forever.
const WITH_ORACLE: PropertyResult = PropertyResult::Unchecked("not checked with an election oracle");

fn leader_has_a_quorum(world: &World<Zab>) -> PropertyResult {
    if world.config().uses_oracle {
        return WITH_ORACLE;
    }
    let Some((leader, _)) = established_leader(world) else { return result_without_leader(world) };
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

fn all_servers_catch_up(world: &World<Zab>) -> PropertyResult {
    if world.config().uses_oracle {
        return WITH_ORACLE;
    }
    let Some((leader, epoch)) = established_leader(world) else { return result_without_leader(world) };
    let committed = server(world, leader).map_or(Zxid::ZERO, |server| server.applied.zxid);

    let mut result = PropertyResult::Holds;
    for id in servers(world) {
        let Some(server) = server(world, id) else { continue };
        if server.journal.accepted_epoch() > epoch {
            result = PropertyResult::KnownProblem(EPOCH_AHEAD);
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
    result
}
