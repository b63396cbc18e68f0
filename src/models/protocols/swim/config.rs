//! Options, seeded bugs, milestones, and the defaults of memberlist and Serf.

use sim::{Milestone, NodeId, OptionRange, OptionSpec, SeededBug, Settings, Span};

const HOUR: Span = Span::seconds(3_600);

/// A duration for which 0s selects the profile's value.
const fn or_profile(name: &'static str, title: &'static str) -> OptionSpec {
    OptionSpec { name, title, default: "0s", range: OptionRange::Span { from: Span::ZERO, to: HOUR } }
}

const fn retention(name: &'static str, title: &'static str) -> OptionSpec {
    OptionSpec {
        name,
        title,
        default: "86400s",
        range: OptionRange::Span { from: Span::seconds(1), to: Span(HOUR.0 * 240) },
    }
}

pub const OPTIONS: &[OptionSpec] = &[
    OptionSpec::number("agents", "5", 3, 500, "Number of agents"),
    OptionSpec::choice(
        "profile",
        "lan",
        "memberlist's default settings for a LAN, a WAN or loopback",
        &["lan", "wan", "local"],
    ),
    OptionSpec::choice(
        "start",
        "together",
        "Whether agents start as one cluster, or start alone and join through the first three",
        &["together", "apart"],
    ),
    OptionSpec::choice(
        "lifeguard",
        "on",
        "Lifeguard: an unhealthy agent probes more slowly, and an unconfirmed suspicion lasts longer",
        &["on", "off"],
    ),
    OptionSpec::choice(
        "tcp_pings",
        "on",
        "Fall back to a TCP ping when a UDP ping is not acknowledged",
        &["on", "off"],
    ),
    or_profile("probe_interval", "Time between probes (ProbeInterval); 0s uses the profile's value"),
    or_profile(
        "probe_timeout",
        "Time to wait for an ack before probing indirectly (ProbeTimeout); 0s uses the profile's value",
    ),
    or_profile("gossip_interval", "Time between gossip rounds (GossipInterval); 0s uses the profile's value"),
    or_profile("push_pull_interval", "Time between full state syncs (PushPullInterval); 0s uses the profile's value"),
    retention(
        "reconnect_timeout",
        "How long agents try to reconnect to a failed member before reaping it (ReconnectTimeout)",
    ),
    retention("tombstone_timeout", "How long a member that left stays in the member list (TombstoneTimeout)"),
];

pub const SEEDED_BUGS: &[SeededBug] = &[
    SeededBug {
        name: "no_indirect_probes",
        title: "No indirect probes: one missed ack makes a member suspect",
        violates: "one_bad_link_causes_no_suspicion",
        scenario: "no_indirect_probes",
    },
    SeededBug {
        name: "no_suspicion",
        title: "No suspicion period: a failed probe marks the member dead at once",
        violates: "minimum_suspicion_timeout",
        scenario: "no_suspicion",
    },
    SeededBug {
        name: "no_incarnations",
        title: "No incarnation numbers: any alive or dead message is accepted, however old",
        violates: "member_state_is_monotonic",
        scenario: "no_incarnations",
    },
    SeededBug {
        name: "old_death_counts",
        title: "A dead message for an old incarnation overrides a newer alive message",
        violates: "incarnations_never_decrease",
        scenario: "old_death_counts",
    },
    SeededBug {
        name: "no_refutation",
        title: "No refutation: a member ignores suspect and dead messages about itself",
        violates: "live_members_are_seen_alive",
        scenario: "no_refutation",
    },
    SeededBug {
        name: "no_awareness",
        title: "No local health awareness: an isolated agent keeps probing at full speed",
        violates: "local_health_slows_probes",
        scenario: "no_awareness",
    },
    SeededBug {
        name: "no_push_pull",
        title: "No push/pull sync, and no reconnection to failed members",
        violates: "live_members_are_seen_alive",
        scenario: "no_push_pull",
    },
    SeededBug {
        name: "endless_rumours",
        title: "No retransmit limit: a broadcast is gossiped forever",
        violates: "retransmits_are_limited",
        scenario: "endless_rumours",
    },
    SeededBug {
        name: "endless_suspicion",
        title: "No suspicion timeout: a suspect member is never declared dead",
        violates: "failures_are_detected",
        scenario: "endless_suspicion",
    },
];

