//! The diagram and the story of an election. A protocol works without them.

use describe::Certainty;
use describe::diagram::{Diagram, Tile, TileRow};
use describe::story::{Aftermath, Step};
use sim::{NodeId, World};
use text::text;

use crate::{Bully, Role};

fn role(world: &World<Bully>, id: NodeId) -> Option<Role> {
    world.node(id).filter(|_| world.host(id).is_up()).map(|node| node.role)
}

fn with_role(world: &World<Bully>, wanted: Role) -> Vec<NodeId> {
    world.roster().ids().filter(|id| role(world, *id) == Some(wanted)).collect()
}

pub fn diagram(world: &World<Bully>) -> Diagram {
    let is_split = with_role(world, Role::Leader).len() > 1;
    let tile = |id| {
        let (detail, certainty) = match role(world, id) {
            Some(Role::Leader) => (text!("leads"), Certainty::Settled),
            Some(Role::Follower { leader }) => {
                (text!("for {candidate}", candidate = world.roster().name(leader)), Certainty::InProgress)
            }
            Some(Role::Candidate { is_answered: false }) => (text!("asks"), Certainty::Uncertain),
            Some(Role::Candidate { is_answered: true }) => (text!("yields"), Certainty::InProgress),
            None => (text!("silent"), Certainty::Waiting),
        };
        Tile { is_harmful: is_split && certainty == Certainty::Settled, ..Tile::of_node(world, id, detail, certainty) }
    };
    Diagram::new([TileRow::new(text!("The highest id that answers leads"), world.roster().ids().map(tile))])
}

pub fn steps(run: &Aftermath<'_, Bully>) -> Vec<Step> {
    let mut steps = Vec::new();
    for old in with_role(run.before, Role::Leader) {
        if let Some(higher) =
            with_role(run.world, Role::Leader).into_iter().find(|id| *id > old && run.has_regained(old, *id))
        {
            let text = text!(
                "{lower} can hear {higher} again, and even a leader yields to a higher id",
                lower = run.name(old),
                higher = run.name(higher)
            );
            steps.extend(
                run.first("starts election").is_none().then(|| Step::new("outranked", [old, higher], text).decisive()),
            );
        }

        let mut lost = with_role(run.before, Role::Follower { leader: old });
        lost.retain(|id| run.has_lost(old, *id) && run.world.host(*id).is_up());
        if !lost.is_empty() {
            let text = text!(
                "{fault}. To {followers}, any silence looks like a crash",
                fault = run.silence(old),
                followers = run.names(&lost)
            );
            steps.push(Step::new("leader lost", lost.into_iter().chain([old]), text).while_true());
        }
    }

    if let Some(event) = run.first("starts election") {
        let text =
            text!("{node} hears no leader, so it asks whether any higher id is alive", node = run.name(event.node));
        steps.push(Step::new("asks", [event.node], text));
    }
    if let Some(&id) = with_role(run.world, Role::Candidate { is_answered: true }).first() {
        steps.push(Step::new(
            "yields",
            [id],
            text!("A higher id answers, so {node} yields to it", node = run.name(id)),
        ));
    }
    if let Some(event) = run.first("elected") {
        let text = text!(
            "No higher id answers {node}, so it declares itself the leader, without a majority vote",
            node = run.name(event.node)
        );
        steps.push(Step::new("elected", [event.node], text).decisive());
    }
    steps.extend(acceptance(run));
    steps
}

/// Waits until the announcement has reached every server that it can.
fn acceptance(run: &Aftermath<'_, Bully>) -> Option<Step> {
    // An announcement may outlive its sender.
    let id = run.all("follows").next_back()?.subject().filter(|id| role(run.world, *id) == Some(Role::Leader))?;
    let followers = with_role(run.world, Role::Follower { leader: id });
    let mut reached = (0..id.0).map(NodeId).filter(|other| describe::service::can_talk(run.world, id, *other));
    if !reached.all(|other| followers.contains(&other)) {
        return None;
    }

    let leader = run.name(id);
    let claims = |id: &NodeId| run.world.node(*id).is_some_and(|node| node.role == Role::Leader);
    let sleeper = run.world.roster().ids().filter(claims).find(|id| !run.world.host(*id).is_up());
    let outcome = match with_role(run.world, Role::Leader).as_slice() {
        [_] if sleeper.is_some() => text!(
            "{leader} leads, but the paused {former} will wake up believing that it does",
            former = run.names(sleeper.as_slice())
        ),
        [_] => text!("{leader} was leading after {time}", time = run.elapsed()),
        all => text!("split brain: {names} each act as the leader", names = run.names(all)),
    };
    let text = text!("The lower ids that hear from {leader} accept it");
    Some(Step::new("accepted", followers.into_iter().chain([id]), text).ending(outcome))
}
