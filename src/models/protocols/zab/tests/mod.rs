//! Tests that run the simulator.

mod cluster;
mod lost_files;
mod reconfiguration;
mod tables;
mod views;
mod zookeeper_conformance;

use sim::NoteArg;
use sim::testing::TestEventKind;

use super::Zab;

pub type Run = sim::testing::TestRun<Zab>;

/// The note of a server that leaves its role. The second argument is the reason.
const BACK_TO_LOOKING: &str = "{0} goes back to LOOKING: {1}";

/// Whether any server has gone back to LOOKING for this reason.
fn went_back_to_looking(run: &Run, reason: &'static str) -> bool {
    let reason = NoteArg::from(text::Text::from(reason));
    run.trace.events.iter().any(
        |event| matches!(&event.kind, TestEventKind::Note { template: BACK_TO_LOOKING, args } if args[1] == reason),
    )
}
