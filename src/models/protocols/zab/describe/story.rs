//! The diagrams and stories of elections and commits, in any system that embeds Zab.

use describe::ClusterView;
use describe::diagram::Diagram;
use describe::story::consensus::{self, Consensus, LogReplica, MAJORITY};
use describe::story::{Aftermath, Step};
use sim::{NodeId, Span, World};
use text::{Text, text};

use crate::embedding::{ZabSystem, active_members};
use crate::server::{Phase, Server};

fn server<P: ZabSystem>(world: &World<P>, id: NodeId) -> Option<&Server<P::Machine>> {
    P::zab_server(world.node(id)?)
}

fn consensus<P: ZabSystem + ClusterView>(world: &World<P>) -> Consensus {
    let members = active_members(world);
    let voters: Vec<NodeId> = world.roster().ids().filter(|id| members.is_voter(*id)).collect();

    let replica = |own: &Server<P::Machine>| {
        let log = own.journal.log();
        let last = log.last();
        let choice = match &own.phase {
            Phase::Looking(looking) => looking.proposal.filter(|_| looking.is_started).map(|vote| vote.leader),
            Phase::Learning(learner) => Some(learner.leader),
            Phase::Leading(_) => Some(own.me),
        };
        let has_copy = |id: &NodeId| P::zab_stable(world.host(*id).disk.stable()).contains(last.zxid);
        LogReplica {
            id: own.me,
            leader: choice.filter(|_| own.is_serving()),
            is_electing: matches!(own.phase, Phase::Looking(_)),
            vote: choice.filter(|_| !own.is_serving()),
            last: (last.zxid.epoch, last.zxid.counter.into()),
            last_summary: log.get(last.index).map(|txn| super::state::summary(txn).to_string()).unwrap_or_default(),
            is_last_committed: own.committed >= last.zxid,
            copies: voters.iter().copied().filter(has_copy).collect(),
            truncation: own.truncation.0.as_deref().cloned(),
        }
    };
    let replicas = voters.iter().filter_map(|id| server(world, *id)).map(replica).collect();
    Consensus { voters, leader: P::leader(world).map(|(id, _)| id), replicas }
}

/// Shows `subject` while there is a leader, and otherwise the election. Without a subject, it shows the log.
pub fn diagram<P: ZabSystem + ClusterView>(world: &World<P>, subject: impl FnOnce() -> Option<Diagram>) -> Diagram {
    let rule = text!("Votes compare the last entry, then the id");
    P::leader(world).and_then(|_| subject()).unwrap_or_else(|| consensus(world).diagram(world, rule))
}

pub fn steps<P: ZabSystem + ClusterView>(run: &Aftermath<'_, P>) -> Vec<Step> {
    let now = consensus(run.world);
    consensus::steps(run, &consensus(run.before), &now, election(run, &now))
}

fn election<P: ZabSystem + ClusterView>(run: &Aftermath<'_, P>, now: &Consensus) -> Vec<Step> {
    let Some((id, voters)) = now.front_runner() else { return Vec::new() };
    let side = now.side(run.world, id);
    if side.len() < now.majority() || voters.len() < now.majority().min(2) {
        return Vec::new();
    }

    // Until the candidate has waited for better votes, any server that it reaches may still beat it.
    let is_elected = voters.len() >= now.majority() && now.replica(id).is_some_and(|replica| !replica.is_electing);
    let rivals = if is_elected { &voters } else { &side };
    let rule = winning_rule(run, id, rivals).map(|rule| Text::sentences([occasion(run), rule]));
    let has_won = is_elected || rule.is_some() && voters.len() >= now.majority();
    let mut steps = Vec::from_iter(rule.map(|text| Step::new("rule", rivals.clone(), text).decisive()));

    if has_won {
        let (count, all, candidate) = (voters.len(), now.voters.len(), run.name(id));
        let text = text!("{count} of {all} vote for {candidate}, which is a majority");
        steps.push(Step::new(MAJORITY, voters, text));
    }
    steps
}

/// A crash closes the leader's connections at once, but a silent leader is noticed only after `syncLimit`.
fn occasion<P: ClusterView>(run: &Aftermath<'_, P>) -> Text {
    if P::leader(run.before).is_some() && run.world.now().since(run.before.now()) > Span::seconds(2) {
        text!("After {time} of silence, the others vote", time = run.elapsed())
    } else {
        text!("The servers vote")
    }
}

/// Says why a candidate beats all `rivals`, if it does.
fn winning_rule<P: ZabSystem>(run: &Aftermath<'_, P>, id: NodeId, rivals: &[NodeId]) -> Option<Text> {
    let history = |id| server(run.world, id).map(|it| (it.journal.current_epoch(), it.journal.log().last().zxid));
    let equals = rivals.iter().filter(|rival| history(**rival) == history(id)).count();
    let candidate = run.name(id);

    rivals.iter().all(|rival| (history(*rival), *rival) <= (history(id), id)).then(|| match equals {
        1 => text!("The newest log wins, and {candidate} has it"),
        _ if equals == rivals.len() => {
            text!("Their logs are equal, so the highest id wins: {candidate}")
        }
        _ => text!("Among the newest logs, the highest id wins: {candidate}"),
    })
}
