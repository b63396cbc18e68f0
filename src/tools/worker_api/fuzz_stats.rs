//! Coverage statistics of the fuzzer.

use std::collections::BTreeMap;

use serde::{Deserialize, Serialize};

/// The number of runs in which each named thing occurred.
pub type CountsByName = BTreeMap<String, u64>;

#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct FuzzStats {
    pub runs: u64,
    /// Runs with a successful operation, then a fault, then a successful operation after healing.
    pub meaningful_runs: u64,
    pub events: u64,
    /// The number of faults that had an effect, by command.
    pub faults: BTreeMap<String, u64>,
    /// For every milestone and every message kind of the system: the number of runs that reached or delivered it.
    pub milestones: CountsByName,
    pub messages: CountsByName,
    /// The number of runs that ended with each known problem of the product.
    pub known_problems: CountsByName,
}

impl FuzzStats {
    pub fn add(&mut self, other: &FuzzStats) {
        self.runs += other.runs;
        self.meaningful_runs += other.meaningful_runs;
        self.events += other.events;
        for (mine, theirs) in [
            (&mut self.faults, &other.faults),
            (&mut self.milestones, &other.milestones),
            (&mut self.messages, &other.messages),
            (&mut self.known_problems, &other.known_problems),
        ] {
            for (name, count) in theirs {
                match mine.get_mut(name) {
                    Some(sum) => *sum += count,
                    None => _ = mine.insert(name.clone(), *count),
                }
            }
        }
    }
}
