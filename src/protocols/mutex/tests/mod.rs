//! Tests that run the protocol in the simulator.

mod interleavings;
mod fairness;
mod history;
mod remote;

use super::Mutex;

type Run = sim::testing::TestRun<Mutex>;
