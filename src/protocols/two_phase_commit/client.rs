//! The client: one transaction at a time, as a rule in one go. One that it begins stays open until it says how it is to end. What
//! it was not told the outcome of may have happened, or may yet.

use std::collections::{BTreeSet, VecDeque};

use machines::bank::{Account, Transaction};
use sim::{Completion, Event, NodeId, OperationId};
use text::Text;

use super::config::Config;
use super::message::{Goal, Message, Reading, Tx};
use super::node::Ctx;
use super::reason::Reason;
use super::{Input, Timer, TwoPhaseCommit};

/// Transactions that wait for their turn; more are turned away.
const QUEUE: usize = 16;

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Client {
    me: NodeId,
    config: Config,
    pub current: Option<Current>,
    queue: VecDeque<(Transaction, NodeId, Goal)>,
    linked: BTreeSet<NodeId>,
}

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Current {
    pub operation: OperationId,
    pub tx: Tx,
    pub order: Transaction,
    pub via: NodeId,
    pub is_sent: bool,
    /// How far it may go.
    goal: Goal,
}

impl Current {
    /// It waits for its client to say how it is to end.
    pub fn is_open(&self) -> bool {
        self.goal < Goal::Commit
    }
}

/// What a client is told.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum Answer {
    Committed,
    Read(Vec<(Account, i64)>),
}

impl Client {
    pub fn new(config: Config, me: NodeId) -> Client {
        Client { me, config, current: None, queue: VecDeque::new(), linked: BTreeSet::new() }
    }

    pub fn step(&mut self, event: Event<TwoPhaseCommit>, ctx: &mut Ctx<'_>) {
        match event {
            Event::Input(Input::Ask { order, via }) => self.on_ask(order, via, Goal::Commit, ctx),
            Event::Input(Input::Begin { order, via }) => self.on_ask(order, via, Goal::Work, ctx),
            Event::Input(Input::Proceed(goal)) => self.on_proceed(goal, ctx),
            Event::Input(Input::Rollback) => self.on_rollback(ctx),
            Event::Input(input) => {
                ctx.note("{0} is a client; `{1}` is a server command", [self.me.into(), Text::verbatim(&input).into()]);
            }
            Event::Message { body: Message::Outcome { number, outcome }, .. } => self.on_outcome(number, outcome, ctx),
            Event::Message { body: Message::WorkResult { number, readings }, .. } => {
                self.on_worked(number, readings, ctx)
            }
            Event::Message { .. } => ctx.expect(false, "a client received a message meant for servers"),
            Event::Connected { peer, .. } => {
                self.linked.insert(peer);
                self.attempt(ctx);
            }
            Event::Disconnected { peer, .. } => self.on_lost(peer, ctx),
            Event::Timer(Timer::Answer) => self.on_answer_timeout(ctx),
            Event::Timer(_) | Event::Durable { .. } => {}
        }
    }

    fn on_ask(&mut self, order: Transaction, via: NodeId, goal: Goal, ctx: &mut Ctx<'_>) {
        if !self.config.is_server(via) {
            ctx.note("{0} ignores `{1}`: unknown coordinator", [self.me.into(), Text::verbatim(&order).into()]);
        } else if self.queue.len() >= QUEUE {
            ctx.note("{0} drops `{1}`: its request queue is full", [self.me.into(), Text::verbatim(&order).into()]);
        } else {
            if let Some(open) = self.current.as_ref().filter(|current| current.is_open()) {
                let args = [self.me.into(), Text::verbatim(&order).into(), open.tx.to_string().into()];
                ctx.note("{0} queues `{1}` until its open transaction {2} ends", args);
            }
            self.queue.push_back((order, via, goal));
            self.start(ctx);
        }
    }

    fn on_proceed(&mut self, goal: Goal, ctx: &mut Ctx<'_>) {
        let Some(current) = self.current.as_mut().filter(|current| current.is_open()) else {
            return ctx.note("{0} has no open transaction", [self.me.into()]);
        };
        current.goal = current.goal.max(goal);
        // What is prepared may stay so for as long as a person thinks.
        if current.goal == Goal::Commit {
            ctx.set_timer(Timer::Answer, self.config.request_timeout);
        } else if current.is_sent {
            ctx.cancel_timer(Timer::Answer);
        }
        if current.is_sent {
            ctx.send(current.via, Message::Proceed { tx: current.tx, goal });
        }
    }

    fn on_rollback(&mut self, ctx: &mut Ctx<'_>) {
        let Some(current) = self.current.as_ref().filter(|current| current.is_open()) else {
            return ctx.note("{0} has no open transaction", [self.me.into()]);
        };
        if current.is_sent {
            ctx.set_timer(Timer::Answer, self.config.request_timeout);
            ctx.send(current.via, Message::Rollback { tx: current.tx });
        } else {
            self.finish(Completion::Failed("rolled back"), ctx);
        }
    }

