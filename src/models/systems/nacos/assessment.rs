//! The facts for a resilience report.

use describe::assessment::{AssessmentProfile, Guidance, LINUX_TRANSPORT_TIMEOUT, Risk, SteadyWorkload, Tuning};
use sim::{Settings, Span};
use text::text;

/// Nacos raises a shorter election timeout to this (`JRaftServer.init`).
const MIN_ELECTION_TIMEOUT: Span = Span::seconds(5);

pub const PROFILE: AssessmentProfile = AssessmentProfile {
    system: "nacos",
    // An assumption for a Spring Boot application.
    defaults: &[("start_time", "20s"), LINUX_TRANSPORT_TIMEOUT],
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
        is_advised: |_, _| false,
        side_effects: |_, _| Vec::new(),
        product_setting: |settings| {
            let millis = settings.span("election_timeout").0 / 1_000;
            format!("nacos.core.protocol.raft.data.election_timeout_ms={millis}")
        },
    },
    clients: |settings| {
        let timeout = settings.span("request_timeout");
        text!("Clients are connected to one server at a time, and wait {timeout} for a response")
    },
    lost_locks: Some(|settings| Guidance {
        assumption: text!(
            "Clients use the lock as redesigned after Nacos 3.1, with a TTL of {ttl}",
            ttl = settings.span("lock_ttl")
        ),
        next_step: text!("If you use this lock, make the work under it safe to overlap with that of the next holder"),
    }),
    risk: single_database,
    evidence: "systems/nacos#validation",
    assumptions: &[
        "An ephemeral registration succeeds once one server has it; when subscribers see it is not measured",
        "Configurations are not measured: with embedded storage they depend on Raft, and otherwise on the database",
        "A lock is lost after one failed renewal or a closed connection, and its holder is not told",
        "The model follows the Nacos source, but was not measured against a real cluster",
    ],
    ..raft::assessment::PROFILE
};

/// The scenario `database_down` shows the consequence.
fn single_database(settings: &Settings) -> Option<Risk> {
    settings.is("storage", "mysql").then(|| Risk {
        consequence: text!(
            "The database is a single point of failure: without it, no configuration can be published and no server can start, although reads and the registry keep working"
        ),
        guidance: Guidance {
            assumption: text!("The database is one server; Nacos' files do not show whether it is replicated"),
            next_step: text!("Give the database a standby with automatic failover, and restart no Nacos server while it is down"),
        },
        dependency: Some("mysql"),
    })
}
