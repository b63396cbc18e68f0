//! Waits and outages.

use sim::{Protocol, World};

use crate::{Deadline, Requirement, WaitsFor};

/// The conditions and timeouts from which the page and "Why?" explain an outage.
pub trait Availability: Protocol {
    /// The name of the lease or session TTL option; empty if there is none.
    const TTL_OPTION: &'static str = "";

    /// Returns the wait-for graph.
    fn waits(_world: &World<Self>) -> Vec<WaitsFor> {
        Vec::new()
    }

    /// Returns the conditions for serving clients, and whether each is met.
    fn requirements(_world: &World<Self>) -> Vec<Requirement> {
        Vec::new()
    }

    /// Returns the pending timeouts that can end a wait; see [`deadlines`](crate::deadlines).
    fn deadlines(_world: &World<Self>) -> Vec<Deadline> {
        Vec::new()
    }
}
