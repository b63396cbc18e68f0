//! Node views for the stage and the inspector.

use crate::strict_locks::LockMode;
use describe::{CellState, Datum, Gauge, LogCell, LogView, MAX_DATA, NodeView, Row, Tally, Vote};
use sim::{NodeId, NodeKind, World};
use text::{Text, text};

use super::diagram::{bank, shown_accounts};
use super::progress::{badge, badge_on_disk, coordinator_badge, most_relevant_branch, queues};
use crate::client::Client;
use crate::coordinator::{GlobalTransaction, Phase};
use crate::disk::{HeuristicDecision, LOG, Outcome, Record};
use crate::message::{Ballot, TxId};
use crate::node::{Node, Server};
use crate::participant::{BranchState, LocalBranch};
use crate::{Timer, TwoPhaseCommit};

type TwoPhaseWorld = World<TwoPhaseCommit>;

/// The log view shows this many outcomes, and twice as many cells in total.
const MAX_OUTCOMES_SHOWN: usize = 6;

pub fn view(world: &TwoPhaseWorld, id: NodeId) -> NodeView {
    let mut view = match world.node(id) {
        Some(Node::Server(server)) => server_view(world, server),
        Some(Node::Client(client)) => client_view(client),
        None => disk_view(world, id),
    };
    view.gauges = gauges(world, id);
    match world.roster().get(id).kind {
        NodeKind::Client => _ = view.endpoint.get_or_insert(crate::config::DEDICATED_COORDINATOR),
        kind => {
            view.log = Some(log_view(world, id));
            if kind != NodeKind::Coordinator {
                view.data = balances(world, id);
            }
        }
    }
    view.with_short_label(role(world, id))
}

/// Returns the committed balances of a participant's first accounts, from its disk while it is down.
fn balances(world: &TwoPhaseWorld, id: NodeId) -> Vec<Datum> {
    let bank = bank(world, id);
    let accounts = shown_accounts(world).filter(|account| world.config().participant_of(*account) == id);
    accounts.take(MAX_DATA).map(|account| Datum::new(account, bank.state(account).balance)).collect()
}

fn role(world: &TwoPhaseWorld, id: NodeId) -> &'static str {
    match world.roster().get(id).kind {
        NodeKind::Coordinator => "coordinator",
        NodeKind::Client => "client",
        _ => "participant",
    }
}

fn server_view(world: &TwoPhaseWorld, server: &Server) -> NodeView {
    let role = role(world, server.me);
    let (label, detail) = if role == "coordinator" {
        (role.into(), coordinator_detail(server))
    } else {
        (participant_label(server), Text::default())
    };
    NodeView {
        label,
        detail,
        role: role.to_owned(),
        rows: rows(world, server),
        queues: queues(world, server),
        badge: if role == "coordinator" { coordinator_badge(server) } else { badge(world, server) },
        tallies: server
            .coordinated
            .iter()
            .filter(|(_, global)| !global.has_ended())
            .map(|(tx, global)| tally(*tx, global))
            .collect(),
        ..NodeView::default()
    }
}

/// Describes the oldest unfinished transaction, or else the newest finished one.
fn coordinator_detail(server: &Server) -> Text {
    let open = server.coordinated.iter().find(|(_, global)| !global.has_ended());
    match open.or_else(|| server.coordinated.iter().next_back()) {
        Some((tx, global)) => text!("{tx} {state}", state = phase_text(global.phase)),
        None => Text::default(),
    }
}

pub fn phase_text(phase: Phase) -> Text {
    Text::from(match phase {
        Phase::Working => "executing",
        Phase::Open => "open",
        Phase::Voting => "collecting votes",
        Phase::Prepared => "prepared, awaiting client",
        Phase::Delegated => "committing",
        Phase::Deciding => "logging commit",
        Phase::Committed => "committed, awaiting ACKs",
        Phase::Aborted(_) => "aborted",
        Phase::Forgotten => "committed, forgotten",
        Phase::Heuristic => "has a heuristic outcome",
    })
}

