//! Expresses a hierarchical quorum in the model's options.
//!
//! The model has up to three groups of consecutive servers, weight 2 for the first servers and weight 0 for the last. Many
//! configurations have the same quorums as one of these, so every candidate is compared on every set of servers.

use std::cmp::Reverse;
use std::collections::BTreeMap;

const MAX_GROUPS: usize = 3;

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Vote {
    pub group: u64,
    pub weight: u32,
}

/// The values of the options `groups`, `heavy` and `weightless`.
pub struct Layout {
    /// The index of the voter that becomes n1, n2, and so on.
    pub order: Vec<usize>,
    pub groups: usize,
    pub heavy: usize,
    pub weightless: usize,
}

/// Finds options with the same quorums as `votes`, of which there are at most nine.
pub fn find_layout(votes: &[Vote]) -> Option<Layout> {
    let count = votes.len();
    let weightless = votes.iter().filter(|vote| vote.weight == 0).count();
    let mut by_group: BTreeMap<u64, Vec<usize>> = BTreeMap::new();
    for (index, vote) in votes.iter().enumerate() {
        by_group.entry(vote.group).or_default().push(index);
    }
    let by_group: Vec<Vec<usize>> = by_group.into_values().collect();
    // Rotations in both directions are all the orders of three groups.
    for (is_reversed, rotation) in
        [false, true].into_iter().flat_map(|way| (0..by_group.len()).map(move |by| (way, by)))
    {
        let mut arranged = by_group.clone();
        arranged.rotate_left(rotation);
        if is_reversed {
            arranged.reverse();
        }
        arranged.iter_mut().for_each(|group| group.sort_by_key(|index| Reverse(votes[*index].weight)));
        let mut order = arranged.concat();
        order.sort_by_key(|index| votes[*index].weight == 0);
        let wanted = quorums(&order.iter().map(|index| votes[*index]).collect::<Vec<_>>());
        let group_counts = [by_group.len().min(MAX_GROUPS)].into_iter().chain(1..=MAX_GROUPS);
        for (groups, heavy) in group_counts.flat_map(|groups| (0..count - weightless).map(move |heavy| (groups, heavy)))
        {
            // The same assignment as the model's `Members::initial`.
            let vote = |position: usize| Vote {
                group: (position * groups / count) as u64,
                weight: if position >= count - weightless { 0 } else { 1 + u32::from(position < heavy) },
            };
            if quorums(&(0..count).map(vote).collect::<Vec<_>>()) == wanted {
                return Some(Layout { order, groups, heavy, weightless });
            }
        }
    }
    None
}

/// For each set of voters, as a bit mask, whether it is a quorum (`QuorumHierarchical.containsQuorum`).
fn quorums(votes: &[Vote]) -> Vec<bool> {
    let mut groups: Vec<u64> = votes.iter().filter(|vote| vote.weight > 0).map(|vote| vote.group).collect();
    groups.sort_unstable();
    groups.dedup();
    let weight = |group: u64, set: usize| -> u64 {
        let members = votes.iter().enumerate().filter(|(index, vote)| vote.group == group && set >> index & 1 == 1);
        members.map(|(_, vote)| u64::from(vote.weight)).sum()
    };
    let is_quorum = |set| {
        let won = groups.iter().filter(|group| 2 * weight(**group, set) > weight(**group, usize::MAX));
        2 * won.count() > groups.len()
    };
    (0..1 << votes.len()).map(is_quorum).collect()
}
