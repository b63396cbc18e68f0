//! The leader's state, its learner handlers, and its tick.

use std::collections::{BTreeSet, VecDeque};

use litemap::LiteMap;
use sim::{NodeId, Span, Time};
use text::Text;

use super::Timer;
use super::config;
use super::discovery::Info;
use super::election::State;
use super::ghost::Output;
use super::machine::{KeyValue, Machine};
use super::members::Electorate;
use super::message::{Message, QUORUM, Request};
use super::server::{Ctx, Phase, Server};
use super::storage;
use super::zxid::Zxid;

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Step {
    /// Waiting for the `acceptedEpoch` of a quorum.
    Discovery,
    /// Persisting the new epoch before announcing it.
    Promising,
    /// Waiting for a quorum to accept the new epoch.
    Electing,
    /// Waiting for a quorum to acknowledge NEWLEADER.
    Synchronization,
    Broadcast,
}

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Leader<M: Machine = KeyValue> {
    pub step: Step,
    /// Zero until it is decided.
    pub epoch: u32,
    pub counter: u32,
    /// Epochs accepted, by server; observers do not count for the quorum (connectingFollowers).
    pub accepted: LiteMap<NodeId, u32>,
    /// The servers that accepted the new epoch (electingFollowers).
    pub promised: BTreeSet<NodeId>,
    /// The servers that acknowledged NEWLEADER.
    pub entered: BTreeSet<NodeId>,
    pub learners: LiteMap<NodeId, LearnerHandler>,
    /// In the order of their zxids; the first is committed first.
    pub outstanding: VecDeque<Proposal>,
    /// Requests that wait because `outstanding_limit` is reached.
    pub backlog: VecDeque<Request<M>>,
    /// The designated leader of a committed reconfig. While it is set, nothing more is committed (allowedToCommit).
    pub successor: Option<NodeId>,
    pub tick: u64,
    pub half_tick: bool,
}

/// The leader's state for one learner (`LearnerHandler`).
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct LearnerHandler {
    pub is_observer: bool,
    pub has_registered: bool,
    /// The last zxid from its ACKEPOCH, until synchronization starts.
    pub last: Option<Zxid>,
    /// It receives proposals and commits.
    pub is_forwarding: bool,
    pub has_acked_new_leader: bool,
    pub is_up_to_date: bool,
    /// The last tick at which it still counts as synced (`tickOfNextAckDeadline`).
    pub deadline: u64,
    pub heard: Time,
    pub unacked: Unacked,
}

/// The oldest and newest proposals that a learner has not acknowledged, with their times. Tracking starts when it acknowledges
/// NEWLEADER (`LearnerHandler.SyncLimitCheck`).
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash)]
pub struct Unacked {
    oldest: Option<(Zxid, Time)>,
    newest: Option<(Zxid, Time)>,
}

impl Unacked {
    pub fn propose(&mut self, zxid: Zxid, now: Time) {
        if self.oldest.is_none() { self.oldest = Some((zxid, now)) } else { self.newest = Some((zxid, now)) }
    }

    pub fn acknowledge(&mut self, zxid: Zxid) {
        if self.oldest.is_some_and(|(oldest, _)| oldest == zxid) {
            self.oldest = self.newest.take();
        } else {
            self.newest.take_if(|(newest, _)| *newest == zxid);
        }
    }

    pub fn since(&self) -> Option<Time> {
        self.oldest.map(|(_, since)| since)
    }
}

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Proposal {
    pub index: u64,
    pub zxid: Zxid,
    /// The configurations that need a quorum for this proposal.
    pub electorate: Electorate,
    pub acks: BTreeSet<NodeId>,
    /// Pending `sync` requests to answer after the commit: learner, client and xid.
    pub syncs: Vec<(NodeId, NodeId, u64)>,
}

impl<M: Machine> Leader<M> {
    pub fn is_established(&self) -> bool {
        self.step == Step::Broadcast
    }

    pub fn may_commit(&self) -> bool {
        self.is_established() && self.successor.is_none()
    }

