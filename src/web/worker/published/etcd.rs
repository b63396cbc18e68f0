//! A worker with only the `etcd` system.

fn main() {
    worker::serve_system::<catalogue::Etcd>();
}
