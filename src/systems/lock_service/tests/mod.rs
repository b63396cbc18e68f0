//! Tests that run the system in the simulator.

mod seeds;

use super::LockService;

pub type Run = sim::testing::TestRun<LockService>;
