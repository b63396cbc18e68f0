//! The diagram of a rumour, and the story of failure detection.

use describe::Certainty;
use describe::diagram::{Diagram, Tile, TileRow};
use describe::service::can_talk;
use describe::story::{Aftermath, Step};
use sim::{NodeId, Protocol, Span, World};
use text::text;

use crate::Swim;
use crate::agent::Agent;
use crate::peer::{Health, Status};
use crate::properties::running_members;

/// A larger cluster has the membership matrix instead.
const MAX_TILES: u16 = 12;
const TILES_PER_ROW: usize = 5;
const INDIRECT_PROBE: &str = "indirect probe";

/// An agent's opinion of a member. Serf remembers a failed member after memberlist has forgotten it.
fn opinion(agent: &Agent, about: NodeId) -> Health {
    match agent.peer(about) {
        peer if peer.state.health == Health::Unknown && peer.status == Status::Failed => Health::Dead,
        peer => peer.state.health,
    }
}

fn believers(world: &World<Swim>, about: NodeId, health: Health) -> Vec<NodeId> {
    let others = running_members(world).filter(|agent| agent.me != about);
    others.filter(|agent| opinion(agent, about) == health).map(|agent| agent.me).collect()
}

/// Shows who has heard the rumour about the member that has been suspected longest, or else the latest news.
pub(super) fn diagram(world: &World<Swim>) -> Option<Diagram> {
    if world.config().agents > MAX_TILES {
        return None;
    }

    let members: Vec<&Agent> = running_members(world).collect();
    let suspicions = members.iter().flat_map(|agent| &agent.suspicions);
    let changed_at = |id: &NodeId| members.iter().map(|agent| agent.peer(*id).state_changed_at).max();
    let suspect = suspicions.min_by_key(|suspicion| suspicion.started_at).map(|suspicion| suspicion.about);

    // A verdict stays in view while it spreads.
    let verdicts = members.iter().flat_map(|agent| {
        let clock = world.host(agent.me).clock.monotonic(world.now());
        let dead = world.present_nodes().filter(|id| opinion(agent, *id) == Health::Dead);
        dead.map(move |id| (clock.since(agent.peer(id).state_changed_at), id))
    });
    let condemned = verdicts.filter(|(age, _)| *age < Span::seconds(1)).max().map(|(_, id)| id);
    let probed = members.iter().find_map(|agent| unanswered_probe(world, agent));
    let about = condemned.or(suspect).or(probed).or_else(|| world.present_nodes().max_by_key(changed_at))?;

    let severity =
        |health| [Health::Alive, Health::Suspect, Health::Dead, Health::Left].iter().position(|it| *it == health);
    let news = |agent: &Agent| (agent.peer(about).state.incarnation, severity(opinion(agent, about)));
    let best_informed = members.iter().max_by_key(|agent| news(agent))?;
    let word = |agent| match opinion(agent, about) {
        Health::Alive => text!("alive"),
        Health::Suspect => text!("suspect"),
        Health::Dead => text!("dead"),
        Health::Left => text!("gone"),
        Health::Unknown => text!("unknown"),
    };
    let tile = |agent| {
        let has_heard = opinion(agent, about) == opinion(best_informed, about);
        Tile::of_node(
            world,
            agent.me,
            text!("says {state}", state = word(agent)),
            if has_heard { Certainty::Settled } else { Certainty::InProgress },
        )
    };

    let tiles: Vec<Tile> = members.iter().copied().filter(|agent| agent.me != about).map(tile).collect();
    let mut caption = text!(
        "Who has heard that {member} is {state}",
        member = world.roster().name(about),
        state = word(best_informed)
    );
    let per_row = if tiles.len() > TILES_PER_ROW { tiles.len().div_ceil(2) } else { TILES_PER_ROW };
    Some(Diagram::new(tiles.chunks(per_row).map(|tiles| TileRow::new(std::mem::take(&mut caption), tiles.to_vec()))))
}

/// The suspicion of a member and the verdict on it, in any system that embeds SWIM.
pub fn detection<P: Protocol>(run: &Aftermath<'_, P>, id: NodeId) -> Vec<Step> {
    let member = run.name(id);
    let suspected = run.first_about("suspects", id).map(|event| {
        let text = text!(
            "No ping to {member} is answered, so {prober} suspects it and spreads the rumour",
            prober = run.name(event.node)
        );
        Step::new("suspected", [event.node, id], text)
    });
    let dead = run.first_about("declares dead", id).map(|event| {
        let judge = run.name(event.node);
        let text = if run.actors("suspected").is_some_and(|actors| actors.last() != Some(&id)) {
            text!("{member} is suspected too. No denial arrives in time, so {judge} declares it dead")
        } else {
            text!("No denial from {member} arrives in time, so {judge} declares it dead")
        };
        Step::new("dead", [event.node, id], text).decisive()
    });
    suspected.into_iter().chain(dead).collect()
}

