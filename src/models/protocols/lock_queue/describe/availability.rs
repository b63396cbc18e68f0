//! Availability: what clients need, and which nodes are waiting for which.

use describe::service::{ClientRoute, Problem, can_talk};
use describe::{Availability, Deadline, Requirement, ServiceState, WaitsFor, deadlines};
use sim::{NodeKind, World};
use text::text;

use super::shared_views;
use crate::LockQueue;
use crate::node::Node;

impl Availability for LockQueue {
    const TTL_OPTION: &'static str = "lease";
    const HARMS: &'static [(&'static str, &'static str)] = &[
        ("accepted_tokens_never_decrease", "the resource accepted a write from a former lock holder"),
        ("one_grant_at_a_time", "one lock was granted to two clients"),
        ("fencing_tokens_increase", "a fencing token was issued out of order"),
        ("no_write_after_lease_expiry", "a client wrote after its lease had ended"),
        ("no_early_lease_expiry", "a lease was ended too early"),
        ("no_grant_after_timeout", "a client that had given up got the lock"),
        ("stale_releases_are_ignored", "a late unlock released another client's lock"),
        ("a_request_is_served_once", "one lock request was served twice"),
    ];

    /// Requests go through the broker, and the lock server replies directly, so a client needs both.
    fn service(world: &World<Self>) -> ServiceState {
        let (broker, server) = (world.config().broker(), world.config().server());
        let route = |client| ClientRoute { client, servers: vec![broker, server], needs_all: true };
        let routes = world.roster().of_kind(NodeKind::Client).map(route).collect();
        let service = ServiceState { routes, ..ServiceState::of_running(world) };
        let problem = match (can_talk(world, broker, server), is_consuming(world)) {
            (true, true) => return service,
            (true, false) => text!("the lock server is connecting to the broker"),
            (false, _) => text!("no lock request gets through"),
        };
        ServiceState { serving: Vec::new(), problem: Some(Problem::new(problem)), ..service }
    }

    fn waits(world: &World<Self>) -> Vec<WaitsFor> {
        shared_views::waits(world)
    }

    fn requirements(world: &World<Self>) -> Vec<Requirement> {
        let is_met = is_consuming(world);
        vec![Requirement::one_of("lock server", [world.config().server()], is_met)]
    }

    fn deadlines(world: &World<Self>) -> Vec<Deadline> {
        deadlines(world, shared_views::timer_purpose)
    }
}

fn is_consuming(world: &World<LockQueue>) -> bool {
    matches!(world.node(world.config().server()), Some(Node::Server(server)) if server.is_consuming)
}
