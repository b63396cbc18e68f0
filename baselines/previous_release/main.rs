//! `fuzz_rate SYSTEM SEEDS`: fuzzes with release f25c2a7 on one core, and prints the simulated events per second.
//!
//! The names are those of that release's API.

use std::time::Instant;

use engine::system::{self, Entry, Settings, Systems};
use lab::hunt::Hunt;

static SYSTEMS: Systems = &[
    &Entry::<zab::Zab>::new(),
    &Entry::<raft::Raft>::new(),
    &Entry::<zookeeper::ZooKeeper>::new(),
    &Entry::<etcd::Etcd>::new(),
    &Entry::<nacos::Nacos>::new(),
    &Entry::<consul::Consul>::new(),
];

fn main() {
    let args: Vec<String> = std::env::args().skip(1).collect();
    let [name, seeds] = args.as_slice() else { panic!("usage: fuzz_rate SYSTEM SEEDS") };
    let system = system::find(SYSTEMS, name).expect("one of the compared systems");
    let seeds: u64 = seeds.parse().expect("a number of seeds");
    let fuzzer = Hunt { system, settings: Settings::defaults(system.options()), fixed: Vec::new() };
    let started = Instant::now();
    let events: u64 = (1..=seeds).map(|seed| fuzzer.run(seed).events).sum();
    println!("{:.0}", events as f64 / started.elapsed().as_secs_f64());
}
