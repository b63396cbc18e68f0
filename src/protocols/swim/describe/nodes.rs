//! An agent as it is seen: what it is about, and what it takes the others for.

use describe::{Certainty, NodeView, Opinion, Opinions, Progress, Row, Standing, Stream, Tenure, Viewpoint, gauges};
use sim::{NodeId, Protocol, Span, Time, World};
use text::{Text, text};

use crate::agent::{Agent, Life};
use crate::invariants::members;
use crate::peer::{Health, Peer, Status};
use crate::{Swim, Timer};

pub fn view(world: &World<Swim>, id: NodeId) -> NodeView {
    let Some(agent) = world.node(id) else {
        return NodeView { label: text!("member"), role: "agent".to_owned(), ..NodeView::default() };
    };
    let (label, standing) = match agent.life {
        Life::Joining => ("joining", Standing::Looking),
        Life::Member => ("member", Standing::Follower),
        Life::Leaving | Life::Parting | Life::Lingering => ("leaving", Standing::Follower),
        Life::Gone => ("has left", Standing::Observer),
    };
    NodeView {
        label: label.into(),
        detail: detail(world, agent),
        role: "agent".to_owned(),
        standing,
        gauges: gauges(world, id, |timer| match timer {
            Timer::Suspicion(_) => Some("suspicion timeout"),
            Timer::Verdict => Some("probe deadline"),
            _ => None,
        }),
        progress: progress(agent),
        rows: rows(world, agent),
        streams: accusations(agent, members(world)),
        ..NodeView::default()
    }
}

pub fn detail<P: Protocol>(world: &World<P>, agent: &Agent) -> Text {
    let suspects = match agent.suspicions.as_slice() {
        [] => None,
        [one] => Some(text!("suspects {member}", member = world.roster().name(one.about))),
        many => Some(text!("suspects {count} nodes", count = many.len())),
    };
    match (agent.doubt, suspects) {
        _ if refutes(world, agent) => text!("refutes"),
        (0, suspects) => suspects.unwrap_or_default(),
        (score, None) => text!("health score {score}"),
        (score, Some(suspects)) => text!("health score {score}, {suspects}"),
    }
}

/// For how long it is shown that an agent has answered an accusation.
const REFUTING: Span = Span::seconds(1);

fn refutes<P: Protocol>(world: &World<P>, agent: &Agent) -> bool {
    agent.refuted.is_some_and(|at| world.slot(agent.me).clock.monotonic(world.now()).since(at) < REFUTING)
}

/// What scripts wait for: `n3 has failed 1`.
fn progress(agent: &Agent) -> Vec<Progress> {
    let suspected = |peer: &Peer| peer.belief.health == Health::Suspect;
    let of = |word: &str, upto: u32| Progress { word: word.to_owned(), upto: u64::from(upto) };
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
        Row::new("incarnation", own.belief.incarnation),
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

/// How long an opinion is new: a round of gossip or two.
const NEW: Span = Span::millis(400);

/// In any system whose first so many nodes gossip.
pub fn opinions<'a, P: Protocol>(
    world: &'a World<P>,
    members: u16,
    agent: impl Fn(&'a P::Node) -> Option<&'a Agent>,
) -> Opinions {
    let now = |id: NodeId| world.slot(id).clock.monotonic(world.now());
    Opinions::of(members, |by, about| {
        let agent = world.node(by).and_then(&agent).filter(|agent| agent.life < Life::Gone);
        let Some(Peer { belief, status, since, .. }) = agent.map(|agent| *agent.peer(about)) else {
            return [Some(Opinion::Unknown), None];
        };
        let opinion = match (belief.health, status) {
            _ if by == about && agent.is_some_and(|agent| refutes(world, agent)) => Some(Opinion::Refutes),
            (Health::Alive, _) => None,
            (Health::Suspect, _) => Some(Opinion::Suspect),
            // What gossip has forgotten is still listed.
            (_, Status::Left | Status::Leaving) => Some(Opinion::Left),
            (Health::Dead | Health::Left, _) | (_, Status::Failed) => Some(Opinion::Dead),
            (Health::Unknown, _) => Some(Opinion::Unknown),
        };
        let is_new = by != about && since > Time::ZERO && now(by).since(since) < NEW;
        [opinion, is_new.then_some(Opinion::New)]
    })
}

/// Ways of those who get no answer, from one agent; of more accusers at once nobody could follow any.
const ACCUSED: usize = 3;
const ACCUSERS: usize = 40;

/// Whom it suspects by its own probe.
pub fn accusations<'a>(agent: &Agent, all: impl Iterator<Item = &'a Agent>) -> Vec<Stream> {
    let own = |agent: &Agent| {
        let own = agent.suspicions.iter().filter(|suspicion| suspicion.from.contains(&agent.me));
        own.map(|suspicion| Stream::accusing(suspicion.about)).take(ACCUSED).collect::<Vec<Stream>>()
    };
    let streams = own(agent);
    let is_followed = || all.filter(|other| !own(other).is_empty()).count() <= ACCUSERS;
    if !streams.is_empty() && is_followed() { streams } else { Vec::new() }
}

/// Of more agents nobody could follow what each is taken for.
const FOLLOWED: usize = 60;

/// Whom others suspect, and whom most of them take for dead.
pub fn tenures(world: &World<Swim>) -> Vec<Tenure> {
    if world.roster().len() > FOLLOWED {
        return Vec::new();
    }
    let judged = |id: NodeId| {
        let (mut all, mut suspected, mut dead) = (0, 0, 0);
        for agent in members(world).filter(|agent| agent.me != id) {
            all += 1;
            match agent.peer(id).belief.health {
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
        Some(Tenure { subject, row: Text::default(), words, certainty, view: Viewpoint::Truth })
    };
    world.roster().ids().filter_map(judged).collect()
}
