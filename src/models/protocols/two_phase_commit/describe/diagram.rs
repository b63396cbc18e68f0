//! The picture of one transaction: its votes, the logged decision, the outcome at each participant, and the accounts.

use describe::Certainty;
use describe::diagram::{Diagram, Tile, TileRow};
use itertools::Itertools;
use machines::bank::{Account, Bank, INITIAL_BALANCE};
use sim::{NodeId, World};
use text::{Text, text};

use super::progress::{current_transactions, in_doubt};
use super::waiting::servers;
use crate::TwoPhaseCommit;
use crate::config::DEDICATED_COORDINATOR;
use crate::coordinator::GlobalTransaction;
use crate::ghost::TransactionRecord;
use crate::message::TxId;
use crate::node::Node;

type TwoPhaseWorld = World<TwoPhaseCommit>;

const ACCOUNTS: u8 = 26;

/// What is known of a transaction anywhere in the cluster.
pub struct Progress<'a> {
    pub tx: TxId,
    pub coordinator: NodeId,
    /// `None` while the coordinator is down, or if it has lost the transaction.
    pub global: Option<&'a GlobalTransaction>,
    pub participants: Vec<NodeId>,
    pub in_doubt: Vec<NodeId>,
    pub record: TransactionRecord,
}

impl Progress<'_> {
    pub fn of(world: &TwoPhaseWorld, tx: TxId) -> Progress<'_> {
        let record = world.ghost().transaction(tx).cloned().unwrap_or_default();
        let coordinated = servers(world).find_map(|server| Some((server.me, server.coordinated.get(&tx)?)));
        let branches = || servers(world).filter_map(|server| Some((server.me, server.active.get(&tx)?)));
        let (coordinator, global) = coordinated.unzip();
        let coordinator = coordinator.or_else(|| branches().next().map(|(_, branch)| branch.coordinator));

        let invited = global.into_iter().flat_map(|global| &global.branches).map(|branch| branch.node);
        let involved = record.yes.union(record.no).union(record.committed).union(record.aborted);
        Progress {
            tx,
            coordinator: coordinator.unwrap_or(DEDICATED_COORDINATOR),
            global,
            participants: invited.chain(involved.iter()).chain(branches().map(|(id, _)| id)).sorted().dedup().collect(),
            in_doubt: in_doubt(world, tx),
            record,
        }
    }

    /// The oldest transaction that a running participant is working on, or else the newest.
    pub fn current(world: &TwoPhaseWorld) -> Option<Progress<'_>> {
        let running = servers(world).filter(|server| world.host(server.me).is_up());
        let active = running.flat_map(|server| server.active.keys().copied()).min();
        Some(Progress::of(world, active.or_else(|| current_transactions(world).pop_last())?))
    }

    /// Whether a participant's vote has reached the coordinator. A coordinator that is down cannot say.
    pub fn has_vote_of(&self, id: NodeId) -> bool {
        let mut branches = self.global.into_iter().flat_map(|global| &global.branches);
        let is_missing = branches.any(|branch| branch.node == id && branch.vote.is_none());
        let voters = self.record.yes.union(self.record.no).union(self.record.read_only);
        voters.contains(id) && (!is_missing || self.is_commit_logged())
    }

    pub fn is_commit_logged(&self) -> bool {
        !self.record.decision_durable.is_empty()
    }

    fn rows(&self, world: &TwoPhaseWorld) -> [TileRow; 3] {
        let record = &self.record;
        let vote = |&id: &NodeId| match self.has_vote_of(id) {
            false => Tile::of_node(world, id, text!("not heard"), Certainty::Waiting),
            true if record.no.contains(id) => Tile::of_node(world, id, text!("votes no"), Certainty::Rejected),
            true => Tile::of_node(world, id, text!("votes yes"), Certainty::Settled),
        };

        let (decision, certainty) = if self.is_commit_logged() {
            (text!("commit, on disk"), Certainty::Settled)
        } else if !record.decided_abort.is_empty() {
            (text!("abort"), Certainty::Rejected)
        } else {
            (text!("nothing on disk"), Certainty::Waiting)
        };

        let is_mixed = !record.committed.is_empty() && !record.aborted.is_empty();
        let outcome = |&id: &NodeId| {
            let (state, certainty) = match (record.committed.contains(id), record.aborted.contains(id)) {
                (true, _) => (text!("committed"), Certainty::Settled),
                (_, true) => (text!("rolled back"), Certainty::Rejected),
                _ if self.in_doubt.contains(&id) => (text!("in doubt"), Certainty::Uncertain),
                _ => (Text::verbatim(describe::Datum::ABSENT), Certainty::Waiting),
            };
            Tile { is_harmful: is_mixed, ..Tile::of_node(world, id, state, certainty) }
        };

        [
            TileRow::new(text!("Phase 1: all must vote yes"), self.participants.iter().map(vote)),
            TileRow::new(text!("Decision"), [Tile::of_node(world, self.coordinator, decision, certainty)]),
            TileRow::new(text!("Phase 2: all apply it"), self.participants.iter().map(outcome)),
        ]
    }
}

/// The committed balances of a participant, from its disk while it is down.
pub fn bank(world: &TwoPhaseWorld, id: NodeId) -> &Bank {
    match world.node(id) {
        Some(Node::Server(server)) => &server.bank,
        _ => &world.host(id).disk.stable().bank,
    }
}

fn is_locked(world: &TwoPhaseWorld, account: Account) -> bool {
    servers(world).any(|server| server.locks.iter().any(|(locked, _)| locked == account))
}

/// One account per participant, and any other that has been used.
pub fn shown_accounts(world: &TwoPhaseWorld) -> impl Iterator<Item = Account> {
    let config = world.config();
    (0..ACCOUNTS).map(Account).filter(move |account| {
        u16::from(account.0) < config.participants.max(2)
            || bank(world, config.participant_of(*account)).state(*account).version > 0
            || is_locked(world, *account)
    })
}

fn account_row(world: &TwoPhaseWorld, progress: Option<&Progress<'_>>) -> TileRow {
    let balance = |account| bank(world, world.config().participant_of(account)).state(account).balance;
    let tile = |account| {
        let label = Text::verbatim(format!("{account} = {}", balance(account)));
        match is_locked(world, account) {
            true => Tile::new(label, text!("locked"), Certainty::Uncertain),
            false => Tile::new(label, Text::default(), Certainty::InProgress),
        }
    };

    let sum: i128 = shown_accounts(world).map(|account| i128::from(balance(account))).sum();
    let initial = i128::from(INITIAL_BALANCE) * shown_accounts(world).count() as i128;
    let detail = if sum == initial { text!("total") } else { text!("was {initial}") };
    let is_mixed = progress.is_some_and(|it| !it.record.committed.is_empty() && !it.record.aborted.is_empty());
    let total =
        Tile { is_harmful: is_mixed && sum != initial, ..Tile::new(Text::data(sum), detail, Certainty::Settled) };
    TileRow::new(text!("Accounts"), [total].into_iter().chain(shown_accounts(world).map(tile)))
}

pub fn diagram(world: &TwoPhaseWorld) -> Diagram {
    let progress = Progress::current(world);
    let accounts = account_row(world, progress.as_ref());
    let idle = || Progress { participants: world.config().participant_ids().collect(), ..Progress::of(world, TxId(0)) };
    Diagram::new(progress.unwrap_or_else(idle).rows(world).into_iter().chain([accounts]))
}
