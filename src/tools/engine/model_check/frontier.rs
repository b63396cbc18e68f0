//! The frontier of the breadth-first search, and the visited set with each state's predecessor.

use std::collections::hash_map;
use std::hash::Hasher as _;
use std::sync::Mutex;
use std::sync::atomic::{AtomicU64, Ordering};

use sim::fingerprint::hash_of;

use super::BudgetUsed;
use super::pieces::State;
use super::tables::{FastHasher, ShardedMap, lock};

/// A state to expand, with the budget used on the path to it.
pub struct SearchNode {
    pub state: State,
    pub used: BudgetUsed,
    pub key: u64,
    pub projection: u64,
}

/// The identity of a search node in the visited set.
pub fn state_key(state: &State, used: &BudgetUsed) -> u64 {
    hash_of(&(state.fingerprint, used))
}

impl SearchNode {
    pub fn new(state: State, projection: u64) -> Self {
        let used = BudgetUsed::default();
        SearchNode { key: state_key(&state, &used), state, used, projection }
    }
}

/// Search nodes in a packed layout, because a frontier holds millions.
#[derive(Default)]
pub struct Batch {
    headers: Vec<NodeHeader>,
    piece_ids: Vec<u32>,
}

struct NodeHeader {
    fingerprint: u64,
    used: BudgetUsed,
    key: u64,
    projection: u64,
}

/// Large enough to amortize locking, and small enough that no thread waits long for another's last batch.
const BATCH_SIZE: usize = 128;

impl Batch {
    pub fn len(&self) -> usize {
        self.headers.len()
    }

    pub fn read(&self, index: usize, node: &mut SearchNode) {
        let NodeHeader { fingerprint, used, key, projection } = self.headers[index];
        node.state.read(self.piece_ids(index), fingerprint);
        (node.used, node.key, node.projection) = (used, key, projection);
    }

    fn piece_ids(&self, index: usize) -> &[u32] {
        let width = self.piece_ids.len() / self.headers.len();
        &self.piece_ids[index * width..][..width]
    }

    fn push(&mut self, header: NodeHeader, piece_ids: &[u32]) {
        self.headers.push(header);
        self.piece_ids.extend_from_slice(piece_ids);
    }
}

/// The nodes that one thread has discovered, in order.
#[derive(Default)]
pub struct NodeQueue {
    batches: Vec<Batch>,
    /// Whether some nodes have been superseded by a preferred path to the same key, and must be skipped.
    pub has_superseded: bool,
}

impl NodeQueue {
    pub fn push(&mut self, state: &State, used: BudgetUsed, key: u64, projection: u64) {
        self.add(NodeHeader { fingerprint: state.fingerprint, used, key, projection }, state.piece_ids());
    }

    fn add(&mut self, header: NodeHeader, piece_ids: &[u32]) {
        match self.batches.last_mut().filter(|last| last.len() < BATCH_SIZE) {
            Some(last) => last.push(header, piece_ids),
            None => {
                let mut batch = Batch::default();
                batch.push(header, piece_ids);
                self.batches.push(batch);
            }
        }
    }
}

/// Nodes of one depth, which all threads expand together. With a projection, a depth can take several waves.
pub struct Wave {
    /// Counted from 1.
    pub number: u32,
    pub depth: u32,
    /// The number of the first wave at this depth.
    pub first_of_depth: u32,
    nodes: u64,
    batches: Mutex<std::vec::IntoIter<Batch>>,
    pub has_superseded: bool,
    done: AtomicU64,
    /// Set if the state limit ends the search in this wave: the key of the last node that is counted.
    pub last_key: Option<u64>,
}

impl Wave {
    pub fn new((number, depth, first_of_depth): (u32, u32, u32), queue: impl IntoIterator<Item = NodeQueue>) -> Self {
        let (mut batches, mut has_superseded) = (Vec::new(), false);
        for queue in queue {
            batches.extend(queue.batches);
            has_superseded |= queue.has_superseded;
        }
        let nodes = batches.iter().map(|batch| batch.len() as u64).sum();
        let (batches, done) = (Mutex::new(batches.into_iter()), AtomicU64::new(0));
        Wave { number, depth, first_of_depth, nodes, batches, has_superseded, done, last_key: None }
    }

    pub fn nodes(&self) -> u64 {
        self.nodes
    }

    pub fn take(&self) -> Option<Batch> {
        lock(&self.batches).next()
    }

    pub fn finish(&self, nodes: u64) {
        self.done.fetch_add(nodes, Ordering::Relaxed);
    }

    pub fn finished(&self) -> u64 {
        self.done.load(Ordering::Relaxed)
    }

