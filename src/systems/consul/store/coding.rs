//! The store as bytes, in which a copy of it travels: a line for each thing that it has.

use std::sync::Arc;

use machines::key_value::Word;

use super::{Behaviour, Entry, Host, Registration, Session, Store};

/// Before each line of the copy that is kept.
const COPY: &str = "> ";

pub fn encode(store: &Store) -> Vec<u8> {
    let Store { index, keys_changed, named, restored, catalog, .. } = store;
    let mut text = format!("store {index} {keys_changed} {} {named} {restored}\n", catalog.changed);
    for (key, Entry { value, flags, created, modified, locked, session }) in &store.keys {
        let session = session.unwrap_or_default();
        text += &format!("key {key} {flags} {created} {modified} {locked} {session} {value}\n");
    }
    for (id, Session { host, needs_host, service, behaviour, ttl, lock_delay }) in &store.sessions {
        let (needs_host, deletes) = (u8::from(*needs_host), u8::from(*behaviour == Behaviour::Delete));
        let service = service.as_deref().unwrap_or_default();
        text += &format!("session {id} {host} {needs_host} {deletes} {ttl} {lock_delay} {service}\n");
    }
    for (name, host) in &store.catalog.hosts {
        text += &format!("host {name} {}\n", u8::from(host.is_alive));
        for Registration { service, address, is_passing } in host.registrations.values() {
            text += &format!("offer {name} {service} {address} {}\n", u8::from(*is_passing));
        }
    }
    for (service, changed) in &store.catalog.services {
        text += &format!("service {service} {changed}\n");
    }
    let saved = store.saved.iter().map(|saved| encode(saved)).collect::<Vec<_>>().concat();
    for line in String::from_utf8_lossy(&saved).lines() {
        text += &format!("{COPY}{line}\n");
    }
    text.into_bytes()
}

/// Reads as far as it goes: a damaged line is left out, and the digest tells.
pub fn decode(bytes: &[u8]) -> Store {
    let mut store = Store::default();
    let text = String::from_utf8_lossy(bytes);
    let mut saved = String::new();
    for line in text.split_inclusive('\n').filter_map(|line| line.strip_suffix('\n')) {
        match line.strip_prefix(COPY) {
            Some(line) => saved += &format!("{line}\n"),
            None => _ = read(line, &mut store),
        }
    }
    store.saved = Some(saved).filter(|saved| !saved.is_empty()).map(|saved| Arc::new(decode(saved.as_bytes())));
    store
}

fn read(line: &str, store: &mut Store) -> Option<()> {
    let words: Vec<&str> = line.split(' ').collect();
    let word = |place: usize| Some(Word::from(*words.get(place)?));
    let number = |place: usize| words.get(place)?.parse::<u64>().ok();
    match words[0] {
        "store" => {
            (store.index, store.keys_changed, store.catalog.changed) = (number(1)?, number(2)?, number(3)?);
            (store.named, store.restored) = (number(4)?, number(5)?);
        }
        "key" => {
            let entry = Entry {
                flags: number(2)?,
                created: number(3)?,
                modified: number(4)?,
                locked: number(5)?,
                session: Some(number(6)?).filter(|session| *session > 0),
                value: word(7)?,
            };
            store.keys.insert(word(1)?, entry);
        }
        "session" => {
            let session = Session {
                host: word(2)?,
                needs_host: number(3)? == 1,
                behaviour: if number(4)? == 1 { Behaviour::Delete } else { Behaviour::Release },
                ttl: number(5)?,
                lock_delay: number(6)?,
                service: word(7).filter(|service| !service.is_empty()),
            };
            store.sessions.insert(number(1)?, session);
        }
        "host" => {
            store.catalog.hosts.insert(word(1)?, Host { is_alive: number(2)? == 1, ..Host::default() });
        }
        "offer" => {
            let registration = Registration { service: word(2)?, address: word(3)?, is_passing: number(4)? == 1 };
            store.catalog.hosts.get_mut(words[1])?.registrations.insert(word(2)?, registration);
        }
        "service" => {
            store.catalog.services.insert(word(1)?, number(2)?);
        }
        _ => {}
    }
    Some(())
}
