//! Transaction progress: timeline tracks, participant badges, lock queues and metrics.

use std::collections::BTreeSet;

use describe::{Badge, Certainty, Holder, LockView, Metric, MetricSource, TrackKind, TrackValue, Waiter};
use itertools::Itertools;
use sim::{NodeId, Time, World};
use text::{Text, text};

use super::waiting::{names, servers};
use crate::TwoPhaseCommit;
use crate::config::{DECIDED_ABORT, DECIDED_COMMIT};
use crate::coordinator::Phase;
use crate::disk::{Outcome, Stable};
use crate::message::{Ballot, TxId};
use crate::node::{Node, Server};
use crate::participant::{BranchState, LocalBranch};

type TwoPhaseWorld = World<TwoPhaseCommit>;

/// Returns the client that issued a transaction.
fn client(world: &TwoPhaseWorld, tx: TxId) -> NodeId {
    crate::numbering::issuer(world.config(), world.presence(), tx)
}

/// Returns the participants that are in doubt about `tx`, including crashed ones with a prepare record on disk.
pub fn in_doubt(world: &TwoPhaseWorld, tx: TxId) -> Vec<NodeId> {
    let is_in_doubt = |id: &NodeId| match world.node(*id) {
        Some(Node::Server(server)) => {
            server.active.get(&tx).is_some_and(|active| active.state == BranchState::Prepared)
        }
        Some(Node::Client(_)) => false,
        None => world.host(*id).disk.stable().prepared.contains_key(&tx),
    };
    world.roster().ids().filter(is_in_doubt).collect()
}

/// Summarizes a transaction. Being in doubt takes precedence over a lock wait, and that over the coordinator's phase.
fn state(world: &TwoPhaseWorld, tx: TxId) -> (Text, Certainty) {
    let prepared = in_doubt(world, tx);
    if !prepared.is_empty() {
        return (text!("in doubt: {nodes}", nodes = names(world, &prepared)), Certainty::Uncertain);
    }
    for server in servers(world) {
        for (account, lock) in server.locks.iter() {
            if lock.waiters.iter().any(|(waiter, _)| *waiter == tx) {
                let holders: Vec<String> = lock.holders.iter().map(|(tx, _)| tx.to_string()).collect();
                let (holders, at) = (holders.join(", "), world.roster().name(server.me));
                return (text!("waiting for {account}, locked by {holders} on {at}"), Certainty::Waiting);
            }
        }
    }
    let phase = servers(world).find_map(|server| server.coordinated.get(&tx).map(|global| global.phase));
    let ended = |wanted: Outcome| servers(world).any(|server| server.outcomes.get(tx) == Some(wanted));
    let is_heuristic = servers(world).any(|server| server.heuristics.contains_key(&tx));
    match phase {
        Some(Phase::Working) => (text!("working"), Certainty::InProgress),
        Some(Phase::Open) => (text!("open"), Certainty::InProgress),
        Some(Phase::Prepared) => (text!("prepared"), Certainty::InProgress),
        Some(Phase::Voting) => (text!("voting"), Certainty::InProgress),
        Some(Phase::Delegated) => (text!("committing"), Certainty::InProgress),
        Some(Phase::Deciding) => (text!("logging commit"), Certainty::InProgress),
        Some(Phase::Committed | Phase::Forgotten) => (text!("committed"), Certainty::Settled),
        Some(Phase::Heuristic) => (text!("heuristic outcome"), Certainty::Rejected),
        Some(Phase::Aborted(reason)) => {
            (text!("aborted: {reason}", reason = Text::from(reason.message())), Certainty::Rejected)
        }
        None if is_heuristic => (text!("resolved manually"), Certainty::Uncertain),
        None if ended(Outcome::Committed) => (text!("committed"), Certainty::Settled),
        None if ended(Outcome::Aborted) => (text!("aborted"), Certainty::Rejected),
        None => (text!("working"), Certainty::InProgress),
    }
}

/// Returns the unfinished transactions and each client's latest one.
pub fn current_transactions(world: &TwoPhaseWorld) -> BTreeSet<TxId> {
    let open = servers(world).flat_map(|server| {
        let coordinated = server.coordinated.iter().filter(|(_, global)| !global.has_ended()).map(|(tx, _)| *tx);
        server.active.keys().copied().chain(coordinated)
    });
    let prepared = world.roster().ids().filter(|id| world.node(*id).is_none());
    let prepared = prepared.flat_map(|id| world.host(id).disk.stable().prepared.keys().copied());
    let mut rows: BTreeSet<TxId> = BTreeSet::new();
    rows.extend(open.chain(prepared));
    let known = servers(world).flat_map(|server| {
        server.coordinated.keys().copied().chain(server.outcomes.latest(8).map(|(tx, _)| tx)).collect::<Vec<_>>()
    });
    let known = known.sorted_by(TxId::cmp).collect_vec();
    for client_id in (0..world.config().clients).map(|index| NodeId(world.config().first_client() + index)) {
        rows.extend(known.iter().rev().find(|tx| client(world, **tx) == client_id));
    }
    rows
}

