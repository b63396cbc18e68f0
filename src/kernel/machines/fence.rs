//! A resource guarded by fencing tokens. Each write carries the token of its sender's lock and is rejected if a higher
//! token was seen before. The resource knows nothing about leases.

use std::collections::VecDeque;

use text::Inspect;

use crate::key_value::Word;

const MAX_RECENT_WRITES: usize = 16;

#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Inspect)]
pub struct Fence {
    /// The highest token seen.
    pub highest: u64,
    #[inspect(name = "stamps")]
    pub writes: VecDeque<FencedWrite>,
}

/// A write attempt and its result.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Inspect)]
#[inspect(name = "Stamp")]
pub struct FencedWrite {
    pub token: u64,
    /// The sender's node index.
    pub from: u16,
    pub value: Word,
    pub is_accepted: bool,
    /// The highest token seen before it.
    pub highest: u64,
}

impl Fence {
    /// Records a write and returns whether it is accepted. Without `checks_token`, every write is.
    pub fn admit(&mut self, token: u64, from: u16, value: Word, checks_token: bool) -> bool {
        let highest = self.highest;
        let is_accepted = token >= highest || !checks_token;
        self.writes.push_back(FencedWrite { token, from, value, is_accepted, highest });
        if self.writes.len() > MAX_RECENT_WRITES {
            self.writes.pop_front();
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
    fn a_stale_token_is_rejected() {
        let mut fence = Fence::default();
        for (token, checks_token, is_accepted) in [(2, true, true), (3, true, true), (2, true, false), (2, false, true)]
        {
            assert_eq!(fence.admit(token, 0, "x".into(), checks_token), is_accepted);
        }
        assert_eq!((fence.highest, fence.writes.len()), (3, 4));
    }
}
