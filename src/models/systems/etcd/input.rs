//! The commands of a script, and the workloads.

use std::fmt;

use machines::Bytes;
use machines::key_value::Word;
use raft::members::{ChangeStep, parse_server};
use raft::{Call, Change};
use sim::NodeId;
use sim::random::below;
use text::Text;

use super::relay::{self, WatchOptions, WatchRequest};
use super::store::{Keys, Put, Range, Request, Selection, Store};

pub const REQUIRE_LEADER: &str = "--require-leader";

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
        key: Bytes,
        value: Bytes,
    },
    Watch {
        keys: Keys,
        /// The start revision; 0 starts after the current one.
        from: u64,
        options: WatchOptions,
        require_leader: bool,
    },
    /// Keeps a local copy of a prefix: list, then watch.
    Cache(Bytes),
    Lock(Bytes),
    Unlock(Bytes),
    Campaign(Bytes),
    Resign(Bytes),
    /// Writes to the resource with a lock's fencing token.
    Write {
        lock: Bytes,
        value: Word,
    },
    /// Replaces the client's endpoints (`SetEndpoints`).
    Use(Vec<NodeId>),
    Service(services::Input),
    /// SIGTERM.
    Stop,
    /// The member was started with `--force-new-cluster`.
    ForceNewCluster,
    /// The member was started with `--initial-cluster-state=existing`.
    JoinExisting,
    Relay(relay::Input),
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
    ("c1 get a z", "Read the keys from a up to but not including z (also `del a z`)"),
    ("c1 get a --from-key --limit=2", "Read the first two keys from a on; also `--keys-only` and `--count-only`"),
    (
        "c1 get app/ --prefix --sort-by=MODIFY --order=DESCEND",
        "Read keys in another order; `--min-mod-rev=2` and similar flags filter them",
    ),
    ("c1 put x 2 --prev-kv", "Write a key and return its previous value (also for `del`)"),
    (r"c1 put x $'\x00\xff'", "Write any bytes, in the shell's ANSI-C quoting"),
    ("c1 del x", "Delete a key"),
    ("c1 del app/ --prefix", "Delete all keys with a prefix"),
    (
        "c1 txn create x = 0 then put x 1 else get x",
        "Transaction; it compares `create`, `mod`, `version`, `value` or `lease` with =, !=, < or >",
    ),
    ("c1 txn value x != 1 then put x 1, ( txn version y > 0 then del y )", "Nested transaction"),
    ("c1 watch x", "Watch a key"),
    ("c1 watch app/ --prefix --rev=2", "Watch a prefix, starting at a revision"),
    ("c1 watch x --require-leader", "Watch a key; the member cancels the watch if it has no leader"),
    ("c1 watch x --prev-kv", "Watch a key; each event has the previous value"),
    ("c1 watch x --no-put", "Watch only the deletions of a key (or only its puts, with `--no-delete`)"),
    ("c1 watch x --progress-notify", "Watch a key; the member reports its revision while there are no events"),
    ("c1 cache app/", "Keep a local cache of a prefix (list, then watch)"),
    ("c1 lease grant 10", "Create a lease with a TTL in seconds"),
    ("c1 lease revoke 1", "Revoke a lease and delete its keys"),
    ("c1 lease timetolive 1 --keys", "Show a lease's remaining time and its keys"),
    ("c1 lease list", "List the leases"),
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
    ("c1 endpoint status", "Show a member's leader, term, Raft index and DB size"),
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
        if let Some(input) = relay::Input::parse(&words) {
            return input.map(Input::Relay);
        }
        match words[..] {
            ["register", name] => Ok(Input::Register { key: directory(name)?, value: Bytes::default() }),
            ["lookup", name] => {
                Ok(unary_input(Request::range(Range::new(Keys::with_prefix(directory(name)?), Selection::All))))
            }
            ["register", key, value] => Ok(Input::Register { key: Bytes::parse(key)?, value: Bytes::parse(value)? }),
            ["cache", prefix] => Bytes::parse(prefix).map(Input::Cache),
            ["lock", name] => Bytes::parse(name).map(Input::Lock),
            ["unlock", name] => Bytes::parse(name).map(Input::Unlock),
            ["campaign", name] => Bytes::parse(name).map(Input::Campaign),
            ["resign", name] => Bytes::parse(name).map(Input::Resign),
            ["write", lock, value] => Ok(Input::Write { lock: Bytes::parse(lock)?, value: value.into() }),
            ["use", ref members @ ..] if !members.is_empty() => {
                Ok(Input::Use(members.iter().map(|member| parse_server(member)).collect::<Result<_, _>>()?))
            }
            _ => {
                let require_leader = words.contains(&REQUIRE_LEADER);
                words.retain(|word| *word != REQUIRE_LEADER);
                match words[..] {
                    ["watch", ref rest @ ..] if !rest.is_empty() => {
                        let WatchRequest { keys, from, options, .. } = WatchRequest::parse(rest)?;
                        Ok(Input::Watch { keys, from, options, require_leader })
                    }
                    _ => Ok(Input::Call { call: parse_call(&words)?, require_leader }),
                }
            }
        }
    }
}

