//! Tests that run whole clusters in the simulator.

mod cluster;
mod elections;
mod properties;
mod recovery;
mod requests;

use machines::key_value::Response;
use sim::testing::HistoryEvent;
use sim::{Action, Completion, NodeId, QueuedEvent, Span};

use crate::server::Server;
use crate::{Raft, Timer};

pub type Run = sim::testing::TestRun<Raft>;

fn leader(run: &Run) -> u16 {
    crate::embedding::leader(&run.world).expect("a leader").me.0
}

fn server(run: &Run, id: u16) -> &Server {
    crate::embedding::server(&run.world, NodeId(id)).expect("a running server")
}

/// Three voters under a product's settings, after n1 has been elected. The clients are nodes 3 (at n1) and 4 (at n2).
fn elected_cluster(seed: u64, product: &[(&str, &str)], options: &[(&str, &str)]) -> Run {
    let mut run = Run::new(seed, &[&[("voters", "3")], product, options].concat(), &[]);
    run.apply(Action::Queued(QueuedEvent::Fire { node: NodeId(0), timer: Timer::Election }));
    run.run_for(Span::millis(200));
    assert_eq!(leader(&run), 0);
    run
}

/// Runs until the condition holds, for at most two minutes, and returns the time taken in milliseconds.
fn millis_until(run: &mut Run, condition: impl Fn(&Run) -> bool) -> u64 {
    let start = run.world.now();
    while !condition(run) {
        assert!(run.world.now().since(start) < Span::seconds(120), "{run}");
        let action = run.world.pop_event().expect("a pending event");
        run.apply(action);
    }
    run.world.now().since(start).0 / 1000
}

/// Makes a request and waits for it. Returns its completion and its duration in milliseconds.
fn call(run: &mut Run, client: u16, input: &str) -> (Completion<Response>, u64) {
    run.input(client, input);
    finish(run)
}

/// Waits for the latest request.
fn finish(run: &mut Run) -> (Completion<Response>, u64) {
    let completion = |run: &Run| match run.trace.history.last() {
        Some((_, HistoryEvent::Completed(completion))) => Some(completion.clone()),
        _ => None,
    };
    let millis = millis_until(run, |run| completion(run).is_some());
    (completion(run).expect("a completion"), millis)
}

fn value(text: &str) -> Completion<Response> {
    Completion::Ok(Response::Value(text.into()))
}
