//! The facts for a resilience report.

use describe::assessment::{AssessmentProfile, LINUX_TRANSPORT_TIMEOUT, SteadyWorkload, Tuning};
use sim::Settings;
use text::{Text, text};

use crate::config::{Config, ESTABLISHED};
use crate::members::Members;

/// The default `maxSessionTimeout`, in ticks (`ZooKeeperServer.setMaxSessionTimeout`).
const MAX_SESSION_TICKS: u64 = 20;

pub const PROFILE: AssessmentProfile = AssessmentProfile {
    system: "zab",
    // Measured on ZooKeeper 3.8.0 with an almost empty tree.
    defaults: &[("start_time", "2700ms"), LINUX_TRANSPORT_TIMEOUT],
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
        is_advised: |_, _| false,
        side_effects: |current, tried| shortened_limits(current, tried).into_iter().collect(),
        product_setting: |settings| format!("tickTime={}", settings.span("tick_time").0 / 1_000),
    },
    clients: |_| {
        text!("Clients use one server at a time, and leave it when its connection fails or a request times out")
    },
    lost_locks: None,
    risk: |_| None,
    evidence: "systems/zab#validation",
    assumptions: &["A client uses one server, and moves to the next when its connection fails or a request times out"],
};

/// Says how a shorter tick shortens the other limits that are counted in ticks.
pub fn shortened_limits(current: &Settings, tried: &Settings) -> Option<Text> {
    let [old_tick, new_tick] = [current, tried].map(|settings| settings.span("tick_time"));
    let [old_init, new_init] = [old_tick, new_tick].map(|tick| tick.times(current.number("init_limit")));
    let [old_cap, new_cap] = [old_tick, new_tick].map(|tick| tick.times(MAX_SESSION_TICKS));
    (new_tick < old_tick).then(|| {
        text!("Cuts initLimit from {old_init} to {new_init}, and the default maxSessionTimeout from {old_cap} to {new_cap}")
    })
}
