//! Simulation tests. Times in comments that say "measured" are from Consul 1.7.3.

mod catalog;
mod locks;
mod registry;
mod requests;
mod servers;

use sim::testing::HistoryEvent;
use sim::{Completion, NodeId, Span};

use crate::client::Client;
use crate::server::Server;
use crate::{Consul, Node, Outcome};

pub type Run = sim::testing::TestRun<Consul>;

const FAST: (&str, &str) = ("raft_multiplier", "1");
/// Keeps a silent connection open as long as Linux does, so that only a keep-alive ends it.
const LINUX_TCP: (&str, &str) = ("transport_timeout", "900s");
const C1: u16 = 3;
const C2: u16 = 4;
const C3: u16 = 5;

/// A cluster that has had a leader for 5 s.
fn cluster(seed: u64, options: &[(&str, &str)]) -> Run {
    let mut run = Run::new(seed, options, &[]);
    run_until(&mut run, |run| leader(run).is_some());
    run.run_for(Span::seconds(5));
    run
}

fn leader(run: &Run) -> Option<u16> {
    raft::embedding::leader(&run.world).map(|leader| leader.me.0)
}

fn followers(run: &Run) -> Vec<u16> {
    (0..3).filter(|id| Some(*id) != leader(run)).collect()
}

fn server(run: &Run, id: u16) -> &Server {
    let Some(Node::Server(server)) = run.world.node(NodeId(id)) else { panic!("{id} is no running server") };
    server
}

fn client(run: &Run, id: u16) -> &Client {
    let Some(Node::Client(client)) = run.world.node(NodeId(id)) else { panic!("{id} is no running client") };
    client
}

/// Runs until a condition holds. Returns the time that this took, in milliseconds, to the next 10.
#[track_caller]
fn run_until(run: &mut Run, condition: impl Fn(&Run) -> bool) -> u64 {
    let mut millis = 0;
    while !condition(run) {
        assert!(millis < 400_000, "the condition never held\n{run}");
        run.run_for(Span::millis(10));
        millis += 10;
    }
    millis
}

/// The completion of a client's last operation.
fn last_completion(run: &Run, client: u16) -> Option<&Completion<Outcome>> {
    let events = || run.trace.history.iter().filter(|(operation, _)| operation.client == NodeId(client));
    let last = events().map(|(operation, _)| operation.number).max()?;
    events().find_map(|(operation, event)| match event {
        HistoryEvent::Completed(completion) if operation.number == last => Some(completion),
        _ => None,
    })
}

/// Runs a command to its end. Returns its completion, with the result as text, and its duration in milliseconds.
#[track_caller]
fn call(run: &mut Run, client: u16, command: &str) -> (Completion<String>, u64) {
    run.input(client, command);
    let millis = run_until(run, |run| last_completion(run, client).is_some());
    let result = match last_completion(run, client).expect("it has completed") {
        Completion::Ok(outcome) => Completion::Ok(outcome.to_string()),
        Completion::Failed(error) => Completion::Failed(error),
        Completion::Indeterminate(error) => Completion::Indeterminate(error),
    };
    (result, millis)
}

fn ok(text: &str) -> Completion<String> {
    Completion::Ok(text.to_owned())
}

#[track_caller]
fn assert_within(millis: u64, range: std::ops::RangeInclusive<u64>) {
    assert!(range.contains(&millis), "{millis} ms is not in {range:?}");
}
