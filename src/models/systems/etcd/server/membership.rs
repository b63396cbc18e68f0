//! The checks on membership changes, including `--strict-reconfig-check`.

use raft::members::ChangeStep;
use raft::{Call, Change};
use sim::{NodeId, Span, Time};

use super::Server;
use crate::store::{Member, Request, Store};
use crate::{Ctx, errors};

/// How long a peer must have been connected to count as healthy (`HealthInterval`).
const HEALTH_INTERVAL: Span = Span::seconds(5);
/// The default of `--max-learners`.
const MAX_LEARNERS: usize = 1;
/// The share of the leader's log that a learner needs to be promoted (`readyPercentThreshold`).
const READY_PERCENT: u64 = 90;

fn quorum(voters: usize) -> usize {
    voters / 2 + 1
}

fn require(condition: bool, error: &'static str) -> Result<(), &'static str> {
    if condition { Ok(()) } else { Err(error) }
}

impl Server {
    /// The learner that a request promotes. `member add` of a learner means `member promote`.
    pub(super) fn promoted_learner(&self, call: &Call<Store>) -> Option<NodeId> {
        match call {
            Call::Execute(Request::MemberPromote(member)) => Some(*member),
            Call::Change(Change(steps)) => match steps[..] {
                [ChangeStep::AddVoter(member)] if self.raft.members.learners.contains(&member) => Some(member),
                _ => None,
            },
            _ => None,
        }
    }

    /// Runs the strict checks, then those of `ValidateConfigurationChange`. The leader checks promotions separately.
    pub(super) fn check_change(&self, step: ChangeStep, now: Time) -> Result<(), &'static str> {
        let members = &self.raft.members;
        let is_member = |id| members.contains(id);
        match step {
            ChangeStep::AddVoter(id) if members.learners.contains(&id) => Ok(()),
            ChangeStep::AddVoter(id) => {
                self.may_add_member(false, now)?;
                require(!is_member(id), errors::PEER_URL_EXISTS)
            }
            ChangeStep::AddLearner(id) => {
                self.may_add_member(true, now)?;
                require(!is_member(id), errors::PEER_URL_EXISTS)?;
                require(members.learners.len() < MAX_LEARNERS, errors::TOO_MANY_LEARNERS)
            }
            ChangeStep::Remove(id) => {
                self.may_remove_member(id, now)?;
                require(is_member(id), errors::MEMBER_NOT_FOUND)
            }
        }
    }

    /// `mayAddMember`. A single member can always add a second; otherwise the larger cluster must have a quorum.
    fn may_add_member(&self, is_learner: bool, now: Time) -> Result<(), &'static str> {
        if !self.config.strict_reconfig_check {
            return Ok(());
        }
        let voters = self.raft.members.voters.len();
        let needed = if voters == 1 { 1 } else { quorum(voters + 1) };
        require(is_learner || self.started_voters(None) >= needed, errors::NOT_ENOUGH_STARTED)?;
        require(self.healthy_voters(now) >= needed, errors::UNHEALTHY)
    }

    /// `mayRemoveMember`. A member that is not connected can be removed without the health check.
    fn may_remove_member(&self, id: NodeId, now: Time) -> Result<(), &'static str> {
        let voters = &self.raft.members.voters;
        let remaining = voters.iter().filter(|voter| **voter != id).count();
        // Raft cannot run without voters, so the last one stays even without the strict check.
        require(remaining > 0, errors::NOT_ENOUGH_STARTED)?;
        if !self.config.strict_reconfig_check || self.raft.members.learners.contains(&id) {
            return Ok(());
        }
        require(self.started_voters(Some(id)) >= quorum(remaining), errors::NOT_ENOUGH_STARTED)?;
        if id != self.raft.me && (!voters.contains(&id) || self.raft.active_since(id).is_none()) {
            return Ok(());
        }
        require(self.healthy_voters(now) > quorum(voters.len() - 1), errors::UNHEALTHY)
    }

    /// Checks at the leader that `id` is a learner that has caught up (`mayPromoteMember`).
    pub(super) fn may_promote_member(&self, id: NodeId) -> Result<(), &'static str> {
        let members = &self.raft.members;
        require(members.contains(id), errors::MEMBER_NOT_FOUND)?;
        require(members.learners.contains(&id), errors::MEMBER_NOT_LEARNER)?;
        let matched = self.raft.progress(id).map_or(0, |progress| progress.matched);
        require(matched * 100 >= self.raft.log.last().index * READY_PERCENT, errors::LEARNER_NOT_READY)?;
        let is_ready = self.started_voters(None) + 1 >= quorum(members.voters.len() + 1);
        require(is_ready || !self.config.strict_reconfig_check, errors::NOT_ENOUGH_STARTED)
    }

    /// Counts this member and the voters that have been connected for the health interval (`numConnectedSince`).
    fn healthy_voters(&self, now: Time) -> usize {
        let is_healthy = |id: NodeId| {
            id == self.raft.me || self.raft.active_since(id).is_some_and(|since| now.since(since) > HEALTH_INTERVAL)
        };
        self.raft.members.voters.iter().filter(|id| is_healthy(**id)).count()
    }

    fn started_voters(&self, except: Option<NodeId>) -> usize {
        self.raft.members.voters.iter().filter(|id| Some(**id) != except && self.is_started(**id)).count()
    }

    /// Whether a member has ever run (`IsStarted`). The initial members count as started.
    fn is_started(&self, id: NodeId) -> bool {
        self.config.raft.initial_voters(self.raft.me).any(|initial| initial == id)
            || self.raft.machine.started.contains(&id)
    }

    /// A member that was added announces through Raft that it is running (`publishV3`).
    pub(super) fn publish(&mut self, ctx: &mut Ctx<'_>) {
        let me = self.raft.me;
        if !self.is_started(me) && self.raft.lead.is_some() && self.raft.members.contains(me) {
            self.propose(Request::Publish(me), ctx);
        }
    }

    pub(super) fn member_list(&self) -> Vec<Member> {
        let members = &self.raft.members;
        let member = |id| Member { id, is_learner: members.learners.contains(&id), is_started: self.is_started(id) };
        members.all_members().into_iter().map(member).collect()
    }
}
