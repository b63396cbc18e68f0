//! The diagrams and stories of elections and commits, in any system that embeds Raft.

use describe::diagram::Diagram;
use describe::story::consensus::{self, Consensus, LogReplica, MAJORITY};
use describe::story::{Aftermath, Step};
use sim::World;
use text::text;

use crate::config::TRANSFER_STARTED;
use crate::embedding::{RaftSystem, current_voters, server, servers};
use crate::properties::is_on_disk;
use crate::server::{Server, ServerState};

fn consensus<P: RaftSystem>(world: &World<P>) -> Consensus {
    let voters = current_voters(world);
    // A leader serves once it has committed an entry of its own term.
    let has_committed = |server: &Server<P::Machine>| server.log.term_at(server.committed) == Some(server.term);
    let leader =
        super::quorum_leader(world).map(|(id, _)| id).filter(|id| server(world, *id).is_some_and(has_committed));
    let is_standing = |server: &Server<P::Machine>| match &server.state {
        ServerState::Candidate(tracker) => !tracker.is_pre,
        ServerState::Leader(_) => !has_committed(server),
        ServerState::Follower => false,
    };

    let replica = |own: &Server<P::Machine>| {
        let last = own.log.last();
        LogReplica {
            id: own.me,
            leader: own.lead,
            is_electing: matches!(own.state, ServerState::Candidate(_)),
            vote: own.vote.filter(|id| server(world, *id).is_some_and(|it| it.term == own.term && is_standing(it))),
            last: (last.term, last.index),
            last_summary: own
                .log
                .get(last.index)
                .map(|entry| super::state::summary(entry).to_string())
                .unwrap_or_default(),
            is_last_committed: own.committed >= last.index,
            copies: voters.iter().copied().filter(|id| is_on_disk(world, *id, last)).collect(),
            truncation: own.truncation.0.as_deref().cloned(),
        }
    };
    let replicas = servers(world).filter(|server| voters.contains(&server.me)).map(replica).collect();
    Consensus { voters, leader, replicas }
}

/// Shows `subject` while there is a leader, and otherwise the election. Without a subject, it shows the log.
pub fn diagram<P: RaftSystem>(world: &World<P>, subject: impl FnOnce() -> Option<Diagram>) -> Diagram {
    let consensus = consensus(world);
    let rule = text!("Votes compare the last entry (term:index)");
    consensus.leader.and_then(|_| subject()).unwrap_or_else(|| consensus.diagram(world, rule))
}

pub fn steps<P: RaftSystem>(run: &Aftermath<'_, P>) -> Vec<Step> {
    let now = consensus(run.world);
    consensus::steps(run, &consensus(run.before), &now, election(run, &now))
}

fn election<P: RaftSystem>(run: &Aftermath<'_, P>, now: &Consensus) -> Vec<Step> {
    let can_win = |(id, _): &(_, _)| now.side(run.world, *id).len() >= now.majority();
    let Some((id, voters)) = now.front_runner().filter(can_win) else { return Vec::new() };

    let candidate = run.name(id);
    let text = match run.first_about(TRANSFER_STARTED, id) {
        Some(_) => text!("The leader hands over to {candidate}, which asks for votes at once"),
        None => text!("Without heartbeats, {candidate}'s random election timeout runs out, and it asks for votes"),
    };
    let mut steps = vec![Step::new("campaign", [id], text)];

    let (count, all) = (voters.len(), now.voters.len());
    if count >= now.majority() {
        let last = |id| now.replica(id).map(|replica| replica.last);
        let text = match voters.iter().all(|voter| last(*voter) <= last(id)) {
            true => text!("{candidate}'s log is not behind theirs, so {count} of {all} vote for it: a majority"),
            false => text!("{count} of {all} vote for {candidate}, although its log is behind"),
        };
        steps.push(Step::new(MAJORITY, voters, text).decisive());
    }
    steps
}
