//! The resource that a lock protects. It rejects a write whose fencing token is lower than one that it has seen.

use machines::fence::FencedResource;
use sim::{Event, NodeId};
use text::Text;

use super::message::Message;
use super::{Consul, Ctx, Input, Output, config};

pub type Resource = FencedResource<PendingWrite>;

/// A write that the resource has yet to answer.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub struct PendingWrite {
    client: NodeId,
    id: u64,
    token: u64,
    acquired_at: u64,
}

/// Handles one event of the resource.
pub fn step(resource: &mut Resource, event: Event<Consul>, ctx: &mut Ctx<'_>) {
    match event {
        Event::Message { from, body: Message::Write { id, token, acquired_at, value } } => {
            let write = PendingWrite { client: from, id, token, acquired_at };
            if resource.write(from, token, value, write, ctx) {
                ctx.output(Output::WriteAdmitted { acquired_at });
            } else {
                reply(write, false, ctx);
            }
        }
        Event::Durable { upto, .. } => {
            while let Some(write) = resource.pop_durable(upto) {
                reply(write, true, ctx);
            }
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

fn reply(write: PendingWrite, is_accepted: bool, ctx: &mut Ctx<'_>) {
    let PendingWrite { client, id, token, acquired_at } = write;
    ctx.output(Output::Written { acquired_at, is_accepted });
    let args = [client.into(), token.into()];
    if is_accepted {
        ctx.mark_as(config::WRITE_ACCEPTED, "write from {0} accepted (token #{1})", args);
    } else {
        ctx.mark_as(config::WRITE_REJECTED, "write from {0} rejected (token #{1})", args);
    }
    ctx.send(client, Message::Written { id, is_accepted });
}
