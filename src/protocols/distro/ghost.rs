//! Ghost state: whether a client's data was changed by anyone but the client.

use sim::{Observation, PropertyChecks, TraceEvent};
use text::text;

use super::{DistroSystem, Output};

/// The invariants that are checked as events happen.
#[derive(Clone, Copy)]
pub enum Invariant {
    Writer,
}

#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub struct Ghost {
    pub judgements: PropertyChecks,
}

impl Ghost {
    pub fn witness<P: DistroSystem>(&mut self, seen: &Observation<'_, P>) {
        let TraceEvent::Output { output } = seen.event else { return };
        let holds = match P::as_output(output) {
            Some(Output::Published(_)) => true,
            Some(Output::Overwritten(_)) => false,
            Some(Output::Changed(_)) | None => return,
        };
        self.judgements.check(Invariant::Writer as u8, holds, &[seen.node], || {
            text!("overwrote the data of its own client with a replica from another server")
        });
    }
}
