//! User commands: transactions for clients, and operator interventions for servers.

use std::fmt;

use machines::bank::{Account, Transaction};
use sim::NodeId;
use sim::random::{below, fold};
use text::{Text, text};

use super::config::DEDICATED_COORDINATOR;
use super::message::{Goal, TxId};

/// A command to a node.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum Input {
    /// Client: runs and commits a transaction, coordinated by `via`.
    Execute { order: Transaction, via: NodeId },
    /// Client: executes a transaction and keeps it open.
    Begin { order: Transaction, via: NodeId },
    /// Client: prepares or commits the open transaction.
    Proceed(Goal),
    /// Client: rolls back the open transaction.
    Rollback,
    /// Participant: votes no on all unprepared transactions, or else on the next one.
    VoteNo,
    /// Coordinator: aborts its undecided transactions.
    Abort,
    /// Coordinator: decides a prepared transaction. In-doubt participant: makes a heuristic decision.
    Resolve { tx: TxId, commit: bool },
}

impl Input {
    /// Parses a command in script syntax.
    ///
    /// # Errors
    /// Returns a message that lists the accepted forms.
    pub fn parse(text: &str) -> Result<Input, Text> {
        match text.trim() {
            "vote no" => Ok(Input::VoteNo),
            "give up" => Ok(Input::Abort),
            other if other.contains(" prepared") => parse_resolve(other),
            "prepare" => Ok(Input::Proceed(Goal::Prepare)),
            "commit" => Ok(Input::Proceed(Goal::Commit)),
            "rollback" => Ok(Input::Rollback),
            other => {
                let (is_open, other) = match other.strip_prefix("begin ") {
                    Some(order) => (true, order),
                    None => (false, other),
                };
                let (order, via) = match other.split_once(" via ") {
                    Some((order, via)) => (order, parse_server(via.trim())?),
                    None => (other, DEDICATED_COORDINATOR),
                };
                let order = Transaction::parse(order).map_err(|reason| {
                    text!("{reason} (prefix `begin` to keep it open); server commands are `vote no`, `give up` and `commit prepared tx1`")
                })?;
                Ok(if is_open { Input::Begin { order, via } } else { Input::Execute { order, via } })
            }
        }
    }
}

fn parse_resolve(text: &str) -> Result<Input, Text> {
    let tx = |number: &str| number.parse().ok().filter(|number| *number > 0).map(TxId);
    let words: Vec<&str> = text.split_whitespace().collect();
    let found = match words[..] {
        [verb @ ("commit" | "rollback"), "prepared", name] => {
            // Old scripts write `T1` for `tx1`.
            name.strip_prefix("tx")
                .or_else(|| name.strip_prefix('T'))
                .and_then(tx)
                .map(|tx| Input::Resolve { tx, commit: verb == "commit" })
        }
        _ => None,
    };
    found.ok_or_else(|| {
        text!(
            "invalid command `{text}`: expected `commit prepared tx1` or `rollback prepared tx1`",
            text = Text::verbatim(text)
        )
    })
}

/// Parses `t1` or a name such as `n2`. The dedicated coordinator is node 0, so the name determines the id.
fn parse_server(name: &str) -> Result<NodeId, Text> {
    let index = name.strip_prefix('n').and_then(|number| number.parse::<u16>().ok());
    match (name, index) {
        ("t1", _) => Ok(DEDICATED_COORDINATOR),
        (_, Some(number)) if number > 0 => Ok(NodeId(number)),
        _ => Err(text!("unknown server `{name}`: expected `via t1` or `via n2`", name = Text::verbatim(name))),
    }
}

impl fmt::Display for Input {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Input::Execute { order, via: DEDICATED_COORDINATOR } => order.fmt(f),
            Input::Execute { order, via } => write!(f, "{order} via n{}", via.0),
            Input::Begin { order, via: DEDICATED_COORDINATOR } => write!(f, "begin {order}"),
            Input::Begin { order, via } => write!(f, "begin {order} via n{}", via.0),
            Input::Proceed(Goal::Work) => f.write_str("begin"),
            Input::Proceed(Goal::Prepare) => f.write_str("prepare"),
            Input::Proceed(Goal::Commit) => f.write_str("commit"),
            Input::Rollback => f.write_str("rollback"),
            Input::VoteNo => f.write_str("vote no"),
            Input::Abort => f.write_str("give up"),
            Input::Resolve { tx, commit: true } => write!(f, "commit prepared {tx}"),
            Input::Resolve { tx, commit: false } => write!(f, "rollback prepared {tx}"),
        }
    }
}

