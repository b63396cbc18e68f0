//! The entries of a node's action menu.

use describe::experiments::running_clients;
use describe::{Describe, FailpointPreset, NodeView};
use sim::{Health, NodeId, NodeKind, World};
use text::{Text, text};
use worker_api::frame::NodeAction;

use crate::command::NodeSelector;

/// The number of actions that are shown at once after the three faults.
const MAX_PREFERRED: usize = 2;

fn action(label: impl Into<Text>, command: String, disabled_reason: Option<Text>) -> NodeAction {
    NodeAction { label: label.into(), command, disabled_reason, is_primary: false }
}

/// The menu entry for a protocol's command to the node `name`.
fn command(name: &str, command: &describe::NodeAction) -> NodeAction {
    action(command.label, format!("{name} {}", command.input), command.disabled_reason.clone())
}

/// The facts that decide a node's actions. With them, the list is built by code that is compiled only once.
struct NodeState<'a> {
    name: &'a str,
    health: Health,
    is_stopping: bool,
    has_slow_disk: bool,
    is_disk_failing: bool,
    has_clock_drift: bool,
    has_disk: bool,
    /// For each other node, whether the link to it is cut.
    cuts: Vec<bool>,
    kind: NodeKind,
    operator_actions: Vec<describe::NodeAction>,
    preferred_labels: &'static [&'static str],
    /// Commands to other nodes, each with that node's name. Empty unless this node is down.
    failover_actions: Vec<(&'a str, describe::NodeAction)>,
    failpoints: &'static [FailpointPreset],
    holds_lock: bool,
    connect_actions: Vec<NodeAction>,
    /// Empty unless the node is down.
    start_flags: Vec<String>,
}

impl NodeState<'_> {
    fn down_reason(&self) -> Option<Text> {
        (!self.health.is_alive()).then(|| text!("{name} is down", name = self.name))
    }
}

/// The command `workload_request` stays enabled although it is pending, so that the user can take it over.
pub fn node_actions<P: Describe>(
    world: &World<P>,
    id: NodeId,
    view: &NodeView,
    workload_request: Option<&str>,
) -> Vec<NodeAction> {
    let mut operator_actions = P::node_actions(world, id);
    for action in operator_actions.iter_mut().filter(|action| Some(action.input.as_str()) == workload_request) {
        action.disabled_reason = None;
    }
    let host = world.host(id);
    let others = world.present_nodes().filter(|other| *other != id);
    let examples = P::START_FLAGS.iter().filter(|_| !host.health.is_alive());
    let failover = if host.health.is_alive() { Vec::new() } else { P::failover_actions(world, id) };
    list_actions(NodeState {
        name: world.roster().name(id),
        health: host.health,
        is_stopping: host.is_stopping(),
        has_slow_disk: host.extra_sync_latency().0 > 0,
        is_disk_failing: host.is_disk_failing(),
        has_clock_drift: host.clock.ppm != 0,
        has_disk: P::has_disk(world, id),
        cuts: others.map(|other| world.network().faults(id, other).cut).collect(),
        kind: world.roster().get(id).kind,
        operator_actions,
        preferred_labels: P::preferred_actions(world, id),
        failover_actions: failover.into_iter().map(|(other, action)| (world.roster().name(other), action)).collect(),
        failpoints: P::failpoints(world, id),
        holds_lock: !view.beliefs.is_empty(),
        connect_actions: connect_actions(world, id, view),
        start_flags: examples.filter_map(|(example, _)| start_flags(world, id, example)).collect(),
    })
}

/// The entries that point a client at each server.
fn connect_actions<P: Describe>(world: &World<P>, id: NodeId, view: &NodeView) -> Vec<NodeAction> {
    let is_client = || view.endpoint.is_some() && running_clients(world).contains(&id);
    let Some(input) = P::CONNECT_INPUT.filter(|_| is_client()) else { return Vec::new() };

    let roster = world.roster();
    let servers = world.present_nodes().filter(|other| roster.get(*other).kind == NodeKind::Server);
    servers
        .map(|server| roster.name(server))
        .map(|server| action(text!("Connect to {server}"), format!("{} {input} {server}", roster.name(id)), None))
        .collect()
}

/// The faults come first, so that they keep their places while the commands after them come and go.
fn list_actions(node: NodeState<'_>) -> Vec<NodeAction> {
    let mut others = commands_and_failpoints(&node);
    let preferred = preferred_actions(&node, &others);
    others.retain(|other| !preferred.contains(other));

    let rare = rare_faults(&node);
    let primary =
        fault_slots(&node).into_iter().chain(preferred).map(|action| NodeAction { is_primary: true, ..action });
    primary.chain(others).chain(node.connect_actions).chain(rare).collect()
}

/// Crash, Pause and Isolate, each replaced by its inverse while it is in effect.
fn fault_slots(node: &NodeState<'_>) -> [NodeAction; 3] {
    let name = node.name;
    let on_node = |label: &'static str, verb: &str| action(label, format!("{verb} {name}"), None);
    let pause = if node.health == Health::Paused { on_node("Resume", "resume") } else { on_node("Pause", "pause") };
    let is_isolated = node.cuts.contains(&true) && !node.cuts.contains(&false);
    let isolate = if is_isolated { on_node("Reconnect", "rejoin") } else { on_node("Isolate", "isolate") };
    [
        if node.health.is_alive() { on_node("Crash", "crash") } else { on_node("Restart", "restart") },
        NodeAction { disabled_reason: node.down_reason(), ..pause },
        NodeAction { disabled_reason: node.cuts.is_empty().then(|| text!("there is no other node")), ..isolate },
    ]
}

