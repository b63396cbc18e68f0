//! Options and flaws: what can be chosen before a run, as plain data.

use std::collections::{BTreeMap, BTreeSet};

use text::{Text, text};

use super::time::Span;

/// A choice that a system offers.
#[derive(Clone, Copy, Debug)]
pub struct OptionSpec {
    pub name: &'static str,
    pub title: &'static str,
    pub default: &'static str,
    pub range: Range,
}

impl OptionSpec {
    pub const fn number(
        name: &'static str,
        default: &'static str,
        from: u64,
        to: u64,
        title: &'static str,
    ) -> OptionSpec {
        OptionSpec { name, title, default, range: Range::Number { from, to } }
    }

    /// Up to an hour.
    pub const fn span(name: &'static str, default: &'static str, title: &'static str) -> OptionSpec {
        OptionSpec { name, title, default, range: Range::Span { from: Span::millis(1), to: Span::seconds(3_600) } }
    }

    pub const fn choice(
        name: &'static str,
        default: &'static str,
        title: &'static str,
        of: &'static [&'static str],
    ) -> OptionSpec {
        OptionSpec { name, title, default, range: Range::Choice(of) }
    }
}

#[derive(Clone, Copy, Debug)]
pub enum Range {
    Number { from: u64, to: u64 },
    Span { from: Span, to: Span },
    Choice(&'static [&'static str]),
}

/// Why a product refuses to start with a configuration whose options are each within their range.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct InvalidSetting {
    /// The name of the option that the error points at.
    pub option: &'static str,
    pub reason: Text,
}

/// A known mistake that can be switched on.
#[derive(Clone, Copy, Debug)]
pub struct Flaw {
    pub name: &'static str,
    pub title: &'static str,
    /// The claim it violates.
    pub violates: &'static str,
    /// The scenario that shows it.
    pub scenario: &'static str,
}

/// The options that every system has: the physics of the world.
pub const PHYSICS: &[OptionSpec] = &[
    OptionSpec {
        name: "latency",
        title: "Median one-way network latency",
        default: "500us",
        range: Range::Span { from: Span(1), to: Span::seconds(10) },
    },
    OptionSpec {
        name: "jitter",
        title: "Random jitter in network and disk latency",
        default: "off",
        range: Range::Choice(&["on", "off"]),
    },
    OptionSpec {
        name: "disk",
        title: "Median disk sync (fsync) latency",
        default: "1ms",
        range: Range::Span { from: Span(1), to: Span::seconds(60) },
    },
    OptionSpec {
        name: "loss",
        title: "Packet loss in percent (connections retransmit)",
        default: "0",
        range: Range::Number { from: 0, to: 99 },
    },
    OptionSpec {
        name: "transport_timeout",
        title: "Time after which a connection with unacknowledged data is dropped",
        default: "20s",
        range: Range::Span { from: Span::millis(1), to: Span::seconds(3_600) },
    },
    OptionSpec {
        name: "connect_timeout",
        title: "Connect timeout",
        default: "1s",
        range: Range::Span { from: Span::millis(1), to: Span::seconds(3_600) },
    },
    OptionSpec {
        name: "send_window",
        title: "Send window: maximum unacknowledged bytes",
        default: "65536",
        range: Range::Number { from: 64, to: 1 << 30 },
    },
    OptionSpec {
        name: "bandwidth",
        title: "Link bandwidth in bytes per second",
        default: "125000000",
        range: Range::Number { from: 1, to: 1 << 40 },
    },
    OptionSpec {
        name: "connections",
        title: "Whether connections need a handshake or open instantly (given)",
        default: "handshake",
        range: Range::Choice(&["handshake", "given"]),
    },
    OptionSpec {
        name: "delivery",
        title: "Allowed delivery order when messages are delivered manually or by the model checker",
        default: "fifo",
        range: Range::Choice(&["fifo", "unordered", "set"]),
    },
    OptionSpec {
        name: "chance",
        title: "Random choices: sampled from the seed (drawn), or always the lowest value",
        default: "drawn",
        range: Range::Choice(&["drawn", "lowest"]),
    },
];

