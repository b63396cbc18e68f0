//! The benchmarks of `netsplit bench`, in a browser. They assert nothing, so only `cargo xtask bench` runs them.

use wasm_bindgen_test::{console_log, wasm_bindgen_test};

#[wasm_bindgen_test]
#[ignore = "asserts nothing: `cargo xtask bench`"]
fn benchmarks() {
    let performance = web_sys::window().and_then(|window| window.performance()).expect("a browser has a clock");
    // `BENCHMARK=assess cargo xtask bench` selects one.
    for measurement in bench::measurements(option_env!("BENCHMARK"), &|| (performance.now() * 1_000.0) as u64) {
        console_log!("{measurement}");
    }
}
