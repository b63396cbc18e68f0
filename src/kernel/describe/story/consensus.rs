//! The steps and the diagram of a log that a majority replicates. The protocol adds the steps of its election.

use sim::{NodeId, Protocol, Span, World};
use text::{Text, text};

use super::{Aftermath, Step};
use crate::diagram::{Diagram, Tile, TileRow};
use crate::service::can_talk;
use crate::{Certainty, Datum, Truncation};

/// The kind of the step in which the leader is left without a majority.
pub const MINORITY: &str = "minority";
/// The kind of the step in which a majority elects a leader.
pub const MAJORITY: &str = "majority";

/// The kind of the step in which a new leader starts to serve.
pub const RESUMED: &str = "resumed";

/// The voters at one instant.
pub struct Consensus {
    pub voters: Vec<NodeId>,
    /// The leader, if a quorum follows it and it can commit.
    pub leader: Option<NodeId>,
    /// The voters that are running or paused.
    pub replicas: Vec<LogReplica>,
}

pub struct LogReplica {
    pub id: NodeId,
    /// The leader that it works with, which may be itself.
    pub leader: Option<NodeId>,
    pub is_electing: bool,
    /// Its vote in the election that is under way.
    pub vote: Option<NodeId>,
    /// The epoch and the number of its last entry.
    pub last: (u32, u64),
    /// The effect of that entry, such as `x=2`; empty for an entry of the protocol itself.
    pub last_summary: String,
    pub is_last_committed: bool,
    /// The voters that have that entry on disk.
    pub copies: Vec<NodeId>,
    pub truncation: Option<Truncation>,
}

impl LogReplica {
    fn claims_to_lead(&self) -> bool {
        self.leader == Some(self.id)
    }

    fn last_entry(&self) -> Text {
        entry_name(&self.last_summary)
    }
}

/// Names an entry in a sentence.
pub fn entry_name(summary: &str) -> Text {
    if summary.is_empty() { text!("an entry") } else { Text::verbatim(format!("`{summary}`")) }
}

impl Consensus {
    pub fn majority(&self) -> usize {
        self.voters.len() / 2 + 1
    }

    pub fn replica(&self, id: NodeId) -> Option<&LogReplica> {
        self.replicas.iter().find(|replica| replica.id == id)
    }

    pub fn select(&self, matches: impl Fn(&LogReplica) -> bool) -> Vec<NodeId> {
        self.replicas.iter().filter(|replica| matches(replica)).map(|replica| replica.id).collect()
    }

    /// The voters that a server can talk to, including itself.
    pub fn side<P: Protocol>(&self, world: &World<P>, id: NodeId) -> Vec<NodeId> {
        self.select(|other| can_talk(world, id, other.id))
    }

    fn largest_side<P: Protocol>(&self, world: &World<P>) -> Vec<NodeId> {
        self.voters.iter().map(|id| self.side(world, *id)).max_by_key(Vec::len).unwrap_or_default()
    }

    /// The candidate with the most votes, and its voters.
    pub fn front_runner(&self) -> Option<(NodeId, Vec<NodeId>)> {
        let candidates = self.replicas.iter().filter_map(|replica| replica.vote);
        let tallies = candidates.map(|candidate| (candidate, self.select(|replica| replica.vote == Some(candidate))));
        tallies.max_by_key(|(candidate, voters)| (voters.len(), *candidate))
    }

    /// Shows the copies of the leader's last entry or, without a leader, the election. `rule` says what a vote compares.
    pub fn diagram<P: Protocol>(&self, world: &World<P>, rule: Text) -> Diagram {
        let is_stale = |replica: &&LogReplica| {
            replica.claims_to_lead() && Some(replica.id) != self.leader && replica.vote.is_none()
        };
        let stale = self.replicas.iter().find(is_stale).filter(|replica| world.host(replica.id).is_up());
        let leader = self.leader.and_then(|id| self.replica(id));

        match leader.or(stale.filter(|_| self.front_runner().is_none())) {
            Some(leader) => self.replication_diagram(world, leader),
            None => self.election_diagram(world, rule),
        }
    }

    fn replication_diagram<P: Protocol>(&self, world: &World<P>, leader: &LogReplica) -> Diagram {
        let (count, all, needed) = (leader.copies.len(), self.voters.len(), self.majority());
        let entry = match leader.last_summary.as_str() {
            _ if leader.last.1 == 0 => return self.empty_diagram(world),
            "" => text!("internal"),
            summary => Text::verbatim(summary),
        };
        let (state, certainty) = match leader.is_last_committed {
            true => (text!("committed"), Certainty::Settled),
            false => (text!("not committed"), Certainty::InProgress),
        };
        let copy = |id: &NodeId| match leader.copies.contains(id) {
            true => Tile::of_node(world, *id, entry.clone(), Certainty::Settled),
            false => absent_tile(world, *id),
        };

        let caption = text!("Newest entry of the leader, {leader}", leader = world.roster().name(leader.id));
        let copies = text!("Copies: {count} of {all}. A commit needs {needed}");
        Diagram::new([
            TileRow::new(caption, [Tile::new(entry.clone(), state, certainty)]).optional(),
            TileRow::new(copies, self.voters.iter().map(copy)).needing(needed),
        ])
    }

