//! Tests that run the protocol in the simulator.

mod failover;
mod seeded_bugs;
mod semi_sync;
mod views;

use machines::key_value::Response;
use sim::Span;

use super::Replication;

type Run = sim::testing::TestRun<Replication>;

const SECOND: Span = Span::seconds(1);

/// The response to a read that found `text`.
fn value(text: &str) -> Response {
    Response::Value(text.into())
}
