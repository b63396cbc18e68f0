//! The agent of an instance, a caller or a scaler: it offers the instance, and a caller is told of the healthy ones.

use machines::key_value::Word;
use services::{Address, Carrier, Part, Role};

use super::{Client, Purpose, What};
use crate::store::{Registration, Request};
use crate::{Consul, Ctx};

/// What all instances offer.
pub const SERVICE: &str = "app";

impl Carrier for Client {
    type System = Consul;

    fn carried(&mut self) -> &mut Option<Box<Part>> {
        &mut self.part
    }

    fn register_instance(&mut self, address: Address, ctx: &mut Ctx<'_>) {
        let address: Word = address.to_string().into();
        if self.config.services.flaws.registers_for_good {
            let registration = Registration { service: SERVICE.into(), address, is_passing: true };
            self.ask(What::Log(Request::Register { host: self.stranger(), registration }), Purpose::Sync, ctx);
        } else {
            self.offer(SERVICE.into(), address, ctx);
        }
    }

    fn deregister_instance(&mut self, _: Address, ctx: &mut Ctx<'_>) {
        if self.config.services.flaws.registers_for_good {
            let request = Request::Deregister { host: self.stranger(), service: SERVICE.into() };
            self.ask(What::Log(request), Purpose::Sync, ctx);
        } else {
            self.withdraw(SERVICE, ctx);
        }
    }

    /// The agent stays, and still has to tell the catalog.
    fn end_process(&mut self, _: &mut Ctx<'_>) {}
}

impl Client {
    pub fn take_part(&mut self, role: Role, ctx: &mut Ctx<'_>) {
        self.carry(role, self.config.services, ctx);
        if role == Role::Caller {
            self.follow(Request::Instances { service: SERVICE.into(), is_healthy: true }, ctx);
        }
    }

    /// A host in the catalog that has no agent, so that nobody looks after it.
    fn stranger(&self) -> Word {
        format!("external-{}", self.name).into()
    }
}
