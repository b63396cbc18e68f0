//! Gossip knows who is there, and the catalog is what everybody asks. Whoever leads writes the one into the other.

use machines::key_value::Word;
use sim::{NodeId, Span};
use swim::Status;

use super::Server;
use crate::store::{Request, Verdict};
use crate::{Ctx, Timer, config};

/// How often the leader goes through all members again.
const EVERY: Span = Span::seconds(60);

impl Server {
    /// A new leader may not have heard what the last one did not write.
    pub(super) fn reconcile_all(&mut self, ctx: &mut Ctx<'_>) {
        ctx.set_timer(Timer::Reconcile, EVERY);
        // Who starts again knows few members at first: that is no word against the others.
        let is_known = |id: &NodeId| self.member.peer(*id).is_listed();
        let known = (0..self.config.gossip.agents).map(NodeId).filter(is_known).collect();
        self.reconcile(known, ctx);
    }

    /// What the catalog does not have yet, in one entry.
    pub(super) fn reconcile(&mut self, members: Vec<NodeId>, ctx: &mut Ctx<'_>) {
        let verdict = |id: NodeId| match self.member.peer(id).status {
            Status::Alive | Status::Leaving => Verdict::Alive,
            Status::Failed => Verdict::Failed,
            Status::Left | Status::Unknown | Status::LeaveIntentBuffered => Verdict::Gone,
        };
        let mut news: Vec<(Word, Verdict)> = Vec::new();
        for id in members {
            let (name, verdict) = (self.config.name(id), verdict(id));
            let known = self.raft.machine.catalog.hosts.get(&name).map(|host| host.is_alive);
            match (known, verdict) {
                (None, Verdict::Gone) | (Some(true), Verdict::Alive) | (Some(false), Verdict::Failed) => continue,
                (Some(true), Verdict::Failed) => {
                    ctx.note("leader {0} marks {1}'s serfHealth check critical", [ctx.me().into(), id.into()]);
                    ctx.mark_as(config::FAILED, "serfHealth of {0} critical", [id.into()]);
                }
                (Some(false), Verdict::Alive) => {
                    ctx.note("leader {0} marks {1}'s serfHealth check passing", [ctx.me().into(), id.into()]);
                    ctx.mark_as(config::BACK, "serfHealth of {0} passing", [id.into()]);
                }
                _ => {}
            }
            news.push((name, verdict));
        }
        if !news.is_empty() {
            self.let_raft(|raft, ctx| raft.submit(Request::Reconcile(news), ctx), ctx);
        }
    }
}
