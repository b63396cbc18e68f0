//! The agent on the node of a service instance, caller or scaler. It registers the instance, or watches the healthy
//! ones.

use services::{Address, Application, Role, ServiceHost};

use super::Client;
use crate::store::{Registration, Request};
use crate::{Consul, Ctx};

/// The service that all instances register.
pub const SERVICE: &str = "app";

impl ServiceHost for Client {
    type System = Consul;

    fn application(&mut self) -> &mut Option<Box<Application>> {
        &mut self.application
    }

    fn register_instance(&mut self, address: Address, ctx: &mut Ctx<'_>) {
        // An external node has no agent, so neither gossip nor anti-entropy ever updates it.
        let is_external = self.config.services.bugs.registers_for_good;
        let node = if is_external { format!("external-{}", self.name).into() } else { self.name.clone() };
        let registration =
            Registration { service: SERVICE.into(), address: address.to_string().into(), is_passing: true };
        self.add_service(&node, registration, ctx);
    }

    fn deregister_instance(&mut self, _: Address, ctx: &mut Ctx<'_>) {
        self.update_service(SERVICE, None, ctx);
    }

    /// The agent outlives the instance's process.
    fn end_process(&mut self, _: &mut Ctx<'_>) {}
}

impl Client {
    /// Runs an instance, a caller or a scaler on this node. A caller starts its watch on the healthy instances.
    pub fn start_application(&mut self, role: Role, ctx: &mut Ctx<'_>) {
        self.boot_application(role, self.config.services, ctx);
        if role == Role::Caller {
            self.watch(Request::Instances { service: SERVICE.into(), passing_only: true }, ctx);
        }
    }
}
