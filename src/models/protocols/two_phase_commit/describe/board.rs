//! The board: the votes and states of the current transactions, and the account balances.

use describe::board::{Cell, Section, Status, TableRow};
use machines::bank::{Account, Change};
use sim::{NodeId, World};
use text::Text;

use super::nodes::{phase_text, state_text};
use super::progress::current_transactions;
use super::waiting::servers;
use crate::TwoPhaseCommit;
use crate::coordinator::Phase;
use crate::disk::Outcome;
use crate::ghost::TransactionRecord;
use crate::message::TxId;
use crate::node::{Node, Server};
use crate::participant::BranchState;

type TwoPhaseWorld = World<TwoPhaseCommit>;

const MAX_TRANSACTIONS_SHOWN: usize = 3;
const MAX_ACCOUNTS_SHOWN: usize = 8;
/// Accounts are named `a` to `z`.
const ACCOUNT_COUNT: u8 = 26;

pub fn sections(world: &TwoPhaseWorld) -> Vec<Section> {
    let transactions = current_transactions(world).into_iter().take(MAX_TRANSACTIONS_SHOWN);
    let transactions = transactions.flat_map(|tx| transaction_rows(world, tx)).collect();
    let accounts = (0..ACCOUNT_COUNT).filter_map(|index| account_row(world, Account(index)));
    vec![
        Section::table("Transactions", &["transaction", "node", "vote", "state"], transactions)
            .or_else("no transactions"),
        Section::table(
            "Accounts",
            &["account", "node", "balance", "if committed", "locked by"],
            accounts.take(MAX_ACCOUNTS_SHOWN).collect(),
        ),
    ]
}

fn server(world: &TwoPhaseWorld, id: NodeId) -> Option<&Server> {
    match world.node(id) {
        Some(Node::Server(server)) => Some(server),
        _ => None,
    }
}

/// Returns the coordinator's row, then one per participant. Votes come from the ghost state, so they outlive crashes.
fn transaction_rows(world: &TwoPhaseWorld, tx: TxId) -> Vec<TableRow> {
    let unknown = TransactionRecord::default();
    let record = world.ghost().transaction(tx).unwrap_or(&unknown);
    let global = servers(world).find_map(|server| Some((server.me, server.coordinated.get(&tx)?)));
    let coordinator = global
        .map(|(id, _)| id)
        .or_else(|| servers(world).find_map(|server| Some(server.active.get(&tx)?.coordinator)))
        .or_else(|| {
            world.roster().ids().find_map(|id| Some(world.host(id).disk.stable().prepared.get(&tx)?.coordinator))
        })
        .or_else(|| record.decided_commit.union(record.decided_abort).iter().next());
    let state = match (global, coordinator) {
        (Some((_, global)), _) => Cell::status(phase_status(global.phase), phase_text(global.phase)),
        (None, Some(id)) if world.host(id).disk.stable().decided.contains_key(&tx) => {
            Cell::status(Status::Ok, "commit logged")
        }
        (None, _) => Cell::status(Status::Absent, "no record"),
    };
    let mut rows = vec![TableRow::new([Cell::code(tx), Cell::nodes(coordinator), Cell::text("coordinator"), state])];
    for id in world.config().participant_ids() {
        let is_listed = global.is_some_and(|(_, global)| global.branches.iter().any(|branch| branch.node == id));
        let (vote, state) = (vote(record, id), branch_state(world, record, tx, id));
        if is_listed || vote.is_some() || state.is_some() {
            let no_vote = || Cell::status(Status::Pending, "not voted");
            rows.push(TableRow::new([
                Cell::Empty,
                Cell::node(id),
                vote.unwrap_or_else(no_vote),
                state.unwrap_or_default(),
            ]));
        }
    }
    rows
}

fn phase_status(phase: Phase) -> Status {
    match phase {
        Phase::Working | Phase::Open | Phase::Voting | Phase::Prepared | Phase::Deciding | Phase::Delegated => {
            Status::Pending
        }
        Phase::Committed | Phase::Forgotten => Status::Ok,
        Phase::Aborted(_) => Status::Critical,
        Phase::Heuristic => Status::Warning,
    }
}

fn vote(record: &TransactionRecord, id: NodeId) -> Option<Cell> {
    [(record.yes, Status::Ok, "yes"), (record.no, Status::Critical, "no"), (record.read_only, Status::Ok, "read-only")]
        .into_iter()
        .find_map(|(voters, status, label)| voters.contains(id).then(|| Cell::status(status, label)))
}

/// Returns the state of a participant's branch, from its disk while it is down.
fn branch_state(world: &TwoPhaseWorld, record: &TransactionRecord, tx: TxId, id: NodeId) -> Option<Cell> {
    let (server, stable) = (server(world, id), world.host(id).disk.stable());
    if let Some(branch) = server.and_then(|server| server.active.get(&tx)) {
        let status = if branch.state == BranchState::Prepared { Status::Warning } else { Status::Pending };
        return Some(Cell::status(status, state_text(branch.state)));
    }
    let outcomes = server.map_or(&stable.outcomes, |server| &server.outcomes);
    let (status, label) = match outcomes.get(tx) {
        Some(Outcome::Committed) => (Status::Ok, "committed"),
        Some(Outcome::Aborted) => (Status::Critical, "aborted"),
        Some(Outcome::ReadOnly) => (Status::Absent, "no changes"),
        Some(Outcome::Heuristic { commit: true }) => (Status::Warning, "committed manually"),
        Some(Outcome::Heuristic { commit: false }) => (Status::Warning, "rolled back manually"),
        None if stable.prepared.contains_key(&tx) => (Status::Warning, "in doubt"),
        None if record.yes.contains(id) => (Status::Absent, "no record"),
        None => return None,
    };
    Some(Cell::status(status, label))
}

/// Returns a row for each participant's first account, and for any other that is locked or has been written.
fn account_row(world: &TwoPhaseWorld, account: Account) -> Option<TableRow> {
    let id = world.config().participant_of(account);
    let (server, stable) = (server(world, id), world.host(id).disk.stable());
    let state = server.map_or(&stable.bank, |server| &server.bank).state(account);
    let new_balance =
        |changes: &[Change]| changes.iter().find(|change| change.account == account).map(|change| change.after.balance);
    let (pending, holders): (_, Vec<TxId>) = match server {
        Some(server) => {
            let lock = server.locks.iter().find(|(locked, _)| *locked == account);
            let holders = lock.into_iter().flat_map(|(_, lock)| &lock.holders).map(|(tx, _)| *tx).collect();
            (server.active.values().find_map(|branch| new_balance(&branch.changes)), holders)
        }
        None => {
            let prepared =
                stable.prepared.iter().find_map(|(tx, prepared)| Some((new_balance(&prepared.changes)?, *tx)));
            (prepared.map(|(balance, _)| balance), prepared.map(|(_, tx)| tx).into_iter().collect())
        }
    };
    let is_shown = u16::from(account.0) < world.config().participants || state.version > 0 || !holders.is_empty();
    is_shown.then(|| {
        let holders = Cell::text(Text::list(holders.iter().map(Text::data)));
        let pending = pending.map_or(Cell::Empty, Cell::Number);
        TableRow::new([Cell::code(account), Cell::node(id), Cell::Number(state.balance), pending, holders])
            .dimmed_if(server.is_none())
    })
}
