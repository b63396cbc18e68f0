//! Locks end by the clock of one server, the leader's: what nobody renews it has Raft release. A new leader knows no deadlines, and gives
//! every lock its full time again.

use machines::key_value::Word;
use sim::{NodeId, Time};

use super::Server;
use crate::directory::Request;
use crate::message::Message;
use crate::{Ctx, Output, config};

impl Server {
    /// The log has been applied further: who has a lock now is told, if it is connected here.
    pub(super) fn look_at_locks(&mut self, ctx: &mut Ctx<'_>) {
        for news in std::mem::take(&mut self.raft.machine.news) {
            ctx.output(Output::Lock(news));
        }
        for (name, lock) in &self.raft.machine.locks.held {
            let client = lock.holder.client;
            let is_here = self.connections.iter().any(|connection| connection.id.client == client);
            if is_here && self.given.get(name) != Some(&lock.token) {
                ctx.send(client, Message::LockGranted { name: name.clone(), token: lock.token });
            }
        }
        self.given = self.raft.machine.locks.held.iter().map(|(name, lock)| (name.clone(), lock.token)).collect();
    }

    /// Whoever leads times the locks.
    pub(super) fn time_locks(&mut self, now: Time) {
        let leader_term = self.raft.is_leader().then_some(self.raft.term);
        if leader_term != self.leader_term {
            self.leader_term = leader_term;
            self.deadlines.clear();
        }
        if leader_term.is_some() {
            let held = &self.raft.machine.locks.held;
            self.deadlines.retain(|name, (token, _)| held.get(name).is_some_and(|lock| lock.token == *token));
            for (name, lock) in held {
                self.deadlines.entry(name.clone()).or_insert((lock.token, now + self.config.lock_ttl));
            }
        }
    }

    pub(super) fn end_locks(&mut self, ctx: &mut Ctx<'_>) {
        let now = ctx.monotonic();
        let over = self.deadlines.iter().filter(|(_, (_, ends))| *ends <= now);
        for (name, token) in over.map(|(name, (token, _))| (name.clone(), *token)).collect::<Vec<(Word, u64)>>() {
            ctx.note("{1} expires lock \"{0}\": it was not renewed", [name.clone().into(), ctx.me().into()]);
            ctx.mark_as(config::LOCK_OVER, "lock \"{0}\" expired", [name.clone().into()]);
            self.let_raft(|raft, ctx| raft.submit(Request::Expire { name, token }, ctx), ctx);
        }
    }

    /// With its connection a client loses its locks.
    pub(super) fn end_locks_of(&mut self, client: NodeId, ctx: &mut Ctx<'_>) {
        let had = self.raft.machine.locks.of(client).map(|(name, lock)| (name.clone(), lock.token));
        for (name, token) in had.collect::<Vec<(Word, u64)>>() {
            self.let_raft(|raft, ctx| raft.submit(Request::Expire { name, token }, ctx), ctx);
        }
    }

    pub(super) fn on_renew(&mut self, client: NodeId, name: Word, token: u64, ctx: &mut Ctx<'_>) {
        match self.raft.lead {
            Some(leader) if leader != ctx.me() => ctx.send(leader, Message::Renew { client, name, token }),
            Some(_) if self.raft.is_leader() => {
                let ends = ctx.monotonic() + self.config.lock_ttl;
                let deadline = self.deadlines.get_mut(&name).filter(|(known, _)| *known == token);
                let is_held = deadline.map(|(_, old)| *old = ends).is_some();
                ctx.send(client, Message::Renewed { name, token, is_held });
            }
            _ => {}
        }
    }
}
