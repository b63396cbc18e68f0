//! Tests with servers only. Clients are simulated by inputs.

mod test_system;
mod replication;

use test_system::TestSystem;

pub type Run = sim::testing::TestRun<TestSystem>;
