//! What a person can ask of a client, in its own words.

use std::fmt;

use machines::key_value::Word;
use raft::{Call, Change};
use sim::NodeId;
use sim::random::below;
use text::{Text, text};

use super::store::{Keys, Pick, Range, Request, Store};

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum Input {
    Ask(Call<Store>),
    /// Put under the lease of the client's session: it is there as long as the client is. Without a value it is the client itself
    /// that is known, under its own name.
    Register {
        key: Word,
        value: Word,
    },
    Watch {
        keys: Keys,
        /// From now on, where that is none.
        from: u64,
        needs_leader: bool,
    },
    /// List, then watch: a copy that follows.
    Cache(Word),
    Lock(Word),
    Unlock(Word),
    /// An election of the client library: a lock whose holder leads something else.
    Campaign(Word),
    Resign(Word),
    /// To the resource, by right of a lock.
    Write {
        lock: Word,
        value: Word,
    },
    Use(NodeId),
    /// Of a caller or an instance.
    Service(services::Input),
}

/// Commands of the store and its client library. Raft and the services list their own.
pub const COMMANDS: &[(&str, &str)] = &[
    ("c1 put x 1", "Write a key"),
    ("c1 put x 1 --lease=1", "Write a key attached to a lease"),
    ("c1 get x", "Read a key (linearizable)"),
    ("c1 get x --consistency=s", "Serializable read from the connected member; the value may be stale"),
    ("c1 get x --rev=2", "Read a key as of a revision"),
    ("c1 get app/ --prefix", "Read all keys with a prefix"),
    ("c1 del x", "Delete a key"),
    ("c1 del app/ --prefix", "Delete all keys with a prefix"),
    ("c1 txn create x = 0 then put x 1 else get x", "Transaction; it compares `create`, `mod` or `version`"),
    ("c1 watch x", "Watch a key"),
    ("c1 watch app/ --prefix --rev=2", "Watch a prefix, starting at a revision"),
    ("c1 watch x --require-leader", "Watch a key; the member cancels the watch if it has no leader"),
    ("c1 cache app/", "Keep a local cache of a prefix (list, then watch)"),
    ("c1 lease grant 10", "Create a lease with a TTL in seconds"),
    ("c1 lease revoke 1", "Revoke a lease and delete its keys"),
    ("c1 register web", "Register this client for a service, under its session lease"),
    ("c1 register web/1 a", "Write a key under the session lease"),
    ("c1 lookup web", "List the registered instances of a service"),
    ("c1 lock printer", "Acquire a distributed lock"),
    ("c1 unlock printer", "Release a lock, or stop waiting for it"),
    ("c1 write printer page", "Write to the resource with the lock's fencing token"),
    ("c1 campaign boss", "Campaign in a client leader election"),
    ("c1 resign boss", "Resign from a client leader election"),
    ("c1 compact 5", "Discard the history before a revision (also `compaction`)"),
    ("c1 defrag", "Defragment the connected member's DB"),
    ("c1 alarm disarm", "Clear the NOSPACE alarm"),
    ("c1 snapshot save", "Back up the store"),
    ("c1 snapshot restore", "Restore the backup on all members"),
    ("c1 snapshot restore --bump-revision", "Restore the backup with a higher revision, marked as compacted"),
];

impl Input {
    /// Reads what is asked of a client.
    ///
    /// # Errors
    /// A sentence that says what is understood.
    pub fn parse(text: &str) -> Result<Input, Text> {
        if let Some(input) = services::Input::parse(text) {
            return input.map(Input::Service);
        }
        let words: Vec<&str> = text.split_whitespace().collect();
        let server = raft::members::server;
        match words[..] {
            ["register", name] => Ok(Input::Register { key: format!("{name}/").into(), value: "".into() }),
            ["lookup", name] => Ok(asked(Request::Range(Range::of(Keys::under(&format!("{name}/")), Pick::All)))),
            ["register", key, value] => Ok(Input::Register { key: key.into(), value: value.into() }),
            ["cache", prefix] => Ok(Input::Cache(prefix.into())),
            ["lock", name] => Ok(Input::Lock(name.into())),
            ["unlock", name] => Ok(Input::Unlock(name.into())),
            ["campaign", name] => Ok(Input::Campaign(name.into())),
            ["resign", name] => Ok(Input::Resign(name.into())),
            ["write", lock, value] => Ok(Input::Write { lock: lock.into(), value: value.into() }),
            ["use", member] => Ok(Input::Use(server(member)?)),
            ["transfer", member] => Ok(Input::Ask(Call::Transfer(server(member)?))),
            ["member", ..] => Ok(Input::Ask(Call::Change(Change::parse(&words[1..].join(" "))?))),
            ["watch", key, ref flags @ ..] => {
                let mut watch = (Keys::one(key), 0, false);
                for flag in flags {
                    match (*flag, flag.strip_prefix("--rev=")) {
                        (_, Some(from)) => watch.1 = from.parse().map_err(|_| text!("invalid revision `{from}`"))?,
                        ("--prefix", _) => watch.0.is_prefix = true,
                        ("--require-leader", _) => watch.2 = true,
                        (other, _) => {
                            return Err(text!(
                                "unknown flag `{other}`; expected `--prefix`, `--rev=5` or `--require-leader`"
                            ));
                        }
                    }
                }
                Ok(Input::Watch { keys: watch.0, from: watch.1, needs_leader: watch.2 })
            }
            _ => Request::parse(text).map(asked),
        }
    }
}

