//! Watches of a client: by themselves, as a cache that lists first, or for the lock that it waits for. After a change of members
//! each goes on where it was, so that nothing is missed, unless that is compacted away.

use litemap::LiteMap;
use machines::key_value::Word;
use services::Carrier;
use text::Text;

use super::{Client, Purpose};
use crate::message::Message;
use crate::store::{Answer, Body, Change, Keys, Pick, Range, Request};
use crate::{Ctx, Output, config};

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Follower {
    id: u64,
    pub keys: Keys,
    /// The next revision that it has not heard of; none while it waits for a list, or for word from now on.
    pub next: u64,
    needs_leader: bool,
    pub kind: Kind,
}

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum Kind {
    Watch,
    Cache(LiteMap<Word, Word>),
    /// For this attempt to have a lock.
    Lock(u64),
}

impl Follower {
    pub fn is_for(&self, lock: u64) -> bool {
        self.kind == Kind::Lock(lock)
    }
}

/// Adds the events that a client receives to the transcript.
fn report_events(changes: &[Change], ctx: &mut Ctx<'_>) {
    for Change { revision, key, value } in changes {
        let (me, key, revision) = (ctx.me().into(), Text::data(key).into(), (*revision).into());
        match value {
            Some(value) => ctx.report(
                "{0} receives watch event PUT {1} = {2} (revision {3})",
                [me, key, Text::data(value).into(), revision],
            ),
            None => ctx.report("{0} receives watch event DELETE {1} (revision {2})", [me, key, revision]),
        }
    }
}

impl Client {
    fn follow(&mut self, keys: Keys, next: u64, needs_leader: bool, kind: Kind, ctx: &mut Ctx<'_>) -> u64 {
        self.newest += 1;
        self.followers.push(Follower { id: self.newest, keys, next, needs_leader, kind });
        self.look_after(ctx);
        self.newest
    }

    pub(super) fn watch(&mut self, keys: Keys, from: u64, needs_leader: bool, ctx: &mut Ctx<'_>) {
        let id = self.follow(keys, from, needs_leader, Kind::Watch, ctx);
        self.send_watch(id, ctx);
    }

    pub(super) fn cache(&mut self, prefix: &str, ctx: &mut Ctx<'_>) {
        let id = self.follow(Keys::under(prefix), 0, true, Kind::Cache(LiteMap::new()), ctx);
        self.list(id, ctx);
    }

    pub(super) fn await_deletion(&mut self, lock: u64, key: &str, from: u64, ctx: &mut Ctx<'_>) {
        let id = self.follow(Keys::one(key), from, false, Kind::Lock(lock), ctx);
        self.send_watch(id, ctx);
    }

    fn list(&mut self, id: u64, ctx: &mut Ctx<'_>) {
        let Some(follower) = self.followers.iter_mut().find(|follower| follower.id == id) else { return };
        follower.next = 0;
        let range = Range::of(follower.keys.clone(), Pick::All);
        self.ask_store(Request::Range(range), Purpose::List(id), ctx);
    }

    pub(super) fn on_listed(&mut self, id: u64, answer: Answer, ctx: &mut Ctx<'_>) {
        let Some(follower) = self.followers.iter_mut().find(|follower| follower.id == id) else { return };
        if let (Kind::Cache(copy), Body::Got(pairs)) = (&mut follower.kind, answer.body) {
            *copy = pairs.into_iter().map(|pair| (pair.key, pair.value)).collect();
            follower.next = answer.revision + 1;
            self.send_watch(id, ctx);
            self.tell_of_cache(ctx);
        }
    }

    fn send_watch(&mut self, id: u64, ctx: &mut Ctx<'_>) {
        if !self.is_connected {
            self.send_all(ctx);
            return;
        }
        let Some(Follower { keys, next, needs_leader, .. }) = self.followers.iter().find(|one| one.id == id) else {
            return;
        };
        let (keys, from, needs_leader) = (keys.clone(), *next, *needs_leader);
        ctx.send(self.home, Message::Watch { id, keys, from, needs_leader });
    }

    pub(super) fn watch_again(&mut self, ctx: &mut Ctx<'_>) {
        let is_ready = |follower: &&Follower| follower.next > 0 || follower.kind == Kind::Watch;
        let ids: Vec<u64> = self.followers.iter().filter(is_ready).map(|follower| follower.id).collect();
        for id in ids {
            self.send_watch(id, ctx);
        }
    }

    pub(super) fn on_events(&mut self, id: u64, revision: u64, changes: Vec<Change>, ctx: &mut Ctx<'_>) {
        let Some(follower) = self.followers.iter_mut().find(|follower| follower.id == id) else { return };
        let (keys, from) = (follower.keys.clone(), follower.next);
        if from > revision {
            return;
        }
        follower.next = revision + 1;
        if let Kind::Cache(copy) = &mut follower.kind {
            for Change { key, value, .. } in &changes {
                match value {
                    Some(value) => copy.insert(key.clone(), value.clone()),
                    None => copy.remove(key),
                };
            }
        }
        let ended = match &follower.kind {
            Kind::Lock(lock) if changes.iter().any(|change| change.value.is_none()) => Some(*lock),
            _ => None,
        };
        if !self.is_caller() {
            report_events(&changes, ctx);
        }
        ctx.output(Output::EventsReceived { keys, from, upto: revision, changes });
        self.tell_of_cache(ctx);
        if let Some(lock) = ended {
            self.followers.retain(|follower| follower.id != id);
            ctx.send(self.home, Message::Unwatch { id });
            self.look_ahead(lock, ctx);
        }
    }

    pub(super) fn on_cancelled(&mut self, id: u64, compacted: Option<u64>, ctx: &mut Ctx<'_>) {
        let Some(place) = self.followers.iter().position(|follower| follower.id == id) else { return };
        let Some(revision) = compacted else {
            ctx.note("{0}'s watch is canceled by the server", [ctx.me().into()]);
            if self.config.fails_over {
                self.leave_silence(ctx)
            } else {
                self.send_watch(id, ctx)
            }
            return;
        };
        ctx.note(
            "{0} needs events from revision {1}, but history before revision {2} is compacted",
            [ctx.me().into(), self.followers[place].next.into(), revision.into()],
        );
        let keys = Text::verbatim(&self.followers[place].keys);
        ctx.mark_as(
            config::COMPACTED,
            "watch on `{0}` failed: compacted to revision {1}",
            [keys.into(), revision.into()],
        );
        match &self.followers[place].kind {
            Kind::Cache(_) => self.list(id, ctx),
            Kind::Watch => {
                self.followers.remove(place);
            }
            Kind::Lock(lock) => {
                let lock = *lock;
                self.followers.remove(place);
                self.look_ahead(lock, ctx);
            }
        }
    }
}
