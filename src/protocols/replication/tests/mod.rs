//! Runs through the world itself: behaviours one by one, then seeds.

mod appearance;
mod behaviours;
mod flaws;
mod seeds;
mod waits;

use super::Replication;

pub type Run = sim::testing::TestRun<Replication>;
