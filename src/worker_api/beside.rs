//! Runs beside each other: what is asked about two of them, or about all stores under one partition, and what comes of it.

use checker_types::Verdict;
use describe::{Span, Time};
use serde::{Deserialize, Serialize};
use text::Text;

use crate::Problem;
use crate::frame::{Outcome, Position};

/// A file has two runs where this stands alone on a line between their scripts.
const BETWEEN: &str = "beside";

pub fn joined([left, right]: [&str; 2]) -> String {
    format!("{}\n\n{BETWEEN}\n\n{}", left.trim_end(), right.trim_start())
}

/// The scripts of a file with two runs; none if it has one.
pub fn two(text: &str) -> Option<[&str; 2]> {
    let mut at = 0;
    for line in text.split_inclusive('\n') {
        if line.trim().eq_ignore_ascii_case(BETWEEN) {
            return Some([&text[..at], &text[at + line.len()..]]);
        }
        at += line.len();
    }
    None
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Question {
    /// What differs between the runs of two scripts up to an instant.
    Differ { scripts: [String; 2], until: Time },
    /// A store under the partition, by its place among them all.
    Measure { store: u32 },
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Finding {
    Difference(Box<Difference>),
    /// None behind the last.
    Measured(Option<Box<Measured>>),
    Nothing(Problem),
}

#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Difference {
    pub until: Time,
    pub parted: Option<Parted>,
    /// The first milestones that are not the same, where both are of one system; none where nothing more happened.
    pub happened: Option<[Option<Happened>; 2]>,
    pub calls: Option<CallsParted>,
    pub accounts: [Account; 2],
}

/// From when on calls between services fared clearly otherwise.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct CallsParted {
    pub at: Time,
    /// Of a hundred, then.
    pub answered: [u32; 2],
}

/// The first thing that the same client asked of both and that did not end alike, or not nearly as soon.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Parted {
    pub client: String,
    pub asked: String,
    /// What either came to; none where it was never asked.
    pub ends: [Option<End>; 2],
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Happened {
    pub at: Time,
    pub words: Text,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct End {
    /// When it ended, or else when it began.
    pub at: Time,
    /// How long the client waited, or has so far.
    pub took: Span,
    pub outcome: Outcome,
    pub answered: Text,
}

/// What a run had come to by an instant.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Account {
    pub system: String,
    pub title: Text,
    /// Time without a leader; none where nobody leads.
    pub leaderless: Option<Span>,
    /// Answered, refused and unknown, in the whole run.
    pub operations: [u32; 3],
    /// The sides of the last partition, while it lasted; none if there was none.
    pub sides: Vec<SideAccount>,
    /// Acknowledged writes that are gone, of how many; none where nobody keeps a log.
    pub lost: Option<(u32, u32)>,
    pub reads: Reads,
    /// What became of calls between services, where there are any.
    pub calls: Vec<(Text, u32)>,
    pub violated: Vec<Text>,
}

#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct SideAccount {
    pub members: Vec<String>,
    /// Answered, refused and unknown.
    pub operations: [u32; 3],
}

/// How old what was read was: since when something newer had been acknowledged.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Reads {
    pub all: u32,
    pub old: u32,
    pub oldest: Span,
}

/// A store under the partition.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Measured {
    pub system: String,
    pub title: Text,
    pub manner: Text,
    /// The larger side, and the smaller.
    pub sides: [Served; 2],
    pub judged: Judged,
    /// Acknowledged writes that nobody found any more, of how many.
    pub lost: (u32, u32),
    pub reads: Reads,
    /// How many different copies there were when the partition ended, and how long after that all were the same; none while
    /// it was looked at.
    pub copies: u32,
    pub agreed: Option<Span>,
    /// How long a write and a read took before the partition.
    pub latency: [Option<Span>; 2],
    /// The whole run.
    pub script: String,
    pub moments: Moments,
}

/// What became of what clients asked while the partition lasted.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Served {
    pub writes: (u32, u32),
    pub reads: (u32, u32),
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Judged {
    pub ruling: Verdict,
    /// The operation that no order explains: who asked what, and got which answer.
    pub against: Option<String>,
}

impl Default for Judged {
    fn default() -> Judged {
        Judged { ruling: Verdict::Unknown, against: None }
    }
}

/// The instants that decide each cell.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Moments {
    /// The first write and the first read on each side that were not answered, or else the first.
    pub sides: [[Position; 2]; 2],
    pub judged: Position,
    pub lost: Position,
    pub agreed: Position,
    pub latency: Position,
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn two_scripts_in_a_file_come_apart_again() {
        for between in ["\nbeside\n", "\r\n  Beside \r\n", "\n\nBESIDE\n\n"] {
            let text = format!("system etcd{between}system consul\n");
            let [left, right] = two(&text).expect("there are two");
            assert_eq!((left.trim(), right.trim()), ("system etcd", "system consul"));
            assert_eq!(
                two(&joined([left, right])).map(|scripts| scripts.map(str::trim)),
                Some(["system etcd", "system consul"])
            );
        }
        assert_eq!(two("system etcd\n# beside\nsay \"beside\"\n"), None);
    }
}
