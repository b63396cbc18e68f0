//! The broker: a queue on disk, as RabbitMQ has it. What it has delivered it keeps until its consumer says `CONSUMER_ACK`, and delivers
//! again when the connection to the consumer is gone: at once if somebody says so, else when heartbeats have been missed.
//! Newer messages do not wait for that, and overtake.

use std::collections::VecDeque;

use sim::{DisconnectReason, Event, NodeId, Span, Time};
use text::Text;

use super::delivery::Delivery;
use super::disk::{Queue, Record};
use super::message::{Message, Order};
use super::{Ctx, LockQueue, Timer, config};

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Broker {
    limits: Delivery,
    pub queue: Queue,
    /// Up to here the queue is on disk.
    durable: u64,
    /// Messages that are not yet durable, oldest first.
    stored: VecDeque<Stored>,
    pub consumer: Option<Consumer>,
    /// The first message that was never delivered.
    sent: u64,
    /// Delivered in vain, in the order of the queue: they go before what is new.
    returned: Vec<u64>,
    /// Connections that are gone, and the broker does not know it; oldest first.
    silent: VecDeque<Silent>,
    /// A connection that was reset. If the same process consumes again, nothing is left on it; another life of it has another
    /// address as a rule, and nobody answers for the old one.
    reset: Option<Silent>,
}

/// A message whose record is not yet durable, and who waits for that.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
struct Stored {
    record: u64,
    publisher: NodeId,
}

/// A connection to the consumer.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Consumer {
    node: NodeId,
    /// When something last came from there.
    heard: Time,
    /// Delivered over this connection and not acknowledged, with the time of delivery.
    unacked: VecDeque<(u64, Time)>,
}

/// What was delivered over a connection that is gone, as the broker does not know yet.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
struct Silent {
    /// When so many heartbeats have been missed that the connection is taken for dead.
    until: Time,
    unacked: Vec<u64>,
}

impl Broker {
    /// It does not remember what was delivered: all may have been.
    pub fn boot(limits: Delivery, queue: &Queue) -> Broker {
        Broker {
            limits,
            queue: queue.clone(),
            durable: queue.next,
            stored: VecDeque::new(),
            consumer: None,
            sent: queue.next,
            returned: queue.orders().map(|(number, _)| number).collect(),
            silent: VecDeque::new(),
            reset: None,
        }
    }

    /// How many messages were delivered and not acknowledged.
    pub fn unacked(&self) -> usize {
        let gone = self.silent.iter().chain(&self.reset).map(|silent| silent.unacked.len());
        self.consumer.as_ref().map_or(0, |consumer| consumer.unacked.len()) + gone.sum::<usize>()
    }

    pub fn step(&mut self, event: Event<LockQueue>, ctx: &mut Ctx<'_>) {
        if let Event::Message { from, .. } = &event {
            self.hear(*from, ctx);
        }
        match event {
            Event::Message { from, body: Message::Order(order) } => self.on_order(from, order, ctx),
            Event::Message { from, body: Message::Consume { reconnect } } => self.on_consume(from, reconnect, ctx),
            Event::Message { body: Message::ConsumerAck { number }, .. } => self.on_taken(number, ctx),
            Event::Message { body: Message::Heartbeat, .. } => {}
            Event::Message { .. } => ctx.expect(false, "the broker received a message meant for another role"),
            Event::Durable { upto, .. } => self.on_durable(upto, ctx),
            Event::Disconnected { peer, reason: why, .. } => self.on_lost(peer, why, ctx),
            Event::Timer(Timer::Heartbeat) => self.on_heartbeats_missed(ctx),
            Event::Timer(Timer::Silence) => self.on_silence(ctx),
            Event::Timer(Timer::Acknowledgement) => self.on_unacknowledged(ctx),
            Event::Input(input) => {
                ctx.note(
                    "{0} is the broker; only clients accept `{1}`",
                    [ctx.me().into(), Text::verbatim(input.to_string()).into()],
                );
            }
            Event::Connected { .. } | Event::Timer(_) => {}
        }
    }

