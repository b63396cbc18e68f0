//! The resource that a lock protects. Each write carries the sender's fencing token.

use machines::fence::FencedResource;
use sim::{Event, NodeId};
use text::Text;

use super::message::Message;
use super::{Ctx, Etcd, Input, Output, config};

/// Keeps the client, the number and the token of each write that it has yet to acknowledge.
pub type Resource = FencedResource<(NodeId, u64, u64)>;

/// Handles one event of the resource.
pub fn step(resource: &mut Resource, event: Event<Etcd>, ctx: &mut Ctx<'_>) {
    match event {
        Event::Message { from, body: Message::Write { number, token, value } } => {
            let is_accepted = resource.write(from, token, value, (from, number, token), ctx);
            if !is_accepted {
                let args = [from.into(), token.into()];
                ctx.mark_as(config::WRITE_REJECTED, "write from {0} rejected (stale fencing token {1})", args);
                ctx.send(from, Message::Written { number, refused: Some(resource.fence.highest) });
            }
        }
        Event::Durable { upto, .. } => {
            while let Some((client, number, token)) = resource.pop_durable(upto) {
                ctx.output(Output::Accepted { token });
                let args = [client.into(), token.into()];
                ctx.mark_as(config::WRITE_ACCEPTED, "write from {0} accepted (fencing token {1})", args);
                ctx.send(client, Message::Written { number, refused: None });
            }
        }
        Event::Input(Input::Stop) => ctx.exit(),
        Event::Input(input) => {
            ctx.note("{0} is a resource; `{1}` is a client command", [ctx.me().into(), Text::verbatim(&input).into()]);
        }
        _ => {}
    }
}
