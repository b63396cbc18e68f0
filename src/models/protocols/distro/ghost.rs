//! Ghost state: whether a replica ever overwrote a client's data at its responsible server.

use sim::{Observation, PropertyChecks, TraceEvent};
use text::text;

use super::{DistroSystem, Output};

/// The invariants that are checked as events happen.
#[derive(Clone, Copy)]
pub enum Invariant {
    SingleWriter,
}

#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub struct Ghost {
    pub checks: PropertyChecks,
}

impl Ghost {
    pub fn observe<P: DistroSystem>(&mut self, observation: &Observation<'_, P>) {
        let TraceEvent::Output { output } = observation.event else { return };
        let holds = match P::as_output(output) {
            Some(Output::Published(_)) => true,
            Some(Output::Overwritten(_)) => false,
            Some(Output::Changed(_)) | None => return,
        };
        self.checks.check(Invariant::SingleWriter as u8, holds, &[observation.node], || {
            text!("overwrote the data of its own client with a replica from another server")
        });
    }
}
