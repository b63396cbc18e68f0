//! The buttons that each node offers in its current state.

use describe::NodeAction;
use sim::{NodeId, NodeKind, World};
use text::text;

use crate::TwoPhaseCommit;
use crate::client::{Client, PendingTransaction};
use crate::coordinator::{GlobalTransaction, Phase};
use crate::node::{Node, Server};
use crate::participant::BranchState;

pub fn node_actions(world: &World<TwoPhaseCommit>, id: NodeId) -> Vec<NodeAction> {
    match world.node(id) {
        Some(Node::Client(client)) => client_actions(client),
        Some(Node::Server(server)) => server_actions(server, world.roster().get(id).kind == NodeKind::Coordinator),
        None => Vec::new(),
    }
}

fn action(label: &'static str, input: impl Into<String>) -> NodeAction {
    NodeAction { label, input: input.into(), disabled_reason: None }
}

fn client_actions(client: &Client) -> Vec<NodeAction> {
    let mut actions =
        vec![action("Transfer", "transfer a b 30"), action("Write", "write a 1 b 2"), action("Read", "read a b")];
    if client.pending.as_ref().is_some_and(PendingTransaction::is_open) {
        actions.extend([action("Prepare", "prepare"), action("Commit", "commit"), action("Roll back", "rollback")]);
    } else {
        actions.push(action("Begin", "begin transfer a b 30"));
    }
    actions
}

fn server_actions(server: &Server, is_dedicated: bool) -> Vec<NodeAction> {
    let is_undecided = server.coordinated.values().any(GlobalTransaction::is_undecided);
    let disabled_reason = (!is_undecided).then(|| text!("it is not coordinating an undecided transaction"));
    let mut actions = if is_dedicated { Vec::new() } else { vec![action("Vote no", "vote no")] };
    actions.push(NodeAction { disabled_reason, ..action("Abort", "give up") });
    let prepared = server.coordinated.iter().find(|(_, global)| global.phase == Phase::Prepared);
    let in_doubt = server.active.iter().find(|(_, active)| active.state == BranchState::Prepared);
    // Offered only for a prepared transaction. The fuzzer uses the actions of the initial state, so it never makes a
    // heuristic decision.
    let (commit, rollback, tx) = match (prepared, in_doubt) {
        (Some((tx, _)), _) => ("Commit", "Roll back", tx),
        (None, Some((tx, _))) => ("Force commit", "Force rollback", tx),
        (None, None) => return actions,
    };
    actions.push(action(commit, format!("commit prepared {tx}")));
    actions.push(action(rollback, format!("rollback prepared {tx}")));
    actions
}
