//! The lock table as a replicated state machine. Each log entry carries its rules, so that all replicas use the same
//! ones. Snapshots are lines of text.

use std::fmt::{self, Write as _};

use text::Inspect;

use super::{Grant, Lock, LockTable, Op, Outcome, RequestId, RequestStatus, Rules, Waiter};
use crate::key_value::Word;
use crate::{Machine, OpSummary};

/// A log entry: an operation and the rules for applying it.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Inspect)]
pub struct Entry {
    pub op: Op,
    pub rules: Rules,
}

/// The outcomes of one operation, in order.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Inspect)]
pub struct Outcomes(pub Vec<Outcome>);

impl fmt::Display for Op {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Op::Acquire { request, resource, .. } => write!(f, "acquire {resource} {request}"),
            Op::Accept { request, resource, token } => write!(f, "accept {resource} {request} #{token}"),
            Op::Release { request, resource, token } => write!(f, "release {resource} {request} #{token}"),
            Op::Cancel { request, resource } => write!(f, "cancel {resource} {request}"),
            Op::Confirm { upto } => write!(f, "confirm {upto}"),
            Op::TimeOut { request, resource } => write!(f, "time out {resource} {request}"),
            Op::Expire { request, resource, token } => write!(f, "expire {resource} {request} #{token}"),
            Op::ExpireOffer { request, resource, token } => write!(f, "pass {resource} {request} #{token}"),
            Op::Seize { request, resource } => write!(f, "seize {resource} {request}"),
        }
    }
}

impl fmt::Display for Entry {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        self.op.fmt(f)
    }
}

impl fmt::Display for Outcomes {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{} outcomes", self.0.len())
    }
}

impl Machine for LockTable {
    type Op = Entry;
    type Response = Outcomes;

    fn apply(&mut self, Entry { op, rules }: &Entry) -> Outcomes {
        Outcomes(LockTable::apply(self, op, *rules).0)
    }

    fn summarize(entry: &Entry) -> OpSummary {
        match &entry.op {
            Op::Acquire { resource, .. } | Op::Seize { resource, .. } => OpSummary::Lock { name: resource.to_string() },
            Op::Release { resource, .. } => OpSummary::Unlock { name: resource.to_string() },
            Op::Accept { .. } => OpSummary::Other("accept"),
            Op::Cancel { .. } | Op::TimeOut { .. } => OpSummary::Other("cancel"),
            Op::Expire { .. } | Op::ExpireOffer { .. } => OpSummary::Other("expire"),
            Op::Confirm { .. } => OpSummary::None,
        }
    }

    /// Every operation may change the table.
    fn is_read(_op: &Entry) -> bool {
        false
    }

    fn read(&self, _op: &Entry) -> Outcomes {
        Outcomes::default()
    }

    /// FNV-1a over the snapshot.
    fn digest(&self) -> u64 {
        let fold = |state: u64, byte: u8| (state ^ u64::from(byte)).wrapping_mul(0x0000_0100_0000_01b3);
        self.encode().into_iter().fold(0xcbf2_9ce4_8422_2325, fold)
    }

    fn encode(&self) -> Vec<u8> {
        let mut text = format!("tokens {}\n", self.last_token);
        for (resource, Lock { grant, queue }) in &self.locks {
            let _ = writeln!(text, "lock {resource}");
            if let Some(Grant { request, token, lease, is_held }) = grant {
                let _ = writeln!(text, "grant {} {token} {lease} {is_held}", encode_id(*request));
            }
            for Waiter { request, wait, lease } in queue {
                let wait = wait.map_or("-".to_owned(), |wait| wait.to_string());
                let _ = writeln!(text, "ticket {} {wait} {lease}", encode_id(*request));
            }
        }
        for (request, status) in &self.statuses {
            let _ = writeln!(text, "fate {} {}", encode_id(*request), status_code(*status));
        }
        for request in self.confirmed.values() {
            let _ = writeln!(text, "floor {}", encode_id(*request));
        }
        text.into_bytes()
    }

    fn decode(bytes: &[u8]) -> LockTable {
        let mut table = LockTable::default();
        let mut resource: Option<Word> = None;
        for line in String::from_utf8_lossy(bytes).lines() {
            let words: Vec<&str> = line.split(' ').collect();
            if table.decode_line(&words, &mut resource).is_none() {
                break;
            }
        }
        table
    }
}

