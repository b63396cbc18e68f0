//! Ghost state for properties that are checked on events instead of states.

use text::{Text, text};

use super::id::{NodeId, Roster};
use super::protocol::PropertyResult;

/// Records which properties were exercised and the first violation of each. Properties are numbered below 32.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub struct PropertyChecks {
    /// One bit per property.
    checked: u32,
    violations: Vec<(u8, Text, Vec<NodeId>)>,
}

impl PropertyChecks {
    /// Records one check of a property. `message` is called only for its first violation.
    #[inline]
    pub fn check(&mut self, property: u8, holds: bool, nodes: &[NodeId], message: impl FnOnce() -> Text) {
        self.checked |= 1 << property;
        if !holds && !self.violations.iter().any(|(known, ..)| *known == property) {
            self.violations.push((property, message(), nodes.to_vec()));
        }
    }

    /// Returns a number that grows whenever a result changes, as an input digest. Several can be added.
    #[inline]
    pub fn version(&self) -> u64 {
        u64::from(self.checked) + self.violations.len() as u64
    }

    /// Returns a property's result so far: vacuous if it was never checked.
    #[inline]
    pub fn result<R>(&self, property: u8, roster: &Roster<R>) -> PropertyResult {
        if self.checked >> property & 1 == 0 {
            PropertyResult::Vacuous
        } else if self.violations.is_empty() {
            PropertyResult::Holds
        } else {
            self.find_violation(property, roster)
        }
    }

    #[cold]
    fn find_violation<R>(&self, property: u8, roster: &Roster<R>) -> PropertyResult {
        match self.violations.iter().find(|(known, ..)| *known == property) {
            Some((_, message, nodes)) => {
                let names = Text::list(nodes.iter().map(|id| Text::data(roster.name(*id))));
                PropertyResult::Violated { message: text!("{names}: {message}"), nodes: nodes.clone() }
            }
            None => PropertyResult::Holds,
        }
    }
}
