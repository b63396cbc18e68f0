//! A worker with only the `replication` system.

fn main() {
    worker::serve_system::<catalogue::Replication>();
}
