//! The registry's client as the host of a [`Part`]: it registers an instance and gives a caller its instance list.

use sim::{Context, Embeds, Event};

use super::message::CHANNEL;
use super::{Address, Config, Ctx, Output, Part, Role, Served, Services};

pub type HostCtx<'a, C> = Context<'a, <C as Carrier>::System>;

pub trait Carrier {
    type System: Served + Embeds<Services>;

    fn carried(&mut self) -> &mut Option<Box<Part>>;

    /// Registers an instance that has become ready.
    fn register_instance(&mut self, address: Address, ctx: &mut HostCtx<'_, Self>);

    /// Deregisters an instance that is draining.
    fn deregister_instance(&mut self, address: Address, ctx: &mut HostCtx<'_, Self>);

    /// Called when the instance's process, which includes this client, has exited.
    fn end_process(&mut self, ctx: &mut HostCtx<'_, Self>);

    fn carry(&mut self, role: Role, config: Config, ctx: &mut HostCtx<'_, Self>) {
        let mut part = None;
        ctx.embed(|ctx| part = Some(Box::new(Part::boot(role, config, ctx))), |_, _| {});
        *self.carried() = part;
    }

    /// Passes an event to the part, or returns it if it is for the registry's client.
    fn serve(&mut self, event: Event<Self::System>, ctx: &mut HostCtx<'_, Self>) -> Option<Event<Self::System>> {
        if self.carried().is_none() {
            return Some(event);
        }
        let own = match &event {
            Event::Message { from, body } => {
                Self::System::said(body).map(|body| Event::Message { from: *from, body: *body })
            }
            Event::Timer(timer) => Self::System::timed(timer).map(|timer| Event::Timer(*timer)),
            Event::Input(input) => Self::System::asked(input).map(|input| Event::Input(input.clone())),
            Event::Connected { peer, channel: CHANNEL } => Some(Event::Connected { peer: *peer, channel: CHANNEL }),
            Event::Disconnected { peer, channel: CHANNEL, reason: why } => {
                Some(Event::Disconnected { peer: *peer, channel: CHANNEL, reason: *why })
            }
            _ => None,
        };
        let Some(own) = own else { return Some(event) };
        self.let_part(|part, ctx| part.step(own, ctx), ctx);
        None
    }

    fn is_caller(&mut self) -> bool {
        matches!(self.carried().as_deref(), Some(Part::Caller(_)))
    }

    /// Replaces a caller's instance list, for a registry without weights. The caller uses [`Config::weight`].
    fn tell_caller(&mut self, known: Vec<Address>, ctx: &mut HostCtx<'_, Self>) {
        let instances = known.into_iter().map(|address| (address, None)).collect();
        self.let_part(|part, ctx| part.learn(instances, ctx), ctx);
    }

    /// Replaces a caller's instance list. Weights are in hundredths and must be positive.
    fn tell_caller_weighted(&mut self, known: Vec<(Address, u32)>, ctx: &mut HostCtx<'_, Self>) {
        let instances = known.into_iter().map(|(address, weight)| (address, Some(weight))).collect();
        self.let_part(|part, ctx| part.learn(instances, ctx), ctx);
    }

    fn let_part(&mut self, step: impl FnOnce(&mut Part, &mut Ctx<'_>), ctx: &mut HostCtx<'_, Self>) {
        let Some(mut part) = self.carried().take() else { return };
        let mut outputs = Vec::new();
        ctx.embed(
            |ctx| step(&mut part, ctx),
            |output, ctx| {
                if matches!(output, Output::Up(_) | Output::Down(_) | Output::Left { .. }) {
                    outputs.push(output.clone());
                }
                ctx.output(Self::System::tell(output));
            },
        );
        *self.carried() = Some(part);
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