fn participant_label(server: &Server) -> Text {
    let Some((tx, active)) = most_relevant_branch(server) else {
        return match server.outcomes.last() {
            Some((tx, Outcome::Committed)) => text!("{tx} committed, no locks"),
            Some((tx, Outcome::Aborted)) => text!("{tx} aborted, no locks"),
            Some((tx, Outcome::ReadOnly)) => text!("{tx} read-only, no locks"),
            Some((tx, Outcome::Heuristic { commit: true })) => text!("{tx} committed manually, no locks"),
            Some((tx, Outcome::Heuristic { commit: false })) => text!("{tx} rolled back manually, no locks"),
            None => text!("participant"),
        };
    };
    let (held, blocked) = (server.locks.held_by(tx), server.locks.blocked_by(tx).len());
    let own = text!("{tx} {state}, locks {held}, blocks {blocked}", state = state_text(active.state));
    match server.active.len() - 1 {
        0 => own,
        others => text!("{own}; {others} more"),
    }
}

pub fn state_text(state: BranchState) -> Text {
    Text::from(match state {
        BranchState::Locking => "waiting for locks",
        BranchState::Working => "working",
        BranchState::Preparing => "preparing",
        BranchState::Prepared => "in doubt",
        BranchState::Committing => "committing",
        BranchState::ResolvingHeuristically => "resolving manually",
    })
}

fn rows(world: &TwoPhaseWorld, server: &Server) -> Vec<Row> {
    let mut rows = Vec::new();
    for (tx, active) in &server.active {
        rows.push(Row::new(tx.to_string(), branch_text(world, active)));
    }
    for (account, lock) in server.locks.iter() {
        let request = |(tx, mode): &(TxId, LockMode)| match mode {
            LockMode::Shared => text!("{tx} (shared)"),
            LockMode::Exclusive => text!("{tx} (exclusive)"),
        };
        let holders = Text::list(lock.holders.iter().map(request));
        let state = if lock.waiters.is_empty() {
            holders
        } else {
            text!("{holders}; waiting: {waiters}", waiters = Text::list(lock.waiters.iter().map(request)))
        };
        rows.push(Row::new(text!("lock {account}"), state));
    }
    for (tx, global) in server.coordinated.iter().filter(|(_, global)| !global.has_ended()) {
        rows.push(Row::new(text!("coordinating {tx}"), phase_text(global.phase)));
    }
    let stable = world.host(server.me).disk.stable();
    if !stable.decided.is_empty() {
        let txs: Vec<String> = stable.decided.keys().map(TxId::to_string).collect();
        rows.push(Row::new("logged commit decisions", txs.join(", ")));
    }
    let held =
        (0..6).map(machines::bank::Account).filter(|account| world.config().participant_of(*account) == server.me);
    let balances: Vec<String> =
        held.map(|account| format!("{account}={}", server.bank.state(account).balance)).collect();
    if !balances.is_empty() && server.me != crate::config::DEDICATED_COORDINATOR {
        rows.push(Row::new("accounts", balances.join(" ")));
    }
    rows
}

fn branch_text(world: &TwoPhaseWorld, active: &LocalBranch) -> Text {
    let coordinator = world.roster().name(active.coordinator);
    text!("{state} since {time} s, coordinator {coordinator}", state = state_text(active.state), time = active.since)
}

fn tally(tx: TxId, global: &GlobalTransaction) -> Tally {
    let vote = |vote: Option<Ballot>| match vote {
        Some(Ballot::Yes | Ballot::ReadOnly) => Vote::Granted,
        Some(Ballot::No(_)) => Vote::Rejected,
        None => Vote::Pending,
    };
    let acknowledged = global.phase == Phase::Committed;
    let votes = global.branches.iter().map(|branch| {
        let shown = match (acknowledged, branch.acked) {
            (false, _) => vote(branch.vote),
            (true, true) if branch.is_heuristic_abort => Vote::Rejected,
            (true, true) => Vote::Granted,
            (true, false) => Vote::Pending,
        };
        (branch.node, shown)
    });
    let count = global.branches.len();
    let title = if acknowledged {
        text!("{tx} needs all {count} acknowledgements")
    } else {
        text!("{tx} needs all {count} votes")
    };
    Tally { title, needed: global.branches.len() as u32, votes: votes.collect() }
}

fn client_view(client: &Client) -> NodeView {
    let detail = client.pending.as_ref().map(|pending| Text::verbatim(format!("{} {}", pending.tx, pending.order)));
    let endpoint = client.pending.as_ref().map(|pending| pending.via);
    NodeView { detail: detail.unwrap_or_default(), endpoint, ..NodeView::of_role("client") }
}

