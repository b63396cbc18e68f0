//! Cluster-wide views: which side of a partition has a quorum, and what each node is waiting for.

use describe::reachability::{Reachability, first_reachable, quorum_shortfall};
use describe::{NodeGroup, Party, RoleStyle, Row, WaitsFor};
use sim::{NodeId, NodeKind, Protocol, World};
use text::{Text, text};

use super::up;
use crate::Zab;
use crate::invariants::server;
use crate::leader::Step;
use crate::learner::Stage;
use crate::machine::Machine;
use crate::members::{Electorate, Members};
use crate::replicated::{Replicated, members};
use crate::server::{Node, Phase, Server};
use crate::zxid::Zxid;

/// The sides of a partition; empty unless servers are partitioned. `home` assigns each client to a server.
pub fn territories<P: Replicated>(world: &World<P>, home: &Home<'_>) -> Vec<NodeGroup> {
    let voters = members(world);
    let sides = Reachability::of(world, &|id| P::zab(world.config()).is_server(id), home).sides();
    sides.into_iter().map(|side| territory(world, &voters, side)).collect()
}

type Home<'a> = dyn Fn(NodeId) -> Option<NodeId> + 'a;

/// The label, role and status of a server in an embedding system.
pub fn standing_of<'a, M: Machine>(
    server: &Server<M>,
    epoch: u32,
    behind: bool,
    name: &dyn Fn(NodeId) -> &'a str,
) -> (Text, &'static str, RoleStyle) {
    match &server.phase {
        Phase::Looking(_) => (text!("looking"), "looking", RoleStyle::Looking),
        Phase::Learning(learner) if server.is_serving() && server.is_spare() => {
            (text!("following {leader}, no vote", leader = name(learner.leader)), "follower", RoleStyle::Observer)
        }
        Phase::Learning(learner) if server.is_serving() => {
            (text!("following {leader}", leader = name(learner.leader)), "follower", RoleStyle::Follower)
        }
        Phase::Learning(learner) => {
            (text!("joining {leader}", leader = name(learner.leader)), "follower", RoleStyle::Joining(50))
        }
        Phase::Leading(_) if !server.is_serving() => (text!("elected"), "leader", RoleStyle::Looking),
        Phase::Leading(_) if behind => (text!("stale leader, e{epoch}"), "old", RoleStyle::UnconfirmedLeader),
        Phase::Leading(_) => (text!("leading"), "leader", RoleStyle::Leader),
    }
}

/// Rows for the current and the pending voters, as this server knows them.
pub fn voters<M: Machine>(server: &Server<M>) -> Vec<Row> {
    let electorate = server.journal.electorate();
    let mut rows = vec![Row::new("voters", Text::data(&electorate.current))];
    if electorate.current.version != Zxid::NONE {
        rows.push(Row::new("config version", electorate.current.version));
    }
    rows.extend(electorate.pending().map(|members| Row::new("proposed voters", Text::data(members))));
    rows
}

/// Whether a leader can reach a quorum of its followers, and so can commit.
pub fn commands_a_quorum<P: Replicated>(
    world: &World<P>,
    leader: NodeId,
    follows: impl Fn(NodeId, NodeId) -> bool,
) -> bool {
    let obeys = |id: NodeId| id == leader || follows(id, leader) && world.network().is_connected(id, leader);
    members(world).has_quorum(&|id| world.host(id).is_up() && obeys(id))
}

/// The server on whose side a client is drawn: its own, or else any reachable one.
pub fn stands_with<P: Protocol>(world: &World<P>, client: NodeId, server: NodeId) -> Option<NodeId> {
    first_reachable(world, client, [server].into_iter().chain(world.roster().of_kind(NodeKind::Server)))
}

pub fn home(world: &World<Zab>, client: NodeId) -> Option<NodeId> {
    match world.node(client) {
        Some(Node::Client(of)) => stands_with(world, client, of.home),
        _ => None,
    }
}

fn territory<P: Protocol>(world: &World<P>, voters: &Members, members: Vec<NodeId>) -> NodeGroup {
    let up = voters_up(world, voters, &members);
    let able = voters.has_quorum(&|id| up.contains(&id));
    let says = if able { text!("quorum") } else { text!("no quorum") };
    NodeGroup { members, share: Some((up.len() as u32, voters.voters.len() as u32)), label: says, can_progress: able }
}

fn voters_up<P: Protocol>(world: &World<P>, voters: &Members, group: &[NodeId]) -> Vec<NodeId> {
    group.iter().copied().filter(|id| voters.is_voter(*id) && world.host(*id).is_up()).collect()
}

