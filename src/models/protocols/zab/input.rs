//! Client commands and workloads.

use std::fmt;

use machines::key_value::{Op, workload_op};
use sim::NodeId;
use sim::random::below;
use text::{Text, text};

use super::Call;
use super::change::{Change, parse_server};
use super::machine::{KeyValue, Machine};

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum Input<M: Machine = KeyValue> {
    Call(Call<M>),
    /// Switches to this server.
    UseServer(NodeId),
}

impl Input {
    /// Parses a client command.
    ///
    /// # Errors
    /// The text is not a valid command. The message lists valid ones.
    pub fn parse(text: &str) -> Result<Input, Text> {
        let (word, rest) = text.trim().split_once(char::is_whitespace).unwrap_or((text.trim(), ""));
        Ok(match word {
            "sync" if rest.is_empty() => Input::Call(Call::Sync),
            "use" => Input::UseServer(parse_server(rest.trim())?),
            "reconfig" => Input::Call(Call::Reconfig(Change::parse(rest)?)),
            _ => Op::parse(text)
                .map(|op| Input::Call(Call::Op(op)))
                .map_err(|reason| text!("{reason}; other commands are `sync`, `reconfig add n4` and `use n2`"))?,
        })
    }
}

impl<M: Machine> fmt::Display for Input<M> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Input::Call(call) => call.fmt(f),
            Input::UseServer(server) => write!(f, "use n{}", server.0 + 1),
        }
    }
}

/// The membership commands, which systems built on Zab accept too.
pub const RECONFIG_COMMANDS: &[(&str, &str)] = &[
    ("c1 reconfig add n4", "Add a voting server"),
    ("c1 reconfig observe n4", "Add an observer, or turn a voter into one"),
    ("c1 reconfig remove n2", "Remove a server"),
    ("c1 reconfig -v 1:3 add n4 remove n2", "Make several changes at once, only if the config version matches"),
];

pub const COMMANDS: &[(&str, &str)] = &[
    ("c1 put x 1", "Write a value"),
    ("c1 get x", "Read from the client's server; the value may be stale"),
    ("c1 delete x", "Delete a key"),
    ("c1 append x 1", "Append to a value"),
    ("c1 cas x 1 2", "Compare and set: write 2 if the value is 1"),
    ("c1 sync", "Wait until the client's server has caught up with the leader"),
    ("c1 use n2", "Connect to another server"),
];

pub const WORKLOADS: &[(&str, &str)] = &[
    ("writes", "writes a new value to one of three keys"),
    ("reads", "reads one of three keys from the client's server"),
    ("mixed", "half writes, half reads"),
    ("appends", "appends to one of three keys"),
    ("synced", "alternates sync with a read of one of three keys"),
    ("members", "writes, with a reconfig as every fourth request"),
];

pub fn workload(kind: &str, client: NodeId, ordinal: u64, bits: u64) -> Option<Input> {
    let kind = match kind {
        "synced" if ordinal.is_multiple_of(2) => return Some(Input::Call(Call::Sync)),
        "synced" => "reads",
        "members" if ordinal.is_multiple_of(4) => return Some(Input::Call(Call::Reconfig(Change::random(bits)))),
        "members" => "writes",
        other => other,
    };
    let op = workload_op(kind, below(bits, 3) as usize, bits & 1 == 0, client.0, ordinal)?;
    Some(Input::Call(Call::Op(op)))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn inputs_round_trip_through_display() {
        for line in ["sync", "use n3", "put x 1", "get x", "cas x 1 2", "reconfig -v 1:3 add n4 remove n2 observe n1"] {
            assert_eq!(Input::parse(line).expect(line).to_string(), line);
        }
        for invalid in
            ["use", "use c1", "use n0", "elect", "put x", "reconfig", "reconfig add", "reconfig -v add n4", "sync x"]
        {
            assert!(Input::parse(invalid).is_err(), "{invalid}");
        }
    }
}
