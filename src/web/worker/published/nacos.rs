//! A worker with only the `nacos` system.

fn main() {
    worker::serve_system::<catalogue::Nacos>();
}
