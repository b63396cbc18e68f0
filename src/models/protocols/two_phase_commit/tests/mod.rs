//! Tests that run the protocol in the simulator.

mod board;
mod heuristics;
mod interactive;
mod refinement;

use super::TwoPhaseCommit;

type Run = sim::testing::TestRun<TwoPhaseCommit>;
