//! A key-value store: the state machine that most protocols here replicate.

use std::fmt;
use std::sync::Arc;

use litemap::LiteMap;
use text::{Inspect, Text, text};

use crate::OpSummary;

/// A key or a value. It contains no whitespace.
pub type Word = Arc<str>;

#[derive(Clone, Debug, PartialEq, Eq, Hash, Inspect)]
pub enum Op {
    Get {
        key: Word,
    },
    Put {
        key: Word,
        value: Word,
    },
    Delete {
        key: Word,
    },
    /// Appends to the value, or creates the key.
    Append {
        key: Word,
        value: Word,
    },
    /// Compare-and-set.
    Cas {
        key: Word,
        expected: Word,
        value: Word,
    },
}

#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Inspect)]
pub enum Response {
    #[default]
    Ok,
    /// The value that was read.
    Value(Word),
    /// The key does not exist.
    Absent,
    /// A compare-and-set found this value instead of the expected one.
    Differs(Word),
}

#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Inspect)]
pub struct KeyValue {
    entries: LiteMap<Word, Word>,
    /// The sum of the entries' digests, updated incrementally.
    digest: u64,
}

impl Op {
    pub fn is_read(&self) -> bool {
        matches!(self, Op::Get { .. })
    }

    pub fn key(&self) -> &Word {
        match self {
            Op::Get { key }
            | Op::Put { key, .. }
            | Op::Delete { key }
            | Op::Append { key, .. }
            | Op::Cas { key, .. } => key,
        }
    }

    /// Parses the script syntax, such as `put x 1`.
    ///
    /// # Errors
    /// A message that lists the valid forms.
    pub fn parse(text: &str) -> Result<Op, Text> {
        let words: Vec<&str> = text.split_whitespace().collect();
        let word = |index: usize| Word::from(words[index]);
        match (words.first().copied().unwrap_or_default(), words.len()) {
            ("get", 2) => Ok(Op::Get { key: word(1) }),
            ("put", 3) => Ok(Op::Put { key: word(1), value: word(2) }),
            ("delete", 2) => Ok(Op::Delete { key: word(1) }),
            ("append", 3) => Ok(Op::Append { key: word(1), value: word(2) }),
            ("cas", 4) => Ok(Op::Cas { key: word(1), expected: word(2), value: word(3) }),
            _ => Err(text!(
                "invalid operation `{text}`: expected `get x`, `put x 1`, `delete x`, `append x 1` or `cas x 1 2`"
            )),
        }
    }
}

/// The keys of a workload.
const KEYS: [&str; 3] = ["x", "y", "z"];

/// Generates a client's `ordinal`-th operation on one of three keys; `None` for an unknown workload. Put values are unique
/// within a run, so that a history shows which write a read observed.
pub fn workload_op(kind: &str, key: usize, reads: bool, client: u16, ordinal: u64) -> Option<Op> {
    let key = Word::from(KEYS[key % KEYS.len()]);
    let letter = char::from(b'a' + (client % 26) as u8);
    let value = Word::from(format!("{letter}{ordinal}"));
    Some(match kind {
        "writes" => Op::Put { key, value },
        "reads" => Op::Get { key },
        "mixed" if reads => Op::Get { key },
        "mixed" => Op::Put { key, value },
        "appends" => Op::Append { key, value: Word::from(letter.to_string()) },
        _ => return None,
    })
}

impl fmt::Display for Op {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Op::Get { key } => write!(f, "get {key}"),
            Op::Put { key, value } => write!(f, "put {key} {value}"),
            Op::Delete { key } => write!(f, "delete {key}"),
            Op::Append { key, value } => write!(f, "append {key} {value}"),
            Op::Cas { key, expected, value } => write!(f, "cas {key} {expected} {value}"),
        }
    }
}

impl Response {
    /// Formats the response for users.
    pub fn text(&self) -> Text {
        match self {
            Response::Ok => text!("ok"),
            Response::Value(value) => Text::data(value),
            Response::Absent => text!("not found"),
            Response::Differs(value) => text!("mismatch, found {value}"),
        }
    }
}

impl fmt::Display for Response {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        self.text().fmt(f)
    }
}

impl super::Machine for KeyValue {
    type Op = Op;
    type Response = Response;

    fn apply(&mut self, op: &Op) -> Response {
        self.apply(op)
    }

    fn is_read(op: &Op) -> bool {
        op.is_read()
    }

    fn read(&self, op: &Op) -> Response {
        self.read(op.key())
    }

    fn summarize(op: &Op) -> OpSummary {
        match op {
            Op::Get { .. } => OpSummary::None,
            Op::Put { key, value } | Op::Cas { key, value, .. } => OpSummary::put(key, value),
            Op::Append { key, value } => OpSummary::Append { key: key.to_string(), value: value.to_string() },
            Op::Delete { key } => OpSummary::Delete { key: key.to_string() },
        }
    }

    fn response_text(response: &Response) -> Text {
        response.text()
    }

    fn digest(&self) -> u64 {
        self.digest()
    }

    fn encode(&self) -> Vec<u8> {
        self.encode()
    }

    fn decode(bytes: &[u8]) -> KeyValue {
        KeyValue::decode(bytes)
    }
}

