//! Properties: those of atomic commitment, and the bank invariants that depend on them.

use std::collections::BTreeSet;

use machines::bank::{Account, INITIAL_BALANCE};
use sim::random::mix;
use sim::{Health, NodeId, Property, PropertyResult, World};
use text::{Text, text};

use super::TwoPhaseCommit;
use super::disk::Outcome;
use super::ghost::{NodeSet, TransactionRecord, Versions};
use super::message::TxId;
use super::node::Node;

type TwoPhaseWorld = World<TwoPhaseCommit>;

pub const PROPERTIES: &[Property<TwoPhaseCommit>] = &[
    Property::always(
        "atomicity",
        "Atomicity: no participant aborts or loses a transaction that another commits",
        atomicity,
    )
    .with_inputs(digest_of_outcomes)
    .with_node_inputs(digest_of_branches),
    Property::always(
        "commit_needs_every_yes",
        "A coordinator commits only if every participant voted yes or read-only",
        commit_needs_every_yes,
    )
    .with_inputs(digest_of_decisions),
    Property::always("abort_after_a_no_vote", "A transaction with a no vote is never committed", abort_after_a_no_vote)
        .with_inputs(digest_of_decisions_and_votes),
    Property::always("decisions_are_final", "A decision is never reversed, even after a crash", decisions_are_final)
        .with_inputs(digest_of_decisions_and_outcomes),
    Property::always(
        "no_abort_after_commit_decision",
        "No participant aborts a transaction that its coordinator decided to commit",
        no_abort_after_commit_decision,
    )
    .with_inputs(digest_of_decisions_and_outcomes),
    Property::always(
        "commit_after_all_yes_votes",
        "A coordinator does not abort after receiving yes votes from all participants",
        commit_after_all_yes_votes,
    )
    .with_inputs(digest_of_decisions),
    Property::always(
        "prepare_is_durable_before_vote",
        "A participant votes yes only after its prepare record is durable",
        prepare_is_durable_before_vote,
    )
    .with_inputs(digest_of_announcements),
    Property::always(
        "commit_is_durable_before_send",
        "A coordinator sends a commit decision only after it is durable",
        commit_is_durable_before_send,
    )
    .with_inputs(digest_of_announcements),
    Property::always("total_balance_is_preserved", "Transfers preserve the total balance", total_balance_is_preserved)
        .with_inputs(digest_of_outcomes)
        .with_node_inputs(digest_of_disk),
    Property::always(
        "no_fractured_reads",
        "Isolation: a read sees all of a transaction's writes or none",
        no_fractured_reads,
    ),
    Property::sometimes("a_transaction_commits", "At least one transaction commits", a_transaction_commits)
        .with_inputs(digest_of_outcomes),
    Property::eventually(
        "every_transaction_ends",
        "After faults heal, every transaction finishes on every node",
        every_transaction_ends,
    ),
];

fn digest_of_decisions(world: &TwoPhaseWorld) -> u64 {
    let Versions { records, decisions, .. } = &world.ghost().versions;
    records.get() + decisions.get()
}

fn digest_of_decisions_and_votes(world: &TwoPhaseWorld) -> u64 {
    digest_of_decisions(world) + world.ghost().versions.votes.get()
}

fn digest_of_decisions_and_outcomes(world: &TwoPhaseWorld) -> u64 {
    digest_of_decisions(world) + world.ghost().versions.outcomes.get()
}

/// Includes the votes, because only a participant that voted yes can commit or lose a transaction.
fn digest_of_outcomes(world: &TwoPhaseWorld) -> u64 {
    let Versions { records, votes, outcomes, .. } = &world.ghost().versions;
    records.get() + votes.get() + outcomes.get()
}

fn digest_of_announcements(world: &TwoPhaseWorld) -> u64 {
    let Versions { records, announcements, .. } = &world.ghost().versions;
    records.get() + announcements.get()
}

fn digest_of_disk(world: &TwoPhaseWorld, id: NodeId) -> u64 {
    world.host(id).disk.stable().version.get()
}

/// Covers a server's disk and the transactions that are open in its memory.
fn digest_of_branches(world: &TwoPhaseWorld, id: NodeId) -> u64 {
    let disk = digest_of_disk(world, id);
    match world.node(id) {
        Some(Node::Server(server)) => server.active.keys().fold(disk, |digest, tx| mix(mix(digest) ^ u64::from(tx.0))),
        _ => disk,
    }
}

/// Checks the transactions selected by `applies` and returns the first violation; vacuous if none is selected.
fn check_transactions(
    world: &TwoPhaseWorld,
    applies: impl Fn(&TransactionRecord) -> bool,
    violation: impl Fn(TxId, &TransactionRecord) -> Option<(Text, Vec<NodeId>)>,
) -> PropertyResult {
    let mut verdict = PropertyResult::Vacuous;
    for (tx, record) in world.ghost().transactions.iter().filter(|(_, record)| applies(record)) {
        if let Some((message, nodes)) = violation(*tx, record) {
            return PropertyResult::Violated { message, nodes };
        }
        verdict = PropertyResult::Holds;
    }
    verdict
}