pub fn tracks(world: &TwoPhaseWorld) -> Vec<TrackValue> {
    let row = |tx: TxId| {
        let (label, certainty) = state(world, tx);
        TrackValue {
            subject: "transactions".to_owned(),
            track: format!("{tx} {}", world.roster().name(client(world, tx))).into(),
            label,
            certainty,
            kind: TrackKind::Authoritative,
        }
    };
    current_transactions(world).into_iter().map(row).collect()
}

/// Returns the badge for a participant's most relevant transaction, or for the last one that ended.
pub fn badge(world: &TwoPhaseWorld, server: &Server) -> Option<Badge> {
    let Some((tx, active)) = most_relevant_branch(server) else {
        let (tx, outcome) = server.outcomes.last()?;
        let (certainty, label) = match outcome {
            Outcome::Committed => (Certainty::Settled, "committed"),
            Outcome::Aborted => (Certainty::Rejected, "aborted"),
            Outcome::ReadOnly => (Certainty::Settled, "read-only"),
            Outcome::Heuristic { commit } => {
                let certainty = if server.heuristics.contains_key(&tx) {
                    Certainty::Uncertain
                } else if commit {
                    Certainty::Settled
                } else {
                    Certainty::Rejected
                };
                (certainty, if commit { "committed manually" } else { "rolled back manually" })
            }
        };
        return Some(Badge {
            certainty,
            label: text!("{tx} {state}", state = Text::from(label)),
            since: None,
            detail: match outcome {
                Outcome::Committed if world.ghost().transaction(tx).is_some_and(|record| record.yes.is_empty()) => {
                    text!("in one phase")
                }
                Outcome::Committed | Outcome::Heuristic { .. } => text!("voted yes"),
                Outcome::ReadOnly => text!("voted read-only"),
                Outcome::Aborted => vote_text(world, tx, server.me),
            },
        });
    };
    let certainty = match active.state {
        BranchState::Locking => Certainty::Waiting,
        BranchState::Working | BranchState::Preparing => Certainty::InProgress,
        BranchState::Prepared => Certainty::Uncertain,
        BranchState::Committing | BranchState::ResolvingHeuristically => Certainty::Settled,
    };
    let (held, blocked) = (server.locks.held_by(tx), server.locks.blocked_by(tx).len());
    Some(Badge {
        certainty,
        label: text!("{tx} {state}", state = super::nodes::state_text(active.state)),
        since: (active.state == BranchState::Prepared).then(|| since(world, server.me, active)),
        detail: if active.has_voted_yes() && active.state != BranchState::Preparing {
            text!("voted yes, locks {held}")
        } else {
            text!("locks {held}, blocks {blocked}")
        },
    })
}

/// Returns the vote that the coordinator has from a participant; empty if it has none.
fn vote_text(world: &TwoPhaseWorld, tx: TxId, participant: NodeId) -> Text {
    let mut branches =
        servers(world).filter_map(|server| server.coordinated.get(&tx)).flat_map(|global| &global.branches);
    match branches.find(|branch| branch.node == participant).and_then(|branch| branch.vote) {
        Some(Ballot::Yes) => text!("voted yes"),
        Some(Ballot::ReadOnly) => text!("voted read-only"),
        Some(Ballot::No(_)) => text!("voted no"),
        None => Text::default(),
    }
}

/// Returns the votes and the decision for the coordinator's oldest unfinished transaction, or else for its last one.
pub fn coordinator_badge(server: &Server) -> Option<Badge> {
    let open = server.coordinated.iter().find(|(_, global)| !global.has_ended());
    let (tx, global) = open.or_else(|| server.coordinated.iter().next_back())?;
    let (certainty, state) = match global.phase {
        Phase::Working | Phase::Open => (Certainty::InProgress, text!("working")),
        Phase::Voting => (Certainty::InProgress, text!("voting")),
        Phase::Prepared => (Certainty::InProgress, text!("prepared")),
        Phase::Delegated => (Certainty::InProgress, text!("committing")),
        Phase::Deciding => (Certainty::InProgress, text!("logging commit")),
        Phase::Committed | Phase::Forgotten => (Certainty::Settled, text!("committed")),
        Phase::Aborted(_) => (Certainty::Rejected, text!("aborted")),
        Phase::Heuristic => (Certainty::Rejected, text!("heuristic outcome")),
    };
    let votes = || global.branches.iter().filter_map(|branch| branch.vote);
    let count = votes().filter(|vote| !matches!(vote, Ballot::No(_))).count();
    // A coordinator that has restarted knows its decision, but not the votes.
    let detail = match votes().next() {
        Some(_) => text!("{count} of {all} voted yes", all = global.branches.len()),
        None => Text::default(),
    };
    Some(Badge { certainty, label: text!("{tx} {state}"), since: None, detail })
}

