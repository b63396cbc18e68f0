//! Subscriptions and the local cache of instance lists (`ServiceInfoHolder`).
//!
//! A subscriber's lookups are served from the cache, also while no server is reachable. Pushes update it. A 1.x client
//! also polls (`HostReactor.UpdateTask`); a 2.x client does so only if `pull` is set.

use machines::key_value::Word;
use services::{Address, ServiceHost};
use sim::{NodeId, OperationId, Span, Time};
use text::Text;

use super::calls::{ApiRequest, complete};
use super::registry::SERVICE;
use super::{Client, REGISTERED};
use crate::errors::Failure;
use crate::message::Reply;
use crate::naming::ServiceInfo;
use crate::{Ctx, Outcome, Timer, config};

/// After failed polls or empty lists, the poll interval is this much, doubled for each of them, up to the maximum.
const POLL_BACKOFF: Span = Span::seconds(1);
const MAX_POLL_BACKOFF: Span = Span::seconds(60);
const MAX_FAIL_COUNT: u8 = 6;

/// A subscription to one service, with the cached instance list.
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
    fn subscription_mut(&mut self, service: &Word) -> Option<&mut Subscription> {
        self.subscriptions.iter_mut().find(|subscription| subscription.service == *service)
    }

    pub(super) fn subscribe(&mut self, service: Word, operation: Option<OperationId>, ctx: &mut Ctx<'_>) {
        if self.subscription_mut(&service).is_none() {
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

    /// Looks up a subscribed service through the cache (`NacosNamingService.tryToSubscribe`), and any other by a query.
    pub(super) fn look_up(
        &mut self,
        service: Word,
        address: Option<Word>,
        operation: Option<OperationId>,
        ctx: &mut Ctx<'_>,
    ) {
        match self.subscription_mut(&service) {
            Some(Subscription { cached: Some(info), is_registered: true, .. }) => {
                complete(operation, Ok(lookup_outcome(info.clone(), address.as_ref())), ctx);
            }
            subscription_mut => {
                let subscribes = subscription_mut.is_some();
                self.call(ApiRequest::GetInstances { service, address, subscribes }, operation, ctx);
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
        let interval = self.config.poll_interval;
        if let Some(subscription) = self.subscription_mut(service) {
            subscription.is_registered |= subscribes && result.is_ok();
            let has_instances = result.as_ref().is_ok_and(|info| !info.instances.is_empty());
            subscription.fail_count = if has_instances { 0 } else { (subscription.fail_count + 1).min(MAX_FAIL_COUNT) };
            let backoff = POLL_BACKOFF.times(1 << subscription.fail_count).min(MAX_POLL_BACKOFF);
            subscription.next_poll =
                interval.map(|interval| ctx.monotonic() + if has_instances { interval } else { backoff });
            result = result.or_else(|failure| subscription.cached.clone().ok_or(failure));
            self.schedule_poll(ctx);
        }
        result.map(|info| lookup_outcome(info, address))
    }

    pub(super) fn on_push(&mut self, from: NodeId, service: &Word, info: &ServiceInfo, ctx: &mut Ctx<'_>) {
        if self.process_service_info(service, info, ctx) && self.application.is_none() {
            let args = [ctx.me().into(), from.into(), Text::verbatim(service).into(), info.text().into()];
            ctx.report("{0} receives a push from {1} for {2}: {3}", args);
        }
    }

    /// Updates the cache and returns whether it changed (`ServiceInfoHolder.processServiceInfo`).
    fn process_service_info(&mut self, service: &Word, info: &ServiceInfo, ctx: &mut Ctx<'_>) -> bool {
        let is_ignored = self.config.push_empty_protection && !info.is_valid();
        let Some(subscription) =
            self.subscription_mut(service).filter(|subscription| subscription.cached.as_ref() != Some(info))
        else {
            return false;
        };
        if is_ignored {
            if subscription.cached.is_some() {
                ctx.mark_as(config::EMPTY_LIST_IGNORED, "empty list of {0} ignored", [Text::verbatim(service).into()]);
            }
            return false;
        }
        subscription.cached = Some(info.clone());
        if **service == *SERVICE && self.is_caller() {
            let instances = info
                .selected()
                .filter_map(|subscription| Some((Address::parse(&subscription.address)?, subscription.weight.0)));
            self.set_weighted_instances(instances.collect(), ctx);
        }
        true
    }

    fn schedule_poll(&self, ctx: &mut Ctx<'_>) {
        if let Some(next) = self.subscriptions.iter().filter_map(|subscription| subscription.next_poll).min() {
            ctx.set_timer(Timer::Poll, next.since(ctx.monotonic()));
        }
    }

    /// A 1.x poll also renews the subscription at the server that responds.
    pub(super) fn poll_subscriptions(&mut self, ctx: &mut Ctx<'_>) {
        let now = ctx.monotonic();
        let due = self.subscriptions.iter_mut().filter_map(|subscription| {
            subscription.next_poll.take_if(|at| *at <= now).map(|_| subscription.service.clone())
        });
        for service in due.collect::<Vec<Word>>() {
            self.call(ApiRequest::GetInstances { service, address: None, subscribes: !self.config.is_grpc }, None, ctx);
        }
        self.schedule_poll(ctx);
    }
}
