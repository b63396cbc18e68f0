//! A run-length encoded matrix of each member's view of every other. A crash appears as a column that fills as the
//! gossip spreads, and an isolated member as a row.

use serde::{Deserialize, Serialize};
use sim::NodeId;
use text::{Text, text};

/// One member's view of another, unless that is simply alive. Later variants are drawn over earlier ones.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum MemberStatus {
    /// The status changed recently. The new status is drawn over this.
    JustUpdated,
    Unknown,
    Suspect,
    Left,
    Dead,
    /// On the diagonal: the member has just refuted a suspicion.
    Refuting,
}

impl MemberStatus {
    const ALL: [MemberStatus; 6] = [
        MemberStatus::JustUpdated,
        MemberStatus::Unknown,
        MemberStatus::Suspect,
        MemberStatus::Left,
        MemberStatus::Dead,
        MemberStatus::Refuting,
    ];

    fn label(self) -> &'static str {
        match self {
            MemberStatus::JustUpdated => "just updated",
            MemberStatus::Unknown => "unknown",
            MemberStatus::Suspect => "suspect",
            MemberStatus::Left => "left",
            MemberStatus::Dead => "dead",
            MemberStatus::Refuting => "refuting",
        }
    }
}

/// A row per observer and a column per subject, in roster order. Empty in systems without membership.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct MembershipMatrix {
    pub members: u16,
    /// Explains how to read the matrix.
    pub title: Text,
    /// The label of each status.
    pub legend: Vec<Text>,
    pub runs: Vec<StatusRun>,
}

/// Consecutive cells of one column that have the same status.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct StatusRun {
    /// The index into [`MembershipMatrix::legend`].
    pub status: u16,
    pub column: u16,
    pub row: u16,
    pub length: u16,
}

impl MembershipMatrix {
    /// Builds the matrix of the first `members` nodes from `statuses(observer, subject)`.
    pub fn from_fn(members: u16, statuses: impl Fn(NodeId, NodeId) -> [Option<MemberStatus>; 2]) -> MembershipMatrix {
        let mut runs: Vec<StatusRun> = Vec::new();
        for column in 0..members {
            let mut open: [Option<StatusRun>; 6] = Default::default();
            for row in 0..members {
                let here = statuses(NodeId(row), NodeId(column));
                for (run, status) in open.iter_mut().zip(MemberStatus::ALL) {
                    match run {
                        Some(run) if here.contains(&Some(status)) => run.length += 1,
                        None if here.contains(&Some(status)) => {
                            *run = Some(StatusRun { status: status as u16, column, row, length: 1 });
                        }
                        run => runs.extend(run.take()),
                    }
                }
            }
            runs.extend(open.into_iter().flatten());
        }
        let title = text!("each row is one member's view of the others");
        MembershipMatrix {
            members,
            title,
            legend: MemberStatus::ALL.iter().map(|status| status.label().into()).collect(),
            runs,
        }
    }

    pub fn is_empty(&self) -> bool {
        self.members == 0
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn equal_statuses_in_a_column_form_one_run() {
        let statuses = |by: NodeId, about: NodeId| match (by.0, about.0) {
            (1..=3, 2) => [Some(MemberStatus::Dead), (by.0 == 3).then_some(MemberStatus::JustUpdated)],
            (4, 2) => [Some(MemberStatus::Suspect), None],
            _ => [None; 2],
        };
        let matrix = MembershipMatrix::from_fn(5, statuses);
        let runs: Vec<_> =
            matrix.runs.iter().map(|run| (&*matrix.legend[usize::from(run.status)], run.row, run.length)).collect();
        assert_eq!(runs, [("just updated", 3, 1), ("dead", 1, 3), ("suspect", 4, 1)]);
        assert!(MembershipMatrix::default().is_empty() && !matrix.is_empty());
    }
}
