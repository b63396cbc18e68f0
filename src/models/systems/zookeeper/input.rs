//! Client commands: those of `zkCli.sh`, and the recipes.

use std::fmt;

use machines::key_value::Word;
use sim::NodeId;
use sim::random::below;
use text::{Text, text};
use zab::{Call, Change, parse_server};

use super::client::recipe::RecipeKind;
use super::relay::Command;
use super::tree::{CreateMode, Data, DataTree, Request, validate_path};

/// A script command for a client.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum Input {
    Call(Call<DataTree>),
    /// Sets the znode, or creates it.
    Put {
        path: Word,
        data: Data,
    },
    /// Caches a znode's children or data.
    Cache {
        path: Word,
        children: bool,
    },
    Acquire(RecipeKind, Word),
    Release(Word),
    /// The same as `Release`, but spelled `unlock` in the history.
    Unlock(Word),
    /// Writes to the resource with the fencing token of this lock.
    Write {
        lock: Word,
        value: Word,
    },
    /// Closes the session.
    Close,
    Use(NodeId),
    /// SIGTERM, from the script command `stop`.
    Stop,
    /// A command for a caller or an instance.
    Service(services::Input),
    /// A command for an external client.
    Relay(Command),
}

const OTHER_COMMANDS: &str = "`put x 1`, `register web`, `lookup web`, `lock printer`, `unlock printer`, \
                    `share printer`, `lead app`, `meet 3 start`, `join web`, `take jobs`, `leave printer`, \
                    `write printer page`, `follow /web`, `track /config`, `addWatch /x`, `reconfig add n4`, `sync`, \
                    `close`, `use n2`";

/// An example and a description of each command.
pub const COMMANDS: &[(&str, &str)] = &[
    ("c1 create /x 1", "Create a persistent znode"),
    ("c1 create -e /x 1", "Create an ephemeral znode"),
    ("c1 create -s /jobs/j- 1", "Create a sequential znode; can be combined with -e"),
    ("c1 create -c /x", "Create a container znode, deleted after its last child"),
    ("c1 create -t 5000 /x", "Create a znode with a TTL in milliseconds; needs the option extended_types"),
    ("c1 set /x 2", "Set the data of a znode"),
    ("c1 set -v 0 /x 2", "Set the data only if the version matches"),
    ("c1 get /x", "Read the data of a znode from the client's server"),
    ("c1 get -w /x", "Read and set a one-time watch; -w also works with ls and stat"),
    ("c1 ls /x", "List the children of a znode"),
    ("c1 stat /x", "Check that a znode exists and show its version"),
    ("c1 delete /x", "Delete a znode; -v makes it conditional on the version"),
    ("c1 check -v 0 /x", "Fail unless the version matches (for use in a multi)"),
    ("c1 multi create /x 1, delete /y", "Apply several operations atomically"),
    ("c1 multiRead get /x, ls /y", "Read several znodes from one state"),
    ("c1 getAllChildrenNumber /x", "Count the descendants of a znode"),
    ("c1 getEphemerals /x", "List the session's ephemeral znodes whose paths have this prefix"),
    ("c1 getAcl /x", "Read the ACL of a znode"),
    ("c1 setAcl --acl world:anyone:r /x", "Replace the ACL of a znode; ACLs are stored but not enforced"),
    ("c1 addWatch /x", "Add a persistent recursive watch"),
    ("c1 addWatch -m PERSISTENT /x", "Add a persistent watch on one znode"),
    ("c1 sync", "Wait until the client's server has caught up with the leader"),
    ("c1 close", "Close the session, which deletes its ephemeral znodes"),
    ("c1 use n2", "Connect to another server"),
    ("c1 put x 1", "Set a znode, creating it if it does not exist"),
    ("c1 lock printer", "Acquire an exclusive lock"),
    ("c1 share printer", "Acquire a shared (read) lock"),
    ("c1 unlock printer", "Release a lock, or stop waiting for it"),
    ("c1 write printer page", "Write to the resource with the lock's fencing token"),
    ("c1 lead app", "Enter a leader election (leader latch)"),
    ("c1 meet 3 start", "Wait at a barrier until 3 clients have arrived"),
    ("c1 take jobs", "Take the oldest item from a queue"),
    ("c1 join web", "Join a group with an ephemeral znode"),
    ("c1 register web", "Register with a service; the same as join"),
    ("c1 lookup web", "List the members of a group or service"),
    ("c1 leave web", "Leave a group, leader latch, barrier or lock"),
    ("c1 follow /web", "Cache the children of a znode and refresh them on each watch event"),
    ("c1 track /config", "Cache the data of a znode and refresh it on each watch event"),
];

