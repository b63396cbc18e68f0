//! A worker that checks recorded histories and imports configuration files.

fn main() {
    worker::serve_recordings();
}
