//! The facts for a resilience report.

use describe::assessment::{AssessmentProfile, SteadyWorkload, Tuning};
use sim::{Settings, Span};
use text::{Text, text};

use crate::config::ELECTED;

pub const PROFILE: AssessmentProfile = AssessmentProfile {
    system: "raft",
    // The transport timeout stays short, because this client has no other way to leave a silent server.
    defaults: &[("start_time", "1s")],
    workloads: &[SteadyWorkload::replicated("writes", None)],
    fixed_options: &[("spares", "0")],
    elected: ELECTED,
    failure_timeout: |settings| settings.span("election_timeout"),
    voters_option: "voters",
    is_quorum: None,
    tuning: Tuning {
        option: "election_timeout",
        range: "500ms..5s",
        advice: &[
            "The Raft paper (section 5.6) asks for an election timeout of about ten times the time that a leader needs to reach all followers and hear back",
            "A leader failure costs about one election timeout, so a longer one buys stability with downtime",
        ],
        source: "https://raft.github.io/raft.pdf",
        check: check_election_timeout,
        is_advised: |_, _| false,
        side_effects: |_, _| Vec::new(),
        product_setting: |settings| format!("option election_timeout {}", settings.text("election_timeout")),
    },
    clients: |_| text!("Clients use one server at a time, and leave it only when its connection fails"),
    lost_locks: None,
    risk: |_| None,
    evidence: "systems/raft#validation",
    assumptions: &["A client uses one server, and moves to the next only when its connection fails"],
};

/// Warns if the election timeout is less than ten round trips.
pub fn check_election_timeout(settings: &Settings, rtt: Span) -> Option<Text> {
    let (timeout, minimum) = (settings.span("election_timeout"), rtt.times(10));
    (timeout < minimum).then(|| {
        text!("The election timeout of {timeout} is below the advised {minimum}, ten times the longest round trip")
    })
}
