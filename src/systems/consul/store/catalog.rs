//! The catalog: who is there, and what each offers. It only repeats what agents and gossip say.

use litemap::LiteMap;
use machines::key_value::Word;

use super::request::{Body, Verdict};
use super::{Answer, Store};

/// An instance of a service, as the agent of its host has it.
#[derive(Clone, Debug, PartialEq, Eq, Hash, text::Inspect)]
pub struct Registration {
    pub service: Word,
    /// Where it is called.
    pub address: Word,
    /// Its own check; whether its host is there is another.
    pub is_passing: bool,
}

#[derive(Clone, Debug, PartialEq, Eq, Hash, text::Inspect)]
pub struct Host {
    /// The check of gossip (`serfHealth`).
    pub is_alive: bool,
    /// By service.
    pub registrations: LiteMap<Word, Registration>,
}

impl Default for Host {
    fn default() -> Host {
        Host { is_alive: true, registrations: LiteMap::new() }
    }
}

/// An instance as callers are told.
#[derive(Clone, Debug, PartialEq, Eq, Hash, text::Inspect)]
pub struct Listed {
    pub address: Word,
    pub is_healthy: bool,
}

#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, text::Inspect)]
pub struct Catalog {
    pub hosts: LiteMap<Word, Host>,
    /// When instances of each service last changed, and when anything here did.
    pub(super) services: LiteMap<Word, u64>,
    pub changed: u64,
}

impl Store {
    fn touch(&mut self, services: impl IntoIterator<Item = Word>) {
        self.index += 1;
        self.catalog.changed = self.index;
        for service in services {
            self.catalog.services.insert(service, self.index);
        }
    }

    pub(super) fn register(&mut self, host: &Word, registration: &Registration) {
        let registrations = &mut self.catalog.hosts.entry(host.clone()).or_default().registrations;
        if registrations.insert(registration.service.clone(), registration.clone()).as_ref() != Some(registration) {
            self.touch([registration.service.clone()]);
        }
    }

    pub(super) fn deregister(&mut self, host: &Word, service: &Word) {
        let gone = self.catalog.hosts.get_mut(host).and_then(|host| host.registrations.remove(service));
        if gone.is_some() {
            self.touch([service.clone()]);
        }
    }

    pub(super) fn judge(&mut self, host: &Word, verdict: Verdict) {
        let known = self.catalog.hosts.get(host).map(|host| host.is_alive);
        let is_alive = verdict == Verdict::Alive;
        match (known, verdict) {
            (None, Verdict::Gone) => return,
            (Some(_), Verdict::Gone) => {}
            (Some(known), _) if known == is_alive => return,
            _ => self.catalog.hosts.entry(host.clone()).or_default().is_alive = is_alive,
        }
        let services: Vec<Word> =
            self.catalog.hosts.get(host).map(|host| host.registrations.keys().cloned().collect()).unwrap_or_default();
        self.touch(services);
        if verdict == Verdict::Gone {
            self.catalog.hosts.remove(host);
        }
    }

    /// The index is that of the service and not of all the catalog.
    pub(super) fn instances(&self, service: &Word, only_healthy: bool) -> Answer {
        let mut listed = Vec::new();
        for host in self.catalog.hosts.values() {
            let Some(registration) = host.registrations.get(service) else { continue };
            let is_healthy = host.is_alive && registration.is_passing;
            if is_healthy || !only_healthy {
                listed.push(Listed { address: registration.address.clone(), is_healthy });
            }
        }
        let index = self.catalog.services.get(service).copied().unwrap_or(1);
        Answer { index, body: Body::Instances(listed) }
    }

    pub(super) fn offers(&self, host: &Word) -> Answer {
        let registrations = self.catalog.hosts.get(host).map(|host| host.registrations.values().cloned().collect());
        Answer { index: self.catalog.changed, body: Body::NodeServices(registrations.unwrap_or_default()) }
    }
}
