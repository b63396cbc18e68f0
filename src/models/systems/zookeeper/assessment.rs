//! The facts for a resilience report.

use describe::assessment::{AssessmentProfile, SteadyWorkload};
use zab::members::Members;

use crate::config::Config;

pub const PROFILE: AssessmentProfile = AssessmentProfile {
    system: "zookeeper",
    workloads: &[SteadyWorkload::replicated("puts", Some("sessions and their locks"))],
    fixed_options: &[("spares", "0"), ("instances", "0"), ("standby", "0"), ("callers", "0")],
    failure_timeout: |settings| Config::new(settings).zab.sync_timeout(),
    voters_option: "servers",
    is_quorum: Some(|settings, voters| {
        Members::initial(&Config::new(settings).zab).has_quorum(&|id| voters.contains(&id))
    }),
    evidence: "systems/zookeeper#conformance",
    assumptions: &[
        "Clients behave like the Java client: they use one server at a time, and do not repeat a failed write",
    ],
    ..zab::assessment::PROFILE
};
