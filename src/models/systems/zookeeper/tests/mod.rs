//! Tests that run the simulator.

mod client;
mod read_only;
mod recipes;
mod recorded;
mod registry;
mod relay;
mod server;

use sim::{Completion, NodeId, Span};

use super::client::Client;
use super::{Node, Outcome, ZooKeeper, properties};

pub type Run = sim::testing::TestRun<ZooKeeper>;

/// Three servers that have elected n3. The clients are nodes 3, 4 and 5, and start at n1, n2 and n3.
fn cluster(seed: u64, options: &[(&str, &str)]) -> Run {
    let mut run = Run::new(seed, options, &[]);
    run.run_for(Span::seconds(1));
    run
}

fn client(run: &Run, id: u16) -> &Client {
    let Some(Node::Client(client)) = run.world.node(NodeId(id)) else { panic!("node {id} is not a running client") };
    client
}

/// Runs until `is_done`, and returns the elapsed milliseconds.
#[track_caller]
fn run_until(run: &mut Run, is_done: impl Fn(&Run) -> bool) -> u64 {
    let start = run.world.now();
    while !is_done(run) {
        assert!(run.world.now().since(start) < Span::seconds(120), "timed out\n{run}");
        let action = run.world.pop_event().expect("servers always have timers");
        run.apply(action);
    }
    run.world.now().since(start).0 / 1_000
}

/// Runs one command to its end, and returns its result and the elapsed milliseconds.
#[track_caller]
fn call(run: &mut Run, id: u16, command: &str) -> (Completion<Outcome>, u64) {
    let index = run.completions_at(id).len();
    run.input(id, command);
    let elapsed = run_until(run, |run| run.completions_at(id).len() > index);
    (run.completions_at(id).swap_remove(index), elapsed)
}

/// The number of children that the leader has under `path`.
fn child_count(run: &Run, path: &str) -> usize {
    properties::leader(&run.world).expect("a leader").1.zab.machine.children(path).count()
}
