//! The catalog: nodes, their services and their health, as reported by agents and by gossip.

use litemap::LiteMap;
use machines::key_value::Word;

use super::request::{MemberStatus, ReplyBody};
use super::{Store, StoreReply};

/// A service on a node.
#[derive(Clone, Debug, PartialEq, Eq, Hash, text::Inspect)]
pub struct Registration {
    pub service: Word,
    /// The address that callers use.
    pub address: Word,
    /// The state of the service's check; true if it has none.
    pub is_passing: bool,
}

/// A node's entry in the catalog.
#[derive(Clone, Debug, PartialEq, Eq, Hash, text::Inspect)]
pub struct CatalogNode {
    /// Whether the node's `serfHealth` check is passing.
    pub is_alive: bool,
    /// Keyed by service name.
    pub registrations: LiteMap<Word, Registration>,
}

impl Default for CatalogNode {
    fn default() -> CatalogNode {
        CatalogNode { is_alive: true, registrations: LiteMap::new() }
    }
}

/// An entry in the result of a service query.
#[derive(Clone, Debug, PartialEq, Eq, Hash, text::Inspect)]
pub struct Instance {
    pub address: Word,
    pub is_healthy: bool,
}

/// The nodes by name, with the indexes that blocking queries wait on.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, text::Inspect)]
pub struct Catalog {
    pub nodes: LiteMap<Word, CatalogNode>,
    /// The index of the last change of each service, and of the whole catalog.
    pub(super) services: LiteMap<Word, u64>,
    pub(super) index: u64,
}

impl Store {
    fn bump_services(&mut self, services: impl IntoIterator<Item = Word>) {
        self.index += 1;
        self.catalog.index = self.index;
        for service in services {
            self.catalog.services.insert(service, self.index);
        }
    }

    pub(super) fn register(&mut self, node: &Word, registration: &Registration) {
        let registrations = &mut self.catalog.nodes.entry(node.clone()).or_default().registrations;
        if registrations.insert(registration.service.clone(), registration.clone()).as_ref() != Some(registration) {
            self.bump_services([registration.service.clone()]);
        }
    }

    pub(super) fn deregister(&mut self, node: &Word, service: &Word) {
        let removed = self.catalog.nodes.get_mut(node).and_then(|node| node.registrations.remove(service));
        if removed.is_some() {
            self.bump_services([service.clone()]);
        }
    }

    pub(super) fn set_member_status(&mut self, node: &Word, status: MemberStatus) {
        let existing = self.catalog.nodes.get(node).map(|node| node.is_alive);
        let is_alive = status == MemberStatus::Alive;
        match (existing, status) {
            (None, MemberStatus::Left) => return,
            (Some(_), MemberStatus::Left) => {}
            (Some(existing), _) if existing == is_alive => return,
            _ => self.catalog.nodes.entry(node.clone()).or_default().is_alive = is_alive,
        }
        let services: Vec<Word> =
            self.catalog.nodes.get(node).map(|node| node.registrations.keys().cloned().collect()).unwrap_or_default();
        self.bump_services(services);
        if status == MemberStatus::Left {
            self.catalog.nodes.remove(node);
        }
    }

    /// Lists a service's instances. The index is the service's, so it also changes for instances that are filtered out.
    pub(super) fn instances(&self, service: &Word, passing_only: bool) -> StoreReply {
        let mut instances = Vec::new();
        for node in self.catalog.nodes.values() {
            let Some(registration) = node.registrations.get(service) else { continue };
            let is_healthy = node.is_alive && registration.is_passing;
            if is_healthy || !passing_only {
                instances.push(Instance { address: registration.address.clone(), is_healthy });
            }
        }
        let index = self.catalog.services.get(service).copied().unwrap_or(1);
        StoreReply { index, body: ReplyBody::Instances(instances) }
    }

    pub(super) fn node_services(&self, node: &Word) -> StoreReply {
        let registrations = self.catalog.nodes.get(node).map(|node| node.registrations.values().cloned().collect());
        StoreReply { index: self.catalog.index, body: ReplyBody::NodeServices(registrations.unwrap_or_default()) }
    }
}
