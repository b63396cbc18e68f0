//! The claims: those of the TLA+ specification of etcd's library, and what clients may rely on.

use sim::{Expectation, NodeId, Property, PropertyResult, World};
use text::{Text, text};

use super::Raft;
use super::ghost::Judged;
use super::log::Place;
use super::machine::Machine;
use super::replicated::{Replicated, leader, server, servers};
use super::server::{Phase, Server};

const fn always<P: Replicated>(
    name: &'static str,
    says: &'static str,
    check: fn(&World<P>) -> PropertyResult,
) -> Property<P> {
    Property { name, description: says, expectation: Expectation::Always, check }
}

/// A claim that the ghost judges as things happen.
macro_rules! remembered {
    ($name:literal, $judged:expr, $says:literal) => {
        always($name, $says, |world| P::remembered(world.ghost()).judgements.result($judged as u8, world.roster()))
    };
}

pub const CLAIMS: &[Property<Raft>] = &claims();

/// How many there are.
pub const COUNT: usize = 13;

/// What all systems promise that replicate a machine by Raft.
pub const fn claims<P: Replicated>() -> [Property<P>; COUNT] {
    [
        remembered!(
            "one_vote",
            Judged::OneVote,
            "A server votes for at most one candidate per term, even across restarts"
        ),
        remembered!(
            "one_leader_per_term",
            Judged::OneLeader,
            "Election safety: at most one leader is elected per term"
        ),
        remembered!(
            "log_matching",
            Judged::LogMatching,
            "Log matching: logs that share an entry's index and term are identical up to that entry"
        ),
        remembered!(
            "leader_completeness",
            Judged::LeaderCompleteness,
            "Leader completeness: a new leader has every entry committed in earlier terms"
        ),
        remembered!(
            "state_machine_safety",
            Judged::StateMachineSafety,
            "State machine safety: servers apply the same entries in the same order and reach the same state"
        ),
        always("committed_on_a_quorum", "Committed entries stay on the disks of a majority", committed_on_a_quorum),
        always(
            "recent_logs_have_all_committed",
            "A log that is at least as up to date as another contains the other's committed entries",
            recent_logs_have_all_committed,
        ),
        always(
            "leaders_log_is_longest",
            "No server has more entries from a leader's term than that leader",
            leaders_log_is_longest,
        ),
        always("acks_are_durable", "A server acknowledges entries only after they are on disk", acks_are_durable),
        remembered!(
            "linearizable",
            Judged::Linearizable,
            "Requests are linearizable, except for local (serializable) reads"
        ),
        Property {
            name: "a_leader_is_elected",
            description: "A leader is elected",
            expectation: Expectation::Sometimes,
            check: |world| {
                if P::remembered(world.ghost()).reigns.is_empty() {
                    PropertyResult::Vacuous
                } else {
                    PropertyResult::Holds
                }
            },
        },
        Property {
            name: "a_write_is_acknowledged",
            description: "A write is acknowledged",
            expectation: Expectation::Sometimes,
            check: |world| {
                if P::remembered(world.ghost()).acknowledged.is_empty() {
                    PropertyResult::Vacuous
                } else {
                    PropertyResult::Holds
                }
            },
        },
        Property {
            name: "everyone_catches_up",
            description: "After faults heal, there is a leader and every member catches up with it",
            expectation: Expectation::Eventually,
            check: everyone_catches_up,
        },
    ]
}

fn violated(says: Text, nodes: Vec<NodeId>) -> PropertyResult {
    PropertyResult::Violated { message: says, nodes }
}

/// Whether a server would still have a committed entry after a crash now.
pub fn is_held<P: Replicated>(world: &World<P>, id: NodeId, place: Place) -> bool {
    P::disk(world.host(id).disk.stable()).holds(place)
}

fn committed_on_a_quorum<P: Replicated>(world: &World<P>) -> PropertyResult {
    let Some((place, members)) = P::remembered(world.ghost()).committed.as_ref() else {
        return PropertyResult::Vacuous;
    };
    if members.has_quorum(&|id| is_held(world, id, *place)) {
        return PropertyResult::Holds;
    }
    let voters = members.electorate();
    let missing: Vec<NodeId> = voters.iter().copied().filter(|id| !is_held(world, *id, *place)).collect();
    let held = voters.len() - missing.len();
    violated(
        text!(
            "entry {index} is committed but is on only {held} of {voters} disks",
            index = place.index,
            voters = voters.len()
        ),
        missing,
    )
}

fn recent_logs_have_all_committed<P: Replicated>(world: &World<P>) -> PropertyResult {
    let mut verdict = PropertyResult::Vacuous;
    // A recovered server counts once a leader has been elected under its configuration.
    let is_settled = |server: &&Server<P::Machine>| !server.is_installing() && !server.members.is_forced();
    for one in servers(world).filter(is_settled) {
        for other in servers(world).filter(|other| other.me != one.me).filter(is_settled) {
            let (Some(committed), Some(own)) = (other.log.prefix(other.committed), one.log.prefix(other.committed))
            else {
                continue;
            };
            if one.log.last() < other.log.last() || other.committed == 0 {
                continue;
            }
            verdict = PropertyResult::Holds;
            if own != committed {
                let says = text!("the logs differ at committed entry {index}", index = other.committed);
                return violated(says, vec![one.me, other.me]);
            }
        }
    }
    verdict
}

fn leaders_log_is_longest<P: Replicated>(world: &World<P>) -> PropertyResult {
    let mut verdict = PropertyResult::Vacuous;
    for leader in servers(world).filter(|server| server.is_leader()) {
        verdict = PropertyResult::Holds;
        let last = leader.log.last();
        let beyond = |server: &&Server<P::Machine>| server.log.last().term == leader.term && server.log.last() > last;
        if let Some(other) = servers(world).find(beyond) {
            let says = text!(
                "a server has entry {index} from the leader's term, but the leader does not",
                index = other.log.last().index
            );
            return violated(says, vec![other.me, leader.me]);
        }
    }
    verdict
}

/// What was acknowledged to a leader that another has followed meanwhile may be cut off.
fn acks_are_durable<P: Replicated>(world: &World<P>) -> PropertyResult {
    let acks = &P::remembered(world.ghost()).acks;
    let is_kept = |id: NodeId, place: Place| {
        let stable = P::disk(world.host(id).disk.stable());
        let is_current = server(world, id).is_some_and(|server| server.term == place.term);
        !is_current || stable.log.last().index.max(stable.log.base().index) >= place.index
    };
    match acks.iter().find(|(id, place)| !is_kept(*id, *place)) {
        Some((id, place)) => {
            let name = world.roster().name(*id);
            violated(text!("{name} acknowledged entry {index} before it was on disk", index = place.index), vec![*id])
        }
        None if acks.is_empty() => PropertyResult::Vacuous,
        None => PropertyResult::Holds,
    }
}

fn everyone_catches_up<P: Replicated>(world: &World<P>) -> PropertyResult {
    let Some(leader) = leader(world) else { return violated(text!("there is no leader"), Vec::new()) };
    for id in leader.members.everyone() {
        let applied = server(world, id).map_or(0, |server| server.applied);
        if applied != leader.applied {
            let name = world.roster().name(id);
            return violated(
                text!("{name} has applied up to index {applied}, the leader up to {index}", index = leader.applied),
                vec![id],
            );
        }
    }
    PropertyResult::Holds
}

/// Whether a candidate is asking, for those who wait for a leader.
pub fn is_candidate<M: Machine>(server: &Server<M>) -> bool {
    matches!(server.phase, Phase::Candidate(_))
}
