//! User commands, and the operations and responses of the history.

use std::fmt;

use machines::key_value::Word;
use sim::random::below;
use sim::{NodeId, Span};
use text::{Text, text};

/// The resource names. The option `resources` says how many of them exist.
pub const RESOURCES: [&str; 4] = ["printer", "scanner", "ledger", "orders"];

/// A command to a client. A `wait` or `lease` of `None` means the configured default.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum Input {
    Lock {
        resource: Word,
        wait: Option<WaitLimit>,
        lease: Option<Span>,
    },
    Unlock {
        resource: Word,
    },
    /// Withdraws a pending lock request.
    Cancel {
        resource: Word,
    },
    Write {
        resource: Word,
        value: Word,
    },
    /// Locks, works for this long, writes and unlocks.
    Use {
        resource: Word,
        work: Span,
    },
}

/// The wait timeout of a lock request.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum WaitLimit {
    For(Span),
    Forever,
}

/// A client operation, with the resource's name and, for a write, the value.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum Operation {
    Lock(Word),
    Unlock(Word),
    Write(Word, Word),
}

/// The result of a successful operation. The number is the fencing token.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum Response {
    Granted(u64),
    Released,
    Written(u64),
}

fn parse_resource(name: &str) -> Result<Word, Text> {
    if RESOURCES.contains(&name) {
        return Ok(Word::from(name));
    }
    Err(text!("unknown resource `{name}`; expected one of {known}", known = Text::verbatim(RESOURCES.join(", "))))
}

fn parse_span(text: &str) -> Result<Span, Text> {
    Span::parse(text)
        .filter(|span| *span > Span::ZERO)
        .ok_or_else(|| text!("invalid duration `{text}`; expected a positive one such as `5s`"))
}

impl Input {
    /// Parses a command in script syntax.
    ///
    /// # Errors
    /// Returns a message that lists the accepted forms.
    pub fn parse(text: &str) -> Result<Input, Text> {
        let words: Vec<&str> = text.split_whitespace().collect();
        match words[..] {
            ["lock", name, ref rest @ ..] => parse_lock(name, rest),
            ["unlock", name] => Ok(Input::Unlock { resource: parse_resource(name)? }),
            ["cancel", name] => Ok(Input::Cancel { resource: parse_resource(name)? }),
            ["write", name, value] => Ok(Input::Write { resource: parse_resource(name)?, value: Word::from(value) }),
            ["use", name, "for", work] => Ok(Input::Use { resource: parse_resource(name)?, work: parse_span(work)? }),
            _ => Err(text!(
                "unknown client command `{text}`; expected `lock`, `unlock`, `cancel`, `write` or `use`, as in `lock printer`"
            )),
        }
    }
}

fn parse_lock(name: &str, rest: &[&str]) -> Result<Input, Text> {
    let (mut wait, mut lease) = (None, None);
    for pair in rest.chunks(2) {
        match *pair {
            ["wait", "forever"] => wait = Some(WaitLimit::Forever),
            ["wait", text] => wait = Some(WaitLimit::For(parse_span(text)?)),
            ["lease", text] => lease = Some(parse_span(text)?),
            _ => {
                return Err(text!(
                    "invalid lock argument `{argument}`; expected `wait 5s` or `lease 10s`",
                    argument = pair.join(" ")
                ));
            }
        }
    }
    Ok(Input::Lock { resource: parse_resource(name)?, wait, lease })
}

impl fmt::Display for Input {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Input::Lock { resource, wait, lease } => {
                write!(f, "lock {resource}")?;
                match wait {
                    Some(WaitLimit::For(span)) => write!(f, " wait {span}")?,
                    Some(WaitLimit::Forever) => f.write_str(" wait forever")?,
                    None => {}
                }
                lease.map_or(Ok(()), |span| write!(f, " lease {span}"))
            }
            Input::Unlock { resource } => write!(f, "unlock {resource}"),
            Input::Cancel { resource } => write!(f, "cancel {resource}"),
            Input::Write { resource, value } => write!(f, "write {resource} {value}"),
            Input::Use { resource, work } => write!(f, "use {resource} for {work}"),
        }
    }
}

impl fmt::Display for Operation {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Operation::Lock(resource) => write!(f, "lock {resource}"),
            Operation::Unlock(resource) => write!(f, "unlock {resource}"),
            Operation::Write(resource, value) => write!(f, "write {resource} {value}"),
        }
    }
}

impl Response {
    /// Returns the text shown to users.
    pub fn text(&self) -> Text {
        match self {
            Response::Granted(token) => text!("granted #{token}"),
            Response::Released => text!("released"),
            Response::Written(token) => text!("written #{token}"),
        }
    }
}

impl fmt::Display for Response {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&self.text())
    }
}

/// An example and a description of each client command.
pub const COMMANDS: &[(&str, &str)] = &[
    ("c1 lock printer", "Acquire a lock, with the default wait timeout and lease"),
    ("c1 lock printer wait 5s lease 10s", "Acquire a lock with the given wait timeout or lease"),
    ("c1 lock printer wait forever", "Acquire a lock without a wait timeout"),
    ("c1 unlock printer", "Release a lock"),
    ("c1 cancel printer", "Cancel a pending lock request"),
    ("c1 write printer hello", "Write to the resource with the lock's fencing token"),
    ("c1 use printer for 300ms", "Lock, work for the given time, write and unlock"),
];

pub const WORKLOADS: &[(&str, &str)] = &[
    ("contended", "locks the printer, works for 300 ms, writes and unlocks"),
    ("steady", "locks the printer, works for 50 ms, writes and unlocks"),
    ("mixed", "locks the printer or the scanner for 20 to 500 ms"),
];

pub fn workload(kind: &str, _client: NodeId, _ordinal: u64, bits: u64) -> Option<Input> {
    let (resource, work) = match kind {
        "contended" => (RESOURCES[0], Span::millis(300)),
        "steady" => (RESOURCES[0], Span::millis(50)),
        "mixed" => (RESOURCES[(bits >> 63) as usize], Span::millis(20 + below(bits << 1, 481))),
        _ => return None,
    };
    Some(Input::Use { resource: Word::from(resource), work })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn inputs_round_trip() {
        for line in [
            "lock printer",
            "lock scanner wait 5s",
            "lock printer wait forever lease 10s",
            "unlock printer",
            "cancel orders",
            "write ledger hello",
            "use printer for 300ms",
        ] {
            assert_eq!(Input::parse(line).expect(line).to_string(), line);
        }
        for invalid in [
            "",
            "lock",
            "lock door",
            "lock printer wait",
            "lock printer 5s",
            "lock printer lease 0s",
            "write printer",
            "use printer",
        ] {
            assert!(Input::parse(invalid).is_err(), "{invalid}");
        }
    }
}