    fn empty_diagram<P: Protocol>(&self, world: &World<P>) -> Diagram {
        let needed = self.majority();
        let empty = |id: &NodeId| absent_tile(world, *id);
        let caption = text!("No entry yet. A commit needs {needed} copies");
        Diagram::new([TileRow::new(caption, self.voters.iter().map(empty)).needing(needed)])
    }

    fn election_diagram<P: Protocol>(&self, world: &World<P>, rule: Text) -> Diagram {
        let name = |id| world.roster().name(id);
        let (candidate, supporters) = self.front_runner().unzip();
        let takes_part = |it: &&LogReplica| candidate.is_none_or(|candidate| can_talk(world, candidate, it.id));
        let log = |id: &NodeId| match self.replica(*id).filter(takes_part) {
            Some(LogReplica { last: (epoch, number), .. }) => {
                Tile::of_node(world, *id, Text::verbatim(format!("{epoch}:{number}")), Certainty::InProgress)
            }
            None => absent_tile(world, *id),
        };

        let vote = |id: &NodeId| match self.replica(*id).and_then(|replica| replica.vote) {
            Some(vote) => {
                let certainty = if Some(vote) == candidate { Certainty::Settled } else { Certainty::InProgress };
                Tile::of_node(world, *id, text!("for {candidate}", candidate = name(vote)), certainty)
            }
            None => absent_tile(world, *id),
        };

        let (count, needed) = (supporters.unwrap_or_default().len(), self.majority());
        let votes = match candidate.map(name) {
            Some(candidate) => text!("Votes cast for {candidate}: {count}. A leader needs {needed}"),
            None => text!("No binding vote yet. A leader needs {needed}"),
        };
        Diagram::new([
            TileRow::new(rule, self.voters.iter().map(log)),
            TileRow::new(votes, self.voters.iter().map(vote)).needing(needed),
        ])
    }
}

/// The tile of a voter that has no entry or vote to show.
fn absent_tile<P: Protocol>(world: &World<P>, id: NodeId) -> Tile {
    Tile::of_node(world, id, Text::verbatim(Datum::ABSENT), Certainty::Waiting)
}

/// Returns the steps for the voters `before` a fault and `now`. `election` has the protocol's own, up to [`MAJORITY`].
pub fn steps<P: Protocol>(
    run: &Aftermath<'_, P>,
    before: &Consensus,
    now: &Consensus,
    election: Vec<Step>,
) -> Vec<Step> {
    let is_in_office = |id: &NodeId| now.leader == Some(*id) && run.world.host(*id).is_up() && !run.has_told(MAJORITY);
    if let Some(leader) = before.leader.filter(is_in_office).and_then(|id| now.replica(id)) {
        return lost_followers(run, before, now, leader).unwrap_or_else(|| returned_followers(run, now, leader));
    }

    let largest = now.largest_side(run.world);
    let mut steps = before.leader.map(|old| stranded_leader(run, now, old, &largest)).unwrap_or_default();
    if largest.len() < now.majority() {
        steps.extend(without_majority(run, before, now, &largest));
        return steps;
    }

    if before.leader.is_none() {
        let (count, all) = (largest.len(), now.voters.len());
        let text = text!("{count} of {all} servers can reach each other, which is enough for a leader");
        steps.push(Step::new("quorum", largest, text).while_true());
    }
    steps.extend(election);
    if let Some(id) = now.leader.filter(|id| run.world.host(*id).is_up()) {
        let leader = run.name(id);
        let text = text!("{leader} brings a majority up to date, and writes resume");
        let outcome = match before.leader {
            Some(_) => text!("{leader} took over after {time}", time = run.elapsed()),
            None => text!("{leader} was leading after {time}", time = run.elapsed()),
        };
        steps.push(Step::new(RESUMED, now.side(run.world, id), text).ending(outcome));
    }
    steps
}

fn stranded_leader<P: Protocol>(run: &Aftermath<'_, P>, now: &Consensus, old: NodeId, largest: &[NodeId]) -> Vec<Step> {
    let leader = run.name(old);
    if !run.world.host(old).is_up() {
        let text = text!("{fault}, so the followers lose contact with their leader", fault = run.silence(old));
        return vec![Step::new("leader lost", now.voters.clone(), text).while_true()];
    }

    let side = now.side(run.world, old);
    let (count, others, all, needed) = (side.len(), largest.len(), now.voters.len(), now.majority());
    let text = match others >= needed {
        _ if count >= needed => return Vec::new(),
        true => text!("{leader}'s side has {count} of {all} servers. The other side has {others}, which is a majority"),
        false => text!("{leader} can count on only {count} of {all} servers, but a majority is {needed}"),
    };
    let mut steps = vec![Step::new(MINORITY, side.clone(), text).while_true().decisive()];

    if let Some(stuck) =
        now.replica(old).filter(|old| old.claims_to_lead() && !old.is_last_committed && old.copies == side)
    {
        let entry = stuck.last_entry();
        let text = text!("{leader} stores {entry}, but cannot commit it with {count} of {all} copies");
        steps.push(Step::new("stuck entry", side, text));
    }
    steps
}

