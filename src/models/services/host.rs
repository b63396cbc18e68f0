//! The registry's client as the host of an [`Application`]: it registers an instance and gives a caller its list.

use sim::{Context, Embeds, EmbedsInput, EmbedsOutput, Event};

use super::message::CHANNEL;
use super::{Address, Application, Config, Ctx, Output, Role, ServiceSystem};

pub type HostCtx<'a, C> = Context<'a, <C as ServiceHost>::System>;

/// A registry client that runs an [`Application`] in its process.
pub trait ServiceHost {
    type System: ServiceSystem;

    /// The hosted application; `None` for a plain client.
    fn application(&mut self) -> &mut Option<Box<Application>>;

    /// Registers an instance that has become ready.
    fn register_instance(&mut self, address: Address, ctx: &mut HostCtx<'_, Self>);

    /// Deregisters an instance that is draining.
    fn deregister_instance(&mut self, address: Address, ctx: &mut HostCtx<'_, Self>);

    /// Called when the instance's process, which includes this client, has exited.
    fn end_process(&mut self, ctx: &mut HostCtx<'_, Self>);

    /// Boots the application for `role`.
    fn boot_application(&mut self, role: Role, config: Config, ctx: &mut HostCtx<'_, Self>) {
        let mut application = None;
        ctx.embed(|ctx| application = Some(Box::new(Application::boot(role, config, ctx))), |_, _| {});
        *self.application() = application;
    }

    /// Passes an event to the application, or returns it if it is for the registry's client.
    fn dispatch_to_application(
        &mut self,
        event: Event<Self::System>,
        ctx: &mut HostCtx<'_, Self>,
    ) -> Option<Event<Self::System>> {
        if self.application().is_none() {
            return Some(event);
        }
        let service_event = match &event {
            Event::Message { from, body } => {
                Self::System::as_message(body).map(|body| Event::Message { from: *from, body: *body })
            }
            Event::Timer(timer) => Self::System::as_timer(timer).map(|timer| Event::Timer(*timer)),
            Event::Input(input) => Self::System::as_input(input).map(|input| Event::Input(input.clone())),
            Event::Connected { peer, channel: CHANNEL } => Some(Event::Connected { peer: *peer, channel: CHANNEL }),
            Event::Disconnected { peer, channel: CHANNEL, reason } => {
                Some(Event::Disconnected { peer: *peer, channel: CHANNEL, reason: *reason })
            }
            _ => None,
        };
        let Some(service_event) = service_event else { return Some(event) };
        self.with_application(|application, ctx| application.step(service_event, ctx), ctx);
        None
    }

    fn is_caller(&mut self) -> bool {
        matches!(self.application().as_deref(), Some(Application::Caller(_)))
    }

    /// Replaces a caller's instance list, for a registry without weights. The caller uses [`Config::weight`].
    fn set_instances(&mut self, addresses: Vec<Address>, ctx: &mut HostCtx<'_, Self>) {
        let instances = addresses.into_iter().map(|address| (address, None)).collect();
        self.with_application(|application, ctx| application.set_instances(instances, ctx), ctx);
    }

    /// Replaces a caller's instance list. Weights are in hundredths and must be positive.
    fn set_weighted_instances(&mut self, addresses: Vec<(Address, u32)>, ctx: &mut HostCtx<'_, Self>) {
        let instances = addresses.into_iter().map(|(address, weight)| (address, Some(weight))).collect();
        self.with_application(|application, ctx| application.set_instances(instances, ctx), ctx);
    }

    /// Runs `step` on the application, and then registers, deregisters or exits as its outputs require.
    fn with_application(&mut self, step: impl FnOnce(&mut Application, &mut Ctx<'_>), ctx: &mut HostCtx<'_, Self>) {
        let Some(mut application) = self.application().take() else { return };
        let mut outputs = Vec::new();
        ctx.embed(
            |ctx| step(&mut application, ctx),
            |output, ctx| {
                if matches!(output, Output::Up(_) | Output::Down(_) | Output::Left { .. }) {
                    outputs.push(output.clone());
                }
                ctx.output(Self::System::wrap_output(output));
            },
        );
        *self.application() = Some(application);
        for output in outputs {
            match output {
                Output::Up(address) => self.register_instance(address, ctx),
                Output::Down(address) => self.deregister_instance(address, ctx),
                Output::Left { .. } => self.end_process(ctx),
                _ => {}
            }
        }
    }
}
