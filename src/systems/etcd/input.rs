//! The commands of a script, and the workloads.

use std::fmt;

use machines::key_value::Word;
use raft::members::ChangeStep;
use raft::{Call, Change};
use sim::NodeId;
use sim::random::below;
use text::{Text, text};

use super::store::{Keys, Range, Request, Selection, Store};

const REQUIRE_LEADER: &str = "--require-leader";

/// A script command for a client or a member.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum Input {
    /// A unary request.
    Call {
        call: Call<Store>,
        require_leader: bool,
    },
    /// Puts a key under the session lease. With an empty value, the client registers its own name under the prefix
    /// `key`.
    Register {
        key: Word,
        value: Word,
    },
    Watch {
        keys: Keys,
        /// The start revision; 0 starts after the current one.
        from: u64,
        require_leader: bool,
    },
    /// Keeps a local copy of a prefix: list, then watch.
    Cache(Word),
    Lock(Word),
    Unlock(Word),
    Campaign(Word),
    Resign(Word),
    /// Writes to the resource with a lock's fencing token.
    Write {
        lock: Word,
        value: Word,
    },
    /// Replaces the client's endpoints (`SetEndpoints`).
    Use(Vec<NodeId>),
    Service(services::Input),
    /// SIGTERM.
    Stop,
    /// The member was started with `--force-new-cluster`.
    ForceNewCluster,
}

/// Commands of the store and its client library. The services list their own.
pub const COMMANDS: &[(&str, &str)] = &[
    ("c1 put x 1", "Write a key"),
    ("c1 put x 1 --lease=1", "Write a key attached to a lease"),
    ("c1 put x 1 --require-leader", "Write a key; fails at once if the member has no leader (works for any request)"),
    ("c1 get x", "Read a key (linearizable)"),
    ("c1 get x --consistency=s", "Serializable read from one member; the value may be stale"),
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
    ("c1 defrag", "Defragment the DB of each of the client's endpoints"),
    ("c1 alarm list", "List the members that have raised the NOSPACE alarm"),
    ("c1 alarm disarm", "Clear the NOSPACE alarms of all members"),
    ("c1 snapshot save", "Back up the store"),
    ("c1 snapshot restore", "Restore the backup on all members"),
    ("c1 snapshot restore --bump-revision", "Restore the backup with a higher revision, marked as compacted"),
    ("c1 member list", "List the members"),
    ("c1 member add n4", "Add a voting member"),
    ("c1 member learn n4", "Add a learner (also `member add n4 --learner`)"),
    ("c1 member promote n4", "Promote a learner that has caught up (also `member add n4`)"),
    ("c1 member remove n2", "Remove a member; its process exits"),
    ("c1 transfer n2", "Transfer leadership (also `move-leader`)"),
    ("c1 use n2", "Use only this member as the client's endpoint"),
    ("c1 use n1 n2 n3", "Use these members as the client's endpoints, round robin"),
];

impl Input {
    /// Parses a client command.
    ///
    /// # Errors
    /// A message that names the expected syntax.
    pub fn parse(text: &str) -> Result<Input, Text> {
        if let Some(input) = services::Input::parse(text) {
            return input.map(Input::Service);
        }
        let mut words: Vec<&str> = text.split_whitespace().collect();
        let server = raft::members::parse_server;
        match words[..] {
            ["register", name] => Ok(Input::Register { key: format!("{name}/").into(), value: "".into() }),
            ["lookup", name] => {
                Ok(unary_input(Request::Range(Range::new(Keys::with_prefix(&format!("{name}/")), Selection::All))))
            }
            ["register", key, value] => Ok(Input::Register { key: key.into(), value: value.into() }),
            ["cache", prefix] => Ok(Input::Cache(prefix.into())),
            ["lock", name] => Ok(Input::Lock(name.into())),
            ["unlock", name] => Ok(Input::Unlock(name.into())),
            ["campaign", name] => Ok(Input::Campaign(name.into())),
            ["resign", name] => Ok(Input::Resign(name.into())),
            ["write", lock, value] => Ok(Input::Write { lock: lock.into(), value: value.into() }),
            ["use", ref members @ ..] if !members.is_empty() => {
                Ok(Input::Use(members.iter().map(|member| server(member)).collect::<Result<_, _>>()?))
            }
            ["watch", key, ref flags @ ..] => {
                let (mut keys, mut from, mut require_leader) = (Keys::exact(key), 0, false);
                for flag in flags {
                    match (*flag, flag.strip_prefix("--rev=")) {
                        (_, Some(start)) => {
                            from = start.parse().map_err(|_| text!("invalid revision `{from}`", from = start))?;
                        }
                        ("--prefix", _) => keys.is_prefix = true,
                        (REQUIRE_LEADER, _) => require_leader = true,
                        (other, _) => {
                            return Err(text!(
                                "unknown flag `{other}`; expected `--prefix`, `--rev=5` or `--require-leader`"
                            ));
                        }
                    }
                }
                Ok(Input::Watch { keys, from, require_leader })
            }
            _ => {
                let require_leader = words.contains(&REQUIRE_LEADER);
                words.retain(|word| *word != REQUIRE_LEADER);
                let call = match words[..] {
                    ["transfer" | "move-leader", member] => Call::Transfer(server(member)?),
                    ["member", "add", member, "--learner"] => {
                        Call::Change(Change(vec![ChangeStep::AddLearner(server(member)?)]))
                    }
                    ["member"] | ["member", "add" | "learn" | "remove", ..] => {
                        Call::Change(Change::parse(&words[1..].join(" "))?)
                    }
                    _ => to_call(Request::parse(&words.join(" "))?),
                };
                Ok(Input::Call { call, require_leader })
            }
        }
    }
}

