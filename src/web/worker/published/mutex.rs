//! A worker with only the `mutex` system.

fn main() {
    worker::serve_system::<catalogue::Mutex>();
}
