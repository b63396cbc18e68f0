//! Fuzzing requests and results.

use std::ops::Range;

use serde::{Deserialize, Serialize};
use text::Text;

use crate::fuzz_stats::FuzzStats;

/// The configuration to fuzz. Options that are not listed are sampled for each seed.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct FuzzTarget {
    pub system: String,
    pub options: Vec<(String, String)>,
    pub bugs: Vec<String>,
}

/// The cluster or system that the page asks a worker to fuzz.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum FuzzSubject {
    /// Random configurations of a system.
    System(FuzzTarget),
    /// The cluster of a script. Its options, zones and seeded bugs are kept, and its commands are not run.
    Cluster { script: String },
}

/// The result of running a batch of seeds. `seeds` is the range that was actually run, and can be empty.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct BatchResult {
    pub seeds: Range<u64>,
    pub stats: FuzzStats,
    /// Whether the last seed of the range violates a property.
    pub has_violation: bool,
}

/// A violation, with the smallest run found so far that reproduces it.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Counterexample {
    pub seed: u64,
    /// The name under which the property was first released. It never changes, so programs can match on it.
    pub property: String,
    /// The property's current name. `description` states the property, and `message` says how it was violated.
    pub property_name: String,
    pub description: Text,
    pub message: Text,
    /// A playable script whose playhead is shortly before the violation.
    pub script: String,
    pub command_count: u32,
}
