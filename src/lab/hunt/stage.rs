//! Who takes part in a run, and what can be said to them.

use engine::command::{LinkSelector, NodeSelector};
use engine::system::{RecordOptions, System};
use sim::rng::Rng;
use sim::{NodeId, NodeKind, Settings};
use worker_api::frame::NodeFrame;

pub struct Stage {
    /// Clients; where there are none, whoever there is asks itself.
    pub askers: Vec<(NodeId, NodeSelector)>,
    clients: Vec<NodeSelector>,
    /// All that are no clients.
    pub servers: Vec<NodeSelector>,
    /// What an operator can ask of a server, in the protocol's words.
    pub orders: Vec<(NodeSelector, String)>,
    messages: &'static [&'static str],
}

impl Stage {
    pub fn new(system: &'static dyn System, settings: &Settings) -> Stage {
        let frame = system.start(settings, RecordOptions::default()).frame();
        let pick = |name: &String| NodeSelector(name.clone());
        let (clients, servers): (Vec<_>, Vec<_>) = frame.nodes.iter().partition(|node| node.kind == NodeKind::Client);
        let orders = servers.iter().flat_map(|node| {
            let own = |line: &String| line.strip_prefix(&format!("{} ", node.name)).map(str::to_owned);
            node.actions.iter().filter_map(move |verb| Some((pick(&node.name), own(&verb.command)?)))
        });
        let named = |nodes: &[&NodeFrame]| nodes.iter().map(|node| (node.id, pick(&node.name))).collect();
        Stage {
            askers: named(if clients.is_empty() { &servers } else { &clients }),
            orders: orders.collect(),
            clients: clients.iter().map(|node| pick(&node.name)).collect(),
            servers: servers.iter().map(|node| pick(&node.name)).collect(),
            messages: system.message_names(),
        }
    }

    /// What an interrupt can stand before: what is kept or answered, or a message.
    pub fn effect(&self, dice: &mut Rng) -> String {
        let choices = if dice.chance(50) { &["write", "sync", "answer"] } else { self.messages };
        (*dice.choose(choices)).to_owned()
    }

    pub fn everyone(&self) -> Vec<NodeSelector> {
        self.servers.iter().chain(&self.clients).cloned().collect()
    }

    /// Whoever leads then, a server, or anyone.
    pub fn victim(&self, dice: &mut Rng) -> NodeSelector {
        match dice.below(10) {
            0..=2 => NodeSelector("leader".to_owned()),
            3..=6 => dice.choose(&self.servers).clone(),
            _ => self.anyone(dice),
        }
    }

    pub fn anyone(&self, dice: &mut Rng) -> NodeSelector {
        let place = dice.below((self.servers.len() + self.clients.len()) as u64) as usize;
        self.servers.get(place).unwrap_or_else(|| &self.clients[place - self.servers.len()]).clone()
    }

    /// Two different nodes, in one direction or both.
    pub fn link(&self, dice: &mut Rng) -> LinkSelector {
        let (a, b) = (self.victim(dice), self.anyone(dice));
        let b = if a == b { self.everyone().into_iter().find(|other| *other != a).unwrap_or(b) } else { b };
        LinkSelector { a, b, one_way: dice.chance(50) }
    }
}
