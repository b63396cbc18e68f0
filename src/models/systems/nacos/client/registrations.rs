//! Registering instances, and keeping them registered: by redo in 2.x (`NamingGrpcRedoService`) and by heartbeats in
//! 1.x (`BeatReactor`).
//!
//! Both record an ephemeral instance before they send it, so a registration that fails still takes effect later. The
//! SDK does not redo persistent registrations; a service instance retries its own.

use machines::key_value::Word;
use sim::{OperationId, Span};

use super::Client;
use super::calls::ApiRequest;
use super::rpc::Status;
use crate::errors::Failure;
use crate::message::Reply;
use crate::naming::Instance;
use crate::{Ctx, Outcome, Timer};

/// The period of the redo task (`redoDelayTime`).
const REDO_INTERVAL: Span = Span::seconds(3);

/// An instance that the client keeps registered, or still has to deregister (`InstanceRedoData`).
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Registration {
    pub service: Word,
    pub instance: Instance,
    pub is_persistent: bool,
    /// Whether the application wants it to be registered.
    pub is_expected: bool,
    /// Whether a server has confirmed it, on the current connection if it is ephemeral.
    pub is_registered: bool,
    /// Whether redo and heartbeats cover it. False only with the seeded bug `redo_only_after_success`.
    is_cached: bool,
}

impl Registration {
    /// Whether `api` registers, renews or deregisters this instance.
    fn matches(&self, api: &ApiRequest) -> bool {
        let (service, is_persistent) = match api {
            ApiRequest::Register { service, is_persistent, .. }
            | ApiRequest::Deregister { service, is_persistent, .. } => (service, *is_persistent),
            ApiRequest::Beat { service, .. } => (service, false),
            _ => return false,
        };
        self.service == *service && self.is_persistent == is_persistent
    }
}

impl Client {
    pub(super) fn register(
        &mut self,
        service: Word,
        instance: Instance,
        is_persistent: bool,
        operation: Option<OperationId>,
        ctx: &mut Ctx<'_>,
    ) {
        let api = ApiRequest::Register { service: service.clone(), instance: instance.clone(), is_persistent };
        let is_cached = is_persistent || !self.config.bugs.redo_only_after_success;
        self.registrations.retain(|registration| !registration.matches(&api));
        self.registrations.push(Registration {
            service,
            instance,
            is_persistent,
            is_expected: true,
            is_registered: false,
            is_cached,
        });
        if !self.config.is_grpc && !is_persistent {
            self.schedule_beat(ctx);
        }
        self.call(api, operation, ctx);
    }

    pub(super) fn deregister(
        &mut self,
        service: Word,
        instance: Instance,
        is_persistent: bool,
        operation: Option<OperationId>,
        ctx: &mut Ctx<'_>,
    ) {
        let beat = |api: &ApiRequest| matches!(api, ApiRequest::Beat { service: other, .. } if *other == service && !is_persistent);
        self.take_calls(|call| beat(&call.api), ctx);
        let api = ApiRequest::Deregister { service, instance, is_persistent };
        for registration in self.registrations.iter_mut().filter(|registration| registration.matches(&api)) {
            registration.is_expected = false;
        }
        self.call(api, operation, ctx);
    }

    pub(super) fn on_registration_reply(
        &mut self,
        api: &ApiRequest,
        reply: &Reply,
        is_command: bool,
    ) -> Result<Outcome, Failure> {
        let mut result = match reply {
            Reply::Failed(failure) => Err(*failure),
            _ => Ok(Outcome::Done),
        };
        let Some(index) = self.registrations.iter().position(|registration| registration.matches(api)) else {
            return result;
        };
        let is_deregistration = matches!(api, ApiRequest::Deregister { .. });
        let registration = &mut self.registrations[index];
        match &mut result {
            Ok(_) => (registration.is_registered, registration.is_cached) = (!is_deregistration, true),
            Err(_) if registration.is_persistent && is_command => {
                (registration.is_expected, registration.is_registered) = (false, false)
            }
            Err(failure) => {
                // Redo, the next heartbeat or the lack of heartbeats will complete it.
                failure.may_apply |= registration.is_cached;
                // The instance was registered again meanwhile, and this request may have undone that.
                registration.is_registered &= !(is_deregistration && registration.is_expected);
            }
        }
        // 1.x stops the heartbeats and does not repeat a deregistration.
        let is_finished = !registration.is_registered || !self.config.is_grpc && !registration.is_persistent;
        if !registration.is_expected && is_finished {
            self.registrations.remove(index);
        }
        result
    }

    /// Marks ephemeral instances and subscriptions as unconfirmed (`NamingGrpcRedoService.onDisConnect`).
    pub(super) fn mark_for_redo(&mut self) {
        self.registrations.iter_mut().for_each(|registration| registration.is_registered &= registration.is_persistent);
        self.registrations.retain(|registration| registration.is_expected || registration.is_registered);
        if !self.config.bugs.no_subscriber_redo {
            self.subscriptions.iter_mut().for_each(|registration| registration.is_registered = false);
        }
    }

    /// The requests that the next run of the redo task would send.
    fn redo_requests(&self) -> Vec<ApiRequest> {
        let is_grpc = self.config.is_grpc;
        let needs_redo = |registration: &&Registration| {
            let is_covered = registration.is_cached && (is_grpc || registration.is_persistent);
            is_covered
                && registration.is_expected != registration.is_registered
                && !self.has_pending_call(|api| registration.matches(api))
        };
        let instances = self.registrations.iter().filter(needs_redo).cloned().map(|registration| {
            let Registration { service, instance, is_persistent, .. } = registration;
            if registration.is_expected {
                ApiRequest::Register { service, instance, is_persistent }
            } else {
                ApiRequest::Deregister { service, instance, is_persistent }
            }
        });
        let subscriptions = self
            .subscriptions
            .iter()
            .filter(|registration| is_grpc && !registration.is_registered)
            .map(|registration| ApiRequest::GetInstances {
                service: registration.service.clone(),
                address: None,
                subscribes: true,
            })
            .filter(|request| !self.has_pending_call(|api| api == request));
        instances.chain(subscriptions).collect()
    }

    /// The redo task runs every 3 s from the client's start. Runs that have nothing to do are not simulated.
    pub(super) fn schedule_redo(&self, ctx: &mut Ctx<'_>) {
        if !self.redo_requests().is_empty() {
            let elapsed = ctx.monotonic().since(self.started_at).0 % REDO_INTERVAL.0;
            ctx.set_timer(Timer::Redo, Span(REDO_INTERVAL.0 - elapsed));
        }
    }

    /// Repeats the unconfirmed registrations, deregistrations and subscriptions (`RedoScheduledTask.run`).
    pub(super) fn redo(&mut self, ctx: &mut Ctx<'_>) {
        if self.config.is_grpc && self.rpc.status != Status::Running {
            return;
        }
        for api in self.redo_requests() {
            self.call(api, None, ctx);
        }
    }

    /// A heartbeat carries the whole instance, so it also registers it if the server does not have it.
    pub(super) fn send_beats(&mut self, ctx: &mut Ctx<'_>) {
        if self.config.is_grpc {
            return;
        }
        for registration in self.registrations.clone() {
            if registration.is_expected
                && registration.is_cached
                && !registration.is_persistent
                && !self.has_pending_call(|api| registration.matches(api))
            {
                self.call(
                    ApiRequest::Beat { service: registration.service, instance: registration.instance },
                    None,
                    ctx,
                );
            }
        }
    }
}
