//! The lock client: requests locks, times each lease on its own clock, writes with the fencing token and releases.

use litemap::LiteMap;
use machines::key_value::Word;
use machines::lock_table::{Notification, RequestId};
use sim::{Completion, Event, NodeId, OperationId, Span, Time};
use text::Text;

use super::acquisition::Acquisition;
pub use super::acquisition::AcquisitionState;
use super::disk::Record;
use super::input::WaitLimit;
use super::message::{LockCommand, Message, WriteId};
use super::{Config, Ctx, Input, LockQueue, Operation, Output, Response, Timer, config};

/// The value used in RabbitMQ's publisher confirms tutorial.
const PUBLISH_CONFIRM_TIMEOUT: Span = Span::seconds(5);

/// A lock client. It can hold or wait for several locks, with one request per lock.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Client {
    me: NodeId,
    config: Config,
    /// The destination of its commands: the broker, or the presumed leader of a replicated service.
    pub endpoint: NodeId,
    /// The number of times this client has booted. It makes request ids unique across restarts.
    pub incarnation: u32,
    /// The incarnation is durable, so requests may be sent.
    is_ready: bool,
    /// Inputs received before the client was ready.
    deferred_inputs: Vec<Input>,
    last_request: u32,
    last_write: u32,
    acquisitions: LiteMap<Word, Acquisition>,
    /// Writes in progress, by number.
    pub writes: LiteMap<u32, PendingWrite>,
}

/// A write to a resource that has no response yet.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct PendingWrite {
    operation: OperationId,
    pub resource: Word,
    /// The lock is released when the write completes.
    unlock_after: bool,
}

impl Client {
    /// Starts a new incarnation. Inputs are deferred until it is durable.
    pub fn boot(config: Config, endpoint: NodeId, last_incarnation: u32, ctx: &mut Ctx<'_>) -> Client {
        let incarnation = last_incarnation + 1;
        ctx.write(Record::Incarnation(incarnation));
        ctx.sync(0);
        Client {
            me: ctx.me(),
            config,
            endpoint,
            incarnation,
            is_ready: false,
            deferred_inputs: Vec::new(),
            last_request: 0,
            last_write: 0,
            acquisitions: LiteMap::new(),
            writes: LiteMap::new(),
        }
    }

    /// Returns the locks that the client is requesting, holding or releasing.
    pub fn acquisitions(&self) -> impl Iterator<Item = (&Word, &Acquisition)> {
        self.acquisitions.iter()
    }

    /// Returns the locks that the client considers valid at `now` on its own clock, with their fencing tokens.
    pub fn valid_locks(&self, now: Time) -> impl Iterator<Item = (&str, u64)> {
        self.acquisitions
            .iter()
            .filter_map(move |(resource, acquisition)| Some((&**resource, acquisition.valid_token(now)?)))
    }

    pub fn step(&mut self, event: Event<LockQueue>, ctx: &mut Ctx<'_>) {
        match event {
            Event::Input(input) if !self.is_ready => self.deferred_inputs.push(input),
            Event::Input(input) => self.on_input(input, ctx),
            Event::Message { body: Message::News { request, resource, news: notification, sent, .. }, .. } => {
                self.on_response(request, &resource, notification, sent, ctx);
            }
            Event::Message { body: Message::PublishAck { request, kind }, .. } => {
                self.on_publish_ack(request, kind, ctx)
            }
            Event::Message { body: Message::Written { id, token }, .. } if id.incarnation == self.incarnation => {
                self.complete_write(id.number, Completion::Ok(Response::Written(token)), ctx);
            }
            Event::Message { body: Message::Refused { id, .. }, .. } if id.incarnation == self.incarnation => {
                self.complete_write(id.number, Completion::Failed("stale fencing token"), ctx);
            }
            Event::Message { body: Message::Written { .. } | Message::Refused { .. }, .. } => {
                ctx.note("{0} ignores the response to a write from before its restart", [self.me.into()]);
            }
            Event::Message { .. } => ctx.expect(false, "a client received a message meant for another role"),
            Event::Durable { .. } => self.on_ready(ctx),
            Event::Timer(timer) => self.on_timer(timer, ctx),
            Event::Connected { .. } | Event::Disconnected { .. } => {}
        }
    }

    fn on_ready(&mut self, ctx: &mut Ctx<'_>) {
        self.is_ready = true;
        for input in std::mem::take(&mut self.deferred_inputs) {
            self.on_input(input, ctx);
        }
    }

