//! The replicated log, and how to find the point where two logs diverge.

use std::fmt;

use machines::key_value::Op;
use sim::ChunkedLog;
use text::Inspect;

/// A log position: the epoch in which the entry was written, and its index.
///
/// Positions are unique, because an epoch belongs to one server and that server sends an entry only once it is durable.
/// Two logs that share a position are therefore identical up to it.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Position {
    pub promotion: u64,
    pub index: u64,
}

text::inspect_as_display!(Position);

impl fmt::Display for Position {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}:{}", self.promotion, self.index)
    }
}

/// A write, with the epoch in which it was logged.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Inspect)]
pub struct Entry {
    pub promotion: u64,
    pub op: Op,
}

/// Consecutive entries of one epoch. `upto` is the index of the last.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Inspect)]
#[inspect(name = "Run")]
pub struct EpochRun {
    pub promotion: u64,
    pub upto: u64,
}

pub fn contains_position(runs: &[EpochRun], position: Position) -> bool {
    promotion_at(runs, position.index) == Some(position.promotion)
}

fn promotion_at(runs: &[EpochRun], index: u64) -> Option<u64> {
    if index == 0 {
        return Some(0);
    }
    runs.iter().find(|run| run.upto >= index).map(|run| run.promotion)
}

/// Returns the highest index up to which the two logs are identical.
pub fn common_prefix_len(ours: &[EpochRun], theirs: &[EpochRun]) -> u64 {
    theirs
        .iter()
        .rev()
        .find_map(|their| {
            let our = ours.iter().find(|our| our.promotion == their.promotion)?;
            Some(our.upto.min(their.upto))
        })
        .unwrap_or(0)
}

/// Log entries and their epochs. `runs` also covers compacted entries.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub struct Log {
    entries: ChunkedLog<Entry>,
    runs: Vec<EpochRun>,
}

impl Log {
    /// Returns an empty log that continues after a snapshot with these runs.
    pub fn after_snapshot(runs: Vec<EpochRun>) -> Log {
        let compacted_index = runs.last().map_or(0, |run| run.upto);
        Log { entries: ChunkedLog::starting_at(compacted_index + 1), runs }
    }

    pub fn last(&self) -> Position {
        self.runs.last().map_or(Position::default(), |run| Position { promotion: run.promotion, index: run.upto })
    }

    /// Returns the index of the last compacted entry, or 0.
    pub fn compacted_index(&self) -> u64 {
        self.entries.first_index() - 1
    }

    /// Returns the number of entries that have not been compacted.
    pub fn len(&self) -> u64 {
        self.entries.len()
    }

    pub fn runs(&self) -> &[EpochRun] {
        &self.runs
    }

    pub fn runs_upto(&self, index: u64) -> Vec<EpochRun> {
        let mut runs = self.runs.clone();
        truncate_runs(&mut runs, index);
        runs
    }

    /// Returns the position at `index`, even if the entry has been compacted.
    pub fn position_at(&self, index: u64) -> Option<Position> {
        promotion_at(&self.runs, index).map(|promotion| Position { promotion, index })
    }

    pub fn contains(&self, position: Position) -> bool {
        contains_position(&self.runs, position)
    }

    pub fn get(&self, index: u64) -> Option<&Entry> {
        self.entries.get(index)
    }

    pub fn iter_from(&self, index: u64) -> impl Iterator<Item = (u64, &Entry)> {
        self.entries.iter_from(index)
    }

    pub fn push(&mut self, entry: Entry) -> u64 {
        let promotion = entry.promotion;
        let index = self.entries.push(entry);
        match self.runs.last_mut() {
            Some(run) if run.promotion == promotion => run.upto = index,
            _ => self.runs.push(EpochRun { promotion, upto: index }),
        }
        index
    }

    /// Discards the entries after `index`, but never truncates below the compacted index.
    pub fn truncate_after(&mut self, index: u64) {
        let index = index.max(self.compacted_index());
        self.entries.truncate_after(index);
        truncate_runs(&mut self.runs, index);
    }

    /// Discards the entries up to `index`, which a snapshot must cover.
    pub fn compact_upto(&mut self, index: u64) {
        self.entries.compact_through(index);
    }
}

fn truncate_runs(runs: &mut Vec<EpochRun>, index: u64) {
    let kept = runs.iter().position(|run| run.upto >= index).map_or(runs.len(), |found| found + 1);
    runs.truncate(kept);
    if index == 0 {
        runs.clear();
    }
    if let Some(last) = runs.last_mut() {
        last.upto = last.upto.min(index);
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn runs(pairs: &[(u64, u64)]) -> Vec<EpochRun> {
        pairs.iter().map(|&(promotion, upto)| EpochRun { promotion, upto }).collect()
    }

    fn log(pairs: &[(u64, u64)]) -> Log {
        let mut log = Log::default();
        for run in runs(pairs) {
            while log.last().index < run.upto {
                log.push(Entry { promotion: run.promotion, op: Op::Get { key: "x".into() } });
            }
        }
        log
    }

    #[test]
    fn common_prefix_ends_at_the_last_shared_position() {
        for (ours, theirs, expected) in [
            (&[][..], &[][..], 0),
            (&[(1, 5)], &[], 0),
            (&[(1, 5)], &[(1, 3)], 3),
            (&[(1, 5)], &[(1, 9)], 5),
            (&[(1, 5), (2, 8)], &[(1, 7)], 5),
            (&[(1, 5), (2, 8)], &[(1, 5), (2, 6)], 6),
            (&[(1, 5), (2, 8), (4, 9)], &[(1, 5), (2, 7), (3, 12)], 7),
            (&[(2, 8)], &[(1, 5)], 0),
        ] {
            assert_eq!(common_prefix_len(&runs(ours), &runs(theirs)), expected, "{ours:?} {theirs:?}");
            assert_eq!(common_prefix_len(&runs(theirs), &runs(ours)), expected, "{theirs:?} {ours:?}");
        }
    }

    #[test]
    fn runs_track_appends_truncation_and_compaction() {
        let mut log = log(&[(1, 3), (4, 5)]);
        assert_eq!(log.last(), Position { promotion: 4, index: 5 });
        assert_eq!(log.position_at(3), Some(Position { promotion: 1, index: 3 }));
        assert_eq!((log.position_at(0), log.position_at(6)), (Some(Position::default()), None));
        log.truncate_after(3);
        assert_eq!(log.runs(), runs(&[(1, 3)]));
        log.compact_upto(2);
        assert_eq!((log.compacted_index(), log.len(), log.contains(Position { promotion: 1, index: 1 })), (2, 1, true));
        log.truncate_after(0);
        assert_eq!((log.len(), log.last().index), (0, 2), "truncation stops at the compacted index");
    }

    #[test]
    fn a_log_continues_after_its_snapshot() {
        let mut log = Log::after_snapshot(runs(&[(1, 3), (2, 6)]));
        assert_eq!((log.compacted_index(), log.last(), log.len()), (6, Position { promotion: 2, index: 6 }, 0));
        assert_eq!(log.push(Entry { promotion: 2, op: Op::Get { key: "x".into() } }), 7);
        assert_eq!(log.runs(), runs(&[(1, 3), (2, 7)]));
    }
}
