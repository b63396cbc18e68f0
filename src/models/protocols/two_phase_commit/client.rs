//! The client: runs one transaction at a time, either in one request or interactively (`begin`, then `commit` or
//! `rollback`). A transaction whose outcome is not reported is indeterminate: it may have committed, or may still.

use std::collections::{BTreeSet, VecDeque};

use machines::bank::{Account, Transaction};
use sim::{Completion, Event, NodeId, OperationId};
use text::Text;

use super::config::Config;
use super::message::{Goal, Message, Reading, TxId};
use super::node::Ctx;
use super::numbering::transaction_id;
use super::reason::AbortReason;
use super::{Input, Timer, TwoPhaseCommit};

/// Transactions beyond this limit are dropped.
const MAX_QUEUED_TRANSACTIONS: usize = 16;

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Client {
    me: NodeId,
    config: Config,
    pub pending: Option<PendingTransaction>,
    queue: VecDeque<(Transaction, NodeId, Goal)>,
    connected_peers: BTreeSet<NodeId>,
}

/// The transaction in progress. `via` is its coordinator.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct PendingTransaction {
    pub operation: OperationId,
    pub tx: TxId,
    pub order: Transaction,
    pub via: NodeId,
    pub is_sent: bool,
    goal: Goal,
}

impl PendingTransaction {
    /// Whether the transaction still awaits the user's `commit` or `rollback`.
    pub fn is_open(&self) -> bool {
        self.goal < Goal::Commit
    }
}

/// The result of a committed transaction.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum Response {
    Committed,
    Read(Vec<(Account, i64)>),
}

impl Client {
    pub fn new(config: Config, me: NodeId) -> Client {
        Client { me, config, pending: None, queue: VecDeque::new(), connected_peers: BTreeSet::new() }
    }

    pub fn step(&mut self, event: Event<TwoPhaseCommit>, ctx: &mut Ctx<'_>) {
        match event {
            Event::Input(Input::Execute { order, via }) => self.on_transaction(order, via, Goal::Commit, ctx),
            Event::Input(Input::Begin { order, via }) => self.on_transaction(order, via, Goal::Work, ctx),
            Event::Input(Input::Proceed(goal)) => self.on_proceed(goal, ctx),
            Event::Input(Input::Rollback) => self.on_rollback(ctx),
            Event::Input(input) => {
                ctx.note("{0} is a client; `{1}` is a server command", [self.me.into(), Text::verbatim(&input).into()]);
            }
            Event::Message { body: Message::Outcome { number, outcome }, .. } => self.on_outcome(number, outcome, ctx),
            Event::Message { body: Message::WorkResult { number, readings }, .. } => {
                self.on_work_result(number, readings, ctx)
            }
            Event::Message { body: Message::Unknown { tx }, .. } => {
                if self.pending.as_ref().is_some_and(|pending| pending.tx == tx) {
                    self.finish(Completion::Indeterminate("no response to a one-phase commit"), ctx);
                }
            }
            Event::Message { .. } => ctx.expect(false, "a client received a message meant for servers"),
            Event::Connected { peer, .. } => {
                self.connected_peers.insert(peer);
                self.try_send(ctx);
            }
            Event::Disconnected { peer, .. } => self.on_lost(peer, ctx),
            Event::Timer(Timer::Request) => self.on_request_timeout(ctx),
            Event::Timer(_) | Event::Durable { .. } => {}
        }
    }

    fn on_transaction(&mut self, order: Transaction, via: NodeId, goal: Goal, ctx: &mut Ctx<'_>) {
        if !self.config.is_server(via) {
            ctx.note("{0} ignores `{1}`: unknown coordinator", [self.me.into(), Text::verbatim(&order).into()]);
        } else if self.queue.len() >= MAX_QUEUED_TRANSACTIONS {
            ctx.note("{0} drops `{1}`: its request queue is full", [self.me.into(), Text::verbatim(&order).into()]);
        } else {
            if let Some(open) = self.pending.as_ref().filter(|pending| pending.is_open()) {
                let args = [self.me.into(), Text::verbatim(&order).into(), open.tx.to_string().into()];
                ctx.note("{0} queues `{1}` until its open transaction {2} ends", args);
            }
            self.queue.push_back((order, via, goal));
            self.start_next(ctx);
        }
    }

    fn on_proceed(&mut self, goal: Goal, ctx: &mut Ctx<'_>) {
        let Some(pending) = self.pending.as_mut().filter(|pending| pending.is_open()) else {
            return ctx.note("{0} has no open transaction", [self.me.into()]);
        };
        pending.goal = pending.goal.max(goal);
        // A prepared transaction may wait for the user indefinitely, so it has no timeout.
        if pending.goal == Goal::Commit {
            ctx.set_timer(Timer::Request, self.config.request_timeout);
        } else if pending.is_sent {
            ctx.cancel_timer(Timer::Request);
        }
        if pending.is_sent {
            ctx.send(pending.via, Message::Proceed { tx: pending.tx, goal });
        }
    }

