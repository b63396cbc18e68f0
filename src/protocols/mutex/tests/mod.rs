//! Tests that run the protocol in the simulator.

mod interleavings;
mod fairness;
mod seeds;

use super::Mutex;

pub type Run = sim::testing::TestRun<Mutex>;
