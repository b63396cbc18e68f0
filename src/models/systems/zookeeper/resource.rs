//! The protected resource. Each write carries a fencing token: the zxid that created the writer's lock znode.

use machines::fence::Fence;
use sim::Event;
use text::Text;
use zab::Zxid;

use super::message::Message;
use super::{Config, Ctx, Input, Output, ZooKeeper, config};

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

    pub fn step(&mut self, event: Event<ZooKeeper>, ctx: &mut Ctx<'_>) {
        match event {
            Event::Message { from, body: Message::Write { number, token, value } } => {
                let is_accepted = self.fence.admit(token, from.0, value, !self.config.bugs.no_fencing);
                if is_accepted {
                    ctx.output(Output::Accepted { token });
                }
                let (milestone, template) = if is_accepted {
                    (config::WRITE_ACCEPTED, "write from {0} accepted (fencing token {1})")
                } else {
                    (config::WRITE_REJECTED, "write from {0} rejected (stale fencing token {1})")
                };
                ctx.mark_as(milestone, template, [from.into(), ctx.arg(format_args!("#{}", Zxid::from_u64(token)))]);
                ctx.send(from, Message::Written { number, is_accepted });
            }
            Event::Input(Input::Stop) => ctx.exit(),
            Event::Input(input) => {
                ctx.note(
                    "{0} is a resource; `{1}` is a client command",
                    [ctx.me().into(), Text::verbatim(input).into()],
                );
            }
            _ => {}
        }
    }
}
