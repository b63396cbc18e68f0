//! The view of an agent and of its member list.

use describe::{
    CallStream, Certainty, LogProgress, MemberStatus, MembershipMatrix, NodeView, RoleStyle, Row, TrackKind,
    TrackValue, gauges,
};
use sim::{NodeId, Protocol, Span, Time, World};
use text::{Text, text};

use crate::agent::{Agent, Lifecycle};
use crate::invariants::members;
use crate::peer::{Health, Peer, Status};
use crate::{Swim, Timer};

pub fn view(world: &World<Swim>, id: NodeId) -> NodeView {
    let Some(agent) = world.node(id) else {
        return NodeView { label: text!("member"), role: "agent".to_owned(), ..NodeView::default() };
    };
    let (label, standing) = match agent.lifecycle {
        Lifecycle::Joining => ("joining", RoleStyle::Looking),
        Lifecycle::Member => ("member", RoleStyle::Follower),
        Lifecycle::Leaving | Lifecycle::BroadcastingDeparture | Lifecycle::PropagatingLeave => {
            ("leaving", RoleStyle::Follower)
        }
        Lifecycle::Shutdown => ("has left", RoleStyle::Observer),
    };
    NodeView {
        label: label.into(),
        detail: detail(world, agent),
        role: "agent".to_owned(),
        role_style: standing,
        gauges: gauges(world, id, |timer| match timer {
            Timer::Suspicion(_) => Some("suspicion timeout"),
            Timer::ProbeDeadline => Some("probe deadline"),
            _ => None,
        }),
        progress: progress(agent),
        rows: rows(world, agent),
        call_streams: suspicion_streams(agent, members(world)),
        ..NodeView::default()
    }
}

pub fn detail<P: Protocol>(world: &World<P>, agent: &Agent) -> Text {
    let suspects = match agent.suspicions.as_slice() {
        [] => None,
        [one] => Some(text!("suspects {member}", member = world.roster().name(one.about))),
        many => Some(text!("suspects {count} nodes", count = many.len())),
    };
    match (agent.health_score, suspects) {
        _ if refutes(world, agent) => text!("refutes"),
        (0, suspects) => suspects.unwrap_or_default(),
        (score, None) => text!("health score {score}"),
        (score, Some(suspects)) => text!("health score {score}, {suspects}"),
    }
}

/// How long a refutation stays visible.
const REFUTING: Span = Span::seconds(1);

fn refutes<P: Protocol>(world: &World<P>, agent: &Agent) -> bool {
    agent.refuted.is_some_and(|at| world.host(agent.me).clock.monotonic(world.now()).since(at) < REFUTING)
}

/// Counters for script conditions such as `n3 has failed 1`.
fn progress(agent: &Agent) -> Vec<LogProgress> {
    let suspected = |peer: &Peer| peer.state.health == Health::Suspect;
    let of = |word: &str, upto: u32| LogProgress { stage: word.to_owned(), upto: u64::from(upto) };
    vec![
        of("alive", agent.count(|peer| peer.status == Status::Alive) - agent.count(suspected)),
        of("suspected", agent.count(suspected)),
        of("failed", agent.count(|peer| peer.status == Status::Failed)),
        of("left", agent.count(|peer| peer.status == Status::Left)),
        of("heard", agent.events.len() as u32),
    ]
}

fn rows(world: &World<Swim>, agent: &Agent) -> Vec<Row> {
    let name = |id: NodeId| world.roster().name(id).to_owned();
    let own = agent.peer(agent.me);
    let mut rows = vec![
        Row::new("incarnation", own.state.incarnation),
        Row::new("Lamport clock", agent.clock),
        Row::new("queued broadcasts", agent.rumours.len()),
    ];
    if let Some(probe) = agent.probe {
        rows.push(Row::new("probing", name(probe.about)));
    }
    for suspicion in &agent.suspicions {
        let (shared, wanted) = (suspicion.confirmed(), suspicion.wanted);
        rows.push(Row::new(
            text!("suspects {member}", member = name(suspicion.about)),
            text!("{shared} of {wanted} confirmations"),
        ));
    }
    rows
}

