//! The instrument: a person's work on runs. It knows a system by its catalogue alone.
//!
//! In reading order: `timeline` goes anywhere in a run, `branch` and `session` are a person's work on it, `pace` sets the
//! clock's speed, `reading` tells the trace in words, `sample` runs a schedule under many seeds and `compare` two schedules;
//! `prospects` says what a mend would bring and `why` what decides; `hunt` draws runs with faults and `shrink` makes what it
//! found small; `worker` is all that a page asks of an engine, with `hunting` for what takes long.

mod branch;
mod compare;
pub mod comparison;
pub mod hunt;
mod hunting;
pub mod pace;
mod prospects;
mod reading;
mod sample;
pub mod session;
pub mod shrink;
pub mod timeline;
pub mod why;
pub mod worker;
