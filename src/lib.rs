//! The parts of the `netsplit` program that its tests use too. The simulator is in the crates of the folders next to this file.

pub mod site_server;
