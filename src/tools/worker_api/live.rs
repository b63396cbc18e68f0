//! The state of a run that follows a live cluster (`netsplit serve`).

use serde::{Deserialize, Serialize};
use sim::Time;

/// How much of a live run the worker has.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct LiveProgress {
    /// The last time whose schedule entries are all known. The cursor never passes it.
    pub edge: Time,
    /// The run has been computed up to this time.
    pub computed: Time,
    /// Whether the cursor was last moved by following the cluster in real time.
    pub is_following: bool,
}
