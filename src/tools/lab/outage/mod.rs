//! Simulates ahead to tell which outages and waits are stuck, and which repairs would end them.
//!
//! The engine reports every wait whose other side is down or unreachable. Many of those end by themselves, through a
//! timeout, an expiring lease or a message that is already in flight. A wait is *stuck* only if it outlasts [`HORIZON`]
//! on a copy of the run in which no further command is executed.

mod look_ahead;
mod watch;
mod what_if;

use engine::Engine;
use sim::Span;
use worker_api::frame::Frame;

pub(crate) use self::look_ahead::LookAhead;
pub(crate) use self::what_if::what_ifs;

/// How far ahead a run is simulated.
pub const HORIZON: Span = Span::seconds(60);

/// The work limit of one simulation. A wait that cannot be followed to the horizon is not called stuck.
const MAX_STEPS: u32 = 120_000;

/// Removes the outages and the reasons for blocking that would end by themselves. `frame` is the current frame of `engine`.
pub fn confirm(engine: &dyn Engine, frame: &mut Frame) {
    LookAhead::default().confirm(engine, frame);
}
