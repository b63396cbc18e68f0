//! The lock server: applies commands to its table, persists them, and only then responds and acknowledges.

use std::sync::Arc;

use machines::lock_table::{LockTable, Op, Outcome, RequestId, RequestStatus};
use sim::{Event, NodeId, Span, Time};
use text::Text;

use super::disk::Record;
use super::lessor::{Lessor, Renewal};
use super::message::{LockCommand, Message};
use super::outbox::Outbox;
use super::{Config, Ctx, LockQueue, Timer, config};

const RECONNECT_DELAY: Span = Span::millis(500);
const MAX_HEARTBEAT_INTERVAL: Span = Span::seconds(1);

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Server {
    pub config: Config,
    pub table: Arc<LockTable>,
    pub lessor: Lessor,
    /// The connection to the broker is open, as seen from this end.
    pub is_consuming: bool,
    /// It has connected to the broker before, since the last boot.
    has_consumed: bool,
    outbox: Outbox<DeferredResponse>,
}

/// Output that waits until the table changes before it are durable.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
enum DeferredResponse {
    /// `is_retry`: the outcomes result from a client's routine retry.
    Outcomes {
        outcomes: Vec<Outcome>,
        sent: Option<Time>,
        is_retry: bool,
    },
    ConsumerAck {
        number: u64,
    },
}

impl Server {
    /// Recovers the table from disk. Lease and wait timers restart at their full duration.
    pub fn boot(config: Config, stable: &Arc<LockTable>, ctx: &mut Ctx<'_>) -> Server {
        let mut server = Server {
            config,
            table: Arc::clone(stable),
            lessor: Lessor::new(config),
            is_consuming: false,
            has_consumed: false,
            outbox: Outbox::default(),
        };
        if **stable != LockTable::default() {
            server.recover(ctx);
        }
        ctx.connect(config.broker(), 0);
        server
    }

    fn recover(&mut self, ctx: &mut Ctx<'_>) {
        ctx.mark(config::RECOVERED);
        if self.config.bugs.volatile_tokens {
            self.outbox.on_write(ctx.write(Record::TokensReset));
            ctx.sync(0);
            Arc::make_mut(&mut self.table).reset_token_counter();
        }
        self.lessor.promote(&self.table, ctx);
    }

    pub fn step(&mut self, event: Event<LockQueue>, ctx: &mut Ctx<'_>) {
        match event {
            Event::Message { body: Message::Deliver { number, redelivered, order: command }, .. } => {
                self.on_deliver(number, redelivered, command, ctx);
            }
            Event::Message { .. } => ctx.expect(false, "the lock server received a message meant for another role"),
            Event::Connected { peer, .. } => self.on_connected(peer, ctx),
            Event::Disconnected { peer, .. } => self.on_lost(peer, ctx),
            Event::Durable { upto, .. } => self.on_durable(upto, ctx),
            Event::Timer(Timer::SendHeartbeat) => self.on_heartbeat_timer(ctx),
            Event::Timer(Timer::Reconnect) => ctx.connect(self.config.broker(), 0),
            Event::Input(input) => {
                ctx.note(
                    "{0} is the lock server; only clients accept `{1}`",
                    [ctx.me().into(), Text::verbatim(input.to_string()).into()],
                );
            }
            Event::Timer(timer) => self.on_lessor_timer(&timer, ctx),
        }
    }

    fn on_connected(&mut self, peer: NodeId, ctx: &mut Ctx<'_>) {
        self.is_consuming = true;
        ctx.cancel_timer(Timer::Reconnect);
        ctx.send(peer, Message::Consume { reconnect: self.has_consumed });
        self.has_consumed = true;
        ctx.set_timer(Timer::SendHeartbeat, self.heartbeat_interval());
    }

    /// At most half of the broker's heartbeat timeout, so that two heartbeats fit into it.
    fn heartbeat_interval(&self) -> Span {
        MAX_HEARTBEAT_INTERVAL.min(Span(self.config.delivery.heartbeat.0 / 2))
    }