pub(super) fn steps(run: &Aftermath<'_, Swim>) -> Vec<Step> {
    let Some(&[prober, id]) = run.actors(INDIRECT_PROBE) else {
        let ids = || run.world.roster().ids();
        return match run.all("refutes").find(|event| ids().any(|other| run.has_regained(event.node, other))) {
            Some(event) => refutation(run, event.node),
            None => Vec::from_iter(indirect_probe(run)),
        };
    };
    if run.all("refutes").any(|event| event.node == id) && can_talk(run.world, prober, id) {
        return refutation(run, id);
    }

    // In a partition, several members are suspected. Like the diagram, the story follows the first verdict.
    let verdict = run.first("declares dead").and_then(|event| Some((event.node, event.subject()?)));
    let (prober, id) = verdict.filter(|(judge, id)| run.has_lost(*judge, *id)).unwrap_or((prober, id));
    let member = run.name(id);
    let mut steps = detection(run, id);
    let is_answered =
        |agent: &Agent| agent.probe.is_none_or(|probe| probe.about != id) && opinion(agent, id) == Health::Alive;
    if steps.is_empty() && run.world.node(prober).is_some_and(is_answered) {
        let text = text!(
            "An answer from {member} arrives after all, so {prober} does not suspect it",
            prober = run.name(prober)
        );
        return vec![Step::new("answered", [prober, id], text).decisive().ending(text!("{member} stayed a member"))];
    }

    let reachable =
        running_members(run.world).filter(|agent| agent.me != id && can_talk(run.world, prober, agent.me)).count();
    let suspecting = believers(run.world, id, Health::Suspect);
    if verdict.is_none() && suspecting.len() > 1 && 2 * suspecting.len() > reachable {
        let text = text!(
            "Each member passes the rumour on to a few others. It has reached {count} members",
            count = suspecting.len()
        );
        steps.push(Step::new("spread", suspecting, text));
    }

    let convinced = believers(run.world, id, Health::Dead);
    if convinced.len() >= reachable.max(1) {
        let (count, time) = (convinced.len(), run.elapsed());
        let outcome = match run.world.host(id).is_up() {
            true => text!("{member} is running, but a cut looks like a crash: it was taken for dead after {time}"),
            false => text!("{member}'s failure was detected in {time}, without a leader"),
        };
        let text = text!("The verdict spreads too. Members that list {member} as dead: {count}");
        steps.push(Step::new("agreed", convinced, text).ending(outcome));
    }
    steps
}

/// The target of an agent's probe, once the direct ping has timed out.
fn unanswered_probe(world: &World<Swim>, agent: &Agent) -> Option<NodeId> {
    let clock = world.host(agent.me).clock.monotonic(world.now());
    Some(agent.probe.filter(|probe| clock.since(probe.started_at) > world.config().probe_timeout)?.about)
}

fn indirect_probe(run: &Aftermath<'_, Swim>) -> Option<Step> {
    let config = run.world.config();
    let can_ask = config.indirect_checks > 0 && !config.bugs.no_indirect_probes;
    running_members(run.world).find_map(|agent| {
        let target = unanswered_probe(run.world, agent)?;
        let (prober, member) = (run.name(agent.me), run.name(target));
        let text = match can_ask {
            true => text!("{prober} pings {member} and gets no answer, so it asks other members to try"),
            false => text!("{prober} pings {member} and gets no answer"),
        };
        run.has_lost(agent.me, target).then(|| Step::new(INDIRECT_PROBE, [agent.me, target], text))
    })
}

fn refutation(run: &Aftermath<'_, Swim>, id: NodeId) -> Vec<Step> {
    let member = run.name(id);
    let text = text!("{member} is reachable again, hears the rumour, and denies it with a higher incarnation number");
    let mut steps = vec![Step::new("refuted", [id], text).decisive()];

    let convinced = believers(run.world, id, Health::Alive);
    if convinced.len() + 1 == running_members(run.world).count() {
        let text = text!("The higher number overrides the rumour, so everyone lists {member} as alive");
        let outcome = text!("{member} was cleared after {time}", time = run.elapsed());
        steps.push(Step::new("cleared", convinced, text).ending(outcome));
    }
    steps
}
