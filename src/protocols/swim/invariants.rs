//! The claims: what holds at every moment, and what comes right in the end.

use sim::{Claim, Expectation, LaneFaults, NodeId, Verdict, World};
use text::{Text, text};

use super::Swim;
use super::agent::{Agent, Life};
use super::ghost::{Accusation, Judged};
use super::peer::{Belief, Health, Status};

/// A claim that the ghost judges as things happen.
macro_rules! remembered {
    ($name:literal, $judged:expr, $says:literal) => {
        Claim {
            name: $name,
            says: $says,
            expectation: Expectation::Always,
            check: |world| world.ghost().judgements.verdict($judged as u8, world.roster()),
        }
    };
}

/// One that is about time: in a search clocks stand still, and timers fire whenever they may.
macro_rules! timed {
    ($name:literal, $judged:expr, $says:literal) => {
        Claim {
            name: $name,
            says: $says,
            expectation: Expectation::Always,
            check: |world| match world.physics().lowest {
                true => Verdict::Vacuous,
                false => world.ghost().judgements.verdict($judged as u8, world.roster()),
            },
        }
    };
}

pub const CLAIMS: &[Claim<Swim>] = &[
    remembered!(
        "incarnations_only_grow",
        Judged::Incarnations,
        "A member's known incarnation never decreases, and only the member itself increments it"
    ),
    remembered!(
        "word_of_an_incarnation_only_worsens",
        Judged::Worsens,
        "Within one incarnation, a member's state only moves from alive to suspect to dead"
    ),
    timed!(
        "the_accused_have_time",
        Judged::Time,
        "A member is declared dead only after the minimum suspicion timeout for the cluster's size"
    ),
    timed!(
        "the_deaf_doubt_themselves",
        Judged::Deaf,
        "An agent that receives neither acks nor nacks slows down its probes (Lifeguard)"
    ),
    remembered!("rumours_end", Judged::Rumours, "An agent gossips a broadcast no more often than the retransmit limit"),
    Claim {
        name: "one_bad_link_accuses_nobody",
        says: "One broken link causes no suspicion while the other members can reach both ends",
        expectation: Expectation::Always,
        check: one_bad_link_accuses_nobody,
    },
    Claim {
        name: "the_dead_are_known",
        says: "Every member that crashed or left is eventually marked dead or left by all agents (completeness)",
        expectation: Expectation::Eventually,
        check: the_dead_are_known,
    },
    Claim {
        name: "the_living_are_known",
        says: "Running members that have met and can reach each other eventually see each other as alive",
        expectation: Expectation::Eventually,
        check: the_living_are_known,
    },
    Claim {
        name: "answered_suspicions_end",
        says: "A suspicion that was refuted with a higher incarnation is eventually cleared on all agents",
        expectation: Expectation::Eventually,
        check: answered_suspicions_end,
    },
];

/// Those that run and have not said farewell.
pub fn members(world: &World<Swim>) -> impl Iterator<Item = &Agent> {
    let up = world.roster().ids().filter(|id| world.slot(*id).is_up());
    up.filter_map(|id| world.node(id)).filter(|agent| agent.life <= Life::Member)
}

fn one_bad_link_accuses_nobody(world: &World<Swim>) -> Verdict {
    let accusation = world.ghost().accusation.filter(|accusation| accusation.at == world.now());
    let fine = if world.ghost().has_spared { Verdict::Holds } else { Verdict::Vacuous };
    let Some(Accusation { by, about, waited, .. }) = accusation else { return fine };
    // Whom it had asked for help is lost with one that crashed in the same step.
    let Some(accuser) = world.node(by) else { return fine };
    let (physics, config) = (world.physics(), world.config());
    // By a slow clock a moment may have been long.
    let is_quick = physics.loss == 0 && physics.bandwidth >= 1_000_000 && world.slot(by).clock.ppm == 0;
    let has_time = physics.latency.median().times(10) < config.probe_timeout && config.leaves_time();
    let is_whole = |a, b| [(a, b), (b, a)].iter().all(|(a, b)| world.network().faults(*a, *b) == LaneFaults::default());
    let can_help = |id| is_member(world, id) && is_whole(by, id) && is_whole(id, about);
    let now = world.slot(by).clock.monotonic(world.now());
    let asked = |id: NodeId| {
        let peer = accuser.peer(id);
        peer.belief.health == Health::Alive || now.since(peer.since) < waited
    };
    let mut others = world.roster().ids().filter(|id| ![by, about].contains(id) && asked(*id));
    if !is_quick || !has_time || !is_member(world, about) || !others.all(can_help) {
        return fine;
    }
    let name = |id| world.roster().name(id);
    let says = text!(
        "{agent} suspects {member}, although all other members can reach both",
        agent = name(by),
        member = name(about)
    );
    Verdict::Violated { says, nodes: vec![by, about] }
}

