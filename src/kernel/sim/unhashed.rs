//! State that is left out of fingerprints.

use std::hash::{Hash, Hasher};

use text::{Inspect, Inspected};

/// A value that adds nothing to a fingerprint, so that the digests in released links stay valid.
///
/// The model checker does not tell states apart by it. Use it only for what is constant during a search, or follows from
/// other state.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Unhashed<T>(pub T);

impl<T> Hash for Unhashed<T> {
    fn hash<H: Hasher>(&self, _state: &mut H) {}
}

impl<T: Inspect> Inspect for Unhashed<T> {
    fn inspect(&self) -> Inspected {
        self.0.inspect()
    }
}
