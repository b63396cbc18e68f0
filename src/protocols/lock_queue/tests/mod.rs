//! Tests that run the protocol in the simulator.

mod delivery;
mod thundering_herd;
mod seeds;

use super::LockQueue;

pub type Run = sim::testing::TestRun<LockQueue>;
