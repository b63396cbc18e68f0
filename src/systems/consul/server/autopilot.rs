//! Who votes (autopilot). Whoever comes only follows at first, and has a vote once it has been well for a while. Whoever has left is no
//! member of the log any more; nor is who failed, unless too many have.

use litemap::LiteMap;
use raft::members::{Change, Step};
use raft::server::Phase;
use sim::{Event, NodeId, Span, Time};
use swim::{Life, Status};

use super::Server;
use crate::{Ctx, Timer, config, gossip};

/// How often the leader looks at the servers.
pub(super) const EVERY: Span = Span::seconds(2);
/// A follower that lacks more entries than these is not well.
const TRAILING: u64 = 250;
/// A server that has left still serves for so long who has not heard of it.
const DRAIN: Span = Span::seconds(5);
/// So long it then waits to have no vote any more.
const GRACE: Span = Span::seconds(5);

/// Since when each server is well, as far as this leader has seen.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub struct Health(LiteMap<NodeId, Time>);

impl Health {
    fn note(&mut self, id: NodeId, is_well: bool, now: Time) {
        if is_well {
            self.0.entry(id).or_insert(now);
        } else {
            self.0.remove(&id);
        }
    }

    fn is_stable(&self, id: NodeId, now: Time, least: Span) -> bool {
        self.0.get(&id).is_some_and(|since| now.since(*since) >= least)
    }
}

impl Server {
    /// One change at a time, as the log wants it.
    pub(super) fn look_after_servers(&mut self, ctx: &mut Ctx<'_>) {
        ctx.set_timer(Timer::Servers, EVERY);
        let now = ctx.monotonic();
        for id in self.config.servers(self.is_far()) {
            self.health.note(id, self.is_well(id), now);
        }
        let Some(step) = self.next_step(now) else { return };
        let (template, milestone, summary) = match step {
            Step::AddLearner(_) => ("{0} adds {1} as a non-voter", config::SERVER_FOLLOWS, "{0} added as a non-voter"),
            Step::AddVoter(_) => (
                "{0} promotes {1} to voter after the stabilization time",
                config::SERVER_VOTES,
                "{0} promoted to voter",
            ),
            Step::Remove(_) => {
                ("{0} removes {1} from the Raft configuration", config::SERVER_REMOVED, "server {0} removed")
            }
        };
        let mut is_begun = false;
        self.let_raft(|raft, ctx| is_begun = raft.change_of_its_own(Change(vec![step]), ctx), ctx);
        if is_begun {
            ctx.note(template, [ctx.me().into(), step.who().into()]);
            ctx.mark_as(milestone, summary, [step.who().into()]);
        }
    }

    fn status(&self, id: NodeId) -> Status {
        self.member.peer(id).status
    }

    fn is_well(&self, id: NodeId) -> bool {
        let Phase::Leader(leader) = &self.raft.phase else { return false };
        let is_near = |matched| matched + TRAILING >= self.raft.log.last().index;
        self.status(id) == Status::Alive && leader.followers.get(&id).is_some_and(|one| is_near(one.matched))
    }

    /// Farewells first, then who is new, then votes.
    fn next_step(&self, now: Time) -> Option<Step> {
        let (members, all) = (self.raft.members.everyone(), || self.config.servers(self.is_far()));
        let has_left = |id: &NodeId| members.contains(id) && self.status(*id) == Status::Left;
        let is_new = |id: &NodeId| !members.contains(id) && self.status(*id) == Status::Alive;
        let is_ready = |id: &NodeId| {
            let least = self.config.stabilization;
            self.raft.members.learners.contains(id) && self.health.is_stable(*id, now, least)
        };
        let left = all().find(has_left).map(Step::Remove);
        left.or_else(|| all().find(is_new).map(Step::AddLearner)).or_else(|| all().find(is_ready).map(Step::AddVoter))
    }

    /// Who failed will not be waited for, as long as most others are there. It is taken for somebody who has left.
    pub(super) fn bury(&mut self, ctx: &mut Ctx<'_>) -> Vec<NodeId> {
        let members = &self.raft.members;
        let may_go = |id: &NodeId| !members.is_voter(*id) || (members.voters.len() - 1) / 2 > 0;
        let has_failed = |id: &NodeId| members.everyone().contains(id) && self.status(*id) == Status::Failed;
        let dead = self.config.servers(self.is_far()).find(|id| has_failed(id) && may_go(id));
        let Some(dead) = dead.filter(|_| self.config.buries_servers) else { return Vec::new() };
        ctx.note("Autopilot on {0} cleans up dead server {1}", [ctx.me().into(), dead.into()]);
        gossip::step(&mut self.member, Event::Input(swim::Input::ForceLeave(dead)), ctx)
    }

    /// Before it says farewell, a leader has somebody else lead.
    pub(super) fn before_leaving(&mut self, ctx: &mut Ctx<'_>) {
        let Phase::Leader(leader) = &self.raft.phase else { return };
        let voters = leader.followers.iter().filter(|(id, _)| self.raft.members.voters.contains(id));
        if let Some(next) = voters.max_by_key(|(_, one)| one.matched).map(|(id, _)| *id) {
            self.let_raft(
                |raft, ctx| {
                    raft.hand_over(next, ctx);
                    raft.flush(ctx);
                    raft.speak(ctx);
                },
                ctx,
            );
        }
    }

    /// Its farewell has gone round. It goes once it has no vote, or has waited long enough for that.
    pub(super) fn go_when_left(&mut self, ctx: &mut Ctx<'_>) {
        if self.member.life != Life::Gone {
            return;
        }
        let now = ctx.monotonic();
        let since = *self.parted.get_or_insert(now);
        let waited = now.since(since);
        let is_member = self.raft.members.everyone().contains(&ctx.me());
        if waited >= DRAIN + GRACE || (waited >= DRAIN && !is_member) {
            gossip::exit(ctx);
        } else {
            ctx.set_timer(Timer::Go, Span::millis(500));
        }
    }
}