/// The values chosen for one run.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub struct Settings {
    pub seed: u64,
    values: BTreeMap<&'static str, String>,
    flaws: BTreeSet<&'static str>,
}

impl Settings {
    /// The defaults of the physics and of a system's own options.
    pub fn defaults(own: &[OptionSpec]) -> Settings {
        let mut settings = Settings { seed: 1, ..Settings::default() };
        for spec in PHYSICS.iter().chain(own) {
            settings.values.insert(spec.name, spec.default.to_owned());
        }
        settings
    }

    /// The settings of a protocol that this system is composed of: its own defaults, but for those options that are set here,
    /// each with its name there and here. It allows at least what is allowed here.
    pub fn for_part(&self, part: &[OptionSpec], names: &[(&str, &str)]) -> Settings {
        let mut settings = Settings::defaults(part);
        for (theirs, own) in names {
            let spec = part.iter().find(|spec| spec.name == *theirs);
            let is_set = spec.is_some_and(|spec| settings.set(spec, self.text(own)).is_ok());
            debug_assert!(is_set, "{theirs} does not take what {own} does");
        }
        settings
    }

    /// Sets an option after checking its value.
    ///
    /// # Errors
    /// A sentence that says what the value must be.
    pub fn set(&mut self, spec: &OptionSpec, value: &str) -> Result<(), Text> {
        let value = spec.range.read(value);
        check(spec, &value)?;
        self.values.insert(spec.name, value);
        Ok(())
    }

    pub fn set_flaw(&mut self, flaw: &Flaw, on: bool) {
        if on {
            self.flaws.insert(flaw.name);
        } else {
            self.flaws.remove(flaw.name);
        }
    }

    pub fn text(&self, name: &str) -> &str {
        debug_assert!(self.values.contains_key(name), "there is no option `{name}`");
        self.values.get(name).map_or("", String::as_str)
    }

    /// Names and values, in the order of the names.
    pub fn values(&self) -> impl Iterator<Item = (&'static str, &str)> {
        self.values.iter().map(|(name, value)| (*name, value.as_str()))
    }

    /// A number that [`Settings::set`] has checked.
    pub fn number(&self, name: &str) -> u64 {
        self.text(name).parse().unwrap_or(0)
    }

    pub fn span(&self, name: &str) -> Span {
        Span::parse(self.text(name)).unwrap_or_default()
    }

    pub fn is(&self, name: &str, value: &str) -> bool {
        self.text(name) == value
    }

    pub fn has_flaw(&self, name: &str) -> bool {
        self.flaws.contains(name)
    }

    pub fn clear_flaws(&mut self) {
        self.flaws.clear();
    }

    pub fn flaws(&self) -> impl Iterator<Item = &'static str> + '_ {
        self.flaws.iter().copied()
    }
}

fn check(spec: &OptionSpec, value: &str) -> Result<(), Text> {
    let fits = match spec.range {
        Range::Number { from, to } => value.parse::<u64>().is_ok_and(|n| (from..=to).contains(&n)),
        Range::Span { from, to } => Span::parse(value).is_some_and(|s| (from..=to).contains(&s)),
        Range::Choice(choices) => choices.contains(&value),
    };
    if fits {
        Ok(())
    } else {
        Err(text!("{name} must be {range}, not `{value}`", name = spec.name, range = spec.range.words()))
    }
}

impl Range {
    /// A value as it is kept. Files of settings have times as plain milliseconds, and people write choices as they like.
    fn read(&self, value: &str) -> String {
        match self {
            Range::Span { .. } if value.bytes().all(|byte| byte.is_ascii_digit()) => format!("{value}ms"),
            Range::Choice(choices) => {
                let meant = choices.iter().find(|choice| choice.eq_ignore_ascii_case(value));
                meant.map_or(value, |choice| choice).to_owned()
            }
            _ => value.to_owned(),
        }
    }

    pub fn words(&self) -> Text {
        match self {
            Range::Number { from, to } => text!("a number from {from} to {to}"),
            Range::Span { from, to } => text!("a duration from {from} to {to}, such as 200ms"),
            Range::Choice(choices) => {
                text!("one of {choices}", choices = Text::list(choices.iter().map(Text::verbatim)))
            }
        }
    }
}
