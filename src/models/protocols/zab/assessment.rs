//! The facts for a resilience report.

use describe::assessment::{AssessmentProfile, SteadyWorkload, Tuning};

use crate::config::{Config, ESTABLISHED};
use crate::members::Members;

pub const PROFILE: AssessmentProfile = AssessmentProfile {
    system: "zab",
    workloads: &[SteadyWorkload::replicated("writes", None)],
    fixed_options: &[("spares", "0")],
    elected: ESTABLISHED,
    failure_timeout: |settings| Config::new(settings).sync_timeout(),
    voters_option: "voters",
    is_quorum: Some(|settings, voters| Members::initial(&Config::new(settings)).has_quorum(&|id| voters.contains(&id))),
    tuning: Tuning {
        option: "tick_time",
        range: "100ms..4s",
        advice: &[
            "ZooKeeper gives no formula; its sample configuration has a tickTime of 2 s and a syncLimit of 5",
            "A leader and a follower give up on each other after syncLimit ticks, so that time must outlast your longest pause",
            "tickTime also bounds session timeouts, by default to between 2 and 20 ticks",
        ],
        source: "https://zookeeper.apache.org/doc/current/zookeeperAdmin.html",
        check: |_, _| None,
    },
    evidence: "systems/zab#validation",
    assumptions: &["A client uses one server, and moves to the next when its connection fails or a request times out"],
};
