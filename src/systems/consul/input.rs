//! What a person can ask of an agent, in Consul's words.

use std::fmt;

use machines::Machine;
use machines::key_value::Word;
use sim::random::below;
use sim::{NodeId, Span};
use text::{Text, text};

use super::client::WAIT;
use super::store::{Registration, Request, Store};

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum Input {
    /// What its server is to do or to say.
    Ask(Ask),
    /// Its host offers a service from now on, or no more.
    Register(Word),
    Deregister(Word),
    /// A check of the service has found this.
    Check {
        service: Word,
        is_passing: bool,
    },
    Watch(Request),
    Lock(Word),
    Unlock(Word),
    /// To the resource, by right of a lock.
    Write {
        lock: Word,
        value: Word,
    },
    Use(NodeId),
    Gossip(swim::Input),
    /// This one will not come back.
    ForceLeave(Word),
    /// Of a caller or an instance.
    Service(services::Input),
}

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Ask {
    pub request: Request,
    pub mode: Mode,
    /// Answered once there is something newer than this, or the time is over.
    pub index: u64,
    pub wait: Span,
    /// Which datacenter is to answer, if not that of the agent.
    pub datacenter: Option<Datacenter>,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum Datacenter {
    Dc1,
    Dc2,
}

/// How new an answer has to be.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash)]
pub enum Mode {
    /// As new as what the leader has, who trusts that it still leads.
    #[default]
    Default,
    /// The same, and a quorum has confirmed that it leads.
    Consistent,
    /// What the server has that is asked.
    Stale,
}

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
    ("c1 get x --dc=dc2", "Read from the given datacenter"),
    ("c1 del x", "Delete a key; accepts --cas"),
    ("c1 watch x", "Watch a key with repeated blocking queries"),
    ("c1 watch health web", "Watch the healthy instances of a service"),
    ("c1 register web", "Register a service with the local agent"),
    ("c1 deregister web", "Deregister a service from the local agent"),
    ("c1 check web critical", "Fail the health check of a local service"),
    ("c1 check web passing", "Pass the health check of a local service"),
    ("c1 health web", "List the healthy instances of a service; accepts the flags of get"),
    ("c1 lookup web", "Same as health"),
    ("c1 catalog web", "List all instances of a service, including unhealthy ones"),
    ("c1 catalog register web c2", "Register a service directly in the catalog, bypassing the node's agent"),
    ("c1 catalog deregister web c2", "Remove a service directly from the catalog"),
    ("c1 lock printer", "Acquire a lock, creating a session if needed"),
    ("c1 write printer page", "Write to the resource with the lock's fencing token"),
    ("c1 unlock printer", "Release a lock, or stop waiting for it"),
    ("c1 snapshot save", "Save a snapshot of the store"),
    ("c1 snapshot restore", "Restore the saved snapshot"),
    ("c1 members", "Count the alive, failed and left members known to the agent"),
    ("n1 leave", "Leave the cluster gracefully and exit (a server or a client agent)"),
    ("c1 force-leave c2", "Mark a failed member as left"),
    ("c1 use n2", "Send the agent's requests to this server"),
];

const EXAMPLES: &str = "`put x 1`, `get x`, `register web`, `health web`, `watch x`, `lock printer`, `leave`";

fn number(text: &str) -> Result<u64, Text> {
    text.parse().map_err(|_| text!("expected a number, found `{text}`"))
}

/// What is asked, without flags.
fn request(words: &[&str]) -> Option<Request> {
    Some(match *words {
        ["put", key, value] => Request::Put { key: key.into(), value: value.into(), flags: 0, cas: None },
        ["del", key] => Request::Delete { key: key.into(), cas: None },
        ["get", key] => Request::Get(key.into()),
        ["snapshot", "save"] => Request::Save,
        ["snapshot", "restore"] => Request::Restore,
        ["health" | "lookup", service] => Request::Instances { service: service.into(), is_healthy: true },
        ["catalog", service] => Request::Instances { service: service.into(), is_healthy: false },
        ["catalog", "register", service, host] => {
            let registration = Registration { service: service.into(), address: host.into(), is_passing: true };
            Request::Register { host: host.into(), registration }
        }
        ["catalog", "deregister", service, host] => Request::Deregister { host: host.into(), service: service.into() },
        _ => return None,
    })
}

impl Ask {
    pub fn new(request: Request) -> Ask {
        Ask { request, mode: Mode::Default, index: 0, wait: WAIT, datacenter: None }
    }

    fn with(mut self, flag: &str) -> Result<Ask, Text> {
        let is_read = Store::is_read(&self.request);
        match (&mut self.request, flag.split_once('=').unwrap_or((flag, ""))) {
            (Request::Put { flags, .. }, ("--flags", text)) => *flags = number(text)?,
            (Request::Put { cas, .. } | Request::Delete { cas, .. }, ("--cas", text)) => *cas = Some(number(text)?),
            (_, ("--stale", "")) if is_read => self.mode = Mode::Stale,
            (_, ("--consistent", "")) if is_read => self.mode = Mode::Consistent,
            (_, ("--index", text)) if is_read => self.index = number(text)?,
            (_, ("--wait", text)) if is_read => {
                self.wait = Span::parse(text)
                    .filter(|wait| *wait <= WAIT.times(2))
                    .ok_or_else(|| text!("invalid wait time `{text}`: expected at most 10 minutes, such as `10s`"))?;
            }
            (_, ("--dc", "dc1")) if is_read => self.datacenter = Some(Datacenter::Dc1),
            (_, ("--dc", "dc2")) if is_read => self.datacenter = Some(Datacenter::Dc2),
            (request, _) => return Err(text!("invalid flag `{flag}` for `{command}`", command = request)),
        }
        if self.mode == Mode::Consistent && self.datacenter.is_some() {
            return Err(text!("this simulation does not support `--consistent` together with `--dc`"));
        }
        if self.mode == Mode::Consistent && self.index > 0 {
            return Err(text!("this simulation does not support `--consistent` together with `--index`"));
        }
        Ok(self)
    }
}

