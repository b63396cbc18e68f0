//! Script commands and workloads.

use std::fmt;

use machines::key_value::Word;
use raft::Recovery;
use sim::random::below;
use sim::{NodeId, Span};
use text::{Text, text};

use crate::rpc::{Consistency, Datacenter, Method, Rpc};
use crate::store::{Registration, Request};

/// A script command for an agent.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum Input {
    /// A request that the agent sends to a server.
    Rpc(Rpc),
    /// Registers a service with the agent.
    Register {
        service: Word,
        has_check: bool,
    },
    Deregister(Word),
    /// Sets the state of a service's check, and adds the check if the service has none.
    Check {
        service: Word,
        is_passing: bool,
    },
    Watch(Request),
    Lock(Word),
    Unlock(Word),
    /// Writes to the resource with a lock's fencing token.
    Write {
        lock: Word,
        value: Word,
    },
    Use(NodeId),
    Members,
    Leave,
    ForceLeave(Word),
    /// SIGTERM.
    Stop,
    /// The server finds a peers.json file when it starts.
    Recover(Recovery),
    /// A command for a service instance or a caller.
    Service(services::Input),
}

pub const START_FLAGS: &[(&str, &str)] =
    &[("restart n1 --peers n1 n2", "Start a server with a peers.json that replaces its Raft configuration")];

/// An example and a description of each command.
pub const COMMANDS: &[(&str, &str)] = &[
    ("c1 put x 1", "Write a key"),
    (
        "c1 put x 1 --cas=0 --flags=42",
        "Write a key with flags, only if its ModifyIndex matches (0: the key must not exist)",
    ),
    ("c1 get x", "Read a key in the default consistency mode"),
    ("c1 get x --consistent", "Read after the leader has confirmed its leadership with a quorum"),
    ("c1 get x --stale", "Read from the agent's server, even without a leader"),
    ("c1 get x --index=7 --wait=10s", "Blocking query: wait until the index exceeds 7, for at most 10 s"),
    ("c1 get x --dc=dc2", "Send a read or a write to the given datacenter"),
    ("c1 del x", "Delete a key; accepts --cas"),
    ("c1 watch x", "Watch a key with repeated blocking queries"),
    ("c1 watch health web", "Watch the healthy instances of a service"),
    ("c1 register web", "Register a service with the local agent"),
    ("c1 register web --check", "Register a service with a health check, which starts as critical"),
    ("c1 deregister web", "Deregister a service from the local agent"),
    ("c1 check web critical", "Fail the health check of a local service"),
    ("c1 check web passing", "Pass the health check of a local service"),
    ("c1 health web", "List the healthy instances of a service; accepts the flags of get"),
    ("c1 lookup web", "Same as health"),
    ("c1 catalog web", "List all instances of a service, including unhealthy ones"),
    ("c1 catalog register web c2", "Register a service directly in the catalog, bypassing the node's agent"),
    ("c1 catalog deregister web c2", "Remove a service directly from the catalog"),
    ("c1 lock printer", "Create a session and acquire a lock"),
    ("c1 write printer page", "Write to the resource with the lock's fencing token"),
    ("c1 unlock printer", "Release a lock, or stop waiting for it"),
    ("c1 snapshot save", "Save a snapshot of the store"),
    ("c1 snapshot restore", "Restore the saved snapshot"),
    ("c1 members", "Count the alive, failed and left members known to the agent"),
    ("n1 leave", "Leave the cluster gracefully and exit (a server or a client agent)"),
    ("c1 force-leave c2", "Mark a failed member as left"),
    ("c1 operator raft list-peers", "List the servers in the Raft configuration; --stale works without a leader"),
    ("c1 operator raft remove-peer n2", "Remove a server from the Raft configuration; needs a leader"),
    ("c1 use n2", "Send the agent's requests to this server"),
];

const EXAMPLES: &str = "`put x 1`, `get x`, `register web`, `health web`, `watch x`, `lock printer`, `leave`";

fn parse_number(text: &str) -> Result<u64, Text> {
    text.parse().map_err(|_| text!("expected a number, found `{text}`"))
}

/// Parses a request to the store, without its flags.
fn parse_request(words: &[&str]) -> Option<Request> {
    Some(match *words {
        ["put", key, value] => Request::Put { key: key.into(), value: value.into(), flags: 0, cas: None },
        ["del", key] => Request::Delete { key: key.into(), cas: None },
        ["get", key] => Request::Get(key.into()),
        ["snapshot", "save"] => Request::Save,
        ["snapshot", "restore"] => Request::Restore,
        ["health" | "lookup", service] => Request::Instances { service: service.into(), passing_only: true },
        ["catalog", service] => Request::Instances { service: service.into(), passing_only: false },
        ["catalog", "register", service, node] => {
            let registration = Registration { service: service.into(), address: node.into(), is_passing: true };
            Request::Register { node: node.into(), registration }
        }
        ["catalog", "deregister", service, node] => Request::Deregister { node: node.into(), service: service.into() },
        _ => return None,
    })
}

