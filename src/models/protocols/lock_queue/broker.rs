//! The broker: a durable queue with at-least-once delivery, modelled on RabbitMQ.
//!
//! A delivered message stays queued until the consumer sends `CONSUMER_ACK`. It is redelivered when the consumer's
//! connection ends: immediately if the connection was closed, otherwise after two to three heartbeat timeouts. Newer
//! messages do not wait for that and can overtake it.

use std::collections::VecDeque;

use sim::{DisconnectReason, Event, NodeId, Span, Time, Unhashed};
use text::Text;

use super::delivery::BrokerLimits;
use super::disk::{Queue, Record};
use super::message::{LockCommand, Message};
use super::{Ctx, LockQueue, Timer, config};

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Broker {
    limits: BrokerLimits,
    pub queue: Queue,
    /// Messages numbered below this are durable.
    durable_upto: u64,
    /// Messages that are not yet durable, oldest first.
    unsynced: VecDeque<UnsyncedMessage>,
    pub consumer: Option<Consumer>,
    /// The first message that has never been delivered.
    next_undelivered: u64,
    /// Messages to redeliver, in queue order. They are sent before new ones.
    requeued: Vec<u64>,
    /// Dead connections that the broker has not noticed yet, oldest first.
    half_open: VecDeque<HalfOpenConnection>,
    /// A connection that was reset. If the same process reconnects, its messages are requeued at once. A restarted
    /// process usually has another address, so the old connection then stays half-open.
    reset_connection: Option<HalfOpenConnection>,
}

/// A published message that is not yet durable, and the publisher to confirm it to.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
struct UnsyncedMessage {
    record: u64,
    publisher: NodeId,
}

/// The connection to the consumer.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Consumer {
    node: NodeId,
    connected_at: Unhashed<Time>,
    /// The time of the last message from the consumer.
    last_heard: Time,
    /// The numbers and delivery times of the unacknowledged messages on this connection.
    unacked: VecDeque<(u64, Time)>,
}

impl Consumer {
    /// Returns when the broker gives up the connection if it stays silent. RabbitMQ checks once per timeout, and needs two
    /// checks in a row without new data (`rabbit_heartbeat:start_heartbeat_receiver`).
    fn expires_at(&self, timeout: Span) -> Time {
        let Unhashed(connected_at) = self.connected_at;
        let last_check_with_data = self.last_heard.since(connected_at).0 / timeout.0 + 1;
        connected_at + timeout.times(last_check_with_data + 2)
    }
}

/// A dead connection that the broker has not noticed, with its unacknowledged messages.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
struct HalfOpenConnection {
    /// The time at which the heartbeat timeout expires.
    expires_at: Time,
    unacked: Vec<u64>,
}

impl Broker {
    /// Recovers from disk. Deliveries are not persisted, so every queued message counts as redelivered.
    pub fn boot(limits: BrokerLimits, queue: &Queue) -> Broker {
        Broker {
            limits,
            queue: queue.clone(),
            durable_upto: queue.next_number,
            unsynced: VecDeque::new(),
            consumer: None,
            next_undelivered: queue.next_number,
            requeued: queue.commands().map(|(number, _)| number).collect(),
            half_open: VecDeque::new(),
            reset_connection: None,
        }
    }

    /// Returns the number of delivered but unacknowledged messages, on all connections.
    pub fn unacked_count(&self) -> usize {
        let on_dead_connections =
            self.half_open.iter().chain(&self.reset_connection).map(|half_open| half_open.unacked.len());
        self.consumer.as_ref().map_or(0, |consumer| consumer.unacked.len()) + on_dead_connections.sum::<usize>()
    }

    /// Whether a queued message has been delivered and awaits its acknowledgement.
    pub fn is_unacked(&self, number: u64) -> bool {
        number < self.next_undelivered && !self.requeued.contains(&number)
    }

    pub fn step(&mut self, event: Event<LockQueue>, ctx: &mut Ctx<'_>) {
        if let Event::Message { from, .. } = &event {
            self.record_heartbeat(*from, ctx);
        }
        match event {
            Event::Message { from, body: Message::Order(command) } => self.on_publish(from, command, ctx),
            Event::Message { from, body: Message::Consume { reconnect } } => self.on_consume(from, reconnect, ctx),
            Event::Message { body: Message::ConsumerAck { number }, .. } => self.on_consumer_ack(number, ctx),
            Event::Message { body: Message::Heartbeat, .. } => {}
            Event::Message { .. } => ctx.expect(false, "the broker received a message meant for another role"),
            Event::Durable { upto, .. } => self.on_durable(upto, ctx),
            Event::Disconnected { peer, reason, .. } => self.on_lost(peer, reason, ctx),
            Event::Timer(Timer::HeartbeatTimeout) => self.on_heartbeats_missed(ctx),
            Event::Timer(Timer::HalfOpen) => self.on_half_open_timeout(ctx),
            Event::Timer(Timer::ConsumerTimeout) => self.on_consumer_timeout(ctx),
            Event::Input(input) => {
                ctx.note(
                    "{0} is the broker; only clients accept `{1}`",
                    [ctx.me().into(), Text::verbatim(input.to_string()).into()],
                );
            }
            Event::Connected { .. } | Event::Timer(_) => {}
        }
    }

