//! Tests that run the simulator.

mod appearance;
mod as_zookeeper;
mod behaviours;
mod reconfiguration;
mod seeds;
mod tables;

use super::Zab;

pub type Run = sim::testing::TestRun<Zab>;
