//! Hints for the fuzzer.

use sim::{KnownProblem, NodeId, Protocol, Settings, World};

/// Selects the optional faults and the settings that the fuzzer uses.
pub trait FuzzHints: Protocol {
    /// Whether the fuzzer injects `stop`. Turning it on changes the run of every seed.
    const FUZZ_STOP: bool = false;
    /// Whether the fuzzer injects `forget`. Healing does not restore those connections, so the liveness properties must
    /// hold by the system's own timeouts and keepalives.
    const FUZZ_FORGET: bool = false;
    /// The options that the fuzzer leaves as the user has set them. Sampling one more changes the run of every seed.
    const UNSAMPLED_OPTIONS: &'static [&'static str] = &[];

    /// Whether the design assumes that no node and no connection fails with these settings. The fuzzer then injects
    /// only pauses.
    fn tolerates_only_pauses(_settings: &Settings) -> bool {
        false
    }

    /// Whether the product promises to recover if this server now crashes and restarts with an empty or older disk, and
    /// nothing else fails. The fuzzer asks only while all liveness properties hold.
    fn survives_disk_loss(_world: &World<Self>, _server: NodeId) -> bool {
        false
    }

    /// Returns the known problem that explains endless traffic in this state, if its cause is present.
    fn cause_of_endless_traffic(_world: &World<Self>) -> Option<&'static KnownProblem> {
        None
    }

    /// Whether the properties are meant to hold with these settings. The fuzzer skips those that violate them by design.
    fn is_fuzzable(_settings: &Settings) -> bool {
        true
    }
}
