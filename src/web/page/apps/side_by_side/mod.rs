//! The side-by-side page, at URLs that start with `#both`.
//!
//! Each `pane` has its own state, driver and stage. `controller` performs intents, and `sync` drives both runs with one
//! clock and mirrors commands through `node_mapping`. `timeline` merges both timelines, and `diff_poller` feeds
//! `diff_table`. The second tab is the CAP comparison: `cap_table` and its exported `cap_chart`.

mod app;
mod cap_chart;
mod cap_summary;
mod cap_table;
mod controller;
mod diff_poller;
mod diff_table;
mod dock;
mod effects;
mod node_mapping;
mod pane;
mod strings;
mod sync;
mod timeline;
mod toolbars;
mod url;

pub use app::SideBySideApp;
