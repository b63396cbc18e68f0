//! The coordinator: collects votes, decides, and resends a commit until every participant has acknowledged it.
//!
//! It logs nothing for an abort, because an inquiry about an unknown transaction is answered with abort (presumed
//! abort; Mohan, Lindsay and Obermarck, section 3).

use std::sync::Arc;

use machines::bank::{Account, Step};
use sim::{NodeId, Time, Unhashed};
use text::Text;

use super::Timer;
use super::config::{DECIDED_ABORT, DECIDED_COMMIT, FORGOTTEN, UNANIMOUS};
use super::disk::{LOG, Record, Stable};
use super::execution::Execution;
use super::ghost::Output;
use super::message::{Ballot, Goal, Message, Reading, TxId};
use super::node::{Ctx, ForcedWrite, Server, back_off};
use super::reason::AbortReason;

/// A transaction as its coordinator sees it.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct GlobalTransaction {
    /// The client and its request number; `None` after recovery.
    pub client: Option<(NodeId, u64)>,
    /// The phase at which the transaction stops until the client proceeds.
    pub goal: Goal,
    pub phase: Phase,
    pub branches: Vec<Branch>,
    resends: u8,
    pub execution: Unhashed<Execution>,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum Phase {
    Working,
    /// Every participant has executed its work, and the client has not asked to prepare or commit.
    Open,
    Voting,
    /// Every participant has voted yes, and the client has not asked to commit.
    Prepared,
    /// The commit record is being forced.
    Deciding,
    Committed,
    Aborted(AbortReason),
    /// Every participant has acknowledged the commit.
    Forgotten,
    /// Every participant has responded to the commit, but at least one has not committed.
    Heuristic,
    /// The only participant has been asked to commit in one phase, so the decision is its own.
    Delegated,
}

/// One participant's part of a transaction, as the coordinator sees it.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Branch {
    pub node: NodeId,
    pub steps: Arc<[(Account, Step)]>,
    pub sent: bool,
    pub done: bool,
    pub readings: Vec<Reading>,
    pub vote: Option<Ballot>,
    /// Its yes vote arrived after the abort.
    pub late: bool,
    pub acked: bool,
    /// It has responded to the commit decision without committing.
    pub is_heuristic_abort: bool,
}

impl Branch {
    pub fn new(node: NodeId, steps: Arc<[(Account, Step)]>) -> Branch {
        Branch {
            node,
            steps,
            sent: false,
            done: false,
            readings: Vec::new(),
            vote: None,
            late: false,
            acked: false,
            is_heuristic_abort: false,
        }
    }

    pub fn writes(&self) -> bool {
        self.steps.iter().any(|(_, step)| *step != Step::Get)
    }

    /// Whether the participant takes part in phase two, which a read-only one skips.
    fn needs_decision(&self) -> bool {
        self.vote != Some(Ballot::ReadOnly)
    }
}

impl GlobalTransaction {
    pub fn new(client: Option<(NodeId, u64)>, goal: Goal, phase: Phase) -> GlobalTransaction {
        GlobalTransaction { client, goal, phase, branches: Vec::new(), resends: 0, execution: Unhashed::default() }
    }

    pub fn is_undecided(&self) -> bool {
        matches!(self.phase, Phase::Working | Phase::Open | Phase::Voting | Phase::Prepared)
    }

    pub fn has_ended(&self) -> bool {
        matches!(self.phase, Phase::Aborted(_) | Phase::Forgotten | Phase::Heuristic)
    }

    pub fn branch_mut(&mut self, node: NodeId) -> Option<&mut Branch> {
        self.branches.iter_mut().find(|branch| branch.node == node)
    }

    pub fn readings(&self) -> Vec<Reading> {
        self.branches.iter().flat_map(|branch| branch.readings.iter().copied()).collect()
    }

    fn is_unanimous(&self) -> bool {
        self.branches.iter().all(|branch| matches!(branch.vote, Some(Ballot::Yes | Ballot::ReadOnly)))
    }
}

impl Server {
    /// Resends every logged commit that has no `Forgotten` record.
    pub fn recover_decisions(&mut self, stable: &Stable, ctx: &mut Ctx<'_>) {
        for (&tx, participants) in &stable.decided {
            let branches = participants.iter().map(|node| Branch {
                vote: Some(Ballot::Yes),
                sent: true,
                ..Branch::new(*node, Arc::default())
            });
            let mut global = GlobalTransaction::new(None, Goal::Commit, Phase::Committed);
            global.branches = branches.collect();
            self.coordinated.insert(tx, global);
            self.note("{0} recovers the commit record of {1} and resends the decision", tx, ctx);
            self.send_commit(tx, ctx);
        }
    }

