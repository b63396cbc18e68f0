//! What a server says of configurations: what its own log has, and at once. The flaw has it as Nacos does: only the server that was asked to
//! publish tells the others to load it, and all is loaded anew every six hours.

use machines::key_value::Word;
use sim::{NodeId, Span};

use super::Server;
use crate::client::configuring::digest;
use crate::message::{Message, Reply};
use crate::{Ctx, Timer, config};

/// How long a question waits for a change: a client gives it thirty seconds, and the answer needs some of them.
pub const HELD: Span = Span::millis(29_500);

impl Server {
    /// The log has been applied further.
    pub(super) fn look_at_configurations(&mut self, ctx: &mut Ctx<'_>) {
        if !std::mem::replace(&mut self.has_loaded, true) {
            self.load_all(ctx);
        }
        let is_new = |(key, value): &(&Word, &Word)| self.configurations.get(*key) != Some(value);
        let changed = self.raft.machine.configurations.iter().filter(is_new);
        let changed: Vec<Word> = changed.map(|(key, _)| key.clone()).collect();
        for key in changed {
            if !self.config.flaws.told_once {
                self.load(&key, ctx);
            } else if let Some(place) = self.publishing.iter().position(|publishing| *publishing == key) {
                self.publishing.remove(place);
                self.load(&key, ctx);
                let others = self.config.raft.server_ids().filter(|id| *id != self.raft.me).collect::<Vec<NodeId>>();
                ctx.broadcast(others, Message::Dump { key });
            }
        }
    }

    /// From now on it says what the log has, and tells whoever listens.
    pub(super) fn load(&mut self, key: &Word, ctx: &mut Ctx<'_>) {
        let Some(value) = self.raft.machine.configurations.get(key).cloned() else { return };
        if self.configurations.insert(key.clone(), value.clone()) == Some(value) {
            return;
        }
        ctx.mark_as(config::LOADED, "configuration {0} loaded", [key.clone().into()]);
        for connection in self.connections.iter_mut().filter(|connection| connection.listens.contains(key)) {
            let body = match connection.held.take() {
                Some((number, _)) => Message::Response { number, reply: Reply::Modified(vec![key.clone()]) },
                None if self.config.by_connection => Message::ConfigChanged { key: key.clone() },
                // It asks again in a moment.
                None => continue,
            };
            ctx.send(connection.id.client, body);
        }
    }

    pub(super) fn load_all(&mut self, ctx: &mut Ctx<'_>) {
        ctx.set_timer(Timer::LoadAll, self.config.dump_all);
        for key in self.raft.machine.configurations.keys().cloned().collect::<Vec<Word>>() {
            self.load(&key, ctx);
        }
    }

    /// No answer yet, where nothing differs and the client waits.
    pub(super) fn compare(
        &mut self,
        from: NodeId,
        number: u64,
        known: Vec<(Word, u64)>,
        waits: bool,
        ctx: &mut Ctx<'_>,
    ) -> Option<Reply> {
        let connection = self.connections.iter_mut().find(|connection| connection.id.client == from)?;
        let differs = |(key, theirs): &&(Word, u64)| digest(self.configurations.get(key)) != *theirs;
        let differ: Vec<Word> = known.iter().filter(differs).map(|(key, _)| key.clone()).collect();
        connection.listens = known.into_iter().map(|(key, _)| key).collect();
        connection.held = (waits && differ.is_empty()).then(|| (number, ctx.monotonic() + HELD));
        if connection.held.is_none() {
            return Some(Reply::Modified(differ));
        }
        self.await_held(ctx);
        None
    }

    fn await_held(&self, ctx: &mut Ctx<'_>) {
        let held = self.connections.iter().filter_map(|connection| connection.held);
        if let Some(next) = held.map(|(_, until)| until).min() {
            ctx.set_timer(Timer::Held, next.since(ctx.monotonic()));
        }
    }

    /// Nothing has changed for as long as the client would wait.
    pub(super) fn end_held(&mut self, ctx: &mut Ctx<'_>) {
        let now = ctx.monotonic();
        for connection in &mut self.connections {
            if let Some((number, _)) = connection.held.take_if(|(_, until)| *until <= now) {
                ctx.send(connection.id.client, Message::Response { number, reply: Reply::Modified(Vec::new()) });
            }
        }
        self.await_held(ctx);
    }
}
