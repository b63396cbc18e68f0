//! Nodes, and the server logic that coordinator and participant share: event dispatch, forced writes and sending.

use std::collections::{BTreeSet, VecDeque};

use crate::strict_locks::StrictLocks;
use litemap::LiteMap;
use machines::bank::{Account, Bank};
use sim::{Context, Event, NodeId, Span};
use text::Text;

use super::client::Client;
use super::config::{Config, DEDICATED_COORDINATOR};
use super::coordinator::GlobalTransaction;
use super::disk::{HeuristicDecision, Outcomes, Stable};
use super::message::{Message, TxId};
use super::participant::LocalBranch;
use super::reason::AbortReason;
use super::{Input, Role, Timer, TwoPhaseCommit};

pub type Ctx<'a> = Context<'a, TwoPhaseCommit>;

/// A running server or client.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum Node {
    Server(Box<Server>),
    Client(Box<Client>),
}

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Server {
    pub me: NodeId,
    pub config: Config,
    pub bank: Bank,
    pub locks: StrictLocks<Account, TxId>,
    /// Participant: the transactions that have not ended.
    pub active: LiteMap<TxId, LocalBranch>,
    pub outcomes: Outcomes,
    /// Participant: heuristic decisions whose real outcome is not known yet.
    pub heuristics: LiteMap<TxId, HeuristicDecision>,
    /// The operator has asked for a no vote on the next transaction.
    pub votes_no_next: bool,
    /// Coordinator: the current and recently ended transactions.
    pub coordinated: LiteMap<TxId, GlobalTransaction>,
    pub connected_peers: BTreeSet<NodeId>,
    /// Forced writes in progress, by record number.
    pub forced_writes: Vec<(u64, ForcedWrite)>,
    /// Messages to itself, handled within the same step.
    loopback: VecDeque<Message>,
}

/// The continuation to run once a forced record is durable.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum ForcedWrite {
    Prepared(TxId),
    Committed(TxId),
    Decided(TxId),
    Heuristic(TxId, HeuristicDecision),
    OutcomeLearned(TxId, HeuristicDecision),
}

impl Node {
    pub fn boot(role: Role, config: Config, stable: &Stable, ctx: &mut Ctx<'_>) -> Node {
        match role {
            Role::Server => Node::Server(Box::new(Server::boot(config, stable, ctx))),
            Role::Client => Node::Client(Box::new(Client::new(config, ctx.me()))),
        }
    }

    pub fn step(&mut self, event: Event<TwoPhaseCommit>, ctx: &mut Ctx<'_>) {
        match self {
            Node::Server(server) => server.step(event, ctx),
            Node::Client(client) => client.step(event, ctx),
        }
    }
}

impl Server {
    fn boot(config: Config, stable: &Stable, ctx: &mut Ctx<'_>) -> Server {
        let mut server = Server {
            me: ctx.me(),
            config,
            bank: stable.bank.clone(),
            locks: StrictLocks::default(),
            active: LiteMap::new(),
            outcomes: stable.outcomes.clone(),
            heuristics: LiteMap::new(),
            votes_no_next: false,
            coordinated: LiteMap::new(),
            connected_peers: BTreeSet::new(),
            forced_writes: Vec::new(),
            loopback: VecDeque::new(),
        };
        if server.me != DEDICATED_COORDINATOR {
            ctx.connect(DEDICATED_COORDINATOR, 0);
        }
        server.recover_decisions(stable, ctx);
        server.recover_prepared(stable, ctx);
        server.recover_heuristics(stable, ctx);
        server.scan_participants(ctx);
        server.drain_loopback(ctx);
        server
    }

    fn step(&mut self, event: Event<TwoPhaseCommit>, ctx: &mut Ctx<'_>) {
        match event {
            Event::Message { from, body } => self.on_message(from, body, ctx),
            Event::Timer(Timer::VoteTimeout(tx)) => self.on_vote_timeout(tx, ctx),
            Event::Timer(Timer::Resend(tx)) => self.on_resend(tx, ctx),
            Event::Timer(Timer::WorkTimeout(tx)) => self.on_work_timeout(tx, ctx),
            Event::Timer(Timer::Inquiry(tx)) => self.on_inquiry_timer(tx, ctx),
            Event::Timer(Timer::Transaction(tx)) => self.abort(tx, AbortReason::TransactionTimeout, ctx),
            Event::Timer(Timer::Request) => {}
            Event::Input(Input::VoteNo) => self.on_vote_no(ctx),
            Event::Input(Input::Abort) => self.on_operator_abort(ctx),
            Event::Input(Input::Resolve { tx, commit }) => self.on_resolve(tx, commit, ctx),
            Event::Input(input) => {
                ctx.note("{0} is a server; `{1}` is a client command", [self.me.into(), Text::verbatim(&input).into()]);
            }
            Event::Durable { upto, .. } => self.on_durable(upto, ctx),
            Event::Connected { peer, .. } => self.on_connected(peer, ctx),
            Event::Disconnected { peer, .. } => self.on_lost(peer, ctx),
        }
        self.drain_loopback(ctx);
    }

