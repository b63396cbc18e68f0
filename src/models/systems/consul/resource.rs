//! The resource that a lock protects. It rejects a write whose fencing token is lower than one that it has seen.

use machines::fence::Fence;
use sim::Event;
use text::Text;

use super::message::Message;
use super::{Consul, Ctx, Input, Output, config};

#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub struct Resource {
    pub fence: Fence,
}

impl Resource {
    pub fn step(&mut self, event: Event<Consul>, ctx: &mut Ctx<'_>) {
        match event {
            Event::Message { from, body: Message::Write { id, token, acquired_at, value } } => {
                let is_accepted = self.fence.admit(token, from.0, value, true);
                ctx.output(Output::Written { acquired_at, is_accepted });
                let args = [from.into(), token.into()];
                if is_accepted {
                    ctx.mark_as(config::WRITE_ACCEPTED, "write from {0} accepted (token #{1})", args);
                } else {
                    ctx.mark_as(config::WRITE_REJECTED, "write from {0} rejected (token #{1})", args);
                }
                ctx.send(from, Message::Written { id, is_accepted });
            }
            Event::Input(Input::Stop) => ctx.exit(),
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
