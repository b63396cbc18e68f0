//! Tests that run the simulator.

mod views;
mod zookeeper_conformance;
mod cluster;
mod reconfiguration;
mod seeds;
mod tables;

use super::Zab;

pub type Run = sim::testing::TestRun<Zab>;
