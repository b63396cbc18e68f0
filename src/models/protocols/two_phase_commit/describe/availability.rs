//! Availability: what clients need, and which nodes are waiting for which.

use describe::service::{ClientRoute, Problem, can_talk, server_list};
use describe::{Availability, Deadline, ServiceState, WaitsFor, deadlines};
use sim::{NodeId, NodeKind, World};
use text::text;

use super::waiting;
use crate::TwoPhaseCommit;
use crate::config::DEDICATED_COORDINATOR;

impl Availability for TwoPhaseCommit {
    const HARMS: &'static [(&'static str, &'static str)] = &[
        ("atomicity", "a transaction committed on only some servers"),
        ("total_balance_is_preserved", "money was created or lost"),
        ("no_abort_after_commit_decision", "a server aborted a committed transaction"),
        ("decisions_are_final", "a decision was reversed"),
        ("abort_after_a_no_vote", "a transaction committed despite a no vote"),
        ("commit_needs_every_yes", "a transaction committed without all votes"),
        ("no_fractured_reads", "a read saw half of a transaction"),
    ];

    /// The coordinator serves while it reaches a participant.
    fn service(world: &World<Self>) -> ServiceState {
        let coordinator = DEDICATED_COORDINATOR;
        let (reached, missing): (Vec<NodeId>, Vec<NodeId>) =
            world.roster().of_kind(NodeKind::Server).partition(|id| can_talk(world, coordinator, *id));
        let blocked = waiting::blocked_participants(world);
        let nodes = server_list(world, &blocked);
        let problem = match (blocked.len(), reached.is_empty(), missing.is_empty()) {
            (1, ..) => Some(text!("{node} voted yes and is blocked until it learns the decision", node = nodes)),
            (2.., ..) => Some(text!("{nodes} voted yes and are blocked until they learn the decision")),
            (0, true, _) => Some(text!(
                "no transaction can commit through {coordinator}",
                coordinator = world.roster().name(coordinator)
            )),
            (0, false, false) => {
                Some(text!("transactions that involve {nodes} cannot commit", nodes = server_list(world, &missing)))
            }
            (0, false, true) => None,
        };
        let summary = problem.is_none().then(|| {
            let coordinator = world.roster().name(coordinator);
            text!(
                "{coordinator} coordinates {participants}; transactions can commit",
                participants = server_list(world, &reached)
            )
        });
        let partly =
            (!reached.is_empty() && !missing.is_empty()).then(|| (coordinator, text!("some transactions commit")));
        let route = |client| ClientRoute { client, servers: vec![coordinator], needs_all: false };
        ServiceState {
            serving: if reached.is_empty() { Vec::new() } else { vec![coordinator] },
            routes: world.roster().of_kind(NodeKind::Client).map(route).collect(),
            summary,
            problem: problem.map(Problem::new),
            side_labels: partly.into_iter().chain(blocked.iter().map(|id| (*id, text!("blocked in doubt")))).collect(),
            lock_expiry: None,
            ..ServiceState::of_running(world)
        }
    }

    fn waits(world: &World<Self>) -> Vec<WaitsFor> {
        waiting::waits(world)
    }

    fn deadlines(world: &World<Self>) -> Vec<Deadline> {
        deadlines(world, waiting::timer_purpose)
    }
}
