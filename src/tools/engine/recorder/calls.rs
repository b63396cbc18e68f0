//! Turns the callers' counters into the timeline's history of calls.

use describe::calls::{CallCounts, CallHistory};
use sim::{NodeId, Time};

#[derive(Clone, Debug, Default)]
pub struct CallLog {
    /// The counters after the previous step.
    callers: Vec<(NodeId, CallCounts)>,
    pub history: CallHistory,
}

impl CallLog {
    pub fn new(callers: impl Iterator<Item = NodeId>) -> CallLog {
        CallLog { callers: callers.map(|id| (id, CallCounts::default())).collect(), history: CallHistory::default() }
    }

    pub fn update(&mut self, now: Time, counts_of: impl Fn(NodeId) -> CallCounts) {
        for (id, previous) in &mut self.callers {
            let counts = counts_of(*id);
            if counts != *previous {
                self.history.add(now, counts.since(*previous));
                *previous = counts;
            }
        }
    }
}