    /// After a restart, connects to every participant, which then reports its prepared transactions (`xa_recover`).
    pub fn scan_participants(&self, ctx: &mut Ctx<'_>) {
        if self.config.variant().scans_at_start && ctx.monotonic() > Time::ZERO {
            self.config.participant_ids().filter(|id| *id != self.me).for_each(|id| ctx.connect(id, 0));
        }
    }

    /// Starts phase one, unless one phase is enough.
    pub fn send_prepare(&mut self, tx: TxId, ctx: &mut Ctx<'_>) {
        let me = self.me;
        let Some(global) = self.coordinated.get_mut(&tx) else { return };
        if let [only] = &global.branches[..]
            && only.writes()
            && global.goal == Goal::Commit
            && self.config.variant().allows_one_phase
        {
            return self.delegate_commit(tx, ctx);
        }

        global.phase = Phase::Voting;
        ctx.note("{0} asks the participants of {1} to prepare", [me.into(), tx.to_string().into()]);
        let all: Vec<NodeId> = global.branches.iter().map(|branch| branch.node).collect();
        let writers: Arc<[NodeId]> =
            global.branches.iter().filter(|branch| branch.writes()).map(|branch| branch.node).collect();
        for node in all {
            self.send_or_connect(node, Message::Prepare { tx, writers: Arc::clone(&writers) }, ctx);
        }
    }

    pub fn on_vote(&mut self, from: NodeId, tx: TxId, vote: Ballot, ctx: &mut Ctx<'_>) {
        let Some(global) = self.coordinated.get_mut(&tx) else {
            if vote == Ballot::Yes {
                self.note("{0} has no record of {1}: presumed abort", tx, ctx);
                self.send_or_connect(from, Message::Decision { tx, commit: false }, ctx);
            }
            return;
        };
        let (phase, revives) = (global.phase, self.config.bugs.late_yes_revives);
        let Some(branch) = global.branch_mut(from).filter(|branch| branch.vote.is_none()) else { return };
        match phase {
            Phase::Working | Phase::Open | Phase::Voting => {
                branch.vote = Some(vote);
                self.tally_votes(tx, ctx);
            }
            // The participant has aborted, which is the only way in which it votes on a one-phase commit.
            Phase::Delegated => {
                branch.vote = Some(vote);
                global.phase = Phase::Voting;
                if let Ballot::No(reason) = vote {
                    self.abort(tx, reason, ctx);
                }
            }
            Phase::Aborted(_) if vote == Ballot::Yes => {
                branch.vote = Some(vote);
                branch.late = true;
                let is_unanimous = global.is_unanimous();
                ctx.note("The yes vote from {0} arrives after {1} was aborted", [from.into(), tx.to_string().into()]);
                if revives && is_unanimous {
                    self.commit(tx, ctx);
                }
            }
            Phase::Prepared
            | Phase::Deciding
            | Phase::Committed
            | Phase::Aborted(_)
            | Phase::Forgotten
            | Phase::Heuristic => {}
        }
    }

    /// Aborts on any no vote, and commits once all votes are yes or read-only.
    fn tally_votes(&mut self, tx: TxId, ctx: &mut Ctx<'_>) {
        let bugs = self.config.bugs;
        let Some(global) = self.coordinated.get_mut(&tx) else { return };
        let votes = global.branches.iter().filter_map(|branch| branch.vote);
        let (mut yes_votes, mut no_vote) = (0, None);
        for vote in votes {
            match vote {
                Ballot::No(_) if bugs.no_overlooked && global.phase == Phase::Voting => yes_votes += 1,
                Ballot::No(reason) => no_vote = Some(reason),
                Ballot::Yes | Ballot::ReadOnly => yes_votes += 1,
            }
        }
        let all = global.branches.len();
        let needed = if bugs.majority { all / 2 + 1 } else { all };
        if let Some(reason) = no_vote {
            self.abort(tx, reason, ctx);
        } else if yes_votes >= needed && global.phase == Phase::Voting {
            ctx.mark_as(UNANIMOUS, "all voted yes on tx{0}", [tx.0.into()]);
            if global.goal == Goal::Commit {
                self.commit(tx, ctx);
            } else {
                global.phase = Phase::Prepared;
                ctx.cancel_timer(Timer::VoteTimeout(tx));
                self.note("{0} has all yes votes for {1} and waits for a commit or rollback command", tx, ctx);
            }
        }
    }

