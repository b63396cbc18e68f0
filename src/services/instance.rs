//! An instance: so many calls at once, so many that wait, and a while in which it is still slow. A database is one that is registered
//! nowhere, and that all others ask.

use std::collections::VecDeque;

use sim::{Event, NodeId, Span, Time};

use super::message::{CHANNEL, Load, Status};
use super::{Address, Config, Ctx, Input, Message, Output, Services, Timer, config};

/// From its start until it can be called.
const START: Span = Span::seconds(1);
/// How long whoever is drained still takes calls, until all callers have heard of it.
const GRACE: Span = Span::seconds(2);
/// How much longer a call takes right after the start: four times in all.
const COLD: u64 = 3;
/// Of the time of a call, what the database takes for it.
const DATABASE: u64 = 4;
/// Things that can be asked for, in words of 64.
pub const KEYS: u64 = 64 * 16;

#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum Phase {
    /// There is no process, or none that listens.
    Off,
    Starting,
    Serving,
    /// It still works, and nobody should call it any more.
    Leaving,
}

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Instance {
    config: Config,
    pub phase: Phase,
    is_database: bool,
    pub address: Address,
    since: Time,
    pub working: Vec<Work>,
    pub waiting: VecDeque<Asked>,
    /// What it was asked for before, a bit for each.
    known: [u64; 16],
    peers: Vec<NodeId>,
    newest: u64,
}

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Asked {
    from: NodeId,
    number: u64,
    key: u16,
    is_traffic: bool,
}

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Work {
    number: u64,
    asked: Asked,
    stage: Stage,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
enum Stage {
    Until(Time),
    /// The database has been asked, or will be once there is a connection.
    Database {
        is_asked: bool,
    },
}

impl Instance {
    pub fn boot(config: Config, ctx: &mut Ctx<'_>) -> Instance {
        let instance = config.instance(ctx.me()).unwrap_or_default();
        let mut this = Instance {
            phase: Phase::Off,
            address: Address { instance, incarnation: 0 },
            is_database: false,
            ..Instance::database(config)
        };
        if instance < config.running {
            this.start(ctx);
        }
        this
    }

    pub fn database(config: Config) -> Instance {
        Instance {
            config,
            phase: Phase::Serving,
            is_database: true,
            address: Address { instance: config.instances(), incarnation: 0 },
            since: Time::ZERO,
            working: Vec::new(),
            waiting: VecDeque::new(),
            known: [0; 16],
            peers: Vec::new(),
            newest: 0,
        }
    }

    pub fn is_database(&self) -> bool {
        self.is_database
    }

    /// Whether its host takes connections.
    pub fn listens(&self) -> bool {
        matches!(self.phase, Phase::Serving | Phase::Leaving)
    }

    pub fn capacity(&self) -> u32 {
        if self.is_database { self.config.database } else { self.config.capacity(self.address.instance) }
    }

    /// How long it is still slower than later. Those that were there from the beginning have run for long.
    pub fn cold(&self, now: Time) -> Span {
        let passed = now.since(self.since);
        if self.address.incarnation == 0 { Span::ZERO } else { Span(self.config.warm_up.0.saturating_sub(passed.0)) }
    }

    pub fn step(&mut self, event: Event<Services>, ctx: &mut Ctx<'_>) {
        match event {
            Event::Message { from, body } => self.on_message(from, body, ctx),
            Event::Timer(Timer::Ready) => self.on_ready(ctx),
            Event::Timer(Timer::Done) => self.on_done(ctx),
            Event::Timer(Timer::Leave) => self.leave_if_done(ctx),
            Event::Input(Input::Start) => self.start(ctx),
            Event::Input(Input::Drain) => self.drain(ctx),
            Event::Connected { peer, .. } => {
                self.peers.push(peer);
                self.ask_database(ctx);
            }
            Event::Lost { peer, .. } => {
                self.peers.retain(|other| *other != peer);
                if self.config.database() == Some(peer) {
                    self.on_database_lost(ctx);
                }
            }
            _ => {}
        }
    }

    fn on_message(&mut self, from: NodeId, body: Message, ctx: &mut Ctx<'_>) {
        match body {
            Message::Call { number, incarnation, key, is_traffic } => {
                let asked = Asked { from, number, key, is_traffic };
                if incarnation != self.address.incarnation || !self.listens() {
                    Self::reply(&asked, Status::NotFound, ctx);
                } else if self.working.len() < self.capacity() as usize {
                    self.begin(asked, ctx);
                    self.await_next(ctx);
                } else if self.waiting.len() < self.config.backlog as usize {
                    self.waiting.push_back(asked);
                } else {
                    Self::reply(&asked, Status::Overloaded, ctx);
                }
            }
            Message::CallResponse { number, status, .. } => self.on_database_answered(number, status, ctx),
            Message::LoadRequest => ctx.send(
                from,
                Message::Load(Load {
                    is_on: self.phase == Phase::Serving,
                    is_starting: self.phase == Phase::Starting,
                    working: self.working.len() as u32,
                    waiting: self.waiting.len() as u32,
                }),
            ),
            Message::Start => self.start(ctx),
            Message::Drain => self.drain(ctx),
            Message::Load(_) => {}
        }
    }

    fn reply(asked: &Asked, status: Status, ctx: &mut Ctx<'_>) {
        ctx.send(asked.from, Message::CallResponse { number: asked.number, status, is_traffic: asked.is_traffic });
    }

    fn start(&mut self, ctx: &mut Ctx<'_>) {
        if self.phase != Phase::Off || self.is_database {
            return;
        }
        self.phase = Phase::Starting;
        self.address.incarnation = ctx.monotonic().0 / 1_000;
        self.known = [0; 16];
        ctx.set_timer(Timer::Ready, START);
    }

    fn on_ready(&mut self, ctx: &mut Ctx<'_>) {
        if self.phase == Phase::Starting {
            self.phase = Phase::Serving;
            self.since = ctx.monotonic();
            ctx.note("{0} is ready for requests", [ctx.me().into()]);
            if self.address.incarnation > 0 {
                ctx.mark(config::UP);
            }
            ctx.output(Output::Up(self.address));
        }
    }

    /// It wants to go, and says so before it does.
    fn drain(&mut self, ctx: &mut Ctx<'_>) {
        if self.phase == Phase::Serving && !self.is_database {
            self.phase = Phase::Leaving;
            ctx.note("{0} starts draining (requests in flight: {1})", [ctx.me().into(), self.open().into()]);
            ctx.output(Output::Down(self.address));
            ctx.set_timer(Timer::Leave, GRACE);
            if self.config.flaws.stops_at_once {
                self.leave(ctx);
            }
        }
    }

    /// Calls that it has taken and not answered.
    pub fn open(&self) -> u32 {
        (self.working.len() + self.waiting.len()) as u32
    }

    fn leave_if_done(&mut self, ctx: &mut Ctx<'_>) {
        if self.open() > 0 {
            ctx.set_timer(Timer::Leave, self.config.service_time);
        } else {
            self.leave(ctx);
        }
    }

    fn leave(&mut self, ctx: &mut Ctx<'_>) {
        ctx.output(Output::Left { address: self.address, unfinished: self.open() });
        ctx.note("{0} shuts down", [ctx.me().into()]);
        ctx.mark(config::LEFT);
        self.phase = Phase::Off;
        self.working.clear();
        self.waiting.clear();
        ctx.cancel_timer(Timer::Leave);
        ctx.cancel_timer(Timer::Done);
        for peer in std::mem::take(&mut self.peers) {
            ctx.close(peer, CHANNEL);
        }
    }

    /// A worker takes a call.
    fn begin(&mut self, asked: Asked, ctx: &mut Ctx<'_>) {
        let now = ctx.monotonic();
        let mean = if self.is_database { self.config.service_time.0 / DATABASE } else { self.config.service_time.0 };
        let mut takes = mean / 2 + ctx.random("work", mean.max(1));
        if let Some(share) = (self.cold(now).0 * COLD * 1_000).checked_div(self.config.warm_up.0) {
            takes += takes * share / 1_000;
        }
        let (word, bit) = (usize::from(asked.key / 64) % 16, 1 << (asked.key % 64));
        if !self.is_database && self.known[word] & bit == 0 {
            self.known[word] |= bit;
            takes += self.config.miss.0;
        }
        self.newest += 1;
        self.working.push(Work { number: self.newest, asked, stage: Stage::Until(now + Span(takes.max(1))) });
    }

    fn await_next(&mut self, ctx: &mut Ctx<'_>) {
        let ends = self.working.iter().filter_map(|work| match work.stage {
            Stage::Until(time) => Some(time),
            Stage::Database { .. } => None,
        });
        if let Some(next) = ends.min() {
            ctx.set_timer(Timer::Done, next.since(ctx.monotonic()));
        }
    }

    fn on_done(&mut self, ctx: &mut Ctx<'_>) {
        let now = ctx.monotonic();
        let has_database = !self.is_database && self.config.has_database();
        let mut done = Vec::new();
        self.working.retain_mut(|work| {
            let is_done = matches!(work.stage, Stage::Until(time) if time <= now);
            if is_done && has_database {
                work.stage = Stage::Database { is_asked: false };
            } else if is_done {
                done.push(work.asked.clone());
            }
            !is_done || has_database
        });
        for asked in done {
            Self::reply(&asked, Status::Done, ctx);
        }
        self.ask_database(ctx);
        self.go_on(ctx);
    }

    /// Workers that are free take who waits.
    fn go_on(&mut self, ctx: &mut Ctx<'_>) {
        while self.working.len() < self.capacity() as usize {
            let Some(next) = self.waiting.pop_front() else { break };
            self.begin(next, ctx);
        }
        self.await_next(ctx);
    }

    fn ask_database(&mut self, ctx: &mut Ctx<'_>) {
        let Some(database) = self.config.database().filter(|_| !self.is_database) else { return };
        let is_linked = self.peers.contains(&database);
        for work in &mut self.working {
            if work.stage != (Stage::Database { is_asked: false }) {
                continue;
            }
            if !is_linked {
                ctx.connect(database, CHANNEL);
                return;
            }
            work.stage = Stage::Database { is_asked: true };
            let Asked { key, is_traffic, .. } = work.asked;
            ctx.send(database, Message::Call { number: work.number, incarnation: 0, key, is_traffic });
        }
    }

    fn on_database_answered(&mut self, number: u64, status: Status, ctx: &mut Ctx<'_>) {
        if let Some(place) = self.working.iter().position(|work| work.number == number) {
            let work = self.working.remove(place);
            Self::reply(&work.asked, if status == Status::Done { Status::Done } else { Status::Overloaded }, ctx);
            self.go_on(ctx);
        }
    }

    fn on_database_lost(&mut self, ctx: &mut Ctx<'_>) {
        let (lost, rest) = std::mem::take(&mut self.working)
            .into_iter()
            .partition(|work| matches!(work.stage, Stage::Database { .. }));
        self.working = rest;
        let lost: Vec<Work> = lost;
        for work in lost {
            Self::reply(&work.asked, Status::Overloaded, ctx);
        }
        self.go_on(ctx);
    }
}
