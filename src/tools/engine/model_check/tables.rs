//! Concurrent tables for the model checker. Entries never change once inserted, so threads can cache them and do most
//! reads without a lock.

use std::collections::HashMap;
use std::hash::{BuildHasher, BuildHasherDefault, Hash, Hasher};
use std::iter::repeat_with;
use std::sync::atomic::{AtomicU32, Ordering};
use std::sync::{Mutex, MutexGuard, OnceLock, PoisonError};

/// A map for keys that are small integers or hashes already. It is not resistant to collision attacks.
pub type FastMap<K, V> = HashMap<K, V, BuildHasherDefault<FastHasher>>;

#[derive(Clone, Copy, Default)]
pub struct FastHasher(u64);

impl Hasher for FastHasher {
    fn finish(&self) -> u64 {
        self.0.rotate_left(26)
    }

    fn write(&mut self, bytes: &[u8]) {
        bytes.iter().for_each(|byte| self.write_u64(u64::from(*byte)));
    }

    fn write_u16(&mut self, n: u16) {
        self.write_u64(u64::from(n));
    }

    fn write_u32(&mut self, n: u32) {
        self.write_u64(u64::from(n));
    }

    fn write_u64(&mut self, n: u64) {
        self.0 = (self.0.rotate_left(5) ^ n).wrapping_mul(0x9e37_79b9_7f4a_7c15);
    }
}

/// Ignores poisoning: a panic ends the search, so its partial state is never used.
pub fn lock<T>(mutex: &Mutex<T>) -> MutexGuard<'_, T> {
    mutex.lock().unwrap_or_else(PoisonError::into_inner)
}

/// A map split into shards, each with its own lock.
pub struct ShardedMap<K, V> {
    shards: Box<[Mutex<FastMap<K, V>>]>,
}

/// Many more than threads, so that contention is rare.
const SHARD_COUNT: usize = 256;

impl<K, V> Default for ShardedMap<K, V> {
    fn default() -> Self {
        ShardedMap { shards: repeat_with(Mutex::default).take(SHARD_COUNT).collect() }
    }
}

impl<K: Eq + Hash, V> ShardedMap<K, V> {
    /// Locks the shard that holds `key`.
    pub fn shard(&self, key: &K) -> MutexGuard<'_, FastMap<K, V>> {
        // The map within a shard uses the other bits.
        let bits = BuildHasherDefault::<FastHasher>::default().hash_one(key) >> 40;
        lock(&self.shards[bits as usize % SHARD_COUNT])
    }
}

/// A per-thread cache in front of a shared map. Most lookups are repeats.
pub struct LocalCache<'a, K> {
    cached: FastMap<K, u32>,
    /// `None` in a single-threaded search.
    shared: Option<&'a ShardedMap<K, u32>>,
}

impl<'a, K: Copy + Eq + Hash> LocalCache<'a, K> {
    pub fn new(shared: &'a ShardedMap<K, u32>, is_single_threaded: bool) -> Self {
        LocalCache { cached: FastMap::default(), shared: Some(shared).filter(|_| !is_single_threaded) }
    }

    pub fn get(&mut self, key: K) -> Option<u32> {
        if let Some(cached) = self.cached.get(&key) {
            return Some(*cached);
        }
        let ids = *self.shared?.shard(&key).get(&key)?;
        self.cached.insert(key, ids);
        Some(ids)
    }

    /// Returns the value that is in the map afterwards: another thread may have inserted one first.
    pub fn get_or_insert_with(&mut self, key: K, value: impl FnOnce() -> u32) -> u32 {
        let value = match self.shared {
            Some(shared) => *shared.shard(&key).entry(key).or_insert_with(value),
            None => value(),
        };
        self.cached.insert(key, value);
        value
    }
}

/// A concurrent append-only vector with lock-free reads.
pub struct AppendOnlyVec<T> {
    next: AtomicU32,
    /// Each chunk is twice as large as the previous one.
    chunks: [OnceLock<Box<[OnceLock<T>]>>; CHUNK_COUNT as usize],
}

const CHUNK_COUNT: u32 = u32::BITS - FIRST_CHUNK_LOG2;
const FIRST_CHUNK_LOG2: u32 = 6;

impl<T> Default for AppendOnlyVec<T> {
    fn default() -> Self {
        AppendOnlyVec { next: AtomicU32::new(0), chunks: [const { OnceLock::new() }; CHUNK_COUNT as usize] }
    }
}

impl<T> AppendOnlyVec<T> {
    /// Returns the item's index.
    pub fn push(&self, item: T) -> u32 {
        let id = self.next.fetch_add(1, Ordering::Relaxed);
        let (chunk, offset) = Self::locate(id);
        let size = 1_usize << (FIRST_CHUNK_LOG2 + chunk as u32);
        let chunk = self.chunks[chunk].get_or_init(|| repeat_with(OnceLock::new).take(size).collect());
        assert!(chunk[offset].set(item).is_ok(), "each index is assigned once");
        id
    }

    pub fn get(&self, id: u32) -> &T {
        let (chunk, offset) = Self::locate(id);
        self.chunks[chunk].get().and_then(|chunk| chunk[offset].get()).expect("the index was returned by `push`")
    }

    fn locate(id: u32) -> (usize, usize) {
        let from_first = id + (1 << FIRST_CHUNK_LOG2);
        let size = from_first.ilog2();
        ((size - FIRST_CHUNK_LOG2) as usize, (from_first - (1 << size)) as usize)
    }
}

/// Assigns consecutive ids to hashes.
#[derive(Default)]
pub struct IdAllocator {
    next: AtomicU32,
    ids: ShardedMap<u64, u32>,
}

impl IdAllocator {
    pub fn id_of(&self, identity: u64) -> u32 {
        let next = || self.next.fetch_add(1, Ordering::Relaxed);
        *self.ids.shard(&identity).entry(identity).or_insert_with(next)
    }
}

/// Stores each value once, identified by its hash.
pub struct InternTable<T> {
    ids: ShardedMap<u64, u32>,
    items: AppendOnlyVec<T>,
}

impl<T> Default for InternTable<T> {
    fn default() -> Self {
        InternTable { ids: ShardedMap::default(), items: AppendOnlyVec::default() }
    }
}

impl<T> InternTable<T> {
    pub fn intern(&self, identity: u64, make: impl FnOnce() -> T) -> u32 {
        *self.ids.shard(&identity).entry(identity).or_insert_with(|| self.items.push(make()))
    }

    pub fn get(&self, id: u32) -> &T {
        self.items.get(id)
    }
}