/// How an agent's view of a member differs from the member's real state.
#[derive(Clone, Copy)]
enum Mismatch {
    Alive,
    Suspect,
    Dead,
    Unknown,
}

impl Mismatch {
    fn text(self, agent: &str, member: &str) -> Text {
        match self {
            Mismatch::Alive => text!("{agent} still considers {member} alive"),
            Mismatch::Suspect => text!("{agent} still suspects {member}"),
            Mismatch::Dead => text!("{agent} still considers {member} dead"),
            Mismatch::Unknown => text!("{member} is missing from the gossip membership of {agent}"),
        }
    }
}

/// The first of these pairs that is not as it should be.
fn judge(world: &World<Swim>, wrong: impl Fn(&Agent, NodeId) -> Option<Mismatch>) -> Verdict {
    for agent in members(world) {
        for id in world.roster().ids().filter(|id| *id != agent.me) {
            if let Some(mismatch) = wrong(agent, id) {
                let name = |id| world.roster().name(id);
                let says = mismatch.text(name(agent.me), name(id));
                return Verdict::Violated { says, nodes: vec![agent.me, id] };
            }
        }
    }
    Verdict::Holds
}

fn is_member(world: &World<Swim>, id: NodeId) -> bool {
    world.slot(id).is_up() && world.node(id).is_some_and(|agent| agent.life <= Life::Member)
}

fn the_dead_are_known(world: &World<Swim>) -> Verdict {
    let is_gone = |id| world.node(id).is_none_or(|agent| agent.life == Life::Gone);
    judge(world, |agent, id| match agent.peer(id).belief.health {
        Health::Alive if is_gone(id) => Some(Mismatch::Alive),
        Health::Suspect if is_gone(id) => Some(Mismatch::Suspect),
        _ => None,
    })
}

fn the_living_are_known(world: &World<Swim>) -> Verdict {
    let has_met = |agent: &Agent, id: NodeId| {
        let takes_for_alive = |agent: &Agent, id| agent.peer(id).belief.health == Health::Alive;
        // Only the failed are sought again. Who has left comes back as a stranger, by a seed.
        let is_sought = agent.peer(id).is_listed() && agent.peer(id).status != Status::Left;
        is_sought || members(world).any(|other| takes_for_alive(agent, other.me) && takes_for_alive(other, id))
    };
    judge(world, |agent, id| {
        let can_meet = || is_member(world, id) && world.network().is_whole(agent.me, id);
        match agent.peer(id).belief.health {
            Health::Alive => None,
            _ if !can_meet() => None,
            Health::Unknown => has_met(agent, id).then_some(Mismatch::Unknown),
            Health::Suspect => Some(Mismatch::Suspect),
            Health::Dead | Health::Left => Some(Mismatch::Dead),
        }
    })
}

fn answered_suspicions_end(world: &World<Swim>) -> Verdict {
    judge(world, |agent, id| {
        let Belief { health, incarnation } = agent.peer(id).belief;
        let own = world.node(id).filter(|_| is_member(world, id)).map(|other| other.peer(id).belief.incarnation);
        let is_answered = health == Health::Suspect && own.is_some_and(|own| own > incarnation);
        is_answered.then_some(Mismatch::Suspect)
    })
}