    pub fn forwarding(&self, observers: bool) -> Vec<NodeId> {
        let learners = self.learners.iter();
        learners.filter(|(_, it)| it.is_forwarding && it.is_observer == observers).map(|(peer, _)| *peer).collect()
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
        let accepted = LiteMap::from_iter([(self.me, self.journal.accepted())]);
        self.phase = Phase::Leading(Leader {
            step: Step::Discovery,
            epoch: 0,
            counter: 0,
            accepted,
            promised: BTreeSet::new(),
            entered: BTreeSet::new(),
            learners: LiteMap::new(),
            outstanding: VecDeque::new(),
            backlog: VecDeque::new(),
            successor: None,
            tick: 0,
            half_tick: false,
        });
        let saved = self.journal.snapshot();
        if self.saving.is_none() && (saved.place, saved.processed) != (self.applied, self.processed) {
            self.save(false, ctx);
        }
        ctx.set_timer(Timer::Init, self.config.init_time());
        self.choose_epoch(ctx);
    }

    pub fn on_learner_connected(&mut self, peer: NodeId, ctx: &mut Ctx<'_, M>) {
        let now = ctx.monotonic();
        let limit = self.config.init_limit + self.config.sync_limit;
        let is_observer = self.journal.electorate().current.is_observer(peer);
        let Some(leader) = self.leader() else { return };
        let handler = LearnerHandler {
            is_observer,
            has_registered: false,
            last: None,
            is_forwarding: false,
            has_acked_new_leader: false,
            is_up_to_date: false,
            deadline: leader.tick + limit,
            heard: now,
            unacked: Unacked::default(),
        };
        leader.learners.insert(peer, handler);
    }

    pub fn on_learner_lost(&mut self, peer: NodeId, why: &'static str, ctx: &mut Ctx<'_, M>) {
        let me = self.me;
        if self.remove_learner(peer, ctx) {
            ctx.note("{0} lost its connection to {1} ({2})", [me.into(), peer.into(), Text::from(why).into()]);
        }
    }

    /// Removes a learner. Returns whether it had been sent UPTODATE.
    fn remove_learner(&mut self, peer: NodeId, ctx: &mut Ctx<'_, M>) -> bool {
        let Some(leader) = self.leader() else { return false };
        // Its ACKs no longer count, because it may be told to truncate those proposals when it reconnects.
        for proposal in &mut leader.outstanding {
            proposal.acks.remove(&peer);
        }
        let served = leader.learners.remove(&peer).is_some_and(|handler| handler.is_up_to_date);
        if served {
            ctx.mark_as(config::LEARNER_LOST, "learner {0} lost", [peer.into()]);
        }
        served
    }

    pub fn on_learner_message(&mut self, from: NodeId, body: Message<M>, ctx: &mut Ctx<'_, M>) {
        let (now, limit) = (ctx.monotonic(), self.config.sync_limit);
        if let Some(leader) = self.leader()
            && let Some(handler) = leader.learners.get_mut(&from)
        {
            handler.heard = now;
            if handler.has_acked_new_leader {
                handler.deadline = leader.tick + limit;
            }
        }
        match body {
            Message::FollowerInfo { accepted, version } => {
                self.on_learner_info(from, Info { accepted, version, is_observer: false }, ctx);
            }
            Message::ObserverInfo { accepted, version } => {
                self.on_learner_info(from, Info { accepted, version, is_observer: true }, ctx);
            }
            Message::AckEpoch { current, last } => self.on_ack_epoch(from, current, last, ctx),
            Message::Ack { zxid } if zxid.opens_epoch() => self.on_new_leader_ack(from, zxid.epoch, ctx),
            Message::Ack { zxid } => self.on_ack(from, zxid, ctx),
            Message::Request(request) => self.on_request(request, ctx),
            Message::Sync { client, xid } => self.on_sync(from, client, xid, ctx),
            Message::Ping => {}
            _ => {
                // Each server took the other for the leader.
                ctx.note(
                    "{0} received a message from {1} that only a leader should send",
                    [self.me.into(), from.into()],
                );
                self.drop_learner(from, ctx);
            }
        }
    }

    pub fn drop_learner(&mut self, peer: NodeId, ctx: &mut Ctx<'_, M>) {
        ctx.close(peer, QUORUM);
        if self.remove_learner(peer, ctx) {
            ctx.note("{0} closes its connection to {1}", [self.me.into(), peer.into()]);
        }
    }

