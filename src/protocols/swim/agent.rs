//! An agent: what it knows and waits for, and who deals with what happens to it.

use sim::{Context, Event, NodeId, Span, Time};

use super::config::Config;
use super::exchange::Talk;
use super::formulas::{comparison_interval, transmissions};
use super::ghost::Output;
use super::input::Input;
use super::message::{Body, Message, Rumour, UserEvent};
use super::peer::{Health, Peer, Suspicion};
use super::probe::{Probe, Relay};
use super::rumours::Rumours;
use super::{Swim, Timer};

/// Serf looks so often for members that are to be forgotten, and for failed ones that may be back.
pub const REAP_INTERVAL: Span = Span::seconds(15);
pub const RECONNECT_INTERVAL: Span = Span::seconds(30);

/// What it is about.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Life {
    /// It has not found the others yet.
    Joining,
    Member,
    /// Its intent to leave goes round.
    Leaving,
    /// So does its farewell.
    Parting,
    /// It still answers, until all have heard.
    Lingering,
    Gone,
}

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Agent {
    pub me: NodeId,
    pub config: Config,
    pub life: Life,
    /// By their numbers, itself among them.
    pub peers: Vec<Peer>,
    /// Whom it knows, in the order in which they are probed, and whose turn is next.
    pub order: Vec<NodeId>,
    pub turn: u32,
    pub sequence: u32,
    pub probe: Option<Probe>,
    /// The next probe is due, and the last still waits.
    pub is_overdue: bool,
    pub relays: Vec<Relay>,
    pub suspicions: Vec<Suspicion>,
    pub rumours: Rumours,
    pub is_gossiping: bool,
    /// How far its rounds of gossip are from those of its clock.
    pub phase: Span,
    /// Lifeguard's awareness: how far it has reason to think that the fault is its own.
    pub doubt: u8,
    /// When it last answered an accusation, for those who watch.
    pub refuted: Option<Time>,
    pub talks: Vec<Talk>,
    /// Serf's Lamport clocks, of members and of events.
    pub clock: u32,
    pub event_clock: u32,
    pub events: Vec<UserEvent>,
    /// Events before this are not for it.
    pub event_floor: u32,
}

impl Agent {
    pub fn boot(me: NodeId, config: Config, ctx: &mut Context<'_, Swim>) -> Agent {
        let knows_all = config.starts_together && ctx.monotonic() == Time::ZERO;
        let mut peers = vec![Peer::default(); usize::from(config.agents)];
        let mut order = vec![me];
        if knows_all {
            order = config.acquaintances(me).collect();
            order.iter().for_each(|id| peers[usize::from(id.0)] = Peer::ALIVE);
        }
        let mut agent = Agent {
            me,
            config,
            life: if knows_all { Life::Member } else { Life::Joining },
            peers,
            order,
            turn: 0,
            sequence: 0,
            probe: None,
            is_overdue: false,
            relays: Vec::new(),
            suspicions: Vec::new(),
            rumours: Rumours::default(),
            is_gossiping: false,
            phase: Span(ctx.random("gossip phase", config.gossip_interval.0)),
            doubt: 0,
            refuted: None,
            talks: Vec::new(),
            clock: 2,
            event_clock: 1,
            events: Vec::new(),
            event_floor: 0,
        };
        *agent.peer_mut(me) = Peer { since: ctx.monotonic(), ..Peer::ALIVE };
        ctx.output(Output::Incarnation { incarnation: 1 });
        agent.shuffle(ctx);
        let staggered = |ctx: &mut Context<'_, Swim>, span: Span| Span(ctx.random("stagger", span.0) + 1);
        let after = staggered(ctx, config.probe_interval);
        ctx.set_timer(Timer::Probe, after);
        let after = staggered(ctx, config.push_pull_interval) + agent.comparison_interval();
        ctx.set_timer(Timer::PushPull, after);
        ctx.set_timer(Timer::Reap, REAP_INTERVAL);
        ctx.set_timer(Timer::Reconnect, RECONNECT_INTERVAL);
        if !knows_all {
            agent.seek(ctx);
        }
        agent
    }

