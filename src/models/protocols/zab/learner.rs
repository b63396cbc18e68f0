//! A follower or observer: connecting to the leader and dispatching its messages.

use std::collections::VecDeque;
use std::sync::Arc;

use sim::{NodeId, Span};
use text::Text;

use super::Timer;
use super::log::Txn;
use super::machine::{KeyValue, Machine};
use super::members::Members;
use super::message::{Message, QUORUM_CHANNEL};
use super::server::{Ctx, Phase, Server};
use super::storage;
use super::synchronization::{IncomingSnapshot, SyncMode};
use super::zxid::Zxid;

/// The number of attempts to connect to the leader (`Learner.LeaderConnector`).
const MAX_CONNECT_ATTEMPTS: u8 = 5;
const RECONNECT_DELAY: Span = Span::millis(100);

/// A learner's progress through discovery and synchronization.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum LearnerStage {
    Connecting,
    /// Has sent its `acceptedEpoch`.
    Registering,
    /// Persisting the new `acceptedEpoch`.
    PersistingEpoch,
    /// Has sent ACKEPOCH.
    AckedEpoch,
    /// Receiving a DIFF, TRUNC or SNAP.
    Syncing,
    /// Persisting the snapshot, then the log, then `currentEpoch`.
    Persisting,
    /// Has acknowledged NEWLEADER and waits for UPTODATE.
    AckedNewLeader,
    Serving,
}

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Learner<M: Machine = KeyValue> {
    pub leader: NodeId,
    pub is_observer: bool,
    pub stage: LearnerStage,
    pub epoch: u32,
    attempts: u8,
    /// Its snapshot is newer than the leader's TRUNC, so it requests a full snapshot.
    pub wants_snapshot: bool,
    pub sync_mode: SyncMode,
    pub incoming_snapshot: Option<IncomingSnapshot>,
    /// The configuration from NEWLEADER, which takes effect with UPTODATE.
    pub members: Option<Arc<Members>>,
    /// Proposed during synchronization and not in the log yet.
    pub packets_not_logged: VecDeque<Txn<M>>,
    /// The latest COMMIT received during synchronization.
    pub committed: Zxid,
    /// All proposals received before NEWLEADER are in the log.
    pub has_logged_all: bool,
    /// The log indexes of uncommitted proposals.
    pub pending_txns: VecDeque<u64>,
    /// The log index up to which proposals are acknowledged.
    pub acked_index: u64,
    pub pending_write: PendingWrite,
}

/// The write that a learner must finish next before it acknowledges NEWLEADER.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum PendingWrite {
    Snapshot,
    Log,
    Epoch,
    /// With `epoch_before_log`: the log, after the epoch.
    LateLog,
}

impl<M: Machine> Server<M> {
    pub fn learner(&mut self) -> Option<&mut Learner<M>> {
        match &mut self.phase {
            Phase::Learning(learner) => Some(learner),
            _ => None,
        }
    }

    /// Becomes a follower or an observer, and connects to the leader.
    pub fn follow_leader(&mut self, leader: NodeId, ctx: &mut Ctx<'_, M>) {
        let is_observer = self.journal.quorum_configs().current.is_observer(self.me);
        self.phase = Phase::Learning(Learner {
            leader,
            is_observer,
            stage: LearnerStage::Connecting,
            epoch: 0,
            attempts: 0,
            wants_snapshot: false,
            sync_mode: SyncMode::Diff,
            incoming_snapshot: None,
            members: None,
            packets_not_logged: VecDeque::new(),
            committed: Zxid::ZERO,
            has_logged_all: false,
            pending_txns: VecDeque::new(),
            acked_index: 0,
            pending_write: PendingWrite::Snapshot,
        });
        let template = if is_observer { "{0} becomes an observer of {1}" } else { "{0} becomes a follower of {1}" };
        ctx.note(template, [self.me.into(), leader.into()]);
        ctx.set_timer(Timer::Read, self.config.init_timeout());
        ctx.connect(leader, QUORUM_CHANNEL);
    }

    /// Sends FOLLOWERINFO or OBSERVERINFO on the new connection.
    pub fn register_with_leader(&mut self, ctx: &mut Ctx<'_, M>) {
        let (accepted, version) = (self.journal.accepted_epoch(), self.journal.quorum_configs().current.version);
        let Some(learner) = self.learner().filter(|learner| learner.stage == LearnerStage::Connecting) else { return };
        learner.stage = LearnerStage::Registering;
        let (leader, is_observer) = (learner.leader, learner.is_observer);
        let info = if is_observer {
            Message::ObserverInfo { accepted, version }
        } else {
            Message::FollowerInfo { accepted, version }
        };
        ctx.send(leader, info);
    }