/// Converts a key or a recipe's name to an absolute path.
pub fn absolute_path(key: &str) -> String {
    if key.starts_with('/') { key.to_owned() } else { format!("/{key}") }
}

/// `/printer` and `printer` name the same lock.
fn recipe_name(name: &str) -> Word {
    name.strip_prefix('/').unwrap_or(name).into()
}

fn call_input(request: Request) -> Input {
    Input::Call(Call::Op(request.into()))
}

impl Input {
    /// Parses a script command.
    ///
    /// # Errors
    /// The text is not a valid command. The message lists valid ones.
    pub fn parse(text: &str) -> Result<Input, Text> {
        if let Some(input) = services::Input::parse(text) {
            return input.map(Input::Service);
        }
        if let Some(command) = Command::parse(text) {
            return command.map(Input::Relay);
        }
        let words: Vec<&str> = text.split_whitespace().collect();
        let path = |path: &str| validate_path(path, false).map(|()| Word::from(path));
        let acquire = |kind, name: &str| {
            path(&format!("{}/x", absolute_path(name))).map(|_| Input::Acquire(kind, recipe_name(name)))
        };
        Ok(match words[..] {
            // Commands that other stores and registries share.
            ["put", key, data] => Input::Put { path: path(&absolute_path(key))?, data: Data::parse(data)? },
            ["get", key] if !key.starts_with('/') => {
                call_input(Request::Get { path: path(&absolute_path(key))?, watch: false })
            }
            ["register", name] => acquire(RecipeKind::Group, name)?,
            ["lookup", name] => call_input(Request::children(path(&absolute_path(name))?, false)),
            ["unlock", name] => Input::Unlock(recipe_name(name)),
            ["lock", name] => acquire(RecipeKind::Lock, name)?,
            ["share", name] => acquire(RecipeKind::ReadLock, name)?,
            ["lead", name] => acquire(RecipeKind::LeaderLatch, name)?,
            ["join", name] => acquire(RecipeKind::Group, name)?,
            ["take", name] => acquire(RecipeKind::Queue, name)?,
            ["meet", count, name] => {
                let count = count
                    .parse()
                    .map_err(|_| text!("invalid number `{count}`: expected a command such as `meet 3 start`"))?;
                acquire(RecipeKind::Barrier(count), name)?
            }
            ["leave", name] => Input::Release(recipe_name(name)),
            ["write", lock, value] => Input::Write { lock: recipe_name(lock), value: value.into() },
            ["follow", znode] => Input::Cache { path: path(znode)?, children: true },
            ["track", znode] => Input::Cache { path: path(znode)?, children: false },
            ["addWatch", znode] | ["addWatch", "-m", "PERSISTENT_RECURSIVE", znode] => {
                call_input(Request::AddWatch { path: path(znode)?, is_recursive: true })
            }
            ["addWatch", "-m", "PERSISTENT", znode] => {
                call_input(Request::AddWatch { path: path(znode)?, is_recursive: false })
            }
            ["sync"] => Input::Call(Call::Sync),
            ["close"] => Input::Close,
            ["reconfig", ..] => Input::Call(Call::Reconfig(Change::parse(&words[1..].join(" "))?)),
            ["use", name] => Input::Use(parse_server(name)?),
            _ => Request::parse(text).map(call_input).map_err(|error| {
                text!("{error}; other commands are {commands}", commands = Text::verbatim(OTHER_COMMANDS))
            })?,
        })
    }
}

