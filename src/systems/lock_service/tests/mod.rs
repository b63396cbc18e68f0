//! Runs through the world itself.

mod seeds;

use super::LockService;

pub type Run = sim::testing::TestRun<LockService>;
