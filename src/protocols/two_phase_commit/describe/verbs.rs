//! What a person can ask of each node, as it stands.

use describe::NodeAction;
use sim::{NodeId, NodeKind, World};
use text::text;

use super::super::TwoPhaseCommit;
use super::super::client::{Client, Current};
use super::super::coordinator::{Coordinated, Phase};
use super::super::node::{Node, Server};
use super::super::participant::Stage;

pub fn verbs(world: &World<TwoPhaseCommit>, id: NodeId) -> Vec<NodeAction> {
    match world.node(id) {
        Some(Node::Client(client)) => of_client(client),
        Some(Node::Server(server)) => of_server(server, world.roster().get(id).kind == NodeKind::Coordinator),
        None => Vec::new(),
    }
}

fn verb(word: &'static str, input: impl Into<String>) -> NodeAction {
    NodeAction { label: word, input: input.into(), disabled_reason: None }
}

fn of_client(client: &Client) -> Vec<NodeAction> {
    let mut verbs = vec![verb("Transfer", "transfer a b 30"), verb("Write", "write a 1 b 2"), verb("Read", "read a b")];
    if client.current.as_ref().is_some_and(Current::is_open) {
        verbs.extend([verb("Prepare", "prepare"), verb("Commit", "commit"), verb("Roll back", "rollback")]);
    } else {
        verbs.push(verb("Begin", "begin transfer a b 30"));
    }
    verbs
}

fn of_server(server: &Server, is_dedicated: bool) -> Vec<NodeAction> {
    let is_undecided = server.coordinated.values().any(Coordinated::is_undecided);
    let refused = (!is_undecided).then(|| text!("it is not coordinating an undecided transaction"));
    let mut verbs = if is_dedicated { Vec::new() } else { vec![verb("Vote no", "vote no")] };
    verbs.push(NodeAction { disabled_reason: refused, ..verb("Abort", "give up") });
    let prepared = server.coordinated.iter().find(|(_, it)| it.phase == Phase::Prepared);
    let in_doubt = server.active.iter().find(|(_, active)| active.stage == Stage::Prepared);
    // Offered only where there is something to end: a hunt asks what is offered at the start, and settles nothing by hand.
    let (commit, rollback, tx) = match (prepared, in_doubt) {
        (Some((tx, _)), _) => ("Commit", "Roll back", tx),
        (None, Some((tx, _))) => ("Force commit", "Force rollback", tx),
        (None, None) => return verbs,
    };
    verbs.push(verb(commit, format!("commit prepared {tx}")));
    verbs.push(verb(rollback, format!("rollback prepared {tx}")));
    verbs
}
