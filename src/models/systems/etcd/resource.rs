//! The resource that a lock protects. Each write carries the sender's fencing token.

use machines::fence::Fence;
use sim::Event;
use text::Text;

use super::message::Message;
use super::{Config, Ctx, Etcd, Input, Output, config};

/// Rejects a write whose token is lower than the highest accepted one, unless the seeded bug `no_fencing` is on.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Resource {
    config: Config,
    pub fence: Fence,
}

impl Resource {
    pub fn boot(config: Config) -> Resource {
        Resource { config, fence: Fence::default() }
    }

    pub fn step(&mut self, event: Event<Etcd>, ctx: &mut Ctx<'_>) {
        match event {
            Event::Message { from, body: Message::Write { number, token, value } } => {
                let highest = self.fence.highest;
                let is_accepted = self.fence.admit(token, from.0, value, !self.config.bugs.no_fencing);
                if is_accepted {
                    ctx.output(Output::Accepted { token });
                }
                let (milestone, template) = if is_accepted {
                    (config::WRITE_ACCEPTED, "write from {0} accepted (fencing token {1})")
                } else {
                    (config::WRITE_REJECTED, "write from {0} rejected (stale fencing token {1})")
                };
                ctx.mark_as(milestone, template, [from.into(), token.into()]);
                ctx.send(from, Message::Written { number, refused: (!is_accepted).then_some(highest) });
            }
            Event::Input(Input::Stop) => ctx.exit(),
            Event::Input(input) => {
                ctx.note(
                    "{0} is a resource; `{1}` is a client command",
                    [ctx.me().into(), Text::verbatim(&input).into()],
                );
            }
            _ => {}
        }
    }
}