/// Returns the view of a crashed node, from its disk.
fn disk_view(world: &TwoPhaseWorld, id: NodeId) -> NodeView {
    let stable = world.host(id).disk.stable();
    let decided = stable.decided.keys().next().map(|tx| text!("{tx} commit logged"));
    let prepared = stable.prepared.keys().next().map(|tx| text!("{tx} in doubt on disk"));
    let role = role(world, id);
    let (label, detail) = match prepared.or(decided) {
        Some(state) if role == "coordinator" => (role.into(), state),
        state => (state.unwrap_or_else(|| role.into()), Text::default()),
    };
    NodeView { label, detail, role: role.to_owned(), badge: badge_on_disk(stable), ..NodeView::default() }
}

fn gauges(world: &TwoPhaseWorld, id: NodeId) -> Vec<Gauge> {
    let timers = world.host(id).timers().filter(|(timer, _)| !matches!(timer, Timer::Request));
    timers
        .take(2)
        .map(|(timer, pending)| Gauge {
            label: match timer {
                Timer::VoteTimeout(tx) => text!("{tx} vote timeout"),
                Timer::Resend(tx) => text!("{tx} resend"),
                Timer::WorkTimeout(tx) => text!("{tx} work timeout"),
                Timer::Inquiry(tx) => text!("{tx} inquiry"),
                Timer::Transaction(tx) => text!("{tx} timeout"),
                Timer::Request => Text::default(),
            },
            ends_at: pending.fires_at,
            span: pending.span,
        })
        .collect()
}

enum RecordKind {
    Prepare,
    Commit,
    Abort,
    End,
}

/// Shows the durable state of each transaction, followed by the unsynced records.
fn log_view(world: &TwoPhaseWorld, id: NodeId) -> LogView {
    let disk = &world.host(id).disk;
    let stable = disk.stable();
    let mut cells: Vec<LogCell> = Vec::new();
    let mut add = |tx: TxId, kind: RecordKind, title: Text, state| {
        let (sign, summary) = match kind {
            RecordKind::Prepare => ("P", "yes"),
            RecordKind::Commit => ("✓", "commit"),
            RecordKind::Abort => ("✗", "abort"),
            RecordKind::End => ("end", ""),
        };
        let (label, summary) = (format!("{tx} {sign}"), summary.to_owned());
        cells.push(LogCell { label, summary, title, command: None, epoch: None, state });
    };
    for (tx, outcome) in stable.outcomes.latest(MAX_OUTCOMES_SHOWN) {
        if outcome.has_committed() {
            add(tx, RecordKind::Commit, text!("{tx} committed"), CellState::Applied);
        } else {
            add(tx, RecordKind::Abort, text!("{tx} aborted"), CellState::Truncated);
        }
    }
    for tx in stable.prepared.keys() {
        add(*tx, RecordKind::Prepare, text!("{tx} prepared"), CellState::Durable);
    }
    for tx in stable.decided.keys() {
        add(*tx, RecordKind::Commit, text!("{tx}: commit decided"), CellState::Committed);
    }
    for record in disk.unsynced_records(LOG) {
        let (tx, kind, title) = match record {
            Record::Prepared { tx, .. } => (*tx, RecordKind::Prepare, text!("{tx} prepared")),
            Record::Committed { tx }
            | Record::CommittedInOnePhase { tx, .. }
            | Record::HeuristicDecision { tx, decision: HeuristicDecision { commit: true, .. } } => {
                (*tx, RecordKind::Commit, text!("{tx} committed"))
            }
            Record::Aborted { tx } | Record::HeuristicDecision { tx, .. } => {
                (*tx, RecordKind::Abort, text!("{tx} aborted"))
            }
            Record::Decided { tx, .. } => (*tx, RecordKind::Commit, text!("{tx}: commit decided")),
            Record::Forgotten { tx } | Record::OutcomeLearned { tx } => (*tx, RecordKind::End, text!("{tx} forgotten")),
        };
        add(tx, kind, title, CellState::Volatile);
    }
    let before = cells.len().saturating_sub(2 * MAX_OUTCOMES_SHOWN);
    LogView { offset: before as u64, cells: cells.split_off(before), ..LogView::default() }
}
