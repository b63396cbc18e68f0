//! Discovery: the leader picks an epoch above every `acceptedEpoch` in its quorum, and checks that no follower in the quorum has
//! a more recent history.

use std::sync::Arc;

use sim::NodeId;

use super::Timer;
use super::config;
use super::leader::Step;
use super::learner::Stage;
use super::machine::Machine;
use super::message::Message;
use super::server::{Ctx, Server};
use super::zxid::Zxid;

/// The epoch to propose: one above the highest `acceptedEpoch` reported, including those of observers
/// (`Leader.getEpochToPropose`).
pub fn next_epoch(accepted: impl IntoIterator<Item = u32>) -> u32 {
    accepted.into_iter().max().unwrap_or(0).saturating_add(1)
}

/// What a learner does with the epoch that its leader announces.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Acceptance {
    /// A higher epoch: persist it, and count for the quorum.
    New,
    /// Already accepted: continue, but do not count for the quorum.
    Again,
    /// Lower than `acceptedEpoch`.
    Refused,
}

pub fn acceptance(accepted: u32, announced: u32) -> Acceptance {
    match announced.cmp(&accepted) {
        std::cmp::Ordering::Greater => Acceptance::New,
        std::cmp::Ordering::Equal => Acceptance::Again,
        std::cmp::Ordering::Less => Acceptance::Refused,
    }
}

/// Whether a follower's history is more recent than the leader's: by epoch first, then by zxid
/// (`StateSummary.isMoreRecentThan`).
pub fn is_more_recent(follower: (u32, Zxid), leader: (u32, Zxid)) -> bool {
    follower > leader
}

/// The content of FOLLOWERINFO or OBSERVERINFO.
pub struct Info {
    pub accepted: u32,
    /// The version of the learner's configuration.
    pub version: Zxid,
    pub is_observer: bool,
}

impl<M: Machine> Server<M> {
    pub fn on_learner_info(&mut self, from: NodeId, info: Info, ctx: &mut Ctx<'_, M>) {
        let Info { accepted, version, is_observer } = info;
        if version > self.journal.electorate().current.version {
            ctx.note("{0} rejects {1}, which has a newer configuration", [self.me.into(), from.into()]);
            self.drop_learner(from, ctx);
            return;
        }
        let Some(leader) = self.leader() else { return };
        if let Some(handler) = leader.learners.get_mut(&from) {
            handler.has_registered = true;
            handler.is_observer = is_observer;
        }
        match leader.step {
            Step::Discovery => {
                leader.accepted.insert(from, accepted);
                self.choose_epoch(ctx);
            }
            Step::Promising => {}
            Step::Electing | Step::Synchronization | Step::Broadcast => {
                let epoch = leader.epoch;
                ctx.send(from, Message::LeaderInfo { epoch });
            }
        }
    }

    pub fn choose_epoch(&mut self, ctx: &mut Ctx<'_, M>) {
        let (me, config, members) = (self.me, self.config, Arc::clone(&self.journal.electorate().current));
        let Some(leader) = self.leader().filter(|leader| leader.step == Step::Discovery) else { return };
        if !members.has_quorum(&|id| leader.accepted.contains_key(&id)) {
            return;
        }
        leader.epoch = next_epoch(leader.accepted.values().copied());
        leader.step = Step::Promising;
        let epoch = leader.epoch;
        ctx.note(
            "{0} proposes epoch {1}, higher than any epoch that its quorum has accepted",
            [me.into(), u64::from(epoch).into()],
        );
        let persists = !config.flaws.accepted_epoch_not_persisted;
        self.journal.accept(epoch, persists, ctx);
        if !persists {
            self.announce_epoch(ctx);
        }
    }

    pub fn announce_epoch(&mut self, ctx: &mut Ctx<'_, M>) {
        let (me, init) = (self.me, self.config.init_time());
        let Some(leader) = self.leader() else { return };
        leader.step = Step::Electing;
        leader.promised.insert(me);
        let epoch = leader.epoch;
        let registered = leader.learners.iter().filter(|(_, it)| it.has_registered).map(|(peer, _)| *peer);
        ctx.broadcast(registered.collect::<Vec<_>>(), Message::LeaderInfo { epoch });
        ctx.set_timer(Timer::Init, init);
        self.count_epoch_acks(ctx);
    }

