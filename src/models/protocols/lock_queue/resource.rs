//! The protected resource. It rejects a write whose fencing token is below the highest seen, and has no clock.

use machines::fence::FencedResource;
use machines::key_value::Word;
use sim::{Event, NodeId};
use text::Text;

use super::message::{Message, WriteId};
use super::{Ctx, LockQueue, Output, config};

/// Keeps the client, the id and the token of each write that it has yet to acknowledge.
pub type Resource = FencedResource<(NodeId, WriteId, u64)>;

/// Handles one event of a resource.
pub fn step(resource: &mut Resource, event: Event<LockQueue>, ctx: &mut Ctx<'_>) {
    match event {
        Event::Message { from, body: Message::Write { id, token, value } } => {
            on_write(resource, from, id, token, value, ctx);
        }
        Event::Message { .. } => ctx.expect(false, "a resource received a message meant for another role"),
        Event::Durable { upto, .. } => on_durable(resource, upto, ctx),
        Event::Input(input) => {
            ctx.note(
                "{0} is a resource; only clients accept `{1}`",
                [ctx.me().into(), Text::verbatim(input.to_string()).into()],
            );
        }
        Event::Connected { .. } | Event::Disconnected { .. } | Event::Timer(_) => {}
    }
}

fn on_write(resource: &mut Resource, client: NodeId, id: WriteId, token: u64, value: Word, ctx: &mut Ctx<'_>) {
    let highest = resource.fence.highest;
    if !resource.write(client, token, value, (client, id, token), ctx) {
        ctx.mark_as(
            config::STALE_WRITE_REFUSED,
            "stale write from {0} refused (token {1} < {2})",
            [client.into(), token.into(), highest.into()],
        );
        ctx.note(
            "{0} rejects the write from {2}: token {3} is lower than the highest seen, {1}",
            [ctx.me().into(), highest.into(), client.into(), token.into()],
        );
        ctx.output(Output::Refused { token });
        ctx.send(client, Message::Refused { id, token, highest });
    } else if token < highest {
        ctx.mark_as(
            config::STALE_WRITE_ACCEPTED,
            "stale write from {0} accepted (token {1} < {2})",
            [client.into(), token.into(), highest.into()],
        );
        ctx.note(
            "{0} accepts the write from {2} although token {3} is lower than the highest seen, {1}",
            [ctx.me().into(), highest.into(), client.into(), token.into()],
        );
    }
}

fn on_durable(resource: &mut Resource, upto: u64, ctx: &mut Ctx<'_>) {
    while let Some((client, id, token)) = resource.pop_durable(upto) {
        ctx.output(Output::Accepted { client, token });
        ctx.mark_as(config::WRITE_ACCEPTED, "write from {0} accepted (token {1})", [client.into(), token.into()]);
        let args = [ctx.me().into(), client.into(), token.into()];
        ctx.note("{0} has persisted the write from {1} (token {2})", args);
        ctx.send(client, Message::Written { id, token });
    }
}
