//! The facts for a resilience report.

use describe::assessment::{AssessmentProfile, SteadyWorkload, Tuning};
use sim::Span;
use text::text;

/// Nacos raises a shorter election timeout to this (`JRaftServer.init`).
const MIN_ELECTION_TIMEOUT: Span = Span::seconds(5);

pub const PROFILE: AssessmentProfile = AssessmentProfile {
    system: "nacos",
    workloads: &[
        SteadyWorkload {
            title: "Persistent instances (Raft, CP)",
            ..SteadyWorkload::replicated("register_persistent", Some("distributed locks"))
        },
        SteadyWorkload {
            kind: "register_ephemeral",
            title: "Ephemeral instances (Distro, AP)",
            is_replicated: false,
            locks: None,
        },
    ],
    fixed_options: &[("instances", "0"), ("standby", "0"), ("callers", "0")],
    voters_option: "servers",
    tuning: Tuning {
        option: "election_timeout",
        range: "5s..20s",
        advice: &[
            "Nacos documents only the default of 5 s for election_timeout_ms, and its server raises a shorter value to that",
            "The timeout affects only data in Raft; ephemeral instances need no leader",
        ],
        source: "https://github.com/alibaba/nacos/blob/develop/core/src/main/java/com/alibaba/nacos/core/distributed/raft/JRaftServer.java",
        check: |settings, _| {
            (settings.span("election_timeout") < MIN_ELECTION_TIMEOUT)
                .then(|| text!("A real Nacos server raises an election timeout below 5 s to 5 s"))
        },
    },
    evidence: "systems/nacos#validation",
    assumptions: &[
        "An ephemeral registration succeeds once one server has it; when subscribers see it is not measured",
        "Configurations are not measured: with embedded storage they depend on Raft, and otherwise on the database",
        "The model follows the Nacos source, but was not measured against a real cluster",
    ],
    ..raft::assessment::PROFILE
};
