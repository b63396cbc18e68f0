//! Plays the scenarios and fuzzes the system. `UPDATE_EXPECT=1` rewrites the transcripts.

mod fuzz;

lab::system_tests!(nacos::Nacos);
