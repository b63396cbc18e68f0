//! A worker with only the `two_phase_commit` system.

fn main() {
    worker::serve_system::<catalogue::TwoPhaseCommit>();
}
