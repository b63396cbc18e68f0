//! What a person can ask of a client: in the words of `zkCli.sh`, and recipes by their names.

use std::fmt;

use machines::key_value::Word;
use sim::NodeId;
use sim::random::below;
use text::{Text, text};
use zab::{Call, Change, server};

use super::client::line::Aim;
use super::tree::{Life, Request, Tree};
use super::watches::Mode;

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum Input {
    Ask(Call<Tree>),
    /// Set, or created where there is nothing.
    Put {
        path: Word,
        data: Word,
    },
    /// A watch that stays.
    Watch {
        path: Word,
        mode: Mode,
    },
    /// A copy that follows: of a node's children, or of its data.
    Follow {
        path: Word,
        children: bool,
    },
    Enter(Aim, Word),
    Leave(Word),
    /// To the resource, by right of a lock.
    Write {
        lock: Word,
        value: Word,
    },
    /// End the session.
    Close,
    Use(NodeId),
    /// Of a caller or an instance.
    Service(services::Input),
}

const MORE: &str = "`put x 1`, `register web`, `lookup web`, `lock printer`, `unlock printer`, \
                    `share printer`, `lead app`, `meet 3 start`, `join web`, `take jobs`, `leave printer`, \
                    `write printer page`, `follow /web`, `track /config`, `addWatch /x`, `reconfig add n4`, `sync`, \
                    `close`, `use n2`";

pub const COMMANDS: &[(&str, &str)] = &[
    ("c1 create /x 1", "Create a persistent znode"),
    ("c1 create -e /x 1", "Create an ephemeral znode"),
    ("c1 create -s /jobs/j- 1", "Create a sequential znode; can be combined with -e"),
    ("c1 create -c /x", "Create a container znode, deleted after its last child"),
    ("c1 create -t 5000 /x", "Create a znode with a TTL in milliseconds"),
    ("c1 set /x 2", "Set the data of a znode"),
    ("c1 set -v 0 /x 2", "Set the data only if the version matches"),
    ("c1 get /x", "Read the data of a znode from the client's server"),
    ("c1 get -w /x", "Read and set a one-time watch; -w also works with ls and stat"),
    ("c1 ls /x", "List the children of a znode"),
    ("c1 stat /x", "Check that a znode exists and show its version"),
    ("c1 delete /x", "Delete a znode; -v makes it conditional on the version"),
    ("c1 check -v 0 /x", "Fail unless the version matches (for use in a multi)"),
    ("c1 multi create /x 1, delete /y", "Apply several operations atomically"),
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

/// A key of another store as a path.
fn rooted(key: &str) -> String {
    if key.starts_with('/') { key.to_owned() } else { format!("/{key}") }
}

fn ask(request: Request) -> Input {
    Input::Ask(Call::Op(request.into()))
}

impl Input {
    /// # Errors
    /// A sentence that says what is understood.
    pub fn parse(text: &str) -> Result<Input, Text> {
        if let Some(input) = services::Input::parse(text) {
            return input.map(Input::Service);
        }
        let words: Vec<&str> = text.split_whitespace().collect();
        let path = |path: &str| Request::parse(&format!("get {path}")).map(|_| Word::from(path));
        Ok(match words[..] {
            // What other stores and registries call so.
            ["put", key, data] => Input::Put { path: path(&rooted(key))?, data: data.into() },
            ["get", key] if !key.starts_with('/') => ask(Request::Get { path: path(&rooted(key))?, watch: false }),
            ["register", name] => Input::Enter(Aim::Join, name.into()),
            ["lookup", name] => ask(Request::Children { path: path(&rooted(name))?, watch: false }),
            ["unlock", name] => Input::Leave(name.into()),
            ["lock", name] => Input::Enter(Aim::Lock, name.into()),
            ["share", name] => Input::Enter(Aim::Share, name.into()),
            ["lead", name] => Input::Enter(Aim::Lead, name.into()),
            ["join", name] => Input::Enter(Aim::Join, name.into()),
            ["take", name] => Input::Enter(Aim::Take, name.into()),
            ["meet", count, name] => {
                let count = count
                    .parse()
                    .map_err(|_| text!("invalid number `{count}`: expected a command such as `meet 3 start`"))?;
                Input::Enter(Aim::Meet(count), name.into())
            }
            ["leave", name] => Input::Leave(name.into()),
            ["write", lock, value] => Input::Write { lock: lock.into(), value: value.into() },
            ["follow", at] => Input::Follow { path: path(at)?, children: true },
            ["track", at] => Input::Follow { path: path(at)?, children: false },
            ["addWatch", at] => Input::Watch { path: path(at)?, mode: Mode::Recursive },
            ["addWatch", "-m", "PERSISTENT", at] => Input::Watch { path: path(at)?, mode: Mode::Persistent },
            ["sync"] => Input::Ask(Call::Sync),
            ["close"] => Input::Close,
            ["reconfig", ..] => Input::Ask(Call::Reconfig(Change::parse(&words[1..].join(" "))?)),
            ["use", name] => Input::Use(server(name)?),
            _ => Request::parse(text)
                .map(ask)
                .map_err(|why| text!("{why}; other commands are {commands}", commands = Text::verbatim(MORE)))?,
        })
    }
}

impl fmt::Display for Input {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Input::Ask(call) => call.fmt(f),
            Input::Put { path, data } => write!(f, "put {path} {data}"),
            Input::Watch { path, mode: Mode::Persistent } => write!(f, "addWatch -m PERSISTENT {path}"),
            Input::Watch { path, .. } => write!(f, "addWatch {path}"),
            Input::Follow { path, children } => write!(f, "{} {path}", if *children { "follow" } else { "track" }),
            Input::Enter(aim, name) => write!(f, "{aim} {name}"),
            Input::Leave(name) => write!(f, "leave {name}"),
            Input::Write { lock, value } => write!(f, "write {lock} {value}"),
            Input::Close => f.write_str("close"),
            Input::Use(server) => write!(f, "use n{}", server.0 + 1),
            Input::Service(input) => input.fmt(f),
        }
    }
}

