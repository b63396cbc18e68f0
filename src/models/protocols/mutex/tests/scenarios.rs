//! Plays the scenarios and fuzzes a few seeds.

lab::system_tests!(mutex::Mutex);
