//! What is hunted, and what came of it.

use std::ops::Range;

use serde::{Deserialize, Serialize};
use text::Text;

use crate::tally::Tally;

/// What is hunted. Options that are not named here are drawn for each seed.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Quarry {
    pub system: String,
    pub options: Vec<(String, String)>,
    pub flaws: Vec<String>,
}

/// What came of the seeds of a slice: those before the end of `seeds` were run.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Tried {
    pub seeds: Range<u64>,
    pub tally: Tally,
    /// The last of them violates something.
    pub violates: bool,
}

/// A violation, with the smallest run so far that shows it.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Find {
    pub seed: u64,
    /// The claim's name, its sentence, and how it was violated.
    pub property: String,
    pub claim: Text,
    pub says: Text,
    /// A script that plays; opened, it stands shortly before the violation.
    pub script: String,
    /// How many commands it has.
    pub entries: u32,
}
