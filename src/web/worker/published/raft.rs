//! A worker with only the `raft` system.

fn main() {
    worker::serve_system::<catalogue::Raft>();
}