    fn on_message(&mut self, from: NodeId, body: Message, ctx: &mut Ctx<'_>) {
        match body {
            Message::Begin { tx, number, order, goal } => self.on_begin((from, number), tx, &order, goal, ctx),
            Message::Work { tx, steps, is_open } => self.on_work(from, tx, &steps, is_open, ctx),
            Message::Done { tx, steps, readings } => self.on_done(from, tx, steps.0 as usize, readings, ctx),
            Message::Prepare { tx, writers } => self.on_prepare(from, tx, writers, ctx),
            Message::Vote { tx, vote } => self.on_vote(from, tx, vote, ctx),
            Message::Decision { tx, commit } => self.on_decision(from, tx, commit, ctx),
            Message::CommitOnePhase { tx } => self.on_commit_one_phase(from, tx, ctx),
            Message::Ack { tx } => self.on_ack(from, tx, ctx),
            Message::Heuristic { tx, commit } => self.on_heuristic(from, tx, commit, ctx),
            Message::Inquiry { tx, coordinator } => self.on_inquiry(from, tx, coordinator, ctx),
            Message::Unknown { tx } => self.on_unknown(from, tx, ctx),
            Message::Proceed { tx, goal } => self.on_proceed(tx, goal, ctx),
            Message::Rollback { tx } => self.on_rollback(tx, ctx),
            Message::Outcome { .. } | Message::WorkResult { .. } => {
                ctx.expect(false, "a server received a response meant for a client");
            }
        }
    }

    fn on_durable(&mut self, upto: u64, ctx: &mut Ctx<'_>) {
        while let Some(&(_, forced)) = self.forced_writes.first().filter(|(record, _)| *record <= upto) {
            self.forced_writes.remove(0);
            match forced {
                ForcedWrite::Prepared(tx) => self.on_prepare_durable(tx, ctx),
                ForcedWrite::Committed(tx) => self.on_commit_durable(tx, ctx),
                ForcedWrite::Decided(tx) => self.on_decision_durable(tx, ctx),
                ForcedWrite::Heuristic(tx, heuristics) => self.on_heuristic_durable(tx, heuristics, ctx),
                ForcedWrite::OutcomeLearned(tx, heuristics) => self.on_outcome_learned_durable(tx, heuristics, ctx),
            }
        }
    }

    fn on_connected(&mut self, peer: NodeId, ctx: &mut Ctx<'_>) {
        self.connected_peers.insert(peer);
        self.resend_to_participant(peer, ctx);
        self.send_inquiries_to(peer, ctx);
    }

    fn on_lost(&mut self, peer: NodeId, ctx: &mut Ctx<'_>) {
        self.connected_peers.remove(&peer);
        self.on_participant_lost(peer, ctx);
        self.on_coordinator_lost(peer, ctx);
        self.on_only_participant_lost(peer, ctx);
        self.on_client_lost(peer, ctx);
    }

    /// Adds a note whose arguments are this server and a transaction.
    pub fn note(&self, template: &'static str, tx: TxId, ctx: &mut Ctx<'_>) {
        ctx.note(template, [self.me.into(), tx.to_string().into()]);
    }

    /// Sends a message to a server, possibly this one. Without a connection, drops it, connects and returns false.
    pub fn send_or_connect(&mut self, to: NodeId, body: Message, ctx: &mut Ctx<'_>) -> bool {
        if to == self.me {
            self.loopback.push_back(body);
        } else if self.connected_peers.contains(&to) {
            ctx.send(to, body);
        } else {
            ctx.connect(to, 0);
            return false;
        }
        true
    }

    fn drain_loopback(&mut self, ctx: &mut Ctx<'_>) {
        while let Some(body) = self.loopback.pop_front() {
            self.on_message(self.me, body, ctx);
        }
    }
}

/// Doubles `span` for each try, up to a factor of 32.
pub fn back_off(span: Span, tries: u8) -> Span {
    span.times(1 << tries.min(5))
}
