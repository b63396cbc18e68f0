//! The native integration tests, in one binary so that they link once.

mod bad_input;
mod chinese;
mod command_line;
mod compare;
mod conventions;
mod explore;
mod faults;
mod generated;
mod hearing;
mod hunt;
mod hunter;
mod checkers;
mod labels;
mod kernel;
mod library;
mod manual;
mod open;
mod ownership;
mod scenarios;
mod scripts;
mod session;
mod sources;
mod story;
mod timeline;
mod why;
