//! A worker that only checks recorded histories.

fn main() {
    worker::serve_recordings();
}
