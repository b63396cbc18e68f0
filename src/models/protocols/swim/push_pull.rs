//! Push/pull anti-entropy: two agents exchange their full state over TCP, to join and to repair missed updates.

use sim::{Context, NodeId, Span, Time};

use super::agent::{Agent, Lifecycle};
use super::message::{Body, Entry, Message, Rumour, State};
use super::peer::{Health, Status};
use super::{Swim, Timer};

/// The first channel for TCP pings. A pair of agents has two channels for push/pull and two for pings, one per dialing
/// side.
pub const FIRST_PING_CHANNEL: u8 = 2;
const JOIN_RETRY_INTERVAL: Span = Span::seconds(30);

/// A push/pull exchange that this agent started.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub struct PushPull {
    pub peer: NodeId,
    pub is_join: bool,
    pub deadline: Time,
}

impl Agent {
    /// The offset of the channel on which this agent dials `other`.
    pub(super) fn dial_channel(&self, other: NodeId) -> u8 {
        u8::from(self.me > other)
    }

    /// Starts an exchange, unless one with this peer is in progress. One that has passed its deadline is replaced.
    fn push_pull(&mut self, peer: NodeId, is_join: bool, ctx: &mut Context<'_, Swim>) {
        let (now, channel) = (ctx.monotonic(), self.dial_channel(peer));
        if let Some(index) = self.push_pulls.iter().position(|push_pull| push_pull.peer == peer) {
            if now < self.push_pulls[index].deadline {
                return;
            }
            self.push_pulls.remove(index);
            ctx.close(peer, channel);
        }
        self.push_pulls.push(PushPull { peer, is_join, deadline: now + self.config.tcp_timeout });
        ctx.connect(peer, channel);
    }

    /// Contacts the seeds until one answers or, with `joins_all_seeds`, until all are known.
    pub(super) fn join_seeds(&mut self, ctx: &mut Context<'_, Swim>) {
        let is_new = |seed: NodeId| self.lifecycle == Lifecycle::Joining || !self.peer(seed).is_listed();
        let is_wanted = |seed: &NodeId| *seed != self.me && is_new(*seed);
        let seeds = self.config.seed_ids(self.me);
        let unknown_seeds: Vec<NodeId> = seeds.filter(is_wanted).collect();
        let is_incomplete =
            self.config.joins_all_seeds && self.lifecycle == Lifecycle::Member && !unknown_seeds.is_empty();
        if self.lifecycle == Lifecycle::Joining || is_incomplete {
            for seed in unknown_seeds {
                self.push_pull(seed, true, ctx);
            }
            ctx.set_timer(Timer::Join, JOIN_RETRY_INTERVAL);
        }
    }

    pub(super) fn push_pull_random(&mut self, ctx: &mut Context<'_, Swim>) {
        if !self.config.bugs.no_push_pull {
            let me = self.me;
            let other = self.k_random_nodes(1, ctx, |id, peer| id != me && peer.state.health == Health::Alive);
            other.into_iter().for_each(|other| self.push_pull(other, false, ctx));
        }
    }

    /// Tries to reach a random failed member, with probability failed / alive (Serf's `reconnect`).
    pub(super) fn reconnect(&mut self, ctx: &mut Context<'_, Swim>) {
        let is_failed = |status: Status| status == Status::Failed;
        let failed = u64::from(self.count_peers(|peer| is_failed(peer.status)));
        let alive = u64::from(self.count_peers(|peer| peer.status == Status::Alive)).max(1);
        if failed == 0 || self.config.bugs.no_push_pull || ctx.random("reconnect", alive) >= failed {
            return;
        }
        let chosen = ctx.random("whom", failed) as usize;
        let with = self.peers.iter().zip(0..).filter(|(peer, _)| is_failed(peer.status)).nth(chosen);
        if let Some((_, id)) = with {
            self.push_pull(NodeId(id), false, ctx);
        }
    }

    pub(super) fn on_connected(&mut self, peer: NodeId, channel: u8, ctx: &mut Context<'_, Swim>) {
        let without_rumours = |body| Message { body, rumours: Vec::new() };
        if channel == FIRST_PING_CHANNEL + self.dial_channel(peer) {
            if let Some(probe) = self.probe.filter(|probe| probe.about == peer) {
                ctx.send(peer, without_rumours(Body::TcpPing { sequence: probe.sequence, channel }));
            }
        } else if channel == self.dial_channel(peer) {
            ctx.send(peer, without_rumours(Body::PushPull(Box::new(self.local_state(channel, false)))));
        }
    }