    fn on_input(&mut self, input: Input, ctx: &mut Ctx<'_>) {
        match input {
            Input::Lock { resource, wait, lease } => {
                let wait = match wait {
                    None => Some(self.config.wait),
                    Some(WaitLimit::For(span)) => Some(span),
                    Some(WaitLimit::Forever) => None,
                };
                self.on_lock(resource, wait, lease.unwrap_or(self.config.lease), None, ctx);
            }
            Input::Use { resource, work } => {
                self.on_lock(resource, Some(self.config.wait), self.config.lease, Some(work), ctx);
            }
            Input::Unlock { resource } => self.on_unlock(&resource, ctx),
            Input::Cancel { resource } => self.on_cancel(&resource, ctx),
            Input::Write { resource, value } => self.on_write(resource, value, false, ctx),
        }
    }

    fn on_timer(&mut self, timer: Timer, ctx: &mut Ctx<'_>) {
        match timer {
            Timer::Retry(resource) => self.send_command(&resource, ctx),
            Timer::Publish(resource) => {
                ctx.note("{0} got no publisher confirm and republishes its request", [self.me.into()]);
                self.send_command(&resource, ctx);
            }
            Timer::Renew(resource) => self.on_renew(resource, ctx),
            Timer::LocalLease(resource) => self.on_local_lease_timer(resource, ctx),
            Timer::ClientWait(resource) => self.on_wait_timeout(&resource, ctx),
            Timer::Work(resource) => self.on_write(resource, Word::from("done"), true, ctx),
            Timer::Write(number) => {
                self.complete_write(number, Completion::Indeterminate("no response from the resource"), ctx)
            }
            _ => {}
        }
    }

    fn on_lock(&mut self, resource: Word, wait: Option<Span>, lease: Span, work: Option<Span>, ctx: &mut Ctx<'_>) {
        if self.config.resource(&resource).is_none() {
            ctx.note(
                "Resource {0} does not exist in this cluster; raise the option `resources`",
                [Text::verbatim(&resource).into()],
            );
            return;
        }
        if self.acquisitions.contains_key(&resource) {
            ctx.note(
                "{0} already holds or has requested lock \"{1}\"",
                [self.me.into(), Text::verbatim(&resource).into()],
            );
            return;
        }
        let request = self.next_request();
        let operation = ctx.invoke(Operation::Lock(resource.clone()));
        let (ignores_lease, state) = (self.config.bugs.lease_ignored, AcquisitionState::Requesting { operation });
        self.acquisitions.insert(
            resource.clone(),
            Acquisition { request, wait, lease, work, ignores_lease, is_publish_confirmed: false, state },
        );
        if let Some(wait) = wait {
            // The server enforces the wait timeout from when it gets the request. This timer covers a silent server.
            ctx.set_timer(Timer::ClientWait(resource.clone()), wait + self.config.retry.times(2));
        }
        self.send_command(&resource, ctx);
    }

    fn next_request(&mut self) -> RequestId {
        self.last_request += 1;
        RequestId { client: self.me.0, incarnation: self.incarnation, number: self.last_request }
    }

    /// Sends the command of the acquisition's current state and starts the retry timer.
    fn send_command(&mut self, resource: &Word, ctx: &mut Ctx<'_>) {
        let Some(acquisition) = self.acquisitions.get(resource) else { return };
        ctx.send(self.endpoint, Message::Order(acquisition.command(resource, ctx.monotonic())));
        ctx.set_timer(Timer::Retry(resource.clone()), self.config.retry);
        if self.config.delivery.publisher_confirms && !acquisition.is_publish_confirmed {
            ctx.set_timer(Timer::Publish(resource.clone()), PUBLISH_CONFIRM_TIMEOUT);
        }
    }

    /// Handles a publisher confirm: the command is on the broker's disk.
    fn on_publish_ack(&mut self, request: RequestId, kind: u8, ctx: &mut Ctx<'_>) {
        let now = ctx.monotonic();
        let found = self.acquisitions.iter_mut().find(|(resource, acquisition)| {
            let is_match = acquisition.request == request && acquisition.command(resource, now).kind() == kind;
            is_match && !acquisition.is_publish_confirmed
        });
        let Some((resource, acquisition)) = found else { return };
        acquisition.is_publish_confirmed = true;
        ctx.mark_as(
            config::CONFIRMED,
            "publisher confirm received for lock \"{0}\"",
            [Text::verbatim(resource).into()],
        );
        ctx.cancel_timer(Timer::Publish(resource.clone()));
    }

