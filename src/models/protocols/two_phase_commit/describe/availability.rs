//! Availability: what clients need, and which nodes are waiting for which.

use describe::{Availability, Deadline, WaitsFor, deadlines};
use sim::World;

use super::waiting;
use crate::TwoPhaseCommit;

impl Availability for TwoPhaseCommit {
    fn waits(world: &World<Self>) -> Vec<WaitsFor> {
        waiting::waits(world)
    }

    fn deadlines(world: &World<Self>) -> Vec<Deadline> {
        deadlines(world, waiting::timer_purpose)
    }
}
