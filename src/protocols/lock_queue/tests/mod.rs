//! Runs through the world itself: how the broker delivers, what waking costs, then seeds.

mod delivery;
mod price;
mod seeds;

use super::LockQueue;

pub type Run = sim::testing::TestRun<LockQueue>;
