//! What can be chosen, and memberlist's and Serf's own values.

use sim::{Flaw, Milestone, NodeId, OptionSpec, Range, Settings, Span};

const HOUR: Span = Span::seconds(3_600);

/// Where nothing is set here, the profile says it.
const fn or_profile(name: &'static str, title: &'static str) -> OptionSpec {
    OptionSpec { name, title, default: "0s", range: Range::Span { from: Span::ZERO, to: HOUR } }
}

const fn kept(name: &'static str, title: &'static str) -> OptionSpec {
    OptionSpec { name, title, default: "86400s", range: Range::Span { from: Span::seconds(1), to: Span(HOUR.0 * 240) } }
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
    kept(
        "reconnect_timeout",
        "How long agents try to reconnect to a failed member before reaping it (ReconnectTimeout)",
    ),
    kept("tombstone_timeout", "How long a member that left stays in the member list (TombstoneTimeout)"),
];

pub const FLAWS: &[Flaw] = &[
    Flaw {
        name: "no_indirect_probes",
        title: "No indirect probes: one missed ack makes a member suspect",
        violates: "one_bad_link_accuses_nobody",
        scenario: "no_indirect_probes",
    },
    Flaw {
        name: "no_suspicion",
        title: "No suspicion period: a failed probe marks the member dead at once",
        violates: "the_accused_have_time",
        scenario: "no_suspicion",
    },
    Flaw {
        name: "no_incarnations",
        title: "No incarnation numbers: any alive or dead message is accepted, however old",
        violates: "word_of_an_incarnation_only_worsens",
        scenario: "no_incarnations",
    },
    Flaw {
        name: "old_death_counts",
        title: "A dead message for an old incarnation overrides a newer alive message",
        violates: "incarnations_only_grow",
        scenario: "old_death_counts",
    },
    Flaw {
        name: "no_refutation",
        title: "No refutation: a member ignores suspect and dead messages about itself",
        violates: "the_living_are_known",
        scenario: "no_refutation",
    },
    Flaw {
        name: "no_awareness",
        title: "No local health awareness: an isolated agent keeps probing at full speed",
        violates: "the_deaf_doubt_themselves",
        scenario: "no_awareness",
    },
    Flaw {
        name: "no_push_pull",
        title: "No push/pull sync, and no reconnection to failed members",
        violates: "the_living_are_known",
        scenario: "no_push_pull",
    },
    Flaw {
        name: "endless_rumours",
        title: "No retransmit limit: a broadcast is gossiped forever",
        violates: "rumours_end",
        scenario: "endless_rumours",
    },
    Flaw {
        name: "endless_suspicion",
        title: "No suspicion timeout: a suspect member is never declared dead",
        violates: "the_dead_are_known",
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

#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub struct Config {
    pub agents: u16,
    /// Those who do not know the others when all start, in two rows: the first of each, and how many they are.
    pub strangers: [(u16, u16); 2],
    /// They are there from the start, and know each other alone.
    pub are_apart: bool,
    /// By how many everybody is told to join: the first.
    pub seeds: u16,
    /// It goes on until it knows all of them, and not only until one has answered.
    pub seeks_all: bool,
    pub starts_together: bool,
    pub lifeguard: bool,
    pub tcp_pings: bool,
    pub probe_interval: Span,
    pub probe_timeout: Span,
    pub gossip_interval: Span,
    pub push_pull_interval: Span,
    /// How long news still goes to those who died.
    pub gossip_to_the_dead: Span,
    pub gossip_nodes: u8,
    pub indirect_checks: u8,
    pub suspicion_mult: u8,
    pub retransmit_mult: u8,
    pub reconnect_timeout: Span,
    pub tombstone_timeout: Span,
    pub flaws: Flaws,
}

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash)]
pub struct Flaws {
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

/// The longest suspicion is so many times the shortest.
const SUSPICION_MAX_TIMEOUT_MULT: u64 = 6;
/// An agent that doubts itself gives a probe so many times the interval at most.
pub const AWARENESS_MAX: u8 = 8;

impl Config {
    fn lan() -> Config {
        Config {
            agents: 0,
            strangers: [(0, 0); 2],
            are_apart: false,
            seeds: 3,
            seeks_all: false,
            starts_together: true,
            lifeguard: true,
            tcp_pings: true,
            probe_interval: Span::seconds(1),
            probe_timeout: Span::millis(500),
            gossip_interval: Span::millis(200),
            push_pull_interval: Span::seconds(30),
            gossip_to_the_dead: Span::seconds(30),
            gossip_nodes: 3,
            indirect_checks: 3,
            suspicion_mult: 4,
            retransmit_mult: 4,
            reconnect_timeout: Span::ZERO,
            tombstone_timeout: Span::ZERO,
            flaws: Flaws::default(),
        }
    }

    fn wan() -> Config {
        Config {
            probe_interval: Span::seconds(5),
            probe_timeout: Span::seconds(3),
            gossip_interval: Span::millis(500),
            push_pull_interval: Span::seconds(60),
            gossip_to_the_dead: Span::seconds(60),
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
            gossip_to_the_dead: Span::seconds(15),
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
        let or = |name, otherwise| Some(settings.span(name)).filter(|span| *span > Span::ZERO).unwrap_or(otherwise);
        let has = |flaw| settings.has_flaw(flaw);
        Config {
            agents: settings.number("agents") as u16,
            starts_together: settings.is("start", "together"),
            lifeguard: settings.is("lifeguard", "on"),
            tcp_pings: settings.is("tcp_pings", "on"),
            probe_interval: or("probe_interval", profile.probe_interval),
            probe_timeout: or("probe_timeout", profile.probe_timeout),
            gossip_interval: or("gossip_interval", profile.gossip_interval),
            push_pull_interval: or("push_pull_interval", profile.push_pull_interval),
            reconnect_timeout: settings.span("reconnect_timeout"),
            tombstone_timeout: settings.span("tombstone_timeout"),
            flaws: Flaws {
                no_indirect_probes: has("no_indirect_probes"),
                no_suspicion: has("no_suspicion"),
                no_incarnations: has("no_incarnations"),
                old_death_counts: has("old_death_counts"),
                no_refutation: has("no_refutation"),
                no_awareness: has("no_awareness"),
                no_push_pull: has("no_push_pull"),
                endless_rumours: has("endless_rumours"),
                endless_suspicion: has("endless_suspicion"),
            },
            ..profile
        }
    }

    pub fn is_stranger(&self, id: NodeId) -> bool {
        self.strangers.iter().any(|(first, count)| (*first..first + count).contains(&id.0))
    }

    /// Whom it knows when all start.
    pub fn acquaintances(&self, me: NodeId) -> impl Iterator<Item = NodeId> + use<> {
        let (config, are_strange) = (*self, self.are_apart && self.is_stranger(me));
        (0..self.agents).map(NodeId).filter(move |id| config.is_stranger(*id) == are_strange)
    }

    /// A probe has to leave time for those who are asked to help.
    pub fn leaves_time(&self) -> bool {
        self.probe_timeout.times(5) <= self.probe_interval.times(3)
    }

    /// How much longer than the shortest a suspicion may last that nobody shares.
    pub fn suspicion_max_mult(&self) -> u64 {
        if self.lifeguard { SUSPICION_MAX_TIMEOUT_MULT } else { 1 }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn an_option_left_alone_is_as_in_the_profile() {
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