impl Input {
    /// Reads what is asked of an agent.
    ///
    /// # Errors
    /// A sentence that says what is understood.
    pub fn parse(text: &str) -> Result<Input, Text> {
        if let Some(input) = services::Input::parse(text) {
            return input.map(Input::Service);
        }
        let (flags, words): (Vec<&str>, Vec<&str>) = text.split_whitespace().partition(|word| word.starts_with("--"));
        if let Some(request) = request(&words) {
            return flags.into_iter().try_fold(Ask::new(request), Ask::with).map(Input::Ask);
        }
        let input = match words[..] {
            ["register", service] => Input::Register(service.into()),
            ["deregister", service] => Input::Deregister(service.into()),
            ["check", service, "passing"] => Input::Check { service: service.into(), is_passing: true },
            ["check", service, "critical"] => Input::Check { service: service.into(), is_passing: false },
            ["watch", key] => Input::Watch(Request::Get(key.into())),
            ["watch", "health", service] => {
                Input::Watch(Request::Instances { service: service.into(), is_healthy: true })
            }
            ["lock", name] => Input::Lock(name.into()),
            ["unlock", name] => Input::Unlock(name.into()),
            ["write", lock, value] => Input::Write { lock: lock.into(), value: value.into() },
            ["use", server] => Input::Use(raft::members::server(server)?),
            ["members"] => Input::Gossip(swim::Input::Members),
            ["leave"] => Input::Gossip(swim::Input::Leave),
            ["force-leave", host] => Input::ForceLeave(host.into()),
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
}

impl fmt::Display for Ask {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match &self.request {
            request @ (Request::Register { .. } | Request::Deregister { .. }) => write!(f, "catalog {request}")?,
            request => request.fmt(f)?,
        }
        f.write_str(match self.mode {
            Mode::Default => "",
            Mode::Consistent => " --consistent",
            Mode::Stale => " --stale",
        })?;
        f.write_str(match self.datacenter {
            None => "",
            Some(Datacenter::Dc1) => " --dc=dc1",
            Some(Datacenter::Dc2) => " --dc=dc2",
        })?;
        if self.index > 0 {
            write!(f, " --index={}", self.index)?;
        }
        if self.wait == WAIT { Ok(()) } else { write!(f, " --wait={}", self.wait) }
    }
}

impl fmt::Display for Input {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Input::Ask(ask) => ask.fmt(f),
            Input::Register(service) => write!(f, "register {service}"),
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
            Input::Gossip(input) => input.fmt(f),
            Input::ForceLeave(host) => write!(f, "force-leave {host}"),
            Input::Service(input) => input.fmt(f),
        }
    }
}

pub const WORKLOADS: &[(&str, &str)] = &[
    ("writes", "Puts a new value under one of three keys"),
    ("reads", "Gets one of three keys, rotating through the default, consistent and stale modes"),
    ("offers", "Registers a service, fails and passes its check, and deregisters it, repeatedly"),
    ("locks", "Acquires a lock, writes to the resource twice, and releases the lock"),
    ("watched", "Watches a key and a service, puts and deletes the key, and saves and restores snapshots"),
];

pub fn workload(kind: &str, client: NodeId, ordinal: u64, bits: u64) -> Option<Input> {
    let key = || Word::from(["x", "y", "z"][below(bits, 3) as usize]);
    let value = || Word::from(format!("{}{ordinal}", char::from(b'a' + (client.0 % 26) as u8)));
    let put = |key| Input::Ask(Ask::new(Request::Put { key, value: value(), flags: 0, cas: None }));
    let web = || Word::from("web");
    Some(match kind {
        "writes" => put(key()),
        "reads" => {
            let mode = [Mode::Default, Mode::Consistent, Mode::Stale][(ordinal % 3) as usize];
            Input::Ask(Ask { mode, ..Ask::new(Request::Get(key())) })
        }
        "offers" => match ordinal % 4 {
            1 => Input::Register(web()),
            2 => Input::Check { service: web(), is_passing: false },
            3 => Input::Check { service: web(), is_passing: true },
            _ => Input::Deregister(web()),
        },
        "locks" => match ordinal % 4 {
            0 => Input::Unlock("printer".into()),
            1 => Input::Lock("printer".into()),
            _ => Input::Write { lock: "printer".into(), value: value() },
        },
        "watched" => match ordinal {
            1 => Input::Watch(Request::Get("x".into())),
            2 => Input::Watch(Request::Instances { service: web(), is_healthy: true }),
            _ if ordinal % 10 == 5 => Input::Ask(Ask::new(Request::Save)),
            _ if ordinal % 10 == 9 => Input::Ask(Ask::new(Request::Restore)),
            _ if ordinal.is_multiple_of(3) => Input::Ask(Ask::new(Request::Delete { key: "x".into(), cas: None })),
            _ => put("x".into()),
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
        ] {
            assert_eq!(Input::parse(text).expect(text).to_string(), text);
        }
        for wrong in [
            "",
            "put x",
            "put x 1 --stale",
            "get x --cas=1",
            "get x --index=1 --consistent",
            "get x --consistent --dc=dc1",
            "get x --dc=dc3",
            "put x 1 --dc=dc2",
            "get x --wait=1000s",
            "check web well",
            "register web --flags=1",
            "use c1",
            "leave c1",
            "force-leave",
        ] {
            assert!(Input::parse(wrong).is_err(), "{wrong}");
        }
    }
}
