//! A worker with only the `zab` system.

fn main() {
    worker::serve_system::<catalogue::Zab>();
}