fn with_flag(mut rpc: Rpc, flag: &str) -> Result<Rpc, Text> {
    let is_read = rpc.is_read();
    match (&mut rpc.method, flag.split_once('=').unwrap_or((flag, ""))) {
        (Method::Store(Request::Put { flags, .. }), ("--flags", text)) => *flags = parse_number(text)?,
        (Method::Store(Request::Put { cas, .. } | Request::Delete { cas, .. }), ("--cas", text)) => {
            *cas = Some(parse_number(text)?);
        }
        (_, (name @ ("--stale" | "--consistent"), "")) if is_read => {
            let consistency = if name == "--stale" { Consistency::Stale } else { Consistency::Consistent };
            if ![Consistency::Default, consistency].contains(&rpc.consistency) {
                return Err(text!("Cannot specify ?stale with ?consistent, conflicting semantics."));
            }
            rpc.consistency = consistency;
        }
        (Method::Store(_), ("--index", text)) if is_read => rpc.index = parse_number(text)?,
        (Method::Store(_), ("--wait", text)) if is_read => {
            rpc.wait = Span::parse(text)
                .ok_or_else(|| text!("invalid wait time `{text}`: expected a duration such as `10s`"))?;
        }
        (_, ("--dc", "dc1")) => rpc.datacenter = Some(Datacenter::Dc1),
        (_, ("--dc", "dc2")) => rpc.datacenter = Some(Datacenter::Dc2),
        (method, _) => return Err(text!("invalid flag `{flag}` for `{command}`", command = method)),
    }
    Ok(rpc)
}

impl Input {
    /// Parses a script command.
    ///
    /// # Errors
    /// Returns a diagnostic for an unknown command or an invalid argument.
    pub fn parse(text: &str) -> Result<Input, Text> {
        if let Some(input) = services::Input::parse(text) {
            return input.map(Input::Service);
        }
        let (mut flags, words): (Vec<&str>, Vec<&str>) =
            text.split_whitespace().partition(|word| word.starts_with("--"));
        let method = match words[..] {
            ["operator", "raft", "list-peers"] => Some(Method::ListPeers),
            ["operator", "raft", "remove-peer", server] => {
                Some(Method::RemovePeer(raft::members::parse_server(server.strip_prefix("-id=").unwrap_or(server))?))
            }
            _ => parse_request(&words).map(Method::Store),
        };
        if let Some(method) = method {
            return flags.into_iter().try_fold(method.into(), with_flag).map(Input::Rpc);
        }
        let input = match words[..] {
            ["register", service] => Input::Register {
                service: service.into(),
                has_check: flags.pop_if(|flag| *flag == "--check").is_some(),
            },
            ["deregister", service] => Input::Deregister(service.into()),
            ["check", service, "passing"] => Input::Check { service: service.into(), is_passing: true },
            ["check", service, "critical"] => Input::Check { service: service.into(), is_passing: false },
            ["watch", key] => Input::Watch(Request::Get(key.into())),
            ["watch", "health", service] => {
                Input::Watch(Request::Instances { service: service.into(), passing_only: true })
            }
            ["lock", name] => Input::Lock(name.into()),
            ["unlock", name] => Input::Unlock(name.into()),
            ["write", lock, value] => Input::Write { lock: lock.into(), value: value.into() },
            ["use", server] => Input::Use(raft::members::parse_server(server)?),
            ["members"] => Input::Members,
            ["leave"] => Input::Leave,
            ["force-leave", node] => Input::ForceLeave(node.into()),
            _ => {
                return Err(text!(
                    "unknown command `{text}`: try {examples}; `netsplit list consul` lists all commands",
                    examples = Text::verbatim(EXAMPLES)
                ));
            }
        };
        match flags.first() {
            Some(flag) => Err(text!("invalid flag `{flag}` for `{command}`", command = input)),
            None => Ok(input),
        }
    }

    /// Parses the flags of `restart`.
    ///
    /// # Errors
    /// Returns a diagnostic for anything but a valid `--peers` list.
    pub fn parse_start_flags(text: &str) -> Result<Input, Text> {
        if text.split_whitespace().next() != Some("--peers") {
            return Err(text!("unknown start flag `{text}`: Consul recovers with peers.json, as in `--peers n1 n2`"));
        }
        Recovery::parse(text).map(Input::Recover)
    }
}

impl fmt::Display for Input {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Input::Rpc(rpc) => rpc.fmt(f),
            Input::Register { service, has_check } => {
                write!(f, "register {service}{}", if *has_check { " --check" } else { "" })
            }
            Input::Deregister(service) => write!(f, "deregister {service}"),
            Input::Check { service, is_passing } => {
                write!(f, "check {service} {}", if *is_passing { "passing" } else { "critical" })
            }
            Input::Watch(Request::Get(key)) => write!(f, "watch {key}"),
            Input::Watch(request) => write!(f, "watch {request}"),
            Input::Lock(name) => write!(f, "lock {name}"),
            Input::Unlock(name) => write!(f, "unlock {name}"),
            Input::Write { lock, value } => write!(f, "write {lock} {value}"),
            Input::Use(server) => write!(f, "use n{}", server.0 + 1),
            Input::Members => f.write_str("members"),
            Input::Leave => f.write_str("leave"),
            Input::Stop => f.write_str("stop"),
            Input::Recover(peers) => peers.fmt(f),
            Input::ForceLeave(node) => write!(f, "force-leave {node}"),
            Input::Service(input) => input.fmt(f),
        }
    }
}

