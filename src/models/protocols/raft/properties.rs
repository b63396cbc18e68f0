//! Raft's properties: those of Figure 3 and of etcd-io/raft's TLA+ specification, plus client guarantees and liveness.

use sim::random::mix;
use sim::{NodeId, Property, PropertyResult, World};
use text::{Text, text};

use super::embedding::{RaftSystem, leader, server, servers};
use super::ghost::Invariant;
use super::known_problems::{MEMBER_IN_LATER_TERM, blocked_election, is_kept_in_later_terms};
use super::log::EntryId;
use super::server::Server;
use super::{Raft, Rules, Stable};

/// An invariant that the ghost checks as events happen.
macro_rules! ghost_checked {
    ($name:literal, $invariant:expr, $description:literal) => {
        Property::always($name, $description, |world| {
            P::raft_ghost(world.ghost()).checks.result($invariant as u8, world.roster())
        })
        .with_inputs(digest_of_checks)
    };
}

pub const PROPERTIES: &[Property<Raft>] = &properties();

pub const PROPERTY_COUNT: usize = 13;

/// The properties of any system that embeds Raft.
pub const fn properties<P: RaftSystem>() -> [Property<P>; PROPERTY_COUNT] {
    [
        ghost_checked!(
            "one_vote_per_term",
            Invariant::OneVote,
            "A server votes for at most one candidate per term, even across restarts"
        ),
        ghost_checked!(
            "one_leader_per_term",
            Invariant::ElectionSafety,
            "Election safety: at most one leader is elected per term"
        ),
        ghost_checked!(
            "log_matching",
            Invariant::LogMatching,
            "Log matching: logs that share an entry's index and term are identical up to that entry"
        ),
        ghost_checked!(
            "leader_completeness",
            Invariant::LeaderCompleteness,
            "Leader completeness: a new leader has every entry committed in earlier terms"
        ),
        ghost_checked!(
            "state_machine_safety",
            Invariant::StateMachineSafety,
            "State machine safety: servers apply the same entries in the same order and reach the same state"
        ),
        Property::always(
            "committed_on_a_quorum",
            "Committed entries stay on the disks of a majority",
            committed_on_a_quorum,
        )
        .with_inputs(digest_of_commit)
        .with_node_inputs(digest_of_disk),
        Property::always(
            "up_to_date_logs_are_complete",
            "A log that is at least as up to date as another contains the other's committed entries",
            up_to_date_logs_are_complete,
        )
        .with_inputs(digest_of_commit)
        .with_node_inputs(digest_of_logs),
        Property::always(
            "leaders_log_is_longest",
            "No server has more entries from a leader's term than that leader",
            leaders_log_is_longest,
        )
        .with_inputs(digest_of_commit)
        .with_node_inputs(digest_of_logs),
        Property::always(
            "acks_are_durable",
            "A server acknowledges entries only after they are on disk",
            acks_are_durable,
        ),
        ghost_checked!(
            "linearizable",
            Invariant::Linearizable,
            "Requests are linearizable in log order: none sees an earlier index than a completed one, except for local (serializable) reads"
        ),
        Property::sometimes("a_leader_is_elected", "A leader is elected", |world| {
            if P::raft_ghost(world.ghost()).leaderships.is_empty() {
                PropertyResult::Vacuous
            } else {
                PropertyResult::Holds
            }
        })
        .with_inputs(digest_of_checks),
        Property::sometimes("a_write_is_acknowledged", "A write is acknowledged", |world| {
            if P::raft_ghost(world.ghost()).acknowledged.is_empty() {
                PropertyResult::Vacuous
            } else {
                PropertyResult::Holds
            }
        })
        .with_inputs(digest_of_checks),
        Property::eventually(
            "all_servers_catch_up",
            "After faults heal, there is a leader and every member catches up with it",
            all_servers_catch_up,
        ),
    ]
}

/// Covers the ghost's checks, and whether there has been an election and an acknowledged write.
fn digest_of_checks<P: RaftSystem>(world: &World<P>) -> u64 {
    let ghost = P::raft_ghost(world.ghost());
    ghost.checks.version() << 2
        | u64::from(ghost.leaderships.is_empty()) << 1
        | u64::from(ghost.acknowledged.is_empty())
}

/// Covers the latest committed entry, which also determines its quorum, and the effects of unsafe recoveries.
fn digest_of_commit<P: RaftSystem>(world: &World<P>) -> u64 {
    let ghost = P::raft_ghost(world.ghost());
    let committed = ghost.committed.as_ref().map_or(0, |(id, _)| u64::from(id.term) << 40 ^ id.index);
    committed ^ ghost.recovery_digest()
}

/// Covers a server's log in memory, its commit index, term and role. Most events change none of them.
fn digest_of_server<P: RaftSystem>(world: &World<P>, id: NodeId) -> u64 {
    let Some(server) = server(world, id) else { return 0 };
    let flags = u64::from(server.is_leader())
        | u64::from(server.is_installing()) << 1
        | u64::from(server.members.is_forced()) << 2;
    let role = u64::from(server.term) << 32 | 1 << 3 | flags;
    let indexes = server.committed ^ server.log.base().index.rotate_left(32);
    mix(mix(server.log.last_hash() ^ role) ^ indexes)
}

