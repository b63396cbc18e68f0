//! An agent's state, event dispatch and gossip rounds.

use sim::{Context, Event, NodeId, Span, Time};

use super::config::Config;
use super::formulas::{push_pull_scale, retransmit_limit};
use super::ghost::Output;
use super::input::Input;
use super::message::{Body, Message, Rumour, UserEvent};
use super::peer::{Health, Peer, Suspicion};
use super::probe::{Probe, Relay};
use super::push_pull::PushPull;
use super::rumours::RumourQueue;
use super::{Swim, Timer};

/// Serf's `ReapInterval`.
pub const REAP_INTERVAL: Span = Span::seconds(15);
/// Serf's `ReconnectInterval`.
pub const RECONNECT_INTERVAL: Span = Span::seconds(30);

/// An agent's progress from joining to shutdown.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Lifecycle {
    /// No seed has answered yet.
    Joining,
    Member,
    /// The leave intent is being gossiped.
    Leaving,
    /// memberlist's dead message about the agent itself is being gossiped.
    BroadcastingDeparture,
    /// The agent still answers probes for `LeavePropagateDelay`.
    PropagatingLeave,
    Shutdown,
}

/// One member of the gossip pool: memberlist and Serf together.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Agent {
    pub me: NodeId,
    pub config: Config,
    pub lifecycle: Lifecycle,
    /// Indexed by node id; includes the agent itself.
    pub peers: Vec<Peer>,
    /// The known members in probe order.
    pub probe_order: Vec<NodeId>,
    pub probe_index: u32,
    pub sequence: u32,
    pub probe: Option<Probe>,
    /// The next probe is due, but the previous one has not finished.
    pub is_probe_overdue: bool,
    pub relays: Vec<Relay>,
    pub suspicions: Vec<Suspicion>,
    pub rumours: RumourQueue,
    pub is_gossiping: bool,
    /// The offset of the gossip ticker.
    pub gossip_phase: Span,
    /// Lifeguard's health score (memberlist's awareness); 0 is healthy.
    pub health_score: u8,
    /// When the agent last refuted a suspicion. Only used for display.
    pub last_refuted_at: Option<Time>,
    pub push_pulls: Vec<PushPull>,
    /// Serf's Lamport clock for member intents.
    pub clock: u32,
    pub event_clock: u32,
    pub events: Vec<UserEvent>,
    /// User events older than this predate the agent's join and are ignored (`eventMinTime`).
    pub event_min_time: u32,
}

impl Agent {
    pub fn boot(me: NodeId, config: Config, ctx: &mut Context<'_, Swim>) -> Agent {
        let is_initial_member = config.starts_together && ctx.monotonic() == Time::ZERO;
        let mut peers = vec![Peer::default(); usize::from(config.agents)];
        let mut probe_order = vec![me];
        if is_initial_member {
            probe_order = config.initial_members(me).filter(|id| !ctx.presence().is_absent(*id)).collect();
            probe_order.iter().for_each(|id| peers[usize::from(id.0)] = Peer::ALIVE);
        }
        let mut agent = Agent {
            me,
            config,
            lifecycle: if is_initial_member { Lifecycle::Member } else { Lifecycle::Joining },
            peers,
            probe_order,
            probe_index: 0,
            sequence: 0,
            probe: None,
            is_probe_overdue: false,
            relays: Vec::new(),
            suspicions: Vec::new(),
            rumours: RumourQueue::default(),
            is_gossiping: false,
            gossip_phase: Span(ctx.random("gossip phase", config.gossip_interval.0)),
            health_score: 0,
            last_refuted_at: None,
            push_pulls: Vec::new(),
            clock: 2,
            event_clock: 1,
            events: Vec::new(),
            event_min_time: 0,
        };
        *agent.peer_mut(me) = Peer { state_changed_at: ctx.monotonic(), ..Peer::ALIVE };
        ctx.output(Output::Incarnation { incarnation: 1 });
        agent.shuffle_probe_order(ctx);
        let staggered = |ctx: &mut Context<'_, Swim>, span: Span| Span(ctx.random("stagger", span.0) + 1);
        let after = staggered(ctx, config.probe_interval);
        ctx.set_timer(Timer::Probe, after);
        let after = staggered(ctx, config.push_pull_interval) + agent.push_pull_interval();
        ctx.set_timer(Timer::PushPull, after);
        ctx.set_timer(Timer::Reap, REAP_INTERVAL);
        ctx.set_timer(Timer::Reconnect, RECONNECT_INTERVAL);
        if !is_initial_member {
            agent.join_seeds(ctx);
        }
        agent
    }

