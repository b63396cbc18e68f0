//! One node in the viewer's words.

use crate::strict_locks::Mode;
use describe::{CellState, Gauge, LogCell, LogView, NodeView, Row, Tally, Vote};
use sim::{NodeId, NodeKind, World};
use text::{Text, text};

use super::super::client::Client;
use super::super::coordinator::{Coordinated, Phase};
use super::super::disk::{LOG, Outcome, Record, Settled};
use super::super::message::{Ballot, Tx};
use super::super::node::{Node, Server};
use super::super::participant::{Active, Stage};
use super::super::{Timer, TwoPhaseCommit};
use super::progress::{emblem, emblem_on_disk, most_binding, queues};

type TheWorld = World<TwoPhaseCommit>;

/// How many promises and records a lane shows.
const SHOWN: usize = 6;

pub fn view(world: &TheWorld, id: NodeId) -> NodeView {
    let mut view = match world.node(id) {
        Some(Node::Server(server)) => running(world, server),
        Some(Node::Client(client)) => of_client(client),
        None => down(world, id),
    };
    view.gauges = gauges(world, id);
    if world.roster().get(id).kind != NodeKind::Client {
        view.log = Some(lane(world, id));
    }
    view
}

fn role(world: &TheWorld, id: NodeId) -> &'static str {
    match world.roster().get(id).kind {
        NodeKind::Coordinator => "coordinator",
        NodeKind::Client => "client",
        _ => "participant",
    }
}

fn running(world: &TheWorld, server: &Server) -> NodeView {
    let role = role(world, server.me);
    let said = if role == "coordinator" { coordinating(server) } else { taking_part(server) };
    NodeView {
        label: said,
        role: role.to_owned(),
        rows: rows(world, server),
        queues: queues(world, server),
        badge: if role == "coordinator" { None } else { emblem(world, server) },
        tallies: server.coordinated.iter().filter(|(_, it)| !it.has_ended()).map(|(tx, it)| tally(*tx, it)).collect(),
        ..NodeView::default()
    }
}

/// The oldest transaction that has not ended, or the newest that has.
fn coordinating(server: &Server) -> Text {
    let open = server.coordinated.iter().find(|(_, it)| !it.has_ended());
    match open.or_else(|| server.coordinated.iter().next_back()) {
        Some((tx, it)) => text!("{tx} {state}", state = phase_words(it.phase)),
        None => text!("coordinator"),
    }
}

fn phase_words(phase: Phase) -> Text {
    Text::from(match phase {
        Phase::Working => "executing",
        Phase::Open => "open",
        Phase::Voting => "collecting votes",
        Phase::Prepared => "prepared, awaiting client",
        Phase::Deciding => "logging commit",
        Phase::Committed => "committed, awaiting ACKs",
        Phase::Aborted(_) => "aborted",
        Phase::Forgotten => "committed, forgotten",
        Phase::Heuristic => "has a heuristic outcome",
    })
}

fn taking_part(server: &Server) -> Text {
    let Some((tx, active)) = most_binding(server) else {
        return match server.outcomes.last() {
            Some((tx, Outcome::Committed)) => text!("{tx} committed, no locks"),
            Some((tx, Outcome::Aborted)) => text!("{tx} aborted, no locks"),
            Some((tx, Outcome::ReadOnly)) => text!("{tx} read-only, no locks"),
            Some((tx, Outcome::Settled { commit: true })) => text!("{tx} committed manually, no locks"),
            Some((tx, Outcome::Settled { commit: false })) => text!("{tx} rolled back manually, no locks"),
            None => text!("participant"),
        };
    };
    let (held, blocked) = (server.locks.held_by(tx), server.locks.blocked_by(tx).len());
    let own = text!("{tx} {state}, locks {held}, blocks {blocked}", state = stage_words(active.stage));
    match server.active.len() - 1 {
        0 => own,
        others => text!("{own}; {others} more"),
    }
}

pub fn stage_words(stage: Stage) -> Text {
    Text::from(match stage {
        Stage::Locking => "waiting for locks",
        Stage::Working => "working",
        Stage::Preparing => "preparing",
        Stage::Prepared => "in doubt",
        Stage::Committing => "committing",
        Stage::Settling => "resolving manually",
    })
}

fn rows(world: &TheWorld, server: &Server) -> Vec<Row> {
    let mut rows = Vec::new();
    for (tx, active) in &server.active {
        rows.push(Row::new(tx.to_string(), active_words(world, active)));
    }
    for (account, lock) in server.locks.iter() {
        let request = |(tx, mode): &(Tx, Mode)| match mode {
            Mode::Shared => text!("{tx} (shared)"),
            Mode::Exclusive => text!("{tx} (exclusive)"),
        };
        let holders = Text::list(lock.holders.iter().map(request));
        let state = if lock.waiters.is_empty() {
            holders
        } else {
            text!("{holders}; waiting: {waiters}", waiters = Text::list(lock.waiters.iter().map(request)))
        };
        rows.push(Row::new(text!("lock {account}"), state));
    }
    for (tx, it) in server.coordinated.iter().filter(|(_, it)| !it.has_ended()) {
        rows.push(Row::new(text!("coordinating {tx}"), phase_words(it.phase)));
    }
    let stable = world.host(server.me).disk.stable();
    if !stable.decided.is_empty() {
        let txs: Vec<String> = stable.decided.keys().map(Tx::to_string).collect();
        rows.push(Row::new("logged commit decisions", txs.join(", ")));
    }
    let held = (0..6).map(machines::bank::Account).filter(|account| world.config().holder(*account) == server.me);
    let balances: Vec<String> =
        held.map(|account| format!("{account}={}", server.bank.state(account).balance)).collect();
    if !balances.is_empty() && server.me != super::super::config::DEDICATED {
        rows.push(Row::new("accounts", balances.join(" ")));
    }
    rows
}

