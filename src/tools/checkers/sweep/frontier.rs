//! The sweep's configurations, and the dominance relation that prunes them.

use crate::model::{LookupMap, StateId};
use crate::visited::is_subset;

/// A bit set of slots. A completed operation occupies a slot from its call to its return.
pub type Slots = u128;

#[derive(Clone, Debug)]
pub struct Configuration {
    pub state: StateId,
    /// The operations that were called but are not linearized yet.
    pub pending: Slots,
    /// The pending writes that are not covered by another write.
    pub uncovered: Slots,
    /// The pool of each linearized indeterminate operation that is counted, sorted.
    pub used_pools: Vec<u32>,
    /// The number of uses of indeterminate operations that are not counted.
    pub uncounted_uses: u32,
    pub last_step: Option<StepId>,
    /// The number of completed operations that are linearized.
    pub applied: u32,
}

impl Configuration {
    /// Returns the length of its order, including covered writes.
    pub fn length(&self, masks: &SlotMasks) -> u32 {
        self.applied + (self.pending & masks.writes & !self.uncovered).count_ones() + self.used_pools.len() as u32
    }

    /// Whether its order includes the operation in `slot`, possibly as a covered write.
    pub fn includes(&self, slot: usize, masks: &SlotMasks) -> bool {
        (self.pending & !(masks.writes & !self.uncovered)) & (1 << slot) == 0
    }
}

/// An index into the sweep's steps.
pub type StepId = u32;

/// The kinds of the operations that currently occupy the slots.
#[derive(Clone, Default)]
pub struct SlotMasks {
    pub reads: Slots,
    pub writes: Slots,
    /// For each write that no future call can read: its slot, and the operations in flight that can.
    pub last_readers: Vec<(usize, Slots)>,
    /// Whether fewer uncounted uses make a configuration better.
    pub minimizes_uses: bool,
}

/// Whether every continuation of `other` is also possible from `config`. Both must have the same state.
fn dominates(config: &Configuration, other: &Configuration, masks: &SlotMasks) -> bool {
    let others = !(masks.reads | masks.writes);
    let useless = masks.last_readers.iter().filter(|(_, readers)| config.pending & readers == 0);
    let useless = useless.fold(0, |all, (slot, _)| all | 1 << slot);
    config.pending & masks.reads & !other.pending == 0
        && other.pending & masks.writes & !config.pending & !useless == 0
        && (config.pending ^ other.pending) & others == 0
        && config.uncovered & !other.uncovered == 0
        && (!masks.minimizes_uses || config.uncounted_uses <= other.uncounted_uses)
        && is_subset(&config.used_pools, &other.used_pools)
}

/// A set of configurations in which none dominates another.
#[derive(Default)]
pub struct Frontier {
    index: LookupMap<StateId, usize>,
    pub by_state: Vec<Vec<Configuration>>,
    pub count: usize,
}

impl Frontier {
    pub fn all(&self) -> impl Iterator<Item = &Configuration> {
        self.by_state.iter().flatten()
    }

    /// Adds a configuration and removes those that it dominates. Returns false if it is dominated itself.
    pub fn insert(&mut self, new: Configuration, masks: &SlotMasks) -> bool {
        let position = *self.index.entry(new.state).or_insert(self.by_state.len());
        if position == self.by_state.len() {
            self.by_state.push(Vec::new());
        }
        let peers = &mut self.by_state[position];
        if peers.iter().any(|other| dominates(other, &new, masks)) {
            return false;
        }
        let before = peers.len();
        peers.retain(|other| !dominates(&new, other, masks));
        peers.push(new);
        self.count = self.count + peers.len() - before;
        true
    }
}

/// If the write in `slot` is covered, returns the configuration in which it was overwritten unread.
pub fn retire_covered(config: &Configuration, slot: usize, masks: &SlotMasks) -> Option<Configuration> {
    let bit = 1 << slot;
    let covered = masks.writes & config.pending & !config.uncovered & bit;
    (covered != 0).then(|| Configuration {
        pending: config.pending & !covered,
        applied: config.applied + 1,
        ..config.clone()
    })
}

pub fn iter_slots(mut set: Slots) -> impl Iterator<Item = usize> {
    std::iter::from_fn(move || {
        let first = (set != 0).then(|| set.trailing_zeros() as usize)?;
        set &= set - 1;
        Some(first)
    })
}