pub fn waits(world: &World<Zab>) -> Vec<WaitsFor> {
    let mut waits = Vec::new();
    for id in world.roster().ids() {
        if let Some(Node::Client(client)) = world.node(id) {
            let request = client.requests.front();
            waits.extend(request.map(|request| {
                WaitsFor::new(
                    id,
                    text!("a reply to `{request}`", request = Text::verbatim(&request.call)),
                    [client.home],
                )
            }));
        }
    }
    let servers = up(world).filter_map(|id| server(world, id));
    waits.extend(servers_wait(world, &|client| home(world, client), servers));
    waits
}

/// What these servers are waiting for, and which of the waits cannot succeed.
pub fn servers_wait<'a, P: Replicated, M: Machine>(
    world: &World<P>,
    home: &Home<'_>,
    servers: impl Iterator<Item = &'a Server<M>>,
) -> Vec<WaitsFor> {
    let voters = members(world);
    let groups = Reachability::of(world, &|id| P::zab(world.config()).is_server(id), home).groups();
    let waits = servers.filter_map(|server| {
        let wait = server_waits(server)?;
        let is_for_itself = wait.from == [Party::node(server.me)];
        let group = groups.iter().find(|group| group.contains(&server.me)).filter(|_| !is_for_itself);
        Some(WaitsFor { blocked_reason: group.and_then(|group| no_quorum(world, &voters, group)), ..wait })
    });
    waits.collect()
}

fn no_quorum<P: Protocol>(world: &World<P>, voters: &Members, group: &[NodeId]) -> Option<Text> {
    let up = voters_up(world, voters, group);
    let names: Vec<&str> = up.iter().map(|id| world.roster().name(*id)).collect();
    if voters.is_majority() {
        return quorum_shortfall(&names, voters.voters.len());
    }
    let is_lost = !up.is_empty() && !voters.has_quorum(&|id| up.contains(&id));
    is_lost.then(|| {
        text!("the combined vote weight of {names} is not a quorum", names = Text::list(names.iter().map(Text::data)))
    })
}

fn server_waits<M: Machine>(server: &Server<M>) -> Option<WaitsFor> {
    let electorate = server.journal.electorate();
    let id = server.me;
    let of_a_quorum = |what: Text, has: &dyn Fn(NodeId) -> bool| of_a_quorum(electorate, id, what, has);
    match &server.phase {
        // The timer already shows this wait.
        Phase::Looking(looking) if looking.is_finalizing => None,
        Phase::Looking(looking) => {
            let what = if electorate.is_voter(id) { text!("votes") } else { text!("a leader to be elected") };
            // A server that votes for another candidate may still change its vote.
            let agrees =
                |other| looking.received.get(&other).is_some_and(|ballot| Some(ballot.vote) == looking.proposal);
            Some(of_a_quorum(what, &agrees))
        }
        Phase::Learning(learner) if !server.is_serving() => {
            let what = match learner.stage {
                Stage::Connecting | Stage::Registering | Stage::Promising => "the new epoch (LEADERINFO)",
                Stage::Syncing if learner.incoming.is_some() => "the rest of the snapshot",
                Stage::Promised | Stage::Syncing => "the missing transactions",
                Stage::Saving => return Some(WaitsFor::new(id, "a disk write", [id])),
                Stage::Entered | Stage::Serving => "UPTODATE from the leader",
            };
            Some(WaitsFor::new(id, what, [learner.leader]))
        }
        Phase::Learning(_) => None,
        Phase::Leading(leader) => {
            let wait = match leader.step {
                Step::Discovery | Step::Promising => {
                    of_a_quorum(text!("followers to connect"), &|other| leader.accepted.contains_key(&other))
                }
                Step::Electing => {
                    let what = text!("a quorum to accept epoch {epoch}", epoch = leader.epoch);
                    of_a_quorum(what, &|other| leader.promised.contains(&other))
                }
                Step::Synchronization => {
                    of_a_quorum(text!("a quorum to synchronize"), &|other| leader.entered.contains(&other))
                }
                Step::Broadcast => {
                    let oldest = leader.outstanding.front()?;
                    of_a_quorum(text!("a quorum of ACKs for proposal {zxid}", zxid = oldest.zxid), &|other| {
                        oldest.acks.contains(&other)
                    })
                }
            };
            Some(wait)
        }
    }
}

/// A wait for as many servers as are missing for a quorum.
fn of_a_quorum(electorate: &Electorate, id: NodeId, what: Text, has: &dyn Fn(NodeId) -> bool) -> WaitsFor {
    let missing = electorate.voters().into_iter().filter(|other| !has(*other));
    WaitsFor::new(id, what, missing).requiring(electorate.lacking(has).max(1))
}
