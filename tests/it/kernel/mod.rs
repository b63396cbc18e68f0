//! What a world promises to protocols and to those who watch.

mod chance;
mod clocks;
mod connections;
mod courier;
mod daemon;
mod datagrams;
mod disks;
mod dropped_connections;
mod embedding;
mod interrupts;
mod lifecycle;
mod order;
mod puppet;
mod stage;
mod streams;
