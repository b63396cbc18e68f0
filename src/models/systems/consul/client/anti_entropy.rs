//! The agent's local services (`agent/local`) and their synchronization with the catalog (`agent/ae`).
//!
//! The agent is the source of truth. It writes each change to the catalog once. A periodic full sync repairs failed
//! writes and reverts any other write for its node.

use machines::key_value::Word;
use sim::{Completion, OperationId, Span};

use super::Client;
use super::requests::Purpose;
use crate::disk::{Record, SERVICES_FILE};
use crate::rpc::{Consistency, Method, Rpc, RpcError, random_stagger};
use crate::store::{Registration, ReplyBody, Request, StoreReply};
use crate::{Ctx, Operation, Outcome, Timer, config};

/// A full sync starts within this time after a server joins or a leader is elected (`serverUpIntv`).
const SERVER_UP_INTERVAL: Span = Span::seconds(3);
/// A failed full sync is retried after one to two times this interval (`retryFailIntv`).
const RETRY_FAIL_INTERVAL: Span = Span::seconds(15);

/// The agent's services, and the progress of their synchronization (`local.State`).
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub struct LocalState {
    pub services: Vec<LocalService>,
    /// Whether the pending writes belong to a full sync.
    is_full_sync: bool,
    /// Whether the timer has been brought forward by a server event.
    is_triggered: bool,
    /// Whether another full sync starts when the read of the current one ends.
    is_sync_due: bool,
    /// `register` operations, which return when their service's write has succeeded or failed.
    pending_registrations: Vec<(Word, OperationId)>,
}

/// A service that is registered with the agent (`local.ServiceState`).
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct LocalService {
    /// The catalog node: the agent's own, except with the seeded bug `registers_for_good`.
    node: Word,
    pub registration: Registration,
    /// The service is kept only until it has been removed from the catalog.
    pub is_deleted: bool,
    pub is_in_sync: bool,
}

impl LocalService {
    fn new(node: &Word, registration: Registration) -> LocalService {
        LocalService { node: node.clone(), registration, is_deleted: false, is_in_sync: false }
    }

    /// The write that brings the catalog in line with this entry.
    fn request(&self) -> Request {
        let node = self.node.clone();
        if self.is_deleted {
            Request::Deregister { node, service: self.registration.service.clone() }
        } else {
            Request::Register { node, registration: self.registration.clone() }
        }
    }
}

impl LocalState {
    /// Restores the services from the data directory (`loadServices`).
    pub fn load(node: &Word, services: &[Registration]) -> LocalState {
        let services = services.iter().map(|registration| LocalService::new(node, registration.clone())).collect();
        LocalState { services, ..LocalState::default() }
    }

    /// The services that the catalog should list for a node.
    pub fn registered(&self, node: &str) -> impl Iterator<Item = &Registration> + Clone {
        let is_registered = move |local: &&LocalService| !local.is_deleted && *local.node == *node;
        self.services.iter().filter(is_registered).map(|local| &local.registration)
    }

    fn find_mut(&mut self, service: &str) -> Option<&mut LocalService> {
        self.services.iter_mut().find(|local| *local.registration.service == *service)
    }
}

/// The service that an anti-entropy write is about.
fn service_of(rpc: &Rpc) -> Option<&Word> {
    match &rpc.method {
        Method::Store(Request::Register { registration, .. }) => Some(&registration.service),
        Method::Store(Request::Deregister { service, .. }) => Some(service),
        _ => None,
    }
}

impl Client {
    /// Registers a service. A check starts as critical. The operation succeeds even if the catalog cannot be reached.
    pub(super) fn register(&mut self, service: Word, has_check: bool, ctx: &mut Ctx<'_>) {
        let operation = ctx.invoke(Operation::Register { service: service.clone(), has_check });
        self.local.pending_registrations.push((service.clone(), operation));
        let name = self.name.clone();
        self.add_service(&name, Registration { service, address: name.clone(), is_passing: !has_check }, ctx);
        self.persist_services(ctx);
    }

    pub(super) fn add_service(&mut self, node: &Word, registration: Registration, ctx: &mut Ctx<'_>) {
        self.local.services.retain(|local| local.registration.service != registration.service);
        self.local.services.push(LocalService::new(node, registration));
        self.sync_changes(ctx);
    }

    /// Sets the state of a service's check, or deregisters the service if `is_passing` is `None`.
    pub(super) fn update_service(&mut self, service: &str, is_passing: Option<bool>, ctx: &mut Ctx<'_>) {
        let Some(local) = self.local.find_mut(service).filter(|local| !local.is_deleted) else {
            return ctx.note("{0} has no local service {1}", [ctx.me().into(), service.into()]);
        };
        if is_passing == Some(local.registration.is_passing) {
            return;
        }
        match is_passing {
            Some(is_passing) => local.registration.is_passing = is_passing,
            None => local.is_deleted = true,
        }
        local.is_in_sync = false;
        self.persist_services(ctx);
        self.sync_changes(ctx);
    }

