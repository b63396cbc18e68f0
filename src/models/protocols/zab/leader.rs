//! The leader's state, its learner handlers, and its tick.

use std::collections::{BTreeSet, VecDeque};

use litemap::LiteMap;
use sim::{NodeId, Span, Time};
use text::Text;

use super::Timer;
use super::config;
use super::discovery::LearnerInfo;
use super::election::ServerState;
use super::ghost::Output;
use super::machine::{KeyValue, Machine};
use super::members::QuorumConfigs;
use super::message::{Message, QUORUM_CHANNEL, Request};
use super::server::{Ctx, Phase, Server};
use super::storage;
use super::zxid::Zxid;

/// A leader's progress through the phases, in order.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum LeaderPhase {
    /// Waiting for the `acceptedEpoch` of a quorum.
    Discovery,
    /// Persisting the new epoch before announcing it.
    PersistingEpoch,
    /// Waiting for a quorum to accept the new epoch.
    AwaitingEpochAcks,
    /// Waiting for a quorum to acknowledge NEWLEADER.
    Synchronization,
    Broadcast,
}

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Leader<M: Machine = KeyValue> {
    pub phase: LeaderPhase,
    /// Zero until it is chosen.
    pub epoch: u32,
    /// The counter of the last proposed zxid.
    pub counter: u32,
    /// The `acceptedEpoch` of each registered server. Observers do not count for the quorum.
    pub connecting_followers: LiteMap<NodeId, u32>,
    /// The servers that accepted the new epoch.
    pub electing_followers: BTreeSet<NodeId>,
    /// The servers that acknowledged NEWLEADER.
    pub new_leader_acks: BTreeSet<NodeId>,
    pub learners: LiteMap<NodeId, LearnerHandler>,
    /// Uncommitted proposals, in zxid order (`outstandingProposals`).
    pub outstanding: VecDeque<Proposal>,
    /// Requests that wait because `outstanding_limit` is reached.
    pub backlog: VecDeque<Request<M>>,
    /// The designated leader of a committed reconfig. While it is set, nothing more is committed (allowedToCommit).
    pub designated_leader: Option<NodeId>,
    pub tick: u64,
    pub half_tick: bool,
}

/// The leader's state for one learner (`LearnerHandler`).
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct LearnerHandler {
    pub is_observer: bool,
    pub has_registered: bool,
    /// The last zxid from its ACKEPOCH, until synchronization starts.
    pub peer_last_zxid: Option<Zxid>,
    /// It receives proposals and commits.
    pub is_forwarding: bool,
    pub has_acked_new_leader: bool,
    pub is_up_to_date: bool,
    /// The last tick at which it still counts as synced (`tickOfNextAckDeadline`).
    pub ack_deadline_tick: u64,
    pub last_heard_at: Time,
    pub sync_limit_check: SyncLimitCheck,
}

/// The oldest and newest proposals that a learner has not acknowledged, with their times. Tracking starts when it
/// acknowledges NEWLEADER (`LearnerHandler.SyncLimitCheck`).
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash)]
pub struct SyncLimitCheck {
    oldest: Option<(Zxid, Time)>,
    newest: Option<(Zxid, Time)>,
}

impl SyncLimitCheck {
    pub fn update_proposal(&mut self, zxid: Zxid, now: Time) {
        if self.oldest.is_none() { self.oldest = Some((zxid, now)) } else { self.newest = Some((zxid, now)) }
    }

    pub fn update_ack(&mut self, zxid: Zxid) {
        if self.oldest.is_some_and(|(oldest, _)| oldest == zxid) {
            self.oldest = self.newest.take();
        } else {
            self.newest.take_if(|(newest, _)| *newest == zxid);
        }
    }

    pub fn oldest_unacked_at(&self) -> Option<Time> {
        self.oldest.map(|(_, oldest_unacked_at)| oldest_unacked_at)
    }
}

/// An outstanding proposal.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Proposal {
    pub index: u64,
    pub zxid: Zxid,
    /// The configurations that need a quorum for this proposal.
    pub quorum_configs: QuorumConfigs,
    pub acks: BTreeSet<NodeId>,
    /// Pending `sync` requests to answer after the commit: learner, client and xid.
    pub pending_syncs: Vec<(NodeId, NodeId, u64)>,
}

impl<M: Machine> Leader<M> {
    pub fn is_established(&self) -> bool {
        self.phase == LeaderPhase::Broadcast
    }

    pub fn may_commit(&self) -> bool {
        self.is_established() && self.designated_leader.is_none()
    }

    /// The followers or, with `observers`, the observers that receive the broadcast.
    pub fn forwarding_learners(&self, observers: bool) -> Vec<NodeId> {
        let learners = self.learners.iter();
        learners
            .filter(|(_, handler)| handler.is_forwarding && handler.is_observer == observers)
            .map(|(peer, _)| *peer)
            .collect()
    }
}

impl<M: Machine> Server<M> {
    pub fn leader(&mut self) -> Option<&mut Leader<M>> {
        match &mut self.phase {
            Phase::Leading(leader) => Some(leader),
            _ => None,
        }
    }

