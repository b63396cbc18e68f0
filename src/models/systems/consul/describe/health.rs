//! The health of agents and services, now and over time.

use std::collections::BTreeMap;

use describe::board::Status;
use describe::{Certainty, TrackKind, TrackValue};
use itertools::Itertools;
use machines::key_value::Word;
use sim::{NodeId, World};
use text::{Text, text};

use super::newest_server;
use crate::Consul;
use crate::server::Server;
use crate::store::Catalog;

const MAX_SERVICE_TRACKS: usize = 2;
/// If more nodes are critical, the `serfHealth` track counts them instead of naming them.
const MAX_NAMED_NODES: usize = 3;
/// The largest LAN pool in which each agent's health is tracked over time.
const MAX_TRACKED_AGENTS: u16 = 60;

/// An instance of a service in the catalog.
pub struct InstanceHealth<'a> {
    pub node: &'a Word,
    pub is_node_alive: bool,
    pub is_check_passing: bool,
}

impl InstanceHealth<'_> {
    pub fn is_passing(&self) -> bool {
        self.is_node_alive && self.is_check_passing
    }
}

pub fn instances_by_service(catalog: &Catalog) -> BTreeMap<&Word, Vec<InstanceHealth<'_>>> {
    let mut services: BTreeMap<&Word, Vec<InstanceHealth<'_>>> = BTreeMap::new();
    for (name, node) in &catalog.nodes {
        for (service, registration) in &node.registrations {
            let instance =
                InstanceHealth { node: name, is_node_alive: node.is_alive, is_check_passing: registration.is_passing };
            services.entry(service).or_default().push(instance);
        }
    }
    services
}

/// Returns `None` if the node is not in the catalog.
pub fn is_serf_health_passing(world: &World<Consul>, catalog: &Catalog, id: NodeId) -> Option<bool> {
    catalog.nodes.get(world.roster().name(id)).map(|node| node.is_alive)
}

/// A member's status according to `observer`, or `None` if it is not in the observer's list.
pub fn gossip_status(observer: &swim::Agent, id: NodeId) -> Option<(Status, Text)> {
    let peer = observer.peer(id);
    Some(match peer.status {
        swim::Status::Unknown | swim::Status::LeaveIntentBuffered => return None,
        swim::Status::Alive if peer.state.health == swim::Health::Suspect => (Status::Warning, text!("suspect")),
        swim::Status::Alive => (Status::Ok, text!("alive")),
        swim::Status::Leaving => (Status::Pending, text!("leaving")),
        swim::Status::Left => (Status::Absent, text!("left")),
        swim::Status::Failed => (Status::Critical, text!("failed")),
    })
}

/// The worst check of a node in the catalog. A healthy node has a status only if it provides a service.
pub fn node_status(world: &World<Consul>, id: NodeId) -> Option<Status> {
    let catalog = &newest_server(world)?.raft.machine.catalog;
    let node = catalog.nodes.get(&Word::from(world.roster().name(id)))?;
    if node.is_alive && node.registrations.values().all(|registration| registration.is_passing) {
        (!node.registrations.is_empty()).then_some(Status::Ok)
    } else {
        Some(Status::Critical)
    }
}

/// The agents in the server's datacenter.
pub fn local_agents(world: &World<Consul>, server: &Server) -> impl Iterator<Item = NodeId> + use<> {
    let config = *world.config();
    let datacenter = config.datacenter(server.raft.me);
    (0..config.lan.agents).map(NodeId).filter(move |id| config.datacenter(*id) == datacenter)
}

/// Whether [`tracks`] covers each agent.
pub fn has_agent_tracks(world: &World<Consul>) -> bool {
    world.config().lan.agents <= MAX_TRACKED_AGENTS
}

fn track(subject: &str, status: Status, label: Text) -> TrackValue {
    TrackValue {
        subject: subject.to_owned(),
        track: Text::default(),
        label,
        certainty: Certainty::Settled,
        kind: TrackKind::Health(status),
    }
}

/// The tracks of the catalog, and one for each agent that is not both passing and alive.
pub fn tracks(world: &World<Consul>) -> Vec<TrackValue> {
    let Some(server) = newest_server(world) else { return Vec::new() };
    let mut tracks = catalog_tracks(&server.raft.machine.catalog);
    if has_agent_tracks(world) {
        tracks.extend(local_agents(world, server).filter_map(|id| agent_track(world, server, id)));
    }
    tracks
}

fn agent_track(world: &World<Consul>, server: &Server, id: NodeId) -> Option<TrackValue> {
    let (status, label) = match is_serf_health_passing(world, &server.raft.machine.catalog, id) {
        None => (Status::Absent, text!("not in the catalog")),
        Some(false) => (Status::Critical, text!("critical")),
        Some(true) if server.lan.peer(id).state.health == swim::Health::Alive => return None,
        Some(true) => gossip_status(&server.lan, id).filter(|(status, _)| *status != Status::Ok)?,
    };
    Some(track(world.roster().name(id), status, label))
}

/// One track for the `serfHealth` of all nodes, and one for each of the first services.
fn catalog_tracks(catalog: &Catalog) -> Vec<TrackValue> {
    if catalog.nodes.is_empty() {
        return Vec::new();
    }
    let critical = catalog.nodes.iter().filter(|(_, node)| !node.is_alive).map(|(name, _)| name).collect_vec();
    let (status, label) = match critical.len() {
        0 => (Status::Ok, text!("all nodes passing")),
        1..=MAX_NAMED_NODES => {
            (Status::Critical, text!("{nodes} critical", nodes = Text::list(critical.into_iter().map(Text::verbatim))))
        }
        count => (Status::Critical, text!("{count} nodes critical")),
    };
    let mut tracks = vec![track("serfHealth", status, label)];
    for (service, instances) in instances_by_service(catalog).into_iter().take(MAX_SERVICE_TRACKS) {
        let passing = instances.iter().filter(|instance| instance.is_passing()).count();
        let status = match passing {
            0 => Status::Critical,
            _ if passing < instances.len() => Status::Warning,
            _ => Status::Ok,
        };
        tracks.push(track(service, status, text!("{passing} of {all} passing", all = instances.len())));
    }
    tracks
}
