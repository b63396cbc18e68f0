//! A worker with only the `zookeeper` system.

fn main() {
    worker::serve_system::<catalogue::ZooKeeper>();
}