    /// Saves the services that the script registered. A service instance registers itself at each start, with a new
    /// address.
    fn persist_services(&self, ctx: &mut Ctx<'_>) {
        let services = self.local.registered(&self.name).filter(|registration| registration.address == self.name);
        ctx.write(Record::Services(services.cloned().collect()));
        ctx.sync(SERVICES_FILE);
    }

    /// Writes every service that is out of sync, unless a write for it is pending (`SyncChanges`).
    fn sync_changes(&mut self, ctx: &mut Ctx<'_>) {
        let is_pending = |local: &LocalService| {
            let mut writes = self.calls.iter().filter(|call| call.purpose == Purpose::SyncService);
            writes.any(|call| service_of(&call.rpc) == Some(&local.registration.service))
        };
        let changed = self.local.services.iter().filter(|local| !local.is_in_sync && !is_pending(local));
        for request in changed.map(LocalService::request).collect::<Vec<Request>>() {
            self.call(request.into(), Purpose::SyncService, ctx);
        }
        self.local.is_full_sync &= self.calls.iter().any(|call| call.purpose == Purpose::SyncService);
    }

    pub(super) fn on_service_synced(&mut self, rpc: &Rpc, is_ok: bool, ctx: &mut Ctx<'_>) {
        let Some(service) = service_of(rpc) else { return };
        if let Some(local) = self.local.find_mut(service) {
            let request = local.request();
            if rpc.method != Method::Store(request.clone()) {
                // The service changed while this write was pending.
                local.is_in_sync = false;
                return self.call(request.into(), Purpose::SyncService, ctx);
            }
            local.is_in_sync = is_ok;
        }
        self.local.services.retain(|local| !(local.is_deleted && local.is_in_sync));
        self.local.pending_registrations.retain(|(other, operation)| {
            if other == service {
                ctx.complete(*operation, Completion::Ok(Outcome::Done));
            }
            other != service
        });
        if !is_ok && self.local.is_full_sync {
            self.schedule_full_sync(RETRY_FAIL_INTERVAL, ctx);
        }
        self.local.is_full_sync &= self.calls.iter().any(|call| call.purpose == Purpose::SyncService);
    }

    /// Sets the timer to between one and two intervals, unless a server event has set it to less.
    fn schedule_full_sync(&mut self, interval: Span, ctx: &mut Ctx<'_>) {
        if !self.local.is_triggered {
            let delay = interval + random_stagger("anti-entropy", interval, ctx);
            ctx.set_timer(Timer::AntiEntropy, delay);
        }
    }

    /// A server joined or a leader was elected (`ServerUp`).
    pub(super) fn on_server_up(&mut self, ctx: &mut Ctx<'_>) {
        if !std::mem::replace(&mut self.local.is_triggered, true) {
            let delay = random_stagger("server up", SERVER_UP_INTERVAL, ctx);
            ctx.set_timer(Timer::AntiEntropy, delay);
        }
    }

    /// Starts a full sync by reading the node's services from the catalog (`SyncFull`).
    pub(super) fn sync_full(&mut self, ctx: &mut Ctx<'_>) {
        self.local.is_triggered = false;
        self.schedule_full_sync(self.config.sync_interval, ctx);
        self.local.is_sync_due = self.calls.iter().any(|call| call.purpose == Purpose::SyncFull);
        if !self.local.is_sync_due {
            let rpc = Rpc { consistency: Consistency::Stale, ..Request::NodeServices(self.name.clone()).into() };
            self.call(rpc, Purpose::SyncFull, ctx);
        }
    }

    /// Compares the catalog with the local services and writes the differences (`updateSyncState`).
    pub(super) fn update_sync_state(&mut self, result: Result<StoreReply, RpcError>, ctx: &mut Ctx<'_>) {
        let is_sync_due = std::mem::take(&mut self.local.is_sync_due);
        let Ok(StoreReply { body: ReplyBody::NodeServices(remote), .. }) = result else {
            return if is_sync_due { self.sync_full(ctx) } else { self.schedule_full_sync(RETRY_FAIL_INTERVAL, ctx) };
        };
        let mut has_drifted = false;
        for local in self.local.services.iter_mut().filter(|local| local.node == self.name && !local.is_deleted) {
            let is_in_sync = remote.contains(&local.registration);
            has_drifted |= local.is_in_sync && !is_in_sync;
            local.is_in_sync = is_in_sync;
        }
        for registration in remote {
            if self.local.find_mut(&registration.service).is_none() {
                has_drifted = true;
                self.local
                    .services
                    .push(LocalService { is_deleted: true, ..LocalService::new(&self.name, registration) });
            }
        }
        if has_drifted {
            ctx.note("anti-entropy on {0} corrects the catalog to match its local services", [ctx.me().into()]);
            ctx.mark(config::CATALOG_CORRECTED);
        }
        self.local.is_full_sync = true;
        self.sync_changes(ctx);
    }
}
