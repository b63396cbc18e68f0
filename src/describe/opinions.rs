//! What many members take each other for: too much for words, and small on the wire. A crash is a column that fills row by row as
//! word of it goes round, and whoever hears nobody is a row of its own.

use serde::{Deserialize, Serialize};
use sim::NodeId;
use text::{Text, text};

/// What one member takes another for, where it does not simply know it alive: in the order in which signs lie over each other.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Opinion {
    /// It has changed its mind a moment ago; what it believes now lies over that.
    New,
    Unknown,
    Suspect,
    Left,
    Dead,
    /// Of itself: it has just said that it lives.
    Refutes,
}

impl Opinion {
    const ALL: [Opinion; 6] =
        [Opinion::New, Opinion::Unknown, Opinion::Suspect, Opinion::Left, Opinion::Dead, Opinion::Refutes];

    fn words(self) -> &'static str {
        match self {
            Opinion::New => "just updated",
            Opinion::Unknown => "unknown",
            Opinion::Suspect => "suspect",
            Opinion::Left => "left",
            Opinion::Dead => "dead",
            Opinion::Refutes => "refuting",
        }
    }
}

/// A row for each who has opinions and a column for each of whom, in the order of the roster. Empty where members have none.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Opinions {
    pub members: u16,
    /// How it is read.
    pub title: Text,
    /// What each sign means.
    pub signs: Vec<Text>,
    pub runs: Vec<Run>,
}

/// So many members below each other are of the same opinion of another.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Run {
    /// Which of the signs.
    pub sign: u16,
    pub column: u16,
    pub row: u16,
    pub length: u16,
}

impl Opinions {
    /// Of the roster's first so many nodes: who has which of the opinions of whom.
    pub fn of(members: u16, held: impl Fn(NodeId, NodeId) -> [Option<Opinion>; 2]) -> Opinions {
        let mut runs: Vec<Run> = Vec::new();
        for column in 0..members {
            let mut open: [Option<Run>; 6] = Default::default();
            for row in 0..members {
                let here = held(NodeId(row), NodeId(column));
                for (run, opinion) in open.iter_mut().zip(Opinion::ALL) {
                    match run {
                        Some(run) if here.contains(&Some(opinion)) => run.length += 1,
                        None if here.contains(&Some(opinion)) => {
                            *run = Some(Run { sign: opinion as u16, column, row, length: 1 });
                        }
                        run => runs.extend(run.take()),
                    }
                }
            }
            runs.extend(open.into_iter().flatten());
        }
        let title = text!("each row is one member's view of the others");
        Opinions { members, title, signs: Opinion::ALL.iter().map(|opinion| opinion.words().into()).collect(), runs }
    }

    pub fn is_empty(&self) -> bool {
        self.members == 0
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn those_who_agree_are_one_run() {
        let held = |by: NodeId, about: NodeId| match (by.0, about.0) {
            (1..=3, 2) => [Some(Opinion::Dead), (by.0 == 3).then_some(Opinion::New)],
            (4, 2) => [Some(Opinion::Suspect), None],
            _ => [None; 2],
        };
        let opinions = Opinions::of(5, held);
        let runs: Vec<_> =
            opinions.runs.iter().map(|run| (&*opinions.signs[usize::from(run.sign)], run.row, run.length)).collect();
        assert_eq!(runs, [("just updated", 3, 1), ("dead", 1, 3), ("suspect", 4, 1)]);
        assert!(Opinions::default().is_empty() && !opinions.is_empty());
    }
}