    pub fn on_leader_lost(&mut self, reason: &'static str, ctx: &mut Ctx<'_, M>) {
        let Some(learner) = self.learner() else { return };
        learner.attempts += 1;
        if learner.stage == LearnerStage::Connecting && learner.attempts < MAX_CONNECT_ATTEMPTS {
            ctx.set_timer(Timer::Reconnect, RECONNECT_DELAY);
        } else {
            ctx.note(
                "{0} goes back to LOOKING: no connection to leader {1} ({2})",
                [ctx.me().into(), learner.leader.into(), Text::from(reason).into()],
            );
            self.leave_role(None, ctx);
        }
    }

    pub fn on_reconnect(&mut self, ctx: &mut Ctx<'_, M>) {
        if let Some(learner) = self.learner().filter(|learner| learner.stage == LearnerStage::Connecting) {
            ctx.connect(learner.leader, QUORUM_CHANNEL);
        }
    }

    /// Reconnects to the same leader to get a full snapshot.
    pub fn request_snapshot(&mut self, ctx: &mut Ctx<'_, M>) {
        let Some(learner) = self.learner() else { return };
        ctx.close(learner.leader, QUORUM_CHANNEL);
        learner.wants_snapshot = true;
        learner.stage = LearnerStage::Connecting;
        learner.packets_not_logged.clear();
        ctx.set_timer(Timer::Reconnect, RECONNECT_DELAY);
    }

    pub fn on_leader_message(&mut self, from: NodeId, body: Message<M>, ctx: &mut Ctx<'_, M>) {
        let Some(stage) = self.learner().map(|learner| learner.stage) else { return };
        if stage == LearnerStage::Connecting {
            return;
        }
        let limit = match stage {
            LearnerStage::Persisting => None,
            LearnerStage::AckedNewLeader | LearnerStage::Serving => Some(self.config.sync_timeout()),
            _ => Some(self.config.init_timeout()),
        };
        if let Some(limit) = limit {
            ctx.set_timer(Timer::Read, limit);
        }
        match body {
            Message::LeaderInfo { epoch } => self.on_leader_info(epoch, ctx),
            Message::Diff { .. } => self.on_diff(),
            Message::Trunc { to } => self.on_trunc(to, ctx),
            Message::Snap { position, processed, bytes, checksum } => {
                self.on_snap(position, processed, bytes, checksum, ctx)
            }
            Message::Chunk { offset, bytes } => self.on_chunk(offset, &bytes, ctx),
            Message::NewLeader { quorum_configs, .. } => self.on_new_leader(quorum_configs, ctx),
            Message::UpToDate => self.on_up_to_date(ctx),
            Message::Proposal(txn) => self.on_proposal(txn, ctx),
            Message::Commit { zxid } => self.on_commit(zxid, ctx),
            Message::CommitAndActivate { zxid, leader } => self.on_commit_and_activate(zxid, leader, ctx),
            Message::Inform(txn) => self.on_inform(txn, ctx),
            Message::InformAndActivate { txn, leader } => self.on_inform_and_activate(txn, leader, ctx),
            Message::Ping => ctx.send(from, Message::Ping),
            Message::Sync { client, xid } => self.on_sync_reply(client, xid, ctx),
            _ => {
                ctx.note(
                    "{0} received a message from {1} that only a learner should send",
                    [self.me.into(), from.into()],
                );
                self.return_to_looking("its leader is itself a follower", ctx);
            }
        }
    }

    pub fn on_learner_durable(&mut self, file: u8, ctx: &mut Ctx<'_, M>) {
        let is_synced = self.journal.is_synced(file);
        let Some(learner) = self.learner() else { return };
        match learner.stage {
            LearnerStage::PersistingEpoch if file == storage::ACCEPTED_EPOCH_FILE && is_synced => {
                self.acknowledge_epoch(true, ctx)
            }
            LearnerStage::Persisting => self.continue_persisting(ctx),
            LearnerStage::Serving if file == storage::LOG_FILE => self.ack_durable_proposals(ctx),
            _ => {}
        }
    }
}
