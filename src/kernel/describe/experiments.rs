//! Experiments: short scripts that a system writes for its cluster as it is now, and those that several systems share.

use sim::{NodeId, NodeKind, Protocol, World};

use crate::{Describe, RoleStyle};

/// An experiment that one click starts.
pub struct Experiment<P: Protocol> {
    /// The button's label: `Crash the leader`.
    pub label: &'static str,
    /// What `script` waits for, as a noun phrase: `a leader`.
    pub requirement: &'static str,
    /// Returns commands, `run` and `until` lines, or `None` while the requirement is not met. An `until` that times out
    /// ends the script.
    pub script: fn(&World<P>) -> Option<String>,
    /// Whether the background workload is switched on or off first.
    pub has_workload: bool,
}

impl<P: Protocol> Experiment<P> {
    /// Declares an experiment that runs under the background workload.
    pub const fn new(label: &'static str, requirement: &'static str, script: fn(&World<P>) -> Option<String>) -> Self {
        Experiment { label, requirement, script, has_workload: true }
    }
}

impl<P: Describe> Experiment<P> {
    pub const CRASH_LEADER: Self =
        Self::new("Crash the leader", "a leader", |world| Some(command(world, "crash", running_leader(world)?)));
    pub const PAUSE_LEADER: Self =
        Self::new("Pause the leader", "a leader", |world| Some(command(world, "pause", running_leader(world)?)));
    /// For systems whose clients accept `put`.
    pub const TRAP_LEADER: Self = Self::new("Trap the leader in a minority", "a leader and three voters", trap_leader);
    pub const CRASH_MAJORITY: Self = Self::new("Crash a majority", "a leader", crash_majority);
    pub const SPLIT_NETWORK: Self = Self::new("Split the network in two", "two servers", split_network);
    /// For systems whose holders accept `write`, and send it as the message `WRITE`.
    pub const PAUSE_HOLDER: Self = Self::new("Pause the lock holder", CONTENDED_LOCK, pause_holder);
    pub const CUT_OFF_WAITER: Self = Self::new("Cut off a waiter", CONTENDED_LOCK, |world| {
        Some(command(world, "isolate", contended_lock(world)?.waiter))
    });
}

const CONTENDED_LOCK: &str = "a lock with a holder and a waiter";

/// Returns a line such as `crash n1`.
pub fn command<P: Protocol>(world: &World<P>, verb: &str, node: NodeId) -> String {
    format!("{verb} {}", world.roster().name(node))
}

/// Returns the leader, unless it is paused or down.
pub fn running_leader<P: Describe>(world: &World<P>) -> Option<NodeId> {
    P::leader(world).map(|(id, _)| id).filter(|id| world.host(*id).is_up())
}

/// Returns the running clients that take commands from the user, which are those of the background workload.
pub fn running_clients<P: Protocol>(world: &World<P>) -> Vec<NodeId> {
    let mut clients = P::BACKGROUND_WORKLOAD.map(|workload| (workload.clients)(world)).unwrap_or_default();
    clients.retain(|id| world.host(*id).is_up() && world.roster().get(*id).kind == NodeKind::Client);
    clients
}

/// Returns the line that separates `side` from all other nodes.
pub fn partition<P: Protocol>(world: &World<P>, side: &[NodeId]) -> String {
    let names = |is_inside: bool| {
        let ids = world.present_nodes().filter(|id| side.contains(id) == is_inside);
        ids.map(|id| world.roster().name(id)).collect::<Vec<_>>().join(" ")
    };
    format!("partition {} | {}", names(true), names(false))
}

/// Returns the line that points a client at a server, or an empty one if it already uses one of `servers`.
pub fn connect<P: Describe>(world: &World<P>, client: NodeId, servers: &[NodeId]) -> String {
    match P::CONNECT_INPUT.zip(servers.first()).filter(|_| !uses_any(world, client, servers)) {
        Some((input, server)) => format!("{} {}", world.roster().name(client), command(world, input, *server)),
        None => String::new(),
    }
}

fn uses_any<P: Describe>(world: &World<P>, client: NodeId, servers: &[NodeId]) -> bool {
    P::node_view(world, client).endpoint.is_some_and(|endpoint| servers.contains(&endpoint))
}

/// Returns the voters in the order of their ring, starting with the leader.
fn voters_from_leader<P: Describe>(world: &World<P>) -> Option<Vec<NodeId>> {
    let leader = running_leader(world)?;
    let service = P::service(world);
    let mut voters = service.servers;
    voters.retain(|id| !service.independent.contains(id) && P::node_view(world, *id).role_style != RoleStyle::Observer);

    let position = voters.iter().position(|id| *id == leader)?;
    voters.rotate_left(position);
    Some(voters)
}

/// One client stays with the leader, and writes at once so that the leader has an entry that it cannot commit.
fn trap_leader<P: Describe>(world: &World<P>) -> Option<String> {
    let voters = voters_from_leader(world).filter(|voters| voters.len() >= 3)?;
    let (minority, majority) = voters.split_at((voters.len() - 1) / 2);

    let mut clients = running_clients(world);
    clients.sort_by_key(|client| !uses_any(world, *client, minority));
    let Some((&trapped, others)) = clients.split_first() else { return Some(partition(world, minority)) };

    let mut lines = vec![partition(world, &[minority, &[trapped]].concat()), connect(world, trapped, minority)];
    lines.extend(others.iter().map(|client| connect(world, *client, majority)));
    lines.push(format!("{} put x 0", world.roster().name(trapped)));
    Some(lines.join("\n"))
}

/// Spares the leader if it can, to show that a leader is not enough.
fn crash_majority<P: Describe>(world: &World<P>) -> Option<String> {
    let voters = voters_from_leader(world)?;
    let majority = &voters[(voters.len() - 1) / 2..];
    Some(majority.iter().map(|id| command(world, "crash", *id)).collect::<Vec<_>>().join("\n"))
}

/// Each client stays with its server.
fn split_network<P: Describe>(world: &World<P>) -> Option<String> {
    let servers = P::service(world).servers;
    let half = &servers[..servers.len() / 2];
    let side: Vec<NodeId> =
        world.present_nodes().filter(|id| half.contains(id) || uses_any(world, *id, half)).collect();
    (!half.is_empty()).then(|| partition(world, &side))
}

struct ContendedLock {
    resource: String,
    holder: NodeId,
    waiter: NodeId,
}

/// Returns a lock whose holder is running and knows that it holds it.
fn contended_lock<P: Describe>(world: &World<P>) -> Option<ContendedLock> {
    P::locks(world).into_iter().find_map(|lock| {
        let holder = lock.holders.first()?.node.filter(|id| world.host(*id).is_up())?;
        let waiter = lock.waiters.first()?.node.filter(|id| *id != holder)?;
        let resource = P::node_view(world, holder).beliefs.into_iter().next()?.resource;
        Some(ContendedLock { resource, holder, waiter })
    })
}

/// The holder pauses between checking its lock and writing, so its write arrives late when it resumes.
fn pause_holder<P: Describe>(world: &World<P>) -> Option<String> {
    let ContendedLock { resource, holder, waiter } = contended_lock(world)?;
    let (holder, waiter) = (world.roster().name(holder), world.roster().name(waiter));
    let lines = [
        format!("pause {holder} before WRITE"),
        format!("{holder} write {resource} late"),
        format!("until {waiter} is holder within 60s"),
        format!("{waiter} write {resource} new"),
        format!("run 500ms\nresume {holder}"),
    ];
    Some(lines.join("\n"))
}
