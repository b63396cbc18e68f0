//! Cluster-wide views: the sides of a partition, waits, and acknowledged writes.

use describe::reachability::{Reachability, first_reachable, quorum_shortfall};
use describe::service::Quorum;
use describe::{AckedWrite, AckedWrites, Epoch, NodeGroup, Requirement, ServiceState, TimerPurpose, WaitsFor};
use sim::{NodeId, NodeKind, World};
use text::{Text, text};

use crate::embedding::{RaftSystem, current_voters, leader, server, servers};
use crate::members::Members;
use crate::properties::is_on_disk;
use crate::server::{Server, ServerState};
use crate::{Machine, Timer};

/// The server on whose side a client is drawn: its own, or else any reachable one.
fn reachable_server<P: RaftSystem>(world: &World<P>, client: NodeId) -> Option<NodeId> {
    let current = world.node(client).and_then(P::current_server)?;
    first_reachable(world, client, [current].into_iter().chain(world.roster().of_kind(NodeKind::Server)))
}

fn count_live_voters<P: RaftSystem>(world: &World<P>, voters: &[NodeId], members: &[NodeId]) -> usize {
    members.iter().filter(|id| voters.contains(id) && world.host(**id).is_up()).count()
}

/// The sides of a partition, each with its share of the voters.
pub fn node_groups<P: RaftSystem>(world: &World<P>) -> Vec<NodeGroup> {
    let config = P::raft_config(world.config());
    let all_voters = current_voters(world);
    let node_group = |members: Vec<NodeId>| {
        let outsider = members.iter().find(|id| config.is_in_second_cluster(**id));
        let voters = outsider.map_or_else(|| all_voters.clone(), |id| config.initial_voters(*id).collect());
        let up = count_live_voters(world, &voters, &members);
        let can_progress = 2 * up > voters.len();
        let label = if can_progress { "majority" } else { "no majority" }.into();
        NodeGroup { members, share: Some((up as u32, voters.len() as u32)), label, can_progress }
    };
    Reachability::of(world, &|id| config.is_server(id), &|client| reachable_server(world, client))
        .excluding(|a, b| config.is_in_second_cluster(a) != config.is_in_second_cluster(b))
        .sides()
        .into_iter()
        .map(node_group)
        .collect()
}

/// Whether a leader can reach a quorum of its followers, and so can commit.
fn has_reachable_quorum<P: RaftSystem>(world: &World<P>, leader: &Server<P::Machine>) -> bool {
    leader.members.has_quorum(&|id| {
        let follows = || server(world, id).is_some_and(|server| server.lead == Some(leader.me));
        id == leader.me || (world.host(id).is_up() && follows() && world.network().is_connected(id, leader.me))
    })
}

/// The leader and its term, unless it cannot reach a quorum of its followers.
pub fn quorum_leader<P: RaftSystem>(world: &World<P>) -> Option<(NodeId, Option<Epoch>)> {
    let leader = leader(world)?;
    has_reachable_quorum(world, leader).then(|| (leader.me, Some(super::term(leader.term))))
}

/// The leader and the followers that serve, among the members of the newest configuration.
pub fn service<P: RaftSystem>(world: &World<P>) -> ServiceState {
    let leader = quorum_leader(world).map(|(id, _)| id);
    let newest = leader.and_then(|id| server(world, id)).or_else(|| servers(world).max_by_key(|server| server.applied));
    let initial = Members::from_voters(current_voters(world).into_iter());
    let members = newest.map_or(&initial, |server| &server.members);
    let config = P::raft_config(world.config());
    let quorum = Quorum {
        members: members.all_members(),
        leader,
        claims_to_lead: &|id| !config.is_in_second_cluster(id) && server(world, id).is_some_and(Server::is_leader),
        follows: &|id, leader| server(world, id).is_some_and(|server| server.lead == Some(leader)),
        is_quorum: &|is_included| members.has_quorum(is_included),
        is_quorum_for: &|id, is_included| {
            server(world, id).is_some_and(|server| server.members.has_quorum(is_included))
        },
    };
    ServiceState::elected(world, quorum)
}

/// The requirement for a leader: a majority of the current voters.
pub fn requirements<P: RaftSystem>(world: &World<P>) -> Vec<Requirement> {
    vec![Requirement::majority("leader", current_voters(world), quorum_leader(world).is_some())]
}