/// The prefix of the keys that are registered under a name.
fn directory(name: &str) -> Result<Bytes, Text> {
    Ok([&*Bytes::parse(name)?, b"/"].concat().into())
}

/// Parses the words of a unary request.
pub fn parse_call(words: &[&str]) -> Result<Call<Store>, Text> {
    Ok(match words {
        ["transfer" | "move-leader", member] => Call::Transfer(parse_server(member)?),
        ["member", "list", "--consistency=s"] => Call::Local(Request::MemberList),
        ["member", "add", member, "--learner"] => {
            Call::Change(Change(vec![ChangeStep::AddLearner(parse_server(member)?)]))
        }
        ["member"] | ["member", "add" | "learn" | "remove", ..] => Call::Change(Change::parse(&words[1..].join(" "))?),
        _ => to_call(Request::parse(&words.join(" "))?),
    })
}

/// Writes a unary request as [`parse_call`] reads it. The alternate form shortens long values.
pub fn write_call(call: &Call<Store>, f: &mut fmt::Formatter<'_>) -> fmt::Result {
    match call {
        Call::Local(Request::MemberList) => f.write_str("member list --consistency=s"),
        Call::Execute(request) | Call::Local(request) => fmt::Display::fmt(request, f),
        call => fmt::Display::fmt(call, f),
    }
}

/// A request is local if the member serves it without the Raft log and without a read index.
pub fn to_call(request: Request) -> Call<Store> {
    if request.is_local() { Call::Local(request) } else { Call::Execute(request) }
}

fn unary_input(request: Request) -> Input {
    Input::Call { call: to_call(request), require_leader: false }
}

impl fmt::Display for Input {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Input::Call { call, require_leader } => {
                write_call(call, f)?;
                f.write_str(if *require_leader { " --require-leader" } else { "" })
            }
            Input::Register { key, value } if value.is_empty() && key.ends_with(b"/") => {
                write!(f, "register {}", Bytes::from(&key[..key.len() - 1]))
            }
            Input::Register { key, value } => write!(f, "register {key} {value}"),
            Input::Watch { keys, from, options, require_leader } => {
                write!(f, "watch {keys}")?;
                if *from > 0 {
                    write!(f, " --rev={from}")?;
                }
                options.fmt(f)?;
                f.write_str(if *require_leader { " --require-leader" } else { "" })
            }
            Input::Cache(prefix) if prefix.is_empty() => f.write_str("cache "),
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
            Input::JoinExisting => f.write_str("--initial-cluster-state=existing"),
            Input::Service(input) => input.fmt(f),
            Input::Relay(input) => input.fmt(f),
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
    let key = ["x", "y", "z"][below(bits, 3) as usize];
    let value = format!("{}{ordinal}", char::from(b'a' + (client.0 % 26) as u8));
    let get = |key: &str| Range::new(Keys::exact(key), Selection::All);
    let put = |key: &str, value: String| unary_input(Request::Put(Put::new(key, value, None)));
    let watch = |key: &str, from| Input::Watch {
        keys: Keys::exact(key),
        from,
        options: WatchOptions::default(),
        require_leader: false,
    };
    Some(match kind {
        "writes" => put(key, value),
        "reads" => unary_input(Request::range(get(key))),
        "mixed" if bits & 1 == 0 => unary_input(Request::range(get(key))),
        "mixed" => put(key, value),
        "locks" => match ordinal % 6 {
            1 => Input::Lock("printer".into()),
            0 => Input::Unlock("printer".into()),
            _ => Input::Write { lock: "printer".into(), value: value.into() },
        },
        "watched" if ordinal == 1 => Input::Cache("".into()),
        "watched" => {
            // A single client creates two revisions per round; the compaction and the watch start at the delete.
            let revision = ordinal.div_ceil(4) * 2 + 1;
            match ordinal % 4 {
                2 => put("x", value),
                3 => unary_input(Request::delete(Keys::exact("x"))),
                0 => unary_input(Request::Compact { revision, drops_tombstone: false }),
                _ => watch("x", revision - 2),
            }
        }
        "registered" => Input::Register { key: format!("web/{value}").into(), value: "here".into() },
        "watches" if ordinal % 2 == 1 => watch(key, 0),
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
            "watch a c --prev-kv --progress-notify --no-put --no-delete",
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
            "member list --consistency=s",
            "endpoint status",
            "lease timetolive 1 --keys",
            "rpc 1 n2 put x 1 --require-leader",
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