impl LockTable {
    /// Parses one line of a snapshot. Returns `None` if it is corrupt.
    fn decode_line(&mut self, words: &[&str], resource: &mut Option<Word>) -> Option<()> {
        match *words {
            ["tokens", tokens] => self.last_token = tokens.parse().ok()?,
            ["lock", name] => {
                *resource = Some(Word::from(name));
                self.locks.entry(Word::from(name)).or_default();
            }
            ["grant", request, token, lease, is_held] => {
                let request = decode_id(request)?;
                let (token, lease) = (token.parse().ok()?, lease.parse().ok()?);
                let grant = Grant { request, token, lease, is_held: is_held.parse().ok()? };
                self.locks.get_mut(resource.as_ref()?)?.grant = Some(grant);
            }
            ["ticket", request, wait, lease] => {
                let wait = if wait == "-" { None } else { Some(wait.parse().ok()?) };
                let waiter = Waiter { request: decode_id(request)?, wait, lease: lease.parse().ok()? };
                self.locks.get_mut(resource.as_ref()?)?.queue.push_back(waiter);
            }
            ["fate", request, status] => {
                let status = STATUSES.get(status.parse::<usize>().ok()?)?;
                self.statuses.insert(decode_id(request)?, *status);
            }
            ["floor", request] => {
                let request = decode_id(request)?;
                self.confirmed.insert(request.client, request);
            }
            _ => return None,
        }
        Some(())
    }
}

const STATUSES: [RequestStatus; 6] = [
    RequestStatus::Waiting,
    RequestStatus::Granted,
    RequestStatus::Released,
    RequestStatus::TimedOut,
    RequestStatus::Cancelled,
    RequestStatus::Lost,
];

fn status_code(status: RequestStatus) -> u8 {
    STATUSES.iter().position(|known| *known == status).unwrap_or_default() as u8
}

fn encode_id(RequestId { client, incarnation, number }: RequestId) -> String {
    format!("{client}.{incarnation}.{number}")
}

fn decode_id(text: &str) -> Option<RequestId> {
    let mut parts = text.split('.');
    let client = parts.next()?.parse().ok()?;
    let incarnation = parts.next()?.parse().ok()?;
    let number = parts.next()?.parse().ok()?;
    parts.next().is_none().then_some(RequestId { client, incarnation, number })
}

#[cfg(test)]
mod tests {
    use super::*;

    fn request(client: u16, number: u32) -> RequestId {
        RequestId { client, incarnation: 2, number }
    }

    /// Returns a table that uses every kind of snapshot line.
    fn table() -> LockTable {
        let mut table = LockTable::default();
        let acquire = |client, number, resource: &str, wait| Op::Acquire {
            request: request(client, number),
            resource: resource.into(),
            wait,
            lease: 5_000,
        };
        for op in [
            acquire(0, 1, "printer", None),
            Op::Accept { request: request(0, 1), resource: "printer".into(), token: 1 },
            acquire(1, 1, "printer", Some(70)),
            acquire(2, 4, "printer", None),
            acquire(2, 5, "scanner", None),
            Op::Cancel { request: request(3, 9), resource: "scanner".into() },
            Op::TimeOut { request: request(1, 1), resource: "printer".into() },
            Op::Confirm { upto: request(3, 8) },
        ] {
            Machine::apply(&mut table, &Entry { op, rules: Rules::default() });
        }
        table
    }

    #[test]
    fn snapshots_round_trip() {
        let table = table();
        let bytes = table.encode();
        assert_eq!(LockTable::decode(&bytes), table, "{}", String::from_utf8_lossy(&bytes));
        assert_eq!(LockTable::decode(&bytes).digest(), table.digest());
        assert_eq!(LockTable::decode(&LockTable::default().encode()), LockTable::default());
    }

    #[test]
    fn truncation_or_corruption_changes_the_digest() {
        let table = table();
        let bytes = table.encode();
        for end in 0..bytes.len() - 1 {
            assert_ne!(LockTable::decode(&bytes[..end]).digest(), table.digest(), "cut at {end}");
        }
        for index in 0..bytes.len() {
            let mut damaged = bytes.clone();
            damaged[index] ^= 1;
            assert_ne!(LockTable::decode(&damaged).digest(), table.digest(), "at {index}");
        }
    }
}
