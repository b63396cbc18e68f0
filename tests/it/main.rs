//! The native integration tests, in one binary so that they link once.

mod appendices;
mod assess;
mod assess_files;
mod bad_input;
mod boards;
mod checkers;
mod chinese;
mod command_line;
mod compare;
mod conformance;
mod container;
mod controls;
mod conventions;
mod course;
mod embedding;
mod faults;
mod following;
mod free_play;
mod fuzz;
mod fuzz_worker;
mod generated;
mod history_view;
mod incremental;
mod kernel;
mod layers;
mod layout;
mod lessons;
mod library;
mod live;
mod manual;
mod model_check;
mod open;
mod outages;
mod ownership;
mod pacing;
mod page_layers;
mod property_names;
mod random_user;
mod real_clients;
mod released;
#[path = "../../examples/rust/failover.rs"]
mod rust_example;
mod scenarios;
mod scorecard;
mod scripts;
mod search;
mod session;
mod sources;
mod statements;
mod status;
mod string_tables;
mod styles;
mod systems;
mod timeline;
mod verdicts;
mod why;
mod zones;

/// Whether the tests run under `cargo xtask test --all`, which sets the variable.
fn is_long_test() -> bool {
    std::env::var_os("NETSPLIT_LONG_FUZZING").is_some()
}

/// The size of a search: `long` in the long test, and `short` otherwise.
fn search_size(short: u64, long: u64) -> u64 {
    if is_long_test() { long } else { short }
}
