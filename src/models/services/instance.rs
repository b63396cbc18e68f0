//! A service instance: a fixed number of workers, a bounded queue and a warm-up period. The shared database is an
//! instance that is not registered.

use std::collections::VecDeque;

use sim::{Event, NodeId, Omissible, Span, Time, Unhashed};

use super::message::{CHANNEL, Load, Status};
use super::per_second::PerSecond;
use super::{Address, Config, Ctx, Input, Message, Output, Services, Timer, config};

/// The time from `start` until an instance is ready.
const STARTUP_TIME: Span = Span::seconds(1);
/// How long a draining instance still accepts requests, so that callers can learn of its deregistration.
const GRACE_PERIOD: Span = Span::seconds(2);
/// The extra service time right after the start, as a multiple of the usual time.
const COLD_PENALTY: u64 = 3;
/// A database query takes the service time divided by this.
const QUERY_TIME_DIVISOR: u64 = 4;
/// The number of distinct request keys.
pub const KEY_COUNT: u64 = 64 * 16;
/// An instance is saturated if its queue has not been empty for this long, and stays so for as long again.
const SATURATION_TIME: Span = Span::seconds(1);

#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum Phase {
    /// The process is not running.
    Off,
    Starting,
    Serving,
    /// Deregistered, but still serving requests.
    Draining,
}

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Instance {
    config: Config,
    pub phase: Phase,
    is_database: bool,
    pub address: Address,
    ready_at: Time,
    pub working: Vec<Work>,
    pub waiting: VecDeque<Request>,
    /// The keys in its cache, one bit each.
    cached_keys: [u64; 16],
    peers: Vec<NodeId>,
    last_work_id: u64,
    /// The factor on its service time, if that is not 1.
    pub slowdown: Omissible<Option<u64>>,
    stats: Unhashed<Stats>,
}