    pub fn on_leader_durable(&mut self, file: u8, ctx: &mut Ctx<'_, M>) {
        let Some(step) = self.leader().map(|leader| leader.step) else { return };
        if file == storage::ACCEPTED && step == Step::Promising && self.journal.is_synced(file) {
            self.announce_epoch(ctx);
        }
        if file == storage::CURRENT && step == Step::Synchronization && self.journal.is_synced(file) {
            self.count_new_leader_ack(self.me, ctx);
        }
        if file == storage::LOG {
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
        leader.step = Step::Broadcast;
        let epoch = leader.epoch;
        self.processed = Zxid::new(epoch, 0);
        self.complete_members(ctx);
        let Some(leader) = self.leader() else { return };
        let ready: Vec<NodeId> =
            leader.learners.iter().filter(|(_, it)| it.has_acked_new_leader).map(|(id, _)| *id).collect();
        for (_, handler) in leader.learners.iter_mut() {
            handler.deadline = leader.tick + config.init_limit + config.sync_limit;
        }
        ctx.cancel_timer(Timer::Init);
        ctx.set_timer(Timer::Tick, Span(config.tick_time.0 / 2));
        self.vote.epoch = epoch;
        self.led = Some(epoch);
        ctx.output(Output::Established { epoch, last: last.zxid, log });
        ctx.output(Output::StartedServing { zxid: applied, digest });
        ctx.mark_as(config::ESTABLISHED, "established as leader of epoch {0}", [u64::from(epoch).into()]);
        ctx.note(
            "{0} is now the established leader of epoch {1}: a quorum has synchronized up to zxid {2}",
            [me.into(), u64::from(epoch).into(), last.zxid.to_string().into()],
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
            handler.deadline = tick + limit;
            ctx.send(peer, Message::UpToDate);
        }
    }

    /// Pings the learners every half tick, and checks every full tick that a quorum is still synced (`Leader.lead`).
    pub fn on_tick(&mut self, ctx: &mut Ctx<'_, M>) {
        let (me, config, now) = (self.me, self.config, ctx.monotonic());
        let electorate = self.journal.electorate().clone();
        let Some(leader) = self.leader() else { return };
        leader.half_tick = !leader.half_tick;
        if !leader.half_tick {
            leader.tick += 1;
        }
        let tick = leader.tick;
        let is_present = |id| id == me || leader.learners.get(&id).is_some_and(|it| tick <= it.deadline);
        if !leader.half_tick && !electorate.has_quorum(&is_present) {
            if let Some(successor) = leader.successor {
                self.switch_leader(successor, ctx);
                return;
            }
            ctx.note(
                "{0} steps down: too few followers are connected and responding within syncLimit ({1} ticks)",
                [me.into(), config.sync_limit.into()],
            );
            self.return_to_looking("it has lost its quorum", ctx);
            return;
        }
        let (mut silent, mut pinged) = (Vec::new(), Vec::new());
        for (peer, handler) in &mut leader.learners {
            // The read timeout does not run while the leader is still writing a snapshot to the socket.
            if !handler.has_acked_new_leader && ctx.unsent_bytes(*peer, QUORUM) > 0 {
                handler.heard = now;
            }
            let (limit, name) = if handler.has_acked_new_leader {
                (config.sync_time(), "syncLimit")
            } else {
                (config.init_time(), "initLimit")
            };
            let stuck = handler.unacked.since().is_some_and(|since| now.since(since) > config.sync_time());
            if stuck {
                silent.push((*peer, "syncLimit"));
            } else if now.since(handler.heard) > limit {
                silent.push((*peer, name));
            } else if handler.is_up_to_date {
                pinged.push(*peer);
            }
        }
        ctx.set_timer(Timer::Tick, Span(config.tick_time.0 / 2));
        ctx.broadcast(pinged, Message::Ping);
        for (peer, limit) in silent {
            ctx.note("{0} drops {1}: no response within {2}", [me.into(), peer.into(), Text::verbatim(limit).into()]);
            self.drop_learner(peer, ctx);
        }
    }

    pub fn state(&self) -> State {
        self.phase.state()
    }
}