    /// Whatever comes from the consumer counts as a heartbeat.
    fn hear(&mut self, from: NodeId, ctx: &mut Ctx<'_>) {
        if let Some(consumer) = self.consumer.as_mut().filter(|consumer| consumer.node == from) {
            consumer.heard = ctx.monotonic();
            ctx.set_timer(Timer::Heartbeat, self.limits.heartbeat);
        }
    }

    fn on_order(&mut self, publisher: NodeId, order: Order, ctx: &mut Ctx<'_>) {
        self.stored.push_back(Stored { record: ctx.write(Record::Enqueued(order.clone())), publisher });
        ctx.sync(0);
        self.queue.push(order);
    }

    fn on_durable(&mut self, upto: u64, ctx: &mut Ctx<'_>) {
        while let Some(Stored { publisher, .. }) = self.stored.pop_front_if(|stored| stored.record <= upto) {
            if let Some(order) = self.queue.get(self.durable).filter(|_| self.limits.confirms) {
                ctx.send(publisher, Message::PublishAck { request: order.request(), kind: order.kind() });
            }
            self.durable += 1;
        }
        self.deliver(ctx);
    }

    fn on_consume(&mut self, from: NodeId, reconnect: bool, ctx: &mut Ctx<'_>) {
        if self.consumer.is_some() {
            return;
        }
        self.consumer = Some(Consumer { node: from, heard: ctx.monotonic(), unacked: VecDeque::new() });
        ctx.set_timer(Timer::Heartbeat, self.limits.heartbeat);
        match self.reset.take() {
            Some(reset) if reconnect => self.take_back(reset.unacked, true, ctx),
            Some(reset) => self.await_silence(reset, ctx),
            None => {}
        }
        self.deliver(ctx);
    }

    /// What came back goes first.
    fn deliver(&mut self, ctx: &mut Ctx<'_>) {
        let Some(consumer) = &mut self.consumer else { return };
        let again = self.returned.len();
        if again > 0 {
            ctx.mark_as(
                config::REDELIVERED,
                "messages redelivered to {0}: {1}",
                [consumer.node.into(), (again as u64).into()],
            );
            ctx.note("{0} redelivers unacknowledged messages ({1})", [ctx.me().into(), (again as u64).into()]);
        }
        let had_none = consumer.unacked.is_empty();
        let again = self.returned.drain(..).map(|number| (number, true));
        for (number, redelivered) in again.chain((self.sent..self.durable).map(|number| (number, false))) {
            let Some(order) = self.queue.get(number) else { continue };
            ctx.send(consumer.node, Message::Deliver { number, redelivered, order: order.clone() });
            consumer.unacked.push_back((number, ctx.monotonic()));
        }
        self.sent = self.durable;
        if had_none && !consumer.unacked.is_empty() {
            ctx.set_timer(Timer::Acknowledgement, self.limits.consumer_timeout);
        }
    }

    /// Only what was delivered over the present connection can be acknowledged.
    fn on_taken(&mut self, number: u64, ctx: &mut Ctx<'_>) {
        let Some(consumer) = &mut self.consumer else { return };
        let Some(place) = consumer.unacked.iter().position(|(other, _)| *other == number) else { return };
        consumer.unacked.remove(place);
        if consumer.unacked.is_empty() {
            ctx.cancel_timer(Timer::Acknowledgement);
        }
        self.remove(number, ctx);
    }

    fn remove(&mut self, number: u64, ctx: &mut Ctx<'_>) {
        self.queue.remove(number);
        ctx.write(Record::Removed { number });
        ctx.sync(0);
    }

    /// A process that ends closes its connections. Anything else the broker learns from silence alone: TCP itself would take a
    /// quarter of an hour.
    fn on_lost(&mut self, peer: NodeId, why: DisconnectReason, ctx: &mut Ctx<'_>) {
        let Some(Consumer { heard, unacked, .. }) = self.consumer.take_if(|consumer| consumer.node == peer) else {
            return;
        };
        self.forget_consumer(ctx);
        let count = unacked.len() as u64;
        let unacked = unacked.into_iter().map(|(number, _)| number).collect();
        if why == DisconnectReason::Closed {
            ctx.note(
                "{0} lost its consumer {1} (unacknowledged messages: {2})",
                [ctx.me().into(), peer.into(), count.into()],
            );
            return self.take_back(unacked, true, ctx);
        }
        if count == 0 {
            return;
        }
        let silent = Silent { until: heard + self.limits.heartbeat, unacked };
        if why == DisconnectReason::Reset {
            self.reset = Some(silent);
        } else {
            self.await_silence(silent, ctx);
        }
    }