pub const WORKLOADS: &[(&str, &str)] = &[
    ("writes", "creates, sets and deletes three znodes"),
    ("reads", "reads one of three znodes, setting a watch half of the time"),
    ("mixed", "half puts, half gets"),
    ("watchers", "watches a shared znode and sets it with every fourth request"),
    ("locks", "acquires a lock, writes to the resource four times, and releases the lock"),
    ("members", "joins and leaves a group (an ephemeral znode)"),
    ("numbered", "creates sequential znodes, deletes some, and lists them"),
    ("voters", "writes, with a reconfig as every fourth request"),
    ("together", "sends multi requests, about half of them with a wrong version"),
    ("registry", "joins a group, watches its members, and closes its session"),
    ("movers", "switches servers, creates ephemeral znodes, and closes its session"),
];

pub fn workload(kind: &str, client: NodeId, ordinal: u64, bits: u64) -> Option<Input> {
    let node: Word = ["/x", "/y", "/z"][below(bits, 3) as usize].into();
    let value: Word = format!("{}{ordinal}", char::from(b'a' + (client.0 % 26) as u8)).into();
    let own = format!("/{}", char::from(b'a' + (client.0 % 26) as u8));
    Some(match kind {
        "writes" => match ordinal % 4 {
            1 => ask(Request::create(&node, &value, Life::Persistent)),
            0 => ask(Request::Delete { path: node, version: None }),
            _ => ask(Request::Set { path: node, data: value, version: None }),
        },
        "reads" => ask(Request::Get { path: node, watch: bits & 8 == 0 }),
        "mixed" if bits & 4 == 0 => ask(Request::Get { path: node, watch: false }),
        "mixed" => Input::Put { path: node, data: value },
        "watchers" => match ordinal % 4 {
            1 => ask(Request::create("/x", &value, Life::Persistent)),
            0 => ask(Request::Set { path: "/x".into(), data: value, version: None }),
            _ => ask(Request::Get { path: "/x".into(), watch: true }),
        },
        "locks" => match ordinal % 6 {
            1 => Input::Enter(Aim::Lock, "printer".into()),
            0 => Input::Leave("printer".into()),
            _ => Input::Write { lock: "printer".into(), value },
        },
        "voters" if ordinal.is_multiple_of(4) => Input::Ask(Call::Reconfig(Change::drawn(bits))),
        "voters" => ask(Request::create(&node, &value, Life::Persistent)),
        "members" if ordinal % 2 == 1 => Input::Enter(Aim::Join, "web".into()),
        "members" => Input::Leave("web".into()),
        "numbered" => match ordinal % 5 {
            1 => ask(Request::create("/n", "", Life::Persistent)),
            4 => {
                let path = format!("/n/i-{:010}", ordinal / 5).into();
                ask(Request::Delete { path, version: None })
            }
            0 => ask(Request::Children { path: "/n".into(), watch: true }),
            _ => {
                ask(Request::Create { path: "/n/i-".into(), data: value, life: Life::Persistent, is_sequential: true })
            }
        },
        "together" if ordinal == 1 => ask(Request::create(&own, "", Life::Persistent)),
        "together" => {
            let set = Request::Set { path: own.clone().into(), data: value, version: None };
            let version = if bits & 1 == 0 { 0 } else { u32::MAX };
            ask(Request::Multi(vec![
                set,
                Request::Set { path: own.into(), data: "".into(), version: (version > 0).then_some(version) },
            ]))
        }
        "registry" => match ordinal % 4 {
            1 => Input::Enter(Aim::Join, "web".into()),
            0 => Input::Close,
            _ => ask(Request::Children { path: "/web".into(), watch: true }),
        },
        "movers" => match ordinal % 5 {
            1 => Input::Use(NodeId(below(bits, 3) as u16)),
            0 => Input::Close,
            _ => {
                let path = format!("{own}-").into();
                ask(Request::Create { path, data: value, life: Life::Ephemeral, is_sequential: true })
            }
        },
        _ => return None,
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn inputs_print_as_they_are_read() {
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
            "lock printer",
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
        for wrong in [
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
        ] {
            assert!(Input::parse(wrong).is_err(), "{wrong}");
        }
    }
}