    /// Resends every unanswered command and renews every confirmed lease, for example after a redirect.
    pub fn resend_all(&mut self, ctx: &mut Ctx<'_>) {
        let is_confirmed = |acquisition: &Acquisition| {
            matches!(acquisition.state, AcquisitionState::Holding { is_confirmed: true, .. })
        };
        let all: Vec<(Word, bool)> = self
            .acquisitions
            .iter()
            .map(|(resource, acquisition)| (resource.clone(), is_confirmed(acquisition)))
            .collect();
        for (resource, is_confirmed) in all {
            if !is_confirmed {
                self.send_command(&resource, ctx);
            } else if self.config.renews {
                self.on_renew(resource, ctx);
            }
        }
    }

    fn on_response(
        &mut self,
        request: RequestId,
        resource: &Word,
        notification: Notification,
        sent: Option<Time>,
        ctx: &mut Ctx<'_>,
    ) {
        let Some(acquisition) =
            self.acquisitions.get_mut(resource).filter(|acquisition| acquisition.request == request)
        else {
            if let Notification::Granted { token, .. } = notification {
                ctx.note(
                    "{0} no longer needs lock \"{1}\" and releases it",
                    [self.me.into(), Text::verbatim(resource).into()],
                );
                let command = LockCommand::Release { request, resource: resource.clone(), token };
                ctx.send(self.endpoint, Message::Order(command));
            }
            return;
        };
        match (notification, &acquisition.state) {
            (
                Notification::Queued { place: position },
                AcquisitionState::Requesting { operation } | AcquisitionState::Waiting { operation, .. },
            ) => {
                if matches!(acquisition.state, AcquisitionState::Requesting { .. }) {
                    let name = Text::verbatim(resource).into();
                    ctx.note(
                        "{0} is waiting for lock \"{1}\" at queue position {2}",
                        [self.me.into(), name, position.into()],
                    );
                }
                acquisition.state = AcquisitionState::Waiting { operation: *operation, position };
                ctx.set_timer(Timer::Retry(resource.clone()), self.config.retry);
            }
            (
                Notification::Free,
                AcquisitionState::Requesting { operation } | AcquisitionState::Waiting { operation, .. },
            ) => {
                acquisition.state = AcquisitionState::Requesting { operation: *operation };
                self.send_command(resource, ctx);
            }
            (
                Notification::Granted { token, .. },
                AcquisitionState::Requesting { operation } | AcquisitionState::Waiting { operation, .. },
            ) => {
                let operation = *operation;
                self.on_granted(operation, resource, token, ctx);
            }
            (Notification::Renewed { token }, AcquisitionState::Holding { .. }) => {
                self.on_renewed(resource, token, sent, ctx)
            }
            (Notification::Lost { .. }, AcquisitionState::Holding { .. }) if acquisition.ignores_lease => {}
            (Notification::Lost { .. }, AcquisitionState::Holding { .. }) => {
                ctx.note("{0} learns that it has lost lock \"{1}\"", [self.me.into(), Text::verbatim(resource).into()]);
                self.abandon_lock(resource, ctx);
            }
            (Notification::Released { .. }, AcquisitionState::Releasing { operation, .. }) => {
                ctx.complete(*operation, Completion::Ok(Response::Released));
                self.finish(resource, ctx);
            }
            (
                Notification::NotHolder { .. } | Notification::Lost { .. },
                AcquisitionState::Releasing { operation, .. },
            ) => {
                ctx.complete(*operation, Completion::Failed("no longer the lock holder"));
                self.finish(resource, ctx);
            }
            (
                Notification::TimedOut | Notification::Cancelled | Notification::Lost { .. },
                AcquisitionState::Cancelling,
            ) => self.finish(resource, ctx),
            (
                Notification::TimedOut,
                AcquisitionState::Requesting { operation } | AcquisitionState::Waiting { operation, .. },
            ) => {
                ctx.complete(*operation, Completion::Failed("timed out"));
                self.finish(resource, ctx);
            }
            (
                Notification::Lost { .. },
                AcquisitionState::Requesting { operation } | AcquisitionState::Waiting { operation, .. },
            ) => {
                let operation = *operation;
                self.on_offer_missed(operation, resource, ctx);
            }
            _ => {}
        }
    }

