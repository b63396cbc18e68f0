//! The znodes that the stage shows at servers and at clients with a cache.

use std::ops::Bound;

use describe::{Datum, MAX_DATA, VisibleData};

use crate::client::Client;
use crate::client::recipe::lock_znode_name;
use crate::tree::{DataTree, ROOT, SYSTEM_ZNODES, parent};

/// A znode shows its data. One without data shows the list of its children, which are then left out if they are
/// ephemeral. The znodes of locks are left out too.
impl VisibleData for DataTree {
    fn visible_keys(&self) -> impl Iterator<Item = String> {
        self.nodes.keys().map(ToString::to_string)
    }

    fn visible_value(&self, path: &str) -> Option<String> {
        let znode = self.get(path)?;
        let is_listed = znode.ephemeral_owner.is_some() && parent(path) != ROOT;
        if path == ROOT || SYSTEM_ZNODES.contains(&path) || is_listed {
            return None;
        }
        if !znode.data.is_empty() {
            return Some(znode.data.to_string());
        }
        let prefix = format!("{path}/");
        let after = self.nodes.range::<str, _>((Bound::Included(prefix.as_str()), Bound::Unbounded));
        let descendants = after.map_while(|(other, _)| other.strip_prefix(&prefix));
        let children: Vec<&str> =
            descendants.filter(|name| !name.contains('/') && lock_znode_name(name).is_none()).collect();
        (!children.is_empty()).then(|| Datum::list(children))
    }
}

/// The contents of a client's caches.
pub fn cached(client: &Client) -> Vec<Datum> {
    let caches = client.caches.iter().take(MAX_DATA);
    caches.map(|cache| Datum::new(&cache.path, Datum::list(cache.value.iter().flatten()))).collect()
}
