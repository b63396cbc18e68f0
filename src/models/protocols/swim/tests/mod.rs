//! Simulation tests.

mod membership;

use super::Swim;

pub type Run = sim::testing::TestRun<Swim>;
