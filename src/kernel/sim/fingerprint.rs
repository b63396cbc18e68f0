//! State hashing for the model checker. A fingerprint ignores time, random state, counters and the trace.

use std::hash::{Hash, Hasher};

use super::host::Host;
use super::id::NodeId;
use super::network::{ConnectionState, Endpoint, Link, Payload};
use super::network_config::Delivery;
use super::protocol::Protocol;
use super::random::mix;
use super::world::World;

/// A hasher whose values are the same on every platform.
#[derive(Clone, Copy)]
pub struct StableHasher(u64);

impl Default for StableHasher {
    #[inline]
    fn default() -> Self {
        StableHasher(0x6669_6e67_6572_7072)
    }
}

impl StableHasher {
    #[inline]
    fn write_word(&mut self, word: u64) {
        self.0 = mix(self.0 ^ word).rotate_left(5);
    }
}

impl Hasher for StableHasher {
    #[inline]
    fn finish(&self) -> u64 {
        mix(self.0)
    }

    #[inline]
    fn write(&mut self, bytes: &[u8]) {
        self.write_word(bytes.len() as u64);
        for chunk in bytes.chunks(8) {
            let mut word = [0; 8];
            word[..chunk.len()].copy_from_slice(chunk);
            self.write_word(u64::from_le_bytes(word));
        }
    }

    #[inline]
    fn write_u8(&mut self, n: u8) {
        self.write_word(u64::from(n));
    }

    #[inline]
    fn write_u16(&mut self, n: u16) {
        self.write_word(u64::from(n));
    }

    #[inline]
    fn write_u32(&mut self, n: u32) {
        self.write_word(u64::from(n));
    }

    #[inline]
    fn write_u64(&mut self, n: u64) {
        self.write_word(n);
    }

    #[inline]
    fn write_usize(&mut self, n: usize) {
        self.write_word(n as u64);
    }

    #[inline]
    fn write_isize(&mut self, n: isize) {
        self.write_word(n as i64 as u64);
    }
}

/// Hashes a value with [`StableHasher`].
pub fn hash_of(value: &impl Hash) -> u64 {
    let mut hasher = StableHasher::default();
    value.hash(&mut hasher);
    hasher.finish()
}

/// Returns a component's term in the world's fingerprint. The fingerprint is the sum of these terms, so a successor
/// state only rehashes the components that changed.
pub(super) fn component_hash(component: Component, hash: u64) -> u64 {
    mix(hash ^ hash_of(&component))
}

/// Identifies a component of a world.
#[derive(Hash)]
pub(super) enum Component {
    Host(NodeId),
    Direction(NodeId, NodeId),
    Ghost,
    Global,
}

impl<P: Protocol> World<P> {
    /// Returns a hash that is equal for worlds that the model checker treats as the same state.
    pub fn fingerprint(&self) -> u64 {
        let ids = || self.roster.ids();
        let hosts = ids().map(|id| self.host(id).component_hash(id));
        let pairs = ids().flat_map(|a| ids().filter(move |b| a < *b).map(move |b| (a, b)));
        let (network, delivery) = (&self.network, self.network_config.delivery);
        let links = pairs.map(|(a, b)| network.link(a, b).component_hash(a, b, network.link(b, a), delivery));
        let ghost = Self::ghost_component_hash(self.ghost());
        hosts.chain(links).fold(ghost.wrapping_add(self.global_component_hash()), u64::wrapping_add)
    }

    pub(super) fn global_component_hash(&self) -> u64 {
        let mut hasher = StableHasher::default();
        hash_all(&self.failpoints, &mut hasher);
        self.held.hash(&mut hasher);
        component_hash(Component::Global, hasher.finish())
    }
}

impl<P: Protocol> Host<P> {
    /// Returns a hash that is equal for hosts in the same state, regardless of their history.
    pub fn fingerprint(&self) -> u64 {
        let mut hasher = StableHasher::default();
        (self.health, &self.node, self.disk.stable()).hash(&mut hasher);
        for file in 0..P::FILES.len() as u8 {
            self.disk.sync_progress(file).hash(&mut hasher);
            hash_all(self.disk.unsynced_records(file), &mut hasher);
        }
        hash_all(self.timers.keys(), &mut hasher);
        hash_all(self.inbox.iter().map(|arrival| &arrival.event), &mut hasher);
        hash_all(&self.suspended.effects, &mut hasher);
        (self.clock.ppm, self.clock.offset, self.extra_sync_latency, &self.open_operations).hash(&mut hasher);
        // State that few runs have is hashed only when present, so that the digests in shared links stay valid.
        if self.is_stopping {
            "stopping".hash(&mut hasher);
        }
        if let Some(saved) = &self.disk.saved {
            saved.hash(&mut hasher);
        }
        hasher.finish()
    }