pub const MILESTONES: &[Milestone] = &[
    Milestone { name: "suspects", title: "A probe failed, and the agent marked the member as suspect" },
    Milestone {
        name: "refutes",
        title: "A member refuted a suspect or dead message about itself with a higher incarnation",
    },
    Milestone { name: "declares dead", title: "The suspicion timeout expired, and the member was declared dead" },
    Milestone { name: "joins", title: "An agent joined the cluster" },
    Milestone { name: "has left", title: "An agent left the cluster gracefully" },
];

/// The parsed options, and the settings that only an embedding system changes.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub struct Config {
    pub agents: u16,
    /// Two ranges of agents, as first id and count, that are not part of the initial cluster.
    pub outsiders: [(u16, u16); 2],
    /// The outsiders form an initial cluster of their own.
    pub outsiders_form_cluster: bool,
    /// The number of seeds: the first agents of the cluster.
    pub seeds: u16,
    /// Whether joining is retried until all seeds are known, rather than until one has answered.
    pub joins_all_seeds: bool,
    pub starts_together: bool,
    pub lifeguard: bool,
    pub tcp_pings: bool,
    pub probe_interval: Span,
    pub probe_timeout: Span,
    pub gossip_interval: Span,
    pub push_pull_interval: Span,
    /// The deadline of a push/pull exchange (`TCPTimeout`).
    pub tcp_timeout: Span,
    /// How long dead members still receive gossip (`GossipToTheDeadTime`).
    pub gossip_to_the_dead_time: Span,
    pub gossip_nodes: u8,
    pub indirect_checks: u8,
    pub suspicion_mult: u8,
    pub retransmit_mult: u8,
    pub reconnect_timeout: Span,
    pub tombstone_timeout: Span,
    /// How long a leaving agent keeps running after its broadcasts have finished (`LeavePropagateDelay`).
    pub leave_propagate_delay: Span,
    /// The agent is a node's second one, in Consul's WAN pool. This only affects transcripts.
    pub is_wan_pool: bool,
    pub bugs: Bugs,
}

/// The enabled seeded bugs; see [`SEEDED_BUGS`].
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash)]
pub struct Bugs {
    pub no_indirect_probes: bool,
    pub no_suspicion: bool,
    pub no_incarnations: bool,
    pub old_death_counts: bool,
    pub no_refutation: bool,
    pub no_awareness: bool,
    pub no_push_pull: bool,
    pub endless_rumours: bool,
    pub endless_suspicion: bool,
}

/// The ratio of the maximum to the minimum suspicion timeout.
const SUSPICION_MAX_TIMEOUT_MULT: u64 = 6;
/// The maximum factor by which the health score stretches a probe (`AwarenessMaxMultiplier`).
pub const AWARENESS_MAX_MULTIPLIER: u8 = 8;

impl Config {
    fn lan() -> Config {
        Config {
            agents: 0,
            outsiders: [(0, 0); 2],
            outsiders_form_cluster: false,
            seeds: 3,
            joins_all_seeds: false,
            starts_together: true,
            lifeguard: true,
            tcp_pings: true,
            probe_interval: Span::seconds(1),
            probe_timeout: Span::millis(500),
            gossip_interval: Span::millis(200),
            push_pull_interval: Span::seconds(30),
            tcp_timeout: Span::seconds(10),
            gossip_to_the_dead_time: Span::seconds(30),
            gossip_nodes: 3,
            indirect_checks: 3,
            suspicion_mult: 4,
            retransmit_mult: 4,
            reconnect_timeout: Span::ZERO,
            tombstone_timeout: Span::ZERO,
            leave_propagate_delay: Span::seconds(1),
            is_wan_pool: false,
            bugs: Bugs::default(),
        }
    }

    /// memberlist's `DefaultWANConfig`.
    pub fn wan() -> Config {
        Config {
            probe_interval: Span::seconds(5),
            probe_timeout: Span::seconds(3),
            gossip_interval: Span::millis(500),
            push_pull_interval: Span::seconds(60),
            tcp_timeout: Span::seconds(30),
            gossip_to_the_dead_time: Span::seconds(60),
            gossip_nodes: 4,
            suspicion_mult: 6,
            ..Config::lan()
        }
    }

