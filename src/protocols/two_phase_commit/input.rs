//! What people say to nodes: a client is asked for a transaction, a participant to vote no or to end what it is in doubt
//! about, a coordinator to give up.

use std::fmt;

use machines::bank::{Account, Transaction};
use sim::NodeId;
use sim::random::{below, fold};
use text::{Text, text};

use super::config::DEDICATED;
use super::message::{Goal, Tx};

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum Input {
    /// To a client: this transaction, coordinated by that server.
    Ask { order: Transaction, via: NodeId },
    /// To a client: do the work of this transaction, and keep it open.
    Begin { order: Transaction, via: NodeId },
    /// To a client: let the open transaction go as far as this.
    Proceed(Goal),
    /// To a client: give the open transaction up.
    Rollback,
    /// To a participant: refuse what you have not promised yet, or else the next.
    VoteNo,
    /// To a coordinator: abort what you have not begun to commit.
    GiveUp,
    /// To a coordinator: end this one so, all have promised. To a participant in doubt: end it so by yourself.
    Settle { tx: Tx, commit: bool },
}

impl Input {
    /// Reads an input as a script says it.
    ///
    /// # Errors
    /// A sentence that says what is understood.
    pub fn parse(text: &str) -> Result<Input, Text> {
        match text.trim() {
            "vote no" => Ok(Input::VoteNo),
            "give up" => Ok(Input::GiveUp),
            other if other.contains(" prepared") => settlement(other),
            "prepare" => Ok(Input::Proceed(Goal::Prepare)),
            "commit" => Ok(Input::Proceed(Goal::Commit)),
            "rollback" => Ok(Input::Rollback),
            other => {
                let (is_begun, other) = match other.strip_prefix("begin ") {
                    Some(order) => (true, order),
                    None => (false, other),
                };
                let (order, via) = match other.split_once(" via ") {
                    Some((order, via)) => (order, server(via.trim())?),
                    None => (other, DEDICATED),
                };
                let order = Transaction::parse(order).map_err(|why| {
                    text!("{why} (prefix `begin` to keep it open); server commands are `vote no`, `give up` and `commit prepared tx1`")
                })?;
                Ok(if is_begun { Input::Begin { order, via } } else { Input::Ask { order, via } })
            }
        }
    }
}

fn settlement(text: &str) -> Result<Input, Text> {
    let tx = |number: &str| number.parse().ok().filter(|number| *number > 0).map(Tx);
    let words: Vec<&str> = text.split_whitespace().collect();
    let found = match words[..] {
        [verb @ ("commit" | "rollback"), "prepared", name] => {
            // Before, a transaction was called `T1`.
            name.strip_prefix("tx")
                .or_else(|| name.strip_prefix('T'))
                .and_then(tx)
                .map(|tx| Input::Settle { tx, commit: verb == "commit" })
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

/// The dedicated coordinator comes first in the roster, then the participants, so that a name tells the place.
fn server(name: &str) -> Result<NodeId, Text> {
    let place = name.strip_prefix('n').and_then(|number| number.parse::<u16>().ok());
    match (name, place) {
        ("t1", _) => Ok(DEDICATED),
        (_, Some(number)) if number > 0 => Ok(NodeId(number)),
        _ => Err(text!("unknown server `{name}`: expected `via t1` or `via n2`", name = Text::verbatim(name))),
    }
}

impl fmt::Display for Input {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Input::Ask { order, via: DEDICATED } => order.fmt(f),
            Input::Ask { order, via } => write!(f, "{order} via n{}", via.0),
            Input::Begin { order, via: DEDICATED } => write!(f, "begin {order}"),
            Input::Begin { order, via } => write!(f, "begin {order} via n{}", via.0),
            Input::Proceed(Goal::Work) => f.write_str("begin"),
            Input::Proceed(Goal::Prepare) => f.write_str("prepare"),
            Input::Proceed(Goal::Commit) => f.write_str("commit"),
            Input::Rollback => f.write_str("rollback"),
            Input::VoteNo => f.write_str("vote no"),
            Input::GiveUp => f.write_str("give up"),
            Input::Settle { tx, commit: true } => write!(f, "commit prepared {tx}"),
            Input::Settle { tx, commit: false } => write!(f, "rollback prepared {tx}"),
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
    let draw = |purpose: u64, bound: u64| below(fold(&[bits, purpose]), bound);
    let first = draw(1, ACCOUNTS);
    let second = (first + 1 + draw(2, ACCOUNTS - 1)) % ACCOUNTS;
    let (from, to) = (Account(first as u8), Account(second as u8));
    let transfer = Transaction::Transfer { from, to, amount: 1 + draw(3, 20) as i64 };
    let read = Transaction::Read(vec![from, to]);
    let value = (ordinal % 1_000) as i64;
    let write = Transaction::Write { values: vec![(from, value), (to, value + 1)], read: Vec::new() };
    let update = Transaction::Write { values: vec![(from, value)], read: vec![to] };
    let third = Account(((first + 2) % ACCOUNTS) as u8);
    let next = Account(((first + 1) % ACCOUNTS) as u8);
    let order = match (kind, draw(4, 10)) {
        ("wide", _) => {
            Transaction::Write { values: vec![(from, value), (next, value + 1), (third, value + 2)], read: Vec::new() }
        }
        ("transfers", _) | ("mixed", 0..=5) => transfer,
        ("reads", _) | ("mixed", 6..=7) => read,
        ("mixed", 8) => update,
        ("writes" | "mixed", _) => write,
        _ => return None,
    };
    Some(Input::Ask { order, via: DEDICATED })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn inputs_print_as_they_are_read() {
        let right = [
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
        for line in right {
            assert_eq!(Input::parse(line).expect(line).to_string(), line);
        }
        assert_eq!(Input::parse("read a via t1").expect("t1").to_string(), "read a");
        let wrong = [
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
        for wrong in wrong {
            assert!(Input::parse(wrong).is_err(), "{wrong}");
        }
    }
}
