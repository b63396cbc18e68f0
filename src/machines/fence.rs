//! A resource that is guarded by tokens: with each write comes the number at which its sender's lock was taken, and one is refused
//! when a higher was there before. It knows nothing of leases.

use std::collections::VecDeque;

use text::Inspect;

use crate::key_value::Word;

/// The newest writes.
const KEPT: usize = 16;

#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Inspect)]
pub struct Fence {
    /// The highest token seen.
    pub highest: u64,
    pub stamps: VecDeque<Stamp>,
}

/// A write and what became of it.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Inspect)]
pub struct Stamp {
    pub token: u64,
    /// The number of its sender.
    pub from: u16,
    pub value: Word,
    pub is_accepted: bool,
    /// The highest token seen before it.
    pub highest: u64,
}

impl Fence {
    /// Whether a write is taken. One that looks at no token takes all.
    pub fn admit(&mut self, token: u64, from: u16, value: Word, looks: bool) -> bool {
        let highest = self.highest;
        let is_accepted = token >= highest || !looks;
        self.stamps.push_back(Stamp { token, from, value, is_accepted, highest });
        if self.stamps.len() > KEPT {
            self.stamps.pop_front();
        }
        if is_accepted {
            self.highest = highest.max(token);
        }
        is_accepted
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_token_below_the_highest_is_refused() {
        let mut fence = Fence::default();
        for (token, looks, taken) in [(2, true, true), (3, true, true), (2, true, false), (2, false, true)] {
            assert_eq!(fence.admit(token, 0, "x".into(), looks), taken);
        }
        assert_eq!((fence.highest, fence.stamps.len()), (3, 4));
    }
}
