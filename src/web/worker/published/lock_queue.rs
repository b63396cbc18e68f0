//! A worker with only the `lock_queue` system.

fn main() {
    worker::serve_system::<catalogue::LockQueue>();
}