    pub fn step(&mut self, event: Event<Swim>, ctx: &mut Context<'_, Swim>) {
        if self.lifecycle == Lifecycle::Shutdown && !matches!(event, Event::Input(Input::Join)) {
            return;
        }
        match event {
            Event::Message { from, body } => self.on_message(from, body, ctx),
            Event::Timer(timer) => self.on_timer(timer, ctx),
            Event::Input(input) => self.on_input(input, ctx),
            Event::Connected { peer, channel } => self.on_connected(peer, channel, ctx),
            Event::Disconnected { peer, channel, .. } => self.on_lost(peer, channel),
            Event::Durable { .. } => {}
        }
    }

    fn on_message(&mut self, from: NodeId, message: Message, ctx: &mut Context<'_, Swim>) {
        match message.body {
            Body::Ping { sequence } => self.send(from, Body::Ack { sequence }, ctx),
            Body::IndirectPing { sequence, target, nack } => self.on_indirect_ping(from, sequence, target, nack, ctx),
            Body::Ack { sequence } => self.on_ack(from, sequence, ctx),
            Body::Nack { sequence } => self.on_nack(sequence),
            Body::Gossip => {}
            Body::PushPull(state) => self.on_remote_state(from, *state, ctx),
            Body::TcpPing { sequence, channel } => {
                ctx.send(from, Message { body: Body::TcpAck { sequence, channel }, rumours: Vec::new() });
            }
            Body::TcpAck { sequence, .. } => self.on_tcp_ack(sequence),
        }
        for rumour in message.rumours {
            self.on_rumour(rumour, ctx);
        }
    }

    fn on_rumour(&mut self, rumour: Rumour, ctx: &mut Context<'_, Swim>) {
        match rumour {
            Rumour::Alive { about, incarnation } => self.on_alive(about, incarnation, ctx),
            Rumour::Suspect { about, incarnation, from } => self.on_suspect(about, incarnation, from, ctx),
            Rumour::Dead { about, incarnation, from } => self.on_dead(about, incarnation, from, ctx),
            Rumour::JoinIntent { about, time } => {
                if self.on_join_intent(about, time) {
                    self.broadcast(rumour, ctx);
                }
            }
            Rumour::LeaveIntent { about, time } => {
                if self.on_leave_intent(about, time, ctx) {
                    self.broadcast(rumour, ctx);
                }
            }
            Rumour::Event(event) => {
                if self.on_event(event, ctx) {
                    self.broadcast(rumour, ctx);
                }
            }
        }
    }

    fn on_timer(&mut self, timer: Timer, ctx: &mut Context<'_, Swim>) {
        match timer {
            Timer::Probe => self.on_probe_tick(ctx),
            Timer::ProbeTimeout => self.probe_indirectly(ctx),
            Timer::ProbeDeadline => self.on_probe_deadline(ctx),
            Timer::Relay(sequence) => self.on_relay_timeout(sequence, ctx),
            Timer::Suspicion(about) => self.on_suspicion_timeout(about, ctx),
            Timer::Gossip => self.gossip(ctx),
            Timer::PushPull => {
                ctx.set_timer(Timer::PushPull, self.push_pull_interval());
                self.push_pull_random(ctx);
            }
            Timer::Join => self.join_seeds(ctx),
            Timer::Leave => self.advance_leave(ctx),
            Timer::Reap => {
                ctx.set_timer(Timer::Reap, REAP_INTERVAL);
                self.reap(ctx);
            }
            Timer::Reconnect => {
                ctx.set_timer(Timer::Reconnect, RECONNECT_INTERVAL);
                self.reconnect(ctx);
            }
        }
    }

    pub fn peer(&self, id: NodeId) -> &Peer {
        &self.peers[usize::from(id.0)]
    }

    pub fn peer_mut(&mut self, id: NodeId) -> &mut Peer {
        &mut self.peers[usize::from(id.0)]
    }

    /// The cluster size that the formulas use, including the agent itself and dead members.
    pub fn cluster_size(&self) -> u64 {
        self.probe_order.len() as u64
    }

    /// Counts the members that match a predicate.
    pub fn count_peers(&self, predicate: impl Fn(&Peer) -> bool) -> u32 {
        self.peers.iter().filter(|peer| predicate(peer)).count() as u32
    }

    fn push_pull_interval(&self) -> Span {
        push_pull_scale(self.config.push_pull_interval, self.cluster_size())
    }