    /// The offer never arrived and went to the next waiter, which ended this request and its queue position. Starts a
    /// new request for the same operation.
    fn on_offer_missed(&mut self, operation: OperationId, resource: &Word, ctx: &mut Ctx<'_>) {
        ctx.note(
            "{1} missed the offer of lock \"{0}\" and requests it again",
            [Text::verbatim(resource).into(), self.me.into()],
        );
        let request = self.next_request();
        let Some(acquisition) = self.acquisitions.get_mut(resource) else { return };
        acquisition.request = request;
        acquisition.is_publish_confirmed = false;
        acquisition.state = AcquisitionState::Requesting { operation };
        self.send_command(resource, ctx);
    }

    /// Accepts an offer and starts the local lease, shortened by the safety margin.
    fn on_granted(&mut self, operation: OperationId, resource: &Word, token: u64, ctx: &mut Ctx<'_>) {
        let Some(acquisition) = self.acquisitions.get_mut(resource) else { return };
        let lease = acquisition.lease;
        let validity = Span(lease.0.saturating_sub(self.config.margin.0));
        acquisition.state =
            AcquisitionState::Holding { token, valid_until: ctx.monotonic() + validity, is_confirmed: false };
        acquisition.is_publish_confirmed = false;
        let work = acquisition.work;
        let name = Text::verbatim(resource).into();
        ctx.note("{0} acquires lock \"{1}\" with fencing token {2}", [self.me.into(), name, token.into()]);
        ctx.cancel_timer(Timer::ClientWait(resource.clone()));
        ctx.set_timer(Timer::LocalLease(resource.clone()), validity);
        if self.config.renews {
            ctx.set_timer(Timer::Renew(resource.clone()), Span(lease.0 / 3));
        }
        self.send_command(resource, ctx);
        ctx.complete(operation, Completion::Ok(Response::Granted(token)));
        if let Some(work) = work {
            ctx.set_timer(Timer::Work(resource.clone()), work);
        }
    }

    fn on_renew(&mut self, resource: Word, ctx: &mut Ctx<'_>) {
        let Some(Acquisition { request, lease, state: AcquisitionState::Holding { token, .. }, .. }) =
            self.acquisitions.get(&resource)
        else {
            return;
        };
        let command =
            LockCommand::Renew { request: *request, resource: resource.clone(), token: *token, sent: ctx.monotonic() };
        ctx.send(self.endpoint, Message::Order(command));
        let interval = Span(lease.0 / 3);
        ctx.set_timer(Timer::Renew(resource), interval);
    }

    /// Extends the local lease from the time the renewal was sent. That is safe because the server restarted its lease
    /// later, on receiving it.
    fn on_renewed(&mut self, resource: &Word, token: u64, sent: Option<Time>, ctx: &mut Ctx<'_>) {
        let margin = self.config.margin;
        let Some(acquisition) = self.acquisitions.get_mut(resource) else { return };
        let validity = Span(acquisition.lease.0.saturating_sub(margin.0));
        let AcquisitionState::Holding { token: held, valid_until, is_confirmed } = &mut acquisition.state else {
            return;
        };
        if *held != token {
            return;
        }
        *is_confirmed = true;
        ctx.cancel_timer(Timer::Retry(resource.clone()));
        ctx.cancel_timer(Timer::Publish(resource.clone()));
        *valid_until = sent.map_or(*valid_until, |sent| (*valid_until).max(sent + validity));
        ctx.set_timer(Timer::LocalLease(resource.clone()), valid_until.since(ctx.monotonic()));
    }

    fn on_local_lease_timer(&mut self, resource: Word, ctx: &mut Ctx<'_>) {
        let Some(Acquisition { state: AcquisitionState::Holding { valid_until, .. }, ignores_lease: false, .. }) =
            self.acquisitions.get(&resource)
        else {
            return;
        };
        let remaining = valid_until.since(ctx.monotonic());
        if remaining > Span::ZERO {
            ctx.set_timer(Timer::LocalLease(resource), remaining);
            return;
        }
        ctx.note(
            "The lease on lock \"{1}\" has run out on the clock of {0}",
            [self.me.into(), Text::verbatim(&resource).into()],
        );
        self.abandon_lock(&resource, ctx);
    }

    fn abandon_lock(&mut self, resource: &Word, ctx: &mut Ctx<'_>) {
        ctx.mark_as(config::GAVE_UP, "gave up lock \"{0}\"", [Text::verbatim(resource).into()]);
        self.finish(resource, ctx);
    }

    fn on_unlock(&mut self, resource: &Word, ctx: &mut Ctx<'_>) {
        let held = match self.acquisitions.get(resource) {
            Some(Acquisition { state: AcquisitionState::Holding { token, .. }, .. }) => *token,
            _ => {
                ctx.note("{0} does not hold lock \"{1}\"", [self.me.into(), Text::verbatim(resource).into()]);
                return;
            }
        };
        let operation = ctx.invoke(Operation::Unlock(resource.clone()));
        self.enter_final_state(resource, AcquisitionState::Releasing { operation, token: held }, ctx);
    }

