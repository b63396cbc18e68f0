//! Tests that run the protocol in the simulator.

mod interactive;
mod refinement;
mod board;
mod heuristics;

use super::TwoPhaseCommit;

type Run = sim::testing::TestRun<TwoPhaseCommit>;