    /// Sends a message and piggybacks as many broadcasts as fit into the packet (§4.1).
    pub fn send(&mut self, to: NodeId, body: Body, ctx: &mut Context<'_, Swim>) {
        let rumours = self.take_rumours(&body, ctx);
        ctx.send(to, Message { body, rumours });
    }

    fn take_rumours(&mut self, body: &Body, ctx: &mut Context<'_, Swim>) -> Vec<Rumour> {
        if self.rumours.is_empty() {
            return Vec::new();
        }
        let limit_for = |members| retransmit_limit(u64::from(self.config.retransmit_mult), members) as u32;
        let (limit, most) = (limit_for(self.cluster_size()), limit_for(u64::from(self.config.agents)));
        let is_endless = self.config.bugs.endless_rumours;
        let taken = self.rumours.take(body.remaining_bytes(), |transmits| {
            let is_last = transmits >= limit && !is_endless;
            if is_last || transmits == most + 1 {
                ctx.output(Output::Transmitted { times: transmits, most });
            }
            is_last
        });
        self.on_transmitted(ctx);
        taken
    }

    /// Queues a broadcast for the next gossip round.
    pub fn broadcast(&mut self, rumour: Rumour, ctx: &mut Context<'_, Swim>) {
        self.rumours.enqueue(rumour);
        if !self.is_gossiping {
            self.is_gossiping = true;
            let interval = self.config.gossip_interval;
            let elapsed = (ctx.monotonic() + self.gossip_phase).0 % interval.0;
            ctx.set_timer(Timer::Gossip, Span(interval.0 - elapsed));
        }
    }

    /// Sends queued broadcasts to `GossipNodes` random members, including recently dead ones.
    fn gossip(&mut self, ctx: &mut Context<'_, Swim>) {
        let now = ctx.monotonic();
        let (me, timeout) = (self.me, self.config.gossip_to_the_dead_time);
        let receives_gossip = |id: NodeId, peer: &Peer| match peer.state.health {
            Health::Alive | Health::Suspect => id != me,
            Health::Dead => now.since(peer.state_changed_at) <= timeout,
            Health::Unknown | Health::Left => false,
        };
        for to in self.k_random_nodes(u32::from(self.config.gossip_nodes), ctx, receives_gossip) {
            let rumours = self.take_rumours(&Body::Gossip, ctx);
            if rumours.is_empty() {
                break;
            }
            ctx.send(to, Message { body: Body::Gossip, rumours });
        }
        self.is_gossiping = !self.rumours.is_empty() && self.lifecycle != Lifecycle::Shutdown;
        if self.is_gossiping {
            ctx.set_timer(Timer::Gossip, self.config.gossip_interval);
        }
    }

    /// Returns up to `count` random members that match a predicate (`kRandomNodes`).
    pub fn k_random_nodes(
        &self,
        count: u32,
        ctx: &mut Context<'_, Swim>,
        predicate: impl Fn(NodeId, &Peer) -> bool,
    ) -> Vec<NodeId> {
        let (all, count) = (self.probe_order.len(), count as usize);
        let mut chosen = Vec::new();
        // In a large cluster, random sampling finds matches quickly.
        for _ in 0..if all < 3 * count { 0 } else { all } {
            let id = self.probe_order[ctx.random("pick", all as u64) as usize];
            if !chosen.contains(&id) && predicate(id, self.peer(id)) {
                chosen.push(id);
            }
            if chosen.len() >= count {
                return chosen;
            }
        }
        let others =
            self.probe_order.iter().copied().filter(|id| !chosen.contains(id) && predicate(*id, self.peer(*id)));
        let mut others: Vec<NodeId> = others.collect();
        while chosen.len() < count && !others.is_empty() {
            let index = ctx.random("pick", others.len() as u64) as usize;
            chosen.push(others.swap_remove(index));
        }
        chosen
    }

    pub fn shuffle_probe_order(&mut self, ctx: &mut Context<'_, Swim>) {
        for last in (1..self.probe_order.len()).rev() {
            let index = ctx.random("shuffle", last as u64 + 1) as usize;
            self.probe_order.swap(last, index);
        }
    }

    /// Whether any other member is alive (`hasAliveMembers`).
    pub fn has_alive_members(&self) -> bool {
        let me = usize::from(self.me.0);
        self.peers.iter().enumerate().any(|(id, peer)| id != me && peer.state.health == Health::Alive)
    }
}
