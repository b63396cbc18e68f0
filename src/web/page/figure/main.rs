//! The entry point of the wasm binary for figures, exports and the course.

fn main() {
    page::figure::start();
}
