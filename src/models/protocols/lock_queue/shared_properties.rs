//! The properties shared by all systems with leased locks. They are checked on the ghost state and on the clients.

use sim::{NodeId, NodeKind, Property, PropertyResult, World};
use text::{Text, text};

use super::client::AcquisitionState;
use super::ghost::Ghost;
use super::leased::{LeasedLocks, clients, self_declared_holders};

/// An invariant that depends only on the ghost state.
struct GhostInvariant {
    name: &'static str,
    description: &'static str,
    /// Returns how often the invariant has been exercised.
    exercised: fn(&Ghost) -> u64,
    violation: fn(&Ghost) -> Option<&Text>,
}

impl GhostInvariant {
    const fn property<S: LeasedLocks>(&self, check: fn(&World<S>) -> PropertyResult) -> Property<S> {
        Property::always(self.name, self.description, check)
    }

    fn check<S: LeasedLocks>(&self, world: &World<S>) -> PropertyResult {
        let ghost = S::lock_ghost(world.ghost());
        match (self.violation)(ghost) {
            Some(message) => PropertyResult::Violated {
                message: message.clone(),
                nodes: world.roster().of_kind(NodeKind::Server).collect(),
            },
            None if (self.exercised)(ghost) == 0 => PropertyResult::Vacuous,
            None => PropertyResult::Holds,
        }
    }
}

/// Returns the shared properties, followed by one that is specific to the system.
pub const fn all_with<S: LeasedLocks>(extra: Property<S>) -> [Property<S>; 12] {
    [
        Property::always(
            "accepted_tokens_never_decrease",
            "Fencing: a resource never accepts a write with a lower token than one it has already accepted",
            accepted_tokens_never_decrease,
        ),
        ONE_GRANT.property(|world| ONE_GRANT.check(world)),
        TOKENS_GROW.property(|world| TOKENS_GROW.check(world)),
        STALE_RELEASES.property(|world| STALE_RELEASES.check(world)),
        FIFO.property(|world| FIFO.check(world)),
        SERVED_ONCE.property(|world| SERVED_ONCE.check(world)),
        ENDED_IS_FINAL.property(|world| ENDED_IS_FINAL.check(world)),
        // Clocks are meaningless while timers are fired manually or by the model checker.
        NO_EARLY_EXPIRY
            .property(|world| if world.is_held() { PropertyResult::Vacuous } else { NO_EARLY_EXPIRY.check(world) }),
        Property::always(
            "no_write_after_lease_expiry",
            "A client writes only while its lease is valid on its own clock",
            no_write_after_lease_expiry,
        ),
        Property::sometimes(
            "overlapping_holders",
            "Two clients believe they hold the same lock at once; this is expected, and safe if fencing tokens are checked",
            two_clients_believe_they_hold_a_lock,
        ),
        Property::eventually(
            "every_waiter_is_served",
            "After faults heal, no client waits for a free lock",
            every_waiter_is_served,
        ),
        extra,
    ]
}

const ONE_GRANT: GhostInvariant = GhostInvariant {
    name: "one_grant_at_a_time",
    description: "Mutual exclusion in the lock table: a lock is offered to or held by at most one client at a time",
    exercised: |ghost| ghost.offers,
    violation: |ghost| ghost.double_grant.as_ref(),
};

const TOKENS_GROW: GhostInvariant = GhostInvariant {
    name: "fencing_tokens_increase",
    description: "Fencing tokens increase with every grant of a lock, even across restarts",
    exercised: |ghost| ghost.offers,
    violation: |ghost| ghost.token_regression.as_ref(),
};

const STALE_RELEASES: GhostInvariant = GhostInvariant {
    name: "stale_releases_are_ignored",
    description: "Only a release with the holder's token frees a lock",
    exercised: |ghost| ghost.releases,
    violation: |ghost| ghost.stale_release.as_ref(),
};

