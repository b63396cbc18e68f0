//! The claims: what atomic commitment promises, and what the bank builds on it.

use std::collections::BTreeSet;

use machines::bank::{Account, INITIAL_BALANCE};
use sim::{Expectation, Health, NodeId, Property, PropertyResult, World};
use text::{Text, text};

use super::TwoPhaseCommit;
use super::disk::Outcome;
use super::ghost::{Nodes, Story};
use super::message::Tx;
use super::node::Node;

type TheWorld = World<TwoPhaseCommit>;

const fn always(
    name: &'static str,
    says: &'static str,
    check: fn(&TheWorld) -> PropertyResult,
) -> Property<TwoPhaseCommit> {
    Property { name, description: says, expectation: Expectation::Always, check }
}

pub const CLAIMS: &[Property<TwoPhaseCommit>] = &[
    always(
        "all_or_nothing",
        "Atomicity: no participant aborts or loses a transaction that another commits",
        all_or_nothing,
    ),
    always(
        "commit_needs_every_yes",
        "A coordinator commits only if every participant voted yes or read-only",
        commit_needs_every_yes,
    ),
    always("a_no_means_abort", "A transaction with a no vote is never committed", a_no_means_abort),
    always("decisions_are_final", "A decision is never reversed, even after a crash", decisions_are_final),
    always(
        "commits_are_obeyed",
        "No participant aborts a transaction that its coordinator decided to commit",
        commits_are_obeyed,
    ),
    always(
        "all_yes_commits",
        "A coordinator does not abort after receiving yes votes from all participants",
        all_yes_commits,
    ),
    always(
        "prepared_is_durable_before_yes_leaves",
        "A participant votes yes only after its prepare record is durable",
        prepared_is_durable_before_yes_leaves,
    ),
    always(
        "commit_is_durable_before_it_leaves",
        "A coordinator sends a commit decision only after it is durable",
        commit_is_durable_before_it_leaves,
    ),
    always("the_sum_is_kept", "Transfers preserve the total balance", the_sum_is_kept),
    always(
        "no_half_transfer_is_read",
        "Isolation: a read sees all of a transaction's writes or none",
        no_half_transfer_is_read,
    ),
    Property {
        name: "a_transaction_commits",
        description: "At least one transaction commits",
        expectation: Expectation::Sometimes,
        check: a_transaction_commits,
    },
    Property {
        name: "every_transaction_ends",
        description: "After faults heal, every transaction finishes on every node",
        expectation: Expectation::Eventually,
        check: every_transaction_ends,
    },
];

/// Judges the stories whose premise holds; the first that is wrong is told.
fn stories(
    world: &TheWorld,
    premise: impl Fn(&Story) -> bool,
    wrong: impl Fn(Tx, &Story) -> Option<(Text, Vec<NodeId>)>,
) -> PropertyResult {
    let mut verdict = PropertyResult::Vacuous;
    for (tx, story) in world.ghost().stories.iter().filter(|(_, story)| premise(story)) {
        if let Some((says, nodes)) = wrong(*tx, story) {
            return PropertyResult::Violated { message: says, nodes };
        }
        verdict = PropertyResult::Holds;
    }
    verdict
}

fn names(world: &TheWorld, nodes: impl Iterator<Item = NodeId>) -> Text {
    Text::list(nodes.map(|node| Text::data(world.roster().name(node))))
}

/// What some did and others did the opposite of.
fn at_odds(
    world: &TheWorld,
    some: Nodes,
    others: Nodes,
    says: impl FnOnce(Text, Text) -> Text,
) -> Option<(Text, Vec<NodeId>)> {
    (!some.is_empty() && !others.is_empty()).then(|| {
        let nodes = some.iter().chain(others.iter()).collect();
        (says(names(world, some.iter()), names(world, others.iter())), nodes)
    })
}

/// Who has made the changes of this transaction: said so, or has them on its disk.
fn committed(world: &TheWorld, tx: Tx, story: &Story) -> Nodes {
    let has_committed =
        |id: &NodeId| world.host(*id).disk.stable().outcomes.get(tx).is_some_and(Outcome::has_committed);
    story.yes.iter().filter(has_committed).collect::<Nodes>().with(story.committed)
}

/// Who voted yes on this transaction, and has nothing of it any more: neither a promise nor how it ended.
fn lost(world: &TheWorld, tx: Tx, story: &Story) -> Nodes {
    let has_lost = |id: &NodeId| {
        let stable = world.host(*id).disk.stable();
        let is_open = matches!(world.node(*id), Some(Node::Server(server)) if server.active.contains_key(&tx));
        let is_on_disk = stable.prepared.contains_key(&tx) || stable.outcomes.get(tx).is_some();
        !is_open && !is_on_disk && stable.outcomes.would_know(tx)
    };
    story.yes.iter().filter(has_lost).collect()
}

fn all_or_nothing(world: &TheWorld) -> PropertyResult {
    stories(
        world,
        |story| !story.committed.is_empty() || !story.aborted.is_empty(),
        |tx, story| {
            let committed = committed(world, tx, story);
            let aborted = at_odds(world, committed, story.aborted, |done, undone| {
                text!("{tx} is committed on {done} but aborted on {undone}")
            });
            aborted.or_else(|| {
                let lost = lost(world, tx, story);
                at_odds(world, committed.without(lost), lost, |done, undone| {
                    text!("{tx} is committed on {done} but lost on {undone}")
                })
            })
        },
    )
}

