//! The built page, end to end: the site as any static host would serve it, in a real Chromium.
//!
//! `cargo xtask e2e` builds the page and runs these; a plain `cargo test` leaves them out.
//! The vocabulary is in `page`: open, find, click, press, wait for, screenshot.

mod axe;
mod election;
mod etcd;
mod experiment;
mod figures;
mod focus;
mod gestures;
mod hints;
mod history;
mod hunt;
mod kept;
mod language;
mod narrow;
mod opening;
mod ownership;
mod page;
mod pair;
mod present;
mod published;
mod services;
mod setup;
mod shots;
mod site;
mod telling;
mod timeline;
mod vocabulary;
mod webdriver;
mod why;
mod words;
