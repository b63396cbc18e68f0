//! The keys that the stage shows at members and at clients with a cache.

use describe::{Datum, MAX_DATA, VisibleData};
use machines::Bytes;

use crate::client::Client;
use crate::client::registry::{PREFIX, instance_address};
use crate::client::watch::WatchKind;
use crate::store::{Keys, Store, lock_name};

/// The instances of the service are shown as one list, and the keys of locks are left out.
impl VisibleData for Store {
    fn visible_keys(&self) -> impl Iterator<Item = String> {
        self.key_values().map(|pair| shown_key(&pair.key))
    }

    fn visible_value(&self, key: &str) -> Option<String> {
        if key == PREFIX {
            let keys = Keys::with_prefix(PREFIX);
            let instances: Vec<_> = self.key_values_in(&keys).filter_map(|pair| instance_address(&pair.key)).collect();
            return (!instances.is_empty()).then(|| Datum::list(instances));
        }
        let pair = self.get(&Bytes::parse(key).ok()?)?;
        let is_internal =
            lock_name(&pair.key, &pair.value, pair.lease).is_some() || instance_address(&pair.key).is_some();
        (!is_internal).then(|| pair.value.brief().to_string())
    }
}

fn shown_key(key: &Bytes) -> String {
    if instance_address(key).is_some() { PREFIX.to_owned() } else { key.to_string() }
}

/// The contents of a client's list-watch caches, and the last event of each of its other watches.
pub fn cached(client: &Client) -> Vec<Datum> {
    let mut data = Vec::new();
    for watch in &client.watches {
        data.extend(watch.last_event.0.iter().map(|event| match &event.value {
            Some(value) => Datum::new(&event.key, value.brief()),
            None => Datum::new(&event.key, Datum::ABSENT),
        }));

        let WatchKind::Cache(cache) = &watch.kind else { continue };
        if watch.keys == Keys::with_prefix(PREFIX) && cache.keys().all(|key| instance_address(key).is_some()) {
            data.push(Datum::new(PREFIX, Datum::list(cache.keys().filter_map(instance_address))));
        } else {
            data.extend(cache.iter().take(MAX_DATA).map(|(key, value)| Datum::new(key, value.brief())));
        }
    }
    data.truncate(MAX_DATA);
    data
}