/// How long a state change is highlighted: about two gossip rounds.
const NEW: Span = Span::millis(400);

/// The membership matrix of a system whose first `members` nodes gossip.
pub fn opinions<'a, P: Protocol>(
    world: &'a World<P>,
    members: u16,
    agent: impl Fn(&'a P::Node) -> Option<&'a Agent>,
) -> MembershipMatrix {
    let now = |id: NodeId| world.host(id).clock.monotonic(world.now());
    MembershipMatrix::from_fn(members, |by, about| {
        let agent = world.node(by).and_then(&agent).filter(|agent| agent.lifecycle < Lifecycle::Shutdown);
        let Some(Peer { state, status, since, .. }) = agent.map(|agent| *agent.peer(about)) else {
            return [Some(MemberStatus::Unknown), None];
        };
        let opinion = match (state.health, status) {
            _ if by == about && agent.is_some_and(|agent| refutes(world, agent)) => Some(MemberStatus::Refuting),
            (Health::Alive, _) => None,
            (Health::Suspect, _) => Some(MemberStatus::Suspect),
            // Serf still lists members that memberlist has reaped.
            (_, Status::Left | Status::Leaving) => Some(MemberStatus::Left),
            (Health::Dead | Health::Left, _) | (_, Status::Failed) => Some(MemberStatus::Dead),
            (Health::Unknown, _) => Some(MemberStatus::Unknown),
        };
        let is_new = by != about && since > Time::ZERO && now(by).since(since) < NEW;
        [opinion, is_new.then_some(MemberStatus::JustUpdated)]
    })
}

/// Limits on the suspicions that are drawn: per agent, and the number of agents.
const MAX_SUSPECTS: usize = 3;
const MAX_SUSPECTING_AGENTS: usize = 40;

/// The suspicions that the agent's own probes raised or confirmed.
pub fn suspicion_streams<'a>(agent: &Agent, all: impl Iterator<Item = &'a Agent>) -> Vec<CallStream> {
    let own = |agent: &Agent| {
        let own = agent.suspicions.iter().filter(|suspicion| suspicion.from.contains(&agent.me));
        own.map(|suspicion| CallStream::suspicion(suspicion.about)).take(MAX_SUSPECTS).collect::<Vec<CallStream>>()
    };
    let streams = own(agent);
    let is_followed = || all.filter(|other| !own(other).is_empty()).count() <= MAX_SUSPECTING_AGENTS;
    if !streams.is_empty() && is_followed() { streams } else { Vec::new() }
}

/// The largest cluster for which the timeline has a lane per member.
const MAX_LANES: usize = 60;

/// Timeline values: members that any agent suspects, or that a majority considers dead.
pub fn tenures(world: &World<Swim>) -> Vec<TrackValue> {
    if world.roster().len() > MAX_LANES {
        return Vec::new();
    }
    let judged = |id: NodeId| {
        let (mut all, mut suspected, mut dead) = (0, 0, 0);
        for agent in members(world).filter(|agent| agent.me != id) {
            all += 1;
            match agent.peer(id).state.health {
                Health::Suspect => suspected += 1,
                Health::Dead => dead += 1,
                _ => {}
            }
        }
        let (words, certainty) = match (suspected, dead) {
            (0, 0) => return None,
            (_, dead) if 2 * dead > all => ("dead", Certainty::Settled),
            _ => ("suspected", Certainty::Uncertain),
        };
        let (subject, words) = (world.roster().name(id).to_owned(), Text::from(words));
        Some(TrackValue { subject, track: Text::default(), label: words, certainty, kind: TrackKind::Authoritative })
    };
    world.roster().ids().filter_map(judged).collect()
}
