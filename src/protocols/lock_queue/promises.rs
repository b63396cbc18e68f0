//! What a lock service promises, whoever keeps its table: each is decided by what the ghost remembers, or by what clients
//! believe.

use sim::{Expectation, NodeId, NodeKind, Property, PropertyResult, World};
use text::{Text, text};

use super::client::Stage;
use super::ghost::Ghost;
use super::leased::{Leased, believers, clients};

/// A claim that the ghost alone decides.
struct Remembered {
    name: &'static str,
    says: &'static str,
    /// How often there was something to judge.
    premises: fn(&Ghost) -> u64,
    wrong: fn(&Ghost) -> Option<&Text>,
}

impl Remembered {
    const fn claim<S: Leased>(&self, check: fn(&World<S>) -> PropertyResult) -> Property<S> {
        Property { name: self.name, description: self.says, expectation: Expectation::Always, check }
    }

    fn judge<S: Leased>(&self, world: &World<S>) -> PropertyResult {
        let ghost = S::ghost(world.ghost());
        match (self.wrong)(ghost) {
            Some(says) => PropertyResult::Violated {
                message: says.clone(),
                nodes: world.roster().of_kind(NodeKind::Server).collect(),
            },
            None if (self.premises)(ghost) == 0 => PropertyResult::Vacuous,
            None => PropertyResult::Holds,
        }
    }
}

/// What all of these systems promise, and what one of them promises besides.
pub const fn claims<S: Leased>(own: Property<S>) -> [Property<S>; 12] {
    [
        Property {
            name: "accepted_tokens_never_decrease",
            description: "Fencing: a resource never accepts a write with a lower token than one it has already accepted",
            expectation: Expectation::Always,
            check: accepted_tokens_never_decrease,
        },
        ONE_GRANT.claim(|world| ONE_GRANT.judge(world)),
        TOKENS_GROW.claim(|world| TOKENS_GROW.judge(world)),
        STALE_RELEASES.claim(|world| STALE_RELEASES.judge(world)),
        FIRST_COME.claim(|world| FIRST_COME.judge(world)),
        SERVED_ONCE.claim(|world| SERVED_ONCE.judge(world)),
        OVER_IS_OVER.claim(|world| OVER_IS_OVER.judge(world)),
        // Where timers are fired by hand, or in every order, no clock says when.
        LEASES_LAST.claim(|world| if world.is_held() { PropertyResult::Vacuous } else { LEASES_LAST.judge(world) }),
        Property {
            name: "nobody_writes_past_its_lease",
            description: "A client writes only while its lease is valid on its own clock",
            expectation: Expectation::Always,
            check: nobody_writes_past_its_lease,
        },
        Property {
            name: "two_may_believe",
            description: "Two clients believe they hold the same lock at once; this is expected, and safe if fencing tokens are checked",
            expectation: Expectation::Sometimes,
            check: two_may_believe,
        },
        Property {
            name: "every_waiter_is_served",
            description: "After faults heal, no client waits for a free lock",
            expectation: Expectation::Eventually,
            check: every_waiter_is_served,
        },
        own,
    ]
}

const ONE_GRANT: Remembered = Remembered {
    name: "one_grant_at_a_time",
    says: "Mutual exclusion in the lock table: a lock is offered to or held by at most one client at a time",
    premises: |ghost| ghost.offers,
    wrong: |ghost| ghost.two_grants.as_ref(),
};

const TOKENS_GROW: Remembered = Remembered {
    name: "tokens_only_grow",
    says: "Fencing tokens increase with every grant of a lock, even across restarts",
    premises: |ghost| ghost.offers,
    wrong: |ghost| ghost.token_fell.as_ref(),
};

const STALE_RELEASES: Remembered = Remembered {
    name: "stale_releases_change_nothing",
    says: "Only a release with the holder's token frees a lock",
    premises: |ghost| ghost.releases,
    wrong: |ghost| ghost.stale_release.as_ref(),
};

const FIRST_COME: Remembered = Remembered {
    name: "first_come_first_served",
    says: "FIFO fairness: remaining waiters get the lock in arrival order (not guaranteed when all waiters are woken)",
    premises: |ghost| ghost.turns,
    wrong: |ghost| ghost.out_of_turn.as_ref(),
};

const SERVED_ONCE: Remembered = Remembered {
    name: "a_request_is_served_once",
    says: "Idempotence: a duplicated request is queued once and gets one token",
    premises: |ghost| ghost.offers,
    wrong: |ghost| ghost.served_twice.as_ref(),
};

const OVER_IS_OVER: Remembered = Remembered {
    name: "timed_out_is_never_granted",
    says: "A request that timed out or was cancelled is never granted afterwards",
    premises: |ghost| ghost.overs,
    wrong: |ghost| ghost.granted_after_over.as_ref(),
};

const LEASES_LAST: Remembered = Remembered {
    name: "leases_last_their_term",
    says: "No lease expires early, measured on the server's monotonic clock",
    premises: |ghost| ghost.leases_over,
    wrong: |ghost| ghost.lease_cut_short.as_ref(),
};

fn accepted_tokens_never_decrease<S: Leased>(world: &World<S>) -> PropertyResult {
    let ghost = S::ghost(world.ghost());
    match &ghost.stale_write {
        Some((says, stale, newest)) => PropertyResult::Violated { message: says.clone(), nodes: vec![*stale, *newest] },
        None if ghost.accepted == 0 => PropertyResult::Vacuous,
        None => PropertyResult::Holds,
    }
}

fn nobody_writes_past_its_lease<S: Leased>(world: &World<S>) -> PropertyResult {
    let ghost = S::ghost(world.ghost());
    match &ghost.wrote_past_lease {
        Some((says, client)) => PropertyResult::Violated { message: says.clone(), nodes: vec![*client] },
        None if ghost.writes == 0 => PropertyResult::Vacuous,
        None => PropertyResult::Holds,
    }
}

fn two_may_believe<S: Leased>(world: &World<S>) -> PropertyResult {
    let believers = believers(world);
    let two = believers
        .iter()
        .enumerate()
        .any(|(place, (_, what, _))| believers[place + 1..].iter().any(|(_, other, _)| what == other));
    if two { PropertyResult::Holds } else { PropertyResult::Vacuous }
}

fn every_waiter_is_served<S: Leased>(world: &World<S>) -> PropertyResult {
    if !world.roster().ids().all(|id| world.host(id).is_up()) {
        return PropertyResult::Vacuous;
    }
    match unserved(world) {
        Some((id, resource)) => {
            let says = text!(
                "{client} is waiting for lock \"{resource}\", which no client holds",
                resource = Text::verbatim(resource),
                client = world.roster().name(id)
            );
            let accused = [id].into_iter().chain(world.roster().of_kind(NodeKind::Server));
            PropertyResult::Violated { message: says, nodes: accused.collect() }
        }
        None if S::ghost(world.ghost()).offers == 0 => PropertyResult::Vacuous,
        None => PropertyResult::Holds,
    }
}

/// A client that waits for what nobody believes to hold, and what that is.
fn unserved<S: Leased>(world: &World<S>) -> Option<(NodeId, &str)> {
    let believers = believers(world);
    clients(world).find_map(|(id, client, _)| {
        let unserved = client.acquisitions().find(|(resource, acquisition)| {
            let waits = matches!(acquisition.stage, Stage::Asking { .. } | Stage::Waiting { .. });
            waits && !believers.iter().any(|(_, what, _)| *what == &***resource)
        });
        unserved.map(|(resource, _)| (id, &**resource))
    })
}
