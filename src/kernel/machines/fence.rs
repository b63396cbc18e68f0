//! A resource guarded by fencing tokens. Each write carries the token of its sender's lock and is rejected if a higher
//! token was seen before. The resource knows nothing about leases.
//!
//! [`Fence`] decides, and [`FencedResource`] adds the disk. Each system supplies its own messages.

use std::collections::VecDeque;

use sim::{Context, NodeId, ProtocolTypes, Settings};
use text::Inspect;

use crate::key_value::Word;

const MAX_RECENT_WRITES: usize = 16;

#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Inspect)]
pub struct Fence {
    /// The highest token seen.
    pub highest: u64,
    /// The value of the last accepted write.
    pub value: Option<Word>,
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
        if is_accepted {
            (self.highest, self.value) = (highest.max(token), Some(value.clone()));
        }
        self.writes.push_back(FencedWrite { token, from, value, is_accepted, highest });
        if self.writes.len() > MAX_RECENT_WRITES {
            self.writes.pop_front();
        }
        is_accepted
    }
}

/// The disk record of an accepted write.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Inspect)]
pub struct AcceptedWrite {
    pub token: u64,
    pub value: Word,
}

/// The state of a resource that survives a crash.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub struct StoredFence {
    pub highest: u64,
    pub value: Option<Word>,
}

impl StoredFence {
    /// Applies a record that has become durable.
    pub fn replay(&mut self, write: &AcceptedWrite) {
        self.highest = self.highest.max(write.token);
        self.value = Some(write.value.clone());
    }
}

/// The enabled seeded bugs of a resource.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash)]
pub struct FenceBugs {
    /// Every write is accepted.
    pub no_fencing: bool,
    /// A restart recovers the value, but not the highest token.
    pub forgets_token: bool,
}

impl FenceBugs {
    pub fn new(settings: &Settings) -> FenceBugs {
        FenceBugs { no_fencing: settings.has_bug("no_fencing"), forgets_token: settings.has_bug("forgets_token") }
    }
}

/// A fence with a disk. A write is acknowledged only once it is durable together with its token, so a restart cannot
/// admit a write that is older than an acknowledged one. `R` is what the system needs to send the acknowledgement.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct FencedResource<R> {
    pub fence: Fence,
    checks_token: bool,
    /// The accepted writes that are not durable yet, each with the number of its record.
    unsynced: VecDeque<(u64, R)>,
}

impl<R> FencedResource<R> {
    pub fn boot(stored: &StoredFence, bugs: FenceBugs) -> FencedResource<R> {
        let highest = if bugs.forgets_token { 0 } else { stored.highest };
        FencedResource {
            fence: Fence { highest, value: stored.value.clone(), writes: VecDeque::new() },
            checks_token: !bugs.no_fencing,
            unsynced: VecDeque::new(),
        }
    }

    /// Returns whether the write is accepted. If so, starts to persist it, and [`FencedResource::pop_durable`] later
    /// returns `reply`.
    pub fn write<K>(&mut self, from: NodeId, token: u64, value: Word, reply: R, ctx: &mut Context<'_, K>) -> bool
    where
        K: ProtocolTypes<Record: From<AcceptedWrite>>,
    {
        let is_accepted = self.fence.admit(token, from.0, value.clone(), self.checks_token);
        if is_accepted {
            let record = K::Record::from(AcceptedWrite { token, value });
            let file = K::file(&record);
            self.unsynced.push_back((ctx.write(record), reply));
            ctx.sync(file);
        }
        is_accepted
    }

    /// Removes and returns the oldest pending reply, if its record is among the first `upto`.
    pub fn pop_durable(&mut self, upto: u64) -> Option<R> {
        self.unsynced.pop_front_if(|(record, _)| *record <= upto).map(|(_, reply)| reply)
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
