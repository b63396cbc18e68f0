//! The protected resource: a write comes with the number by which its sender had the lock.

use machines::fence::Fence;
use sim::Event;
use text::Text;

use super::message::Message;
use super::{Consul, Ctx, Output, config};

#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub struct Resource {
    pub fence: Fence,
}

impl Resource {
    pub fn step(&mut self, event: Event<Consul>, ctx: &mut Ctx<'_>) {
        match event {
            Event::Message { from, body: Message::Write { number, token, since, value } } => {
                let is_accepted = self.fence.admit(token, from.0, value, true);
                ctx.output(Output::Written { since, is_accepted });
                let args = [from.into(), token.into()];
                if is_accepted {
                    ctx.mark_as(config::ACCEPTED, "write from {0} accepted (token #{1})", args);
                } else {
                    ctx.mark_as(config::REFUSED, "write from {0} rejected (token #{1})", args);
                }
                ctx.send(from, Message::Written { number, is_accepted });
            }
            Event::Input(input) => {
                ctx.note(
                    "{0} is a resource: send `{1}` to a client agent",
                    [ctx.me().into(), Text::verbatim(input.to_string()).into()],
                );
            }
            _ => {}
        }
    }
}
