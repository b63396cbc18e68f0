//! Runs through the world itself.

mod locks;
mod seeds;
mod services;

use super::Consul;

pub type Run = sim::trial::Run<Consul>;
