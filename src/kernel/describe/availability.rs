//! The state of the service, waits and outages.

use sim::{Protocol, World};

use crate::{Deadline, Requirement, ServiceState, WaitsFor};

/// The conditions and timeouts from which the page and "Why?" explain an outage.
pub trait Availability: Protocol {
    /// The name of the lease or session TTL option; empty if there is none.
    const TTL_OPTION: &'static str = "";
    /// The name of the option that keeps a lock blocked after its holder has expired; empty if there is none.
    const LOCK_DELAY_OPTION: &'static str = "";
    /// Invariants by name, each with the harm of its violation as a clause in everyday words.
    const HARMS: &'static [(&'static str, &'static str)] = &[];

    /// Returns the facts for the status sentence. By default, the running servers serve while all requirements are met.
    fn service(world: &World<Self>) -> ServiceState {
        let mut service = ServiceState::of_running(world);
        if Self::requirements(world).iter().any(|requirement| !requirement.is_met) {
            service.serving.clear();
        }
        service
    }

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
