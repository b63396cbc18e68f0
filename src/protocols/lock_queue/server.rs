//! The lock server: it performs orders on its table, puts them on disk, and only then says what they came to.

use std::sync::Arc;

use machines::lock_table::{LockTable, Op, Outcome, RequestId, RequestStatus};
use sim::{Event, NodeId, Span, Time};
use text::Text;

use super::disk::Record;
use super::lessor::{Lessor, Renewal};
use super::message::{Message, Order};
use super::outbox::Outbox;
use super::{Config, Ctx, LockQueue, Timer, config};

/// How long until a lost broker is sought again.
const REDIAL: Span = Span::millis(500);
/// How often it is seen whether the broker is there, at least.
const BEAT: Span = Span::seconds(1);

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Server {
    pub config: Config,
    pub table: Arc<LockTable>,
    pub lessor: Lessor,
    /// A connection to the broker is open, as far as this end knows.
    pub consumes: bool,
    /// In this life.
    has_consumed: bool,
    outbox: Outbox<Speech>,
}

/// What is said once the disk has what it follows from.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
enum Speech {
    /// `quiet`: it follows from a client's asking again to be sure, which is nothing new.
    Outcomes {
        outcomes: Vec<Outcome>,
        sent: Option<Time>,
        quiet: bool,
    },
    Taken {
        number: u64,
    },
}

impl Server {
    /// Leases and waits are not on disk: they begin anew with their full term.
    pub fn boot(config: Config, stable: &Arc<LockTable>, ctx: &mut Ctx<'_>) -> Server {
        let mut server = Server {
            config,
            table: Arc::clone(stable),
            lessor: Lessor::new(config),
            consumes: false,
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
        if self.config.flaws.volatile_tokens {
            self.outbox.wrote(ctx.write(Record::TokensReset));
            ctx.sync(0);
            Arc::make_mut(&mut self.table).reset_token_counter();
        }
        self.lessor.begin(&self.table, ctx);
    }

    pub fn step(&mut self, event: Event<LockQueue>, ctx: &mut Ctx<'_>) {
        match event {
            Event::Message { body: Message::Deliver { number, redelivered, order }, .. } => {
                self.on_deliver(number, redelivered, order, ctx);
            }
            Event::Message { .. } => ctx.expect(false, "the lock server received a message meant for another role"),
            Event::Connected { peer, .. } => self.on_connected(peer, ctx),
            Event::Disconnected { peer, .. } => self.on_lost(peer, ctx),
            Event::Durable { upto, .. } => self.on_durable(upto, ctx),
            Event::Timer(Timer::Beat) => self.on_beat(ctx),
            Event::Timer(Timer::Redial) => ctx.connect(self.config.broker(), 0),
            Event::Input(input) => {
                ctx.note(
                    "{0} is the lock server; only clients accept `{1}`",
                    [ctx.me().into(), Text::verbatim(input.to_string()).into()],
                );
            }
            Event::Timer(timer) => self.on_time_over(&timer, ctx),
        }
    }

    fn on_connected(&mut self, peer: NodeId, ctx: &mut Ctx<'_>) {
        self.consumes = true;
        ctx.cancel_timer(Timer::Redial);
        ctx.send(peer, Message::Consume { reconnect: self.has_consumed });
        self.has_consumed = true;
        ctx.set_timer(Timer::Beat, self.beat());
    }

    /// The broker takes silence for death, and hears at least two beats before.
    fn beat(&self) -> Span {
        BEAT.min(Span(self.config.delivery.heartbeat.0 / 2))
    }

    fn on_beat(&mut self, ctx: &mut Ctx<'_>) {
        if self.consumes {
            ctx.send(self.config.broker(), Message::Heartbeat);
            ctx.set_timer(Timer::Beat, self.beat());
        }
    }

    fn on_lost(&mut self, peer: NodeId, ctx: &mut Ctx<'_>) {
        self.consumes = false;
        ctx.note("{0} lost its connection to {1} and will reconnect", [ctx.me().into(), peer.into()]);
        ctx.set_timer(Timer::Redial, REDIAL);
    }

    fn on_deliver(&mut self, number: u64, redelivered: bool, order: Order, ctx: &mut Ctx<'_>) {
        match order {
            Order::Renew { request, ref resource, token, sent } => {
                match self.lessor.on_renew(request, resource, token, &self.table, ctx) {
                    Renewal::Accept(op) => self.perform(op, Some(sent), false, ctx),
                    Renewal::Tell(news) => {
                        let outcomes =
                            vec![Outcome::Notify { request, resource: resource.clone(), notification: news }];
                        self.outbox.put(Speech::Outcomes { outcomes, sent: Some(sent), quiet: false });
                    }
                }
            }
            Order::Acquire { request, ref resource, .. } if redelivered && self.mistakes(request) => {
                let op = Op::Seize { request, resource: resource.clone() };
                self.perform(op, None, false, ctx);
            }
            order => {
                let Some(op) = order.op() else { return };
                let (asks, again) = match order {
                    Order::Acquire { retry, .. } => (true, retry),
                    _ => (false, false),
                };
                let sent = match order {
                    Order::Accept { sent, .. } => Some(sent),
                    _ => None,
                };
                self.perform(op, sent, again, ctx);
                if asks && !again {
                    Lessor::look_for_circle(&self.table, order.request().client, ctx);
                }
            }
        }
        self.outbox.put(Speech::Taken { number });
        self.speak(ctx);
    }

    /// Whether a redelivered request is taken for the lock itself.
    fn mistakes(&self, request: RequestId) -> bool {
        self.config.flaws.redelivery_is_the_lock && self.table.status(request) == Some(RequestStatus::Waiting)
    }

    fn on_time_over(&mut self, timer: &Timer, ctx: &mut Ctx<'_>) {
        for op in self.lessor.on_timer(timer, &self.table, ctx) {
            self.perform(op, None, false, ctx);
            self.speak(ctx);
        }
    }

    /// Performs an operation; what it came to is said once the disk has it.
    fn perform(&mut self, op: Op, sent: Option<Time>, quiet: bool, ctx: &mut Ctx<'_>) {
        let rules = self.config.rules;
        let (outcomes, changed) = Arc::make_mut(&mut self.table).apply(&op, rules);
        if changed {
            self.outbox.wrote(ctx.write(Record::Applied(op, rules)));
            ctx.sync(0);
        }
        self.outbox.put(Speech::Outcomes { outcomes, sent, quiet });
    }

    fn on_durable(&mut self, upto: u64, ctx: &mut Ctx<'_>) {
        self.outbox.on_durable(upto);
        self.speak(ctx);
    }

    fn speak(&mut self, ctx: &mut Ctx<'_>) {
        while let Some(speech) = self.outbox.next() {
            match speech {
                Speech::Taken { number } if self.consumes => {
                    ctx.send(self.config.broker(), Message::ConsumerAck { number });
                }
                Speech::Taken { .. } => {}
                Speech::Outcomes { outcomes, sent, quiet } => self.lessor.announce(outcomes, sent, quiet, ctx),
            }
        }
    }
}
