//! The configuration of a run: seed, options, zones and seeded bugs.

use std::collections::{BTreeMap, BTreeSet};

use text::{Text, text};

use super::protocol::Protocol;
use super::time::Span;
use super::topology::Topology;

/// The declaration of an option.
#[derive(Clone, Copy, Debug)]
pub struct OptionSpec {
    pub name: &'static str,
    pub title: &'static str,
    pub default: &'static str,
    pub range: OptionRange,
}

impl OptionSpec {
    /// Declares an integer option in `from..=to`.
    pub const fn number(
        name: &'static str,
        default: &'static str,
        from: u64,
        to: u64,
        title: &'static str,
    ) -> OptionSpec {
        OptionSpec { name, title, default, range: OptionRange::Number { from, to } }
    }

    /// Declares a duration option from 1 ms to 1 h.
    pub const fn span(name: &'static str, default: &'static str, title: &'static str) -> OptionSpec {
        OptionSpec {
            name,
            title,
            default,
            range: OptionRange::Span { from: Span::millis(1), to: Span::seconds(3_600) },
        }
    }

    /// Declares an option with a fixed set of values.
    pub const fn choice(
        name: &'static str,
        default: &'static str,
        title: &'static str,
        of: &'static [&'static str],
    ) -> OptionSpec {
        OptionSpec { name, title, default, range: OptionRange::Choice(of) }
    }
}

/// The valid values of an option. Bounds are inclusive.
#[derive(Clone, Copy, Debug)]
pub enum OptionRange {
    Number { from: u64, to: u64 },
    Span { from: Span, to: Span },
    Choice(&'static [&'static str]),
}

/// An option's value is out of range, or the product would refuse to start with it.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
#[error("{reason}")]
pub struct InvalidSetting {
    /// The name of the option that the error points at.
    pub option: &'static str,
    pub reason: Text,
}

/// A deliberate bug that can be enabled to show a property violation.
#[derive(Clone, Copy, Debug)]
pub struct SeededBug {
    pub name: &'static str,
    pub title: &'static str,
    /// The name of the property that it violates.
    pub violates: &'static str,
    /// The name of the scenario that demonstrates it.
    pub scenario: &'static str,
}

/// The name of the option that sets the number of relay nodes, through which real clients reach a live cluster. They are
/// the last nodes of the roster.
pub const EXTERNAL_CLIENTS: &str = "external_clients";

/// The network and disk options that every system has.
pub const NETWORK_OPTIONS: &[OptionSpec] = &[
    OptionSpec {
        name: "latency",
        title: "Median one-way network latency",
        default: "500us",
        range: OptionRange::Span { from: Span(1), to: Span::seconds(10) },
    },
    OptionSpec {
        name: "jitter",
        title: "Random jitter in network and disk latency",
        default: "off",
        range: OptionRange::Choice(&["on", "off"]),
    },
    OptionSpec {
        name: "disk",
        title: "Median disk sync (fsync) latency",
        default: "1ms",
        range: OptionRange::Span { from: Span(1), to: Span::seconds(60) },
    },
    OptionSpec {
        name: "loss",
        title: "Packet loss in percent (connections retransmit)",
        default: "0",
        range: OptionRange::Number { from: 0, to: 99 },
    },
    OptionSpec {
        name: "transport_timeout",
        title: "Time after which a connection with unacknowledged data is dropped",
        default: "20s",
        range: OptionRange::Span { from: Span::millis(1), to: Span::seconds(3_600) },
    },
    OptionSpec {
        name: "connect_timeout",
        title: "Connect timeout",
        default: "1s",
        range: OptionRange::Span { from: Span::millis(1), to: Span::seconds(3_600) },
    },
    OptionSpec {
        name: "start_time",
        title: "Time that a restarted server takes to start",
        default: "0s",
        range: OptionRange::Span { from: Span::ZERO, to: Span::seconds(3_600) },
    },
    OptionSpec {
        name: "send_window",
        title: "Send window: maximum unacknowledged bytes",
        default: "65536",
        range: OptionRange::Number { from: 64, to: 1 << 30 },
    },
    OptionSpec {
        name: "bandwidth",
        title: "Link bandwidth in bytes per second",
        default: "125000000",
        range: OptionRange::Number { from: 1, to: 1 << 40 },
    },
    OptionSpec {
        name: "connections",
        title: "Whether connections need a handshake or open instantly (given)",
        default: "handshake",
        range: OptionRange::Choice(&["handshake", "given"]),
    },
    OptionSpec {
        name: "delivery",
        title: "Allowed delivery order when messages are delivered manually or by the model checker",
        default: "fifo",
        range: OptionRange::Choice(&["fifo", "unordered", "set"]),
    },
    OptionSpec {
        name: "chance",
        title: "Random choices: sampled from the seed (drawn), or always the lowest value",
        default: "drawn",
        range: OptionRange::Choice(&["drawn", "lowest"]),
    },
];

/// The values chosen for one run.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub struct Settings {
    pub seed: u64,
    pub topology: Topology,
    /// The distinct names of the nodes that do not exist until [`Fault::AddNode`](crate::Fault::AddNode).
    pub absent: Vec<String>,
    /// Whether the engine also checks each incremental property from scratch after every event, and reports a
    /// different result as a failed assertion. For testing input digests; scripts cannot set it.
    pub audits_inputs: bool,
    values: BTreeMap<&'static str, String>,
    bugs: BTreeSet<&'static str>,
}

