//! A follower or observer: connecting to the leader and dispatching its messages.

use std::collections::VecDeque;
use std::sync::Arc;

use sim::{NodeId, Span};
use text::Text;

use super::Timer;
use super::log::Txn;
use super::machine::{KeyValue, Machine};
use super::members::Members;
use super::message::{Message, QUORUM};
use super::server::{Ctx, Phase, Server};
use super::storage;
use super::synchronization::{Incoming, Method};
use super::zxid::Zxid;

/// The number of attempts to connect to the leader, and the pause between them (`Learner.LeaderConnector`).
const ATTEMPTS: u8 = 5;
const RECONNECT: Span = Span::millis(100);

#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum Stage {
    Connecting,
    /// Has sent its `acceptedEpoch`.
    Registering,
    /// Persisting the new `acceptedEpoch`.
    Promising,
    Promised,
    /// Receiving a DIFF, TRUNC or SNAP.
    Syncing,
    /// Persisting the snapshot, then the log, then `currentEpoch`.
    Saving,
    /// Has acknowledged NEWLEADER and waits for UPTODATE.
    Entered,
    Serving,
}

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Learner<M: Machine = KeyValue> {
    pub leader: NodeId,
    pub is_observer: bool,
    pub stage: Stage,
    pub epoch: u32,
    attempts: u8,
    /// Its snapshot is newer than the leader's TRUNC, so it requests a full snapshot.
    pub wants_snapshot: bool,
    pub method: Method,
    pub incoming: Option<Incoming>,
    /// The configuration from NEWLEADER, which takes effect with UPTODATE.
    pub members: Option<Arc<Members>>,
    /// Proposed during synchronization and not in the log yet.
    pub packets: VecDeque<Txn<M>>,
    /// The latest COMMIT received during synchronization.
    pub committed: Zxid,
    /// All proposals received before NEWLEADER are in the log.
    pub has_logged_all: bool,
    /// The log indexes of uncommitted proposals.
    pub unapplied: VecDeque<u64>,
    /// The log index up to which proposals are acknowledged.
    pub acked: u64,
    pub save: Save,
}

/// The write that a learner is waiting for before it acknowledges NEWLEADER.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum Save {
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

    pub fn follow(&mut self, leader: NodeId, ctx: &mut Ctx<'_, M>) {
        let is_observer = self.journal.electorate().current.is_observer(self.me);
        self.phase = Phase::Learning(Learner {
            leader,
            is_observer,
            stage: Stage::Connecting,
            epoch: 0,
            attempts: 0,
            wants_snapshot: false,
            method: Method::Diff,
            incoming: None,
            members: None,
            packets: VecDeque::new(),
            committed: Zxid::NONE,
            has_logged_all: false,
            unapplied: VecDeque::new(),
            acked: 0,
            save: Save::Snapshot,
        });
        let template = if is_observer { "{0} becomes an observer of {1}" } else { "{0} becomes a follower of {1}" };
        ctx.note(template, [self.me.into(), leader.into()]);
        ctx.set_timer(Timer::Read, self.config.init_time());
        ctx.connect(leader, QUORUM);
    }

    /// Sends FOLLOWERINFO or OBSERVERINFO on the new connection.
    pub fn register(&mut self, ctx: &mut Ctx<'_, M>) {
        let (accepted, version) = (self.journal.accepted(), self.journal.electorate().current.version);
        let Some(learner) = self.learner().filter(|learner| learner.stage == Stage::Connecting) else { return };
        learner.stage = Stage::Registering;
        let (leader, is_observer) = (learner.leader, learner.is_observer);
        let info = if is_observer {
            Message::ObserverInfo { accepted, version }
        } else {
            Message::FollowerInfo { accepted, version }
        };
        ctx.send(leader, info);
    }

    pub fn on_leader_lost(&mut self, why: &'static str, ctx: &mut Ctx<'_, M>) {
        let Some(learner) = self.learner() else { return };
        learner.attempts += 1;
        if learner.stage == Stage::Connecting && learner.attempts < ATTEMPTS {
            ctx.set_timer(Timer::Reconnect, RECONNECT);
        } else {
            ctx.note(
                "{0} goes back to LOOKING: no connection to leader {1} ({2})",
                [ctx.me().into(), learner.leader.into(), Text::from(why).into()],
            );
            self.leave(None, ctx);
        }
    }

    pub fn on_reconnect(&mut self, ctx: &mut Ctx<'_, M>) {
        if let Some(learner) = self.learner().filter(|learner| learner.stage == Stage::Connecting) {
            ctx.connect(learner.leader, QUORUM);
        }
    }

    /// Reconnects to the same leader to get a full snapshot.
    pub fn request_snapshot(&mut self, ctx: &mut Ctx<'_, M>) {
        let Some(learner) = self.learner() else { return };
        ctx.close(learner.leader, QUORUM);
        learner.wants_snapshot = true;
        learner.stage = Stage::Connecting;
        learner.packets.clear();
        ctx.set_timer(Timer::Reconnect, RECONNECT);
    }

    pub fn on_leader_message(&mut self, from: NodeId, body: Message<M>, ctx: &mut Ctx<'_, M>) {
        let Some(stage) = self.learner().map(|learner| learner.stage) else { return };
        if stage == Stage::Connecting {
            return;
        }
        let limit = match stage {
            Stage::Saving => None,
            Stage::Entered | Stage::Serving => Some(self.config.sync_time()),
            _ => Some(self.config.init_time()),
        };
        if let Some(limit) = limit {
            ctx.set_timer(Timer::Read, limit);
        }
        match body {
            Message::LeaderInfo { epoch } => self.on_leader_info(epoch, ctx),
            Message::Diff { .. } => self.on_diff(),
            Message::Trunc { to } => self.on_trunc(to, ctx),
            Message::Snap { place, processed, bytes, checksum } => self.on_snap(place, processed, bytes, checksum, ctx),
            Message::Chunk { offset, bytes } => self.on_chunk(offset, &bytes, ctx),
            Message::NewLeader { electorate, .. } => self.on_new_leader(electorate, ctx),
            Message::UpToDate => self.on_up_to_date(ctx),
            Message::Proposal(txn) => self.on_proposal(txn, ctx),
            Message::Commit { zxid } => self.on_commit(zxid, ctx),
            Message::CommitAndActivate { zxid, leader } => self.on_commit_and_activate(zxid, leader, ctx),
            Message::Inform(txn) => self.on_inform(txn, ctx),
            Message::InformAndActivate { txn, leader } => self.on_inform_and_activate(txn, leader, ctx),
            Message::Ping => ctx.send(from, Message::Ping),
            Message::Sync { client, xid } => self.on_synced(client, xid, ctx),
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
            Stage::Promising if file == storage::ACCEPTED && is_synced => self.acknowledge_epoch(true, ctx),
            Stage::Saving => self.continue_saving(ctx),
            Stage::Serving if file == storage::LOG => self.acknowledge(ctx),
            _ => {}
        }
    }
}
