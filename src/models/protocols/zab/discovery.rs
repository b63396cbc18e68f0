//! Discovery (the paper's phase 1): the leader picks an epoch above every `acceptedEpoch` in its quorum, and checks
//! that no follower in the quorum has a more recent history.

use std::sync::Arc;

use sim::NodeId;

use super::Timer;
use super::config;
use super::leader::LeaderPhase;
use super::learner::LearnerStage;
use super::machine::Machine;
use super::message::Message;
use super::server::{Ctx, Server};
use super::zxid::Zxid;

/// The epoch to propose: one above the highest `acceptedEpoch` reported, including those of observers
/// (`Leader.getEpochToPropose`).
pub fn epoch_to_propose(accepted: impl IntoIterator<Item = u32>) -> u32 {
    accepted.into_iter().max().unwrap_or(0).saturating_add(1)
}

/// A learner's reaction to the epoch in LEADERINFO (`Learner.registerWithLeader`).
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum EpochAcceptance {
    /// A higher epoch: persist it, and count for the quorum.
    New,
    /// Already accepted: continue, but do not count for the quorum.
    AlreadyAccepted,
    /// Lower than `acceptedEpoch`.
    Rejected,
}

pub fn epoch_acceptance(accepted: u32, announced: u32) -> EpochAcceptance {
    match announced.cmp(&accepted) {
        std::cmp::Ordering::Greater => EpochAcceptance::New,
        std::cmp::Ordering::Equal => EpochAcceptance::AlreadyAccepted,
        std::cmp::Ordering::Less => EpochAcceptance::Rejected,
    }
}

/// Whether a follower's history is more recent than the leader's: by epoch first, then by zxid
/// (`StateSummary.isMoreRecentThan`).
pub fn is_more_recent(follower: (u32, Zxid), leader: (u32, Zxid)) -> bool {
    follower > leader
}

/// The content of FOLLOWERINFO or OBSERVERINFO.
pub struct LearnerInfo {
    pub accepted: u32,
    /// The version of the learner's configuration.
    pub version: Zxid,
    pub is_observer: bool,
}

impl<M: Machine> Server<M> {
    pub fn on_learner_info(&mut self, from: NodeId, info: LearnerInfo, ctx: &mut Ctx<'_, M>) {
        let LearnerInfo { accepted, version, is_observer } = info;
        if version > self.journal.quorum_configs().current.version {
            ctx.note("{0} rejects {1}, which has a newer configuration", [self.me.into(), from.into()]);
            self.drop_learner(from, ctx);
            return;
        }
        let Some(leader) = self.leader() else { return };
        if let Some(handler) = leader.learners.get_mut(&from) {
            handler.has_registered = true;
            handler.is_observer = is_observer;
        }
        match leader.phase {
            LeaderPhase::Discovery => {
                leader.connecting_followers.insert(from, accepted);
                self.choose_epoch(ctx);
            }
            LeaderPhase::PersistingEpoch => {}
            LeaderPhase::AwaitingEpochAcks | LeaderPhase::Synchronization | LeaderPhase::Broadcast => {
                let epoch = leader.epoch;
                ctx.send(from, Message::LeaderInfo { epoch });
            }
        }
    }

    /// Leader: picks and persists the new epoch, once a quorum has reported its `acceptedEpoch`.
    pub fn choose_epoch(&mut self, ctx: &mut Ctx<'_, M>) {
        let (me, config, members) = (self.me, self.config, Arc::clone(&self.journal.quorum_configs().current));
        let Some(leader) = self.leader().filter(|leader| leader.phase == LeaderPhase::Discovery) else { return };
        if !members.has_quorum(&|id| leader.connecting_followers.contains_key(&id)) {
            return;
        }
        leader.epoch = epoch_to_propose(leader.connecting_followers.values().copied());
        leader.phase = LeaderPhase::PersistingEpoch;
        let epoch = leader.epoch;
        ctx.note(
            "{0} proposes epoch {1}, higher than any epoch that its quorum has accepted",
            [me.into(), u64::from(epoch).into()],
        );
        let persists = !config.bugs.accepted_epoch_not_persisted;
        self.journal.set_accepted_epoch(epoch, persists, ctx);
        if !persists {
            self.announce_epoch(ctx);
        }
    }

    /// Leader: sends LEADERINFO to the registered learners.
    pub fn announce_epoch(&mut self, ctx: &mut Ctx<'_, M>) {
        let (me, init) = (self.me, self.config.init_timeout());
        let Some(leader) = self.leader() else { return };
        leader.phase = LeaderPhase::AwaitingEpochAcks;
        leader.electing_followers.insert(me);
        let epoch = leader.epoch;
        let registered = leader.learners.iter().filter(|(_, handler)| handler.has_registered).map(|(peer, _)| *peer);
        ctx.broadcast(registered.collect::<Vec<_>>(), Message::LeaderInfo { epoch });
        ctx.set_timer(Timer::Init, init);
        self.count_epoch_acks(ctx);
    }