impl Settings {
    /// Returns the defaults of [`NETWORK_OPTIONS`] and of a system's own options, with seed 1.
    pub fn defaults(system_options: &[OptionSpec]) -> Settings {
        let mut settings = Settings { seed: 1, ..Settings::default() };
        for spec in NETWORK_OPTIONS.iter().chain(system_options) {
            settings.values.insert(spec.name, spec.default.to_owned());
        }
        settings
    }

    /// Returns a protocol's defaults with the given `(name, value)` overrides. For tests and benchmarks.
    ///
    /// # Errors
    /// A value is outside its option's range.
    ///
    /// # Panics
    /// An option does not exist.
    pub fn with_options<P: Protocol>(options: &[(&str, &str)]) -> Result<Settings, InvalidSetting> {
        let mut settings = Settings::defaults(P::OPTIONS);
        for (name, value) in options {
            let spec = P::OPTIONS.iter().chain(NETWORK_OPTIONS).find(|spec| spec.name == *name);
            settings.set(spec.unwrap_or_else(|| panic!("there is no option `{name}`")), value)?;
        }
        Ok(settings)
    }

    /// Returns the settings of an embedded protocol: its defaults, overridden by this system's options. `names` has pairs of
    /// the child's and the parent's option name. The child's range must include the parent's.
    pub fn for_child(&self, child_options: &[OptionSpec], names: &[(&str, &str)]) -> Settings {
        let mut settings = Settings::defaults(child_options);
        for (child_name, parent_name) in names {
            let spec = child_options.iter().find(|spec| spec.name == *child_name);
            let is_set = spec.is_some_and(|spec| settings.set(spec, self.text(parent_name)).is_ok());
            debug_assert!(is_set, "{child_name} does not accept the value of {parent_name}");
        }
        settings
    }

    /// Sets an option after checking its value.
    ///
    /// # Errors
    /// The value is outside the option's range.
    pub fn set(&mut self, spec: &OptionSpec, value: &str) -> Result<(), InvalidSetting> {
        let value = spec.range.normalize(value);
        check_value(spec, &value).map_err(|reason| InvalidSetting { option: spec.name, reason })?;
        self.values.insert(spec.name, value);
        Ok(())
    }

    pub fn set_bug(&mut self, bug: &SeededBug, on: bool) {
        if on {
            self.bugs.insert(bug.name);
        } else {
            self.bugs.remove(bug.name);
        }
    }

    /// Returns an option's value as text. The option must exist.
    pub fn text(&self, name: &str) -> &str {
        debug_assert!(self.values.contains_key(name), "there is no option `{name}`");
        self.values.get(name).map_or("", String::as_str)
    }

    /// Returns the options and their values, sorted by name.
    pub fn values(&self) -> impl Iterator<Item = (&'static str, &str)> {
        self.values.iter().map(|(name, value)| (*name, value.as_str()))
    }

    /// Returns the value of an integer option.
    pub fn number(&self, name: &str) -> u64 {
        self.text(name).parse().unwrap_or(0)
    }

    /// Returns the value of a duration option.
    pub fn span(&self, name: &str) -> Span {
        Span::parse(self.text(name)).unwrap_or_default()
    }

    /// Returns the value of [`EXTERNAL_CLIENTS`], or 0 in a system without that option.
    pub fn external_clients(&self) -> usize {
        self.values.get(EXTERNAL_CLIENTS).and_then(|value| value.parse().ok()).unwrap_or(0)
    }

    /// Returns the script lines for the zones and the absent nodes.
    pub fn placement_script(&self) -> String {
        match self.absent.as_slice() {
            [] => self.topology.to_string(),
            absent => format!("{}absent-nodes {}\n", self.topology, absent.join(" ")),
        }
    }

    pub fn is(&self, name: &str, value: &str) -> bool {
        self.text(name) == value
    }

    pub fn has_bug(&self, name: &str) -> bool {
        self.bugs.contains(name)
    }

    pub fn clear_bugs(&mut self) {
        self.bugs.clear();
    }

    pub fn bugs(&self) -> impl Iterator<Item = &'static str> + '_ {
        self.bugs.iter().copied()
    }
}

fn check_value(spec: &OptionSpec, value: &str) -> Result<(), Text> {
    let is_valid = match spec.range {
        OptionRange::Number { from, to } => value.parse::<u64>().is_ok_and(|n| (from..=to).contains(&n)),
        OptionRange::Span { from, to } => Span::parse(value).is_some_and(|s| (from..=to).contains(&s)),
        OptionRange::Choice(choices) => choices.contains(&value),
    };
    if is_valid {
        Ok(())
    } else {
        Err(text!("{name} must be {range}, not `{value}`", name = spec.name, range = spec.range.description()))
    }
}

impl OptionRange {
    /// Returns the canonical form. A bare number means milliseconds, as in configuration files; choices ignore case.
    fn normalize(&self, value: &str) -> String {
        match self {
            OptionRange::Span { .. } if value.bytes().all(|byte| byte.is_ascii_digit()) => format!("{value}ms"),
            OptionRange::Choice(choices) => {
                let matching = choices.iter().find(|choice| choice.eq_ignore_ascii_case(value));
                matching.map_or(value, |choice| choice).to_owned()
            }
            _ => value.to_owned(),
        }
    }

    pub fn description(&self) -> Text {
        match self {
            OptionRange::Number { from, to } => text!("a number from {from} to {to}"),
            OptionRange::Span { from, to } => text!("a duration from {from} to {to}, such as 200ms"),
            OptionRange::Choice(choices) => {
                text!("one of {choices}", choices = Text::list(choices.iter().map(Text::verbatim)))
            }
        }
    }
}
