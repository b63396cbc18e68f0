//! Loading ("dumping") configurations from storage into a server's cache (`DumpService`).
//!
//! With embedded storage, each server dumps a configuration when it applies the Raft entry. With MySQL, the publishing
//! server notifies the others until they acknowledge (`AsyncNotifyService`), and each server also polls for changes
//! (`DumpChangeConfigWorker`). The seeded bug `told_once` leaves only a single notification and the full dump.

use distro::members::NodeState;
use machines::key_value::Word;
use sim::{Event, NodeId, Span, Time};

use super::Server;
use crate::message::{Message, Reply, Sql};
use crate::{Ctx, Nacos, Timer};

/// How often a server polls MySQL for changes (`dumpChangeWorkerInterval`).
const DUMP_CHANGE_INTERVAL: Span = Span::seconds(30);
const NOTIFY_TIMEOUT: Span = Span::seconds(1);
/// A failed notification is retried after this time, plus the square of its earlier failures in seconds.
const MIN_RETRY_INTERVAL: Span = Span::millis(500);
const MAX_FAIL_COUNT: u64 = 7;

/// An unacknowledged notification of another server (`NotifySingleRpcTask`).
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Notification {
    number: u64,
    server: NodeId,
    key: Word,
    due: Time,
    fail_count: u64,
}

impl Server {
    pub(super) fn start_dump_tasks(&mut self, ctx: &mut Ctx<'_>) {
        ctx.set_timer(Timer::DumpAll, self.config.dump_all_interval);
        if self.datasource.is_none() {
            self.dump(None, ctx);
        } else if !self.config.bugs.notifies_once {
            let delay = Span(ctx.random("dump change", DUMP_CHANGE_INTERVAL.0));
            ctx.set_timer(Timer::DumpChange, delay);
        }
    }

    pub(super) fn on_dump_timer(&mut self, timer: Timer, ctx: &mut Ctx<'_>) {
        ctx.set_timer(
            timer,
            if timer == Timer::DumpAll { self.config.dump_all_interval } else { DUMP_CHANGE_INTERVAL },
        );
        self.dump(None, ctx);
    }

    /// Reloads one configuration, or all.
    pub(super) fn dump(&mut self, key: Option<Word>, ctx: &mut Ctx<'_>) {
        if let Some(datasource) = &mut self.datasource {
            return datasource.execute(Sql::Select(key), None, ctx);
        }
        for (other, value) in self.raft.machine.configurations.clone() {
            if key.as_ref().is_none_or(|key| *key == other) {
                self.cache_configuration(other, value, ctx);
            }
        }
    }

    /// Loads the configurations that Raft has just applied into the cache.
    pub(super) fn dump_applied(&mut self, ctx: &mut Ctx<'_>) {
        if self.datasource.is_some() {
            return;
        }
        if !std::mem::replace(&mut self.has_dumped, true) || !self.config.bugs.notifies_once {
            self.dump(None, ctx);
        }
        let stored = &self.raft.machine.configurations;
        let published = self.publishing.extract_if(.., |key| stored.get(key) != self.configurations.get(key));
        for key in published.collect::<Vec<Word>>() {
            self.on_published(key, ctx);
        }
    }

    pub(super) fn step_datasource(&mut self, event: Event<Nacos>, ctx: &mut Ctx<'_>) {
        let Some(datasource) = &mut self.datasource else { return };
        for (query, result) in datasource.step(event, ctx) {
            let reply = result.as_ref().map_or_else(|failure| Reply::Failed(*failure), |_| Reply::Done);
            if let Some((client, number)) = query.requester {
                ctx.send(client, Message::Response { number, reply });
            }
            match (query.sql, result) {
                (Sql::Upsert { key, .. }, Ok(_)) => self.on_published(key, ctx),
                (Sql::Select(_), Ok(rows)) => {
                    rows.into_iter().for_each(|(key, value)| self.cache_configuration(key, value, ctx));
                }
                (_, Err(_)) => {}
            }
        }
    }

    /// A configuration that was published through this server is stored (`ConfigDataChangeEvent`).
    fn on_published(&mut self, key: Word, ctx: &mut Ctx<'_>) {
        self.dump(Some(key.clone()), ctx);
        self.notifications.retain(|notification| notification.key != key);
        for server in self.distro.members.peers() {
            let (number, key) = (self.next_number(), key.clone());
            self.notifications.push(Notification { number, server, key, due: ctx.monotonic(), fail_count: 0 });
        }
        self.send_notifications(ctx);
    }

    pub(super) fn send_notifications(&mut self, ctx: &mut Ctx<'_>) {
        let now = ctx.monotonic();
        for notification in self.notifications.iter_mut().filter(|notification| notification.due <= now) {
            notification.due =
                now + MIN_RETRY_INTERVAL + Span::seconds(notification.fail_count * notification.fail_count);
            notification.fail_count = (notification.fail_count + 1).min(MAX_FAIL_COUNT);
            if self.distro.members.state(notification.server) != NodeState::Down {
                notification.due += NOTIFY_TIMEOUT;
                ctx.send(
                    notification.server,
                    Message::Dump { number: notification.number, key: notification.key.clone() },
                );
            }
        }
        if self.config.bugs.notifies_once {
            self.notifications.clear();
        }
        self.set_notify_timer(ctx);
    }

    pub(super) fn on_dump_ack(&mut self, number: u64, ctx: &mut Ctx<'_>) {
        self.notifications.retain(|notification| notification.number != number);
        self.set_notify_timer(ctx);
    }

    fn set_notify_timer(&self, ctx: &mut Ctx<'_>) {
        match self.notifications.iter().map(|notification| notification.due).min() {
            Some(next) => ctx.set_timer(Timer::Notify, next.since(ctx.monotonic())),
            None => ctx.cancel_timer(Timer::Notify),
        }
    }
}
