//! A worker with only the `bully` system.

fn main() {
    worker::serve_system::<catalogue::Bully>();
}
