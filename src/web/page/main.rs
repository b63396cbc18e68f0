//! The entry point of the page's wasm binary, which runs on the browser's main thread.

fn main() {
    page::start();
}
