//! Cluster-wide views: the sides of a partition, and the waits of each node.

use describe::reachability::{Reachability, first_reachable, quorum_shortfall};
use describe::service::Quorum;
use describe::{NodeGroup, Party, RoleStyle, Row, ServiceState, WaitsFor};
use sim::{NodeId, NodeKind, Protocol, World};
use text::{Text, text};

use super::running_servers;
use crate::Zab;
use crate::embedding::{ZabSystem, active_members};
use crate::leader::LeaderPhase;
use crate::learner::LearnerStage;
use crate::machine::Machine;
use crate::members::{Members, QuorumConfigs};
use crate::properties::server;
use crate::server::{Node, Phase, Server};
use crate::zxid::Zxid;

/// The sides of a partition; empty unless servers are partitioned. The closure assigns each client to a server.
pub fn node_groups<P: ZabSystem>(world: &World<P>, server_of_client: &ServerOfClient<'_>) -> Vec<NodeGroup> {
    let configuration = active_members(world);
    let sides = Reachability::of(world, &|id| P::zab_config(world.config()).is_server(id), server_of_client).sides();
    sides.into_iter().map(|side| node_group(world, &configuration, side)).collect()
}

type ServerOfClient<'a> = dyn Fn(NodeId) -> Option<NodeId> + 'a;

/// The label, role and role style of a server in an embedding system.
pub fn role_summary<'a, M: Machine>(
    server: &Server<M>,
    epoch: u32,
    has_stale_epoch: bool,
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
        Phase::Leading(_) if has_stale_epoch => (text!("stale leader, e{epoch}"), "old", RoleStyle::UnconfirmedLeader),
        Phase::Leading(_) => (text!("leading"), "leader", RoleStyle::Leader),
    }
}

/// Rows for the current and the pending voters, as this server knows them.
pub fn voter_rows<M: Machine>(server: &Server<M>) -> Vec<Row> {
    let quorum_configs = server.journal.quorum_configs();
    let mut rows = vec![Row::new("voters", Text::data(&quorum_configs.current))];
    if quorum_configs.current.version != Zxid::ZERO {
        rows.push(Row::new("config version", quorum_configs.current.version));
    }
    rows.extend(quorum_configs.pending().map(|members| Row::new("proposed voters", Text::data(members))));
    rows
}

/// Whether a leader can reach a quorum of its followers, and so can commit.
pub fn has_reachable_quorum<P: ZabSystem>(
    world: &World<P>,
    leader: NodeId,
    follows: impl Fn(NodeId, NodeId) -> bool,
) -> bool {
    let is_reachable_follower =
        |id: NodeId| id == leader || follows(id, leader) && world.network().is_connected(id, leader);
    active_members(world).has_quorum(&|id| world.host(id).is_up() && is_reachable_follower(id))
}

/// The leader and the synchronized learners that serve. `replica` returns a running server's state.
pub fn service<'a, P: ZabSystem, M: Machine>(
    world: &World<P>,
    leader: Option<NodeId>,
    replica: impl Fn(NodeId) -> Option<&'a Server<M>>,
) -> ServiceState {
    let members = active_members(world);
    let is_member = |id: &NodeId| members.is_voter(*id) || members.is_observer(*id);
    let serving = |id| replica(id).filter(|server| server.is_serving());
    let quorum = Quorum {
        members: world.roster().of_kind(NodeKind::Server).filter(is_member).collect(),
        leader,
        claims_to_lead: &|id| serving(id).is_some_and(|server| matches!(server.phase, Phase::Leading(_))),
        follows: &|id, leader| replica(id).is_some_and(|server| server.follows(leader) && is_synchronized(server)),
        is_quorum: &|is_included| members.has_quorum(is_included),
        is_quorum_for: &|id, is_included| {
            replica(id).is_some_and(|server| server.journal.quorum_configs().has_quorum(is_included))
        },
    };
    ServiceState::elected(world, quorum)
}

fn is_synchronized<M: Machine>(server: &Server<M>) -> bool {
    let Phase::Learning(learner) = &server.phase else { return false };
    matches!(learner.stage, LearnerStage::AckedNewLeader | LearnerStage::Serving)
}

/// The server on whose side a client is drawn: its own, or else any reachable one.
pub fn reachable_server<P: Protocol>(world: &World<P>, client: NodeId, server: NodeId) -> Option<NodeId> {
    first_reachable(world, client, [server].into_iter().chain(world.roster().of_kind(NodeKind::Server)))
}

pub fn server_of_client(world: &World<Zab>, client: NodeId) -> Option<NodeId> {
    match world.node(client) {
        Some(Node::Client(node)) => reachable_server(world, client, node.server),
        _ => None,
    }
}

fn node_group<P: Protocol>(world: &World<P>, configuration: &Members, members: Vec<NodeId>) -> NodeGroup {
    let up = voters_up(world, configuration, &members);
    let can_progress = configuration.has_quorum(&|id| up.contains(&id));
    let description = if can_progress { text!("quorum") } else { text!("no quorum") };
    NodeGroup {
        members,
        share: Some((up.len() as u32, configuration.voters.len() as u32)),
        label: description,
        can_progress,
    }
}

