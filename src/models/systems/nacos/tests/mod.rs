//! Tests that run the whole system.

mod client;
mod registry;
mod server;

use sim::testing::HistoryEvent;
use sim::{Completion, NodeId, Span};

use super::{Nacos, Node, Outcome};
use crate::client::Client;
use crate::server::Server;

type Run = sim::testing::TestRun<Nacos>;

/// The clients of a default run, which start at n1, n2 and n3.
const C1: u16 = 3;
const C2: u16 = 4;

/// A run with a Raft leader, at a time that varies with the seed.
fn cluster(seed: u64, options: &[(&str, &str)]) -> Run {
    let mut run = Run::new(seed, options, &[]);
    run.run_for(Span::millis(15_000 + seed * 337));
    run
}

/// Runs until `condition` holds, and returns how long that took, to within 50 ms.
#[track_caller]
fn run_until(run: &mut Run, condition: impl Fn(&Run) -> bool) -> Span {
    let start = run.world.now();
    while !condition(run) {
        assert!(run.world.now().since(start) < Span::seconds(60), "timed out\n{run}");
        run.run_for(Span::millis(50));
    }
    run.world.now().since(start)
}

/// Sends a command and returns its completion and duration.
#[track_caller]
fn call(run: &mut Run, client: u16, command: &str) -> (Completion<Outcome>, Span) {
    run.input(client, command);
    let elapsed = run_until(run, |run| matches!(run.trace.history.last(), Some((_, HistoryEvent::Completed(_)))));
    let Some((_, HistoryEvent::Completed(completion))) = run.trace.history.last() else { unreachable!() };
    (completion.clone(), elapsed)
}

fn server(run: &Run, id: u16) -> &Server {
    let Some(Node::Server(server)) = run.world.node(NodeId(id)) else { panic!("no server\n{run}") };
    server
}

fn client(run: &Run, id: u16) -> &Client {
    let Some(Node::Client(client)) = run.world.node(NodeId(id)) else { panic!("no client\n{run}") };
    client
}

#[track_caller]
fn assert_between(span: Span, from: u64, to: u64) {
    assert!((Span::millis(from)..=Span::millis(to)).contains(&span), "{span}");
}
