//! The whole: which side of a split has a majority, and who waits for whom.

use describe::reachability::{Reachability, first_reachable, quorum_shortfall};
use describe::{AckedWrite, AckedWrites, NodeGroup, Requirement, TimerPurpose, WaitsFor};
use sim::{NodeId, NodeKind, World};
use text::{Text, text};

use crate::invariants::{is_candidate, is_held};
use crate::replicated::{Replicated, electorate, server, servers};
use crate::server::{Phase, Server};
use crate::{Machine, Timer};

/// With whom a client stands: its server, and where that is cut off any that it can reach.
fn home<P: Replicated>(world: &World<P>, client: NodeId) -> Option<NodeId> {
    let home = world.node(client).and_then(P::home)?;
    first_reachable(world, client, [home].into_iter().chain(world.roster().of_kind(NodeKind::Server)))
}

fn count<P: Replicated>(world: &World<P>, voters: &[NodeId], members: &[NodeId]) -> usize {
    members.iter().filter(|id| voters.contains(id) && world.host(**id).is_up()).count()
}

pub fn territories<P: Replicated>(world: &World<P>) -> Vec<NodeGroup> {
    let config = P::raft(world.config());
    let first = electorate(world);
    let territory = |members: Vec<NodeId>| {
        let stranger = members.iter().find(|id| config.is_foreign(**id));
        let voters = stranger.map_or_else(|| first.clone(), |id| config.founders(*id).collect());
        let up = count(world, &voters, &members);
        let able = 2 * up > voters.len();
        let says = if able { "majority" } else { "no majority" }.into();
        NodeGroup { members, share: Some((up as u32, voters.len() as u32)), label: says, can_progress: able }
    };
    Reachability::of(world, &|id| config.is_server(id), &|client| home(world, client))
        .excluding(|a, b| config.is_foreign(a) != config.is_foreign(b))
        .sides()
        .into_iter()
        .map(territory)
        .collect()
}

/// Whether a leader reaches a majority that follows it: only then can it commit anything.
pub fn commands_a_quorum<P: Replicated>(world: &World<P>, leader: &Server<P::Machine>) -> bool {
    leader.members.has_quorum(&|id| {
        let follows = || server(world, id).is_some_and(|server| server.lead == Some(leader.me));
        id == leader.me || (world.host(id).is_up() && follows() && world.network().is_connected(id, leader.me))
    })
}

/// A leader needs a majority around itself, of each configuration in force.
pub fn needs<P: Replicated>(world: &World<P>, is_met: bool) -> Vec<Requirement> {
    vec![Requirement::majority("leader", electorate(world), is_met)]
}

/// What servers and clients do once they have waited long enough.
pub fn limit(timer: &Timer) -> Option<TimerPurpose> {
    Some(match timer {
        Timer::Election => TimerPurpose::new("the election timeout expires", "election_timeout"),
        Timer::Read => TimerPurpose::fixed("the ReadIndex request is retried"),
        Timer::Request(_) => TimerPurpose::new("the request times out", "request_timeout"),
        Timer::Retry => TimerPurpose::fixed("the client tries the next server"),
        Timer::Deadline => TimerPurpose::fixed("the server fails the request"),
        Timer::Transfer => TimerPurpose::new("the leadership transfer is aborted", "election_timeout"),
        Timer::Stop => TimerPurpose::fixed("the server exits without a successor"),
        Timer::Heartbeat | Timer::Quorum | Timer::Link => return None,
    })
}

/// What servers wait for.
pub fn servers_wait<P: Replicated>(world: &World<P>) -> Vec<WaitsFor> {
    let mut waits = Vec::new();
    let config = P::raft(world.config());
    let groups = Reachability::of(world, &|id| config.is_server(id), &|client| home(world, client))
        .excluding(|a, b| config.is_foreign(a) != config.is_foreign(b))
        .groups();
    let voters = electorate(world);
    for server in servers(world).filter(|server| world.host(server.me).is_up()) {
        let Some(wait) = server_waits(server) else { continue };
        let group = groups.iter().find(|group| group.contains(&server.me));
        waits.push(WaitsFor { blocked_reason: group.and_then(|group| no_majority(world, &voters, group)), ..wait });
    }
    waits
}

fn no_majority<P: Replicated>(world: &World<P>, voters: &[NodeId], group: &[NodeId]) -> Option<Text> {
    let up = group.iter().filter(|id| voters.contains(id) && world.host(**id).is_up());
    let names: Vec<&str> = up.map(|id| world.roster().name(*id)).collect();
    quorum_shortfall(&names, voters.len())
}

fn server_waits<M: Machine>(server: &Server<M>) -> Option<WaitsFor> {
    let voters = server.members.electorate();
    let needed = voters.len() / 2 + 1;
    let without = |has: &dyn Fn(NodeId) -> bool| voters.iter().copied().filter(|id| !has(*id)).collect::<Vec<NodeId>>();
    let of_a_majority = |what: Text, missing: Vec<NodeId>| {
        let needs = (needed + missing.len()).saturating_sub(voters.len()).max(1);
        Some(WaitsFor::new(server.me, what, missing).requiring(needs as u32))
    };
    match &server.phase {
        Phase::Candidate(ballot) if is_candidate(server) => {
            of_a_majority(text!("votes"), without(&|id| ballot.votes.get(&id) == Some(&true)))
        }
        Phase::Leader(leader) if server.log.last().index > server.committed => {
            let next = server.committed + 1;
            let has = |id| leader.followers.get(&id).map_or(leader.own_match, |progress| progress.matched) >= next;
            of_a_majority(text!("a majority to acknowledge entry {next}"), without(&has))
        }
        Phase::Follower if server.lead.is_none() && !server.desk.waiting.is_empty() => {
            of_a_majority(text!("a leader"), without(&|id| id == server.me))
        }
        _ => None,
    }
}

/// The newest acknowledged writes that a frame shows one by one.
const LEDGER: u64 = 400;

pub fn ledger<P: Replicated>(world: &World<P>) -> AckedWrites {
    let ghost = P::remembered(world.ghost());
    let committed = ghost.committed.as_ref();
    let voters = committed.map_or_else(|| electorate(world), |(_, members)| members.electorate());
    let first = ghost.acknowledged.next_index().saturating_sub(LEDGER);
    let mut lost = 0;
    let mut entries = Vec::new();
    for (_, write) in ghost.acknowledged.iter_from(first) {
        let holders = voters.iter().filter(|id| !write.is_lost && is_held(world, **id, write.place)).count();
        let is_lost = 2 * holders <= voters.len();
        lost += u32::from(is_lost);
        entries.push(AckedWrite {
            label: write.place.index.to_string(),
            epoch: Some(super::term(write.place.term)),
            at: write.at,
            replicas: holders as u32,
            is_lost,
        });
    }
    AckedWrites { entries, kept: ghost.acknowledged.len() as u32 - lost, lost, voters: voters.len() as u32 }
}