pub const COMMANDS: &[(&str, &str)] = &[
    ("c1 transfer a b 30", "Transfer 30 from account a to account b"),
    ("c1 write a 1 b 2", "Set several accounts in one transaction"),
    ("c1 write a 1 read b", "Write and read in one transaction"),
    ("c1 read a b", "Read several accounts in one transaction"),
    ("c1 transfer a b 30 via n2", "Use this server as the coordinator"),
    ("c1 begin transfer a b 30", "Execute a transaction and keep it open"),
    ("c1 prepare", "Run phase one of the open transaction"),
    ("c1 commit", "Commit the open transaction"),
    ("c1 rollback", "Roll back the open transaction"),
    ("n2 vote no", "Vote no on all unprepared transactions, or else on the next one"),
    ("t1 give up", "Abort this coordinator's undecided transactions"),
    ("n1 commit prepared tx1", "Commit a prepared transaction; on a participant, a heuristic decision"),
    ("n1 rollback prepared tx1", "Roll back a prepared transaction; on a participant, a heuristic decision"),
];

pub const WORKLOADS: &[(&str, &str)] = &[
    ("transfers", "transfers a small amount between two of six accounts"),
    ("writes", "sets two of six accounts"),
    ("reads", "reads two of six accounts"),
    ("mixed", "mostly transfers, with some reads and writes"),
    ("wide", "sets three adjacent accounts out of six"),
];

const ACCOUNTS: u64 = 6;

pub fn workload(kind: &str, _client: NodeId, ordinal: u64, bits: u64) -> Option<Input> {
    let sample = |purpose: u64, bound: u64| below(fold(&[bits, purpose]), bound);
    let first = sample(1, ACCOUNTS);
    let second = (first + 1 + sample(2, ACCOUNTS - 1)) % ACCOUNTS;
    let (from, to) = (Account(first as u8), Account(second as u8));
    let transfer = Transaction::Transfer { from, to, amount: 1 + sample(3, 20) as i64 };
    let read = Transaction::Read(vec![from, to]);
    let value = (ordinal % 1_000) as i64;
    let write = Transaction::Write { values: vec![(from, value), (to, value + 1)], read: Vec::new() };
    let update = Transaction::Write { values: vec![(from, value)], read: vec![to] };
    let third = Account(((first + 2) % ACCOUNTS) as u8);
    let next = Account(((first + 1) % ACCOUNTS) as u8);
    let order = match (kind, sample(4, 10)) {
        ("wide", _) => {
            Transaction::Write { values: vec![(from, value), (next, value + 1), (third, value + 2)], read: Vec::new() }
        }
        ("transfers", _) | ("mixed", 0..=5) => transfer,
        ("reads", _) | ("mixed", 6..=7) => read,
        ("mixed", 8) => update,
        ("writes" | "mixed", _) => write,
        _ => return None,
    };
    Some(Input::Execute { order, via: DEDICATED_COORDINATOR })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn inputs_round_trip() {
        let valid = [
            "vote no",
            "give up",
            "commit prepared tx1",
            "rollback prepared tx12",
            "begin transfer a b 30",
            "begin read a via n2",
            "prepare",
            "commit",
            "rollback",
            "transfer a b 30",
            "write a 1 b 2 via n2",
            "write a 1 read b",
            "read a b",
        ];
        for line in valid {
            assert_eq!(Input::parse(line).expect(line).to_string(), line);
        }
        assert_eq!(Input::parse("read a via t1").expect("t1").to_string(), "read a");
        let invalid = [
            "vote yes",
            "give",
            "commit prepared",
            "commit prepared tx0",
            "commit prepared 1",
            "abort prepared tx1",
            "begin",
            "begin commit",
            "read a via",
            "read a via c1",
            "read a via n0",
            "read a via n",
        ];
        for invalid in invalid {
            assert!(Input::parse(invalid).is_err(), "{invalid}");
        }
    }
}
