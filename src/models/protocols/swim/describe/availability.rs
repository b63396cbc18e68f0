//! Availability: what clients need, and which nodes are waiting for which.

use describe::service::{Problem, name_list};
use describe::{Availability, ServiceState};
use sim::{NodeId, World};
use text::{Text, text};

use crate::Swim;
use crate::agent::{Agent, Lifecycle};
use crate::peer::{Health, Peer, Status};
use crate::properties::running_members;

impl Availability for Swim {
    const HARMS: &'static [(&'static str, &'static str)] = &[
        ("one_bad_link_causes_no_suspicion", "one bad link made a healthy member suspect"),
        ("member_state_is_monotonic", "old gossip overwrote newer gossip"),
        ("retransmits_are_limited", "gossip was repeated too often"),
        ("minimum_suspicion_timeout", "a member was declared dead too early"),
    ];

    fn service(world: &World<Self>) -> ServiceState {
        let members: Vec<&Agent> = running_members(world).collect();
        let has_left = |id: &NodeId| match world.node(*id) {
            Some(agent) => agent.lifecycle == Lifecycle::Shutdown,
            None if world.presence().is_absent(*id) => true,
            None => !members.is_empty() && members.iter().all(|agent| agent.peer(*id).status == Status::Left),
        };
        let problem =
            if members.is_empty() { Some(text!("no member is running")) } else { accusations(world, &members) };
        let knows_all = |agent: &&Agent| members.iter().all(|other| agent.peer(other.me).state.health == Health::Alive);
        let service = ServiceState::of_running(world);
        let spares: Vec<NodeId> = world.roster().ids().filter(has_left).collect();
        let is_missing = |id: NodeId| !world.host(id).is_up() && !spares.contains(&id);
        let summary = problem.is_none().then(|| match members.len() {
            _ if world.roster().ids().any(is_missing) => text!("no member suspects a failure"),
            1 => text!("one member is running"),
            count if members.iter().all(knows_all) => text!("all {count} members list each other as alive"),
            _ => text!("the members do not all know each other yet"),
        });
        let has_peer = |agent: &Agent| {
            members.iter().any(|other| other.me != agent.me && world.network().is_connected(agent.me, other.me))
        };
        let (gossiping, alone): (Vec<&Agent>, Vec<&Agent>) = members.iter().partition(|agent| has_peer(agent));
        let labels = gossiping.iter().map(|agent| (agent.me, text!("gossiping")));
        ServiceState {
            serving: members.iter().map(|agent| agent.me).collect(),
            side_labels: labels.chain(alone.iter().map(|agent| (agent.me, text!("on its own")))).collect(),
            spares,
            summary,
            problem: problem.map(Problem::new),
            ..service
        }
    }
}

/// Says who is listed as failed by whom, and who is suspected.
fn accusations(world: &World<Swim>, members: &[&Agent]) -> Option<Text> {
    let names =
        |ids: &[NodeId]| name_list(ids.iter().map(|id| world.roster().name(*id)), |count| text!("{count} members"));
    let is_failed = |peer: &Peer| peer.status == Status::Failed && peer.state.health != Health::Suspect;
    let failed = widest_opinion(world, members, &is_failed);
    let suspected = widest_opinion(world, members, &|peer| peer.state.health == Health::Suspect);
    // While the verdict spreads, the others still suspect the same member.
    let suspected =
        suspected.filter(|(_, about)| failed.as_ref().is_none_or(|(_, failed)| !failed.contains(&about[0])));
    let is_reachable = |by: &[NodeId], about: NodeId| {
        members.iter().any(|agent| agent.me == about) && by.iter().all(|id| world.network().is_connected(*id, about))
    };
    let is_mistaken = failed.as_ref().is_some_and(|(by, about)| matches!(about[..], [one] if is_reachable(by, one)));
    let failed = failed.map(|(by, about)| match (by.len(), names(&by), names(&about)) {
        (1, member, others) => text!("{member} lists {others} as failed"),
        (_, members, others) => text!("{members} list {others} as failed"),
    });
    let failed = failed.map(|verdict| if is_mistaken { text!("{verdict}, although it is running") } else { verdict });
    let suspected = suspected.map(|(by, about)| match (by.len(), names(&by), names(&about)) {
        (1, member, others) => text!("{member} suspects {others}"),
        (_, members, others) => text!("{members} suspect {others}"),
    });
    let parts: Vec<Text> = failed.into_iter().chain(suspected).collect();
    (!parts.is_empty()).then(|| Text::join("{first}; {next}", parts))
}

/// The largest set of members that hold an opinion of some member, and all members of which they all hold it.
fn widest_opinion(
    world: &World<Swim>,
    members: &[&Agent],
    holds: &dyn Fn(&Peer) -> bool,
) -> Option<(Vec<NodeId>, Vec<NodeId>)> {
    let holders = |about: NodeId| members.iter().filter(move |agent| agent.me != about && holds(agent.peer(about)));
    // A verdict on a running member matters more than one on a member that has really failed.
    let accused = world.roster().ids().filter(|about| holders(*about).next().is_some());
    let widest =
        accused.min_by_key(|about| std::cmp::Reverse((world.host(*about).is_up(), holders(*about).count())))?;
    let by: Vec<&&Agent> = holders(widest).collect();
    let about =
        world.roster().ids().filter(|about| by.iter().all(|agent| agent.me != *about && holds(agent.peer(*about))));
    (!by.is_empty()).then(|| (by.iter().map(|agent| agent.me).collect(), about.collect()))
}
