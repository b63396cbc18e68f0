//! A caller: sends requests to the instances that the registry lists, with a timeout and a retry budget.

pub mod breaker;
mod choice;
mod ejection;
mod stats;

use std::collections::VecDeque;

use sim::{Completion, Event, NodeId, Omissible, OperationId, Span, Time, Unhashed};
use text::Text;

use self::breaker::Breaker;
use self::ejection::PeerHealth;
use self::stats::{RateCounter, Stats};
use crate::balancer::{Balancer, Endpoint, Policy};
use crate::instance::KEY_COUNT;
use crate::message::{CHANNEL, Status};
use crate::{
    Address, AttemptOutcome, Config, Ctx, Input, Message, Operation, Output, Response, Services, Timer, config,
};

/// The retry budget: one retry per this many requests, plus a burst of `RETRY_BURST`.
pub const REQUESTS_PER_RETRY: u64 = 5;
const RETRY_BURST: u64 = 10;
/// Above this rate, requests are shown as a stream instead of one by one.
pub const MAX_INDIVIDUAL_RATE: u64 = 5;
/// The refresh interval of a load balancer that caches the instance list.
const REFRESH_INTERVAL: Span = Span::seconds(30);

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Caller {
    config: Config,
    pub rate: u64,
    /// The registry's instance list.
    pub listed: Vec<Address>,
    /// The weights of `listed`, in hundredths.
    weights: Vec<u32>,
    /// The load balancer's instance list, parallel to `endpoints`.
    pub targets: Vec<Target>,
    endpoints: Vec<Endpoint>,
    balancer: Balancer,
    links: Vec<LinkState>,
    /// Attempts, oldest first. One that has ended stays until all earlier ones have.
    attempts: VecDeque<Attempt>,
    /// The pending operations with an attempt that an instance may have served without an answer arriving.
    unanswered: Unhashed<Vec<OperationId>>,
    last_number: u64,
    is_timer_set: bool,
    /// The retry budget. A request adds 1 and a retry costs `REQUESTS_PER_RETRY`.
    retry_budget: u64,
    pub calls: u64,
    pub succeeded: u64,
    pub retries: u64,
    /// Requests that failed after all retries.
    pub failed: u64,
    /// Responses that arrived after their attempt had timed out.
    pub late_responses: u64,
    pub breaker: Omissible<Option<Breaker>>,
    pub stats: Unhashed<Stats>,
}

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Target {
    pub address: Address,
    /// When it was discovered. `None` for the initial instances, which need no slow start.
    discovered_at: Option<Time>,
    /// Slow start: the requests sent to it, and in thousandths its even share of all requests and its allowance.
    requests_sent: u64,
    even_share: u64,
    allowance: u64,
    /// The rates of attempts and of failed attempts.
    pub sent: RateCounter,
    pub failing: RateCounter,
    health: Omissible<PeerHealth>,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
enum LinkState {
    Closed,
    Connecting,
    Connected,
}

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
struct Attempt {
    address: Address,
    key: u16,
    started_at: Time,
    progress: Progress,
    operation: Option<OperationId>,
    is_sent: bool,
    has_ended: bool,
}

/// The state that a request passes from one attempt to the next.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash)]
struct Progress {
    /// The number of earlier attempts.
    retry_count: u32,
    /// The instances that a retry skips, one bit each.
    tried: Omissible<u128>,
    called_at: Unhashed<Time>,
}

impl Progress {
    fn has_tried(self, address: Address) -> bool {
        self.tried.0 >> address.instance & 1 == 1
    }
}

impl Caller {
    pub fn boot(config: Config, ctx: &mut Ctx<'_>) -> Caller {
        let mut caller = Caller {
            config,
            rate: 0,
            listed: Vec::new(),
            weights: Vec::new(),
            targets: Vec::new(),
            endpoints: Vec::new(),
            balancer: Balancer::new(config.policy),
            links: vec![LinkState::Closed; usize::from(config.instance_count())],
            attempts: VecDeque::new(),
            unanswered: Unhashed::default(),
            // Starts above the numbers of earlier incarnations, whose responses may still arrive.
            last_number: ctx.monotonic().0,
            is_timer_set: false,
            retry_budget: RETRY_BURST * REQUESTS_PER_RETRY,
            calls: 0,
            succeeded: 0,
            retries: 0,
            failed: 0,
            late_responses: 0,
            breaker: Omissible(config.remedies.0.has_breaker.then_some(Breaker::CLOSED)),
            stats: Unhashed::default(),
        };
        caller.set_rate(config.rate, ctx);
        if config.bugs.balancer_remembers {
            ctx.set_timer(Timer::Refresh, REFRESH_INTERVAL);
        }
        caller
    }

    pub fn step(&mut self, event: Event<Services>, ctx: &mut Ctx<'_>) {
        match event {
            Event::Timer(Timer::Call) => {
                self.set_rate(self.rate, ctx);
                // Traffic starts once the first instance has been discovered.
                if !self.targets.is_empty() || self.calls > 0 {
                    self.call(None, ctx);
                }
            }
            Event::Timer(Timer::Timeout) => self.on_timeout(ctx),
            Event::Timer(Timer::Refresh) => {
                ctx.set_timer(Timer::Refresh, REFRESH_INTERVAL);
                self.refresh_balancer(ctx);
            }
            Event::Message { body: Message::CallResponse { number, status, .. }, .. } => {
                self.on_response(number, status, ctx)
            }
            Event::Input(Input::Call) => {
                let operation = ctx.invoke(Operation);
                self.call(Some(operation), ctx);
            }
            Event::Input(Input::Rate(rate)) => self.set_rate(rate, ctx),
            Event::Input(Input::Balancer(policy)) => self.set_policy(policy),
            Event::Connected { peer, .. } => self.on_link(peer, LinkState::Connected, ctx),
            Event::Disconnected { peer, .. } => self.on_link(peer, LinkState::Closed, ctx),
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

    pub fn policy(&self) -> Policy {
        self.config.policy
    }

    fn set_policy(&mut self, policy: Policy) {
        self.config.policy = policy;
        self.balancer = Balancer::new(policy);
        self.balancer.set_endpoints(&self.endpoints);
    }

    /// The addresses that the balancer chooses from.
    pub fn addresses(&self) -> Vec<Address> {
        self.targets.iter().map(|target| target.address).collect()
    }

    /// Replaces the instance list, ignoring unknown addresses. An instance without a weight gets [`Config::weight`].
    pub fn set_instances(&mut self, instances: Vec<(Address, Option<u32>)>, ctx: &mut Ctx<'_>) {
        let (addresses, weights): (Vec<Address>, Vec<u32>) = instances
            .into_iter()
            .filter(|(address, _)| address.instance < self.config.instance_count())
            .map(|(address, weight)| (address, weight.unwrap_or(self.config.weight(address.instance))))
            .unzip();
        if addresses == self.listed && weights == self.weights {
            return;
        }
        self.weights = weights;
        let mut removed = std::mem::replace(&mut self.listed, addresses);
        if self.listed.len() < removed.len() {
            removed.retain(|address| !self.listed.contains(address));
            let template = if removed.len() == 1 { "instance {0} removed" } else { "instances {0} removed" };
            ctx.mark_as(config::INSTANCE_DELISTED, template, [Text::list(removed.iter().map(Text::data)).into()]);
        }
        ctx.output(Output::Listed(self.listed.clone()));
        if !self.config.bugs.balancer_remembers || self.targets.is_empty() {
            self.refresh_balancer(ctx);
        }
    }

    /// Copies the instance list and its weights to the load balancer.
    fn refresh_balancer(&mut self, ctx: &mut Ctx<'_>) {
        let now = ctx.monotonic();
        let addresses = self.addresses();
        self.stats.0.record_list(addresses, &self.listed);

        let mut previous: Vec<(Target, Endpoint)> = self.targets.drain(..).zip(self.endpoints.drain(..)).collect();
        for (&address, &weight) in self.listed.iter().zip(&self.weights) {
            let known = previous.iter().position(|(target, _)| target.address == address);
            let (target, endpoint) = known.map(|index| previous.swap_remove(index)).unwrap_or_else(|| {
                let discovered_at = (address.incarnation > 0).then_some(now);
                let target = Target {
                    address,
                    discovered_at,
                    requests_sent: 0,
                    even_share: 0,
                    allowance: 0,
                    sent: RateCounter::default(),
                    failing: RateCounter::default(),
                    health: Omissible::default(),
                };
                (target, Endpoint { id: address.endpoint_id(), ..Endpoint::default() })
            });
            self.targets.push(target);
            self.endpoints.push(Endpoint { weight, ..endpoint });
        }
        self.balancer.set_endpoints(&self.endpoints);
    }

    pub fn balancer(&self) -> &Balancer {
        &self.balancer
    }

    /// The address and the key of the latest attempt, while any attempt is in flight.
    pub fn latest_attempt(&self) -> Option<(Address, u16)> {
        self.attempts.back().map(|attempt| (attempt.address, attempt.key))
    }

    fn call(&mut self, operation: Option<OperationId>, ctx: &mut Ctx<'_>) {
        self.calls += 1;
        self.retry_budget = (self.retry_budget + 1).min(RETRY_BURST * REQUESTS_PER_RETRY);
        let is_hot = self.config.has_hot_key && ctx.random("hot", 2) == 0;
        let key = if is_hot { 0 } else { ctx.random("key", KEY_COUNT) as u16 };
        let progress = Progress { called_at: Unhashed(ctx.monotonic()), ..Progress::default() };
        self.send_attempt(key, progress, operation, ctx);
    }

    fn send_attempt(&mut self, key: u16, mut progress: Progress, operation: Option<OperationId>, ctx: &mut Ctx<'_>) {
        let now = ctx.monotonic();
        if self.breaker.0.is_some_and(|breaker| !breaker.allows_attempt(now)) {
            return self.fail(operation, "circuit breaker open", ctx);
        }
        let Some(index) = self.choose_target(key, progress, ctx) else {
            return self.fail(operation, "no instances available", ctx);
        };

        self.endpoints[index].outstanding += 1;
        let target = &mut self.targets[index];
        target.sent.increment(now);
        let address = target.address;
        self.last_number += 1;

        if self.config.remedies.0.skips_tried_instances {
            progress.tried.0 |= 1 << address.instance;
        }
        if let Some(ejection) = self.config.remedies.0.ejection {
            target.health.0.on_chosen(ejection, now);
        }
        if let Some(breaker) = &mut self.breaker.0 {
            breaker.on_sent(self.last_number);
        }

        self.attempts.push_back(Attempt {
            address,
            key,
            started_at: now,
            progress,
            operation,
            is_sent: false,
            has_ended: false,
        });
        if !self.is_timer_set {
            self.is_timer_set = true;
            ctx.set_timer(Timer::Timeout, self.config.call_timeout);
        }
        let link = &mut self.links[usize::from(address.instance)];
        match link {
            LinkState::Connected => self.send(self.last_number, ctx),
            LinkState::Connecting => {}
            LinkState::Closed => {
                *link = LinkState::Connecting;
                ctx.connect(self.config.node(address.instance), CHANNEL);
            }
        }
    }

    fn first_number(&self) -> u64 {
        self.last_number + 1 - self.attempts.len() as u64
    }

    fn send(&mut self, number: u64, ctx: &mut Ctx<'_>) {
        let index = number - self.first_number();
        let attempt = &mut self.attempts[index as usize];
        attempt.is_sent = true;
        let is_traffic = self.rate > MAX_INDIVIDUAL_RATE && attempt.operation.is_none();
        let call = Message::Call { number, incarnation: attempt.address.incarnation, key: attempt.key, is_traffic };
        ctx.send(self.config.node(attempt.address.instance), call);
    }

    fn on_link(&mut self, peer: NodeId, link: LinkState, ctx: &mut Ctx<'_>) {
        let Some(instance) = self.config.instance(peer) else { return };
        self.links[usize::from(instance)] = link;
        let first_number = self.first_number();
        let is_affected = |attempt: &Attempt| !attempt.has_ended && attempt.address.instance == instance;
        let affected: Vec<u64> = self
            .attempts
            .iter()
            .zip(first_number..)
            .filter(|(attempt, _)| is_affected(attempt))
            .map(|(_, number)| number)
            .collect();
        for number in affected {
            let address = self.attempts[(number - self.first_number()) as usize].address;
            // An instance that was removed while connecting gets no request.
            let is_known = self.targets.iter().any(|target| target.address == address);
            if link == LinkState::Connected && is_known {
                self.send(number, ctx);
            } else if let Some(attempt) = self.end_attempt(number, AttemptOutcome::Failed, ctx) {
                let reason = if attempt.is_sent { "connection lost" } else { "could not connect" };
                self.on_no_answer(attempt, reason, ctx);
            }
        }
    }

    /// Ends an attempt and returns it, unless it has already ended.
    fn end_attempt(&mut self, number: u64, status: AttemptOutcome, ctx: &mut Ctx<'_>) -> Option<Attempt> {
        let index = number.checked_sub(self.first_number())? as usize;
        let attempt = self.attempts.get_mut(index).filter(|attempt| !attempt.has_ended)?;
        attempt.has_ended = true;
        let attempt = attempt.clone();
        while self.attempts.front().is_some_and(|attempt| attempt.has_ended) {
            self.attempts.pop_front();
        }
        if let Some(index) = self.targets.iter().position(|target| target.address == attempt.address) {
            let endpoint = &mut self.endpoints[index];
            endpoint.outstanding = endpoint.outstanding.saturating_sub(1);
            if status != AttemptOutcome::Succeeded {
                self.targets[index].failing.increment(ctx.monotonic());
            }
            self.update_health(index, status, ctx);
        }
        self.update_breaker(number, status, ctx);

        let latency_micros = ctx.monotonic().since(attempt.started_at).0 as u32;
        ctx.output(Output::CallEnded { address: attempt.address, status, latency_micros });
        Some(attempt)
    }

    fn update_health(&mut self, index: usize, outcome: AttemptOutcome, ctx: &mut Ctx<'_>) {
        if self.config.remedies.0.ejection.is_none() {
            return;
        }

        let now = ctx.monotonic();
        let was_ejected = self.is_ejected(&self.targets[index], now);
        self.targets[index].health.0.record(outcome, now);

        let template = match (was_ejected, self.is_ejected(&self.targets[index], now)) {
            (false, true) => "{0} ejects {1} after a failed attempt",
            (true, false) => "{1} has answered a trial, so {0} uses it again",
            _ => return,
        };
        ctx.note(template, [ctx.me().into(), self.config.node(self.targets[index].address.instance).into()]);
    }

    fn update_breaker(&mut self, attempt: u64, outcome: AttemptOutcome, ctx: &mut Ctx<'_>) {
        let Some(breaker) = &mut self.breaker.0 else { return };
        let before = *breaker;
        breaker.record(attempt, outcome != AttemptOutcome::Succeeded, ctx.monotonic());

        let template = match (before, *breaker) {
            (Breaker::Closed { .. }, Breaker::Open { .. }) => {
                "{0} opens its circuit breaker, because half of its attempts fail"
            }
            (Breaker::HalfOpen { .. }, Breaker::Open { .. }) => {
                "{0}'s trial call fails, so its circuit breaker opens again"
            }
            (Breaker::HalfOpen { .. }, Breaker::Closed { .. }) => {
                "{0}'s trial call succeeds, so its circuit breaker closes"
            }
            _ => return,
        };
        ctx.note(template, [ctx.me().into()]);
    }

    fn on_response(&mut self, number: u64, status: Status, ctx: &mut Ctx<'_>) {
        let ending = match status {
            Status::Done => AttemptOutcome::Succeeded,
            Status::Overloaded => AttemptOutcome::Rejected,
            Status::NotFound => AttemptOutcome::Failed,
        };
        let Some(attempt) = self.end_attempt(number, ending, ctx) else {
            self.late_responses += u64::from(status == Status::Done);
            return;
        };
        match status {
            Status::Done => {
                self.succeeded += 1;
                let now = ctx.monotonic();
                self.stats.0.record_success(now.since(attempt.progress.called_at.0), now);
                if let Some(operation) = attempt.operation {
                    self.unanswered.0.retain(|other| *other != operation);
                    ctx.complete(operation, Completion::Ok(Response(attempt.address)));
                }
            }
            Status::Overloaded => self.retry_or_fail(attempt, "overloaded", ctx),
            Status::NotFound => self.retry_or_fail(attempt, "instance not found", ctx),
        }
    }

    fn on_timeout(&mut self, ctx: &mut Ctx<'_>) {
        let now = ctx.monotonic();
        let limit = self.config.call_timeout;
        // Retries that this loop sends are not yet due.
        let last_number = self.last_number;
        let first_number = self.first_number();
        let expired = self
            .attempts
            .iter()
            .zip(first_number..=last_number)
            .take_while(|(attempt, _)| attempt.started_at + limit <= now);
        for number in expired.map(|(_, number)| number).collect::<Vec<u64>>() {
            if let Some(attempt) = self.end_attempt(number, AttemptOutcome::TimedOut, ctx) {
                self.on_no_answer(attempt, "timed out", ctx);
            }
        }
        self.is_timer_set = false;
        if let Some(next) = self.attempts.front() {
            self.is_timer_set = true;
            ctx.set_timer(Timer::Timeout, (next.started_at + limit).since(now));
        }
    }

    fn on_no_answer(&mut self, attempt: Attempt, reason: &'static str, ctx: &mut Ctx<'_>) {
        self.unanswered.0.extend(attempt.operation.filter(|_| attempt.is_sent));
        self.retry_or_fail(attempt, reason, ctx);
    }

    fn retry_or_fail(&mut self, attempt: Attempt, reason: &'static str, ctx: &mut Ctx<'_>) {
        let Attempt { key, mut progress, operation, .. } = attempt;
        let is_budgeted = !self.config.remedies.0.has_no_retry_budget;
        let has_budget = self.retry_budget >= REQUESTS_PER_RETRY || self.config.bugs.no_retry_budget || !is_budgeted;
        let has_tried_all =
            !progress.tried.is_default() && self.targets.iter().all(|target| progress.has_tried(target.address));
        let is_tripped = self.breaker.0.is_some_and(|breaker| !breaker.is_closed());
        if progress.retry_count >= self.config.retries || !has_budget || has_tried_all || is_tripped {
            return self.fail(operation, reason, ctx);
        }

        self.retries += 1;
        if is_budgeted {
            self.retry_budget = self.retry_budget.saturating_sub(REQUESTS_PER_RETRY);
            let Caller { retries, calls, .. } = *self;
            let is_within_budget = retries * REQUESTS_PER_RETRY <= calls + RETRY_BURST * REQUESTS_PER_RETRY;
            ctx.output(Output::Retried { retries, calls, is_within_budget });
        }

        progress.retry_count += 1;
        self.send_attempt(key, progress, operation, ctx);
    }

    /// Ends a request. It is indeterminate if any of its attempts was sent and not answered.
    fn fail(&mut self, operation: Option<OperationId>, reason: &'static str, ctx: &mut Ctx<'_>) {
        self.failed += 1;
        self.stats.0.record_failure(ctx.monotonic());
        if let Some(operation) = operation {
            let may_be_served = self.unanswered.0.contains(&operation);
            self.unanswered.0.retain(|other| *other != operation);
            let failure = if may_be_served { Completion::Indeterminate(reason) } else { Completion::Failed(reason) };
            ctx.complete(operation, failure);
        }
    }
}
