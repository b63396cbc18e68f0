//! The leader loop (`agent/consul/leader.go`): reconciles gossip membership with the catalog and the Raft
//! configuration.

use litemap::LiteMap;
use machines::key_value::Word;
use raft::members::{Change, ChangeStep};
use sim::{NodeId, Protocol, Span, Time};
use swim::Status;

use super::Server;
use super::forwarding::CallState;
use crate::gossip::{self, Pool};
use crate::store::{MemberStatus, Request};
use crate::{Consul, Ctx, Timer, config};

/// How often the leader reconciles all members (`ReconcileInterval`).
const RECONCILE_INTERVAL: Span = Span::seconds(60);

/// The state that a server keeps for one term as the leader.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub struct LeaderState {
    term: u32,
    /// Members are reconciled only after the log has been applied up to this index, so that the catalog is current.
    pub(super) barrier: u64,
    /// Whether the term's first barrier has passed (`establishLeadership`).
    pub(super) is_established: bool,
    pub(super) unreconciled: Vec<NodeId>,
    /// Raft configuration changes that wait for the previous one to commit.
    pub(super) changes: Vec<ChangeStep>,
    /// When each session with a TTL expires.
    pub session_expiries: LiteMap<u64, Time>,
    /// Since when each server has been healthy, according to Autopilot.
    pub(super) stable_since: LiteMap<NodeId, Time>,
}

impl Server {
    /// Follows changes of leadership and does the leader's pending work.
    pub(super) fn run_leader_loop(&mut self, ctx: &mut Ctx<'_>) {
        let term = self.raft.is_leader().then_some(self.raft.term);
        if let Some(old) = self.leader.take_if(|leader| Some(leader.term) != term) {
            let expiries = old.session_expiries.keys().map(|session| Timer::SessionExpiry(*session));
            for timer in expiries.chain([Timer::Reconcile, Timer::ServerHealth, Timer::Autopilot]) {
                ctx.cancel_timer(timer);
            }
        }
        let Some(term) = term else { return };
        let barrier = self.raft.log.last_index();
        let leader = self.leader.get_or_insert_with(|| LeaderState { term, barrier, ..LeaderState::default() });
        if self.raft.applied >= leader.barrier {
            if std::mem::replace(&mut leader.is_established, true) {
                self.reconcile_members(ctx);
            } else {
                self.establish_leadership(ctx);
            }
        }
        self.apply_next_change(ctx);
    }

    fn establish_leadership(&mut self, ctx: &mut Ctx<'_>) {
        // Consul's `consul:new-leader` event, which makes agents run a full anti-entropy sync.
        if let Some(name) = swim::EventName::new("leader") {
            gossip::run(Pool::Lan, &mut |ctx| self.lan.send_user_event(name, ctx), ctx);
        }
        self.update_session_timers(ctx);
        self.start_autopilot(ctx);
        self.reconcile_all(ctx);
        self.reconcile_members(ctx);
        self.reroute(&CallState::AwaitingBarrier, ctx);
    }

    /// Queues all members that Serf lists. A restarted server may not know all members yet, so unknown ones are left
    /// alone.
    pub(super) fn reconcile_all(&mut self, ctx: &mut Ctx<'_>) {
        let Some(leader) = &mut self.leader else { return };
        ctx.set_timer(Timer::Reconcile, RECONCILE_INTERVAL);
        leader.unreconciled.extend((0..self.config.lan.agents).map(NodeId).filter(|id| self.lan.peer(*id).is_listed()));
    }

