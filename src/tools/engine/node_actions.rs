//! The entries of a node's action menu.

use describe::{Describe, FailpointPreset};
use sim::{Health, NodeId, World};
use text::{Text, text};
use worker_api::frame::NodeAction;

use crate::command::NodeSelector;

fn action(label: &'static str, command: String, disabled_reason: Option<Text>, is_primary: bool) -> NodeAction {
    NodeAction { label: label.into(), command, disabled_reason, is_primary }
}

/// The facts that decide a node's actions. With them, the list is built by code that is compiled only once.
struct NodeState<'a> {
    name: &'a str,
    health: Health,
    is_stopping: bool,
    has_slow_disk: bool,
    is_disk_failing: bool,
    has_clock_drift: bool,
    /// A clock jump is a primary action for a node that relies on its clock for a lease.
    depends_on_clock: bool,
    /// For each other node, whether the link to it is cut.
    cuts: Vec<bool>,
    operator_actions: Vec<describe::NodeAction>,
    failpoints: &'static [FailpointPreset],
    /// Empty unless the node is down.
    start_flags: Vec<String>,
}

pub fn node_actions<P: Describe>(world: &World<P>, id: NodeId) -> Vec<NodeAction> {
    let host = world.host(id);
    let others = world.roster().ids().filter(|other| *other != id);
    let examples = P::START_FLAGS.iter().filter(|_| !host.health.is_alive());
    list_actions(NodeState {
        name: world.roster().name(id),
        health: host.health,
        is_stopping: host.is_stopping(),
        has_slow_disk: host.extra_sync_latency().0 > 0,
        is_disk_failing: host.is_disk_failing(),
        has_clock_drift: host.clock.ppm != 0,
        depends_on_clock: !P::node_view(world, id).beliefs.is_empty(),
        cuts: others.map(|other| world.network().faults(id, other).cut).collect(),
        operator_actions: P::node_actions(world, id),
        failpoints: P::failpoints(world, id),
        start_flags: examples.filter_map(|(example, _)| start_flags(world, id, example)).collect(),
    })
}

fn list_actions(node: NodeState<'_>) -> Vec<NodeAction> {
    let NodeState { name, health, depends_on_clock, .. } = node;
    let down = matches!(health, Health::Crashed | Health::PowerLost);
    let mut actions = if down {
        vec![action("Restart", format!("restart {name}"), None, true)]
    } else {
        vec![action("Crash", format!("crash {name}"), None, true)]
    };
    let is_down = down.then(|| text!("{name} is down"));
    match health {
        Health::Paused => actions.push(action("Resume", format!("resume {name}"), None, true)),
        _ => actions.push(action("Pause", format!("pause {name}"), is_down.clone(), true)),
    }
    let step_clock = action("Clock jump +1 s", format!("clock {name} +1s"), None, depends_on_clock);
    if depends_on_clock {
        actions.push(step_clock.clone());
    }
    let is_isolated = !node.cuts.contains(&false);
    if !is_isolated {
        actions.push(action("Isolate", format!("isolate {name}"), None, true));
    }
    if node.cuts.contains(&true) {
        actions.push(action("Reconnect", format!("rejoin {name}"), None, is_isolated));
    }
    for operator_action in node.operator_actions {
        let disabled_reason = is_down.clone().or(operator_action.disabled_reason);
        actions.push(action(operator_action.label, format!("{name} {}", operator_action.input), disabled_reason, true));
    }
    for failpoint in node.failpoints {
        actions.push(action(
            failpoint.label,
            format!("{} {name} before {}", failpoint.command, failpoint.before),
            is_down.clone(),
            false,
        ));
    }
    if down {
        for flags in node.start_flags {
            let label = text!("Restart with {flags}", flags = Text::verbatim(&flags));
            actions.push(NodeAction {
                label,
                command: format!("restart {name} {flags}"),
                disabled_reason: None,
                is_primary: false,
            });
        }
    } else {
        let is_stopping = node.is_stopping.then(|| text!("{node} is already shutting down", node = name));
        actions.push(action("Orderly shutdown", format!("stop {name}"), is_stopping, false));
    }
    actions.push(action("Power loss", format!("crash {name} power"), is_down.clone(), false));
    actions.push(action("Power loss with a torn write", format!("crash {name} torn"), is_down, false));
    actions.push(if node.has_slow_disk {
        action("Restore disk speed", format!("slow-disk {name} 0s"), None, false)
    } else {
        action("Slow down the disk", format!("slow-disk {name} 200ms"), None, false)
    });
    actions.push(if node.is_disk_failing {
        action("Stop disk errors", format!("disk-error {name} off"), None, false)
    } else {
        action("Fail disk writes", format!("disk-error {name}"), None, false)
    });
    let running_reason = (!down).then(|| text!("crash the node first"));
    actions.push(action("Wipe the disk", format!("wipe {name}"), running_reason, false));
    actions.extend(Some(step_clock).filter(|_| !depends_on_clock));
    let skewed = node.has_clock_drift;
    let rate = if skewed { 0 } else { 100_000 };
    let label = if skewed { "Stop clock drift" } else { "Clock drift +10%" };
    actions.push(action(label, format!("clock {name} rate {rate}ppm"), None, false));
    actions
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