    /// Becomes the leader and starts discovery. It also takes a snapshot (`ZooKeeperServer.loadData`).
    pub fn lead(&mut self, ctx: &mut Ctx<'_, M>) {
        let connecting_followers = LiteMap::from_iter([(self.me, self.journal.accepted_epoch())]);
        self.phase = Phase::Leading(Leader {
            phase: LeaderPhase::Discovery,
            epoch: 0,
            counter: 0,
            connecting_followers,
            electing_followers: BTreeSet::new(),
            new_leader_acks: BTreeSet::new(),
            learners: LiteMap::new(),
            outstanding: VecDeque::new(),
            backlog: VecDeque::new(),
            designated_leader: None,
            tick: 0,
            half_tick: false,
        });
        let saved = self.journal.snapshot();
        if self.pending_snapshot.is_none()
            && (saved.position, saved.processed) != (self.applied, self.last_processed_zxid)
        {
            self.take_snapshot(false, ctx);
        }
        ctx.set_timer(Timer::Init, self.config.init_timeout());
        self.choose_epoch(ctx);
    }

    pub fn on_learner_connected(&mut self, peer: NodeId, ctx: &mut Ctx<'_, M>) {
        let now = ctx.monotonic();
        let limit = self.config.init_limit + self.config.sync_limit;
        let is_observer = self.journal.quorum_configs().current.is_observer(peer);
        let Some(leader) = self.leader() else { return };
        let handler = LearnerHandler {
            is_observer,
            has_registered: false,
            peer_last_zxid: None,
            is_forwarding: false,
            has_acked_new_leader: false,
            is_up_to_date: false,
            ack_deadline_tick: leader.tick + limit,
            last_heard_at: now,
            sync_limit_check: SyncLimitCheck::default(),
        };
        leader.learners.insert(peer, handler);
    }

    pub fn on_learner_lost(&mut self, peer: NodeId, reason: &'static str, ctx: &mut Ctx<'_, M>) {
        let me = self.me;
        if self.remove_learner(peer, ctx) {
            ctx.note("{0} lost its connection to {1} ({2})", [me.into(), peer.into(), Text::from(reason).into()]);
        }
    }

    /// Removes a learner. Returns whether it had been sent UPTODATE.
    fn remove_learner(&mut self, peer: NodeId, ctx: &mut Ctx<'_, M>) -> bool {
        let Some(leader) = self.leader() else { return false };
        // Its ACKs no longer count, because it may be told to truncate those proposals when it reconnects.
        for proposal in &mut leader.outstanding {
            proposal.acks.remove(&peer);
        }
        let was_up_to_date = leader.learners.remove(&peer).is_some_and(|handler| handler.is_up_to_date);
        if was_up_to_date {
            ctx.mark_as(config::LEARNER_LOST, "learner {0} lost", [peer.into()]);
        }
        was_up_to_date
    }

    pub fn on_learner_message(&mut self, from: NodeId, body: Message<M>, ctx: &mut Ctx<'_, M>) {
        let (now, limit) = (ctx.monotonic(), self.config.sync_limit);
        if let Some(leader) = self.leader()
            && let Some(handler) = leader.learners.get_mut(&from)
        {
            handler.last_heard_at = now;
            if handler.has_acked_new_leader {
                handler.ack_deadline_tick = leader.tick + limit;
            }
        }
        match body {
            Message::FollowerInfo { accepted, version } => {
                self.on_learner_info(from, LearnerInfo { accepted, version, is_observer: false }, ctx);
            }
            Message::ObserverInfo { accepted, version } => {
                self.on_learner_info(from, LearnerInfo { accepted, version, is_observer: true }, ctx);
            }
            Message::AckEpoch { current, last } => self.on_ack_epoch(from, current, last, ctx),
            Message::Ack { zxid } if zxid.is_epoch_start() => self.on_new_leader_ack(from, zxid.epoch, ctx),
            Message::Ack { zxid } => self.on_ack(from, zxid, ctx),
            Message::Request(request) => self.on_request(request, ctx),
            Message::Sync { client, xid } => self.on_sync(from, client, xid, ctx),
            Message::Ping => {}
            _ => {
                // Each server considers the other its leader.
                ctx.note(
                    "{0} received a message from {1} that only a leader should send",
                    [self.me.into(), from.into()],
                );
                self.drop_learner(from, ctx);
            }
        }
    }

    pub fn drop_learner(&mut self, peer: NodeId, ctx: &mut Ctx<'_, M>) {
        ctx.close(peer, QUORUM_CHANNEL);
        if self.remove_learner(peer, ctx) {
            ctx.note("{0} closes its connection to {1}", [self.me.into(), peer.into()]);
        }
    }

    pub fn on_leader_durable(&mut self, file: u8, ctx: &mut Ctx<'_, M>) {
        let Some(phase) = self.leader().map(|leader| leader.phase) else { return };
        if file == storage::ACCEPTED_EPOCH_FILE && phase == LeaderPhase::PersistingEpoch && self.journal.is_synced(file)
        {
            self.announce_epoch(ctx);
        }
        if file == storage::CURRENT_EPOCH_FILE && phase == LeaderPhase::Synchronization && self.journal.is_synced(file)
        {
            self.count_new_leader_ack(self.me, ctx);
        }
        if file == storage::LOG_FILE {
            self.on_own_log_durable(ctx);
        }
    }

