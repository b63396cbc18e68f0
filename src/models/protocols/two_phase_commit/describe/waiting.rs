//! Blocking: the in-doubt participants, the transactions waiting for their locks, and the nodes that could resolve
//! them.

use describe::reachability::{Reachability, unambiguous_server};
use describe::{NodeGroup, Party, TimerPurpose, WaitsFor};
use sim::{NodeId, NodeKind, World};
use text::{Text, text};

use super::nodes::state_text;
use crate::disk::Outcome;
use crate::message::TxId;
use crate::node::{Node, Server};
use crate::participant::{BranchState, LocalBranch};
use crate::{Timer, TwoPhaseCommit};

type TwoPhaseWorld = World<TwoPhaseCommit>;

pub fn servers(world: &TwoPhaseWorld) -> impl Iterator<Item = &Server> {
    world.roster().ids().filter_map(|id| match world.node(id) {
        Some(Node::Server(server)) => Some(&**server),
        _ => None,
    })
}

fn in_doubt(server: &Server) -> impl Iterator<Item = (TxId, &LocalBranch)> {
    server.active.iter().filter(|(_, active)| active.state == BranchState::Prepared).map(|(tx, active)| (*tx, active))
}

/// Whether an inquiry to this participant would resolve `tx`, if it were reachable.
fn knows_outcome(world: &TwoPhaseWorld, id: NodeId, tx: TxId) -> bool {
    let is_heuristic = |outcome| matches!(outcome, Some(Outcome::Heuristic { .. }));
    match world.node(id) {
        Some(Node::Server(server)) => {
            let is_in_doubt = server.active.get(&tx).is_some_and(|active| active.state == BranchState::Prepared);
            !is_in_doubt && !is_heuristic(server.outcomes.get(tx))
        }
        _ => {
            let stable = world.host(id).disk.stable();
            !stable.prepared.contains_key(&tx) && !is_heuristic(stable.outcomes.get(tx))
        }
    }
}

fn is_cut_off(world: &TwoPhaseWorld, from: NodeId, to: NodeId) -> bool {
    !world.network().is_connected(from, to)
}

/// Returns `down` or `unreachable` if `to` cannot respond to `from`.
fn unavailability(world: &TwoPhaseWorld, from: NodeId, to: NodeId) -> Option<&'static str> {
    if !world.host(to).is_up() {
        Some("down")
    } else if is_cut_off(world, from, to) {
        Some("unreachable")
    } else {
        None
    }
}

/// Explains why node `id` cannot report the outcome; `None` if it is available.
fn unavailable_reason(world: &TwoPhaseWorld, me: NodeId, id: NodeId, tx: TxId, coordinator: NodeId) -> Option<Text> {
    let state = Text::from(unavailability(world, me, id)?);
    let name = world.roster().name(id);
    let decided = match world.node(id) {
        Some(Node::Server(server)) => server.coordinated.get(&tx).is_some_and(|global| !global.is_undecided()),
        _ => world.host(id).disk.stable().decided.contains_key(&tx),
    };
    Some(if id != coordinator {
        text!("{name} knows the outcome but is {state}")
    } else if decided {
        text!("coordinator {name} has decided but is {state}")
    } else {
        text!("coordinator {name} has not decided and is {state}")
    })
}

/// Describes the action that a timer triggers.
pub fn timer_purpose(timer: &Timer) -> Option<TimerPurpose> {
    Some(match timer {
        Timer::VoteTimeout(tx) => TimerPurpose::fixed(text!("aborts {tx} (vote timeout)")),
        Timer::Resend(tx) => TimerPurpose::fixed(text!("resends the decision for {tx}")),
        Timer::WorkTimeout(tx) => TimerPurpose::fixed(text!("aborts {tx} (work timeout)")),
        Timer::Inquiry(tx) => TimerPurpose::fixed(text!("asks for the outcome of {tx} again")),
        Timer::Transaction(tx) => TimerPurpose::fixed(text!("aborts {tx} (transaction timeout)")),
        Timer::Request => TimerPurpose::fixed("times out its request"),
    })
}

pub fn waits(world: &TwoPhaseWorld) -> Vec<WaitsFor> {
    let mut waits: Vec<WaitsFor> = Vec::new();
    let mut groups: Vec<InDoubtGroup> = Vec::new();
    for server in servers(world) {
        for (tx, active) in in_doubt(server) {
            let from = outcome_sources(world, server, tx, active);
            let is_blocked = from.iter().all(|id| unavailability(world, server.me, *id).is_some());
            let same =
                |group: &&mut InDoubtGroup| group.tx == tx && group.from == from && group.is_blocked == is_blocked;
            match groups.iter_mut().find(same) {
                Some(group) => group.members.push(server.me),
                None => {
                    let members = vec![server.me];
                    groups.push(InDoubtGroup { tx, members, from, coordinator: active.coordinator, is_blocked });
                }
            }
        }
        for (account, lock) in server.locks.iter() {
            for (waiter, _) in &lock.waiters {
                let from: Vec<Party> = lock.holders.iter().map(|(tx, _)| branch_party(world, server, *tx)).collect();
                let required = from.len() as u32;
                let party = Party::new(waiter.to_string(), text!("needs {account}"), client_of(world, *waiter));
                waits.push(WaitsFor {
                    waiter: party,
                    description: text!("the lock on {account}"),
                    lock: Some(account.to_string()),
                    from,
                    required,
                    blocked_reason: None,
                });
            }
        }
    }
    waits.extend(groups.iter().flat_map(|group| group.waits(world)));
    waits
}

