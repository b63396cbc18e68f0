//! The facts for a resilience report.

use describe::assessment::{AssessmentProfile, Guidance, LINUX_TRANSPORT_TIMEOUT, SteadyWorkload, Tuning};
use sim::{Settings, Span};
use text::text;

use crate::config::Config;

pub const PROFILE: AssessmentProfile = AssessmentProfile {
    system: "etcd",
    defaults: &[("start_time", "1s"), LINUX_TRANSPORT_TIMEOUT],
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
        is_advised: |settings, rtt| raft::assessment::check_election_timeout(settings, rtt).is_none(),
        side_effects: |current, tried| {
            let (old, new) = (granted_ttl(current), granted_ttl(tried));
            Vec::from_iter((new > old).then(|| text!("Raises the TTL of the clients' leases from {old} to {new}")))
        },
        product_setting: |settings| format!("--election-timeout={}", settings.span("election_timeout").0 / 1_000),
        ..raft::assessment::PROFILE.tuning
    },
    clients: |settings| {
        let (timeout, keepalive) = (settings.span("request_timeout"), settings.span("keepalive_time"));
        text!(
            "Clients wait {timeout} for a response, do not retry a write, and keep using a silent member until its connection breaks (gRPC keepalive {keepalive})"
        )
    },
    lost_locks: Some(|settings| Guidance {
        assumption: text!("The clients' leases have a TTL of {ttl}", ttl = granted_ttl(settings)),
        next_step: text!(
            "Use a TTL that outlasts a client's connection to a silent member, and stop the work when a lease is lost. Test it with the option `ttl`"
        ),
    }),
    evidence: "systems/etcd#conformance",
    assumptions: &[
        "Clients behave like clientv3: they spread requests over their endpoints, and never repeat a write that was sent",
        "gRPC keepalive is on, as in Kubernetes' client. A plain clientv3 has none, and keeps using a silent member until TCP gives up",
    ],
    ..raft::assessment::PROFILE
};

/// The TTL that the clients' leases get.
fn granted_ttl(settings: &Settings) -> Span {
    let config = Config::new(settings);
    Span::seconds(config.ttl.max(config.min_lease_ttl()))
}
