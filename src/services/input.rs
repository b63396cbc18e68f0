//! What a person can ask of callers and instances.

use std::fmt;

use text::{Text, text};

/// Calls a second that a caller makes at most.
pub const FASTEST: u64 = 1_000;

/// An example and a description of every command that [`Input::parse`] accepts.
pub const COMMANDS: &[(&str, &str)] = &[
    ("c1 call", "Caller: send one request"),
    ("c1 rate 100", "Caller: set the requests per second"),
    ("i1 start", "Instance: start and register"),
    ("i1 drain", "Instance: deregister, finish its requests and stop"),
];

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum Input {
    /// One call, which the history has.
    Call,
    /// So many calls a second from now on.
    Rate(u64),
    Start,
    Drain,
}

impl Input {
    /// Reads what is asked; none if it is for others.
    ///
    /// # Errors
    /// A sentence that says what is understood.
    pub fn parse(text: &str) -> Option<Result<Input, Text>> {
        let words: Vec<&str> = text.split_whitespace().collect();
        Some(match words[..] {
            ["call"] => Ok(Input::Call),
            ["start"] => Ok(Input::Start),
            ["drain"] => Ok(Input::Drain),
            ["rate", rate] => match rate.parse() {
                Ok(rate) if rate <= FASTEST => Ok(Input::Rate(rate)),
                _ => Err(text!("invalid rate `{rate}`; expected a number from 0 to {most}", most = FASTEST)),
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
        }
    }
}