fn asked(request: Request) -> Input {
    let is_local = matches!(&request, Request::Range(Range { is_local: true, .. }) | Request::Defragment);
    Input::Ask(if is_local { Call::Local(request) } else { Call::Execute(request) })
}

impl fmt::Display for Input {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Input::Ask(Call::Local(request)) => request.fmt(f),
            Input::Ask(call) => call.fmt(f),
            Input::Register { key, value } if value.is_empty() => write!(f, "register {}", key.trim_end_matches('/')),
            Input::Register { key, value } => write!(f, "register {key} {value}"),
            Input::Watch { keys, from, needs_leader } => {
                write!(f, "watch {keys}")?;
                if *from > 0 {
                    write!(f, " --rev={from}")?;
                }
                f.write_str(if *needs_leader { " --require-leader" } else { "" })
            }
            Input::Cache(prefix) => write!(f, "cache {prefix}"),
            Input::Lock(name) => write!(f, "lock {name}"),
            Input::Unlock(name) => write!(f, "unlock {name}"),
            Input::Campaign(name) => write!(f, "campaign {name}"),
            Input::Resign(name) => write!(f, "resign {name}"),
            Input::Write { lock, value } => write!(f, "write {lock} {value}"),
            Input::Use(member) => write!(f, "use n{}", member.0 + 1),
            Input::Service(input) => input.fmt(f),
        }
    }
}

pub const WORKLOADS: &[(&str, &str)] = &[
    ("writes", "writes a new value to one of three keys"),
    ("reads", "reads one of three keys"),
    ("mixed", "half writes, half reads"),
    ("locks", "acquires a lock, writes to the resource four times, and releases the lock"),
    ("watched", "caches all keys, then repeats put, delete, compact and watch"),
    ("registered", "registers new keys under its session lease"),
];

pub fn workload(kind: &str, client: NodeId, ordinal: u64, bits: u64) -> Option<Input> {
    let key: Word = ["x", "y", "z"][below(bits, 3) as usize].into();
    let value: Word = format!("{}{ordinal}", char::from(b'a' + (client.0 % 26) as u8)).into();
    let get = |key: &str| Range::of(Keys::one(key), Pick::All);
    let put = |key: Word, value: Word| asked(Request::Put { key, value, lease: None });
    Some(match kind {
        "writes" => put(key, value),
        "reads" => asked(Request::Range(get(&key))),
        "mixed" if bits & 1 == 0 => asked(Request::Range(get(&key))),
        "mixed" => put(key, value),
        "locks" => match ordinal % 6 {
            1 => Input::Lock("printer".into()),
            0 => Input::Unlock("printer".into()),
            _ => Input::Write { lock: "printer".into(), value },
        },
        "watched" if ordinal == 1 => Input::Cache("".into()),
        "watched" => {
            // Alone, a client makes a revision with each of the first two, and the others are about the second.
            let revision = ordinal.div_ceil(4) * 2 + 1;
            match ordinal % 4 {
                2 => put("x".into(), value),
                3 => asked(Request::Delete(Keys::one("x"))),
                0 => asked(Request::Compact { revision, drops_tombstone: false }),
                _ => Input::Watch { keys: Keys::one("x"), from: revision - 2, needs_leader: false },
            }
        }
        "registered" => Input::Register { key: format!("web/{value}").into(), value: "here".into() },
        _ => return None,
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn inputs_print_as_they_are_read() {
        for text in [
            "put x 1",
            "get x --consistency=s",
            "register web",
            "register web/1 a",
            "watch web/ --prefix --rev=4 --require-leader",
            "cache web/",
            "lock printer",
            "unlock printer",
            "campaign boss",
            "resign boss",
            "write printer page",
            "use n2",
            "transfer n3",
            "member learn n4",
            "rate 100",
            "drain",
        ] {
            assert_eq!(Input::parse(text).expect(text).to_string(), text);
        }
        for wrong in ["lock", "watch", "watch x --all", "use c1", "write page", "member", "rate often"] {
            assert!(Input::parse(wrong).is_err(), "{wrong}");
        }
    }
}