impl KeyValue {
    pub fn apply(&mut self, op: &Op) -> Response {
        match op {
            Op::Get { key } => self.read(key),
            Op::Put { key, value } => {
                self.put(key, value);
                Response::Ok
            }
            Op::Delete { key } => {
                if let Some(old) = self.entries.remove(key) {
                    self.digest = self.digest.wrapping_sub(pair_digest(key, &old));
                    Response::Ok
                } else {
                    Response::Absent
                }
            }
            Op::Append { key, value } => {
                let old = self.entries.get(key).map_or("", |old| old);
                let longer = Word::from(format!("{old}{value}"));
                self.put(key, &longer);
                Response::Ok
            }
            Op::Cas { key, expected, value } => match self.entries.get(key) {
                Some(present) if present == expected => {
                    self.put(key, value);
                    Response::Ok
                }
                Some(present) => Response::Differs(Arc::clone(present)),
                None => Response::Absent,
            },
        }
    }

    pub fn read(&self, key: &str) -> Response {
        self.entries.get(key).map_or(Response::Absent, |value| Response::Value(Arc::clone(value)))
    }

    fn put(&mut self, key: &Word, value: &Word) {
        if let Some(old) = self.entries.insert(Arc::clone(key), Arc::clone(value)) {
            self.digest = self.digest.wrapping_sub(pair_digest(key, &old));
        }
        self.digest = self.digest.wrapping_add(pair_digest(key, value));
    }

    /// Returns a hash that depends only on the contents and is the same on every platform.
    pub fn digest(&self) -> u64 {
        self.digest
    }

    pub fn len(&self) -> u64 {
        self.entries.len() as u64
    }

    pub fn is_empty(&self) -> bool {
        self.entries.is_empty()
    }

    pub fn iter(&self) -> impl Iterator<Item = (&Word, &Word)> {
        self.entries.iter()
    }

    /// Serializes the store as one `key value` line per entry.
    pub fn encode(&self) -> Vec<u8> {
        let mut bytes = Vec::new();
        for (key, value) in &self.entries {
            for (word, end) in [(key, b' '), (value, b'\n')] {
                bytes.extend_from_slice(word.as_bytes());
                bytes.push(end);
            }
        }
        bytes
    }

    /// Parses the output of [`KeyValue::encode`], ignoring an incomplete last line.
    pub fn decode(bytes: &[u8]) -> KeyValue {
        let mut store = KeyValue::default();
        let whole = bytes.iter().rposition(|&b| b == b'\n').map_or(0, |end| end + 1);
        for line in String::from_utf8_lossy(&bytes[..whole]).lines() {
            if let Some((key, value)) = line.split_once(' ') {
                store.put(&key.into(), &value.into());
            }
        }
        store
    }
}

/// FNV-1a over the entry, with a final mix so that sums of digests do not cancel.
fn pair_digest(key: &str, value: &str) -> u64 {
    let mut state: u64 = 0xcbf2_9ce4_8422_2325;
    for byte in key.bytes().chain([b' ']).chain(value.bytes()) {
        state = (state ^ u64::from(byte)).wrapping_mul(0x0000_0100_0000_01b3);
    }
    state = (state ^ (state >> 32)).wrapping_mul(0xd6e8_feb8_6659_fd93);
    state ^ (state >> 32)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn operations_parse_print_and_apply() {
        let mut store = KeyValue::default();
        for (line, response) in [
            ("get x", "not found"),
            ("put x 1", "ok"),
            ("get x", "1"),
            ("append x 2", "ok"),
            ("get x", "12"),
            ("cas x 1 5", "mismatch, found 12"),
            ("cas x 12 5", "ok"),
            ("get x", "5"),
            ("delete x", "ok"),
            ("delete x", "not found"),
            ("cas x 5 6", "not found"),
            ("append y 3", "ok"),
            ("get y", "3"),
        ] {
            let op = Op::parse(line).expect(line);
            assert_eq!(op.to_string(), line);
            assert_eq!(store.apply(&op).to_string(), response, "{line}");
        }
        for invalid in ["", "put x", "get", "push x 1", "put x 1 2"] {
            assert!(Op::parse(invalid).is_err(), "{invalid}");
        }
    }

    #[test]
    fn the_digest_depends_only_on_the_state() {
        let run = |lines: &[&str]| {
            let mut store = KeyValue::default();
            for line in lines {
                store.apply(&Op::parse(line).expect(line));
            }
            store
        };
        let direct = run(&["put x 1", "put y 2"]);
        let indirect = run(&["put y 7", "put z 1", "delete z", "append x 1", "put y 2"]);
        assert_eq!((direct.digest(), &direct), (indirect.digest(), &indirect));
        assert_ne!(direct.digest(), run(&["put x 2", "put y 1"]).digest());
    }

    #[test]
    fn snapshots_round_trip_and_tolerate_truncation() {
        let mut store = KeyValue::default();
        for line in ["put apple 1", "put pear 22", "put plum 333"] {
            store.apply(&Op::parse(line).expect(line));
        }
        let bytes = store.encode();
        assert_eq!(KeyValue::decode(&bytes), store);
        assert_eq!(KeyValue::decode(&bytes[..bytes.len() - 1]).len(), 2);
        assert!(KeyValue::decode(b"app").is_empty());
    }
}
