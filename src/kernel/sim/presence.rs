//! Which nodes of the roster exist. A node can be added to a running cluster, or removed from it.
//!
//! Until an absent node is added, the run must be the same as if the roster did not list it. Random values are therefore
//! keyed by [`Presence::stable_id`], and a protocol that iterates over the roster skips absent nodes.

use super::id::{NodeId, Roster};

/// The stable ids of late nodes start here, above any index of a roster.
const FIRST_LATE_ID: u16 = 1_000;

/// The nodes that are absent now, and those that were at the start.
#[derive(Clone, Debug, Default)]
pub struct Presence {
    /// Absent at the start, in the order of [`Settings::absent`](crate::Settings::absent).
    late: Vec<NodeId>,
    absent: Vec<NodeId>,
}

impl Presence {
    pub(super) fn new<R>(absent: &[String], roster: &Roster<R>) -> Presence {
        let late: Vec<NodeId> = absent.iter().filter_map(|name| roster.find(name)).collect();
        Presence { absent: late.clone(), late }
    }

    pub(super) fn set_absent(&mut self, id: NodeId, is_absent: bool) {
        self.absent.retain(|other| *other != id);
        self.absent.extend(is_absent.then_some(id));
    }

    /// Whether a node has not been added yet, or has been removed.
    #[inline]
    pub fn is_absent(&self, id: NodeId) -> bool {
        self.absent.contains(&id)
    }

    /// Returns a number for a node that does not change when a late node is inserted into the roster.
    #[inline]
    pub fn stable_id(&self, id: NodeId) -> u16 {
        match self.late.iter().position(|late| *late == id) {
            Some(index) => FIRST_LATE_ID + index as u16,
            None => id.0 - self.late_before(id.0),
        }
    }

    /// Returns how many of the roster's first `count` nodes existed at the start, but at least 1.
    pub fn initial_count(&self, count: u16) -> u16 {
        (count - self.late_before(count)).max(1)
    }

    /// Returns the present node that follows `id`, round robin among the roster's first `count` nodes.
    pub fn next_present(&self, id: NodeId, count: u16) -> NodeId {
        (1..=count).map(|step| NodeId((id.0 + step) % count)).find(|next| !self.is_absent(*next)).unwrap_or(id)
    }

    #[inline]
    fn late_before(&self, index: u16) -> u16 {
        self.late.iter().filter(|late| late.0 < index).count() as u16
    }
}