    /// Starts serving, once a quorum has acknowledged NEWLEADER.
    pub fn establish(&mut self, ctx: &mut Ctx<'_, M>) {
        let (me, config) = (self.me, self.config);
        let last = self.journal.log().last();
        self.committed = self.committed.max(self.applied.zxid);
        let log = self.journal.log().clone();
        let (applied, digest) = (self.applied.zxid, self.machine.digest());
        let Some(leader) = self.leader() else { return };
        leader.phase = LeaderPhase::Broadcast;
        let epoch = leader.epoch;
        self.last_processed_zxid = Zxid::new(epoch, 0);
        self.complete_pending_reconfig(ctx);
        let Some(leader) = self.leader() else { return };
        let ready: Vec<NodeId> =
            leader.learners.iter().filter(|(_, handler)| handler.has_acked_new_leader).map(|(id, _)| *id).collect();
        for (_, handler) in leader.learners.iter_mut() {
            handler.ack_deadline_tick = leader.tick + config.init_limit + config.sync_limit;
        }
        ctx.cancel_timer(Timer::Init);
        ctx.set_timer(Timer::Tick, Span(config.tick_time.0 / 2));
        self.vote.epoch = epoch;
        self.last_led_epoch = Some(epoch);
        ctx.output(Output::Established { epoch, last: last.zxid, log });
        ctx.output(Output::StartedServing { zxid: applied, digest });
        ctx.mark_as(config::ESTABLISHED, "established as leader of epoch {0}", [u64::from(epoch).into()]);
        ctx.note(
            "{0} is now the established leader of epoch {1}: a quorum has synchronized up to zxid {2}",
            [me.into(), u64::from(epoch).into(), ctx.arg(last.zxid)],
        );
        for peer in ready {
            self.send_up_to_date(peer, ctx);
        }
    }

    pub fn send_up_to_date(&mut self, peer: NodeId, ctx: &mut Ctx<'_, M>) {
        let (tick, limit) = (self.leader().map_or(0, |leader| leader.tick), self.config.sync_limit);
        let Some(handler) = self.leader().and_then(|leader| leader.learners.get_mut(&peer)) else { return };
        if !handler.is_up_to_date {
            handler.is_up_to_date = true;
            handler.ack_deadline_tick = tick + limit;
            ctx.send(peer, Message::UpToDate);
        }
    }

    /// Pings the learners every half tick, and checks every full tick that a quorum is still synced (`Leader.lead`).
    pub fn on_tick(&mut self, ctx: &mut Ctx<'_, M>) {
        let (me, config, now) = (self.me, &self.config, ctx.monotonic());
        let quorum_configs = self.journal.quorum_configs();
        let Phase::Leading(leader) = &mut self.phase else { return };
        leader.half_tick = !leader.half_tick;
        if !leader.half_tick {
            leader.tick += 1;
        }
        let tick = leader.tick;
        let is_synced =
            |id| id == me || leader.learners.get(&id).is_some_and(|handler| tick <= handler.ack_deadline_tick);
        if !leader.half_tick && !quorum_configs.has_quorum(&is_synced) {
            if let Some(designated_leader) = leader.designated_leader {
                self.switch_leader(designated_leader, ctx);
                return;
            }
            ctx.note(
                "{0} steps down: too few followers are connected and responding within syncLimit ({1} ticks)",
                [me.into(), config.sync_limit.into()],
            );
            self.return_to_looking("it has lost its quorum", ctx);
            return;
        }
        let (mut timed_out, mut pinged) = (Vec::new(), Vec::with_capacity(leader.learners.len()));
        for (peer, handler) in &mut leader.learners {
            // The read timeout does not run while the leader is still writing a snapshot to the socket.
            if !handler.has_acked_new_leader && ctx.unsent_bytes(*peer, QUORUM_CHANNEL) > 0 {
                handler.last_heard_at = now;
            }
            let (limit, name) = if handler.has_acked_new_leader {
                (config.sync_timeout(), "syncLimit")
            } else {
                (config.init_timeout(), "initLimit")
            };
            let has_overdue_ack = handler
                .sync_limit_check
                .oldest_unacked_at()
                .is_some_and(|since| now.since(since) > config.sync_timeout());
            if has_overdue_ack {
                timed_out.push((*peer, "syncLimit"));
            } else if now.since(handler.last_heard_at) > limit {
                timed_out.push((*peer, name));
            } else if handler.is_up_to_date {
                pinged.push(*peer);
            }
        }
        ctx.set_timer(Timer::Tick, Span(config.tick_time.0 / 2));
        ctx.broadcast(pinged, Message::Ping);
        for (peer, limit) in timed_out {
            ctx.note("{0} drops {1}: no response within {2}", [me.into(), peer.into(), Text::verbatim(limit).into()]);
            self.drop_learner(peer, ctx);
        }
    }

    pub fn state(&self) -> ServerState {
        self.phase.state()
    }
}
