//! The data that the stage draws at a node.

use std::fmt::Display;

use machines::fence::Fence;
use machines::key_value::{KeyValue, Response};
use machines::{Machine, OpSummary};
use sim::NodeId;
use text::{Text, text};

use crate::{Datum, MAX_DATA};

const MAX_KEY_CHARS: usize = 8;
const MAX_VALUE_CHARS: usize = 14;

/// The number of entries at the end of a log that count as recent.
pub const RECENT_ENTRIES: u64 = 48;

impl Datum {
    /// The value of a key that a node does not have.
    pub const ABSENT: &str = "–";

    /// Creates an item, and shortens a key or value that is too long to draw.
    pub fn new(key: impl Display, value: impl Display) -> Datum {
        Datum::labelled(Text::verbatim(elide(&key.to_string(), MAX_KEY_CHARS)), value)
    }

    /// Like [`Datum::new`], with a word that is translated instead of a key from the user's data.
    pub fn labelled(key: Text, value: impl Display) -> Datum {
        Datum { key, value: elide(&value.to_string(), MAX_VALUE_CHARS) }
    }

    /// Formats a list as a value: `c1 c2`, or `×7` if it is too long. The order of `items` does not matter.
    pub fn list(items: impl IntoIterator<Item: Display>) -> String {
        let mut items: Vec<String> = items.into_iter().map(|item| item.to_string()).collect();
        items.sort();
        let joined = items.join(" ");
        match items.len() {
            0 => Datum::ABSENT.to_owned(),
            count @ 2.. if joined.chars().count() > MAX_VALUE_CHARS => format!("×{count}"),
            _ => joined,
        }
    }
}

/// Replaces the middle of a long text by `…`. Paths and appended values differ at their ends.
fn elide(text: &str, max_chars: usize) -> String {
    let chars: Vec<char> = text.chars().collect();
    if chars.len() <= max_chars {
        return text.to_owned();
    }
    let head = max_chars / 3;
    let tail = chars.len() - (max_chars - head - 1);
    chars[..head].iter().chain(&['…']).chain(&chars[tail..]).collect()
}

/// A replica's state as keys and values for users, without internal keys such as those of locks.
pub trait VisibleData {
    /// Returns keys for which [`VisibleData::visible_value`] may have a value. Only the first few are read.
    fn visible_keys(&self) -> impl Iterator<Item = String>;

    fn visible_value(&self, key: &str) -> Option<String>;
}

impl VisibleData for KeyValue {
    fn visible_keys(&self) -> impl Iterator<Item = String> {
        self.iter().map(|(key, _)| key.to_string())
    }

    fn visible_value(&self, key: &str) -> Option<String> {
        match self.read(key) {
            Response::Value(value) => Some(value.to_string()),
            _ => None,
        }
    }
}

/// A running server's state, and the end of its log.
pub struct Replica<'a, S> {
    pub node: NodeId,
    pub state: &'a S,
    /// Oldest first.
    pub recent: Vec<OpSummary>,
}

impl<'a, S> Replica<'a, S> {
    /// Summarizes `recent`, the last operations in the server's log.
    pub fn new<M: Machine>(node: NodeId, state: &'a S, recent: impl Iterator<Item = &'a M::Op>) -> Replica<'a, S> {
        Replica { node, state, recent: recent.map(M::summarize).collect() }
    }
}

/// Returns the same keys for every replica, in key order: those written last on any of them, and then the first ones.
pub fn replica_data<S: VisibleData>(replicas: &[Replica<'_, S>]) -> Vec<(NodeId, Vec<Datum>)> {
    let mut written: Vec<(usize, String)> = Vec::new();
    for replica in replicas {
        written.extend(replica.recent.iter().rev().cloned().filter_map(OpSummary::into_key).enumerate());
    }
    written.sort_by_key(|(age, _)| *age);
    let stored = replicas.iter().flat_map(|replica| replica.state.visible_keys().take(RECENT_ENTRIES as usize));
    let mut keys: Vec<String> = Vec::new();
    for key in written.into_iter().map(|(_, key)| key).chain(stored) {
        if keys.len() == MAX_DATA {
            break;
        }
        if !keys.contains(&key) && replicas.iter().any(|replica| replica.state.visible_value(&key).is_some()) {
            keys.push(key);
        }
    }
    keys.sort();
    let datum = |state: &S, key: &str| Datum::new(key, state.visible_value(key).as_deref().unwrap_or(Datum::ABSENT));
    replicas.iter().map(|replica| (replica.node, keys.iter().map(|key| datum(replica.state, key)).collect())).collect()
}

/// Returns the last value that a guarded resource accepted.
pub fn fence_data(fence: &Fence) -> Vec<Datum> {
    fence.value.iter().map(|value| Datum::labelled(text!("value"), value)).collect()
}

#[cfg(test)]
mod tests {
    use machines::key_value::Op;

    use super::*;

    #[test]
    fn replicas_show_the_same_recently_written_keys() {
        let ops = ["put a 1", "put b 2", "put c 3", "put d 4"].map(|line| Op::parse(line).unwrap());
        let (mut ahead, mut behind) = (KeyValue::default(), KeyValue::default());
        ops.iter().for_each(|op| _ = ahead.apply(op));
        behind.apply(&ops[1]);
        let data = replica_data(&[
            Replica::new::<KeyValue>(NodeId(0), &ahead, ops.iter()),
            Replica::new::<KeyValue>(NodeId(1), &behind, ops[1..2].iter()),
        ]);
        assert_eq!(data[0].1, [Datum::new("b", 2), Datum::new("c", 3), Datum::new("d", 4)]);
        assert_eq!(data[1].1, [Datum::new("b", 2), Datum::new("c", "–"), Datum::new("d", "–")]);
    }

    #[test]
    fn long_keys_values_and_lists_are_shortened() {
        assert_eq!(Datum::new("/app/config", "abcdefghijklmnopq"), Datum::new("/a…onfig", "abcd…ijklmnopq"));
        assert_eq!([Datum::list(["c2", "c1"]), Datum::list(10..20)], ["c1 c2", "×10"]);
    }
}
