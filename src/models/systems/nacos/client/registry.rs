//! The client inside an instance, a caller or a scaler. All instances register under one service, to which callers
//! subscribe.

use raft::message::CLIENT_CHANNEL;
use services::{Address, Application, Role, ServiceHost};
use text::Text;

use super::Client;
use super::calls::complete;
use crate::errors::{self, Failure};
use crate::naming::{Instance, Weight};
use crate::{Ctx, Nacos, Timer};

/// The service under which all instances register.
pub const SERVICE: &str = "app";

impl ServiceHost for Client {
    type System = Nacos;

    fn application(&mut self) -> &mut Option<Box<Application>> {
        &mut self.application
    }

    fn register_instance(&mut self, address: Address, ctx: &mut Ctx<'_>) {
        if self.config.is_beat_valid() {
            self.register(SERVICE.into(), self.instance(address), self.registers_persistent(), None, ctx);
        } else {
            ctx.report("{0} cannot register: {1}", [ctx.me().into(), Text::verbatim(errors::INVALID_BEAT).into()]);
        }
    }

    fn deregister_instance(&mut self, address: Address, ctx: &mut Ctx<'_>) {
        self.deregister(SERVICE.into(), self.instance(address), self.registers_persistent(), None, ctx);
    }

    /// The client ends with the instance's process. The next process starts a new one.
    fn end_process(&mut self, ctx: &mut Ctx<'_>) {
        for call in self.take_calls(|_| true, ctx) {
            complete(call.operation, Err(Failure::indeterminate(errors::UNAVAILABLE)), ctx);
        }
        self.config.raft.server_ids().for_each(|server| ctx.close(server, CLIENT_CHANNEL));
        for timer in [Timer::KeepAlive, Timer::Reconnect, Timer::Beat] {
            ctx.cancel_timer(timer);
        }
        let fresh = Client::boot(self.config, std::mem::take(&mut self.snapshot), ctx);
        *self = Client { application: self.application.take(), ..fresh };
    }
}

impl Client {
    /// Runs an instance, a caller or a scaler in this process. A caller subscribes to [`SERVICE`].
    pub fn start_application(&mut self, role: Role, ctx: &mut Ctx<'_>) {
        self.boot_application(role, self.config.services, ctx);
        if role == Role::Caller {
            self.subscribe(SERVICE.into(), None, ctx);
        }
    }

    fn instance(&self, address: Address) -> Instance {
        let config = self.config.services;
        let weight = Weight(config.weight(address.instance));
        Instance { is_checked: !config.bugs.registers_for_good, ..Instance::new(address.to_string(), weight) }
    }

    /// Whether the node's process listens at `address`. A restarted instance has a new one.
    pub(super) fn listens_at(&self, address: &str) -> bool {
        match self.application.as_deref() {
            Some(Application::Instance(instance)) => instance.is_listening() && instance.address.to_string() == address,
            _ => true,
        }
    }

    fn registers_persistent(&self) -> bool {
        self.config.is_persistent || self.config.services.bugs.registers_for_good
    }
}
