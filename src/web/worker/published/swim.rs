//! A worker with only the `swim` system.

fn main() {
    worker::serve_system::<catalogue::Swim>();
}