    /// Restarts the heartbeat timeout. Any message from the consumer counts as a heartbeat.
    fn record_heartbeat(&mut self, from: NodeId, ctx: &mut Ctx<'_>) {
        if let Some(consumer) = self.consumer.as_mut().filter(|consumer| consumer.node == from) {
            consumer.last_heard = ctx.monotonic();
            ctx.set_timer(Timer::HeartbeatTimeout, consumer.expires_at(self.limits.heartbeat).since(ctx.monotonic()));
        }
    }

    fn on_publish(&mut self, publisher: NodeId, command: LockCommand, ctx: &mut Ctx<'_>) {
        self.unsynced.push_back(UnsyncedMessage { record: ctx.write(Record::Enqueued(command.clone())), publisher });
        ctx.sync(0);
        self.queue.push(command);
    }

    fn on_durable(&mut self, upto: u64, ctx: &mut Ctx<'_>) {
        while let Some(UnsyncedMessage { publisher, .. }) = self.unsynced.pop_front_if(|message| message.record <= upto)
        {
            if let Some(command) = self.queue.get(self.durable_upto).filter(|_| self.limits.publisher_confirms) {
                ctx.send(publisher, Message::PublishAck { request: command.request(), kind: command.kind() });
            }
            self.durable_upto += 1;
        }
        self.deliver(ctx);
    }

    fn on_consume(&mut self, from: NodeId, reconnect: bool, ctx: &mut Ctx<'_>) {
        if self.consumer.is_some() {
            return;
        }
        let now = ctx.monotonic();
        self.consumer =
            Some(Consumer { node: from, connected_at: Unhashed(now), last_heard: now, unacked: VecDeque::new() });
        self.record_heartbeat(from, ctx);
        match self.reset_connection.take() {
            Some(reset_connection) if reconnect => self.requeue(reset_connection.unacked, true, ctx),
            Some(reset_connection) => self.add_half_open(reset_connection, ctx),
            None => {}
        }
        self.deliver(ctx);
    }

    /// Delivers the requeued messages, then the new durable ones.
    fn deliver(&mut self, ctx: &mut Ctx<'_>) {
        let Some(consumer) = &mut self.consumer else { return };
        let redeliveries = self.requeued.len();
        if redeliveries > 0 {
            ctx.mark_as(
                config::REDELIVERED,
                "messages redelivered to {0}: {1}",
                [consumer.node.into(), (redeliveries as u64).into()],
            );
            ctx.note("{0} redelivers unacknowledged messages ({1})", [ctx.me().into(), (redeliveries as u64).into()]);
        }
        let was_idle = consumer.unacked.is_empty();
        let redeliveries = self.requeued.drain(..).map(|number| (number, true));
        for (number, redelivered) in
            redeliveries.chain((self.next_undelivered..self.durable_upto).map(|number| (number, false)))
        {
            let Some(command) = self.queue.get(number) else { continue };
            ctx.send(consumer.node, Message::Deliver { number, redelivered, order: command.clone() });
            consumer.unacked.push_back((number, ctx.monotonic()));
        }
        self.next_undelivered = self.durable_upto;
        if was_idle && !consumer.unacked.is_empty() {
            ctx.set_timer(Timer::ConsumerTimeout, self.limits.consumer_timeout);
        }
    }

    /// Removes an acknowledged message. Only deliveries on the current connection can be acknowledged.
    fn on_consumer_ack(&mut self, number: u64, ctx: &mut Ctx<'_>) {
        let Some(consumer) = &mut self.consumer else { return };
        let Some(index) = consumer.unacked.iter().position(|(other, _)| *other == number) else { return };
        consumer.unacked.remove(index);
        if consumer.unacked.is_empty() {
            ctx.cancel_timer(Timer::ConsumerTimeout);
        }
        self.remove(number, ctx);
    }

    fn remove(&mut self, number: u64, ctx: &mut Ctx<'_>) {
        self.queue.remove(number);
        ctx.write(Record::Removed { number });
        ctx.sync(0);
    }