fn names(world: &TwoPhaseWorld, nodes: impl Iterator<Item = NodeId>) -> Text {
    Text::list(nodes.map(|node| Text::data(world.roster().name(node))))
}

/// Returns a violation if both sets are non-empty, that is, if some nodes did the opposite of others.
fn conflict(
    world: &TwoPhaseWorld,
    some: NodeSet,
    others: NodeSet,
    message: impl FnOnce(Text, Text) -> Text,
) -> Option<(Text, Vec<NodeId>)> {
    (!some.is_empty() && !others.is_empty()).then(|| {
        let nodes = some.iter().chain(others.iter()).collect();
        (message(names(world, some.iter()), names(world, others.iter())), nodes)
    })
}

/// Returns the participants that have committed `tx`, by their own report or on disk.
fn committed(world: &TwoPhaseWorld, tx: TxId, record: &TransactionRecord) -> NodeSet {
    let has_committed =
        |id: &NodeId| world.host(*id).disk.stable().outcomes.get(tx).is_some_and(Outcome::has_committed);
    record.yes.difference(record.committed).iter().filter(has_committed).collect::<NodeSet>().union(record.committed)
}

/// Returns the participants that voted yes on `tx` and now have neither a prepare record nor an outcome.
fn lost(world: &TwoPhaseWorld, tx: TxId, record: &TransactionRecord) -> NodeSet {
    let has_lost = |id: &NodeId| {
        let stable = world.host(*id).disk.stable();
        let is_on_disk = stable.outcomes.get(tx).is_some() || stable.prepared.contains_key(&tx);
        let is_open = || matches!(world.node(*id), Some(Node::Server(server)) if server.active.contains_key(&tx));
        // A participant drops old outcomes, but it cannot have committed without a prepare record.
        let may_have_ended = record.prepare_durable.contains(*id) && !stable.outcomes.covers(tx);
        !is_on_disk && !is_open() && !may_have_ended
    };
    record.yes.iter().filter(has_lost).collect()
}

fn atomicity(world: &TwoPhaseWorld) -> PropertyResult {
    check_transactions(
        world,
        |record| !record.committed.is_empty() || !record.aborted.is_empty(),
        |tx, record| {
            let committed = committed(world, tx, record);
            let aborted = conflict(world, committed, record.aborted, |committed, others_names| {
                text!("{tx} is committed on {committed} but aborted on {others_names}")
            });
            aborted.or_else(|| {
                let lost = lost(world, tx, record);
                conflict(world, committed.difference(lost), lost, |committed, others_names| {
                    text!("{tx} is committed on {committed} but lost on {others_names}")
                })
            })
        },
    )
}

fn no_abort_after_commit_decision(world: &TwoPhaseWorld) -> PropertyResult {
    check_transactions(
        world,
        |record| !record.decided_commit.is_empty(),
        |tx, record| {
            conflict(world, record.decided_commit, record.aborted, |by, others_names| {
                text!("{by} decided to commit {tx}, but it is aborted on {others_names}")
            })
        },
    )
}

fn commit_needs_every_yes(world: &TwoPhaseWorld) -> PropertyResult {
    check_transactions(
        world,
        |record| !record.decided_commit.is_empty(),
        |tx, record| {
            let missing = record.missing_vote?;
            let node = world.roster().name(missing);
            Some((text!("{tx} was committed without a yes vote from {node}"), vec![missing]))
        },
    )
}

fn abort_after_a_no_vote(world: &TwoPhaseWorld) -> PropertyResult {
    check_transactions(
        world,
        |record| !record.no.is_empty(),
        |tx, record| {
            conflict(world, record.no, record.decided_commit, |no, _| {
                text!("{tx} was committed although {no} voted no")
            })
        },
    )
}

fn decisions_are_final(world: &TwoPhaseWorld) -> PropertyResult {
    check_transactions(
        world,
        |record| !record.decided_commit.is_empty() || !record.decided_abort.is_empty(),
        |tx, record| {
            let coordinators = record.decided_commit.intersection(record.decided_abort);
            let node = coordinators.iter().chain(record.committed.intersection(record.aborted).iter()).next()?;
            let name = world.roster().name(node);
            Some((text!("{name} both committed and aborted {tx}"), vec![node]))
        },
    )
}

fn commit_after_all_yes_votes(world: &TwoPhaseWorld) -> PropertyResult {
    check_transactions(
        world,
        |record| !record.decided_commit.is_empty() || record.aborted_despite_all_yes,
        |tx, record| {
            let nodes = record.decided_abort.iter().collect();
            record.aborted_despite_all_yes.then(|| (text!("{tx} was aborted although every vote was yes"), nodes))
        },
    )
}