/// Serializable reads and defragmentation are served by the member itself; all other requests involve the leader.
fn to_call(request: Request) -> Call<Store> {
    let is_local = matches!(&request, Request::Range(Range { is_serializable: true, .. }) | Request::Defragment);
    if is_local { Call::Local(request) } else { Call::Execute(request) }
}

fn unary_input(request: Request) -> Input {
    Input::Call { call: to_call(request), require_leader: false }
}

impl fmt::Display for Input {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Input::Call { call, require_leader } => {
                match call {
                    Call::Local(request) => request.fmt(f)?,
                    call => call.fmt(f)?,
                }
                f.write_str(if *require_leader { " --require-leader" } else { "" })
            }
            Input::Register { key, value } if value.is_empty() => write!(f, "register {}", key.trim_end_matches('/')),
            Input::Register { key, value } => write!(f, "register {key} {value}"),
            Input::Watch { keys, from, require_leader } => {
                write!(f, "watch {keys}")?;
                if *from > 0 {
                    write!(f, " --rev={from}")?;
                }
                f.write_str(if *require_leader { " --require-leader" } else { "" })
            }
            Input::Cache(prefix) => write!(f, "cache {prefix}"),
            Input::Lock(name) => write!(f, "lock {name}"),
            Input::Unlock(name) => write!(f, "unlock {name}"),
            Input::Campaign(name) => write!(f, "campaign {name}"),
            Input::Resign(name) => write!(f, "resign {name}"),
            Input::Write { lock, value } => write!(f, "write {lock} {value}"),
            Input::Use(members) => {
                f.write_str("use")?;
                members.iter().try_for_each(|member| write!(f, " n{}", member.0 + 1))
            }
            Input::Stop => f.write_str("stop"),
            Input::ForceNewCluster => f.write_str("--force-new-cluster"),
            Input::Service(input) => input.fmt(f),
        }
    }
}

/// The names and descriptions of the workloads.
pub const WORKLOADS: &[(&str, &str)] = &[
    ("writes", "writes a new value to one of three keys"),
    ("reads", "reads one of three keys"),
    ("mixed", "half writes, half reads"),
    ("locks", "acquires a lock, writes to the resource four times, and releases the lock"),
    ("watched", "caches all keys, then repeats put, delete, compact and watch"),
    ("registered", "registers new keys under its session lease"),
    ("watches", "alternately watches and writes one of three keys"),
];

/// Returns a client's `ordinal`-th command, sampled with the random `bits`, or `None` if `kind` is unknown.
pub fn workload(kind: &str, client: NodeId, ordinal: u64, bits: u64) -> Option<Input> {
    let key: Word = ["x", "y", "z"][below(bits, 3) as usize].into();
    let value: Word = format!("{}{ordinal}", char::from(b'a' + (client.0 % 26) as u8)).into();
    let get = |key: &str| Range::new(Keys::exact(key), Selection::All);
    let put = |key: Word, value: Word| unary_input(Request::Put { key, value, lease: None });
    Some(match kind {
        "writes" => put(key, value),
        "reads" => unary_input(Request::Range(get(&key))),
        "mixed" if bits & 1 == 0 => unary_input(Request::Range(get(&key))),
        "mixed" => put(key, value),
        "locks" => match ordinal % 6 {
            1 => Input::Lock("printer".into()),
            0 => Input::Unlock("printer".into()),
            _ => Input::Write { lock: "printer".into(), value },
        },
        "watched" if ordinal == 1 => Input::Cache("".into()),
        "watched" => {
            // A single client creates two revisions per round; the compaction and the watch start at the delete.
            let revision = ordinal.div_ceil(4) * 2 + 1;
            match ordinal % 4 {
                2 => put("x".into(), value),
                3 => unary_input(Request::Delete(Keys::exact("x"))),
                0 => unary_input(Request::Compact { revision, drops_tombstone: false }),
                _ => Input::Watch { keys: Keys::exact("x"), from: revision - 2, require_leader: false },
            }
        }
        "registered" => Input::Register { key: format!("web/{value}").into(), value: "here".into() },
        "watches" if ordinal % 2 == 1 => Input::Watch { keys: Keys::exact(&key), from: 0, require_leader: false },
        "watches" => put(key, value),
        _ => return None,
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn inputs_round_trip() {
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
            "use n1 n3",
            "put x 1 --require-leader",
            "member list",
            "transfer n3",
            "member learn n4",
            "rate 100",
            "drain",
        ] {
            assert_eq!(Input::parse(text).expect(text).to_string(), text);
        }
        for invalid in ["lock", "watch", "watch x --all", "use c1", "write page", "member", "rate often"] {
            assert!(Input::parse(invalid).is_err(), "{invalid}");
        }
    }
}
