//! Subscriptions and the local cache of instance lists (`ServiceInfoHolder`).
//!
//! A subscriber's lookups are served from the cache, also while no server is reachable. Pushes update it. A 1.x client
//! also polls (`HostReactor.UpdateTask`); a 2.x client does so only if `pull` is set.

use machines::key_value::Word;
use services::{Address, ServiceHost};
use sim::{NodeId, OperationId, Span, Time};
use text::Text;

use super::calls::{Api, complete};
use super::service::SERVICE;
use super::{Client, REGISTERED};
use crate::errors::Failure;
use crate::message::Reply;
use crate::naming::ServiceInfo;
use crate::{Ctx, Outcome, Timer, config};

/// After failed polls or empty lists, the poll interval is this much, doubled for each of them, up to the maximum.
const POLL_BACKOFF: Span = Span::seconds(1);
const MAX_POLL_BACKOFF: Span = Span::seconds(60);
const MAX_FAIL_COUNT: u8 = 6;

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Subscription {
    pub service: Word,
    pub cached: Option<ServiceInfo>,
    /// Whether the server has confirmed it on the current connection.
    pub(super) is_registered: bool,
    next_poll: Option<Time>,
    fail_count: u8,
}

/// The result of a lookup: the list, or whether `address` is a healthy instance in it.
fn lookup_outcome(info: ServiceInfo, address: Option<&Word>) -> Outcome {
    let Some(address) = address else { return Outcome::Instances(info) };
    let is_listed = info.instances.iter().any(|instance| instance.is_healthy && instance.address == *address);
    Outcome::Value(is_listed.then(|| REGISTERED.into()))
}

impl Client {
    fn subscription(&mut self, service: &Word) -> Option<&mut Subscription> {
        self.subscriptions.iter_mut().find(|one| one.service == *service)
    }

    pub(super) fn subscribe(&mut self, service: Word, operation: Option<OperationId>, ctx: &mut Ctx<'_>) {
        if self.subscription(&service).is_none() {
            let service = service.clone();
            self.subscriptions.push(Subscription {
                service,
                cached: None,
                is_registered: false,
                next_poll: None,
                fail_count: 0,
            });
        }
        self.look_up(service, None, operation, ctx);
    }

    /// `NacosNamingService.tryToSubscribe` for a subscribed service, and a query for any other.
    pub(super) fn look_up(
        &mut self,
        service: Word,
        address: Option<Word>,
        operation: Option<OperationId>,
        ctx: &mut Ctx<'_>,
    ) {
        match self.subscription(&service) {
            Some(Subscription { cached: Some(info), is_registered: true, .. }) => {
                complete(operation, Ok(lookup_outcome(info.clone(), address.as_ref())), ctx);
            }
            subscription => {
                let subscribes = subscription.is_some();
                self.call(Api::GetInstances { service, address, subscribes }, operation, ctx);
            }
        }
    }

    pub(super) fn on_instances_reply(
        &mut self,
        service: &Word,
        address: Option<&Word>,
        subscribes: bool,
        reply: Reply,
        ctx: &mut Ctx<'_>,
    ) -> Result<Outcome, Failure> {
        let mut result = match reply {
            Reply::Instances(info) => Ok(info),
            Reply::Failed(failure) => Err(Failure::rejected(failure.message)),
            _ => Ok(ServiceInfo::default()),
        };
        if let Ok(info) = &result {
            self.process_service_info(service, info, ctx);
        }
        let interval = self.config.pull;
        if let Some(one) = self.subscription(service) {
            one.is_registered |= subscribes && result.is_ok();
            let has_instances = result.as_ref().is_ok_and(|info| !info.instances.is_empty());
            one.fail_count = if has_instances { 0 } else { (one.fail_count + 1).min(MAX_FAIL_COUNT) };
            let backoff = POLL_BACKOFF.times(1 << one.fail_count).min(MAX_POLL_BACKOFF);
            one.next_poll = interval.map(|interval| ctx.monotonic() + if has_instances { interval } else { backoff });
            result = result.or_else(|failure| one.cached.clone().ok_or(failure));
            self.schedule_poll(ctx);
        }
        result.map(|info| lookup_outcome(info, address))
    }

    pub(super) fn on_push(&mut self, from: NodeId, service: &Word, info: &ServiceInfo, ctx: &mut Ctx<'_>) {
        if self.process_service_info(service, info, ctx) && self.part.is_none() {
            let args = [ctx.me().into(), from.into(), Text::verbatim(service).into(), info.text().into()];
            ctx.report("{0} receives a push from {1} for {2}: {3}", args);
        }
    }

    /// Updates the cache and returns whether it changed (`ServiceInfoHolder.processServiceInfo`).
    fn process_service_info(&mut self, service: &Word, info: &ServiceInfo, ctx: &mut Ctx<'_>) -> bool {
        let is_ignored = self.config.push_empty_protection && !info.is_valid();
        let Some(one) = self.subscription(service).filter(|one| one.cached.as_ref() != Some(info)) else {
            return false;
        };
        if is_ignored {
            if one.cached.is_some() {
                ctx.mark_as(config::IGNORED, "empty list of {0} ignored", [Text::verbatim(service).into()]);
            }
            return false;
        }
        one.cached = Some(info.clone());
        if **service == *SERVICE && self.is_caller() {
            let instances = info.selected().filter_map(|one| Some((Address::parse(&one.address)?, one.weight.0)));
            self.set_weighted_instances(instances.collect(), ctx);
        }
        true
    }

    fn schedule_poll(&self, ctx: &mut Ctx<'_>) {
        if let Some(next) = self.subscriptions.iter().filter_map(|one| one.next_poll).min() {
            ctx.set_timer(Timer::Pull, next.since(ctx.monotonic()));
        }
    }

    /// A 1.x poll also renews the subscription at the server that responds.
    pub(super) fn poll_subscriptions(&mut self, ctx: &mut Ctx<'_>) {
        let now = ctx.monotonic();
        let due = self
            .subscriptions
            .iter_mut()
            .filter_map(|one| one.next_poll.take_if(|at| *at <= now).map(|_| one.service.clone()));
        for service in due.collect::<Vec<Word>>() {
            self.call(Api::GetInstances { service, address: None, subscribes: !self.config.is_grpc }, None, ctx);
        }
        self.schedule_poll(ctx);
    }
}