    fn local() -> Config {
        Config {
            probe_timeout: Span::millis(200),
            gossip_interval: Span::millis(100),
            push_pull_interval: Span::seconds(15),
            tcp_timeout: Span::seconds(1),
            gossip_to_the_dead_time: Span::seconds(15),
            indirect_checks: 1,
            suspicion_mult: 3,
            retransmit_mult: 2,
            ..Config::lan()
        }
    }

    pub fn new(settings: &Settings) -> Config {
        let profile = match settings.text("profile") {
            "wan" => Config::wan(),
            "local" => Config::local(),
            _ => Config::lan(),
        };
        let span_or =
            |name, otherwise| Some(settings.span(name)).filter(|span| *span > Span::ZERO).unwrap_or(otherwise);
        let has_bug = |bug| settings.has_bug(bug);
        Config {
            agents: settings.number("agents") as u16,
            starts_together: settings.is("start", "together"),
            lifeguard: settings.is("lifeguard", "on"),
            tcp_pings: settings.is("tcp_pings", "on"),
            probe_interval: span_or("probe_interval", profile.probe_interval),
            probe_timeout: span_or("probe_timeout", profile.probe_timeout),
            gossip_interval: span_or("gossip_interval", profile.gossip_interval),
            push_pull_interval: span_or("push_pull_interval", profile.push_pull_interval),
            reconnect_timeout: settings.span("reconnect_timeout"),
            tombstone_timeout: settings.span("tombstone_timeout"),
            bugs: Bugs {
                no_indirect_probes: has_bug("no_indirect_probes"),
                no_suspicion: has_bug("no_suspicion"),
                no_incarnations: has_bug("no_incarnations"),
                old_death_counts: has_bug("old_death_counts"),
                no_refutation: has_bug("no_refutation"),
                no_awareness: has_bug("no_awareness"),
                no_push_pull: has_bug("no_push_pull"),
                endless_rumours: has_bug("endless_rumours"),
                endless_suspicion: has_bug("endless_suspicion"),
            },
            ..profile
        }
    }

    pub fn is_outsider(&self, id: NodeId) -> bool {
        self.outsiders.iter().any(|(first, count)| (*first..first + count).contains(&id.0))
    }

    /// The agents that `id` joins through: the first ones of its cluster, including those that start later.
    pub fn seed_ids(&self, id: NodeId) -> impl Iterator<Item = NodeId> {
        let is_in_cluster =
            move |other: &NodeId| !self.outsiders_form_cluster || self.is_outsider(*other) == self.is_outsider(id);
        (0..self.agents).map(NodeId).filter(is_in_cluster).take(self.seeds.into())
    }

    /// The members of the initial cluster that `me` belongs to or joins.
    pub fn initial_members(&self, me: NodeId) -> impl Iterator<Item = NodeId> + use<> {
        let (config, is_second_cluster) = (*self, self.outsiders_form_cluster && self.is_outsider(me));
        (0..self.agents).map(NodeId).filter(move |id| config.is_outsider(*id) == is_second_cluster)
    }

    /// Whether the probe interval leaves time for indirect probes.
    pub fn allows_indirect_probes(&self) -> bool {
        self.probe_timeout.times(5) <= self.probe_interval.times(3)
    }

    /// The factor by which an unconfirmed suspicion outlasts the minimum timeout.
    pub fn suspicion_max_mult(&self) -> u64 {
        if self.lifeguard { SUSPICION_MAX_TIMEOUT_MULT } else { 1 }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn unset_options_use_the_profile() {
        let mut settings = Settings::defaults(OPTIONS);
        let set = |settings: &mut Settings, name, value| {
            let spec = OPTIONS.iter().find(|spec| spec.name == name).expect(name);
            settings.set(spec, value).expect(value);
        };
        assert_eq!(Config::new(&settings).probe_interval, Span::seconds(1));
        set(&mut settings, "profile", "wan");
        assert_eq!(Config::new(&settings).probe_interval, Span::seconds(5));
        set(&mut settings, "probe_interval", "2s");
        let config = Config::new(&settings);
        assert_eq!((config.probe_interval, config.probe_timeout), (Span::seconds(2), Span::seconds(3)));
    }
}
