//! End-to-end tests: the built site on a static file server, in a real Chromium.
//!
//! `cargo xtask e2e` builds the page and runs them; a plain `cargo test` ignores them. The test harness is in `page`.

mod accessibility;
mod assess;
mod board;
mod election;
mod embedding;
mod etcd;
mod experiment;
mod figures;
mod focus;
mod frames;
mod gallery;
mod gestures;
mod hints;
mod history;
mod fuzz;
mod navigation;
mod import;
mod language;
mod learn;
mod live;
mod narrow;
mod opening;
mod ownership;
mod page;
mod side_by_side;
mod presentation;
mod published;
mod readme;
mod services;
mod options;
mod shots;
mod site;
mod exports;
mod timeline;
#[path = "../../xtask/src/bench/turns.rs"]
mod turns;
mod harness;
mod webdriver;
mod why;
mod glossary;
mod zones;
