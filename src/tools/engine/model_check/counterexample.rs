//! Turns the path to a violation into a script.

use checkers::models::Checker;
use describe::Describe;
use sim::{
    Action, CONTROL_PACKETS, Expectation, Fault, NETWORK_OPTIONS, NodeId, PacketId, PropertyResult, QueuedEvent,
    Settings, World,
};

use super::frontier::state_key;
use super::pieces::ScratchWorld;
use super::worker::{ViolationSite, Worker};
use crate::action_text::describe_fault;
use crate::client_history::HistoryMonitor;
use crate::erased::{NameTable, PendingOperations, RecordingObserver};
use crate::recorder::Recorder;
use crate::recorder::properties::ASSERTIONS_PROPERTY;
use crate::run::properties::consistency_property;
use crate::system::RecordOptions;

impl<P: Describe> Worker<'_, P> {
    /// Returns the script and the violation's message. The path is retraced over interned states, and replayed in a
    /// separate world to name the delivered messages.
    pub fn counterexample_script(&mut self, property: usize, violation: ViolationSite) -> (String, String) {
        let property = P::PROPERTIES.get(property);
        let mut path = self.checker.visited.path_to(violation.state);
        path.extend(violation.failing_step.map(|(key, _)| key));
        let mut lines =
            header::<P>(self.checker.settings, property.map_or(ASSERTIONS_PROPERTY, |property| property.name));
        let mut node = self.initial_node();
        let mut world = self.start.clone();
        let mut recorder = Recorder::new::<P>(world.roster(), RecordOptions::default());
        let mut pending = PendingOperations::<P>::new();
        let mut after = node.state.clone();
        let mut violated = Vec::new();
        self.scratch = ScratchWorld::new(&world, &node.state);
        for next_key in path {
            // If several transitions lead to the same state, the search took the first.
            for (choice, used) in self.transitions(&node.state, &node.used) {
                let from = (&node.state, &self.scratch);
                let step = self.stepper.successor(from, &choice, &mut self.pieces, &mut after);
                if step.is_none() || state_key(&after, &used) != next_key {
                    continue;
                }
                if let Some(action) = choice.action_in(&world, &node.state, &self.pieces) {
                    lines.push(action_line(&world, &action));
                    // The search has applied this action already, so it cannot fail.
                    let _applied =
                        world.apply(action, &mut RecordingObserver { recorder: &mut recorder, pending: &mut pending });
                    collect_violations(&world, &mut violated);
                }
                node.used = used;
                break;
            }
            node.state.copy(&after);
            self.scratch.load(&node.state, &self.pieces);
        }
        let guarantee = P::guarantee(&world);
        violated.extend(guarantee.and_then(|guarantee| {
            let found =
                HistoryMonitor::default().check(&recorder.client_history, &guarantee, Checker::of(guarantee.model));
            found.map(|_| consistency_property(guarantee.consistency).0)
        }));
        lines.extend(violated.into_iter().map(|property| format!("expect {property} violated")));
        lines.push(String::new());
        let message = match (violation.failing_step, property.map(|property| (property.check)(&world))) {
            (Some((_, reason)), _) => reason.to_owned(),
            (None, Some(PropertyResult::Violated { message, .. })) => message.to_string(),
            (None, _) => String::new(),
        };
        (lines.join("\n"), message)
    }
}

/// Adds the invariants that `world` violates. The script must expect all that its path violates.
fn collect_violations<P: Describe>(world: &World<P>, violated: &mut Vec<&'static str>) {
    for property in P::PROPERTIES.iter().filter(|property| property.expectation == Expectation::Always) {
        if !violated.contains(&property.name) && matches!((property.check)(world), PropertyResult::Violated { .. }) {
            violated.push(property.name);
        }
    }
}

fn header<P: Describe>(settings: &Settings, property: &str) -> Vec<String> {
    let mut lines =
        vec![format!("# Shortest counterexample to {property}"), String::new(), format!("system {}", P::NAME)];
    for spec in P::OPTIONS.iter().chain(NETWORK_OPTIONS) {
        if settings.text(spec.name) != spec.default {
            lines.push(format!("option {} {}", spec.name, settings.text(spec.name)));
        }
    }
    lines.extend(settings.bugs().map(|bug| format!("flaw {bug}")));
    lines.extend([String::new(), "hold".to_owned()]);
    lines
}

/// The script line that performs `action` in `world`.
fn action_line<P: Describe>(world: &World<P>, action: &Action<P>) -> String {
    let name = |id: NodeId| world.roster().name(id);
    match action {
        Action::Queued(QueuedEvent::Arrive(packet_id)) => deliver_line(world, *packet_id),
        Action::Queued(QueuedEvent::Fire { node, timer }) => format!("fire {} {}", name(*node), P::timer_name(timer)),
        Action::Queued(QueuedEvent::Persist { node, file }) => {
            format!("persist {} {}", name(*node), P::FILES[usize::from(*file)])
        }
        Action::Queued(
            QueuedEvent::TransportTimeout { node, peer, .. } | QueuedEvent::KeepAliveProbe { node, peer, .. },
        ) => {
            format!("reset {} {}", name(*node), name(*peer))
        }
        Action::Input { node, input } => format!("{} {input}", name(*node)),
        Action::Fault(Fault::Restart { node }) | Action::Queued(QueuedEvent::Start { node }) => {
            format!("restart {}", name(*node))
        }
        Action::Fault(Fault::Crash { node, .. }) => format!("crash {}", name(*node)),
        Action::Fault(Fault::Reset { a, b }) => format!("reset {} {}", name(*a), name(*b)),
        Action::Fault(fault) => format!("# {}", describe_fault(fault, &NameTable::of::<P>(world.roster()))),
    }
}

fn deliver_line<P: Describe>(world: &World<P>, packet_id: PacketId) -> String {
    let PacketId { from, to, number } = packet_id;
    let network = world.network();
    let data = network.in_flight(from, to).map(|f| (f.id.number, P::MESSAGES[usize::from(P::message_kind(f.body))]));
    let mut all: Vec<(u32, &str)> =
        data.chain(network.control_packets(from, to).map(|(id, name)| (id.number, name))).collect();
    all.sort_unstable();
    let name = all.iter().find(|(other, _)| *other == number).map_or(CONTROL_PACKETS[0], |(_, name)| *name);
    let nth = all.iter().filter(|(other, same)| *same == name && *other <= number).count();
    let suffix = if nth > 1 { format!(" #{nth}") } else { String::new() };
    format!("deliver {} -> {} {name}{suffix}", world.roster().name(from), world.roster().name(to))
}
