//! Who is in doubt, what it holds, who waits for that, and whose return would resolve it.

use describe::reachability::{Reachability, unambiguous_server};
use describe::{NodeGroup, Party, TimerPurpose, WaitsFor};
use sim::{NodeId, NodeKind, World};
use text::{Text, text};

use super::super::disk::Outcome;
use super::super::message::Tx;
use super::super::node::{Node, Server};
use super::super::participant::{Active, Stage};
use super::super::{Timer, TwoPhaseCommit};
use super::nodes::stage_words;

type TheWorld = World<TwoPhaseCommit>;

pub fn servers(world: &TheWorld) -> impl Iterator<Item = &Server> {
    world.roster().ids().filter_map(|id| match world.node(id) {
        Some(Node::Server(server)) => Some(&**server),
        _ => None,
    })
}

fn in_doubt(server: &Server) -> impl Iterator<Item = (Tx, &Active)> {
    server.active.iter().filter(|(_, active)| active.stage == Stage::Prepared).map(|(tx, active)| (*tx, active))
}

/// Whether this participant, could it be asked, would end the doubt.
fn could_tell(world: &TheWorld, id: NodeId, tx: Tx) -> bool {
    let is_settled = |outcome| matches!(outcome, Some(Outcome::Settled { .. }));
    match world.node(id) {
        Some(Node::Server(server)) => {
            let is_in_doubt = server.active.get(&tx).is_some_and(|active| active.stage == Stage::Prepared);
            !is_in_doubt && !is_settled(server.outcomes.get(tx))
        }
        _ => {
            let stable = world.host(id).disk.stable();
            !stable.prepared.contains_key(&tx) && !is_settled(stable.outcomes.get(tx))
        }
    }
}

fn is_cut_off(world: &TheWorld, from: NodeId, to: NodeId) -> bool {
    !world.network().is_connected(from, to)
}

/// Why someone who could tell does not; nothing if all is on its way.
fn hindrance(world: &TheWorld, from: NodeId, to: NodeId) -> Option<&'static str> {
    if !world.host(to).is_up() {
        Some("down")
    } else if is_cut_off(world, from, to) {
        Some("unreachable")
    } else {
        None
    }
}

