//! The effects: workers, the driver of a run, and the handlers of intents and of the driver's events.

pub mod assessor;
pub mod comparisons;
pub mod copy_text;
pub mod driver;
pub mod driver_events;
pub mod dropped_files;
pub mod fuzzer;
pub mod handlers;
pub mod import;
pub mod key_events;
pub mod menu;
pub mod presenting;
pub mod recording;
pub mod recording_checker;
pub mod services;
pub mod site_files;
pub mod translation;
pub mod why_runner;
pub mod workers;