/// Describes the effect of a timer that ends a wait; `None` for periodic timers.
pub fn timer_purpose(timer: &Timer) -> Option<TimerPurpose> {
    Some(match timer {
        Timer::Election => TimerPurpose::new("the election timeout expires", "election_timeout"),
        Timer::ReadIndex => TimerPurpose::fixed("the ReadIndex request is retried"),
        Timer::Request(_) => TimerPurpose::new("the request times out", "request_timeout"),
        Timer::Retry => TimerPurpose::fixed("the client tries the next server"),
        Timer::Deadline => TimerPurpose::fixed("the server fails the request"),
        Timer::Transfer => TimerPurpose::new("the leadership transfer is aborted", "election_timeout"),
        Timer::Stop => TimerPurpose::fixed("the server exits without a successor"),
        Timer::Heartbeat | Timer::CheckQuorum | Timer::Link => return None,
    })
}

/// The waits of all running servers. A wait is marked as blocked if the server's side has no majority of the
/// voters in that server's own configuration.
pub fn server_waits<P: RaftSystem>(world: &World<P>) -> Vec<WaitsFor> {
    let mut waits = Vec::new();
    let config = P::raft_config(world.config());
    let groups = Reachability::of(world, &|id| config.is_server(id), &|client| reachable_server(world, client))
        .excluding(|a, b| config.is_in_second_cluster(a) != config.is_in_second_cluster(b))
        .groups();
    for server in servers(world).filter(|server| world.host(server.me).is_up()) {
        let Some(wait) = server_wait(server) else { continue };
        let group = groups.iter().find(|group| group.contains(&server.me));
        waits.push(WaitsFor {
            blocked_reason: group.and_then(|group| no_majority_reason(world, &server.members.all_voters(), group)),
            ..wait
        });
    }
    waits
}

fn no_majority_reason<P: RaftSystem>(world: &World<P>, voters: &[NodeId], group: &[NodeId]) -> Option<Text> {
    let up = group.iter().filter(|id| voters.contains(id) && world.host(**id).is_up());
    let names: Vec<&str> = up.map(|id| world.roster().name(*id)).collect();
    quorum_shortfall(&names, voters.len())
}

fn server_wait<M: Machine>(server: &Server<M>) -> Option<WaitsFor> {
    let voters = server.members.all_voters();
    let needed = voters.len() / 2 + 1;
    let voters_without =
        |has: &dyn Fn(NodeId) -> bool| voters.iter().copied().filter(|id| !has(*id)).collect::<Vec<NodeId>>();
    let wait_for_majority = |description: Text, missing: Vec<NodeId>| {
        let required = (needed + missing.len()).saturating_sub(voters.len()).max(1);
        Some(WaitsFor::new(server.me, description, missing).requiring(required as u32))
    };
    match &server.state {
        ServerState::Candidate(tracker) => {
            wait_for_majority(text!("votes"), voters_without(&|id| tracker.votes.get(&id) == Some(&true)))
        }
        ServerState::Leader(leader) if server.log.last().index > server.committed => {
            let next = server.committed + 1;
            let has = |id| leader.followers.get(&id).map_or(leader.own_match, |progress| progress.matched) >= next;
            wait_for_majority(text!("a majority to acknowledge entry {next}"), voters_without(&has))
        }
        ServerState::Follower if server.lead.is_none() && !server.requests.waiting.is_empty() => {
            wait_for_majority(text!("a leader"), voters_without(&|id| id == server.me))
        }
        _ => None,
    }
}

/// The number of recent writes that are listed individually.
const MAX_LISTED_WRITES: u64 = 400;

/// The acknowledged writes, each with the number of voters that have it on disk.
pub fn acked_writes<P: RaftSystem>(world: &World<P>) -> AckedWrites {
    let ghost = P::raft_ghost(world.ghost());
    let committed = ghost.committed.as_ref();
    let voters = committed.map_or_else(|| current_voters(world), |(_, members)| members.all_voters());
    let first = ghost.acknowledged.next_index().saturating_sub(MAX_LISTED_WRITES);
    let mut lost = 0;
    let mut entries = Vec::new();
    for (_, write) in ghost.acknowledged.iter_from(first) {
        let holders = voters.iter().filter(|id| !write.is_lost && is_on_disk(world, **id, write.entry_id)).count();
        let is_lost = 2 * holders <= voters.len();
        lost += u32::from(is_lost);
        entries.push(AckedWrite {
            label: write.entry_id.index.to_string(),
            epoch: Some(super::term(write.entry_id.term)),
            at: write.at,
            replicas: holders as u32,
            is_lost,
        });
    }
    AckedWrites { entries, kept: ghost.acknowledged.len() as u32 - lost, lost, voters: voters.len() as u32 }
}