    pub(super) fn on_lost(&mut self, peer: NodeId, channel: u8) {
        if channel == self.dial_channel(peer) {
            self.push_pulls.retain(|push_pull| push_pull.peer != peer);
        }
    }

    fn local_state(&self, channel: u8, is_response: bool) -> State {
        let known =
            self.peers.iter().zip(0..).filter(|(peer, _)| peer.state.health != Health::Unknown || peer.is_listed());
        let entry = |(peer, id): (&super::peer::Peer, u16)| Entry {
            about: NodeId(id),
            state: peer.state,
            status: peer.status,
            time: peer.status_ltime,
        };
        State {
            channel,
            is_response,
            members: known.map(entry).collect(),
            clock: self.clock,
            event_clock: self.event_clock,
            events: self.events.clone(),
        }
    }

    pub(super) fn on_remote_state(&mut self, from: NodeId, remote: State, ctx: &mut Context<'_, Swim>) {
        if !remote.is_response {
            let own = self.local_state(remote.channel, true);
            ctx.send(from, Message { body: Body::PushPull(Box::new(own)), rumours: Vec::new() });
            return self.merge_remote_state(&remote, ctx);
        }
        ctx.close(from, remote.channel);
        let Some(index) = self.push_pulls.iter().position(|push_pull| push_pull.peer == from) else { return };
        let push_pull = self.push_pulls.swap_remove(index);
        if push_pull.is_join {
            self.event_min_time = self.event_min_time.max(remote.event_clock);
        }
        let is_clock_behind = self.clock < remote.clock;
        self.merge_remote_state(&remote, ctx);
        if self.lifecycle == Lifecycle::Joining && push_pull.is_join {
            self.lifecycle = Lifecycle::Member;
            if !self.config.joins_all_seeds {
                ctx.cancel_timer(Timer::Join);
            }
            if self.config.is_wan_pool {
                ctx.mark_as("joins", "joins the WAN pool through {0}", [from.into()]);
            } else {
                ctx.mark_as("joins", "joins through {0}", [from.into()]);
            }
            ctx.note("{0} joins the cluster through {1}", [self.me.into(), from.into()]);
            self.broadcast_join(ctx);
        } else if self.lifecycle == Lifecycle::Member && push_pull.is_join && is_clock_behind {
            // `Serf.Join` broadcasts after all seeds have answered, so its intent is later than any leave intent that
            // they know.
            self.broadcast_join(ctx);
        }
    }

    fn merge_remote_state(&mut self, remote: &State, ctx: &mut Context<'_, Swim>) {
        for Entry { about, state, .. } in &remote.members {
            match state.health {
                Health::Unknown => {}
                Health::Alive => self.on_alive(*about, state.incarnation, ctx),
                // A remote `dead` counts as a suspicion, so that the member can refute it (`mergeState`).
                Health::Suspect | Health::Dead => self.on_suspect(*about, state.incarnation, self.me, ctx),
                Health::Left => self.on_dead(*about, state.incarnation, *about, ctx),
            }
        }
        self.witness_time(remote.clock.saturating_sub(1));
        self.event_clock = self.event_clock.max(remote.event_clock);
        // Left members come first. Their leave intents are one tick later than their last status (`MergeRemoteState`).
        let (left, others): (Vec<&Entry>, Vec<&Entry>) = remote
            .members
            .iter()
            .filter(|entry| entry.status >= Status::Alive)
            .partition(|entry| entry.status == Status::Left);
        for entry in left {
            self.on_leave_intent(entry.about, entry.time + 1, ctx);
        }
        for entry in others {
            self.on_join_intent(entry.about, entry.time);
        }
        for event in &remote.events {
            self.on_event(*event, ctx);
        }
    }

    /// Broadcasts a join intent, which overrides older leave intents (`broadcastJoin`).
    pub(super) fn broadcast_join(&mut self, ctx: &mut Context<'_, Swim>) {
        let (about, time) = (self.me, self.clock);
        self.on_join_intent(about, time);
        self.broadcast(Rumour::JoinIntent { about, time }, ctx);
    }
}
