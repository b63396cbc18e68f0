//! The full worker: every system and every kind of request. This is the one that trunk builds.

fn main() {
    worker::serve_all();
}