/// Why whoever could tell does not: a clause for each.
fn reason(world: &TheWorld, me: NodeId, id: NodeId, tx: Tx, coordinator: NodeId) -> Option<Text> {
    let state = Text::from(hindrance(world, me, id)?);
    let name = world.roster().name(id);
    let decided = match world.node(id) {
        Some(Node::Server(server)) => server.coordinated.get(&tx).is_some_and(|it| !it.is_undecided()),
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

/// What servers and clients do once they have waited long enough.
pub fn limit(timer: &Timer) -> Option<TimerPurpose> {
    Some(match timer {
        Timer::Votes(tx) => TimerPurpose::fixed(text!("aborts {tx} (vote timeout)")),
        Timer::Resend(tx) => TimerPurpose::fixed(text!("resends the decision for {tx}")),
        Timer::Work(tx) => TimerPurpose::fixed(text!("aborts {tx} (work timeout)")),
        Timer::Doubt(tx) => TimerPurpose::fixed(text!("asks for the outcome of {tx} again")),
        Timer::Answer => TimerPurpose::fixed("times out its request"),
    })
}

pub fn waits(world: &TheWorld) -> Vec<WaitsFor> {
    let mut waits: Vec<WaitsFor> = Vec::new();
    let mut doubts: Vec<Doubt> = Vec::new();
    for server in servers(world) {
        for (tx, active) in in_doubt(server) {
            let from = who_could_tell(world, server, tx, active);
            let is_blocked = from.iter().all(|id| hindrance(world, server.me, *id).is_some());
            let same = |doubt: &&mut Doubt| doubt.tx == tx && doubt.from == from && doubt.is_blocked == is_blocked;
            match doubts.iter_mut().find(same) {
                Some(doubt) => doubt.members.push(server.me),
                None => {
                    let members = vec![server.me];
                    doubts.push(Doubt { tx, members, from, coordinator: active.coordinator, is_blocked });
                }
            }
        }
        for (account, lock) in server.locks.iter() {
            for (waiter, _) in &lock.waiters {
                let from: Vec<Party> = lock.holders.iter().map(|(tx, _)| at(world, server, *tx)).collect();
                let needs = from.len() as u32;
                let who = Party::new(waiter.to_string(), text!("needs {account}"), client_of(world, *waiter));
                waits.push(WaitsFor {
                    waiter: who,
                    description: text!("the lock on {account}"),
                    from,
                    required: needs,
                    blocked_reason: None,
                });
            }
        }
    }
    waits.extend(doubts.iter().flat_map(|doubt| doubt.waits(world)));
    waits
}

/// A transaction as it stands at one participant: `tx7 at n1`, in doubt.
fn at(world: &TheWorld, server: &Server, tx: Tx) -> Party {
    let stage = server.active.get(&tx).map_or_else(Text::default, |active| stage_words(active.stage));
    Party::new(text!("{tx} at {node}", node = world.roster().name(server.me)), stage, Some(server.me))
}

/// The coordinator, and where it may ask others those of them that are not in doubt themselves.
fn who_could_tell(world: &TheWorld, server: &Server, tx: Tx, active: &Active) -> Vec<NodeId> {
    let peers = active.writers.iter().copied();
    let peers = peers.filter(|peer| world.config().cooperative && *peer != active.coordinator && *peer != server.me);
    std::iter::once(active.coordinator).chain(peers.filter(|peer| could_tell(world, *peer, tx))).collect()
}

/// Participants that are in doubt about one transaction for the same reasons.
struct Doubt {
    tx: Tx,
    members: Vec<NodeId>,
    from: Vec<NodeId>,
    coordinator: NodeId,
    /// Nobody who could tell is there; otherwise the answer is on its way, or will be asked for again.
    is_blocked: bool,
}

impl Doubt {
    fn waits(&self, world: &TheWorld) -> Vec<WaitsFor> {
        let Some(&first) = self.members.first() else { return Vec::new() };
        let why = || {
            let reasons = self.from.iter().filter_map(|id| reason(world, first, *id, self.tx, self.coordinator));
            text!(
                "{nodes} voted yes on {tx} and cannot decide unilaterally; {reasons}",
                nodes = names(world, &self.members),
                tx = self.tx,
                reasons = Text::clauses(reasons)
            )
        };
        let blocked = self.is_blocked.then(why);
        let from = self.from.iter().map(|id| {
            let state = hindrance(world, first, *id).map_or_else(Text::default, Text::from);
            Party::new(Text::default(), state, Some(*id))
        });
        let from: Vec<Party> = from.collect();
        let servers = self.members.iter().filter_map(|id| match world.node(*id) {
            Some(Node::Server(server)) => Some(&**server),
            _ => None,
        });
        let wait = |server: &Server| WaitsFor {
            waiter: at(world, server, self.tx),
            description: text!("the outcome of {tx}", tx = self.tx),
            from: from.clone(),
            required: 1,
            blocked_reason: blocked.clone(),
        };
        servers.map(wait).collect()
    }
}

/// `n1, n2`
pub fn names(world: &TheWorld, ids: &[NodeId]) -> Text {
    Text::list(ids.iter().map(|id| Text::data(world.roster().name(*id))))
}

fn client_of(world: &TheWorld, tx: Tx) -> Option<NodeId> {
    world.roster().ids().find(|id| {
        matches!(world.node(*id), Some(Node::Client(client)) if client.current.as_ref().is_some_and(|it| it.tx == tx))
    })
}

/// The sides of a split, each with those that are in doubt and find nobody who could tell them; without a split they alone.
pub fn territories(world: &TheWorld) -> Vec<NodeGroup> {
    let stuck = waits(world).into_iter().filter(|wait| wait.blocked_reason.is_some());
    let mut stuck: Vec<NodeId> = stuck.filter_map(|wait| wait.waiter.node).collect();
    stuck.sort();
    stuck.dedup();
    let is_server = |id| world.roster().get(id).kind != NodeKind::Client;
    let home = |client| unambiguous_server(world, client, world.roster().ids().filter(|id| is_server(*id)));
    let mut sides = Reachability::of(world, &is_server, &home).sides();
    if sides.is_empty() && !stuck.is_empty() {
        sides.push(stuck.clone());
    }
    let territory = |members: Vec<NodeId>| {
        let here: Vec<NodeId> = stuck.iter().copied().filter(|id| members.contains(id)).collect();
        let able = here.is_empty();
        let says = if able { text!("none in doubt") } else { text!("{nodes} in doubt", nodes = names(world, &here)) };
        NodeGroup { members, share: None, label: says, can_progress: able }
    };
    sides.into_iter().map(territory).collect()
}
