//! A sorted map that is cheap to clone, for ghost state that must not forget.

use std::hash::{Hash, Hasher};
use std::sync::Arc;

const MAX_CHUNK_LEN: usize = 256;

/// A map stored in copy-on-write chunks. Equality and hashing ignore the chunk boundaries, and an empty map adds
/// nothing to a hash.
#[derive(Clone, Debug)]
pub struct ChunkedMap<K, V> {
    /// In ascending order. None is empty.
    chunks: Vec<Arc<Vec<(K, V)>>>,
}

impl<K, V> Default for ChunkedMap<K, V> {
    fn default() -> Self {
        ChunkedMap { chunks: Vec::new() }
    }
}

impl<K, V> ChunkedMap<K, V> {
    fn iter(&self) -> impl Iterator<Item = &(K, V)> {
        self.chunks.iter().flat_map(|chunk| chunk.iter())
    }
}

impl<K: Ord + Copy, V: Clone> ChunkedMap<K, V> {
    pub fn get(&self, key: K) -> Option<&V> {
        self.iter_from(key).next().filter(|(found, _)| *found == key).map(|(_, value)| value)
    }

    /// Iterates over the entries from `key` on.
    pub fn iter_from(&self, key: K) -> impl Iterator<Item = &(K, V)> {
        let chunks = self.chunks[self.chunk_of(key)..].iter();
        chunks.flat_map(move |chunk| &chunk[chunk.partition_point(|(other, _)| *other < key)..])
    }

    /// Adds an entry, or replaces its value.
    pub fn insert(&mut self, key: K, value: V) {
        let index = self.chunk_of(key);
        let Some(chunk) = self.chunks.get_mut(index).map(Arc::make_mut) else {
            return self.chunks.push(Arc::new(vec![(key, value)]));
        };

        match chunk.binary_search_by_key(&key, |(other, _)| *other) {
            Ok(position) => chunk[position].1 = value,
            Err(position) => chunk.insert(position, (key, value)),
        }
        if chunk.len() > MAX_CHUNK_LEN {
            let upper_half = chunk.split_off(MAX_CHUNK_LEN / 2);
            self.chunks.insert(index + 1, Arc::new(upper_half));
        }
    }

    fn chunk_of(&self, key: K) -> usize {
        self.chunks.partition_point(|chunk| chunk[0].0 <= key).saturating_sub(1)
    }
}

impl<K: PartialEq, V: PartialEq> PartialEq for ChunkedMap<K, V> {
    fn eq(&self, other: &Self) -> bool {
        self.iter().eq(other.iter())
    }
}

impl<K: Eq, V: Eq> Eq for ChunkedMap<K, V> {}

impl<K: Hash, V: Hash> Hash for ChunkedMap<K, V> {
    fn hash<H: Hasher>(&self, state: &mut H) {
        self.iter().for_each(|entry| entry.hash(state));
    }
}

#[cfg(test)]
mod tests {
    use std::collections::BTreeMap;

    use super::*;
    use crate::rng::Rng;

    #[test]
    fn agrees_with_a_btree_map() {
        let mut rng = Rng::new(1);
        let mut map = ChunkedMap::default();
        let mut expected = BTreeMap::new();
        for value in 0..3_000 {
            let key = rng.below(2_000);
            assert_eq!(map.get(key), expected.get(&key));
            let following = expected.range(key..).map(|(key, value)| (*key, *value));
            assert!(map.iter_from(key).take(3).copied().eq(following.take(3)));

            map.insert(key, value);
            expected.insert(key, value);
        }
        assert!(map.iter().copied().eq(expected));
    }
}
