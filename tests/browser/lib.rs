//! Tests that run as wasm in a browser. On a native target this crate is empty.
#![cfg(all(test, target_family = "wasm"))]

mod figures;
mod runs;

wasm_bindgen_test::wasm_bindgen_test_configure!(run_in_browser);
