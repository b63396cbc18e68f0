//! The nodes of a fuzzed run, and how targets for faults are sampled among them.

use engine::command::{LinkSelector, NodeSelector};
use engine::system::{RecordOptions, System};
use sim::rng::Rng;
use sim::{NodeId, NodeKind, Settings};
use worker_api::frame::NodeFrame;

pub struct Cluster {
    /// The nodes that receive workload inputs: the clients, or the servers if there are no clients.
    pub requesters: Vec<(NodeId, NodeSelector)>,
    clients: Vec<NodeSelector>,
    /// All nodes that are not clients.
    pub servers: Vec<NodeSelector>,
    /// The protocol's own server actions, as (server, input).
    pub operator_commands: Vec<(NodeSelector, String)>,
    messages: &'static [&'static str],
}

impl Cluster {
    pub fn new(system: &'static dyn System, settings: &Settings) -> Cluster {
        let frame = system.start(settings, RecordOptions::default()).frame();
        let selector = |name: &String| NodeSelector(name.clone());
        let (clients, servers): (Vec<_>, Vec<_>) = frame.nodes.iter().partition(|node| node.kind == NodeKind::Client);
        let operator_commands = servers.iter().flat_map(|node| {
            let input_of = |line: &String| line.strip_prefix(&format!("{} ", node.name)).map(str::to_owned);
            node.actions.iter().filter_map(move |action| Some((selector(&node.name), input_of(&action.command)?)))
        });
        let named = |nodes: &[&NodeFrame]| nodes.iter().map(|node| (node.id, selector(&node.name))).collect();
        Cluster {
            requesters: named(if clients.is_empty() { &servers } else { &clients }),
            operator_commands: operator_commands.collect(),
            clients: clients.iter().map(|node| selector(&node.name)).collect(),
            servers: servers.iter().map(|node| selector(&node.name)).collect(),
            messages: system.message_names(),
        }
    }

    /// An effect for a failpoint: a write, a sync, a response or a message.
    pub fn sample_effect(&self, rng: &mut Rng) -> String {
        let choices =
            if rng.chance(50) || self.messages.is_empty() { &["write", "sync", "answer"] } else { self.messages };
        (*rng.choose(choices)).to_owned()
    }

    pub fn all_nodes(&self) -> Vec<NodeSelector> {
        self.servers.iter().chain(&self.clients).cloned().collect()
    }

    /// The leader at the time of the fault (30%), a server (40%) or any node (30%).
    pub fn sample_victim(&self, rng: &mut Rng) -> NodeSelector {
        match rng.below(10) {
            0..=2 => NodeSelector("leader".to_owned()),
            3..=6 => rng.choose(&self.servers).clone(),
            _ => self.sample_node(rng),
        }
    }

    pub fn sample_node(&self, rng: &mut Rng) -> NodeSelector {
        let index = rng.below((self.servers.len() + self.clients.len()) as u64) as usize;
        self.servers.get(index).unwrap_or_else(|| &self.clients[index - self.servers.len()]).clone()
    }

    /// A link between two different nodes, in one direction or both.
    pub fn sample_link(&self, rng: &mut Rng) -> LinkSelector {
        let (a, b) = (self.sample_victim(rng), self.sample_node(rng));
        let b = if a == b { self.all_nodes().into_iter().find(|other| *other != a).unwrap_or(b) } else { b };
        LinkSelector { a, b, one_way: rng.chance(50) }
    }
}
