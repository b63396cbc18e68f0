//! UI tests: they mount the page's components in headless Chromium, over the real engines, click, and read the DOM.
//! On a native target this crate is empty.
//!
//! The test runner serves this folder, into which `cargo xtask` copies the built site as `site`. The tests in `phone`
//! and `laptop` need the windows of `webdriver-phone.json` and `webdriver-laptop.json`, and all others that of
//! `webdriver.json`. What needs a whole browser is tested in `tests/e2e`.
#![cfg(all(test, target_family = "wasm"))]

mod assess;
mod board;
mod cluster;
mod command;
mod default_level;
mod drawer;
mod election;
mod etcd;
mod experiment;
mod exports;
mod focus;
mod frames;
mod fuzz;
mod gallery;
mod generator;
mod gestures;
mod glossary;
mod harness;
mod hints;
mod history;
mod import;
mod language;
mod laptop;
mod locks_and_transactions;
mod menus;
mod navigation;
mod operations;
mod options;
mod phone;
mod playback;
mod playground;
mod presentation;
mod recordings;
mod side_by_side;
mod story;
mod timeline;
mod tutorial;
mod walls;
mod why;
mod workers;
mod zones;

wasm_bindgen_test::wasm_bindgen_test_configure!(run_in_browser);
