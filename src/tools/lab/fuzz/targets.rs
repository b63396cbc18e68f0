//! Samples the parameters of a fault: its victim, link, failpoint and duration.

use engine::SignalKind;
use engine::command::{LinkSelector, NodeSelector};
use sim::rng::Rng;
use sim::{CrashKind, NodeId, Span};

use super::cluster::Cluster;
use super::coverage::{Event, EventLog};

pub const MIN_DURATION: Span = Span::millis(1);
const GENERIC_EFFECTS: &[&str] = &["write", "sync", "answer"];

pub struct Targets<'a> {
    pub cluster: &'a Cluster,
    /// Absent if the fault is sampled before the run starts.
    pub aim: Option<Aim<'a>>,
}

/// A fault's context in a guided run: its trigger, the leader and the earlier events.
#[derive(Clone, Copy)]
pub struct Aim<'a> {
    pub trigger: Option<Event>,
    pub leader: Option<NodeId>,
    pub time_scale: Span,
    pub log: &'a EventLog,
}

impl Targets<'_> {
    fn trigger(&self) -> Option<Event> {
        self.aim?.trigger
    }

    /// Usually the node of the trigger or its peer. Otherwise the leader (30%), a server (40%) or any node (30%).
    pub fn victim(&self, rng: &mut Rng) -> NodeSelector {
        if let Some(event) = self.trigger()
            && rng.chance(85)
        {
            return self.cluster.selector(if rng.chance(80) { event.node } else { event.peer });
        }
        match rng.below(10) {
            0..=2 => self.leader(rng),
            3..=6 => rng.choose(&self.cluster.servers).clone(),
            _ => self.any_node(rng),
        }
    }

    /// In a guided run without a leader, any server.
    pub fn leader(&self, rng: &mut Rng) -> NodeSelector {
        let Some(aim) = self.aim else { return NodeSelector("leader".to_owned()) };
        let server = rng.choose(&self.cluster.servers);
        aim.leader.map_or_else(|| server.clone(), |leader| self.cluster.selector(leader))
    }

    pub fn any_node(&self, rng: &mut Rng) -> NodeSelector {
        let Cluster { servers, clients, .. } = self.cluster;
        let index = rng.below((servers.len() + clients.len()) as u64) as usize;
        servers.get(index).unwrap_or_else(|| &clients[index - servers.len()]).clone()
    }

    /// A link between two different nodes, in one direction or both. Usually that of the trigger.
    pub fn link(&self, rng: &mut Rng) -> LinkSelector {
        if let Some(Event { node, peer, .. }) = self.trigger().filter(|event| event.node != event.peer)
            && rng.chance(70)
        {
            let (a, b) = if rng.chance(70) { (node, peer) } else { (peer, node) };
            return LinkSelector { a: self.cluster.selector(a), b: self.cluster.selector(b), one_way: rng.chance(50) };
        }
        let (a, b) = (self.victim(rng), self.any_node(rng));
        let b = if a == b { self.cluster.all_nodes().into_iter().find(|other| *other != a).unwrap_or(b) } else { b };
        LinkSelector { a, b, one_way: rng.chance(50) }
    }

    /// A node and an effect for a failpoint. In a guided run it is often the latest sender of a random kind of message.
    pub fn failpoint(&self, rng: &mut Rng) -> (NodeSelector, String) {
        if let Some(aim) = self.aim
            && rng.chance(if aim.trigger.is_some() { 40 } else { 70 })
            && let Some(Event { node, signal: SignalKind::Sent { message, .. }, .. }) =
                aim.log.sample_latest(|event| matches!(event.signal, SignalKind::Sent { .. }), rng)
        {
            return (self.cluster.selector(node), self.cluster.messages[usize::from(message)].to_owned());
        }
        let node = self.victim(rng);
        let effect = self.effect(&node, rng);
        (node, effect)
    }

    /// An effect for a failpoint on `node`: a write, a sync, a response or a message. In a guided run, the message is one
    /// that the node has sent before.
    pub fn effect(&self, node: &NodeSelector, rng: &mut Rng) -> String {
        let messages = self.cluster.messages;
        let Some((aim, id)) = self.aim.zip(self.cluster.find(node)) else {
            let choices = if rng.chance(50) || messages.is_empty() { GENERIC_EFFECTS } else { messages };
            return (*rng.choose(choices)).to_owned();
        };
        let sent = aim.log.sent_kinds(id);
        let name = match aim.trigger.filter(|event| event.node == id).map(|event| event.signal) {
            Some(SignalKind::Sent { message, .. }) if rng.chance(60) => messages[usize::from(message)],
            _ if sent.is_empty() || rng.chance(35) => *rng.choose(GENERIC_EFFECTS),
            _ => messages[usize::from(*rng.choose(sent))],
        };
        name.to_owned()
    }

    /// A fault's duration: usually around the run's time scale, otherwise from a moment to longer than most timeouts.
    pub fn duration(&self, rng: &mut Rng) -> Span {
        match self.aim {
            Some(Aim { time_scale, .. }) if rng.chance(85) => Span(time_scale.0 / 2 + rng.below(time_scale.0 * 5 / 2)),
            _ => rng.span(MIN_DURATION, Span::seconds(16)),
        }
    }

    pub fn crash_kind(&self, rng: &mut Rng) -> CrashKind {
        if self.aim.is_some() && rng.chance(30) {
            return CrashKind::Process;
        }
        *rng.choose(&[CrashKind::Process, CrashKind::PowerLoss, CrashKind::PowerLoss, CrashKind::TornWrite])
    }

    /// The nodes that a selector may resolve to.
    pub fn candidates(&self, node: &NodeSelector) -> Vec<NodeSelector> {
        if self.cluster.find(node).is_some() { vec![node.clone()] } else { self.cluster.servers.clone() }
    }
}
