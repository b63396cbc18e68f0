//! The store's snapshot format: one line of text per record.
//!
//! The bytes are sent in Raft's snapshot chunks, so the format determines simulated sizes and trace hashes.

use std::sync::Arc;

use machines::key_value::Word;
use sim::NodeId;

use super::{Behavior, CatalogNode, KvEntry, Registration, Session, Store};

/// Marks the lines of the saved snapshot.
const SNAPSHOT_PREFIX: &str = "> ";

pub fn encode(store: &Store) -> Vec<u8> {
    let Store { index, kvs_index, last_session_id, restores, catalog, .. } = store;
    let mut text = format!("store {index} {kvs_index} {} {last_session_id} {restores}\n", catalog.index);
    for (key, KvEntry { value, flags, create_index, modify_index, lock_index, session }) in &store.keys {
        let session = session.unwrap_or_default();
        text += &format!("key {key} {flags} {create_index} {modify_index} {lock_index} {session} {value}\n");
    }
    for (id, Session { node, checks_serf_health, service, behavior, ttl, lock_delay }) in &store.sessions {
        let (checks_serf_health, deletes) = (u8::from(*checks_serf_health), u8::from(*behavior == Behavior::Delete));
        let service = service.as_deref().unwrap_or_default();
        text += &format!("session {id} {node} {checks_serf_health} {deletes} {ttl} {lock_delay} {service}\n");
    }
    for (name, node) in &store.catalog.nodes {
        text += &format!("host {name} {}\n", u8::from(node.is_alive));
        for Registration { service, address, is_passing } in node.registrations.values() {
            text += &format!("offer {name} {service} {address} {}\n", u8::from(*is_passing));
        }
    }
    for (service, changed) in &store.catalog.services {
        text += &format!("service {service} {changed}\n");
    }
    for (server, node_id) in &store.node_ids {
        text += &format!("peer {} {node_id}\n", server.0);
    }
    let saved = store.saved.iter().map(|saved| encode(saved)).collect::<Vec<_>>().concat();
    for line in String::from_utf8_lossy(&saved).lines() {
        text += &format!("{SNAPSHOT_PREFIX}{line}\n");
    }
    text.into_bytes()
}

/// Decodes a snapshot. Damaged lines are skipped, which the digest reveals.
pub fn decode(bytes: &[u8]) -> Store {
    let mut store = Store::default();
    let text = String::from_utf8_lossy(bytes);
    let mut saved = String::new();
    for line in text.split_inclusive('\n').filter_map(|line| line.strip_suffix('\n')) {
        match line.strip_prefix(SNAPSHOT_PREFIX) {
            Some(line) => saved += &format!("{line}\n"),
            None => _ = decode_line(line, &mut store),
        }
    }
    store.saved = Some(saved).filter(|saved| !saved.is_empty()).map(|saved| Arc::new(decode(saved.as_bytes())));
    store
}

fn decode_line(line: &str, store: &mut Store) -> Option<()> {
    let words: Vec<&str> = line.split(' ').collect();
    let word = |position: usize| Some(Word::from(*words.get(position)?));
    let number = |position: usize| words.get(position)?.parse::<u64>().ok();
    match words[0] {
        "store" => {
            (store.index, store.kvs_index, store.catalog.index) = (number(1)?, number(2)?, number(3)?);
            (store.last_session_id, store.restores) = (number(4)?, number(5)?);
        }
        "key" => {
            let entry = KvEntry {
                flags: number(2)?,
                create_index: number(3)?,
                modify_index: number(4)?,
                lock_index: number(5)?,
                session: Some(number(6)?).filter(|session| *session > 0),
                value: word(7)?,
            };
            store.keys.insert(word(1)?, entry);
        }
        "session" => {
            let session = Session {
                node: word(2)?,
                checks_serf_health: number(3)? == 1,
                behavior: if number(4)? == 1 { Behavior::Delete } else { Behavior::Release },
                ttl: number(5)?,
                lock_delay: number(6)?,
                service: word(7).filter(|service| !service.is_empty()),
            };
            store.sessions.insert(number(1)?, session);
        }
        "host" => {
            store.catalog.nodes.insert(word(1)?, CatalogNode { is_alive: number(2)? == 1, ..CatalogNode::default() });
        }
        "offer" => {
            let registration = Registration { service: word(2)?, address: word(3)?, is_passing: number(4)? == 1 };
            store.catalog.nodes.get_mut(words[1])?.registrations.insert(word(2)?, registration);
        }
        "service" => {
            store.catalog.services.insert(word(1)?, number(2)?);
        }
        "peer" => {
            store.node_ids.insert(NodeId(words.get(1)?.parse().ok()?), number(2)?);
        }
        _ => {}
    }
    Some(())
}