const FIFO: GhostInvariant = GhostInvariant {
    name: "first_come_first_served",
    description: "FIFO fairness: remaining waiters get the lock in arrival order (not guaranteed when all waiters are woken)",
    exercised: |ghost| ghost.fifo_grants,
    violation: |ghost| ghost.fifo_violation.as_ref(),
};

const SERVED_ONCE: GhostInvariant = GhostInvariant {
    name: "a_request_is_served_once",
    description: "Idempotence: a duplicated request is queued once and gets one token",
    exercised: |ghost| ghost.offers,
    violation: |ghost| ghost.served_twice.as_ref(),
};

const ENDED_IS_FINAL: GhostInvariant = GhostInvariant {
    name: "no_grant_after_timeout",
    description: "A request that timed out or was cancelled is never granted afterwards",
    exercised: |ghost| ghost.ended_requests,
    violation: |ghost| ghost.granted_after_end.as_ref(),
};

const NO_EARLY_EXPIRY: GhostInvariant = GhostInvariant {
    name: "no_early_lease_expiry",
    description: "No lease expires early, measured on the server's monotonic clock",
    exercised: |ghost| ghost.expired_leases,
    violation: |ghost| ghost.early_expiry.as_ref(),
};

fn accepted_tokens_never_decrease<S: LeasedLocks>(world: &World<S>) -> PropertyResult {
    let ghost = S::lock_ghost(world.ghost());
    match &ghost.stale_write {
        Some((message, stale, newest)) => {
            PropertyResult::Violated { message: message.clone(), nodes: vec![*stale, *newest] }
        }
        None if ghost.accepted == 0 => PropertyResult::Vacuous,
        None => PropertyResult::Holds,
    }
}

fn no_write_after_lease_expiry<S: LeasedLocks>(world: &World<S>) -> PropertyResult {
    let ghost = S::lock_ghost(world.ghost());
    match &ghost.write_after_expiry {
        Some((message, client)) => PropertyResult::Violated { message: message.clone(), nodes: vec![*client] },
        None if ghost.writes == 0 => PropertyResult::Vacuous,
        None => PropertyResult::Holds,
    }
}

fn two_clients_believe_they_hold_a_lock<S: LeasedLocks>(world: &World<S>) -> PropertyResult {
    let holders = self_declared_holders(world);
    let is_contested = holders
        .iter()
        .enumerate()
        .any(|(index, (_, name, _))| holders[index + 1..].iter().any(|(_, other, _)| name == other));
    if is_contested { PropertyResult::Holds } else { PropertyResult::Vacuous }
}

fn every_waiter_is_served<S: LeasedLocks>(world: &World<S>) -> PropertyResult {
    match starved_waiter(world) {
        Some(_) if !world.present_nodes().all(|id| world.host(id).is_up()) => PropertyResult::NEEDS_ALL_NODES,
        Some((id, resource)) => {
            let message = text!(
                "{client} is waiting for lock \"{resource}\", which no client holds",
                resource = Text::verbatim(resource),
                client = world.roster().name(id)
            );
            let involved = [id].into_iter().chain(world.roster().of_kind(NodeKind::Server));
            PropertyResult::Violated { message, nodes: involved.collect() }
        }
        None if S::lock_ghost(world.ghost()).offers == 0 => PropertyResult::Vacuous,
        None => PropertyResult::Holds,
    }
}

/// Finds a client that is waiting for a lock that no client considers its own.
fn starved_waiter<S: LeasedLocks>(world: &World<S>) -> Option<(NodeId, &str)> {
    let holders = self_declared_holders(world);
    clients(world).find_map(|(id, client, _)| {
        let starved = client.acquisitions().find(|(resource, acquisition)| {
            let is_waiting =
                matches!(acquisition.state, AcquisitionState::Requesting { .. } | AcquisitionState::Waiting { .. });
            is_waiting && !holders.iter().any(|(_, name, _)| *name == &***resource)
        });
        starved.map(|(resource, _)| (id, &**resource))
    })
}
