//! The experiments that only this system offers.

use describe::Availability;
use describe::experiments::Experiment;
use sim::World;

use crate::Swim;

pub const CRASH_MEMBER: Experiment<Swim> =
    Experiment::new("Crash a member", "two running members", |world| Some(format!("crash {}", second_member(world)?)));

/// The member resumes in time to refute the suspicion.
pub const PAUSE_MEMBER: Experiment<Swim> =
    Experiment::new("Pause a member until it is suspected", "two running members", |world| {
        let member = second_member(world)?;
        Some(format!("pause {member}\nuntil suspects\nrun 500ms\nresume {member}"))
    });

fn second_member(world: &World<Swim>) -> Option<&str> {
    Swim::service(world).serving.get(1).map(|id| world.roster().name(*id))
}