    /// Writes the status of the queued members to the catalog, in one entry (`reconcileMember`).
    fn reconcile_members(&mut self, ctx: &mut Ctx<'_>) {
        let Some(leader) = self.leader.as_mut().filter(|leader| !leader.unreconciled.is_empty()) else { return };
        let queued = std::mem::take(&mut leader.unreconciled);
        let roster = Consul::roster(&self.config);
        let mut updates = Vec::new();
        for id in (0..self.config.lan.agents).map(NodeId).filter(|id| queued.contains(id)) {
            let status = match self.lan.peer(id).status {
                Status::Alive => MemberStatus::Alive,
                Status::Failed => MemberStatus::Failed,
                Status::Leaving => continue,
                // A leader that has left is deregistered by its successor.
                _ if id == ctx.me() => continue,
                Status::Left | Status::Unknown | Status::LeaveIntentBuffered => MemberStatus::Left,
            };
            if self.config.raft.is_server(id) {
                match status {
                    MemberStatus::Alive => self.queue_change(ChangeStep::AddLearner(id)),
                    MemberStatus::Left => self.queue_change(ChangeStep::Remove(id)),
                    MemberStatus::Failed => {}
                }
            }
            let name = Word::from(roster.name(id));
            match (self.raft.machine.catalog.nodes.get(&name).map(|node| node.is_alive), status) {
                (None, MemberStatus::Left)
                | (Some(true), MemberStatus::Alive)
                | (Some(false), MemberStatus::Failed) => {
                    continue;
                }
                (Some(true), MemberStatus::Failed) => {
                    ctx.note("leader {0} marks {1}'s serfHealth check critical", [ctx.me().into(), id.into()]);
                    ctx.mark_as(config::SERF_CRITICAL, "serfHealth of {0} critical", [id.into()]);
                }
                (Some(false), MemberStatus::Alive) => {
                    ctx.note("leader {0} marks {1}'s serfHealth check passing", [ctx.me().into(), id.into()]);
                    ctx.mark_as(config::SERF_PASSING, "serfHealth of {0} passing", [id.into()]);
                }
                _ => {}
            }
            updates.push((name, status));
        }
        if !updates.is_empty() {
            self.submit(&Request::Reconcile(updates), ctx);
            if let Some(leader) = &mut self.leader {
                leader.barrier = self.raft.log.last_index();
            }
        }
    }

    /// Appends a write whose result is not needed.
    pub(super) fn submit(&mut self, request: &Request, ctx: &mut Ctx<'_>) {
        self.with_raft(&mut |raft, ctx| raft.submit(request.clone(), ctx), ctx);
    }

    pub(super) fn queue_change(&mut self, step: ChangeStep) {
        if let Some(leader) = &mut self.leader {
            leader.changes.push(step);
        }
    }

    /// Starts the first queued configuration change that is still needed, unless another one is in progress.
    fn apply_next_change(&mut self, ctx: &mut Ctx<'_>) {
        let Some(leader) = self.leader.as_mut().filter(|leader| !leader.changes.is_empty()) else { return };
        let members = &self.raft.members;
        let is_needed = |step: &ChangeStep| match *step {
            ChangeStep::AddLearner(id) => !members.contains(id),
            ChangeStep::AddVoter(id) => members.learners.contains(&id),
            ChangeStep::Remove(id) => members.contains(id) && members.voters != [id],
        };
        let skipped = leader.changes.iter().take_while(|step| !is_needed(step)).count();
        leader.changes.drain(..skipped);
        let Some(&step) = leader.changes.first() else { return };
        let mut is_started = false;
        self.with_raft(&mut |raft, ctx| is_started = raft.propose_own_change(Change(vec![step]), ctx), ctx);
        let Some(leader) = self.leader.as_mut().filter(|_| is_started) else { return };
        leader.changes.remove(0);
        let (note_args, server) = ([ctx.me().into(), step.server().into()], [step.server().into()]);
        match step {
            ChangeStep::AddLearner(_) => {
                ctx.note("{0} adds {1} as a non-voter", note_args);
                ctx.mark_as(config::NON_VOTER_ADDED, "{0} added as a non-voter", server);
            }
            ChangeStep::AddVoter(_) => {
                ctx.note("{0} promotes {1} to voter after the stabilization time", note_args);
                ctx.mark_as(config::PROMOTED, "{0} promoted to voter", server);
            }
            ChangeStep::Remove(_) => {
                ctx.note("{0} removes {1} from the Raft configuration", note_args);
                ctx.mark_as(config::SERVER_REMOVED, "server {0} removed", server);
            }
        }
    }
}