    /// Forces the commit record. The decision is sent once it is durable.
    pub fn commit(&mut self, tx: TxId, ctx: &mut Ctx<'_>) {
        let Some(global) = self.coordinated.get_mut(&tx) else { return };
        ctx.cancel_timer(Timer::VoteTimeout(tx));
        let writers = global.branches.iter().filter(|branch| branch.needs_decision());
        let writers: Arc<[NodeId]> = writers.map(|branch| branch.node).collect();
        if writers.is_empty() {
            // The transaction is read-only, so it needs no log record and no phase two.
            self.note("{0} logs no decision for {1}: it is read-only", tx, ctx);
            self.announce_commit(tx, ctx);
            return;
        }
        global.phase = Phase::Deciding;
        let bugs = self.config.bugs;
        let participants = if bugs.participants_not_logged { Arc::default() } else { writers };
        let record = ctx.write(Record::Decided { tx, participants });
        ctx.sync(LOG);
        if bugs.decision_not_forced {
            self.note("{0} sends the commit decision for {1} before it is durable", tx, ctx);
            self.announce_commit(tx, ctx);
        } else {
            self.forced_writes.push((record, ForcedWrite::Decided(tx)));
        }
    }

    pub fn on_decision_durable(&mut self, tx: TxId, ctx: &mut Ctx<'_>) {
        if self.coordinated.get(&tx).is_some_and(|global| global.phase == Phase::Deciding) {
            self.note("{0} has flushed the commit record of {1}: this is the commit point", tx, ctx);
            self.announce_commit(tx, ctx);
        }
    }

    /// Sends the commit decision to the participants and the outcome to the client.
    fn announce_commit(&mut self, tx: TxId, ctx: &mut Ctx<'_>) {
        let Some(global) = self.coordinated.get_mut(&tx) else { return };
        global.phase = Phase::Committed;
        let readings = global.readings();
        let client = global.client;
        let is_read_only = !global.branches.iter().any(Branch::needs_decision);
        ctx.mark_as(DECIDED_COMMIT, "decided to commit tx{0}", [tx.0.into()]);
        let participants = global.branches.iter().map(|branch| branch.node).collect();
        ctx.output(Output::Decided { tx, commit: true, unanimous: global.is_unanimous(), participants });
        if !readings.is_empty() {
            ctx.output(Output::Read { tx, readings: readings.clone() });
        }
        if is_read_only {
            ctx.mark_as(FORGOTTEN, "tx{0} forgotten", [tx.0.into()]);
            self.forget(tx);
        } else {
            self.send_commit(tx, ctx);
        }
        if let Some((client, number)) = client {
            ctx.send(client, Message::Outcome { number, outcome: Ok(readings) });
        }
    }

    /// Sends the commit to the participants that have not acknowledged it, or forgets the transaction if all have.
    fn send_commit(&mut self, tx: TxId, ctx: &mut Ctx<'_>) {
        let Some(global) = self.coordinated.get_mut(&tx) else { return };
        let has_acks = global.branches.iter().any(|branch| branch.acked);
        let waiting = global.branches.iter().filter(|branch| branch.needs_decision() && !branch.acked);
        let waiting: Vec<NodeId> = waiting.map(|branch| branch.node).collect();
        if waiting.is_empty() {
            let heuristic_aborts = global.branches.iter().filter(|branch| branch.is_heuristic_abort).count();
            let is_mixed = heuristic_aborts < global.branches.iter().filter(|branch| branch.needs_decision()).count();
            ctx.write(Record::Forgotten { tx });
            ctx.cancel_timer(Timer::Resend(tx));
            ctx.mark_as(FORGOTTEN, "tx{0} forgotten", [tx.0.into()]);
            match (heuristic_aborts, is_mixed) {
                (0, _) if has_acks => self.note("{0} has all acknowledgements for {1} and forgets it", tx, ctx),
                (0, _) => {}
                (_, true) => {
                    self.note("{0} ends {1} with a heuristic mixed outcome: only some participants committed", tx, ctx)
                }
                (_, false) => self.note("{0} ends {1} with a heuristic rollback: no participant committed", tx, ctx),
            }
            self.forget(tx);
            return;
        }
        let backoff = back_off(self.config.resend, global.resends);
        global.resends = global.resends.saturating_add(1).min(5);
        ctx.set_timer(Timer::Resend(tx), backoff);
        for node in waiting {
            self.send_or_connect(node, Message::Decision { tx, commit: true }, ctx);
        }
    }

    /// Ends the transaction. The entry is kept only for display; inquiries treat it as unknown.
    fn forget(&mut self, tx: TxId) {
        if let Some(global) = self.coordinated.get_mut(&tx) {
            let has_heuristic_abort = global.branches.iter().any(|branch| branch.is_heuristic_abort);
            global.phase = if has_heuristic_abort { Phase::Heuristic } else { Phase::Forgotten };
        }
    }

