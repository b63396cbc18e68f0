//! A worker with only the `lock_service` system.

fn main() {
    worker::serve_system::<catalogue::LockService>();
}
