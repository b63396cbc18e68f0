//! End-to-end tests: the built site on a static file server, in a Chromium that WebDriver controls.
//!
//! They cover what needs a whole browser: start-up, links, reloading, real input, accessibility, embedding and `serve`.
//! Every page load costs seconds, so everything else is tested in `tests/ui`.
//!
//! `cargo xtask e2e` builds the page and runs them; a plain `cargo test` ignores them. The test harness is in `page`.

mod accessibility;
mod embedding;
mod extended;
mod figures;
mod films;
mod gestures;
mod harness;
mod keyboard;
mod learn;
mod live;
mod manual_pictures;
mod navigation;
mod opening;
mod other_browsers;
mod page;
mod published;
mod readme;
mod sheet;
mod shots;
mod side_by_side;
mod site;
#[path = "../../xtask/src/bench/turns.rs"]
mod turns;
mod webdriver;
