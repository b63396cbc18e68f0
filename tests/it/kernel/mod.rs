//! The kernel's guarantees to protocols and observers.

mod randomness;
mod clocks;
mod connections;
mod primary_backup;
mod daemon;
mod datagrams;
mod disks;
mod dropped_connections;
mod embedding;
mod failpoints;
mod lifecycle;
mod ordering;
mod scripted;
mod harness;
mod streams;
