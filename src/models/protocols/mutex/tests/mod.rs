//! Tests that run the protocol in the simulator.

mod fairness;
mod history;
mod interleavings;
mod remote;

use super::Mutex;

type Run = sim::testing::TestRun<Mutex>;
