//! The benchmarks of `netsplit bench`, in a browser. They assert nothing, so only `cargo xtask bench` runs them.

use wasm_bindgen_test::{console_log, wasm_bindgen_test};

#[wasm_bindgen_test]
#[ignore = "judges nothing: `cargo xtask bench`"]
fn figures() {
    let performance = web_sys::window().and_then(|window| window.performance()).expect("a browser has a clock");
    for figure in bench::figures(&|| (performance.now() * 1_000.0) as u64) {
        console_log!("{figure}");
    }
}