/// Only views read these.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
struct Stats {
    /// When the queue was last empty.
    queueing_since: Time,
    saturated_until: Time,
    rejected: u64,
    work_micros: PerSecond<u64>,
    queries: PerSecond<u32>,
}

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Request {
    from: NodeId,
    number: u64,
    key: u16,
    is_traffic: bool,
}

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Work {
    number: u64,
    request: Request,
    stage: Stage,
    worker: Unhashed<u32>,
    duration: Unhashed<Span>,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
enum Stage {
    ProcessingUntil(Time),
    /// Waiting for the database, or for a connection to it.
    Database {
        is_sent: bool,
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
        if instance < config.initial_instances {
            this.start(ctx);
        }
        this
    }

    pub fn database(config: Config) -> Instance {
        Instance {
            config,
            phase: Phase::Serving,
            is_database: true,
            address: Address { instance: config.instance_count(), incarnation: 0 },
            ready_at: Time::ZERO,
            working: Vec::new(),
            waiting: VecDeque::new(),
            cached_keys: [0; 16],
            peers: Vec::new(),
            last_work_id: 0,
            slowdown: Omissible::default(),
            stats: Unhashed::default(),
        }
    }

    pub fn is_database(&self) -> bool {
        self.is_database
    }

    /// Whether it accepts connections.
    pub fn is_listening(&self) -> bool {
        matches!(self.phase, Phase::Serving | Phase::Draining)
    }

    pub fn capacity(&self) -> u32 {
        if self.is_database { self.config.database } else { self.config.capacity(self.address.instance) }
    }

    /// The remaining warm-up time. The initial instances are already warm.
    pub fn remaining_warm_up(&self, now: Time) -> Span {
        let elapsed = now.since(self.ready_at);
        if self.address.incarnation == 0 { Span::ZERO } else { Span(self.config.warm_up.0.saturating_sub(elapsed.0)) }
    }

    /// Whether it has just rejected a request, or has a lasting queue.
    pub fn is_saturated(&self, now: Time) -> bool {
        now < self.stats.0.saturated_until
    }

    /// The queries that it sent to the database in the last second.
    pub fn query_rate(&self, now: Time) -> u32 {
        self.stats.0.queries.seconds_ago(now, 1)
    }

    pub fn rejected_count(&self) -> u64 {
        self.stats.0.rejected
    }

    /// The share of the last second in which its workers were busy, in percent.
    pub fn utilization(&self, now: Time) -> u8 {
        let percent = self.stats.0.work_micros.seconds_ago(now, 1) * 100 / Span::seconds(self.capacity().into()).0;
        if self.is_saturated(now) { 100 } else { percent.min(100) as u8 }
    }

    /// The percentage of a worker's request that is left; 0 if it is idle.
    pub fn remaining_work(&self, worker: u32, now: Time) -> u8 {
        let Some(work) = self.working.iter().find(|work| work.worker.0 == worker) else { return 0 };
        match work.stage {
            Stage::ProcessingUntil(end) => (end.since(now).0 * 100 / work.duration.0.0).clamp(1, 100) as u8,
            Stage::Database { .. } => 1,
        }
    }

    pub fn step(&mut self, event: Event<Services>, ctx: &mut Ctx<'_>) {
        match event {
            Event::Message { from, body } => self.on_message(from, body, ctx),
            Event::Timer(Timer::Ready) => self.on_ready(ctx),
            Event::Timer(Timer::Done) => self.on_done(ctx),
            Event::Timer(Timer::GracePeriod) => self.stop_if_idle(ctx),
            Event::Input(Input::Start) => self.start(ctx),
            Event::Input(Input::Drain) => self.drain(ctx),
            Event::Input(Input::Slowdown(factor)) => self.set_slowdown(factor, ctx),
            Event::Connected { peer, .. } => {
                self.peers.push(peer);
                self.query_database(ctx);
            }
            Event::Disconnected { peer, .. } => {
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
                let request = Request { from, number, key, is_traffic };
                if incarnation != self.address.incarnation || !self.is_listening() {
                    Self::reply(&request, Status::NotFound, ctx);
                } else if self.working.len() < self.capacity() as usize {
                    self.start_work(request, ctx);
                    self.schedule_completion(ctx);
                } else {
                    self.enqueue(request, ctx);
                }
            }
            Message::CallResponse { number, status, .. } => self.on_database_response(number, status, ctx),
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

    fn set_slowdown(&mut self, factor: u64, ctx: &mut Ctx<'_>) {
        self.slowdown.0 = (factor > 1).then_some(factor);
        match self.slowdown.0 {
            Some(factor) => ctx.note("{0} now takes {1} times as long per call", [ctx.me().into(), factor.into()]),
            None => ctx.note("{0} works at its normal speed", [ctx.me().into()]),
        }
    }

    fn enqueue(&mut self, request: Request, ctx: &mut Ctx<'_>) {
        let now = ctx.monotonic();
        let is_full = self.waiting.len() >= self.config.backlog as usize;
        let stats = &mut self.stats.0;
        if self.waiting.is_empty() {
            stats.queueing_since = now;
        }
        if is_full || now.since(stats.queueing_since) >= SATURATION_TIME {
            stats.saturated_until = now + SATURATION_TIME;
        }

        if is_full {
            stats.rejected += 1;
            Self::reply(&request, Status::Overloaded, ctx);
        } else {
            self.waiting.push_back(request);
        }
    }

    fn reply(request: &Request, status: Status, ctx: &mut Ctx<'_>) {
        ctx.send(
            request.from,
            Message::CallResponse { number: request.number, status, is_traffic: request.is_traffic },
        );
    }

    fn start(&mut self, ctx: &mut Ctx<'_>) {
        if self.phase != Phase::Off || self.is_database {
            return;
        }
        self.phase = Phase::Starting;
        self.address.incarnation = ctx.monotonic().0 / 1_000;
        self.cached_keys = [0; 16];
        ctx.set_timer(Timer::Ready, STARTUP_TIME);
    }

    fn on_ready(&mut self, ctx: &mut Ctx<'_>) {
        if self.phase == Phase::Starting {
            self.phase = Phase::Serving;
            self.ready_at = ctx.monotonic();
            ctx.note("{0} is ready for requests", [ctx.me().into()]);
            if self.address.incarnation > 0 {
                ctx.mark(config::INSTANCE_READY);
            }
            ctx.output(Output::Up(self.address));
        }
    }

    /// Deregisters, and stops after the grace period.
    fn drain(&mut self, ctx: &mut Ctx<'_>) {
        if self.phase == Phase::Serving && !self.is_database {
            self.phase = Phase::Draining;
            ctx.note("{0} starts draining (requests in flight: {1})", [ctx.me().into(), self.in_flight().into()]);
            ctx.output(Output::Down(self.address));
            ctx.set_timer(Timer::GracePeriod, GRACE_PERIOD);
            if self.config.bugs.stops_at_once {
                self.stop(ctx);
            }
        }
    }

    /// The number of active and queued requests.
    pub fn in_flight(&self) -> u32 {
        (self.working.len() + self.waiting.len()) as u32
    }

    fn stop_if_idle(&mut self, ctx: &mut Ctx<'_>) {
        if self.in_flight() > 0 {
            ctx.set_timer(Timer::GracePeriod, self.config.service_time);
        } else {
            self.stop(ctx);
        }
    }

    fn stop(&mut self, ctx: &mut Ctx<'_>) {
        ctx.output(Output::Left { address: self.address, unfinished: self.in_flight() });
        ctx.note("{0} shuts down", [ctx.me().into()]);
        ctx.mark(config::INSTANCE_STOPPED);
        self.phase = Phase::Off;
        self.slowdown.0 = None;
        self.working.clear();
        self.waiting.clear();
        ctx.cancel_timer(Timer::GracePeriod);
        ctx.cancel_timer(Timer::Done);
        for peer in std::mem::take(&mut self.peers) {
            ctx.close(peer, CHANNEL);
        }
    }

    /// Starts processing a request.
    fn start_work(&mut self, request: Request, ctx: &mut Ctx<'_>) {
        let now = ctx.monotonic();
        let mean =
            if self.is_database { self.config.service_time.0 / QUERY_TIME_DIVISOR } else { self.config.service_time.0 };
        let mut duration = mean / 2 + ctx.random("work", mean.max(1));
        if let Some(share) = (self.remaining_warm_up(now).0 * COLD_PENALTY * 1_000).checked_div(self.config.warm_up.0) {
            duration += duration * share / 1_000;
        }
        let (word, bit) = (usize::from(request.key / 64) % 16, 1 << (request.key % 64));
        if !self.is_database && self.cached_keys[word] & bit == 0 {
            self.cached_keys[word] |= bit;
            duration += self.config.cache_miss_penalty.0;
        }
        let duration = Span(duration.max(1) * self.slowdown.0.unwrap_or(1));
        *self.stats.0.work_micros.current_mut(now) += duration.0;

        let worker = (0..self.capacity()).find(|worker| self.working.iter().all(|work| work.worker.0 != *worker));
        self.last_work_id += 1;
        self.working.push(Work {
            number: self.last_work_id,
            request,
            stage: Stage::ProcessingUntil(now + duration),
            worker: Unhashed(worker.unwrap_or_default()),
            duration: Unhashed(duration),
        });
    }

    fn schedule_completion(&mut self, ctx: &mut Ctx<'_>) {
        let ends = self.working.iter().filter_map(|work| match work.stage {
            Stage::ProcessingUntil(time) => Some(time),
            Stage::Database { .. } => None,
        });
        if let Some(next) = ends.min() {
            ctx.set_timer(Timer::Done, next.since(ctx.monotonic()));
        }
    }

    fn on_done(&mut self, ctx: &mut Ctx<'_>) {
        let now = ctx.monotonic();
        let has_database = !self.is_database && self.config.has_database();
        self.working.retain_mut(|work| {
            let is_done = matches!(work.stage, Stage::ProcessingUntil(time) if time <= now);
            if is_done && has_database {
                work.stage = Stage::Database { is_sent: false };
            } else if is_done {
                Self::reply(&work.request, Status::Done, ctx);
            }
            !is_done || has_database
        });
        self.query_database(ctx);
        self.dispatch_queued(ctx);
    }

    /// Assigns queued requests to idle workers.
    fn dispatch_queued(&mut self, ctx: &mut Ctx<'_>) {
        while self.working.len() < self.capacity() as usize {
            let Some(next) = self.waiting.pop_front() else { break };
            self.start_work(next, ctx);
        }
        self.schedule_completion(ctx);
    }

    fn query_database(&mut self, ctx: &mut Ctx<'_>) {
        let Some(database) = self.config.database().filter(|_| !self.is_database) else { return };
        let is_connected = self.peers.contains(&database);
        for work in &mut self.working {
            if work.stage != (Stage::Database { is_sent: false }) {
                continue;
            }
            if !is_connected {
                ctx.connect(database, CHANNEL);
                return;
            }
            work.stage = Stage::Database { is_sent: true };
            *self.stats.0.queries.current_mut(ctx.monotonic()) += 1;
            let Request { key, is_traffic, .. } = work.request;
            ctx.send(database, Message::Call { number: work.number, incarnation: 0, key, is_traffic });
        }
    }

    fn on_database_response(&mut self, number: u64, status: Status, ctx: &mut Ctx<'_>) {
        if let Some(index) = self.working.iter().position(|work| work.number == number) {
            let work = self.working.remove(index);
            Self::reply(&work.request, if status == Status::Done { Status::Done } else { Status::Overloaded }, ctx);
            self.dispatch_queued(ctx);
        }
    }

    fn on_database_lost(&mut self, ctx: &mut Ctx<'_>) {
        let (lost, rest) = std::mem::take(&mut self.working)
            .into_iter()
            .partition(|work| matches!(work.stage, Stage::Database { .. }));
        self.working = rest;
        let lost: Vec<Work> = lost;
        for work in lost {
            Self::reply(&work.request, Status::Overloaded, ctx);
        }
        self.dispatch_queued(ctx);
    }
}
