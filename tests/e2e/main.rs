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
mod exports;
mod figures;
mod focus;
mod frames;
mod fuzz;
mod gallery;
mod gestures;
mod glossary;
mod harness;
mod hints;
mod history;
mod import;
mod language;
mod learn;
mod live;
mod narrow;
mod navigation;
mod opening;
mod options;
mod ownership;
mod page;
mod presentation;
mod published;
mod readme;
mod services;
mod shots;
mod side_by_side;
mod site;
mod timeline;
#[path = "../../xtask/src/bench/turns.rs"]
mod turns;
mod webdriver;
mod why;
mod zones;
