//! A version number for input digests.

use std::hash::{Hash, Hasher};

use text::{Inspect, Inspected};

/// Counts the changes of the state that contains it, for [`Property::with_inputs`](crate::Property::with_inputs).
///
/// Equality and hashing ignore the count, so the model checker does not tell states apart by it.
#[derive(Clone, Copy, Debug, Default)]
pub struct ChangeCount(u64);

impl ChangeCount {
    #[inline]
    pub fn increment(&mut self) {
        self.0 += 1;
    }

    #[inline]
    pub fn get(self) -> u64 {
        self.0
    }
}

impl PartialEq for ChangeCount {
    fn eq(&self, _other: &Self) -> bool {
        true
    }
}

impl Eq for ChangeCount {}

impl Hash for ChangeCount {
    fn hash<H: Hasher>(&self, _state: &mut H) {}
}

impl Inspect for ChangeCount {
    fn inspect(&self) -> Inspected {
        Inspected::None
    }
}
