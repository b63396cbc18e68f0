//! Tests that run whole clusters.

mod history;
mod leases;
mod members;
mod recorded;
mod registry;
mod relay;
mod relay_script;
mod requests;
mod streams;
mod watches;

use raft::embedding::leader;
use sim::testing::HistoryEvent;
use sim::{Action, Completion, NodeId, QueuedEvent, Span};

use crate::client::Client;
use crate::store::Store;
use crate::{Etcd, Node, Outcome, Timer};

pub type Run = sim::testing::TestRun<Etcd>;

const N1: u16 = 0;
const N2: u16 = 1;
const N3: u16 = 2;
const N4: u16 = 3;

/// A cluster in which n1 has been the leader for about a second.
fn cluster(seed: u64, options: &[(&str, &str)]) -> Run {
    let mut run = Run::new(seed, options, &[]);
    run.apply(Action::Queued(QueuedEvent::Fire { node: NodeId(N1), timer: Timer::Raft(raft::Timer::Election) }));
    run.run_for(Span::seconds(1));
    run
}

/// Returns the node ID of a client; `number` is 1 for c1.
fn client_id(run: &Run, number: u16) -> u16 {
    run.world.config().raft.server_count() + number - 1
}

fn client(run: &Run, number: u16) -> &Client {
    let Some(Node::Client(client)) = run.world.node(NodeId(client_id(run, number))) else { panic!("{run}") };
    client
}

fn store(run: &Run) -> &Store {
    &leader(&run.world).expect("there is a leader").machine
}

fn has_key(run: &Run, key: &str) -> bool {
    store(run).get(key.as_bytes()).is_some()
}

/// Gives a client a command without waiting for it.
fn send(run: &mut Run, number: u16, command: &str) {
    run.input(client_id(run, number), command);
}

/// Runs until a condition holds, and returns how long that took.
#[track_caller]
fn run_until(run: &mut Run, condition: impl Fn(&Run) -> bool) -> Span {
    let start = run.world.now();
    while !condition(run) {
        assert!(run.world.now().since(start) < Span::seconds(60), "{run}");
        let action = run.world.pop_event().expect("timers are set");
        run.apply(action);
    }
    run.world.now().since(start)
}

/// The completion of a client's last operation, if it has ended.
fn last_completion(run: &Run, number: u16) -> Option<Completion<Outcome>> {
    let id = NodeId(client_id(run, number));
    match run.trace.history.iter().rfind(|(operation, _)| operation.client == id)? {
        (_, HistoryEvent::Completed(completion)) => Some(completion.clone()),
        _ => None,
    }
}

/// Runs a command to its end, and returns its completion and duration.
#[track_caller]
fn call(run: &mut Run, number: u16, command: &str) -> (Completion<Outcome>, Span) {
    send(run, number, command);
    let elapsed = run_until(run, |run| last_completion(run, number).is_some());
    (last_completion(run, number).expect("it has ended"), elapsed)
}

/// Runs a command that must succeed, and returns the response as users see it.
#[track_caller]
fn call_ok(run: &mut Run, number: u16, command: &str) -> String {
    match call(run, number, command).0 {
        Completion::Ok(outcome) => outcome.to_string(),
        other => panic!("{command}: {other:?}\n{run}"),
    }
}

/// Runs a command that must fail at once with an error.
#[track_caller]
fn assert_refused(run: &mut Run, number: u16, command: &str, error: &'static str) {
    let (completion, elapsed) = call(run, number, command);
    assert_eq!(completion, Completion::Failed(error), "{command}");
    assert!(elapsed < Span::millis(100), "{command} took {elapsed}");
}

#[track_caller]
fn assert_between(span: Span, from_ms: u64, to_ms: u64) {
    assert!((Span::millis(from_ms)..=Span::millis(to_ms)).contains(&span), "{span}");
}
