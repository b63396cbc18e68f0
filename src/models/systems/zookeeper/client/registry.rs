//! Service discovery, as in Curator's `ServiceDiscovery`: an instance is an ephemeral znode, and a caller caches the
//! list.

use services::{Address, Application, Role, ServiceHost};

use super::Client;
use super::queue::Origin;
use crate::tree::{CreateMode, ErrorCode, Request, Response};
use crate::{Ctx, ZooKeeper};

/// The parent of the instances' znodes.
pub const BASE_PATH: &str = "/app";

/// The instance that is registered at `path`.
pub fn instance_address(path: &str) -> Option<Address> {
    Address::parse(path.strip_prefix(BASE_PATH)?.strip_prefix('/')?)
}

impl ServiceHost for Client {
    type System = ZooKeeper;

    fn application(&mut self) -> &mut Option<Box<Application>> {
        &mut self.application
    }

    fn register_instance(&mut self, address: Address, ctx: &mut Ctx<'_>) {
        if self.is_pending(Origin::Register) {
            return;
        }
        let config = self.config.services;
        let mode = if config.bugs.registers_for_good { CreateMode::Persistent } else { CreateMode::Ephemeral };
        let weight = config.weight(address.instance).to_string();
        self.submit(Request::create(&format!("{BASE_PATH}/{address}"), weight.as_str(), mode), Origin::Register, ctx);
    }

    fn deregister_instance(&mut self, address: Address, ctx: &mut Ctx<'_>) {
        self.queue.retain(|packet| packet.origin != Origin::Register);
        let path = format!("{BASE_PATH}/{address}").into();
        self.submit(Request::Delete { path, version: None }, Origin::Deregister, ctx);
    }

    fn end_process(&mut self, ctx: &mut Ctx<'_>) {
        self.close_session(ctx);
    }
}

impl Client {
    /// Runs an instance, a caller or a scaler in this process.
    pub fn start_application(&mut self, role: Role, ctx: &mut Ctx<'_>) {
        self.boot_application(role, self.config.services, ctx);
        self.use_curator(ctx);
        self.start_service(ctx);
    }

    /// Starts the caller's cache or registers the instance: at boot, and after `close`.
    pub(super) fn start_service(&mut self, ctx: &mut Ctx<'_>) {
        if self.is_caller() {
            self.start_cache(BASE_PATH.into(), true, ctx);
        }
        self.reregister_instance(ctx);
    }

    /// Registers a running instance again. Called on every reconnect (`ServiceDiscoveryImpl.reRegisterServices`).
    pub(super) fn reregister_instance(&mut self, ctx: &mut Ctx<'_>) {
        if let Some(address) = self.application.as_ref().and_then(|application| application.serving_address()) {
            self.register_instance(address, ctx);
        }
    }

    pub(super) fn on_registered(&mut self, response: &Response, ctx: &mut Ctx<'_>) {
        match response {
            Response::Refused(ErrorCode::NoNode) => {
                self.submit(Request::create(BASE_PATH, "", CreateMode::Persistent), Origin::RegisterParent, ctx);
            }
            // The znode may belong to the previous session, so it is replaced (`internalRegisterService`).
            Response::Refused(ErrorCode::NodeExists) if !self.session.has_instance => {
                if let Some(address) = self.application.as_ref().and_then(|application| application.serving_address()) {
                    self.deregister_instance(address, ctx);
                    self.register_instance(address, ctx);
                }
            }
            Response::Refused(_) => {}
            _ => self.session.has_instance = true,
        }
    }

    /// Passes the cached list of instances to the caller.
    pub(super) fn update_caller(&mut self, ctx: &mut Ctx<'_>) {
        if !self.is_caller() {
            return;
        }
        let names = self.caches.iter().find(|cache| &*cache.path == BASE_PATH).and_then(|cache| cache.value.as_ref());
        let instances = names.into_iter().flatten().filter_map(|name| Address::parse(name)).collect();
        self.set_instances(instances, ctx);
    }
}
