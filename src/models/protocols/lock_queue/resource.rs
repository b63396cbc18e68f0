//! The protected resource. It rejects a write whose fencing token is below the highest seen, and has no clock.

use std::collections::VecDeque;

use machines::key_value::Word;
use sim::{Event, NodeId};
use text::Text;

use super::disk::{Record, Stable};
use super::message::{Message, WriteId};
use super::outbox::Outbox;
use super::{Config, Ctx, LockQueue, Output, config};

const MAX_RECENT_WRITES: usize = 16;

/// A storage node that checks fencing tokens and responds once a write is durable.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Resource {
    config: Config,
    pub highest_token: u64,
    pub value: Option<Word>,
    pub recent_writes: VecDeque<WriteRecord>,
    outbox: Outbox<(NodeId, WriteId, u64)>,
}

/// A write attempt and its outcome.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct WriteRecord {
    pub token: u64,
    pub client: NodeId,
    pub value: Word,
    pub is_accepted: bool,
    /// The highest token seen before this write.
    pub highest_token: u64,
}

impl Resource {
    pub fn boot(config: Config, stable: &Stable) -> Resource {
        Resource {
            config,
            highest_token: stable.highest_token,
            value: stable.value.clone(),
            recent_writes: VecDeque::new(),
            outbox: Outbox::default(),
        }
    }

    pub fn step(&mut self, event: Event<LockQueue>, ctx: &mut Ctx<'_>) {
        match event {
            Event::Message { from, body: Message::Write { id, token, value } } => {
                self.on_write(from, id, token, value, ctx);
            }
            Event::Message { .. } => ctx.expect(false, "a resource received a message meant for another role"),
            Event::Durable { upto, .. } => self.on_durable(upto, ctx),
            Event::Input(input) => {
                ctx.note(
                    "{0} is a resource; only clients accept `{1}`",
                    [ctx.me().into(), Text::verbatim(input.to_string()).into()],
                );
            }
            Event::Connected { .. } | Event::Disconnected { .. } | Event::Timer(_) => {}
        }
    }

    fn on_write(&mut self, client: NodeId, id: WriteId, token: u64, value: Word, ctx: &mut Ctx<'_>) {
        let is_accepted = token >= self.highest_token || self.config.bugs.no_fencing;
        self.recent_writes.push_back(WriteRecord {
            token,
            client,
            value: value.clone(),
            is_accepted,
            highest_token: self.highest_token,
        });
        if self.recent_writes.len() > MAX_RECENT_WRITES {
            self.recent_writes.pop_front();
        }
        if !is_accepted {
            ctx.mark_as(
                config::STALE_WRITE_REFUSED,
                "stale write from {0} refused (token {1} < {2})",
                [client.into(), token.into(), self.highest_token.into()],
            );
            ctx.note(
                "{0} rejects the write from {2}: token {3} is lower than the highest seen, {1}",
                [ctx.me().into(), self.highest_token.into(), client.into(), token.into()],
            );
            ctx.output(Output::Refused { token });
            ctx.send(client, Message::Refused { id, token, highest: self.highest_token });
            return;
        }
        if token < self.highest_token {
            ctx.mark_as(
                config::STALE_WRITE_ACCEPTED,
                "stale write from {0} accepted (token {1} < {2})",
                [client.into(), token.into(), self.highest_token.into()],
            );
            ctx.note(
                "{0} accepts the write from {2} although token {3} is lower than the highest seen, {1}",
                [ctx.me().into(), self.highest_token.into(), client.into(), token.into()],
            );
        }
        self.highest_token = self.highest_token.max(token);
        self.value = Some(value.clone());
        self.outbox.on_write(ctx.write(Record::Written { token, value }));
        self.outbox.push((client, id, token));
        ctx.sync(0);
    }

    fn on_durable(&mut self, upto: u64, ctx: &mut Ctx<'_>) {
        self.outbox.on_durable(upto);
        while let Some((client, id, token)) = self.outbox.pop_ready() {
            ctx.output(Output::Accepted { client, token });
            ctx.mark_as(config::WRITE_ACCEPTED, "write from {0} accepted (token {1})", [client.into(), token.into()]);
            let args = [ctx.me().into(), client.into(), token.into()];
            ctx.note("{0} has persisted the write from {1} (token {2})", args);
            ctx.send(client, Message::Written { id, token });
        }
    }
}
