//! The store's snapshot format: a header line, then one line per alarm, started member, lease and version. Keys
//! and values are spelled as in scripts.
//!
//! The bytes are sent in Raft's snapshot chunks, so the format determines simulated sizes and trace hashes.

use std::sync::Arc;

use machines::Bytes;
use sim::NodeId;

use super::history::{History, Value, Version};
use super::{Alarm, AlarmKind, Request, Store};

/// The prefix of each line of the saved snapshot.
const SAVED_PREFIX: &str = "> ";
/// The line of a store whose last compaction was at revision 0.
const COMPACTED_AT_ZERO: &str = "compacted-at-zero";

pub fn encode(store: &Store) -> Vec<u8> {
    let Store { revision, compacted, last_lease, restores, .. } = store;
    let mut text = format!("store {revision} {compacted} {last_lease} {restores}\n");
    if store.is_compacted_at_zero {
        text += &format!("{COMPACTED_AT_ZERO}\n");
    }
    for alarm in &store.alarms {
        text += &match *alarm {
            Alarm { member: Some(member), kind: AlarmKind::NoSpace } => format!("alarm {}\n", member.0),
            alarm => format!("{}\n", Request::AlarmRaise(alarm)),
        };
    }
    for member in &store.started {
        text += &format!("started {}\n", member.0);
    }
    for (lease, ttl) in &store.leases {
        text += &format!("lease {lease} {ttl}\n");
    }
    for (key, versions) in store.history.by_key() {
        for Version { revision, sub, value } in versions {
            text += &match value {
                Some(Value { text, created, version, lease }) => {
                    let lease = lease.unwrap_or_default();
                    format!("put {key} {revision} {sub} {created} {version} {lease} {text}\n")
                }
                None => format!("del {key} {revision} {sub}\n"),
            };
        }
    }
    let saved = store.saved.iter().map(|saved| encode(saved)).collect::<Vec<_>>().concat();
    for line in String::from_utf8_lossy(&saved).lines() {
        text += &format!("{SAVED_PREFIX}{line}\n");
    }
    text.into_bytes()
}

/// Skips damaged lines; the caller detects the damage by the digest.
pub fn decode(bytes: &[u8]) -> Store {
    let mut store = Store::default();
    let text = String::from_utf8_lossy(bytes);
    let mut lines = text.split_inclusive('\n').filter_map(|line| line.strip_suffix('\n'));
    let numbers = |words: &[&str]| words.iter().map(|word| word.parse().ok()).collect::<Option<Vec<u64>>>();
    let header = lines.next().map(|line| line.split(' ').skip(1).collect::<Vec<_>>());
    if let Some([revision, compacted, last_lease, restores]) = header.and_then(|words| numbers(&words)).as_deref() {
        (store.revision, store.compacted) = (*revision, *compacted);
        (store.last_lease, store.restores) = (*last_lease, *restores);
    }
    let (mut saved, mut versions) = (String::new(), Vec::new());
    for line in lines {
        if let Some(line) = line.strip_prefix(SAVED_PREFIX) {
            saved += line;
            saved.push('\n');
            continue;
        }
        let words: Vec<&str> = line.split(' ').collect();
        let version = match words[..] {
            [COMPACTED_AT_ZERO] => {
                store.is_compacted_at_zero = true;
                continue;
            }
            ["alarm", "activate", ..] => {
                if let Ok(Request::AlarmRaise(alarm)) = Request::parse(line) {
                    store.alarms.push(alarm);
                }
                continue;
            }
            ["alarm", member] => {
                store.alarms.extend(member.parse().map(NodeId).map(Alarm::no_space));
                continue;
            }
            ["started", member] => {
                store.started.extend(member.parse().map(NodeId));
                continue;
            }
            ["lease", lease, ttl] => {
                if let Some([lease, ttl]) = numbers(&[lease, ttl]).as_deref() {
                    store.add_lease(*lease, *ttl);
                }
                continue;
            }
            ["del", _, revision, sub] => {
                numbers(&[revision, sub]).map(|n| Version { revision: n[0], sub: n[1], value: None })
            }
            ["put", _, revision, sub, created, version, lease, text] => {
                numbers(&[revision, sub, created, version, lease]).zip(Bytes::parse(text).ok()).map(|(n, text)| {
                    let lease = Some(n[4]).filter(|lease| *lease > 0);
                    let value = Value { text, created: n[2], version: n[3], lease };
                    Version { revision: n[0], sub: n[1], value: Some(value) }
                })
            }
            _ => None,
        };
        if let Some(version) = version {
            versions.extend(Bytes::parse(words[1]).map(|key| (key, version)));
        }
    }
    store.history = History::from_versions(versions);
    store.bytes = store.history.bytes;
    store.saved = (!saved.is_empty()).then(|| Arc::new(decode(saved.as_bytes())));
    store
}

#[cfg(test)]
mod tests {
    use machines::Machine;

    use super::*;
    use crate::store::tests::store_after;

    #[test]
    fn decoding_inverts_encoding_and_truncation_changes_the_digest() {
        let mut store = store_after(&[
            "compact 0",
            "lease grant 5",
            "put x 1 --lease=1",
            "put lease 2",
            "del x",
            "snapshot save",
            "put y 3",
            "put $'a\\x20b\\n' $'\\x00\\xff'",
            "put empty $''",
            "compact 3",
            "alarm activate NOSPACE",
            "alarm activate NOSPACE n2",
            "alarm activate CORRUPT n3",
        ]);
        store.started = vec![NodeId(3)];
        (store.new_changes, store.last_cost) = (Vec::new(), 0);
        let bytes = store.encode();
        assert_eq!(Store::decode(&bytes), store);
        for length in [0, 3, bytes.len() / 2, bytes.len() - 1] {
            assert_ne!(Store::decode(&bytes[..length]).digest(), store.digest(), "{length}");
        }
    }
}