    pub fn on_ack_epoch(&mut self, from: NodeId, current: Option<u32>, last: Zxid, ctx: &mut Ctx<'_, M>) {
        let (me, own) = (self.me, (self.journal.current(), self.processed));
        let members = &self.journal.electorate().current;
        let counts = members.is_voter(from) && members.weight(from) > 0;
        let Some(leader) = self.leader() else { return };
        let Some(handler) = leader.learners.get_mut(&from) else { return };
        handler.last = Some(last);
        let step = leader.step;
        if let Some(current) = current.filter(|_| counts && step == Step::Electing) {
            if is_more_recent((current, last), own) {
                ctx.mark_as(config::ABDICATED, "abdicated because {0} is ahead", [from.into()]);
                ctx.note(
                    "{0} steps down: {1} is ahead of it, with zxid {2} in epoch {3}",
                    [me.into(), from.into(), last.to_string().into(), u64::from(current).into()],
                );
                self.return_to_looking("a follower has a more recent history", ctx);
                return;
            }
            leader.promised.insert(from);
            self.count_epoch_acks(ctx);
        }
        // Learners that arrive before the quorum is complete are synchronized when it is.
        let is_counted = self.leader().is_some_and(|leader| leader.step >= Step::Synchronization);
        if is_counted && self.leader().is_some_and(|l| l.learners.get(&from).is_some_and(|h| !h.is_forwarding)) {
            self.synchronize(from, ctx);
        }
    }

    fn count_epoch_acks(&mut self, ctx: &mut Ctx<'_, M>) {
        let (config, members) = (self.config, Arc::clone(&self.journal.electorate().current));
        let Some(leader) = self.leader().filter(|leader| leader.step == Step::Electing) else { return };
        if !members.has_quorum(&|id| leader.promised.contains(&id)) {
            return;
        }
        leader.step = Step::Synchronization;
        let epoch = leader.epoch;
        let waiting = leader.learners.iter().filter(|(_, it)| it.last.is_some()).map(|(peer, _)| *peer);
        let waiting: Vec<NodeId> = waiting.collect();
        ctx.mark_as(config::EPOCH_ACCEPTED, "epoch {0} accepted by a quorum", [u64::from(epoch).into()]);
        ctx.set_timer(Timer::Init, config.init_time());
        self.journal.enter(epoch, ctx);
        for peer in waiting {
            self.synchronize(peer, ctx);
        }
    }

    /// Learner: the leader announces its epoch.
    pub fn on_leader_info(&mut self, epoch: u32, ctx: &mut Ctx<'_, M>) {
        let accepted = self.journal.accepted();
        let persists = !self.config.flaws.accepted_epoch_not_persisted;
        let me = self.me;
        let Some(learner) = self.learner().filter(|learner| learner.stage == Stage::Registering) else { return };
        learner.epoch = epoch;
        match acceptance(accepted, epoch) {
            Acceptance::New => {
                learner.stage = Stage::Promising;
                learner.wants_snapshot = false;
                self.journal.accept(epoch, persists, ctx);
                if !persists {
                    self.acknowledge_epoch(true, ctx);
                }
            }
            Acceptance::Again => self.acknowledge_epoch(false, ctx),
            Acceptance::Refused => {
                ctx.note(
                    "{0} rejects epoch {2}: it has already accepted epoch {1}",
                    [me.into(), u64::from(accepted).into(), u64::from(epoch).into()],
                );
                self.return_to_looking("the leader's epoch is lower than its acceptedEpoch", ctx);
            }
        }
    }

    pub fn acknowledge_epoch(&mut self, counts: bool, ctx: &mut Ctx<'_, M>) {
        let (last, current, accepted) = (self.processed, self.journal.current(), self.journal.accepted());
        let Some(learner) = self.learner() else { return };
        learner.stage = Stage::Promised;
        let (leader, whole) = (learner.leader, learner.wants_snapshot);
        let last = if whole { Zxid::NONE } else { last };
        ctx.output(super::ghost::Output::AcceptedEpoch { epoch: accepted });
        ctx.send(leader, Message::AckEpoch { current: counts.then_some(current), last });
    }
}
