//! What people do by hand, searches counted and refined, then seeds.

mod by_hand;
mod counting;
mod seeds;

use super::TwoPhaseCommit;

pub type Run = sim::testing::TestRun<TwoPhaseCommit>;
