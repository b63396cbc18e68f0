//! Tests with servers only. Clients are simulated by inputs.

mod replication;
mod test_system;

use test_system::TestSystem;

pub type Run = sim::testing::TestRun<TestSystem>;
