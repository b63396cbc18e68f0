//! The facts for a resilience report.

use describe::assessment::{AssessmentProfile, SteadyWorkload, Tuning};
use sim::Span;
use text::text;

use crate::config::Config;

/// The highest average round-trip time that Consul's reference architecture allows within a datacenter.
const MAX_RTT: Span = Span::millis(50);

pub const PROFILE: AssessmentProfile = AssessmentProfile {
    system: "consul",
    workloads: &[SteadyWorkload::replicated("writes", Some("session locks"))],
    fixed_options: &[("datacenters", "1"), ("spares", "0"), ("instances", "0"), ("standby", "0"), ("callers", "0")],
    failure_timeout: |settings| Config::new(settings).raft.election_timeout,
    voters_option: "servers",
    tuning: Tuning {
        option: "raft_multiplier",
        range: "1..10",
        advice: &[
            "Consul advises a raft_multiplier of 1 in production; the default of 5 is meant for very small machines",
            "The election timeout is the multiplier in seconds, and networks with more latency need a higher value",
            "Round trips within a datacenter should average at most 50 ms",
        ],
        source: "https://www.consul.io/docs/install/performance",
        check: |_, rtt| {
            (rtt > MAX_RTT).then(|| text!("A round trip of {rtt} exceeds the 50 ms that Consul allows in a datacenter"))
        },
    },
    evidence: "systems/consul#conformance",
    assumptions: &[
        "Each client is an agent that uses one server until a request fails or gossip removes that server",
        "A lock holder gives up its lock at the first error, unless `monitor_retries` is set",
    ],
    ..raft::assessment::PROFILE
};
