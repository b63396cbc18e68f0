//! Tests that run the protocol in the simulator.

mod interactive;
mod refinement;
mod seeds;

use super::TwoPhaseCommit;

pub type Run = sim::testing::TestRun<TwoPhaseCommit>;
