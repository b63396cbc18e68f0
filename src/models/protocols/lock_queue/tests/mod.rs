//! Tests that run the protocol in the simulator.

mod delivery;
mod thundering_herd;

use super::LockQueue;

type Run = sim::testing::TestRun<LockQueue>;
