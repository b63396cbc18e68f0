//! The facts for a resilience report.

use describe::assessment::{AssessmentProfile, SteadyWorkload, Tuning};

pub const PROFILE: AssessmentProfile = AssessmentProfile {
    system: "etcd",
    workloads: &[SteadyWorkload::replicated("writes", Some("leases and their locks"))],
    fixed_options: &[("spares", "0"), ("instances", "0"), ("standby", "0"), ("callers", "0")],
    voters_option: "members",
    tuning: Tuning {
        advice: &[
            "etcd advises an election timeout of at least ten round trips between members, and a heartbeat interval of about one round trip",
            "The defaults, 1 s and 100 ms, are meant for a local network; slow disks count as latency too",
            "All members should use the same values",
        ],
        source: "https://etcd.io/docs/v3.5/tuning/",
        ..raft::assessment::PROFILE.tuning
    },
    evidence: "systems/etcd#conformance",
    assumptions: &[
        "Clients behave like clientv3: they spread requests over their endpoints, and never repeat a write that was sent",
    ],
    ..raft::assessment::PROFILE
};