    pub fn step(&mut self, event: Event<Swim>, ctx: &mut Context<'_, Swim>) {
        if self.life == Life::Gone && !matches!(event, Event::Input(Input::Join)) {
            return;
        }
        match event {
            Event::Message { from, body } => self.on_message(from, body, ctx),
            Event::Timer(timer) => self.on_timer(timer, ctx),
            Event::Input(input) => self.on_input(input, ctx),
            Event::Connected { peer, channel } => self.on_connected(peer, channel, ctx),
            Event::Lost { peer, channel, .. } => self.on_lost(peer, channel),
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
            Body::PushPull(state) => self.on_state(from, *state, ctx),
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
                    self.spread(rumour, ctx);
                }
            }
            Rumour::LeaveIntent { about, time } => {
                if self.on_leave_intent(about, time, ctx) {
                    self.spread(rumour, ctx);
                }
            }
            Rumour::Event(event) => {
                if self.on_event(event) {
                    self.spread(rumour, ctx);
                }
            }
        }
    }

    fn on_timer(&mut self, timer: Timer, ctx: &mut Context<'_, Swim>) {
        match timer {
            Timer::Probe => self.on_probe_tick(ctx),
            Timer::Ask => self.ask_others(ctx),
            Timer::Verdict => self.on_no_answer(ctx),
            Timer::Relay(sequence) => self.on_relay_timeout(sequence, ctx),
            Timer::Suspicion(about) => self.on_suspicion_timeout(about, ctx),
            Timer::Gossip => self.gossip(ctx),
            Timer::PushPull => {
                ctx.set_timer(Timer::PushPull, self.comparison_interval());
                self.compare(ctx);
            }
            Timer::Join => self.seek(ctx),
            Timer::Leave => self.go_on_leaving(ctx),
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

    /// How many it knows, itself and the dead included: the formulas go by this.
    pub fn known(&self) -> u64 {
        self.order.len() as u64
    }

    /// So many of these.
    pub fn count(&self, is_one: impl Fn(&Peer) -> bool) -> u32 {
        self.peers.iter().filter(|peer| is_one(peer)).count() as u32
    }

    fn comparison_interval(&self) -> Span {
        comparison_interval(self.config.push_pull_interval, self.known())
    }

    /// A packet takes rumours along as far as there is room.
    pub fn send(&mut self, to: NodeId, body: Body, ctx: &mut Context<'_, Swim>) {
        let rumours = self.rumours_for(&body, ctx);
        ctx.send(to, Message { body, rumours });
    }

    fn rumours_for(&mut self, body: &Body, ctx: &mut Context<'_, Swim>) -> Vec<Rumour> {
        if self.rumours.is_empty() {
            return Vec::new();
        }
        let times = |members| transmissions(u64::from(self.config.retransmit_mult), members) as u32;
        let (limit, most) = (times(self.known()), times(u64::from(self.config.agents)));
        let is_endless = self.config.flaws.endless_rumours;
        let taken = self.rumours.take(body.room(), |said| {
            let is_last = said >= limit && !is_endless;
            if is_last || said == most + 1 {
                ctx.output(Output::Transmitted { times: said, most });
            }
            is_last
        });
        self.on_said(ctx);
        taken
    }

    /// Has a rumour passed on, beginning with the next round.
    pub fn spread(&mut self, rumour: Rumour, ctx: &mut Context<'_, Swim>) {
        self.rumours.put(rumour);
        if !self.is_gossiping {
            self.is_gossiping = true;
            let interval = self.config.gossip_interval;
            let into = (ctx.monotonic() + self.phase).0 % interval.0;
            ctx.set_timer(Timer::Gossip, Span(interval.0 - into));
        }
    }

    /// Tells a few others what is new; the newly dead too, who may not be so.
    fn gossip(&mut self, ctx: &mut Context<'_, Swim>) {
        let now = ctx.monotonic();
        let (me, patience) = (self.me, self.config.gossip_to_the_dead);
        let hears = |id: NodeId, peer: &Peer| match peer.belief.health {
            Health::Alive | Health::Suspect => id != me,
            Health::Dead => now.since(peer.since) <= patience,
            Health::Unknown | Health::Left => false,
        };
        for to in self.pick(u32::from(self.config.gossip_nodes), ctx, hears) {
            let rumours = self.rumours_for(&Body::Gossip, ctx);
            if rumours.is_empty() {
                break;
            }
            ctx.send(to, Message { body: Body::Gossip, rumours });
        }
        self.is_gossiping = !self.rumours.is_empty() && self.life != Life::Gone;
        if self.is_gossiping {
            ctx.set_timer(Timer::Gossip, self.config.gossip_interval);
        }
    }

    /// A few at random of those whom it knows and who fit.
    pub fn pick(&self, count: u32, ctx: &mut Context<'_, Swim>, fits: impl Fn(NodeId, &Peer) -> bool) -> Vec<NodeId> {
        let (all, count) = (self.order.len(), count as usize);
        let mut chosen = Vec::new();
        // Among many, chance soon comes upon some that fit.
        for _ in 0..if all < 3 * count { 0 } else { all } {
            let id = self.order[ctx.random("pick", all as u64) as usize];
            if !chosen.contains(&id) && fits(id, self.peer(id)) {
                chosen.push(id);
            }
            if chosen.len() >= count {
                return chosen;
            }
        }
        let others = self.order.iter().copied().filter(|id| !chosen.contains(id) && fits(*id, self.peer(*id)));
        let mut others: Vec<NodeId> = others.collect();
        while chosen.len() < count && !others.is_empty() {
            let place = ctx.random("pick", others.len() as u64) as usize;
            chosen.push(others.swap_remove(place));
        }
        chosen
    }

    pub fn shuffle(&mut self, ctx: &mut Context<'_, Swim>) {
        for last in (1..self.order.len()).rev() {
            let place = ctx.random("shuffle", last as u64 + 1) as usize;
            self.order.swap(last, place);
        }
    }

    /// Whether there is anybody to talk to.
    pub fn has_company(&self) -> bool {
        let me = usize::from(self.me.0);
        self.peers.iter().enumerate().any(|(id, peer)| id != me && peer.belief.health == Health::Alive)
    }
}
