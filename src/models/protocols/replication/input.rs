//! User commands: operations for clients, promotion and demotion for servers.

use std::fmt;

use machines::key_value::{Op, workload_op};
use sim::NodeId;
use sim::random::below;
use text::{Text, text};

/// A command to a node.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum Input {
    /// Client: runs an operation.
    Execute(Op),
    /// Client: sends requests to this server from now on.
    UseServer(NodeId),
    /// Server: becomes the primary in a new epoch.
    Promote,
    /// Server: stops being the primary.
    Demote,
    /// Client: cancels the pending request. Server: stops all pending writes from waiting for backups.
    Cancel,
}

impl Input {
    /// Parses a command in script syntax.
    ///
    /// # Errors
    /// Returns a message that lists the accepted forms.
    pub fn parse(text: &str) -> Result<Input, Text> {
        match text.trim() {
            "promote" => Ok(Input::Promote),
            "demote" => Ok(Input::Demote),
            "cancel" => Ok(Input::Cancel),
            other => match other.strip_prefix("use ") {
                Some(name) => parse_server(name.trim()).map(Input::UseServer),
                None => Op::parse(other)
                    .map(Input::Execute)
                    .map_err(|reason| text!("{reason}; server commands are `promote`, `demote` and `cancel`")),
            },
        }
    }
}

/// Parses a name such as `n2`. Servers come first in the roster, so the name determines the id.
fn parse_server(name: &str) -> Result<NodeId, Text> {
    name.strip_prefix('n')
        .and_then(|number| number.parse::<u16>().ok())
        .and_then(|number| number.checked_sub(1))
        .map(NodeId)
        .ok_or_else(|| text!("unknown server `{name}`; example: `use n2`", name = Text::verbatim(name)))
}

impl fmt::Display for Input {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Input::Execute(op) => op.fmt(f),
            Input::UseServer(server) => write!(f, "use n{}", server.0 + 1),
            Input::Promote => f.write_str("promote"),
            Input::Demote => f.write_str("demote"),
            Input::Cancel => f.write_str("cancel"),
        }
    }
}

pub const COMMANDS: &[(&str, &str)] = &[
    ("c1 put x 1", "Set a key"),
    ("c1 get x", "Read a key"),
    ("c1 delete x", "Delete a key"),
    ("c1 append x 1", "Append to a key's value"),
    ("c1 cas x 1 2", "Compare and swap: set x to 2 if it is 1"),
    ("c1 use n2", "Send requests to this server"),
    ("c1 cancel", "Cancel the pending request; a logged write is not rolled back"),
    ("n2 promote", "Promote a backup to primary"),
    ("n1 demote", "Demote the primary to a backup"),
    ("n1 cancel", "Stop all pending writes from waiting for backups"),
];

pub const WORKLOADS: &[(&str, &str)] = &[
    ("writes", "writes a new value to one of three keys"),
    ("reads", "reads one of three keys"),
    ("mixed", "half writes, half reads"),
    ("appends", "appends a letter to one of three keys"),
];

pub fn workload(kind: &str, client: NodeId, ordinal: u64, bits: u64) -> Option<Input> {
    workload_op(kind, below(bits, 3) as usize, bits & 1 == 0, client.0, ordinal).map(Input::Execute)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn inputs_round_trip() {
        for line in ["promote", "demote", "cancel", "use n3", "put x 1", "get x", "cas x 1 2"] {
            assert_eq!(Input::parse(line).expect(line).to_string(), line);
        }
        for invalid in ["use", "use c1", "use n0", "elect", "put x"] {
            assert!(Input::parse(invalid).is_err(), "{invalid}");
        }
    }
}
