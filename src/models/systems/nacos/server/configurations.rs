//! The configurations that a server serves from its cache, and its listeners. The `dump` module fills the cache.

use machines::key_value::Word;
use sim::{NodeId, Span};

use super::Server;
use super::push::Topic;
use crate::client::configurations::digest;
use crate::message::{Message, Reply};
use crate::{Ctx, Timer, config};

/// How long a long poll is held: the client's 30 s, less time for the response.
pub const LONG_POLL_TIMEOUT: Span = Span::millis(29_500);

impl Server {
    /// Updates the cache and notifies the listeners (`ConfigCacheService.dump`).
    pub(super) fn cache_configuration(&mut self, key: Word, value: Word, ctx: &mut Ctx<'_>) {
        if self.configurations.insert(key.clone(), value.clone()) == Some(value) {
            return;
        }
        ctx.mark_as(config::CONFIG_LOADED, "configuration {0} loaded", [key.clone().into()]);
        for connection in self.connections.iter_mut().filter(|connection| connection.listened.contains(&key)) {
            if self.config.is_grpc {
                connection.add_push(Topic::Config(key.clone()), true, ctx.monotonic());
            } else if let Some((number, _)) = connection.long_poll.take() {
                ctx.send(connection.id.client, Message::Response { number, reply: Reply::Modified(vec![key.clone()]) });
            }
        }
        self.send_pushes(ctx);
    }

    /// Returns the configurations that differ, or `None` if the request is held as a long poll.
    pub(super) fn on_listen(
        &mut self,
        from: NodeId,
        number: u64,
        digests: Vec<(Word, u64)>,
        is_long_poll: bool,
        ctx: &mut Ctx<'_>,
    ) -> Option<Reply> {
        let differs = |(key, client_digest): &&(Word, u64)| digest(self.configurations.get(key)) != *client_digest;
        let modified: Vec<Word> = digests.iter().filter(differs).map(|(key, _)| key.clone()).collect();
        let connection = self.connection_mut(from)?;
        connection.listened = digests.into_iter().map(|(key, _)| key).collect();
        connection.long_poll =
            (is_long_poll && modified.is_empty()).then(|| (number, ctx.monotonic() + LONG_POLL_TIMEOUT));
        if connection.long_poll.is_none() {
            return Some(Reply::Modified(modified));
        }
        self.set_long_poll_timer(ctx);
        None
    }

    fn set_long_poll_timer(&self, ctx: &mut Ctx<'_>) {
        let long_polls = self.connections.iter().filter_map(|connection| connection.long_poll);
        if let Some(next) = long_polls.map(|(_, deadline)| deadline).min() {
            ctx.set_timer(Timer::LongPoll, next.since(ctx.monotonic()));
        }
    }

    pub(super) fn end_long_polls(&mut self, ctx: &mut Ctx<'_>) {
        let now = ctx.monotonic();
        for connection in &mut self.connections {
            if let Some((number, _)) = connection.long_poll.take_if(|(_, deadline)| *deadline <= now) {
                ctx.send(connection.id.client, Message::Response { number, reply: Reply::Modified(Vec::new()) });
            }
        }
        self.set_long_poll_timer(ctx);
    }
}