fn prepare_is_durable_before_vote(world: &TwoPhaseWorld) -> PropertyResult {
    check_transactions(
        world,
        |record| record.sent_yes,
        |tx, record| {
            let early = record.early_yes?;
            let node = world.roster().name(early);
            Some((text!("{node} voted yes on {tx} before its prepare record was durable"), vec![early]))
        },
    )
}

fn commit_is_durable_before_send(world: &TwoPhaseWorld) -> PropertyResult {
    check_transactions(
        world,
        |record| record.sent_commit,
        |tx, record| {
            let early = record.early_commit?;
            let node = world.roster().name(early);
            Some((text!("{node} announced the commit of {tx} before its commit record was durable"), vec![early]))
        },
    )
}

/// Sums the durable balances as if every decided commit had reached the participants that are still in doubt.
fn total_balance_is_preserved(world: &TwoPhaseWorld) -> PropertyResult {
    let config = world.config();
    let accounts = || (0..26).map(Account);
    let mut committed: BTreeSet<TxId> = BTreeSet::new();
    let stables =
        || std::iter::once(NodeId(0)).chain(config.participant_ids()).map(|id| (id, world.host(id).disk.stable()));
    for (_, stable) in stables() {
        committed.extend(stable.decided.keys());
        committed.extend(
            stable
                .prepared
                .keys()
                .filter(|tx| world.ghost().transaction(**tx).is_some_and(|record| !record.committed.is_empty())),
        );
    }
    let (mut sum, mut written, mut changed) = (0, 0, false);
    for (id, stable) in stables() {
        written += stable.written;
        for account in accounts().filter(|account| config.participant_of(*account) == id) {
            let cell = stable.bank.state(account);
            sum += cell.balance;
            changed |= cell.version > 0;
        }

        // An abort record is not forced, so the prepare record of an aborted branch can still be on disk.
        let has_aborted = |tx| world.ghost().transaction(tx).is_some_and(|record| record.aborted.contains(id));
        for (_, prepared) in stable.prepared.iter().filter(|(tx, _)| committed.contains(tx) && !has_aborted(**tx)) {
            sum += prepared.changes.iter().filter(|change| change.moves).map(|change| change.by).sum::<i64>();
            changed = true;
        }
    }
    let expected = INITIAL_BALANCE * 26 + written;
    match (changed, sum == expected) {
        (false, _) => PropertyResult::Vacuous,
        (true, true) => PropertyResult::Holds,
        (true, false) => PropertyResult::Violated {
            message: match sum.abs_diff(expected) {
                amount if sum < expected => text!("the total balance is {amount} too low"),
                amount => text!("the total balance is {amount} too high"),
            },
            nodes: config.participant_ids().collect(),
        },
    }
}

fn no_fractured_reads(world: &TwoPhaseWorld) -> PropertyResult {
    let isolation = &world.ghost().isolation;
    match isolation.fractured_read {
        Some((reader, writer)) => PropertyResult::Violated {
            message: text!("{reader} read only some of the writes of {writer}"),
            nodes: Vec::new(),
        },
        None if isolation.multi_account_reads == 0 => PropertyResult::Vacuous,
        None => PropertyResult::Holds,
    }
}

fn a_transaction_commits(world: &TwoPhaseWorld) -> PropertyResult {
    let some = world.ghost().transactions.values().any(|record| !record.committed.is_empty());
    if some { PropertyResult::Holds } else { PropertyResult::Vacuous }
}

fn every_transaction_ends(world: &TwoPhaseWorld) -> PropertyResult {
    if world.ghost().transactions.is_empty() {
        return PropertyResult::Vacuous;
    }
    let open = |id: NodeId| -> Option<TxId> {
        if world.host(id).health != Health::Up {
            let stable = world.host(id).disk.stable();
            return stable.prepared.keys().chain(stable.decided.keys()).chain(stable.heuristics.keys()).next().copied();
        }
        match world.node(id)? {
            Node::Server(server) => {
                let unfinished = server.coordinated.iter().find(|(_, global)| !global.has_ended()).map(|(tx, _)| *tx);
                server.active.keys().chain(server.heuristics.keys()).next().copied().or(unfinished)
            }
            Node::Client(client) => client.pending.as_ref().map(|current| current.tx),
        }
    };
    let found = world.roster().ids().find_map(|id| open(id).map(|tx| (id, tx)));
    match found {
        Some((id, tx)) => {
            let node = world.roster().name(id);
            PropertyResult::Violated { message: text!("{tx} is still unfinished on {node}"), nodes: vec![id] }
        }
        None => PropertyResult::Holds,
    }
}
