//! The set of visited configurations. Following Lowe, a configuration is identified by its linearized operations and its
//! state. In addition, one that used a subset of another's optional operations dominates it.

use super::model::LookupMap;

/// The memory limit of a search, in 64-bit words.
pub(super) const MAX_MEMORY_WORDS: usize = 1 << 27;

#[derive(Default)]
pub(super) struct VisitedSet {
    /// For each key, the sets of optional operations used. None is a subset of another.
    visits: LookupMap<Box<[u64]>, Vec<Visit>>,
    size_in_words: usize,
    round: u32,
}

struct Visit {
    used: Box<[u32]>,
    round: u32,
}

fn size_in_words(used: &[u32]) -> usize {
    used.len() / 2 + 3
}

impl VisitedSet {
    /// Starts a round with a higher limit. Earlier configurations are visited again, but still dominate worse ones.
    pub fn next_round(&mut self) {
        self.round += 1;
    }

    /// Whether the configuration was visited in this round, or a dominating one in any round.
    pub fn contains(&self, key: &[u64], used: &[u32]) -> bool {
        let dominates = |other: &Visit| {
            is_subset(&other.used, used) && (other.used.len() < used.len() || other.round == self.round)
        };
        self.visits.get(key).is_some_and(|known| known.iter().any(dominates))
    }

    /// Adds a configuration. Returns false if [`VisitedSet::contains`] it. `used` must be sorted.
    pub fn insert(&mut self, key: &[u64], used: &[u32]) -> bool {
        let new_visit = || Visit { used: used.into(), round: self.round };
        if let Some(known) = self.visits.get_mut(key) {
            if let Some(other) = known.iter_mut().find(|other| is_subset(&other.used, used)) {
                if other.used.len() < used.len() || other.round == self.round {
                    return false;
                }
                other.round = self.round;
                return true;
            }
            known.retain(|visit| {
                let is_dominated = is_subset(used, &visit.used);
                self.size_in_words -= if is_dominated { size_in_words(&visit.used) } else { 0 };
                !is_dominated
            });
            known.push(new_visit());
        } else {
            self.visits.insert(key.into(), vec![new_visit()]);
            self.size_in_words += key.len() + 6;
        }
        self.size_in_words += size_in_words(used);
        true
    }

    /// Returns the approximate memory use.
    pub fn size_in_words(&self) -> usize {
        self.size_in_words
    }
}

/// Multiset inclusion of two sorted slices.
pub(super) fn is_subset(subset: &[u32], superset: &[u32]) -> bool {
    let mut rest = superset.iter();
    subset.len() <= superset.len()
        && subset.iter().all(|item| rest.by_ref().take_while(|next| *next <= item).any(|next| next == item))
}

#[cfg(test)]
mod tests {
    use super::{VisitedSet, is_subset};

    #[test]
    fn subsets_of_sorted_lists() {
        assert!(is_subset(&[], &[1]) && is_subset(&[2, 5], &[1, 2, 4, 5]) && is_subset(&[3], &[3]));
        assert!(!is_subset(&[2, 3], &[2, 4]) && !is_subset(&[1], &[]) && !is_subset(&[1, 2], &[2, 3]));
    }

    #[test]
    fn fewer_optional_operations_dominate() {
        let mut visited = VisitedSet::default();
        assert!(visited.insert(&[1], &[3, 4]));
        assert!(!visited.insert(&[1], &[3, 4, 9]));
        assert!(visited.insert(&[1], &[4]) && visited.insert(&[2], &[3, 4]));
        assert!(!visited.insert(&[1], &[3, 4]));
        visited.next_round();
        assert!(visited.insert(&[1], &[4]) && !visited.insert(&[1], &[4]) && !visited.insert(&[1], &[4, 5]));
    }
}
