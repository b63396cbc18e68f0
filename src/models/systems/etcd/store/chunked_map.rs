//! A sorted map that is cheap to clone, because Raft's snapshots and a run's checkpoints copy the store.

use std::sync::Arc;

/// A chunk is split when it has more entries than this.
const MAX_CHUNK_LEN: usize = 128;

/// Sorted entries in copy-on-write chunks. A clone copies one pointer per chunk, and a change copies at most one chunk.
#[derive(Clone, Debug)]
pub struct ChunkedMap<K, V> {
    /// No chunk is empty.
    chunks: Vec<Arc<Vec<(K, V)>>>,
}

impl<K, V> Default for ChunkedMap<K, V> {
    fn default() -> Self {
        ChunkedMap { chunks: Vec::new() }
    }
}

impl<K: Clone + Ord, V: Clone> ChunkedMap<K, V> {
    /// The chunk and the position in it of the first key for which `is_before` is false, or the end of the last chunk.
    fn locate(&self, is_before: impl Fn(&K) -> bool) -> (usize, usize) {
        let chunk = self.chunks.partition_point(|chunk| chunk.last().is_some_and(|(key, _)| is_before(key)));
        let chunk = chunk.min(self.chunks.len().saturating_sub(1));
        (chunk, self.chunks.get(chunk).map_or(0, |entries| entries.partition_point(|(key, _)| is_before(key))))
    }

    /// The place of a key, or else the place where it belongs.
    fn search(&self, key: &K) -> Result<(usize, usize), (usize, usize)> {
        let (chunk, position) = self.locate(|other| other < key);
        let entry = self.chunks.get(chunk).and_then(|entries| entries.get(position));
        if entry.is_some_and(|(found, _)| found == key) { Ok((chunk, position)) } else { Err((chunk, position)) }
    }

    /// Iterates in order from the first key for which `is_before` is false.
    pub fn iter_from<F: Fn(&K) -> bool>(&self, is_before: F) -> impl Iterator<Item = &(K, V)> + use<'_, K, V, F> {
        let (chunk, position) = self.locate(is_before);
        let first = self.chunks.get(chunk).map_or(&[][..], |entries| &entries[position..]);
        first.iter().chain(self.chunks.iter().skip(chunk + 1).flat_map(|entries| entries.iter()))
    }

    pub fn iter(&self) -> impl Iterator<Item = &(K, V)> {
        self.chunks.iter().flat_map(|entries| entries.iter())
    }

    pub fn get_mut(&mut self, key: &K) -> Option<&mut V> {
        let (chunk, position) = self.search(key).ok()?;
        Some(&mut Arc::make_mut(&mut self.chunks[chunk])[position].1)
    }

    /// Adds an entry, unless the key is present.
    pub fn insert(&mut self, key: K, value: V) {
        let Err((chunk, position)) = self.search(&key) else { return };
        if self.chunks.is_empty() {
            self.chunks.push(Arc::default());
        }
        let entries = Arc::make_mut(&mut self.chunks[chunk]);
        entries.insert(position, (key, value));
        if entries.len() > MAX_CHUNK_LEN {
            let upper_half = entries.split_off(entries.len() / 2);
            entries.shrink_to_fit();
            self.chunks.insert(chunk + 1, Arc::new(upper_half));
        }
    }

    pub fn remove(&mut self, key: &K) {
        let Ok((chunk, position)) = self.search(key) else { return };
        let entries = Arc::make_mut(&mut self.chunks[chunk]);
        entries.remove(position);
        if entries.is_empty() {
            self.chunks.remove(chunk);
        } else if entries.len() < entries.capacity() / 4 {
            entries.shrink_to_fit();
        }
    }
}

#[cfg(test)]
mod tests {
    use std::collections::BTreeMap;

    use sim::random::{below, mix};

    use super::*;

    #[test]
    fn behaves_like_a_b_tree_and_leaves_its_clones_unchanged() {
        let (mut map, mut model, mut clones) = (ChunkedMap::default(), BTreeMap::new(), Vec::new());
        for step in 0..12_000 {
            let key = below(mix(step), 700);
            // The map grows to several chunks, and then shrinks.
            if step >= 6_000 || step % 4 == 0 {
                map.remove(&key);
                model.remove(&key);
            } else if let Some(value) = map.get_mut(&key) {
                assert_eq!(model.insert(key, step), Some(std::mem::replace(value, step)));
            } else {
                map.insert(key, step);
                assert_eq!(model.insert(key, step), None);
            }
            if step % 500 == 0 {
                clones.push((map.clone(), model.clone(), key));
            }
        }
        assert!(clones.iter().any(|(map, ..)| map.chunks.len() > 3));
        for (map, model, start) in clones {
            assert!(map.iter().map(|(key, value)| (key, value)).eq(&model));
            assert!(map.iter_from(|key| *key < start).map(|(key, value)| (key, value)).eq(model.range(start..)));
        }
    }
}
