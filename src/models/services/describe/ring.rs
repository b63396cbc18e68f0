//! The keys of a hashing policy, and those that the last change of the instance list has moved.

use describe::calls::{KeyRing, RingKey};
use describe::service::name_list;
use sim::random::mix;
use text::{Text, text};

use crate::balancer::{Endpoint, Policy, Ring};
use crate::caller::Caller;
use crate::instance::KEY_COUNT;
use crate::{Address, Config};

const SHOWN_KEYS: u64 = 20;

/// The assignment of keys to one list of instances.
struct Placement {
    addresses: Vec<Address>,
    /// `None` for modulo hashing.
    ring: Option<Ring>,
}

impl Placement {
    fn new(policy: Policy, addresses: Vec<Address>) -> Placement {
        let endpoint = |address: &Address| Endpoint { id: address.endpoint_id(), ..Endpoint::default() };
        let endpoints: Vec<Endpoint> = addresses.iter().map(endpoint).collect();
        Placement { addresses, ring: (policy == Policy::Consistent).then(|| Ring::new(&endpoints)) }
    }

    fn owner(&self, key: u64) -> Option<Address> {
        let index = match &self.ring {
            Some(ring) => ring.owner(key)?.into(),
            None => mix(key).checked_rem(self.addresses.len() as u64)?,
        };
        Some(self.addresses[index as usize])
    }

    /// Returns the virtual nodes, each with whether its instance is among `changed`.
    fn points(&self, changed: &[Address]) -> impl Iterator<Item = (u16, bool)> {
        let points = self.ring.iter().flat_map(|ring| &ring.points);
        points.map(move |&(hash, index)| (position(hash), changed.contains(&self.addresses[index as usize])))
    }

    fn missing_from(&self, other: &Placement) -> Vec<Address> {
        self.addresses.iter().copied().filter(|address| !other.addresses.contains(address)).collect()
    }
}

fn position(hash: u64) -> u16 {
    (hash >> 48) as u16
}

/// Returns `None` unless the policy hashes keys.
pub fn key_ring(config: &Config, policy: Policy, caller: Option<&Caller>) -> Option<KeyRing> {
    let addresses = caller.map(Caller::addresses).unwrap_or_default();
    let rule = match policy {
        Policy::Consistent => text!("Keys go to the next virtual node clockwise"),
        Policy::Modulo => text!("Keys go to instance number hash mod {count}", count = addresses.len()),
        _ => return None,
    };
    let previous = caller.map(|caller| &caller.stats.0.previous_list).filter(|list| !list.is_empty());
    let old = Placement::new(policy, previous.unwrap_or(&addresses).clone());
    let new = Placement::new(policy, addresses);
    let joined = new.missing_from(&old);
    let left = old.missing_from(&new);

    let moved_from = |key| old.owner(key).filter(|owner| Some(*owner) != new.owner(key));
    let moved_percent = (0..KEY_COUNT).filter_map(moved_from).count() as u64 * 100 / KEY_COUNT;
    let sample = |index: u64| {
        let wanted = u64::MAX / (2 * SHOWN_KEYS) * (2 * index + 1);
        let key = (0..KEY_COUNT).min_by_key(|key| mix(*key).abs_diff(wanted))?;
        let node = |address: Address| config.node(address.instance);
        Some(RingKey {
            position: position(mix(key)),
            owner: node(new.owner(key)?),
            moved_from: moved_from(key).map(node),
        })
    };

    Some(KeyRing {
        rule,
        points: new.points(&joined).chain(old.points(&left).filter(|(_, has_left)| *has_left)).collect(),
        keys: (0..SHOWN_KEYS).filter_map(sample).collect(),
        change: change_text(&joined, &left).map(|text| (text, moved_percent as u8)),
    })
}

fn change_text(joined: &[Address], left: &[Address]) -> Option<Text> {
    let addresses = joined.iter().chain(left).map(|address| Address { incarnation: 0, ..*address });
    let instances = name_list(addresses, |count| text!("{count} instances"));
    match (joined, left) {
        ([], []) => None,
        (_, []) => Some(text!("{instances} joined")),
        ([], _) => Some(text!("{instances} left")),
        _ => Some(text!("the list changed")),
    }
}