/// Describes a transaction's branch on one participant, such as `tx7 at n1`, in doubt.
fn branch_party(world: &TwoPhaseWorld, server: &Server, tx: TxId) -> Party {
    let state = server.active.get(&tx).map_or_else(Text::default, |active| state_text(active.state));
    Party::new(text!("{tx} at {node}", node = world.roster().name(server.me)), state, Some(server.me))
}

/// Returns the coordinator and, with cooperative termination, the peers that could resolve the transaction.
fn outcome_sources(world: &TwoPhaseWorld, server: &Server, tx: TxId, active: &LocalBranch) -> Vec<NodeId> {
    let peers = active.writers.iter().copied();
    let peers = peers.filter(|peer| world.config().cooperative && *peer != active.coordinator && *peer != server.me);
    std::iter::once(active.coordinator).chain(peers.filter(|peer| knows_outcome(world, *peer, tx))).collect()
}

/// Participants that are in doubt about the same transaction for the same reasons.
struct InDoubtGroup {
    tx: TxId,
    members: Vec<NodeId>,
    from: Vec<NodeId>,
    coordinator: NodeId,
    /// No node that knows the outcome is reachable. Otherwise a response is in flight or an inquiry will be retried.
    is_blocked: bool,
}

impl InDoubtGroup {
    fn waits(&self, world: &TwoPhaseWorld) -> Vec<WaitsFor> {
        let Some(&first) = self.members.first() else { return Vec::new() };
        let reason = || {
            let reasons =
                self.from.iter().filter_map(|id| unavailable_reason(world, first, *id, self.tx, self.coordinator));
            text!(
                "{nodes} voted yes on {tx} and cannot decide unilaterally; {reasons}",
                nodes = names(world, &self.members),
                tx = self.tx,
                reasons = Text::clauses(reasons)
            )
        };
        let blocked = self.is_blocked.then(reason);
        let from = self.from.iter().map(|id| {
            let state = unavailability(world, first, *id).map_or_else(Text::default, Text::from);
            Party::new(Text::default(), state, Some(*id))
        });
        let from: Vec<Party> = from.collect();
        let servers = self.members.iter().filter_map(|id| match world.node(*id) {
            Some(Node::Server(server)) => Some(&**server),
            _ => None,
        });
        let wait = |server: &Server| WaitsFor {
            waiter: branch_party(world, server, self.tx),
            description: text!("the outcome of {tx}", tx = self.tx),
            lock: None,
            from: from.clone(),
            required: 1,
            blocked_reason: blocked.clone(),
        };
        servers.map(wait).collect()
    }
}

/// Returns a list such as `n1, n2`.
pub fn names(world: &TwoPhaseWorld, ids: &[NodeId]) -> Text {
    Text::list(ids.iter().map(|id| Text::data(world.roster().name(*id))))
}

fn client_of(world: &TwoPhaseWorld, tx: TxId) -> Option<NodeId> {
    world.roster().ids().find(|id| {
        matches!(world.node(*id), Some(Node::Client(client)) if client.pending.as_ref().is_some_and(|pending| pending.tx == tx))
    })
}

/// Returns the participants that are in doubt and reach no node that knows the outcome.
pub fn blocked_participants(world: &TwoPhaseWorld) -> Vec<NodeId> {
    let blocked = waits(world).into_iter().filter(|wait| wait.blocked_reason.is_some());
    let mut blocked: Vec<NodeId> = blocked.filter_map(|wait| wait.waiter.node).collect();
    blocked.sort();
    blocked.dedup();
    blocked
}

/// Returns the sides of a partition, each labelled with its blocked participants. Without a partition, the blocked
/// participants form the only group.
pub fn node_groups(world: &TwoPhaseWorld) -> Vec<NodeGroup> {
    let stuck = blocked_participants(world);
    let is_server = |id| world.roster().get(id).kind != NodeKind::Client;
    let home = |client| unambiguous_server(world, client, world.roster().ids().filter(|id| is_server(*id)));
    let mut sides = Reachability::of(world, &is_server, &home).sides();
    if sides.is_empty() && !stuck.is_empty() {
        sides.push(stuck.clone());
    }
    let node_group = |members: Vec<NodeId>| {
        let here: Vec<NodeId> = stuck.iter().copied().filter(|id| members.contains(id)).collect();
        let can_progress = here.is_empty();
        let label =
            if can_progress { text!("none in doubt") } else { text!("{nodes} in doubt", nodes = names(world, &here)) };
        NodeGroup { members, share: None, label, can_progress }
    };
    sides.into_iter().map(node_group).collect()
}
