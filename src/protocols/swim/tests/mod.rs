//! Simulation tests.

mod membership;

use super::Swim;

pub type Run = sim::trial::Run<Swim>;