    fn on_cancel(&mut self, resource: &Word, ctx: &mut Ctx<'_>) {
        let Some(operation) = self.acquisitions.get(resource).and_then(Acquisition::pending_lock_operation) else {
            ctx.note("{0} is not waiting for lock \"{1}\"", [self.me.into(), Text::verbatim(resource).into()]);
            return;
        };
        ctx.complete(operation, Completion::Failed("cancelled"));
        self.enter_final_state(resource, AcquisitionState::Cancelling, ctx);
    }

    fn on_wait_timeout(&mut self, resource: &Word, ctx: &mut Ctx<'_>) {
        let Some(operation) = self.acquisitions.get(resource).and_then(Acquisition::pending_lock_operation) else {
            return;
        };
        ctx.complete(operation, Completion::Failed("no response from the lock server; request cancelled"));
        self.enter_final_state(resource, AcquisitionState::Cancelling, ctx);
    }

    /// Enters `Releasing` or `Cancelling` and sends the corresponding command.
    fn enter_final_state(&mut self, resource: &Word, state: AcquisitionState, ctx: &mut Ctx<'_>) {
        self.cancel_timers(resource, ctx);
        if let Some(acquisition) = self.acquisitions.get_mut(resource) {
            acquisition.state = state;
            acquisition.is_publish_confirmed = false;
        }
        self.send_command(resource, ctx);
    }

    fn cancel_timers(&mut self, resource: &Word, ctx: &mut Ctx<'_>) {
        for timer in [Timer::Retry, Timer::Renew, Timer::LocalLease, Timer::ClientWait, Timer::Work, Timer::Publish] {
            ctx.cancel_timer(timer(resource.clone()));
        }
    }

    /// Ends an acquisition, and lets the server drop the deduplication entries of all requests before the oldest open
    /// one.
    fn finish(&mut self, resource: &Word, ctx: &mut Ctx<'_>) {
        self.cancel_timers(resource, ctx);
        self.acquisitions.remove(resource);
        let open = self.acquisitions.values().map(|acquisition| acquisition.request.number).min();
        let number = open.map_or(self.last_request, |first| first - 1);
        let upto = RequestId { client: self.me.0, incarnation: self.incarnation, number };
        ctx.send(self.endpoint, Message::Order(LockCommand::Confirm { upto }));
    }

    fn on_write(&mut self, resource: Word, value: Word, unlock_after: bool, ctx: &mut Ctx<'_>) {
        let Some(resource_node) = self.config.resource(&resource) else {
            ctx.note(
                "Resource {0} does not exist in this cluster; raise the option `resources`",
                [Text::verbatim(&resource).into()],
            );
            return;
        };
        let now = ctx.monotonic();
        let held = self.acquisitions.get(&resource);
        let held = held.and_then(|acquisition| Some((acquisition.valid_token(now)?, acquisition.overdue(now))));
        let operation = ctx.invoke(Operation::Write(resource.clone(), value.clone()));
        let Some((token, overdue)) = held else {
            ctx.complete(operation, Completion::Failed("lock not held"));
            return;
        };
        if overdue > Span::ZERO {
            let name = Text::verbatim(&resource).into();
            ctx.note("{0} writes to {1} without checking its lease, which has expired", [self.me.into(), name]);
        }
        ctx.output(Output::WriteSent { token, overdue });
        self.last_write += 1;
        let number = self.last_write;
        self.writes.insert(number, PendingWrite { operation, resource, unlock_after });
        ctx.send(resource_node, Message::Write { id: WriteId { incarnation: self.incarnation, number }, token, value });
        ctx.set_timer(Timer::Write(number), self.config.write_timeout);
    }

    fn complete_write(&mut self, number: u32, completion: Completion<Response>, ctx: &mut Ctx<'_>) {
        let Some(PendingWrite { operation, resource, unlock_after }) = self.writes.remove(&number) else { return };
        ctx.cancel_timer(Timer::Write(number));
        ctx.complete(operation, completion);
        let is_held = self
            .acquisitions
            .get(&resource)
            .is_some_and(|acquisition| matches!(acquisition.state, AcquisitionState::Holding { .. }));
        if unlock_after && is_held {
            self.on_unlock(&resource, ctx);
        }
    }
}