    fn forget_consumer(&self, ctx: &mut Ctx<'_>) {
        ctx.cancel_timer(Timer::Heartbeat);
        ctx.cancel_timer(Timer::Acknowledgement);
    }

    fn await_silence(&mut self, silent: Silent, ctx: &mut Ctx<'_>) {
        let count = silent.unacked.len() as u64;
        ctx.note(
            "{0} has not noticed that a connection is dead (unacknowledged messages on it: {1})",
            [ctx.me().into(), count.into()],
        );
        self.silent.push_back(silent);
        self.set_silence(ctx);
    }

    fn set_silence(&self, ctx: &mut Ctx<'_>) {
        if let Some(silent) = self.silent.front() {
            ctx.set_timer(Timer::Silence, silent.until.since(ctx.monotonic()));
        }
    }

    /// A connection that was gone long before is now known to be.
    fn on_silence(&mut self, ctx: &mut Ctx<'_>) {
        let Some(Silent { unacked, .. }) = self.silent.pop_front() else { return };
        self.say_missed(ctx);
        self.take_back(unacked, true, ctx);
        self.set_silence(ctx);
        self.deliver(ctx);
    }

    fn on_heartbeats_missed(&mut self, ctx: &mut Ctx<'_>) {
        self.say_missed(ctx);
        self.hang_up(true, ctx);
    }

    fn say_missed(&self, ctx: &mut Ctx<'_>) {
        ctx.mark(config::HEARTBEATS_MISSED);
        ctx.note(
            "{0} has received no heartbeat from its consumer for {1}",
            [ctx.me().into(), self.limits.heartbeat.to_string().into()],
        );
    }

    /// The oldest delivery may have waited for long enough, or one that is there no more had set the timer.
    fn on_unacknowledged(&mut self, ctx: &mut Ctx<'_>) {
        let oldest = self.consumer.as_ref().and_then(|consumer| consumer.unacked.front());
        let Some((number, since)) = oldest.copied() else { return };
        let left = (since + self.limits.consumer_timeout).since(ctx.monotonic());
        if left > Span::ZERO {
            ctx.set_timer(Timer::Acknowledgement, left);
            return;
        }
        ctx.mark_as(config::UNACKNOWLEDGED, "acknowledgement of message {0} timed out", [number.into()]);
        ctx.note(
            "{0} closes the connection: message {1} was not acknowledged in time",
            [ctx.me().into(), number.into()],
        );
        self.hang_up(false, ctx);
    }

    fn hang_up(&mut self, has_failed: bool, ctx: &mut Ctx<'_>) {
        let Some(Consumer { node, unacked, .. }) = self.consumer.take() else { return };
        self.forget_consumer(ctx);
        ctx.close(node, 0);
        self.take_back(unacked.into_iter().map(|(number, _)| number).collect(), has_failed, ctx);
    }

    /// Messages return to their places in the queue. Only a connection that was lost counts as a failure; what has failed too often
    /// may be what kills its consumer.
    fn take_back(&mut self, messages: Vec<u64>, has_failed: bool, ctx: &mut Ctx<'_>) {
        for number in messages {
            if has_failed {
                ctx.write(Record::Failed { number });
                ctx.sync(0);
            }
            if has_failed && self.queue.fail(number) > self.limits.limit {
                ctx.mark_as(config::DROPPED, "message {0} dropped", [number.into()]);
                ctx.note("{0} drops message {1}: delivery limit exceeded", [ctx.me().into(), number.into()]);
                self.remove(number, ctx);
            } else {
                self.returned.push(number);
            }
        }
        self.returned.sort();
    }
}
