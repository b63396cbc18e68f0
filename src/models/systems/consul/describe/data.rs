//! The keys and services that the stage shows at servers and at agents with a watch.

use describe::{Datum, MAX_DATA, VisibleData};

use crate::client::Client;
use crate::store::{LOCK_FLAG_VALUE, ReplyBody, Request, Store};

/// A service's value is the list of its passing instances. The keys of locks are left out.
impl VisibleData for Store {
    fn visible_keys(&self) -> impl Iterator<Item = String> {
        let services = self.catalog.nodes.values().flat_map(|node| node.registrations.keys());
        services.chain(self.keys.keys()).map(ToString::to_string)
    }

    fn visible_value(&self, key: &str) -> Option<String> {
        if let Some(entry) = self.keys.get(key) {
            return (entry.flags != LOCK_FLAG_VALUE).then(|| entry.value.to_string());
        }
        let registered = || self.catalog.nodes.values().filter_map(|node| Some((node, node.registrations.get(key)?)));
        let passing = registered().filter(|(node, registration)| node.is_alive && registration.is_passing);
        registered().next().map(|_| Datum::list(passing.map(|(_, registration)| &registration.address)))
    }
}

/// The last result of each of an agent's watches.
pub fn cached(client: &Client) -> Vec<Datum> {
    let results = client.watches.iter().filter_map(|watch| match (&watch.request, watch.result.as_ref()?) {
        (Request::Instances { service, .. }, ReplyBody::Instances(instances)) => {
            Some(Datum::new(service, Datum::list(instances.iter().map(|instance| &instance.address))))
        }
        (Request::Get(key), ReplyBody::Found(entry)) => {
            Some(Datum::new(key, entry.as_ref().map_or(Datum::ABSENT, |entry| &entry.value)))
        }
        _ => None,
    });
    results.take(MAX_DATA).collect()
}