fn without_majority<P: Protocol>(
    run: &Aftermath<'_, P>,
    before: &Consensus,
    now: &Consensus,
    largest: &[NodeId],
) -> Vec<Step> {
    let (count, all, needed) = (largest.len(), now.voters.len(), now.majority());
    let mut steps = Vec::new();
    match before.leader.filter(|old| run.world.host(*old).is_up()).and_then(|old| now.replica(old)) {
        Some(old) if old.claims_to_lead() => return steps,
        Some(old) => {
            let text = text!("{leader} no longer hears from a majority, so it steps down", leader = run.name(old.id));
            steps.push(Step::new("stepped down", [old.id], text));
        }
        None => {
            let text = text!("The largest group has {count} of {all} servers, but a majority is {needed}");
            steps.push(Step::new("no quorum", largest.to_vec(), text).while_true().decisive());
        }
    }

    if now.replicas.iter().any(|replica| replica.is_electing && largest.contains(&replica.id)) {
        let text = text!("An election starts, but it can get at most {count} of {all} votes, which elects nobody");
        let outcome = text!("no leader and no writes until {needed} servers can talk");
        steps.push(Step::new("futile election", largest.to_vec(), text).ending(outcome));
    }
    steps
}

fn lost_followers<P: Protocol>(
    run: &Aftermath<'_, P>,
    before: &Consensus,
    now: &Consensus,
    own: &LogReplica,
) -> Option<Vec<Step>> {
    let lost = before.select(|replica| run.has_lost(own.id, replica.id));
    if lost.is_empty() {
        return None;
    }

    let (leader, followers) = (run.name(own.id), run.names(&lost));
    let side = now.side(run.world, own.id);
    let (count, all) = (side.len(), now.voters.len());
    let loss = text!("The leader, {leader}, gets no more answers from {followers}");
    let enough = text!("{leader}'s side still has {count} of {all} servers, which is a majority");
    let mut steps = vec![
        Step::new("followers lost", lost.iter().copied().chain([own.id]), loss).while_true(),
        Step::new("still majority", side, enough).while_true().decisive(),
    ];

    if own.is_last_committed && own.last > before.replica(own.id)?.last {
        let (entry, count) = (own.last_entry(), own.copies.len());
        let text = text!("{leader} commits {entry} with {count} of {all} copies, without waiting for {followers}");
        steps.push(Step::new("committed", own.copies.clone(), text).ending(text!("{leader} stayed the leader")));
    }
    Some(steps)
}

fn returned_followers<P: Protocol>(run: &Aftermath<'_, P>, now: &Consensus, own: &LogReplica) -> Vec<Step> {
    let returned: Vec<&LogReplica> =
        now.replicas.iter().filter(|replica| run.has_regained(own.id, replica.id)).collect();
    let ids: Vec<NodeId> = returned.iter().map(|replica| replica.id).collect();
    if ids.is_empty() {
        return Vec::new();
    }

    let (leader, followers) = (run.name(own.id), run.names(&ids));
    let actors = || ids.iter().copied().chain([own.id]);
    let text = text!("{followers} can reach the leader, {leader}, again");
    let mut steps = vec![Step::new("returned", actors(), text).while_true()];

    for replica in &returned {
        let node = run.name(replica.id);
        let clock = run.world.host(replica.id).clock.monotonic(run.world.now());
        let is_new = |truncation: &&Truncation| clock.since(truncation.at) < Span::millis(1);
        if let Some(truncation) = replica.truncation.as_ref().filter(is_new) {
            let entry = entry_name(&truncation.summary);
            let text = text!("{node} discards {entry}, because the leader's log does not have it");
            steps.push(Step::new("truncated", [replica.id], text).decisive());
        }
        if replica.leader == Some(own.id) {
            let text = text!("{node} follows {leader}, which has a majority, so no election is needed");
            steps.push(Step::new("follows", [replica.id, own.id], text));
        }
    }

    if returned.iter().all(|replica| replica.leader == Some(own.id) && replica.last == own.last) {
        let text = text!("{leader} has sent {followers} any missing entries, and their logs match");
        let outcome = text!("{followers} caught up in {time}", time = run.elapsed());
        steps.push(Step::new("caught up", actors(), text).ending(outcome));
    }
    steps
}