fn commits_are_obeyed(world: &TheWorld) -> PropertyResult {
    stories(
        world,
        |story| !story.decided_commit.is_empty(),
        |tx, story| {
            at_odds(world, story.decided_commit, story.aborted, |by, undone| {
                text!("{by} decided to commit {tx}, but it is aborted on {undone}")
            })
        },
    )
}

fn commit_needs_every_yes(world: &TheWorld) -> PropertyResult {
    stories(
        world,
        |story| !story.decided_commit.is_empty(),
        |tx, story| {
            let lacked = story.lacked?;
            let node = world.roster().name(lacked);
            Some((text!("{tx} was committed without a yes vote from {node}"), vec![lacked]))
        },
    )
}

fn a_no_means_abort(world: &TheWorld) -> PropertyResult {
    stories(
        world,
        |story| !story.no.is_empty(),
        |tx, story| {
            at_odds(world, story.no, story.decided_commit, |no, _| text!("{tx} was committed although {no} voted no"))
        },
    )
}

fn decisions_are_final(world: &TheWorld) -> PropertyResult {
    stories(
        world,
        |story| !story.decided_commit.is_empty() || !story.decided_abort.is_empty(),
        |tx, story| {
            let coordinator = story.decided_commit.iter().find(|node| story.decided_abort.contains(*node));
            let participant = story.committed.iter().find(|node| story.aborted.contains(*node));
            let node = coordinator.or(participant)?;
            let name = world.roster().name(node);
            Some((text!("{name} both committed and aborted {tx}"), vec![node]))
        },
    )
}

fn all_yes_commits(world: &TheWorld) -> PropertyResult {
    stories(
        world,
        |story| !story.decided_commit.is_empty() || story.wasted,
        |tx, story| {
            let nodes = story.decided_abort.iter().collect();
            story.wasted.then(|| (text!("{tx} was aborted although every vote was yes"), nodes))
        },
    )
}

fn prepared_is_durable_before_yes_leaves(world: &TheWorld) -> PropertyResult {
    stories(
        world,
        |story| story.said_yes,
        |tx, story| {
            let early = story.early_yes?;
            let node = world.roster().name(early);
            Some((text!("{node} voted yes on {tx} before its prepare record was durable"), vec![early]))
        },
    )
}

fn commit_is_durable_before_it_leaves(world: &TheWorld) -> PropertyResult {
    stories(
        world,
        |story| story.said_commit,
        |tx, story| {
            let early = story.early_commit?;
            let node = world.roster().name(early);
            Some((text!("{node} announced the commit of {tx} before its commit record was durable"), vec![early]))
        },
    )
}

/// What the disks hold, as if every commit that stands had reached every participant.
fn the_sum_is_kept(world: &TheWorld) -> PropertyResult {
    let config = world.config();
    let accounts = || (0..26).map(Account);
    let mut standing: BTreeSet<Tx> = BTreeSet::new();
    let stables = || std::iter::once(NodeId(0)).chain(config.holders()).map(|id| (id, world.host(id).disk.stable()));
    for (_, stable) in stables() {
        standing.extend(stable.decided.keys());
        standing.extend(
            stable
                .prepared
                .keys()
                .filter(|tx| world.ghost().stories.get(tx).is_some_and(|story| !story.committed.is_empty())),
        );
    }
    let (mut sum, mut written, mut changed) = (0, 0, false);
    for (id, stable) in stables() {
        written += stable.written;
        for account in accounts().filter(|account| config.holder(*account) == id) {
            let cell = stable.bank.state(account);
            sum += cell.balance;
            changed |= cell.version > 0;
        }
        for (_, promise) in stable.prepared.iter().filter(|(tx, _)| standing.contains(tx)) {
            sum += promise.changes.iter().filter(|change| change.moves).map(|change| change.by).sum::<i64>();
            changed = true;
        }
    }
    let should = INITIAL_BALANCE * 26 + written;
    match (changed, sum == should) {
        (false, _) => PropertyResult::Vacuous,
        (true, true) => PropertyResult::Holds,
        (true, false) => PropertyResult::Violated {
            message: text!("the total balance is {sum}, expected {should}"),
            nodes: config.holders().collect(),
        },
    }
}

fn no_half_transfer_is_read(world: &TheWorld) -> PropertyResult {
    let ghost = world.ghost();
    match ghost.half_read {
        Some((reader, writer)) => PropertyResult::Violated {
            message: text!("{reader} read only some of the writes of {writer}"),
            nodes: Vec::new(),
        },
        None if ghost.compared == 0 => PropertyResult::Vacuous,
        None => PropertyResult::Holds,
    }
}

fn a_transaction_commits(world: &TheWorld) -> PropertyResult {
    let some = world.ghost().stories.values().any(|story| !story.committed.is_empty());
    if some { PropertyResult::Holds } else { PropertyResult::Vacuous }
}

fn every_transaction_ends(world: &TheWorld) -> PropertyResult {
    if world.ghost().stories.is_empty() {
        return PropertyResult::Vacuous;
    }
    let open = |id: NodeId| -> Option<Tx> {
        if world.host(id).health != Health::Up {
            let stable = world.host(id).disk.stable();
            return stable.prepared.keys().chain(stable.decided.keys()).chain(stable.settled.keys()).next().copied();
        }
        match world.node(id)? {
            Node::Server(server) => {
                let unended = server.coordinated.iter().find(|(_, it)| !it.has_ended()).map(|(tx, _)| *tx);
                server.active.keys().chain(server.settled.keys()).next().copied().or(unended)
            }
            Node::Client(client) => client.current.as_ref().map(|current| current.tx),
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