fn voters_up<P: Protocol>(world: &World<P>, configuration: &Members, group: &[NodeId]) -> Vec<NodeId> {
    group.iter().copied().filter(|id| configuration.is_voter(*id) && world.host(*id).is_up()).collect()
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
                    [client.server],
                )
            }));
        }
    }
    let servers = running_servers(world).filter_map(|id| server(world, id));
    waits.extend(server_waits(world, &|client| server_of_client(world, client), servers));
    waits
}

/// The waits of these servers. A wait is marked as blocked if the server's side has no quorum.
pub fn server_waits<'a, P: ZabSystem, M: Machine>(
    world: &World<P>,
    server_of_client: &ServerOfClient<'_>,
    servers: impl Iterator<Item = &'a Server<M>>,
) -> Vec<WaitsFor> {
    let configuration = active_members(world);
    let groups = Reachability::of(world, &|id| P::zab_config(world.config()).is_server(id), server_of_client).groups();
    let waits = servers.filter_map(|server| {
        let wait = server_wait(server)?;
        let is_for_itself = wait.from == [Party::node(server.me)];
        let group = groups.iter().find(|group| group.contains(&server.me)).filter(|_| !is_for_itself);
        Some(WaitsFor {
            blocked_reason: group.and_then(|group| no_quorum_reason(world, &configuration, group)),
            ..wait
        })
    });
    waits.collect()
}

fn no_quorum_reason<P: Protocol>(world: &World<P>, configuration: &Members, group: &[NodeId]) -> Option<Text> {
    let up = voters_up(world, configuration, group);
    let names: Vec<&str> = up.iter().map(|id| world.roster().name(*id)).collect();
    if configuration.is_majority() {
        return quorum_shortfall(&names, configuration.voters.len());
    }
    let is_lost = !up.is_empty() && !configuration.has_quorum(&|id| up.contains(&id));
    is_lost.then(|| {
        text!("the combined vote weight of {names} is not a quorum", names = Text::list(names.iter().map(Text::data)))
    })
}

fn server_wait<M: Machine>(server: &Server<M>) -> Option<WaitsFor> {
    let quorum_configs = server.journal.quorum_configs();
    let id = server.me;
    let wait_for_quorum = |description: Text, is_included: &dyn Fn(NodeId) -> bool| {
        wait_for_quorum(quorum_configs, id, description, is_included)
    };
    match &server.phase {
        // The timer already shows this wait.
        Phase::Looking(looking) if looking.is_finalizing => None,
        Phase::Looking(looking) => {
            let description =
                if quorum_configs.is_voter(id) { text!("votes") } else { text!("a leader to be elected") };
            // A server that votes for another candidate may still change its vote.
            let agrees =
                |other| looking.received.get(&other).is_some_and(|ballot| Some(ballot.vote) == looking.proposal);
            Some(wait_for_quorum(description, &agrees))
        }
        Phase::Learning(learner) if !server.is_serving() => {
            let description = match learner.stage {
                LearnerStage::Connecting | LearnerStage::Registering | LearnerStage::PersistingEpoch => {
                    "the new epoch (LEADERINFO)"
                }
                LearnerStage::Syncing if learner.incoming_snapshot.is_some() => "the rest of the snapshot",
                LearnerStage::AckedEpoch | LearnerStage::Syncing => "the missing transactions",
                LearnerStage::Persisting => return Some(WaitsFor::new(id, "a disk write", [id])),
                LearnerStage::AckedNewLeader | LearnerStage::Serving => "UPTODATE from the leader",
            };
            Some(WaitsFor::new(id, description, [learner.leader]))
        }
        Phase::Learning(_) => None,
        Phase::Leading(leader) => {
            let wait = match leader.phase {
                LeaderPhase::Discovery | LeaderPhase::PersistingEpoch => {
                    wait_for_quorum(text!("followers to connect"), &|other| {
                        leader.connecting_followers.contains_key(&other)
                    })
                }
                LeaderPhase::AwaitingEpochAcks => {
                    let description = text!("a quorum to accept epoch {epoch}", epoch = leader.epoch);
                    wait_for_quorum(description, &|other| leader.electing_followers.contains(&other))
                }
                LeaderPhase::Synchronization => {
                    wait_for_quorum(text!("a quorum to synchronize"), &|other| leader.new_leader_acks.contains(&other))
                }
                LeaderPhase::Broadcast => {
                    let oldest = leader.outstanding.front()?;
                    wait_for_quorum(text!("a quorum of ACKs for proposal {zxid}", zxid = oldest.zxid), &|other| {
                        oldest.acks.contains(&other)
                    })
                }
            };
            Some(wait)
        }
    }
}

/// A wait for as many servers as are missing for a quorum.
fn wait_for_quorum(
    quorum_configs: &QuorumConfigs,
    id: NodeId,
    description: Text,
    is_included: &dyn Fn(NodeId) -> bool,
) -> WaitsFor {
    let missing = quorum_configs.voters().into_iter().filter(|other| !is_included(*other));
    WaitsFor::new(id, description, missing).requiring(quorum_configs.votes_needed(is_included).max(1))
}