impl fmt::Display for Input {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Input::Call(call) => call.fmt(f),
            Input::Put { path, data } => write!(f, "put {path} {data}"),
            Input::Cache { path, children } => write!(f, "{} {path}", if *children { "follow" } else { "track" }),
            Input::Acquire(kind, name) => write!(f, "{kind} {name}"),
            Input::Release(name) => write!(f, "leave {name}"),
            Input::Unlock(name) => write!(f, "unlock {name}"),
            Input::Write { lock, value } => write!(f, "write {lock} {value}"),
            Input::Close => f.write_str("close"),
            Input::Stop => f.write_str("stop"),
            Input::Use(server) => write!(f, "use n{}", server.0 + 1),
            Input::Service(input) => input.fmt(f),
            Input::Relay(command) => command.fmt(f),
        }
    }
}

/// The names and descriptions of the workloads.
pub const WORKLOADS: &[(&str, &str)] = &[
    ("writes", "creates, sets and deletes three znodes"),
    ("reads", "reads one of three znodes, setting a watch half of the time"),
    ("mixed", "half puts, half gets"),
    ("watchers", "watches a shared znode and sets it with every fourth request"),
    ("batches", "watches the whole tree, sends large multi requests, and switches servers"),
    ("locks", "acquires a lock, writes to the resource four times, and releases the lock"),
    ("holds", "acquires a lock and keeps it: writes to the resource, and locks again if it is lost"),
    ("members", "joins and leaves a group (an ephemeral znode)"),
    ("numbered", "creates sequential znodes, deletes some, and lists them"),
    ("voters", "writes, with a reconfig as every fourth request"),
    ("together", "sends multi requests, about half of them with a wrong version"),
    ("registry", "joins a group, watches its members, and closes its session"),
    ("movers", "switches servers, creates ephemeral znodes, and closes its session"),
];