    /// Leader: counts an ACKEPOCH, or steps down if the follower is ahead (`Leader.waitForEpochAck`).
    pub fn on_ack_epoch(&mut self, from: NodeId, current: Option<u32>, last: Zxid, ctx: &mut Ctx<'_, M>) {
        let (me, own_history) = (self.me, (self.journal.current_epoch(), self.last_processed_zxid));
        let members = &self.journal.quorum_configs().current;
        let counts_for_quorum = members.is_voter(from) && members.weight(from) > 0;
        let Some(leader) = self.leader() else { return };
        let Some(handler) = leader.learners.get_mut(&from) else { return };
        handler.peer_last_zxid = Some(last);
        let step = leader.phase;
        if let Some(current) = current.filter(|_| counts_for_quorum && step == LeaderPhase::AwaitingEpochAcks) {
            if is_more_recent((current, last), own_history) {
                ctx.mark_as(config::ABDICATED, "abdicated because {0} is ahead", [from.into()]);
                ctx.note(
                    "{0} steps down: {1} is ahead of it, with zxid {2} in epoch {3}",
                    [me.into(), from.into(), ctx.arg(last), u64::from(current).into()],
                );
                self.return_to_looking("a follower has a more recent history", ctx);
                return;
            }
            leader.electing_followers.insert(from);
            self.count_epoch_acks(ctx);
        }
        // Learners that arrive before the quorum is complete are synchronized when it is.
        let is_counted = self.leader().is_some_and(|leader| leader.phase >= LeaderPhase::Synchronization);
        if is_counted
            && self
                .leader()
                .is_some_and(|leader| leader.learners.get(&from).is_some_and(|handler| !handler.is_forwarding))
        {
            self.sync_learner(from, ctx);
        }
    }

    fn count_epoch_acks(&mut self, ctx: &mut Ctx<'_, M>) {
        let (config, members) = (self.config, Arc::clone(&self.journal.quorum_configs().current));
        let Some(leader) = self.leader().filter(|leader| leader.phase == LeaderPhase::AwaitingEpochAcks) else {
            return;
        };
        if !members.has_quorum(&|id| leader.electing_followers.contains(&id)) {
            return;
        }
        leader.phase = LeaderPhase::Synchronization;
        let epoch = leader.epoch;
        let waiting =
            leader.learners.iter().filter(|(_, handler)| handler.peer_last_zxid.is_some()).map(|(peer, _)| *peer);
        let waiting: Vec<NodeId> = waiting.collect();
        ctx.mark_as(config::EPOCH_ACCEPTED, "epoch {0} accepted by a quorum", [u64::from(epoch).into()]);
        ctx.set_timer(Timer::Init, config.init_timeout());
        self.journal.set_current_epoch(epoch, ctx);
        for peer in waiting {
            self.sync_learner(peer, ctx);
        }
    }

    /// Learner: the leader announces its epoch.
    pub fn on_leader_info(&mut self, epoch: u32, ctx: &mut Ctx<'_, M>) {
        let accepted = self.journal.accepted_epoch();
        let persists = !self.config.bugs.accepted_epoch_not_persisted;
        let me = self.me;
        let Some(learner) = self.learner().filter(|learner| learner.stage == LearnerStage::Registering) else { return };
        learner.epoch = epoch;
        match epoch_acceptance(accepted, epoch) {
            EpochAcceptance::New => {
                learner.stage = LearnerStage::PersistingEpoch;
                learner.wants_snapshot = false;
                self.journal.set_accepted_epoch(epoch, persists, ctx);
                if !persists {
                    self.acknowledge_epoch(true, ctx);
                }
            }
            EpochAcceptance::AlreadyAccepted => self.acknowledge_epoch(false, ctx),
            EpochAcceptance::Rejected => {
                ctx.note(
                    "{0} rejects epoch {2}: it has already accepted epoch {1}",
                    [me.into(), u64::from(accepted).into(), u64::from(epoch).into()],
                );
                self.return_to_looking("the leader's epoch is lower than its acceptedEpoch", ctx);
            }
        }
    }

    /// Learner: sends ACKEPOCH.
    pub fn acknowledge_epoch(&mut self, counts_for_quorum: bool, ctx: &mut Ctx<'_, M>) {
        let (last, current, accepted) =
            (self.last_processed_zxid, self.journal.current_epoch(), self.journal.accepted_epoch());
        let Some(learner) = self.learner() else { return };
        learner.stage = LearnerStage::AckedEpoch;
        let (leader, wants_snapshot) = (learner.leader, learner.wants_snapshot);
        let last = if wants_snapshot { Zxid::ZERO } else { last };
        ctx.output(super::ghost::Output::AcceptedEpoch { epoch: accepted });
        ctx.send(leader, Message::AckEpoch { current: counts_for_quorum.then_some(current), last });
    }
}
