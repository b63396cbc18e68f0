//! Commands and workloads.

use std::fmt;

use machines::key_value::{Op, workload_op};
use sim::NodeId;
use sim::random::below;
use text::{Text, text};

use super::machine::{KeyValue, Machine};
use super::members::{Change, ChangeStep, parse_server};
use super::{Call, Recovery};

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum Input<M: Machine = KeyValue> {
    Call(Call<M>),
    /// Switches the client to this server.
    UseServer(NodeId),
    /// Orderly shutdown (SIGTERM).
    Stop,
    /// The flags that a server was restarted with.
    Recover(Recovery),
}

impl Input {
    /// Parses a client command.
    ///
    /// # Errors
    /// The text is not a valid command. The message lists valid ones.
    pub fn parse(text: &str) -> Result<Input, Text> {
        let (word, rest) = text.trim().split_once(char::is_whitespace).unwrap_or((text.trim(), ""));
        Ok(match word {
            "use" => Input::UseServer(parse_server(rest.trim())?),
            "transfer" => Input::Call(Call::Transfer(parse_server(rest.trim())?)),
            "member" => Input::Call(Call::Change(Change::parse(rest)?)),
            "local" => {
                let op = Op::parse(rest)?;
                if !op.is_read() {
                    return Err(text!("only reads can be local, as in `local get x`"));
                }
                Input::Call(Call::Local(op))
            }
            _ => Op::parse(text).map(|op| Input::Call(Call::Execute(op))).map_err(|reason| {
                text!("{reason}; other commands: `local get x`, `member add n4`, `transfer n2`, `use n2`")
            })?,
        })
    }
}

impl<M: Machine> fmt::Display for Input<M> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Input::Call(call) => call.fmt(f),
            Input::UseServer(server) => write!(f, "use n{}", server.0 + 1),
            Input::Stop => f.write_str("stop"),
            Input::Recover(recovery) => recovery.fmt(f),
        }
    }
}

/// Commands that read and write the key-value store.
pub const STORE_COMMANDS: &[(&str, &str)] = &[
    ("c1 put x 1", "Write a key"),
    ("c1 get x", "Read a key (linearizable)"),
    ("c1 local get x", "Read from the connected server; the value may be stale"),
    ("c1 delete x", "Delete a key"),
    ("c1 append x a", "Append to a key's value"),
    ("c1 cas x 1 2", "Compare and swap: write 2 if the value is 1"),
];

/// Commands that manage the cluster and the client's connection to it.
pub const CLUSTER_COMMANDS: &[(&str, &str)] = &[
    ("c1 member add n4", "Add a voter, or promote a learner"),
    ("c1 member learn n4", "Add a learner"),
    ("c1 member remove n2", "Remove a member"),
    ("c1 member add n4 remove n1", "Change several members at once (joint consensus)"),
    ("c1 transfer n2", "Transfer leadership"),
    ("c1 use n2", "Connect to another server"),
];

pub const WORKLOADS: &[(&str, &str)] = &[
    ("writes", "writes a new value to one of three keys"),
    ("reads", "reads one of three keys"),
    ("mixed", "half writes, half reads"),
    ("appends", "appends a letter to one of three keys"),
    ("members", "writes, with a membership change as every fourth request"),
    ("local", "reads one of three keys locally, from the connected server"),
    ("roaming", "half writes, half reads, with a change of server as every fourth command"),
];

pub fn workload(kind: &str, client: NodeId, ordinal: u64, bits: u64) -> Option<Input> {
    let offer = |kind| workload_op(kind, below(bits, 3) as usize, bits & 1 == 0, client.0, ordinal);
    let call = match kind {
        "local" => Call::Local(offer("reads")?),
        "members" if ordinal.is_multiple_of(4) => {
            let id = NodeId(below(bits, 5) as u16);
            Call::Change(Change(vec![if bits & 1 == 0 { ChangeStep::AddVoter(id) } else { ChangeStep::Remove(id) }]))
        }
        "roaming" if ordinal.is_multiple_of(4) => return Some(Input::UseServer(NodeId(below(bits, 5) as u16))),
        "roaming" => Call::Execute(offer("mixed")?),
        "members" => Call::Execute(offer("writes")?),
        _ => Call::Execute(offer(kind)?),
    };
    Some(Input::Call(call))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn inputs_round_trip_through_display() {
        let lines =
            ["use n3", "put x 1", "get x", "cas x 1 2", "local get x", "member add n4 remove n1", "transfer n2"];
        for line in lines {
            assert_eq!(Input::parse(line).expect(line).to_string(), line);
        }
        for invalid in ["use", "use c1", "use n0", "elect", "put x", "local put x 1", "member n4", "transfer"] {
            assert!(Input::parse(invalid).is_err(), "{invalid}");
        }
    }
}