    /// The work of what it has begun is done.
    fn on_worked(&mut self, number: u64, mut readings: Vec<Reading>, ctx: &mut Ctx<'_>) {
        let Some(current) = self.current.as_ref().filter(|current| current.operation.number == number) else { return };
        if current.goal < Goal::Commit {
            ctx.cancel_timer(Timer::Answer);
        }
        let (me, tx) = (self.me.into(), current.tx.to_string().into());
        if readings.is_empty() {
            ctx.note("{0} has executed {1}, which stays open", [me, tx]);
        } else {
            readings.sort();
            ctx.note("{0} reads {2} in {1}, which stays open", [me, tx, Answer::of(&readings).to_string().into()]);
        }
    }

    fn start(&mut self, ctx: &mut Ctx<'_>) {
        if self.current.is_some() {
            return;
        }
        let Some((order, via, goal)) = self.queue.pop_front() else { return };
        let operation = ctx.invoke(order.clone());
        // Each client has every so many-th number, so that no two transactions share one.
        let ordinal = self.me.0 - self.config.first_client();
        let number = (operation.number - 1) * u64::from(self.config.clients) + u64::from(ordinal) + 1;
        let tx = Tx(number as u32);
        self.current = Some(Current { operation, tx, order, via, is_sent: false, goal });
        ctx.set_timer(Timer::Answer, self.config.request_timeout);
        if self.linked.contains(&via) {
            self.attempt(ctx);
        } else {
            ctx.connect(via, 0);
        }
    }

    fn attempt(&mut self, ctx: &mut Ctx<'_>) {
        let Some(current) = self.current.as_mut().filter(|current| !current.is_sent) else { return };
        if self.linked.contains(&current.via) {
            current.is_sent = true;
            let (tx, number, order) = (current.tx, current.operation.number, current.order.clone());
            ctx.send(current.via, Message::Begin { tx, number, order, goal: current.goal });
        }
    }

    fn on_lost(&mut self, peer: NodeId, ctx: &mut Ctx<'_>) {
        self.linked.remove(&peer);
        let Some(current) = self.current.as_ref().filter(|current| current.via == peer) else { return };
        let completion = match (current.is_sent, current.goal) {
            (false, _) => Completion::Failed("coordinator unreachable"),
            (true, Goal::Work) => Completion::Failed("coordinator disconnected, open transaction lost"),
            (true, _) => Completion::Indeterminate("coordinator disconnected before reporting the outcome"),
        };
        self.finish(completion, ctx);
    }

    fn on_outcome(&mut self, number: u64, outcome: Result<Vec<Reading>, Reason>, ctx: &mut Ctx<'_>) {
        let Some(_) = self.current.as_ref().filter(|current| current.operation.number == number) else {
            ctx.note("{0} ignores a late response", [self.me.into()]);
            return;
        };
        let completion = match outcome {
            Ok(readings) if readings.is_empty() => Completion::Ok(Answer::Committed),
            Ok(mut readings) => {
                readings.sort();
                Completion::Ok(Answer::of(&readings))
            }
            Err(why) => Completion::Failed(why.words()),
        };
        self.finish(completion, ctx);
    }

    fn on_answer_timeout(&mut self, ctx: &mut Ctx<'_>) {
        let Some(current) = &self.current else { return };
        let (via, may_happen) = (current.via, current.is_sent && current.goal > Goal::Work);
        // What was not sent must not be sent later.
        ctx.close(via, 0);
        self.linked.remove(&via);
        let completion = if may_happen {
            Completion::Indeterminate("timed out")
        } else {
            Completion::Failed("timed out connecting to the coordinator")
        };
        self.finish(completion, ctx);
    }

    fn finish(&mut self, completion: Completion<Answer>, ctx: &mut Ctx<'_>) {
        let Some(current) = self.current.take() else { return };
        ctx.cancel_timer(Timer::Answer);
        let (me, tx) = (self.me.into(), current.tx.to_string().into());
        match completion {
            Completion::Ok(_) => ctx.note("{0} learns that {1} committed", [me, tx]),
            Completion::Failed(why) => ctx.note("{0} learns that {1} failed: {2}", [me, tx, Text::from(why).into()]),
            Completion::Indeterminate(why) => {
                ctx.note("{0} does not know the outcome of {1}: {2}", [me, tx, Text::from(why).into()])
            }
        }
        ctx.complete(current.operation, completion);
        self.start(ctx);
    }
}

impl Answer {
    fn of(readings: &[Reading]) -> Answer {
        Answer::Read(readings.iter().map(|(account, balance, _)| (*account, *balance)).collect())
    }
}

impl std::fmt::Display for Answer {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        let Answer::Read(balances) = self else { return f.write_str("committed") };
        for (place, (account, balance)) in balances.iter().enumerate() {
            let gap = if place == 0 { "" } else { " " };
            write!(f, "{gap}{account}={balance}")?;
        }
        Ok(())
    }
}