/// The protocol's commands in their order, then its failpoints, then Reconnect for a node that is partly cut off.
fn commands_and_failpoints(node: &NodeState<'_>) -> Vec<NodeAction> {
    let name = node.name;
    let mut actions = Vec::new();
    for other in &node.operator_actions {
        let disabled_reason = node.down_reason().or(other.disabled_reason.clone());
        actions.push(NodeAction { disabled_reason, ..command(name, other) });
    }
    for FailpointPreset { label, command, before } in node.failpoints {
        actions.push(action(*label, format!("{command} {name} before {before}"), node.down_reason()));
    }
    if node.cuts.contains(&true) && node.cuts.contains(&false) {
        actions.push(action("Reconnect", format!("rejoin {name}"), None));
    }
    actions
}

/// Chooses the failover of a node that is down, or else the best of `candidates` that are enabled.
fn preferred_actions(node: &NodeState<'_>, candidates: &[NodeAction]) -> Vec<NodeAction> {
    let enabled = |label: &str| candidates.iter().find(|it| it.label == label && it.disabled_reason.is_none()).cloned();
    let commands = node.operator_actions.iter().map(|action| action.label);
    let mut preferred: Vec<NodeAction> = match (node.preferred_labels, node.kind) {
        ([], NodeKind::Client | NodeKind::Instance) => commands.filter_map(enabled).collect(),
        ([], _) => commands.take(1).filter_map(enabled).collect(),
        (labels, _) => labels.iter().copied().filter_map(enabled).collect(),
    };

    // A pause at the wrong moment is the classic fault of a lock holder.
    let pause = node.failpoints.iter().find(|failpoint| node.holds_lock && failpoint.command == "pause");
    if let Some(pause) = pause.and_then(|pause| enabled(pause.label)) {
        preferred.insert(preferred.len().min(1), pause);
    }

    for (other, failover) in &node.failover_actions {
        let label = text!("{action} {node}", action = Text::from(failover.label), node = other);
        preferred.push(NodeAction { label, ..command(other, failover) });
    }
    preferred.extend(enabled("Reconnect"));
    preferred.truncate(MAX_PREFERRED);
    preferred
}

fn rare_faults(node: &NodeState<'_>) -> Vec<NodeAction> {
    let name = node.name;
    let mut actions = Vec::new();
    for flags in &node.start_flags {
        let label = text!("Restart with {flags}", flags = Text::verbatim(flags));
        actions.push(action(label, format!("restart {name} {flags}"), None));
    }
    if node.health.is_alive() {
        let is_stopping = node.is_stopping.then(|| text!("{node} is already shutting down", node = name));
        actions.push(action("Orderly shutdown", format!("stop {name}"), is_stopping));
    }
    actions.push(action("Power loss", format!("crash {name} power"), node.down_reason()));
    if node.has_disk || node.has_slow_disk || node.is_disk_failing {
        actions.extend(disk_faults(node));
    }
    actions.push(action("Clock jump +1 s", format!("clock {name} +1s"), None));
    let (label, rate) = if node.has_clock_drift { ("Stop clock drift", 0) } else { ("Clock drift +10%", 100_000) };
    actions.push(action(label, format!("clock {name} rate {rate}ppm"), None));
    actions
}

fn disk_faults(node: &NodeState<'_>) -> [NodeAction; 4] {
    let name = node.name;
    [
        action("Power loss with a torn write", format!("crash {name} torn"), node.down_reason()),
        if node.has_slow_disk {
            action("Restore disk speed", format!("slow-disk {name} 0s"), None)
        } else {
            action("Slow down the disk", format!("slow-disk {name} 200ms"), None)
        },
        if node.is_disk_failing {
            action("Stop disk errors", format!("disk-error {name} off"), None)
        } else {
            action("Fail disk writes", format!("disk-error {name}"), None)
        },
        action("Wipe the disk", format!("wipe {name}"), node.health.is_alive().then(|| text!("crash the node first"))),
    ]
}

/// Adapts the flags of an example in `START_FLAGS` to a node: a list of nodes becomes this node and the running ones of
/// its kind. Returns `None` if the example is about another kind of node.
fn start_flags<P: Describe>(world: &World<P>, id: NodeId, example: &str) -> Option<String> {
    let roster = world.roster();
    let kind = roster.get(id).kind;
    let mut words = example.split(' ').skip(1);
    if !words.next()?.starts_with(kind.letter()) {
        return None;
    }
    let (nodes, mut flags): (Vec<&str>, Vec<&str>) = words.partition(|label| NodeSelector::looks_like_node(label));
    if !nodes.is_empty() {
        let survives = |other: &NodeId| *other == id || roster.get(*other).kind == kind && world.node(*other).is_some();
        flags.extend(roster.ids().filter(survives).map(|other| roster.name(other)));
    }
    Some(flags.join(" "))
}