fn active_words(world: &TheWorld, active: &Active) -> Text {
    let coordinator = world.roster().name(active.coordinator);
    text!("{state} since {time} s, coordinator {coordinator}", state = stage_words(active.stage), time = active.since)
}

fn tally(tx: Tx, it: &Coordinated) -> Tally {
    let vote = |vote: Option<Ballot>| match vote {
        Some(Ballot::Yes | Ballot::ReadOnly) => Vote::Granted,
        Some(Ballot::No(_)) => Vote::Rejected,
        None => Vote::Pending,
    };
    let acknowledged = it.phase == Phase::Committed;
    let votes = it.parts.iter().map(|part| {
        let shown = match (acknowledged, part.acked) {
            (false, _) => vote(part.vote),
            (true, true) if part.undone => Vote::Rejected,
            (true, true) => Vote::Granted,
            (true, false) => Vote::Pending,
        };
        (part.node, shown)
    });
    let count = it.parts.len();
    let title = if acknowledged {
        text!("{tx} needs all {count} acknowledgements")
    } else {
        text!("{tx} needs all {count} votes")
    };
    Tally { title, needed: it.parts.len() as u32, votes: votes.collect() }
}

fn of_client(client: &Client) -> NodeView {
    let label = match &client.current {
        Some(current) => Text::verbatim(format!("{} {}", current.tx, current.order)),
        None => text!("client"),
    };
    NodeView { label, role: "client".to_owned(), ..NodeView::default() }
}

/// What its disk would tell.
fn down(world: &TheWorld, id: NodeId) -> NodeView {
    let stable = world.host(id).disk.stable();
    let decided = stable.decided.keys().next().map(|tx| text!("{tx} commit logged"));
    let promised = stable.prepared.keys().next().map(|tx| text!("{tx} in doubt on disk"));
    let role = role(world, id);
    NodeView {
        label: promised.or(decided).unwrap_or_else(|| role.into()),
        role: role.to_owned(),
        badge: emblem_on_disk(stable),
        ..NodeView::default()
    }
}

fn gauges(world: &TheWorld, id: NodeId) -> Vec<Gauge> {
    let timers = world.host(id).timers().filter(|(timer, _)| !matches!(timer, Timer::Answer));
    timers
        .take(2)
        .map(|(timer, armed)| Gauge {
            label: match timer {
                Timer::Votes(tx) => text!("{tx} vote timeout"),
                Timer::Resend(tx) => text!("{tx} resend"),
                Timer::Work(tx) => text!("{tx} work timeout"),
                Timer::Doubt(tx) => text!("{tx} inquiry"),
                Timer::Answer => Text::default(),
            },
            ends_at: armed.fires_at,
            span: armed.span,
        })
        .collect()
}

/// What the disk knows of each transaction, and then the records that it does not have yet.
fn lane(world: &TheWorld, id: NodeId) -> LogView {
    let disk = &world.host(id).disk;
    let stable = disk.stable();
    let mut cells: Vec<LogCell> = Vec::new();
    let mut add = |label: String, title: Text, state| cells.push(LogCell { label, title, epoch: None, state });
    for (tx, outcome) in stable.outcomes.latest(SHOWN) {
        if outcome.has_committed() {
            add(format!("{tx} ✓"), text!("{tx} committed"), CellState::Applied);
        } else {
            add(format!("{tx} ✗"), text!("{tx} aborted"), CellState::Truncated);
        }
    }
    for tx in stable.prepared.keys() {
        add(format!("{tx} P"), text!("{tx} prepared"), CellState::Durable);
    }
    for tx in stable.decided.keys() {
        add(format!("{tx} ✓"), text!("{tx}: commit decided"), CellState::Committed);
    }
    for record in disk.unsynced_records(LOG) {
        let (label, title) = match record {
            Record::Prepared { tx, .. } => (format!("{tx} P"), text!("{tx} prepared")),
            Record::Committed { tx } | Record::HeuristicDecision { tx, decision: Settled { commit: true, .. } } => {
                (format!("{tx} ✓"), text!("{tx} committed"))
            }
            Record::Aborted { tx } | Record::HeuristicDecision { tx, .. } => (format!("{tx} ✗"), text!("{tx} aborted")),
            Record::Decided { tx, .. } => (format!("{tx} ✓"), text!("{tx}: commit decided")),
            Record::Forgotten { tx } | Record::OutcomeLearned { tx } => (format!("{tx} end"), text!("{tx} forgotten")),
        };
        add(label, title, CellState::Volatile);
    }
    let before = cells.len().saturating_sub(2 * SHOWN);
    LogView { offset: before as u64, cells: cells.split_off(before), ..LogView::default() }
}