    fn on_heartbeat_timer(&mut self, ctx: &mut Ctx<'_>) {
        if self.is_consuming {
            ctx.send(self.config.broker(), Message::Heartbeat);
            ctx.set_timer(Timer::SendHeartbeat, self.heartbeat_interval());
        }
    }

    fn on_lost(&mut self, peer: NodeId, ctx: &mut Ctx<'_>) {
        self.is_consuming = false;
        ctx.note("{0} lost its connection to {1} and will reconnect", [ctx.me().into(), peer.into()]);
        ctx.set_timer(Timer::Reconnect, RECONNECT_DELAY);
    }

    fn on_deliver(&mut self, number: u64, redelivered: bool, command: LockCommand, ctx: &mut Ctx<'_>) {
        match command {
            LockCommand::Renew { request, ref resource, token, sent } => {
                match self.lessor.on_renew(request, resource, token, &self.table, ctx) {
                    Renewal::Accept(op) => self.apply(op, Some(sent), false, ctx),
                    Renewal::Respond(notification) => {
                        let outcomes = vec![Outcome::Notify { request, resource: resource.clone(), notification }];
                        self.outbox.push(DeferredResponse::Outcomes { outcomes, sent: Some(sent), is_retry: false });
                    }
                }
            }
            LockCommand::Acquire { request, ref resource, .. }
                if redelivered && self.treats_redelivery_as_grant(request) =>
            {
                let op = Op::Seize { request, resource: resource.clone() };
                self.apply(op, None, false, ctx);
            }
            command => {
                let Some(op) = command.op() else { return };
                let (is_acquire, is_retry) = match command {
                    LockCommand::Acquire { retry, .. } => (true, retry),
                    _ => (false, false),
                };
                let sent = match command {
                    LockCommand::Accept { sent, .. } => Some(sent),
                    _ => None,
                };
                self.apply(op, sent, is_retry, ctx);
                if is_acquire && !is_retry {
                    Lessor::report_deadlock(&self.table, command.request().client, ctx);
                }
            }
        }
        self.outbox.push(DeferredResponse::ConsumerAck { number });
        self.flush_outbox(ctx);
    }

    /// Seeded bug: whether the redelivery of a queued request is taken as proof that the holder has died.
    fn treats_redelivery_as_grant(&self, request: RequestId) -> bool {
        self.config.bugs.redelivery_is_the_lock && self.table.status(request) == Some(RequestStatus::Waiting)
    }

    fn on_lessor_timer(&mut self, timer: &Timer, ctx: &mut Ctx<'_>) {
        for op in self.lessor.on_timer(timer, &self.table, ctx) {
            self.apply(op, None, false, ctx);
            self.flush_outbox(ctx);
        }
    }

    /// Applies an operation and persists it if it changed the table. Its outcomes wait in the outbox.
    fn apply(&mut self, op: Op, sent: Option<Time>, is_retry: bool, ctx: &mut Ctx<'_>) {
        let rules = self.config.rules;
        let (outcomes, changed) = Arc::make_mut(&mut self.table).apply(&op, rules);
        if changed {
            self.outbox.on_write(ctx.write(Record::Applied(op, rules)));
            ctx.sync(0);
        }
        self.outbox.push(DeferredResponse::Outcomes { outcomes, sent, is_retry });
    }

    fn on_durable(&mut self, upto: u64, ctx: &mut Ctx<'_>) {
        self.outbox.on_durable(upto);
        self.flush_outbox(ctx);
    }

    fn flush_outbox(&mut self, ctx: &mut Ctx<'_>) {
        while let Some(response) = self.outbox.pop_ready() {
            match response {
                DeferredResponse::ConsumerAck { number } if self.is_consuming => {
                    ctx.send(self.config.broker(), Message::ConsumerAck { number });
                }
                DeferredResponse::ConsumerAck { .. } => {}
                DeferredResponse::Outcomes { outcomes, sent, is_retry } => {
                    self.lessor.announce(outcomes, sent, is_retry, ctx)
                }
            }
        }
    }
}
