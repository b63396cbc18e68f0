//! The kernel's guarantees to protocols and observers.

mod clocks;
mod connections;
pub mod daemon;
mod datagrams;
mod disks;
mod dropped_connections;
mod embedding;
mod failpoints;
mod harness;
mod lifecycle;
mod ordering;
mod primary_backup;
mod randomness;
mod scripted;
mod streams;