/// Prefers a transaction that has voted yes, then one that holds locks, then the oldest.
pub fn most_relevant_branch(server: &Server) -> Option<(TxId, &LocalBranch)> {
    let holds = |tx: TxId| server.locks.held_by(tx) > 0;
    let most =
        server.active.iter().max_by_key(|(tx, active)| (active.has_voted_yes(), holds(**tx), std::cmp::Reverse(**tx)));
    most.map(|(tx, active)| (*tx, active))
}

/// Returns the start of the branch's current state in simulated time, converted from the node's clock.
fn since(world: &TwoPhaseWorld, id: NodeId, active: &LocalBranch) -> Time {
    let clock = &world.host(id).clock;
    let elapsed = clock.world_span(clock.monotonic(world.now()).since(active.since));
    Time(world.now().0.saturating_sub(elapsed.0))
}

/// Returns the badge of a crashed server that has a prepare record or an undelivered decision on disk.
pub fn badge_on_disk(stable: &Stable) -> Option<Badge> {
    let Some(tx) = stable.prepared.keys().next() else {
        let label = text!("{tx} commit logged", tx = stable.decided.keys().next()?);
        return Some(Badge { certainty: Certainty::Settled, label, since: None, detail: Text::default() });
    };
    let detail = text!("prepare record on disk");
    Some(Badge { certainty: Certainty::Uncertain, label: text!("{tx} in doubt"), since: None, detail })
}

/// Returns the holders and waiters of each locked row on a participant.
pub fn queues(world: &TwoPhaseWorld, server: &Server) -> Vec<LockView> {
    let node = |tx: TxId| Some(client(world, tx));
    let certainty = |tx: &TxId| match server.active.get(tx).map(|active| active.state) {
        Some(BranchState::Prepared) => Certainty::Uncertain,
        _ => Certainty::Settled,
    };
    let queue = |(account, lock): (machines::bank::Account, &crate::strict_locks::Lock<TxId>)| LockView {
        resource: account.to_string(),
        holders: lock
            .holders
            .iter()
            .map(|(tx, _)| Holder {
                name: tx.to_string(),
                node: node(*tx),
                token: None,
                certainty: certainty(tx),
                gauge: None,
            })
            .collect(),
        waiters: lock
            .waiters
            .iter()
            .map(|(tx, _)| Waiter { name: tx.to_string(), node: node(*tx), gauge: None })
            .collect(),
        next_token: None,
    };
    server.locks.iter().map(queue).collect()
}

pub fn metrics(world: &TwoPhaseWorld) -> Vec<Metric> {
    let in_doubt_at = |server: &'_ Server| -> Vec<TxId> {
        let prepared = server.active.iter().filter(|(_, active)| active.state == BranchState::Prepared);
        prepared.map(|(tx, _)| *tx).collect()
    };
    let (mut in_doubt, mut held, mut blocked) = (Vec::new(), 0, BTreeSet::new());
    for server in servers(world) {
        for tx in in_doubt_at(server) {
            in_doubt.push(u64::from(tx.0) << 16 | u64::from(server.me.0));
            held += u64::from(server.locks.held_by(tx));
            blocked.extend(server.locks.blocked_by(tx));
        }
    }
    let mut waiting: BTreeSet<TxId> = BTreeSet::new();
    for server in servers(world) {
        waiting.extend(server.locks.iter().flat_map(|(_, lock)| lock.waiters.iter().map(|(tx, _)| *tx)));
    }
    let metric = |label, source, is_main| Metric { label, source, is_main, must_be_zero: false };
    vec![
        metric("Longest time in doubt", MetricSource::LongestDuration(in_doubt.clone()), true),
        metric("Locks held in doubt", MetricSource::Count(held), true),
        metric("Waiters for those locks", MetricSource::Count(blocked.len() as u64), true),
        metric("Commit decisions", MetricSource::MilestoneCount(DECIDED_COMMIT), false),
        metric("Abort decisions", MetricSource::MilestoneCount(DECIDED_ABORT), false),
        metric("In-doubt branches", MetricSource::Count(in_doubt.len() as u64), false),
        metric("Transactions waiting for locks", MetricSource::Count(waiting.len() as u64), false),
    ]
}