/// Covers the removal of entries from a disk, and the term of its last entry. No other change can violate an invariant.
fn digest_of_disk<P: RaftSystem>(world: &World<P>, id: NodeId) -> u64 {
    if !P::raft_config(world.config()).is_server(id) {
        return 0;
    }
    let disk = stable(world, id);
    disk.removals.get() << 32 | u64::from(disk.log.last().term)
}

fn digest_of_logs<P: RaftSystem>(world: &World<P>, id: NodeId) -> u64 {
    digest_of_server(world, id) ^ digest_of_disk(world, id)
}

fn stable<P: RaftSystem>(world: &World<P>, id: NodeId) -> &Stable<P::Machine> {
    P::raft_stable(world.host(id).disk.stable())
}

fn violated(message: Text, nodes: Vec<NodeId>) -> PropertyResult {
    PropertyResult::Violated { message, nodes }
}

/// Whether a server would still have a committed entry after a crash now.
pub fn is_on_disk<P: RaftSystem>(world: &World<P>, id: NodeId, entry_id: EntryId) -> bool {
    stable(world, id).contains(entry_id)
}

fn committed_on_a_quorum<P: RaftSystem>(world: &World<P>) -> PropertyResult {
    let Some((entry_id, members)) = P::raft_ghost(world.ghost()).committed.as_ref() else {
        return PropertyResult::Vacuous;
    };
    if members.has_quorum(&|id| is_on_disk(world, id, *entry_id)) {
        return PropertyResult::Holds;
    }
    let voters = members.all_voters();
    let missing: Vec<NodeId> = voters.iter().copied().filter(|id| !is_on_disk(world, *id, *entry_id)).collect();
    let held = voters.len() - missing.len();
    violated(
        text!(
            "entry {index} is committed but is on only {held} of {voters} disks",
            index = entry_id.index,
            voters = voters.len()
        ),
        missing,
    )
}

fn up_to_date_logs_are_complete<P: RaftSystem>(world: &World<P>) -> PropertyResult {
    match check_running_servers(world) {
        violation @ PropertyResult::Violated { .. } => violation,
        result => find_recent_disk_without_commit(world).unwrap_or(result),
    }
}

pub(crate) fn check_running_servers<P: RaftSystem>(world: &World<P>) -> PropertyResult {
    // If the logs agree, no pair can violate the invariant, and one pair shows that it is not vacuous.
    let limit = if committed_prefixes_agree(world) { 1 } else { usize::MAX };
    check_log_pairs(world, limit)
}

fn logs_differ(index: u64, one: NodeId, other: NodeId) -> PropertyResult {
    violated(text!("the logs differ at committed entry {index}"), vec![one, other])
}

/// Finds a server, running or not, whose log on disk ends in a later term than the latest committed entry but lacks
/// it. The servers whose logs end with that entry would vote for it (§5.4.2). Logs that were written after the commit
/// are left to `leader_completeness`.
fn find_recent_disk_without_commit<P: RaftSystem>(world: &World<P>) -> Option<PropertyResult> {
    let (config, ghost) = (P::raft_config(world.config()), P::raft_ghost(world.ghost()));
    let (committed, _) = ghost.committed.as_ref()?;
    if committed.term == ghost.latest_leadership()?.term || ghost.has_recovery() {
        return None;
    }
    let leadership = ghost.leadership_that_committed(committed.index)?;
    let lacks_commit = |disk: &Stable<P::Machine>| {
        (committed.term + 1..leadership.term).contains(&disk.log.last().term) && !disk.contains(*committed)
    };
    let id = config.server_ids().find(|id| !config.is_in_second_cluster(*id) && lacks_commit(stable(world, *id)))?;
    Some(logs_differ(committed.index, id, leadership.leader))
}

/// A recovered server counts once a leader has been elected under its configuration.
fn comparable_servers<P: RaftSystem>(world: &World<P>) -> impl Iterator<Item = &Server<P::Machine>> {
    servers(world).filter(|server| !server.is_installing() && !server.members.is_forced())
}

/// Whether every log equals the one with the highest commit index, up to that index or its own end. It takes linear
/// time, because equal prefix hashes at one index mean equal entries at all earlier ones.
pub(crate) fn committed_prefixes_agree<P: RaftSystem>(world: &World<P>) -> bool {
    let Some(furthest) = comparable_servers(world).max_by_key(|server| server.committed) else { return true };
    comparable_servers(world).all(|server| {
        let index = furthest.committed.min(server.log.last_index());
        server.log.prefix_hash(index).is_some_and(|hash| furthest.log.prefix_hash(index) == Some(hash))
    })
}