    /// A process that exits closes its connections, which the broker notices at once. It detects any other failure
    /// only by missed heartbeats, since TCP itself would take about 15 minutes.
    fn on_lost(&mut self, peer: NodeId, reason: DisconnectReason, ctx: &mut Ctx<'_>) {
        let Some(consumer) = self.consumer.take_if(|consumer| consumer.node == peer) else {
            return;
        };
        self.cancel_consumer_timers(ctx);
        let count = consumer.unacked.len() as u64;
        let unacked = consumer.unacked.iter().map(|(number, _)| *number).collect();
        if reason == DisconnectReason::Closed {
            ctx.note(
                "{0} lost its consumer {1} (unacknowledged messages: {2})",
                [ctx.me().into(), peer.into(), count.into()],
            );
            return self.requeue(unacked, true, ctx);
        }
        if count == 0 {
            return;
        }
        let half_open = HalfOpenConnection { expires_at: consumer.expires_at(self.limits.heartbeat), unacked };
        if reason == DisconnectReason::Reset {
            self.reset_connection = Some(half_open);
        } else {
            self.add_half_open(half_open, ctx);
        }
    }

    fn cancel_consumer_timers(&self, ctx: &mut Ctx<'_>) {
        ctx.cancel_timer(Timer::HeartbeatTimeout);
        ctx.cancel_timer(Timer::ConsumerTimeout);
    }

    fn add_half_open(&mut self, half_open: HalfOpenConnection, ctx: &mut Ctx<'_>) {
        let count = half_open.unacked.len() as u64;
        ctx.note(
            "{0} has not noticed that a connection is dead (unacknowledged messages on it: {1})",
            [ctx.me().into(), count.into()],
        );
        self.half_open.push_back(half_open);
        self.set_half_open_timer(ctx);
    }

    fn set_half_open_timer(&self, ctx: &mut Ctx<'_>) {
        if let Some(half_open) = self.half_open.front() {
            ctx.set_timer(Timer::HalfOpen, half_open.expires_at.since(ctx.monotonic()));
        }
    }

    /// Notices the oldest half-open connection and redelivers its messages.
    fn on_half_open_timeout(&mut self, ctx: &mut Ctx<'_>) {
        let Some(HalfOpenConnection { unacked, .. }) = self.half_open.pop_front() else { return };
        self.note_heartbeats_missed(ctx);
        self.requeue(unacked, true, ctx);
        self.set_half_open_timer(ctx);
        self.deliver(ctx);
    }

    fn on_heartbeats_missed(&mut self, ctx: &mut Ctx<'_>) {
        self.note_heartbeats_missed(ctx);
        self.close_consumer(true, ctx);
    }

    fn note_heartbeats_missed(&self, ctx: &mut Ctx<'_>) {
        ctx.mark(config::HEARTBEATS_MISSED);
        ctx.note(
            "{0} has found no heartbeat from its consumer in two checks, {1} apart",
            [ctx.me().into(), self.limits.heartbeat.to_string().into()],
        );
    }

    /// Closes the connection if the oldest delivery has timed out. The timer may have been set for a delivery that has
    /// since been acknowledged, in which case it is set again.
    fn on_consumer_timeout(&mut self, ctx: &mut Ctx<'_>) {
        let oldest = self.consumer.as_ref().and_then(|consumer| consumer.unacked.front());
        let Some((number, since)) = oldest.copied() else { return };
        let remaining = (since + self.limits.consumer_timeout).since(ctx.monotonic());
        if remaining > Span::ZERO {
            ctx.set_timer(Timer::ConsumerTimeout, remaining);
            return;
        }
        ctx.mark_as(config::ACK_TIMED_OUT, "acknowledgement of message {0} timed out", [number.into()]);
        ctx.note(
            "{0} closes the connection: message {1} was not acknowledged in time",
            [ctx.me().into(), number.into()],
        );
        self.close_consumer(false, ctx);
    }

    fn close_consumer(&mut self, counts_as_failure: bool, ctx: &mut Ctx<'_>) {
        let Some(Consumer { node, unacked, .. }) = self.consumer.take() else { return };
        self.cancel_consumer_timers(ctx);
        ctx.close(node, 0);
        self.requeue(unacked.into_iter().map(|(number, _)| number).collect(), counts_as_failure, ctx);
    }

    /// Returns messages to their places in the queue. Only a lost connection counts towards the delivery limit, beyond
    /// which a message is dropped as a possible poison message.
    fn requeue(&mut self, messages: Vec<u64>, counts_as_failure: bool, ctx: &mut Ctx<'_>) {
        for number in messages {
            if counts_as_failure {
                ctx.write(Record::Failed { number });
                ctx.sync(0);
            }
            if counts_as_failure && self.queue.record_failure(number) > self.limits.delivery_limit {
                ctx.mark_as(config::DROPPED, "message {0} dropped", [number.into()]);
                ctx.note("{0} drops message {1}: delivery limit exceeded", [ctx.me().into(), number.into()]);
                self.remove(number, ctx);
            } else {
                self.requeued.push(number);
            }
        }
        self.requeued.sort();
    }
}
