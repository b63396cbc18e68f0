//! Lock expiry and renewal. Only the leader's clock counts: it proposes the release of a lock that was not renewed. A
//! new leader gives every lock a full TTL.

use machines::key_value::Word;
use sim::{NodeId, Time};

use super::Server;
use crate::message::Message;
use crate::state_machine::Request;
use crate::{Ctx, Output, config};

impl Server {
    /// Notifies the new holders of locks that are connected to this server.
    pub(super) fn notify_lock_holders(&mut self, ctx: &mut Ctx<'_>) {
        for event in std::mem::take(&mut self.raft.machine.lock_events) {
            ctx.output(Output::Lock(event));
        }
        for (name, lock) in &self.raft.machine.locks.held {
            let client = lock.holder.client;
            let is_connected = self.connections.iter().any(|connection| connection.id.client == client);
            if is_connected && self.granted_tokens.get(name) != Some(&lock.token) {
                ctx.send(client, Message::LockGranted { name: name.clone(), token: lock.token });
            }
        }
        self.granted_tokens =
            self.raft.machine.locks.held.iter().map(|(name, lock)| (name.clone(), lock.token)).collect();
    }

    /// Keeps a deadline for each lock while this server is the leader.
    pub(super) fn refresh_lock_deadlines(&mut self, now: Time) {
        let leader_term = self.raft.is_leader().then_some(self.raft.term);
        if leader_term != self.leader_term {
            self.leader_term = leader_term;
            self.lock_deadlines.clear();
        }
        if leader_term.is_some() {
            let held = &self.raft.machine.locks.held;
            self.lock_deadlines.retain(|name, (token, _)| held.get(name).is_some_and(|lock| lock.token == *token));
            for (name, lock) in held {
                self.lock_deadlines.entry(name.clone()).or_insert((lock.token, now + self.config.lock_ttl));
            }
        }
    }

    pub(super) fn expire_locks(&mut self, ctx: &mut Ctx<'_>) {
        let now = ctx.monotonic();
        let expired = self.lock_deadlines.iter().filter(|(_, (_, expires_at))| *expires_at <= now);
        for (name, token) in expired.map(|(name, (token, _))| (name.clone(), *token)).collect::<Vec<(Word, u64)>>() {
            ctx.note("{1} expires lock \"{0}\": it was not renewed", [name.clone().into(), ctx.me().into()]);
            ctx.mark_as(config::LOCK_EXPIRED, "lock \"{0}\" expired", [name.clone().into()]);
            self.submit(Request::Expire { name, token }, ctx);
        }
    }

    /// Releases the locks of a client that has disconnected.
    pub(super) fn release_locks_of(&mut self, client: NodeId, ctx: &mut Ctx<'_>) {
        let held = self.raft.machine.locks.held_by(client).map(|(name, lock)| (name.clone(), lock.token));
        for (name, token) in held.collect::<Vec<(Word, u64)>>() {
            self.submit(Request::Expire { name, token }, ctx);
        }
    }

    pub(super) fn on_renew(&mut self, client: NodeId, name: Word, token: u64, ctx: &mut Ctx<'_>) {
        match self.raft.lead {
            Some(leader) if leader != ctx.me() => ctx.send(leader, Message::Renew { client, name, token }),
            Some(_) if self.raft.is_leader() => {
                let expires_at = ctx.monotonic() + self.config.lock_ttl;
                let deadline = self.lock_deadlines.get_mut(&name).filter(|(current, _)| *current == token);
                let is_held = deadline.map(|(_, old)| *old = expires_at).is_some();
                ctx.send(client, Message::Renewed { name, token, is_held });
            }
            _ => {}
        }
    }
}
