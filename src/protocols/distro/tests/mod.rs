//! Tests with servers only. Clients are simulated by inputs.

mod bare;
mod behaviours;

use bare::Bare;

pub type Run = sim::testing::TestRun<Bare>;
