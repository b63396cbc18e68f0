//! Fields that most runs do not use.

use std::hash::{Hash, Hasher};

use text::{Inspect, Inspected};

/// A value that is left out of traces and fingerprints while it is the default. Adding such a field keeps the trace
/// hashes and link digests of the runs that do not use it.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Omissible<T>(pub T);

impl<T: Default + PartialEq> Omissible<T> {
    pub fn is_default(&self) -> bool {
        self.0 == T::default()
    }
}

impl<T: Default + PartialEq + Hash> Hash for Omissible<T> {
    fn hash<H: Hasher>(&self, state: &mut H) {
        if !self.is_default() {
            self.0.hash(state);
        }
    }
}

impl<T: Default + PartialEq + Inspect> Inspect for Omissible<T> {
    fn inspect(&self) -> Inspected {
        if self.is_default() { Inspected::None } else { self.0.inspect() }
    }
}
