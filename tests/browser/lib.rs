//! What only a browser can tell. Natively there is nothing here.
#![cfg(all(test, target_family = "wasm"))]

mod figures;
mod runs;

wasm_bindgen_test::wasm_bindgen_test_configure!(run_in_browser);
