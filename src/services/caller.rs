//! A caller: it knows instances as its registry tells, gives each call a time, and makes those that failed again, as far as its budget
//! goes.

use std::collections::VecDeque;

use sim::{Completion, Event, NodeId, OperationId, Span, Time};
use text::Text;

use super::balancer::{Balancer, Seat};
use super::instance::KEYS;
use super::message::{CHANNEL, Status};
use super::{Address, Answer, Config, Ctx, Ending, Input, Message, Operation, Output, Services, Timer, config};

/// Calls that are made again are a fifth of all at most, and a few more at once.
pub const SHARE: u64 = 5;
const SAVED: u64 = 10;
/// With more calls a second than these, a single one is of no interest.
pub const TRAFFIC: u64 = 5;
/// How often a balancer with a list of its own reads the caller's.
const REFRESH: Span = Span::seconds(30);

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Caller {
    config: Config,
    pub rate: u64,
    /// What the registry says.
    pub listed: Vec<Address>,
    /// What its balancer knows, seat by seat.
    pub targets: Vec<Target>,
    seats: Vec<Seat>,
    balancer: Balancer,
    links: Vec<Link>,
    /// The oldest first; one that has ended stays until those before it have.
    open: VecDeque<Open>,
    newest: u64,
    is_timed: bool,
    /// Calls that may be made again, in parts of one.
    budget: u64,
    pub calls: u64,
    pub answered: u64,
    pub again: u64,
    /// Calls that nobody answered, however often they were made.
    pub lost: u64,
    /// Answers to calls that it had given up: work for nothing.
    pub in_vain: u64,
}

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Target {
    pub address: Address,
    /// When it was new here; none if it was there from the beginning: registries tell when an instance was started.
    since: Option<Time>,
    /// Calls since then: its own, an even share of all, and what it may be given, both in thousandths.
    taken: u64,
    share: u64,
    due: u64,
    /// Calls, and those that were not answered.
    pub given: PerSecond,
    pub failing: PerSecond,
}

/// How many there are in a second.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash)]
pub struct PerSecond {
    second: u64,
    now: u32,
    before: u32,
}

impl PerSecond {
    fn count(&mut self, now: Time) {
        let second = now.0 / 1_000_000;
        if second != self.second {
            self.before = if second == self.second + 1 { self.now } else { 0 };
            (self.second, self.now) = (second, 0);
        }
        self.now += 1;
    }

    /// In the last whole second.
    pub fn at(&self, now: Time) -> u32 {
        match (now.0 / 1_000_000).saturating_sub(self.second) {
            0 => self.before,
            1 => self.now,
            _ => 0,
        }
    }
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
enum Link {
    Closed,
    Opening,
    Open,
}

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
struct Open {
    address: Address,
    key: u16,
    made: Time,
    /// How often it was made before.
    times: u32,
    operation: Option<OperationId>,
    is_sent: bool,
    has_ended: bool,
}

impl Caller {
    pub fn boot(config: Config, ctx: &mut Ctx<'_>) -> Caller {
        let mut caller = Caller {
            config,
            rate: 0,
            listed: Vec::new(),
            targets: Vec::new(),
            seats: Vec::new(),
            balancer: Balancer::new(config.policy),
            links: vec![Link::Closed; usize::from(config.instances())],
            open: VecDeque::new(),
            // What an earlier life asked is not answered to this one.
            newest: ctx.monotonic().0,
            is_timed: false,
            budget: SAVED * SHARE,
            calls: 0,
            answered: 0,
            again: 0,
            lost: 0,
            in_vain: 0,
        };
        caller.set_rate(config.rate, ctx);
        if config.flaws.balancer_remembers {
            ctx.set_timer(Timer::Refresh, REFRESH);
        }
        caller
    }

    pub fn step(&mut self, event: Event<Services>, ctx: &mut Ctx<'_>) {
        match event {
            Event::Timer(Timer::Call) => {
                self.set_rate(self.rate, ctx);
                // Before it knows anybody it has not begun.
                if !self.targets.is_empty() || self.calls > 0 {
                    self.call(None, ctx);
                }
            }
            Event::Timer(Timer::Overdue) => self.on_overdue(ctx),
            Event::Timer(Timer::Refresh) => {
                ctx.set_timer(Timer::Refresh, REFRESH);
                self.seat(ctx);
            }
            Event::Message { body: Message::CallResponse { number, status, .. }, .. } => {
                self.on_reply(number, status, ctx)
            }
            Event::Input(Input::Call) => {
                let operation = ctx.invoke(Operation);
                self.call(Some(operation), ctx);
            }
            Event::Input(Input::Rate(rate)) => self.set_rate(rate, ctx),
            Event::Connected { peer, .. } => self.on_link(peer, Link::Open, ctx),
            Event::Lost { peer, .. } => self.on_link(peer, Link::Closed, ctx),
            _ => {}
        }
    }

