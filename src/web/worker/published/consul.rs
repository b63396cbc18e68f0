//! A worker with only the `consul` system.

fn main() {
    worker::serve_system::<catalogue::Consul>();
}
