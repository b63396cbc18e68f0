//! Commands for callers and instances.

use std::fmt;

use text::{Text, text};

use crate::balancer::Policy;

/// The highest request rate of a caller, per second.
pub const MAX_RATE: u64 = 1_000;
const MAX_SLOWDOWN: u64 = 100;

/// An example and a description of every command that [`Input::parse`] accepts.
pub const COMMANDS: &[(&str, &str)] = &[
    ("c1 call", "Caller: send one request"),
    ("c1 rate 100", "Caller: set the requests per second"),
    ("c1 balancer least_outstanding", "Caller: change the load balancing policy"),
    ("i1 slowdown 4", "Instance: multiply its service time; 1 restores it"),
    ("i1 start", "Instance: start and register"),
    ("i1 drain", "Instance: deregister, finish its requests and stop"),
];

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum Input {
    /// Sends one request and records it in the history.
    Call,
    /// Sets the requests per second.
    Rate(u64),
    Start,
    Drain,
    Balancer(Policy),
    /// Multiplies the service time of new requests.
    Slowdown(u64),
}

impl Input {
    /// Parses a command. Returns `None` if it is not one of [`COMMANDS`].
    ///
    /// # Errors
    /// The argument is invalid.
    pub fn parse(text: &str) -> Option<Result<Input, Text>> {
        let words: Vec<&str> = text.split_whitespace().collect();
        Some(match words[..] {
            ["call"] => Ok(Input::Call),
            ["start"] => Ok(Input::Start),
            ["drain"] => Ok(Input::Drain),
            ["rate", rate] => match rate.parse() {
                Ok(rate) if rate <= MAX_RATE => Ok(Input::Rate(rate)),
                _ => Err(text!("invalid rate `{rate}`; expected a number from 0 to {most}", most = MAX_RATE)),
            },
            ["balancer", name] => Policy::parse(name).map(Input::Balancer).ok_or_else(|| {
                text!(
                    "unknown policy `{name}`; expected one of {names}",
                    names = Text::verbatim(Policy::NAMES.join(", "))
                )
            }),
            ["slowdown", factor] => match factor.parse() {
                Ok(factor @ 1..=MAX_SLOWDOWN) => Ok(Input::Slowdown(factor)),
                _ => Err(text!("invalid factor `{factor}`; expected a number from 1 to {most}", most = MAX_SLOWDOWN)),
            },
            _ => return None,
        })
    }
}

impl fmt::Display for Input {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Input::Call => f.write_str("call"),
            Input::Rate(rate) => write!(f, "rate {rate}"),
            Input::Start => f.write_str("start"),
            Input::Drain => f.write_str("drain"),
            Input::Balancer(policy) => write!(f, "balancer {}", policy.name()),
            Input::Slowdown(factor) => write!(f, "slowdown {factor}"),
        }
    }
}
