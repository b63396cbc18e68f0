//! Pushes to clients: instance lists (`PushExecuteTask`) and configuration notifications (`RpcConfigChangeNotifier`).
//!
//! Both are retried until the client acknowledges them or its connection closes. A retry carries the current list.

use machines::key_value::Word;
use sim::{NodeId, Span, Time};
use text::Text;

use super::Server;
use super::connections::Connection;
use crate::{Ctx, Message, Timer, config};

/// `pushTaskDelay`: changes to a service within this time are merged.
const PUSH_DELAY: Span = Span::millis(500);
/// How long a server waits for the acknowledgement of a push (`pushTaskTimeout`).
const PUSH_TIMEOUT: Span = Span::seconds(5);
/// The pause between a push's timeout and its retry (`pushTaskRetryDelay`).
const PUSH_RETRY_DELAY: Span = Span::seconds(1);
const NOTIFY_TIMEOUT: Span = Span::seconds(3);
/// A configuration notification is retried after this time, multiplied by its attempts so far.
const NOTIFY_RETRY_STEP: Span = Span::seconds(2);

/// The subject of a push: a service name or a dataId.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum Topic {
    Service(Word),
    Config(Word),
}

/// A push that has not been acknowledged.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct PushTask {
    topic: Topic,
    /// When it is sent, or sent again.
    due: Time,
    /// The number of its last attempt, which an acknowledgement must match.
    number: Option<u64>,
    attempts: u64,
    /// False for the first push to a new subscriber.
    is_change: bool,
}

impl Connection {
    /// Schedules a push. It merges with an unsent one for the same topic, and supersedes one that was sent.
    pub(super) fn add_push(&mut self, topic: Topic, is_change: bool, now: Time) {
        let due = if matches!(topic, Topic::Service(_)) { now + PUSH_DELAY } else { now };
        self.pushes.retain(|task| task.topic != topic || task.number.is_none());
        match self.pushes.iter_mut().find(|task| task.topic == topic) {
            Some(task) => task.is_change |= is_change,
            None => self.pushes.push(PushTask { topic, due, number: None, attempts: 0, is_change }),
        }
    }
}

impl Server {
    pub(super) fn set_push_timer(&self, ctx: &mut Ctx<'_>) {
        match self.connections.iter().flat_map(|connection| &connection.pushes).map(|task| task.due).min() {
            Some(next) => ctx.set_timer(Timer::Push, next.since(ctx.monotonic())),
            None => ctx.cancel_timer(Timer::Push),
        }
    }

    pub(super) fn on_push_ack(&mut self, client: NodeId, number: u64, ctx: &mut Ctx<'_>) {
        if let Some(connection) = self.connection_mut(client) {
            connection.pushes.retain(|task| task.number != Some(number));
            self.set_push_timer(ctx);
        }
    }

    pub(super) fn send_pushes(&mut self, ctx: &mut Ctx<'_>) {
        let now = ctx.monotonic();
        let mut connections = std::mem::take(&mut self.connections);
        let mut announced = Vec::new();
        for connection in &mut connections {
            let client = connection.id.client;
            for task in connection.pushes.iter_mut().filter(|task| task.due <= now) {
                let number = self.next_number();
                let is_retry = task.number.replace(number).is_some();
                task.attempts += 1;
                match task.topic.clone() {
                    Topic::Config(key) => {
                        task.due = now + NOTIFY_TIMEOUT + NOTIFY_RETRY_STEP.times(task.attempts);
                        ctx.send(client, Message::ConfigChanged { number, key });
                    }
                    Topic::Service(service) => {
                        task.due = now + PUSH_TIMEOUT + PUSH_RETRY_DELAY;
                        let info = self.service_info(&service);
                        if is_retry {
                            let args = [Text::verbatim(&service).into(), client.into()];
                            ctx.mark_as(config::PUSH_RETRIED, "push of {0} to {1} retried", args);
                        } else if task.is_change && !announced.contains(&service) {
                            mark_change_pushed(&service, info.is_protected, ctx);
                            announced.push(service.clone());
                        }
                        ctx.send(client, Message::Push { number, service, info, is_udp: !self.config.is_grpc });
                    }
                }
            }
        }
        self.connections = connections;
        self.set_push_timer(ctx);
    }
}

/// Marks the milestones of a changed instance list, once for all its subscribers.
fn mark_change_pushed(service: &Word, is_protected: bool, ctx: &mut Ctx<'_>) {
    if is_protected {
        ctx.note("{0} reports all instances as healthy: the protection threshold is reached", [ctx.me().into()]);
        ctx.mark_as(
            config::PROTECTION_REACHED,
            "protection threshold reached for {0}",
            [Text::verbatim(service).into()],
        );
    }
    ctx.mark_as(config::CHANGE_PUSHED, "change of {0} pushed", [Text::verbatim(service).into()]);
}
