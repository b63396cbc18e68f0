//! The systems, in the order of the menu. Command line, menu, links, searches and tests follow from this list: the one place
//! where they are named together.

use describe::Describe;
use engine::play::{self, Playback};
use engine::script::Script;
use engine::system::{self, RecordOptions, Settings, System, SystemAdapter, Systems};
use sim::Protocol;
use worker_api::Diagnostic;

macro_rules! systems {
    ($($system:path),* $(,)?) => {
        $(pub use $system;)*

        pub static SYSTEMS: Systems = &[$(&SystemAdapter::<$system>::new()),*];
        // The page has no model checker, so a wasm build need not compile one per system.
        #[cfg(not(target_family = "wasm"))]
        static SEARCHES: &[&dyn system::ModelCheck] = &[$(&SystemAdapter::<$system>::new()),*];
        static CHINESE: &[(&str, &[&str])] =
            &[$((<$system as Protocol>::NAME, <$system as Describe>::CHINESE)),*];
    };
}

systems! {
    replication::Replication,
    mutex::Mutex,
    lock_queue::LockQueue,
    two_phase_commit::TwoPhaseCommit,
    zab::Zab,
    raft::Raft,
    swim::Swim,
    zookeeper::ZooKeeper,
    etcd::Etcd,
    nacos::Nacos,
    consul::Consul,
    lock_service::LockService,
}

/// The system and the scenario that a newcomer sees first: there is a leader to crash, and an election to watch.
pub const OPENING: (&str, &str) = ("zab", "opening");

/// Scenarios that are worth seeing beside each other: settings of one system, or the same done to two.
pub const PAIRS: [[&str; 2]; 9] = [
    ["etcd/deposed_by_a_guest", "etcd/guest_asks_first"],
    ["zookeeper/third_cut_off", "nacos/third_cut_off"],
    ["etcd/long_pause", "consul/paused_holder"],
    ["zookeeper/instance_dies", "nacos/instance_dies"],
    ["nacos/crushed", "nacos/protected"],
    ["nacos/instance_dies", "consul/instance_dies"],
    ["etcd/instance_dies", "zookeeper/instance_dies"],
    ["consul/flapping", "consul/flapping_with_lifeguard"],
    ["etcd/retry_storm", "etcd/retry_budget"],
];

/// # Errors
/// The nearest name as a hint.
pub fn find(name: &str) -> Result<&'static dyn System, Diagnostic> {
    system::find(SYSTEMS, name)
}

/// # Errors
/// The nearest name as a hint.
#[cfg(not(target_family = "wasm"))]
pub fn searched(name: &str) -> Result<&'static dyn system::ModelCheck, Diagnostic> {
    let found = SEARCHES.iter().copied().find(|search| search.name() == name);
    found.ok_or_else(|| worker_api::system_name::unknown_system(name, SEARCHES.iter().map(|search| search.name())))
}

/// The system that a script runs, and the settings it asks for.
///
/// # Errors
/// The place of the first option, flaw or system that does not exist.
pub fn settings(script: &Script) -> Result<(&'static dyn System, Settings), Diagnostic> {
    system::settings(SYSTEMS, script)
}

/// What each system says in Chinese, by its name.
pub fn chinese() -> impl Iterator<Item = (&'static str, String)> {
    CHINESE.iter().map(|(name, tables)| (*name, tables.join("\n")))
}

/// # Errors
/// The first mistake in the script, with its place.
pub fn play(script: &Script, keep: RecordOptions) -> Result<Playback, Diagnostic> {
    play::play(SYSTEMS, script, keep)
}