/// Returns a client's `ordinal`-th command, sampled with the random `bits`, or `None` if `kind` is unknown.
pub fn workload(kind: &str, client: NodeId, ordinal: u64, bits: u64) -> Option<Input> {
    let node: Word = ["/x", "/y", "/z"][below(bits, 3) as usize].into();
    let word: Word = format!("{}{ordinal}", char::from(b'a' + (client.0 % 26) as u8)).into();
    let value = Data::Text(word.clone());
    let client_path = format!("/{}", char::from(b'a' + (client.0 % 26) as u8));
    Some(match kind {
        "writes" => match ordinal % 4 {
            1 => call_input(Request::create(&node, value, CreateMode::Persistent)),
            0 => call_input(Request::Delete { path: node, version: None }),
            _ => call_input(Request::Set { path: node, data: value, version: None }),
        },
        "reads" => call_input(Request::Get { path: node, watch: bits & 8 == 0 }),
        "mixed" if bits & 4 == 0 => call_input(Request::Get { path: node, watch: false }),
        "mixed" | "puts" => Input::Put { path: node, data: value },
        "watchers" => match ordinal % 4 {
            1 => call_input(Request::create("/x", value, CreateMode::Persistent)),
            0 => call_input(Request::Set { path: "/x".into(), data: value, version: None }),
            _ => call_input(Request::Get { path: "/x".into(), watch: true }),
        },
        "batches" => match ordinal % 8 {
            1 => call_input(Request::AddWatch { path: "/".into(), is_recursive: true }),
            2 => Input::Cache { path: "/".into(), children: false },
            6 | 0 => Input::Use(NodeId(below(bits, 3) as u16)),
            // One transaction with many events, so that a connection can end between two of them.
            _ => {
                let pair = [
                    Request::create(&client_path, "", CreateMode::Persistent),
                    Request::Delete { path: client_path.into(), version: None },
                ];
                let mut batch: Vec<Request> = pair.iter().cycle().take(10).cloned().collect();
                batch.push(Request::Set { path: "/".into(), data: value, version: None });
                call_input(Request::Multi(batch))
            }
        },
        "locks" => match ordinal % 6 {
            1 => Input::Acquire(RecipeKind::Lock, "printer".into()),
            0 => Input::Release("printer".into()),
            _ => Input::Write { lock: "printer".into(), value: word },
        },
        "holds" if ordinal % 3 == 1 => Input::Acquire(RecipeKind::Lock, "printer".into()),
        "holds" => Input::Write { lock: "printer".into(), value: word },
        "voters" if ordinal.is_multiple_of(4) => Input::Call(Call::Reconfig(Change::random(bits))),
        "voters" => call_input(Request::create(&node, value, CreateMode::Persistent)),
        "members" if ordinal % 2 == 1 => Input::Acquire(RecipeKind::Group, "web".into()),
        "members" => Input::Release("web".into()),
        "numbered" => match ordinal % 5 {
            1 => call_input(Request::create("/n", "", CreateMode::Persistent)),
            4 => {
                let path = format!("/n/i-{:010}", ordinal / 5).into();
                call_input(Request::Delete { path, version: None })
            }
            0 => call_input(Request::children("/n".into(), true)),
            _ => call_input(Request::create_sequential("/n/i-", value, CreateMode::Persistent)),
        },
        "together" if ordinal == 1 => call_input(Request::create(&client_path, "", CreateMode::Persistent)),
        "together" => {
            let set = Request::Set { path: client_path.clone().into(), data: value, version: None };
            let version = if bits & 1 == 0 { 0 } else { u32::MAX };
            call_input(Request::Multi(vec![
                set,
                Request::Set { path: client_path.into(), data: "".into(), version: (version > 0).then_some(version) },
            ]))
        }
        "registry" => match ordinal % 4 {
            1 => Input::Acquire(RecipeKind::Group, "web".into()),
            0 => Input::Close,
            _ => call_input(Request::children("/web".into(), true)),
        },
        "movers" => match ordinal % 5 {
            1 => Input::Use(NodeId(below(bits, 3) as u16)),
            0 => Input::Close,
            _ => call_input(Request::create_sequential(&format!("{client_path}-"), value, CreateMode::Ephemeral)),
        },
        _ => return None,
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn inputs_round_trip() {
        for text in [
            "create /x 1",
            "put /x 1",
            "create -e -s /web/i- here",
            "create -t 5000 /x",
            "set -v 2 /x hello world",
            "get -w /x",
            "ls /",
            "stat /x",
            "delete /x",
            "multi create /x 1, check -v 0 /y, delete /z",
            "create --stat --acl digest:u:h=:rw --acl ip:10.0.0.1:cdrwa /x $'\\x00\\xff'",
            "set --null /x",
            "multiRead get /x, ls --stat /y",
            "setAcl -v 1 --acl world:anyone:r /x",
            "getEphemerals /x/",
            "connect n2 id 7 timeout 10s session 3 zxid 1:4 read-only",
            "request 1 set /a␣b -s",
            "request -8 setWatches 1:4 data /a recursive /b",
            "request 2 checkWatches any /a",
            "lock printer",
            "unlock printer",
            "leave web",
            "meet 3 start",
            "follow /web",
            "track /config",
            "addWatch /x",
            "sync",
            "close",
            "use n2",
            "reconfig -v 1:3 add n4 remove n2",
        ] {
            assert_eq!(Input::parse(text).expect(text).to_string(), text);
        }
        for invalid in [
            "",
            "create",
            "reconfig",
            "reconfig add",
            "create x",
            "get /x/",
            "set -v /x",
            "multi get /x",
            "use c1",
            "meet many x",
            "ls -q /",
            "get /a/../b",
            "create /a/.",
            "create /a\u{1f}",
            "create -c -e /x",
            "create -c -s /x",
            "create -e -t 5 /x",
            "create -t 0 /x",
            "lock a//b",
            "multiRead delete /x",
            "multiRead get -w /x",
            "setAcl --acl world:anyone:x /x",
            "connect n1 timeout",
            "request get /x",
            "request 1 setWatches 1:4 data",
        ] {
            assert!(Input::parse(invalid).is_err(), "{invalid}");
        }
    }
}
