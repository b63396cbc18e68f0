//! The protected resource. Each write carries a fencing token: the zxid that created the writer's lock znode.

use machines::fence::FencedResource;
use sim::{Event, NodeId};
use text::Text;
use zab::Zxid;

use super::message::Message;
use super::{Ctx, Input, Output, ZooKeeper, config};

/// Keeps the client, the number and the token of each write that it has yet to acknowledge.
pub type Resource = FencedResource<(NodeId, u64, u64)>;

/// Handles one event of the resource.
pub fn step(resource: &mut Resource, event: Event<ZooKeeper>, ctx: &mut Ctx<'_>) {
    match event {
        Event::Message { from, body: Message::Write { number, token, value } } => {
            let is_accepted = resource.write(from, token, value, (from, number, token), ctx);
            if !is_accepted {
                reply(from, number, token, false, ctx);
            }
        }
        Event::Durable { upto, .. } => {
            while let Some((client, number, token)) = resource.pop_durable(upto) {
                ctx.output(Output::Accepted { token });
                reply(client, number, token, true, ctx);
            }
        }
        Event::Input(Input::Stop) => ctx.exit(),
        Event::Input(input) => {
            ctx.note("{0} is a resource; `{1}` is a client command", [ctx.me().into(), Text::verbatim(input).into()]);
        }
        _ => {}
    }
}

fn reply(client: NodeId, number: u64, token: u64, is_accepted: bool, ctx: &mut Ctx<'_>) {
    let (milestone, template) = if is_accepted {
        (config::WRITE_ACCEPTED, "write from {0} accepted (fencing token {1})")
    } else {
        (config::WRITE_REJECTED, "write from {0} rejected (stale fencing token {1})")
    };
    ctx.mark_as(milestone, template, [client.into(), ctx.arg(format_args!("#{}", Zxid::from_u64(token)))]);
    ctx.send(client, Message::Written { number, is_accepted });
}
