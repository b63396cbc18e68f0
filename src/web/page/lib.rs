//! The web UI, written with Yew. It displays the views that a worker computes and turns user input into requests.
//!
//! Each layer imports only those above it, and the modules of a layer form no cycle:
//!
//! | Layer | Contents |
//! |---|---|
//! | `platform` | Wrappers of browser APIs |
//! | `model` | The UI state, the intents, and pure logic |
//! | `runtime` | Workers, the `Driver` of a run, and the handlers of intents |
//! | `ui` | Components, which render the state and emit intents |
//! | `apps` | The pages |
//!
//! A click or key press becomes an `Intent`. Its handler updates the `AppState` or calls the `Driver`, which sends
//! requests to its worker and paints each reply on the stage. The driver's events update the state, and Yew renders it.
//!
//! # Invariants
//!
//! - The page runs no simulation and names no protocol. It draws any system from its frames.
//! - Anything that changes on every animation frame (the canvas, the clock, the playhead) bypasses the virtual DOM.
//! - The worker owns the run. The page keeps its script, so a new worker can resume if one dies.

mod apps;
mod model;
mod platform;
mod runtime;
mod ui;

pub use self::apps::{mount, mount_figure};
pub use self::platform::mounted::Mounted;
pub use self::platform::site::set_version;

#[cfg(test)]
wasm_bindgen_test::wasm_bindgen_test_configure!(run_in_browser);
