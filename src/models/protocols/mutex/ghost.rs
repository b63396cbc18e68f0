//! Ghost state: the history that properties need and that no single state contains.

use sim::{Observation, TraceEvent};
use text::{Text, text};

use super::Mutex;
use super::memory::{NextWaiter, ThreadId};
use super::program::LockName;

/// Events that machines report to the ghost state.
#[derive(Clone, Debug, PartialEq, Eq, Hash, text::Inspect)]
pub enum Output {
    Released {
        lock: LockName,
        by: ThreadId,
        owner: Option<ThreadId>,
    },
    /// A waiter was handed the lock, or woken to retry.
    HandedOff {
        lock: LockName,
        handed: NextWaiter,
    },
    Stored {
        by: ThreadId,
        read: u64,
        found: u64,
    },
}

/// The ghost state of a run.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub struct Ghost {
    pub has_released: bool,
    pub has_stored: bool,
    /// The first violation of each kind, as a message.
    pub foreign_release: Option<Text>,
    pub fifo_violation: Option<Text>,
    pub lost_update: Option<Text>,
}

impl Ghost {
    pub fn observe(&mut self, observation: &Observation<'_, Mutex>) {
        let TraceEvent::Output { output } = observation.event else { return };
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
                let NextWaiter { to, first, .. } = handed;
                if to != first && self.fifo_violation.is_none() {
                    self.fifo_violation = Some(text!(
                        "lock {lock} went to {to} although {first} had waited longer",
                        to = to.text(),
                        first = first.text()
                    ));
                }
            }
            Output::Stored { by, read, found } => {
                self.has_stored = true;
                if read != found && self.lost_update.is_none() {
                    let message = text!(
                        "{by} read x = {read} and wrote {written}, overwriting the value {found} that was stored in between",
                        by = by.text(),
                        written = read + 1
                    );
                    self.lost_update = Some(message);
                }
            }
        }
    }
}