    /// Like the fingerprint, but includes the counters that determine future operation and record numbers.
    pub fn exact_hash(&self) -> u64 {
        hash_of(&(self.fingerprint(), self.last_operation, &self.records_written, self.disk.durable_counts()))
    }
}

impl<P: Protocol> Link<P> {
    /// Returns the term of this link from `a` to `b`, and of the link `back`, in the world's fingerprint.
    pub(super) fn component_hash(&self, a: NodeId, b: NodeId, back: &Link<P>, delivery: Delivery) -> u64 {
        let there = component_hash(Component::Direction(a, b), self.fingerprint(back, delivery));
        there.wrapping_add(component_hash(Component::Direction(b, a), back.fingerprint(self, delivery)))
    }

    /// Hashes the link with incarnations relative to the newest one in either direction, so reconnects do not matter.
    pub(super) fn fingerprint(&self, back: &Link<P>, delivery: Delivery) -> u64 {
        self.hash(delivery, |channel, endpoint| {
            let newest = endpoint
                .newest_incarnation
                .max(back.channels.get(channel).map_or(0, |endpoint| endpoint.newest_incarnation));
            (newest, newest - endpoint.newest_incarnation)
        })
    }

    /// Like the fingerprint, but with absolute incarnations.
    pub(super) fn exact_hash(&self, delivery: Delivery) -> u64 {
        self.hash(delivery, |_, endpoint| (0, endpoint.newest_incarnation))
    }

    /// Hashes each incarnation as its distance from the endpoint's `base`.
    fn hash(&self, delivery: Delivery, base: impl Fn(usize, &Endpoint<P>) -> (u32, u32)) -> u64 {
        let mut hasher = StableHasher::default();
        self.faults.hash(&mut hasher);
        let mut packet_hashes: Vec<u64> = Vec::new();
        let is_used = |endpoint: &Endpoint<P>| endpoint.newest_incarnation > 0 || !endpoint.queue.is_empty();
        for (channel, endpoint) in self.channels.iter().enumerate().filter(|(_, endpoint)| is_used(endpoint)) {
            let (base, newest) = base(channel, endpoint);
            let (state, incarnation) = match endpoint.state {
                ConnectionState::Closed => (0_u8, base),
                ConnectionState::Opening(incarnation) => (1, incarnation),
                ConnectionState::Open(incarnation) => (2, incarnation),
            };
            (channel as u8, state, base.abs_diff(incarnation), newest, endpoint.unacked_bytes).hash(&mut hasher);
            if endpoint.blackholed_through > 0 {
                ("forgotten", base.abs_diff(endpoint.blackholed_through)).hash(&mut hasher);
            }
            if let Some(keep_alive) = endpoint.keep_alive {
                ("keepalive", keep_alive.after).hash(&mut hasher);
            }
            packet_hashes
                .extend(endpoint.queue.iter().map(|packet| packet.payload.hash(base.abs_diff(packet.incarnation))));
            if delivery != Delivery::Fifo {
                packet_hashes.sort_unstable();
            }
            packet_hashes.hash(&mut hasher);
            packet_hashes.clear();
        }
        packet_hashes.extend(self.datagrams.values().map(|packet| packet.payload.hash(0)));
        packet_hashes.sort_unstable();
        packet_hashes.hash(&mut hasher);
        hasher.finish()
    }
}

impl<P: Protocol> Payload<P> {
    pub(super) fn hash(&self, incarnation: u32) -> u64 {
        match self {
            Payload::Syn => hash_of(&(1_u8, incarnation)),
            Payload::SynAck => hash_of(&(2_u8, incarnation)),
            Payload::Fin => hash_of(&(3_u8, incarnation)),
            Payload::Reset => hash_of(&(4_u8, incarnation)),
            Payload::Data(body) => hash_of(&(5_u8, incarnation, body)),
        }
    }
}

/// Hashes the items and then their count, which delimits the list.
fn hash_all<T: Hash>(items: impl IntoIterator<Item = T>, hasher: &mut StableHasher) {
    let mut count = 0;
    for item in items {
        item.hash(hasher);
        count += 1;
    }
    hasher.write_u64(count);
}
