//! Tests that run the protocol in the simulator.

mod views;
mod failover;
mod seeded_bugs;
mod seeds;
mod semi_sync;

use super::Replication;

pub type Run = sim::testing::TestRun<Replication>;