    pub fn on_ack(&mut self, from: NodeId, tx: TxId, ctx: &mut Ctx<'_>) {
        self.finish_delegated(tx, ctx);
        let Some(global) = self.coordinated.get_mut(&tx).filter(|global| global.phase == Phase::Committed) else {
            return;
        };
        let Some(branch) = global.branch_mut(from).filter(|branch| !branch.acked) else { return };
        branch.acked = true;
        if global.branches.iter().all(|branch| branch.acked || !branch.needs_decision()) {
            self.send_commit(tx, ctx);
        }
    }

    pub fn on_resend(&mut self, tx: TxId, ctx: &mut Ctx<'_>) {
        if self.coordinated.get(&tx).is_some_and(|global| global.phase == Phase::Committed) {
            self.send_commit(tx, ctx);
        }
    }

    pub fn on_vote_timeout(&mut self, tx: TxId, ctx: &mut Ctx<'_>) {
        self.abandon_delegated(tx, ctx);
        self.abort(tx, AbortReason::VoteTimeout, ctx);
    }

    /// Handles the operator's `give up`: aborts every undecided transaction.
    pub fn on_operator_abort(&mut self, ctx: &mut Ctx<'_>) {
        let undecided = self.coordinated.iter().filter(|(_, global)| global.is_undecided());
        let undecided: Vec<TxId> = undecided.map(|(tx, _)| *tx).collect();
        if undecided.is_empty() {
            ctx.note("{0} has no undecided transaction to abort", [self.me.into()]);
        }
        for tx in undecided {
            self.abort(tx, AbortReason::AbortedByOperator, ctx);
        }
    }

    pub fn abort(&mut self, tx: TxId, reason: AbortReason, ctx: &mut Ctx<'_>) {
        let Some(global) = self.coordinated.get_mut(&tx).filter(|global| global.is_undecided()) else { return };
        global.phase = Phase::Aborted(reason);
        // A client that asked only to prepare may still roll back after a unanimous vote.
        let unanimous = global.goal == Goal::Commit && global.is_unanimous();
        for branch in &mut global.branches {
            branch.done = false;
            branch.readings.clear();
        }
        let client = global.client;
        let participants: Arc<[NodeId]> = global.branches.iter().map(|branch| branch.node).collect();
        let recipients =
            global.branches.iter().filter(|branch| branch.sent && matches!(branch.vote, None | Some(Ballot::Yes)));
        let recipients: Vec<NodeId> = recipients.map(|branch| branch.node).collect();
        ctx.cancel_timer(Timer::VoteTimeout(tx));
        ctx.cancel_timer(Timer::Transaction(tx));
        ctx.mark_as(DECIDED_ABORT, "decided to abort tx{0}", [tx.0.into()]);
        ctx.note("{0} aborts {1}: {2}", [self.me.into(), tx.to_string().into(), Text::from(reason.message()).into()]);
        ctx.output(Output::Decided { tx, commit: false, unanimous, participants });
        for node in recipients {
            self.send_or_connect(node, Message::Decision { tx, commit: false }, ctx);
        }
        if let Some((client, number)) = client {
            ctx.send(client, Message::Outcome { number, outcome: Err(reason) });
        }
    }

    /// Sends the work and the commit decisions that were waiting for a connection to `peer`.
    pub fn resend_to_participant(&mut self, peer: NodeId, ctx: &mut Ctx<'_>) {
        let txs: Vec<(TxId, Phase)> = self.coordinated.iter().map(|(tx, global)| (*tx, global.phase)).collect();
        for (tx, phase) in txs {
            match phase {
                Phase::Working => self.send_work(tx, ctx),
                Phase::Committed => {
                    let global = self.coordinated.get_mut(&tx).and_then(|global| global.branch_mut(peer));
                    if global.is_some_and(|branch| branch.needs_decision() && !branch.acked) {
                        self.send_or_connect(peer, Message::Decision { tx, commit: true }, ctx);
                    }
                }
                Phase::Open
                | Phase::Delegated
                | Phase::Voting
                | Phase::Prepared
                | Phase::Deciding
                | Phase::Aborted(_)
                | Phase::Forgotten
                | Phase::Heuristic => {}
            }
        }
    }

    /// Aborts the transactions on which a disconnected participant has not voted, since it discards their changes.
    pub fn on_participant_lost(&mut self, peer: NodeId, ctx: &mut Ctx<'_>) {
        let awaits_vote = |global: &GlobalTransaction| {
            global.is_undecided() && global.branches.iter().any(|branch| branch.node == peer && branch.vote.is_none())
        };
        let lost: Vec<TxId> =
            self.coordinated.iter().filter(|(_, global)| awaits_vote(global)).map(|(tx, _)| *tx).collect();
        for tx in lost {
            self.abort(tx, AbortReason::ParticipantDisconnected, ctx);
        }
    }
}
