//! The type of each service (`ServiceManager`). The first instance that a server sees decides it, and it lasts until
//! the server removes the empty service (`EmptyServiceAutoCleanerV2`).

use litemap::LiteMap;
use machines::key_value::Word;
use sim::{Span, Time};

/// When the cleaner first runs, after a server's start.
const FIRST_CLEANUP_DELAY: Span = Span::seconds(30);
/// `nacos.naming.clean.empty-service.interval`
const CLEANUP_INTERVAL: Span = Span::seconds(60);
/// How long a service must have been empty to be removed (`nacos.naming.clean.empty-service.expired-time`).
const EMPTY_SERVICE_EXPIRY: Span = Span::seconds(60);

/// The services that one server knows. They are in memory only.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct ServiceTypes {
    services: LiteMap<Word, Service>,
    next_cleanup: Time,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
struct Service {
    is_persistent: bool,
    /// By the wall clock. `None` while the service has instances.
    empty_since: Option<i64>,
}

impl ServiceTypes {
    pub fn new(now: Time) -> ServiceTypes {
        ServiceTypes { services: LiteMap::new(), next_cleanup: now + FIRST_CLEANUP_DELAY }
    }

    pub fn contains(&self, service: &Word) -> bool {
        self.services.contains_key(service)
    }

    pub fn is_persistent(&self, service: &Word) -> bool {
        self.services.get(service).is_some_and(|service| service.is_persistent)
    }

    /// Creates the service unless it exists (`getSingleton`). Returns whether it has the given type.
    pub fn get_or_create(&mut self, service: &Word, is_persistent: bool, wall: i64) -> bool {
        if !self.contains(service) {
            self.services.insert(service.clone(), Service { is_persistent, empty_since: Some(wall) });
        }
        self.is_persistent(service) == is_persistent
    }

    /// Takes the service and the type of every instance that the server has now.
    pub fn refresh(&mut self, instances: &[(&Word, bool)], wall: i64) {
        for (service, is_persistent) in instances {
            self.get_or_create(service, *is_persistent, wall);
        }
        for (name, service) in self.services.iter_mut() {
            let is_empty = instances.iter().all(|(other, _)| *other != name);
            service.empty_since = is_empty.then(|| service.empty_since.unwrap_or(wall));
        }
    }

    /// Removes the services that have been empty for long enough, if the cleaner is due.
    pub fn clean_up(&mut self, now: Time, wall: i64) {
        if now >= self.next_cleanup {
            self.next_cleanup = now + CLEANUP_INTERVAL;
            let limit = wall - EMPTY_SERVICE_EXPIRY.0 as i64;
            self.services.retain(|_, service| service.empty_since.is_none_or(|since| since > limit));
        }
    }
}