/// The names and descriptions of the workloads.
pub const WORKLOADS: &[(&str, &str)] = &[
    ("writes", "Puts a new value under one of three keys"),
    ("reads", "Gets one of three keys, rotating through the default, consistent and stale modes"),
    ("offers", "Registers a service, fails and passes its check, and deregisters it, repeatedly"),
    ("locks", "Acquires a lock, writes to the resource twice, and releases the lock"),
    (
        "holds",
        "Acquires a lock and keeps it, like an elected leader: writes to the resource, and locks again if it is lost",
    ),
    ("watched", "Watches a key and a service, puts and deletes the key, and saves and restores snapshots"),
    ("dc1", "Alternates puts and consistent reads with --dc=dc1"),
];

/// Returns a client's `ordinal`-th command, sampled with the random `bits`, or `None` if `kind` is unknown.
pub fn workload(kind: &str, client: NodeId, ordinal: u64, bits: u64) -> Option<Input> {
    let key = || Word::from(["x", "y", "z"][below(bits, 3) as usize]);
    let value = || Word::from(format!("{}{ordinal}", char::from(b'a' + (client.0 % 26) as u8)));
    let put = |key| Input::Rpc(Request::Put { key, value: value(), flags: 0, cas: None }.into());
    let web = || Word::from("web");
    Some(match kind {
        "writes" => put(key()),
        "reads" => {
            let consistency =
                [Consistency::Default, Consistency::Consistent, Consistency::Stale][(ordinal % 3) as usize];
            Input::Rpc(Rpc { consistency, ..Request::Get(key()).into() })
        }
        "dc1" => {
            let rpc = match ordinal % 2 {
                0 => Rpc { consistency: Consistency::Consistent, ..Request::Get(key()).into() },
                _ => Request::Put { key: key(), value: value(), flags: 0, cas: None }.into(),
            };
            Input::Rpc(Rpc { datacenter: Some(Datacenter::Dc1), ..rpc })
        }
        "offers" => match ordinal % 4 {
            1 => Input::Register { service: web(), has_check: false },
            2 => Input::Check { service: web(), is_passing: false },
            3 => Input::Check { service: web(), is_passing: true },
            _ => Input::Deregister(web()),
        },
        "locks" => match ordinal % 4 {
            0 => Input::Unlock("printer".into()),
            1 => Input::Lock("printer".into()),
            _ => Input::Write { lock: "printer".into(), value: value() },
        },
        "holds" if ordinal % 2 == 1 => Input::Lock("printer".into()),
        "holds" => Input::Write { lock: "printer".into(), value: value() },
        "watched" => match ordinal {
            1 => Input::Watch(Request::Get("x".into())),
            2 => Input::Watch(Request::Instances { service: web(), passing_only: true }),
            _ if ordinal % 10 == 5 => Input::Rpc(Request::Save.into()),
            _ if ordinal % 10 == 9 => Input::Rpc(Request::Restore.into()),
            _ if ordinal.is_multiple_of(3) => Input::Rpc(Request::Delete { key: "x".into(), cas: None }.into()),
            _ => put("x".into()),
        },
        _ => return None,
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn commands_round_trip() {
        for text in [
            "put x 1",
            "put x 1 --flags=42 --cas=0",
            "get x --stale",
            "get x --consistent",
            "health web --dc=dc2",
            "get x --index=7 --wait=10s",
            "del x --cas=3",
            "health web --stale",
            "catalog web",
            "catalog register web c9",
            "catalog deregister web c1",
            "snapshot save",
            "snapshot restore",
            "register web",
            "check web critical",
            "deregister web",
            "watch x",
            "watch health web",
            "lock printer",
            "unlock printer",
            "write printer page",
            "members",
            "leave",
            "force-leave c2",
            "use n2",
            "rate 100",
            "get x --consistent --dc=dc1 --index=3",
            "put x 1 --dc=dc2",
            "register web --check",
            "operator raft list-peers --stale",
            "operator raft remove-peer n2",
        ] {
            assert_eq!(Input::parse(text).expect(text).to_string(), text);
        }
        for invalid in [
            "",
            "put x",
            "put x 1 --stale",
            "get x --cas=1",
            "get x --stale --consistent",
            "get x --dc=dc3",
            "get x --wait=soon",
            "operator raft remove-peer c1",
            "check web well",
            "register web --flags=1",
            "use c1",
            "leave c1",
            "force-leave",
        ] {
            assert!(Input::parse(invalid).is_err(), "{invalid}");
        }
    }
}