/// Checks `up_to_date_logs_are_complete` for the first `limit` pairs of servers to which it applies.
pub(crate) fn check_log_pairs<P: RaftSystem>(world: &World<P>, limit: usize) -> PropertyResult {
    let mut checked = 0;
    for server in comparable_servers(world) {
        for other in comparable_servers(world).filter(|other| other.me != server.me && other.committed > 0) {
            if server.log.last() < other.log.last() {
                continue;
            }
            let (Some(committed), Some(own_hash)) =
                (other.log.prefix_hash(other.committed), server.log.prefix_hash(other.committed))
            else {
                continue;
            };
            if own_hash != committed {
                // A follower that is catching up can know that an entry is committed before it has the later entry
                // that committed it. A log that ends before that later entry's term cannot win an election.
                let commit_term = P::raft_ghost(world.ghost()).commit_term(other.committed);
                if commit_term.is_some_and(|term| server.log.last().term < term) {
                    continue;
                }
                return logs_differ(other.committed, server.me, other.me);
            }
            checked += 1;
            if checked == limit {
                return PropertyResult::Holds;
            }
        }
    }
    if checked == 0 { PropertyResult::Vacuous } else { PropertyResult::Holds }
}

fn leaders_log_is_longest<P: RaftSystem>(world: &World<P>) -> PropertyResult {
    let mut result = PropertyResult::Vacuous;
    for leader in servers(world).filter(|server| server.is_leader()) {
        result = PropertyResult::Holds;
        let last = leader.log.last();
        let is_ahead_of_leader = |server: &&Server<P::Machine>| {
            let own = server.log.last();
            own.term == leader.term && own > last
        };
        if let Some(other) = servers(world).find(is_ahead_of_leader) {
            let message = text!(
                "a server has entry {index} from the leader's term, but the leader does not",
                index = other.log.last_index()
            );
            return violated(message, vec![other.me, leader.me]);
        }
    }
    result
}

/// An acknowledgement from an earlier term is exempt, because a later leader may have truncated the entries.
fn acks_are_durable<P: RaftSystem>(world: &World<P>) -> PropertyResult {
    let acks = &P::raft_ghost(world.ghost()).acks;
    let is_durable = |id: NodeId, entry_id: EntryId| {
        let is_current = server(world, id).is_some_and(|server| server.term == entry_id.term);
        !is_current || stable(world, id).log.last_index() >= entry_id.index
    };
    match acks.iter().find(|(id, entry_id)| !is_durable(*id, *entry_id)) {
        Some((id, entry_id)) => {
            let name = world.roster().name(*id);
            violated(
                text!("{name} acknowledged entry {index} before it was on disk", index = entry_id.index),
                vec![*id],
            )
        }
        None if acks.is_empty() => PropertyResult::Vacuous,
        None => PropertyResult::Holds,
    }
}

fn all_servers_catch_up<P: RaftSystem>(world: &World<P>) -> PropertyResult {
    let Some(leader) = leader(world) else {
        let unexplained = || violated(text!("there is no leader"), Vec::new());
        return blocked_election(world).map_or_else(unexplained, PropertyResult::KnownProblem);
    };
    let ignores_leader = |id: &NodeId| {
        !leader.config.check_quorum
            && server(world, *id).is_some_and(|member| is_kept_in_later_terms(world, member, leader))
    };

    let mut result = PropertyResult::Holds;
    for id in leader.members.all_members() {
        if ignores_leader(&id) {
            result = PropertyResult::KnownProblem(MEMBER_IN_LATER_TERM);
            continue;
        }

        let applied = server(world, id).map_or(0, |server| server.applied);
        if applied != leader.applied {
            let name = world.roster().name(id);
            return violated(
                text!("{name} has applied up to index {applied}, the leader up to {index}", index = leader.applied),
                vec![id],
            );
        }
        // The invariants cover this too, but not after the loss of a disk.
        let hash = server(world, id).and_then(|server| server.log.prefix_hash(applied));
        if hash.zip(leader.log.prefix_hash(applied)).is_some_and(|(own, leaders)| own != leaders) {
            return logs_differ(applied, id, leader.me);
        }
    }
    result
}

/// Whether the leader is certain to refill `id` after it loses its disk, with no committed entry at risk.
///
/// That needs a library that refills, and other voters that are a majority and have the whole log. The voters must always
/// have been the initial ones: a server with an empty disk assumes that configuration, and would also complete the quorum
/// of a former voter that has missed its removal.
pub fn survives_disk_loss<P: RaftSystem>(world: &World<P>, id: NodeId) -> bool {
    let (config, Some(leader)) = (P::raft_config(world.config()), leader(world)) else { return false };
    let voters = leader.members.all_members();
    let is_current = |id: &NodeId| {
        server(world, *id).is_some_and(|server| server.term == leader.term && server.applied == leader.log.last_index())
    };
    config.rules != Rules::Etcd
        && !P::raft_ghost(world.ghost()).has_changed_voters
        && voters == leader.members.voters
        && voters.iter().copied().eq(config.initial_voters(id))
        && voters.contains(&id)
        && leader.members.has_quorum(&|other| other != id)
        && voters.iter().all(is_current)
}
