//! The list of all systems, in menu order.
//!
//! This is the only crate that depends on every protocol. The command line, the menu, links, search and the integration
//! tests all derive from [`SYSTEMS`], so a system is registered by one line here.

use describe::Translation;
use describe::assessment::AssessmentProfile;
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
            &[$((<$system as Protocol>::NAME, <$system as Translation>::CHINESE)),*];
    };
}

systems! {
    replication::Replication,
    mutex::Mutex,
    lock_queue::LockQueue,
    two_phase_commit::TwoPhaseCommit,
    bully::Bully,
    zab::Zab,
    raft::Raft,
    swim::Swim,
    zookeeper::ZooKeeper,
    etcd::Etcd,
    nacos::Nacos,
    consul::Consul,
    lock_service::LockService,
}

/// The system and scenario of a first visit: it has a leader to crash and an election to watch.
pub const OPENING: (&str, &str) = ("zab", "opening");

/// The scenarios that the menu recommends first, as (system, scenario), in the order for learning.
pub const FEATURED: [(&str, &str); 8] = [
    ("replication", "opening"),
    ("raft", "opening"),
    ("lock_queue", "paused_holder_no_fencing"),
    ("two_phase_commit", "opening"),
    ("etcd", "opening"),
    ("zookeeper", "opening"),
    ("consul", "opening"),
    ("nacos", "opening"),
];

/// Pairs of scenarios to offer side by side: one system with two settings, or the same fault in two systems.
pub const SIDE_BY_SIDE: [[&str; 2]; 12] = [
    ["etcd/deposed_by_a_guest", "etcd/guest_asks_first"],
    ["zookeeper/third_cut_off", "nacos/third_cut_off"],
    ["etcd/long_pause", "consul/paused_holder"],
    ["zookeeper/instance_dies", "nacos/instance_dies"],
    ["nacos/crushed", "nacos/protected"],
    ["nacos/instance_dies", "consul/instance_dies"],
    ["etcd/instance_dies", "zookeeper/instance_dies"],
    ["consul/flapping", "consul/flapping_with_lifeguard"],
    ["etcd/retry_storm", "etcd/retry_budget"],
    ["etcd/retry_same_instance", "etcd/retry_other_instance"],
    ["etcd/without_ejection", "etcd/passive_ejection"],
    ["etcd/without_breaker", "etcd/circuit_breaker"],
];

/// The systems for which there is a resilience report.
pub static PROFILES: &[AssessmentProfile] = &[
    etcd::assessment::PROFILE,
    zookeeper::assessment::PROFILE,
    consul::assessment::PROFILE,
    nacos::assessment::PROFILE,
    raft::assessment::PROFILE,
    zab::assessment::PROFILE,
];

/// Looks up a system by name.
///
/// # Errors
/// The name is unknown. The hint suggests a similar one.
pub fn find(name: &str) -> Result<&'static dyn System, Diagnostic> {
    system::find(SYSTEMS, name)
}

/// Like [`find`], with access to the system's model checker.
///
/// # Errors
/// The name is unknown. The hint suggests a similar one.
#[cfg(not(target_family = "wasm"))]
pub fn find_model_checker(name: &str) -> Result<&'static dyn system::ModelCheck, Diagnostic> {
    let found = SEARCHES.iter().copied().find(|system| system.name() == name);
    found.ok_or_else(|| worker_api::system_name::unknown_system(name, SEARCHES.iter().map(|system| system.name())))
}

/// Returns the system and the settings that a script selects.
///
/// # Errors
/// The first system, option or seeded bug that is unknown or invalid.
pub fn settings(script: &Script) -> Result<(&'static dyn System, Settings), Diagnostic> {
    system::settings(SYSTEMS, script)
}

/// Each system's name and Chinese table.
pub fn chinese() -> impl Iterator<Item = (&'static str, String)> {
    CHINESE.iter().map(|(name, tables)| (*name, tables.join("\n")))
}

/// Plays a script to its end. Failed expectations are reported in the result.
///
/// # Errors
/// The first invalid line of the script.
pub fn play(script: &Script, options: RecordOptions) -> Result<Playback, Diagnostic> {
    play::play(SYSTEMS, script, options)
}