    fn set_rate(&mut self, rate: u64, ctx: &mut Ctx<'_>) {
        self.rate = rate;
        match 1_000_000_u64.checked_div(rate) {
            Some(mean) => {
                let next = Span(1 + ctx.random("call", 2 * mean));
                ctx.set_timer(Timer::Call, next);
            }
            None => ctx.cancel_timer(Timer::Call),
        }
    }

    /// The registry knows these and no others. What people put there by hand may be nobody.
    pub fn learn(&mut self, mut addresses: Vec<Address>, ctx: &mut Ctx<'_>) {
        addresses.retain(|address| address.instance < self.config.instances());
        if addresses == self.listed {
            return;
        }
        let mut removed = std::mem::replace(&mut self.listed, addresses);
        if self.listed.len() < removed.len() {
            removed.retain(|address| !self.listed.contains(address));
            let template = if removed.len() == 1 { "instance {0} removed" } else { "instances {0} removed" };
            ctx.mark_as(config::FORGOTTEN, template, [Text::list(removed.iter().map(Text::data)).into()]);
        }
        ctx.output(Output::Listed(self.listed.clone()));
        if !self.config.flaws.balancer_remembers || self.targets.is_empty() {
            self.seat(ctx);
        }
    }

    /// Its balancer takes over the list.
    fn seat(&mut self, ctx: &mut Ctx<'_>) {
        let now = ctx.monotonic();
        let mut before: Vec<(Target, Seat)> = self.targets.drain(..).zip(self.seats.drain(..)).collect();
        for &address in &self.listed {
            let known = before.iter().position(|(target, _)| target.address == address);
            let (target, seat) = known.map(|place| before.swap_remove(place)).unwrap_or_else(|| {
                let since = (address.incarnation > 0).then_some(now);
                let name = u64::from(address.instance) << 48 | address.incarnation;
                let weight = self.config.weight(address.instance);
                let target = Target {
                    address,
                    since,
                    taken: 0,
                    share: 0,
                    due: 0,
                    given: PerSecond::default(),
                    failing: PerSecond::default(),
                };
                (target, Seat { name, weight, ..Seat::default() })
            });
            self.targets.push(target);
            self.seats.push(seat);
        }
        self.balancer.arrange(&self.seats);
    }

    /// How far a newcomer has got, in thousandths: of an even share it is given so much. None once it is like all others.
    pub fn newness(&self, target: &Target, now: Time) -> Option<u64> {
        let passed = now.since(target.since?).0 * 1_000;
        passed.checked_div(self.config.warm_up.0).filter(|share| *share < 1_000)
    }

    /// Whom the next call may go to: a newcomer gets a share that grows. None where nobody else is there.
    fn free(&self, now: Time) -> Vec<u32> {
        let is_free = |place: &u32| {
            let target = &self.targets[*place as usize];
            let is_new = self.newness(target, now).is_some() && !self.config.flaws.no_slow_start;
            !is_new || (target.taken + 1) * 1_000 <= target.due
        };
        (0..self.targets.len() as u32).filter(is_free).collect()
    }

    fn call(&mut self, operation: Option<OperationId>, ctx: &mut Ctx<'_>) {
        self.calls += 1;
        self.budget = (self.budget + 1).min(SAVED * SHARE);
        let is_hot = self.config.has_hot_key && ctx.random("hot", 2) == 0;
        let key = if is_hot { 0 } else { ctx.random("key", KEYS) as u16 };
        self.make(key, 0, operation, ctx);
    }

    fn make(&mut self, key: u16, times: u32, operation: Option<OperationId>, ctx: &mut Ctx<'_>) {
        let now = ctx.monotonic();
        let mut free = self.free(now);
        let has_choice = !free.is_empty();
        if !has_choice {
            free = (0..self.targets.len() as u32).collect();
        }
        let draw = |bound| ctx.random("balancer", bound);
        let Some(place) = self.balancer.choose(&mut self.seats, &free, u64::from(key), draw) else {
            self.give_up(operation, Completion::Refused("no instances available"), ctx);
            return;
        };
        if has_choice {
            let even = 1_000 / free.len() as u64;
            for place in 0..self.targets.len() {
                let newness = self.newness(&self.targets[place], now).unwrap_or(1_000);
                let target = &mut self.targets[place];
                target.share += even;
                target.due += even * newness / 1_000;
            }
            let target = &mut self.targets[place as usize];
            target.taken += 1;
            let (address, respects_warm_up) = (target.address, target.taken * 1_000 <= target.share / 2 + 3_000);
            if self.newness(&self.targets[place as usize], now).is_some_and(|newness| newness < 500) {
                ctx.output(Output::SentToNewInstance { address, respects_warm_up });
            }
        }
        self.seats[place as usize].outstanding += 1;
        let target = &mut self.targets[place as usize];
        target.given.count(now);
        let address = target.address;
        self.newest += 1;
        self.open.push_back(Open { address, key, made: now, times, operation, is_sent: false, has_ended: false });
        if !self.is_timed {
            self.is_timed = true;
            ctx.set_timer(Timer::Overdue, self.config.call_timeout);
        }
        let link = &mut self.links[usize::from(address.instance)];
        match link {
            Link::Open => self.send(self.newest, ctx),
            Link::Opening => {}
            Link::Closed => {
                *link = Link::Opening;
                ctx.connect(self.config.node(address.instance), CHANNEL);
            }
        }
    }

