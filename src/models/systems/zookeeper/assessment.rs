//! The facts for a resilience report.

use describe::assessment::{AssessmentProfile, Guidance, SteadyWorkload, Tuning};
use sim::{Settings, Span};
use text::text;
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
    tuning: Tuning {
        side_effects: |current, tried| {
            let (old, new) = (granted_timeout(current), granted_timeout(tried));
            let requested = current.span("session_timeout").0;
            let is_further_off = new.0.abs_diff(requested) > old.0.abs_diff(requested);
            let session = is_further_off.then(|| text!("Changes the clients' session timeout from {old} to {new}"));
            zab::assessment::shortened_limits(current, tried).into_iter().chain(session).collect()
        },
        ..zab::assessment::PROFILE.tuning
    },
    clients: |settings| {
        let timeout = granted_timeout(settings);
        text!(
            "Clients leave a silent server after two thirds of their {timeout} session timeout, and do not retry a write"
        )
    },
    lost_locks: Some(|settings| {
        let (timeout, detection) = (granted_timeout(settings), Config::new(settings).zab.sync_timeout());
        Guidance {
            assumption: text!(
                "Clients have a session timeout of {timeout}; servers notice a silent leader after {detection}"
            ),
            next_step: text!(
                "Request a session timeout well above {detection}, and keep it within maxSessionTimeout. Test it with the option `session_timeout`"
            ),
        }
    }),
    evidence: "systems/zookeeper#conformance",
    assumptions: &[
        "Clients behave like the Java client: they use one server at a time, and do not repeat a failed write",
    ],
    ..zab::assessment::PROFILE
};

/// The session timeout that the clients get.
fn granted_timeout(settings: &Settings) -> Span {
    Config::new(settings).negotiated_timeout(settings.span("session_timeout"))
}
