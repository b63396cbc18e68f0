//! What one state cannot tell, remembered for the claims.

use sim::{Observation, TraceEvent};
use text::{Text, text};

use super::Mutex;
use super::line::Name;
use super::memory::{Handed, Owner};

/// What machines tell the ghost.
#[derive(Clone, Debug, PartialEq, Eq, Hash, text::Inspect)]
pub enum Output {
    Released {
        lock: Name,
        by: Owner,
        owner: Option<Owner>,
    },
    /// Somebody of the line was given the lock, or woken for it.
    HandedOff {
        lock: Name,
        handed: Handed,
    },
    Stored {
        by: Owner,
        read: u64,
        found: u64,
    },
}

#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub struct Ghost {
    pub has_released: bool,
    pub has_stored: bool,
    /// The first of each kind, as a sentence.
    pub foreign_release: Option<Text>,
    pub out_of_turn: Option<Text>,
    pub update_lost: Option<Text>,
}

impl Ghost {
    pub fn witness(&mut self, witness: &Observation<'_, Mutex>) {
        let TraceEvent::Output { output } = witness.event else { return };
        match output {
            Output::Released { lock, by, owner } => {
                self.has_released = true;
                if *owner != Some(*by) && self.foreign_release.is_none() {
                    let by = by.text();
                    self.foreign_release = Some(match owner {
                        Some(owner) => text!("{by} released lock {lock}, which {owner} held", owner = owner.text()),
                        None => text!("{by} released lock {lock}, which was free"),
                    });
                }
            }
            Output::HandedOff { lock, handed } => {
                let Handed { to, first, .. } = handed;
                if to != first && self.out_of_turn.is_none() {
                    self.out_of_turn = Some(text!(
                        "lock {lock} went to {to} although {first} had waited longer",
                        to = to.text(),
                        first = first.text()
                    ));
                }
            }
            Output::Stored { by, read, found } => {
                self.has_stored = true;
                if read != found && self.update_lost.is_none() {
                    let says = text!(
                        "{by} read x = {read} and wrote {written}, overwriting the value {found} that was stored in between",
                        by = by.text(),
                        written = read + 1
                    );
                    self.update_lost = Some(says);
                }
            }
        }
    }
}
