//! The facts for a resilience report.

use describe::assessment::{AssessmentProfile, Guidance, LINUX_TRANSPORT_TIMEOUT, Risk, SteadyWorkload, Tuning};
use sim::{Settings, Span};
use text::text;

use crate::config::Config;

/// The highest average round-trip time that Consul's reference architecture allows within a datacenter.
const MAX_RTT: Span = Span::millis(50);

pub const PROFILE: AssessmentProfile = AssessmentProfile {
    system: "consul",
    defaults: &[("start_time", "1s"), LINUX_TRANSPORT_TIMEOUT],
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
        is_advised: |settings, rtt| settings.number("raft_multiplier") == 1 && rtt <= MAX_RTT,
        side_effects: |_, _| Vec::new(),
        product_setting: |settings| format!("performance {{ raft_multiplier = {} }}", settings.text("raft_multiplier")),
    },
    clients: |settings| {
        let timeout = settings.span("request_timeout");
        text!(
            "An agent keeps its server until a request fails, gossip removes the server, or {timeout} pass without a response"
        )
    },
    lost_locks: Some(|settings| {
        let (ttl, retries) = (settings.span("session_ttl"), settings.number("monitor_retries"));
        Guidance {
            assumption: text!(
                "Sessions have a TTL of {ttl}, and a lock holder tolerates {retries} errors (MonitorRetries)"
            ),
            next_step: text!(
                "Raise both MonitorRetries and the session TTL. Test them with the options `monitor_retries` and `session_ttl`"
            ),
        }
    }),
    risk: dead_server_cleanup,
    evidence: "systems/consul#conformance",
    assumptions: &[
        "Each client is an agent that uses one server until a request fails or gossip removes that server",
        "A lock holder gives up its lock at the first error, unless `monitor_retries` is set",
    ],
    ..raft::assessment::PROFILE
};

/// Three voters become two, of which neither can fail.
fn dead_server_cleanup(settings: &Settings) -> Option<Risk> {
    let min_quorum = settings.number("min_quorum");
    let can_shrink = settings.number("servers") == 3 && min_quorum < 3 && settings.is("cleanup_dead_servers", "on");
    can_shrink.then(|| Risk {
        consequence: text!(
            "Autopilot removes a dead server, which leaves two voters. If one of those fails too, restarting the first server does not restore quorum"
        ),
        guidance: Guidance {
            assumption: text!("`cleanup_dead_servers` is on and `min_quorum` is {min_quorum}; the runs have only single failures"),
            next_step: text!("Set `min_quorum` to 3, or run five servers"),
        },
        dependency: None,
    })
}
