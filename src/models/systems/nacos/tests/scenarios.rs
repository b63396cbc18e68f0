//! Plays the scenarios and fuzzes the system. `UPDATE_EXPECT=1` rewrites the transcripts.

mod fuzz;
mod locks;
mod service_types;

lab::system_tests!(nacos::Nacos);