    /// Keeps the `max_nodes` nodes with the smallest keys, so that the choice does not depend on thread timing.
    pub fn truncate(self, max_nodes: u64, visited: &Visited) -> Wave {
        let batches: Vec<Batch> = lock(&self.batches).by_ref().collect();
        let places = |batch: usize| (0..batches[batch].len()).map(move |index| (batch, index));
        let key = |(batch, index): &(usize, usize)| batches[*batch].headers[*index].key;
        let mut nodes: Vec<(usize, usize)> = (0..batches.len()).flat_map(places).collect();
        let piece_ids = |(batch, index): &(usize, usize)| batches[*batch].piece_ids(*index);
        nodes.retain(|node| !self.has_superseded || visited.is_current(key(node), piece_ids(node), &self));
        nodes.sort_unstable_by_key(key);
        nodes.dedup_by_key(|node| key(node));
        let last_key = max_nodes.checked_sub(1).and_then(|last_key| nodes.get(last_key as usize)).map(key);
        let mut kept = NodeQueue::default();
        for (batch, index) in nodes.into_iter().take(max_nodes as usize) {
            let NodeHeader { fingerprint, used, key, projection } = batches[batch].headers[index];
            kept.add(NodeHeader { fingerprint, used, key, projection }, piece_ids(&(batch, index)));
        }
        Wave { last_key, ..Wave::new((self.number, self.depth, self.first_of_depth), [kept]) }
    }
}

/// The predecessor of each visited state, by key.
#[derive(Default)]
pub struct Visited(ShardedMap<u64, Predecessor>);

struct Predecessor {
    /// The key of the previous state.
    parent: u64,
    /// Twice the number of the wave that reached the state, plus one if the state belongs to the next depth.
    wave_tag: u32,
    /// A hash of the state's piece ids. States with the same key may differ in counters, which affect their successors.
    pieces_hash: u32,
}

impl Predecessor {
    fn new(parent: u64, wave: &Wave, is_next_depth: bool, piece_ids: &[u32]) -> Self {
        Predecessor {
            parent,
            wave_tag: 2 * wave.number + u32::from(is_next_depth),
            pieces_hash: hash_pieces(piece_ids),
        }
    }

    fn is_next_depth(&self) -> bool {
        self.wave_tag % 2 == 1
    }

    fn is_current(&self, piece_ids: &[u32], wave: &Wave) -> bool {
        self.is_next_depth() == (wave.number == wave.first_of_depth) && self.pieces_hash == hash_pieces(piece_ids)
    }
}

fn hash_pieces(piece_ids: &[u32]) -> u32 {
    let mut hasher = FastHasher::default();
    piece_ids.iter().for_each(|number| hasher.write_u32(*number));
    hasher.finish() as u32
}

/// The queue that a node goes to: that of the current depth or of the next one.
pub struct Placement {
    pub is_next_depth: bool,
    /// If the node supersedes a queued one: whether that one is in the queue of the next depth.
    pub supersedes: Option<bool>,
}

impl Visited {
    pub fn insert_initial(&self, node: &SearchNode) {
        self.0.shard(&node.key).insert(
            node.key,
            Predecessor { parent: node.key, wave_tag: 1, pieces_hash: hash_pieces(node.state.piece_ids()) },
        );
    }

    /// Records a transition from `parent` to a state, and returns where to queue the state if it must be expanded.
    ///
    /// `is_next_depth` is called only if its result matters. Among equally short paths, the one from the smallest
    /// parent key wins, regardless of the order of discovery.
    pub fn visit(
        &self,
        (key, state): (u64, &State),
        parent: u64,
        wave: &Wave,
        is_next_depth: impl FnOnce() -> bool,
    ) -> Option<Placement> {
        match self.0.shard(&key).entry(key) {
            hash_map::Entry::Vacant(new) => {
                let is_next_depth = is_next_depth();
                new.insert(Predecessor::new(parent, wave, is_next_depth, state.piece_ids()));
                Some(Placement { is_next_depth, supersedes: None })
            }
            hash_map::Entry::Occupied(mut known) => {
                let known = known.get_mut();
                let has_smaller_parent = known.wave_tag >= 2 * wave.number && parent < known.parent;
                let is_deferred = known.is_next_depth() && known.wave_tag >= 2 * wave.first_of_depth;
                if !has_smaller_parent && !is_deferred {
                    return None;
                }
                let (was_next_depth, is_next_depth) = (known.is_next_depth(), is_next_depth());
                let is_shallower = was_next_depth && !is_next_depth;
                if !is_shallower && (is_next_depth != was_next_depth || !has_smaller_parent) {
                    return None;
                }
                let predecessor = Predecessor::new(parent, wave, is_next_depth, state.piece_ids());
                let is_same = !is_shallower && predecessor.pieces_hash == known.pieces_hash;
                *known = predecessor;
                (!is_same).then_some(Placement { is_next_depth, supersedes: Some(was_next_depth) })
            }
        }
    }

    /// Returns true if `node` is the retained version of its state and no thread has taken it yet.
    pub fn try_take(&self, node: &SearchNode, wave: &Wave) -> bool {
        let mut part = self.0.shard(&node.key);
        let Some(known) = part.get_mut(&node.key) else { return false };
        let is_current = known.is_current(node.state.piece_ids(), wave);
        if is_current {
            known.pieces_hash = !known.pieces_hash;
        }
        is_current
    }

    fn is_current(&self, key: u64, piece_ids: &[u32], wave: &Wave) -> bool {
        self.0.shard(&key).get(&key).is_some_and(|known| known.is_current(piece_ids, wave))
    }

    /// The keys on the path to a state, excluding the initial state.
    pub fn path_to(&self, mut key: u64) -> Vec<u64> {
        let mut path = Vec::new();
        while let Some(before) = self.0.shard(&key).get(&key).map(|path| path.parent).filter(|before| *before != key) {
            path.push(key);
            key = before;
        }
        path.reverse();
        path
    }
}