    fn on_rollback(&mut self, ctx: &mut Ctx<'_>) {
        let Some(pending) = self.pending.as_ref().filter(|pending| pending.is_open()) else {
            return ctx.note("{0} has no open transaction", [self.me.into()]);
        };
        if pending.is_sent {
            ctx.set_timer(Timer::Request, self.config.request_timeout);
            ctx.send(pending.via, Message::Rollback { tx: pending.tx });
        } else {
            self.finish(Completion::Failed("rolled back"), ctx);
        }
    }

    /// Handles the result of executing an open transaction.
    fn on_work_result(&mut self, number: u64, mut readings: Vec<Reading>, ctx: &mut Ctx<'_>) {
        let Some(pending) = self.pending.as_ref().filter(|pending| pending.operation.number == number) else { return };
        if pending.goal < Goal::Commit {
            ctx.cancel_timer(Timer::Request);
        }
        let (me, tx) = (self.me.into(), pending.tx.to_string().into());
        if readings.is_empty() {
            ctx.note("{0} has executed {1}, which stays open", [me, tx]);
        } else {
            readings.sort();
            ctx.note(
                "{0} reads {2} in {1}, which stays open",
                [me, tx, Response::from_readings(&readings).to_string().into()],
            );
        }
    }

    fn start_next(&mut self, ctx: &mut Ctx<'_>) {
        if self.pending.is_some() {
            return;
        }
        let Some((order, via, goal)) = self.queue.pop_front() else { return };
        let operation = ctx.invoke(order.clone());
        let tx = transaction_id(&self.config, ctx.presence(), self.me, operation.number);
        self.pending = Some(PendingTransaction { operation, tx, order, via, is_sent: false, goal });
        ctx.set_timer(Timer::Request, self.config.request_timeout);
        if self.connected_peers.contains(&via) {
            self.try_send(ctx);
        } else {
            ctx.connect(via, 0);
        }
    }

    fn try_send(&mut self, ctx: &mut Ctx<'_>) {
        let Some(pending) = self.pending.as_mut().filter(|pending| !pending.is_sent) else { return };
        if self.connected_peers.contains(&pending.via) {
            pending.is_sent = true;
            let (tx, number, order) = (pending.tx, pending.operation.number, pending.order.clone());
            ctx.send(pending.via, Message::Begin { tx, number, order, goal: pending.goal });
        }
    }

    fn on_lost(&mut self, peer: NodeId, ctx: &mut Ctx<'_>) {
        self.connected_peers.remove(&peer);
        let Some(pending) = self.pending.as_ref().filter(|pending| pending.via == peer) else { return };
        let completion = match (pending.is_sent, pending.goal) {
            (false, _) => Completion::Failed("coordinator unreachable"),
            (true, Goal::Work) => Completion::Failed("coordinator disconnected, open transaction lost"),
            (true, _) => Completion::Indeterminate("coordinator disconnected before reporting the outcome"),
        };
        self.finish(completion, ctx);
    }

    fn on_outcome(&mut self, number: u64, outcome: Result<Vec<Reading>, AbortReason>, ctx: &mut Ctx<'_>) {
        let Some(_) = self.pending.as_ref().filter(|pending| pending.operation.number == number) else {
            ctx.note("{0} ignores a late response", [self.me.into()]);
            return;
        };
        let completion = match outcome {
            Ok(readings) if readings.is_empty() => Completion::Ok(Response::Committed),
            Ok(mut readings) => {
                readings.sort();
                Completion::Ok(Response::from_readings(&readings))
            }
            Err(reason) => Completion::Failed(reason.message()),
        };
        self.finish(completion, ctx);
    }

    fn on_request_timeout(&mut self, ctx: &mut Ctx<'_>) {
        let Some(pending) = &self.pending else { return };
        let (via, may_commit) = (pending.via, pending.is_sent && pending.goal > Goal::Work);
        // Closing the connection ensures that an unsent request is not sent later.
        ctx.close(via, 0);
        self.connected_peers.remove(&via);
        let completion = if may_commit {
            Completion::Indeterminate("timed out")
        } else {
            Completion::Failed("timed out connecting to the coordinator")
        };
        self.finish(completion, ctx);
    }

    fn finish(&mut self, completion: Completion<Response>, ctx: &mut Ctx<'_>) {
        let Some(pending) = self.pending.take() else { return };
        ctx.cancel_timer(Timer::Request);
        let (me, tx) = (self.me.into(), pending.tx.to_string().into());
        match completion {
            Completion::Ok(_) => ctx.note("{0} learns that {1} committed", [me, tx]),
            Completion::Failed(reason) => {
                ctx.note("{0} learns that {1} failed: {2}", [me, tx, Text::from(reason).into()])
            }
            Completion::Indeterminate(reason) => {
                ctx.note("{0} does not know the outcome of {1}: {2}", [me, tx, Text::from(reason).into()])
            }
        }
        ctx.complete(pending.operation, completion);
        self.start_next(ctx);
    }
}

impl Response {
    fn from_readings(readings: &[Reading]) -> Response {
        Response::Read(readings.iter().map(|(account, balance, _)| (*account, *balance)).collect())
    }
}

impl std::fmt::Display for Response {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        let Response::Read(balances) = self else { return f.write_str("committed") };
        for (index, (account, balance)) in balances.iter().enumerate() {
            let separator = if index == 0 { "" } else { " " };
            write!(f, "{separator}{account}={balance}")?;
        }
        Ok(())
    }
}
