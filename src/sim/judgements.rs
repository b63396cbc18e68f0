//! Claims that are judged as things happen: which were ever judged, and the first violation of each.

use text::{Text, text};

use super::id::{NodeId, Roster};
use super::protocol::Verdict;

#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub struct Judgements {
    /// A bit for each claim, by its number.
    judged: u32,
    violated: Vec<(u8, Text, Vec<NodeId>)>,
}

impl Judgements {
    /// Something was judged; if it is not so, this is the violation.
    pub fn judge(&mut self, claim: u8, holds: bool, nodes: &[NodeId], says: impl FnOnce() -> Text) {
        self.judged |= 1 << claim;
        if !holds && !self.violated.iter().any(|(known, ..)| *known == claim) {
            self.violated.push((claim, says(), nodes.to_vec()));
        }
    }

    pub fn verdict<R>(&self, claim: u8, roster: &Roster<R>) -> Verdict {
        if self.judged >> claim & 1 == 0 {
            return Verdict::Vacuous;
        }
        match self.violated.iter().find(|(known, ..)| *known == claim) {
            Some((_, says, nodes)) => {
                let names = Text::list(nodes.iter().map(|id| Text::data(roster.name(*id))));
                Verdict::Violated { says: text!("{names}: {says}"), nodes: nodes.clone() }
            }
            None => Verdict::Holds,
        }
    }
}