    fn oldest(&self) -> u64 {
        self.newest + 1 - self.open.len() as u64
    }

    fn send(&mut self, number: u64, ctx: &mut Ctx<'_>) {
        let place = number - self.oldest();
        let open = &mut self.open[place as usize];
        open.is_sent = true;
        let is_traffic = self.rate > TRAFFIC && open.operation.is_none();
        let call = Message::Call { number, incarnation: open.address.incarnation, key: open.key, is_traffic };
        ctx.send(self.config.node(open.address.instance), call);
    }

    fn on_link(&mut self, peer: NodeId, link: Link, ctx: &mut Ctx<'_>) {
        let Some(instance) = self.config.instance(peer) else { return };
        self.links[usize::from(instance)] = link;
        let oldest = self.oldest();
        let is_its = |open: &Open| !open.has_ended && open.address.instance == instance;
        let its: Vec<u64> =
            self.open.iter().zip(oldest..).filter(|(open, _)| is_its(open)).map(|(_, number)| number).collect();
        for number in its {
            let address = self.open[(number - self.oldest()) as usize].address;
            // Whoever has left meanwhile is not called any more.
            let is_known = self.targets.iter().any(|target| target.address == address);
            if link == Link::Open && is_known {
                self.send(number, ctx);
            } else if let Some(open) = self.end(number, Ending::Failed, ctx) {
                self.try_again(open, Completion::Unknown("connection lost"), ctx);
            }
        }
    }

    /// One call is over, whatever comes of it later.
    fn end(&mut self, number: u64, status: Ending, ctx: &mut Ctx<'_>) -> Option<Open> {
        let place = number.checked_sub(self.oldest())? as usize;
        let open = self.open.get_mut(place).filter(|open| !open.has_ended)?;
        open.has_ended = true;
        let open = open.clone();
        while self.open.front().is_some_and(|open| open.has_ended) {
            self.open.pop_front();
        }
        if let Some(place) = self.targets.iter().position(|target| target.address == open.address) {
            let seat = &mut self.seats[place];
            seat.outstanding = seat.outstanding.saturating_sub(1);
            if status != Ending::Succeeded {
                self.targets[place].failing.count(ctx.monotonic());
            }
        }
        let latency_micros = ctx.monotonic().since(open.made).0 as u32;
        ctx.output(Output::CallEnded { address: open.address, status, latency_micros });
        Some(open)
    }

    fn on_reply(&mut self, number: u64, status: Status, ctx: &mut Ctx<'_>) {
        let ending = match status {
            Status::Done => Ending::Succeeded,
            Status::Overloaded => Ending::Rejected,
            Status::NotFound => Ending::Failed,
        };
        let Some(open) = self.end(number, ending, ctx) else {
            self.in_vain += u64::from(status == Status::Done);
            return;
        };
        match status {
            Status::Done => {
                self.answered += 1;
                if let Some(operation) = open.operation {
                    ctx.complete(operation, Completion::Done(Answer(open.address)));
                }
            }
            Status::Overloaded => self.try_again(open, Completion::Refused("overloaded"), ctx),
            Status::NotFound => self.try_again(open, Completion::Refused("instance not found"), ctx),
        }
    }

    fn on_overdue(&mut self, ctx: &mut Ctx<'_>) {
        let now = ctx.monotonic();
        let limit = self.config.call_timeout;
        // What is made again now is not overdue.
        let newest = self.newest;
        let oldest = self.oldest();
        let overdue = self.open.iter().zip(oldest..=newest).take_while(|(open, _)| open.made + limit <= now);
        for number in overdue.map(|(_, number)| number).collect::<Vec<u64>>() {
            if let Some(open) = self.end(number, Ending::TimedOut, ctx) {
                self.try_again(open, Completion::Unknown("timed out"), ctx);
            }
        }
        self.is_timed = false;
        if let Some(next) = self.open.front() {
            self.is_timed = true;
            ctx.set_timer(Timer::Overdue, (next.made + limit).since(now));
        }
    }

    fn try_again(&mut self, open: Open, otherwise: Completion<Answer>, ctx: &mut Ctx<'_>) {
        let has_budget = self.budget >= SHARE || self.config.flaws.no_retry_budget;
        if open.times >= self.config.retries || !has_budget {
            self.give_up(open.operation, otherwise, ctx);
            return;
        }
        self.budget = self.budget.saturating_sub(SHARE);
        self.again += 1;
        let (retries, calls) = (self.again, self.calls);
        ctx.output(Output::Retried { retries, calls, is_within_budget: retries * SHARE <= calls + SAVED * SHARE });
        self.make(open.key, open.times + 1, open.operation, ctx);
    }

    fn give_up(&mut self, operation: Option<OperationId>, why: Completion<Answer>, ctx: &mut Ctx<'_>) {
        self.lost += 1;
        if let Some(operation) = operation {
            ctx.complete(operation, why);
        }
    }
}
