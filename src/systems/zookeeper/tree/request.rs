//! What can be asked of the tree, in the words of `zkCli.sh`.

use std::fmt;

use machines::key_value::Word;
use serde::{Deserialize, Serialize};
use sim::Span;
use text::{Text, text};

/// How long a node is there.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Deserialize, text::Inspect)]
pub enum Life {
    Persistent,
    /// As long as its session.
    Ephemeral,
    /// Until its last child is gone.
    Container,
    /// So many milliseconds after its last change, once it has no child.
    Ttl(u64),
}

#[derive(Clone, Debug, PartialEq, Eq, Hash, text::Inspect)]
pub enum Request {
    Create { path: Word, data: Word, life: Life, is_sequential: bool },
    Delete { path: Word, version: Option<u32> },
    Set { path: Word, data: Word, version: Option<u32> },
    Check { path: Word, version: u32 },
    Multi(Vec<Request>),
    Get { path: Word, watch: bool },
    Exists { path: Word, watch: bool },
    Children { path: Word, watch: bool },
    Open { timeout: Span },
    Close { session: u64 },
}

/// The flaws of history: what a transaction is performed by.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash, text::Inspect)]
pub struct Rules {
    /// ZOOKEEPER-1208: nobody looks whether the session is still there.
    pub trusts_sessions: bool,
    /// ZOOKEEPER-1046: a sequential node is numbered by the children that are there.
    pub counts_children: bool,
    /// ZOOKEEPER-1624: what a multi did before it was refused stays.
    pub keeps_halves: bool,
    /// ZOOKEEPER-3145: a parent is not marked as changed when a session's nodes go.
    pub closes_quietly: bool,
}

/// A request as it stands in the log, with whose it is and when it was asked, by the clock of the server that took it.
#[derive(Clone, Debug, PartialEq, Eq, Hash, text::Inspect)]
pub struct Txn {
    /// None of a client's.
    pub session: u64,
    pub at: u64,
    pub rules: Rules,
    pub request: Request,
}

impl From<Request> for Txn {
    fn from(request: Request) -> Txn {
        Txn { session: 0, at: 0, rules: Rules::default(), request }
    }
}

impl fmt::Display for Txn {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        self.request.fmt(f)
    }
}

fn usage() -> Text {
    text!(
        "expected `create /x 1`, `create -e -s /x/n-`, `set /x 2`, `get -w /x`, `ls /x`, `stat /x`, \
         `delete /x` or `multi create /x 1, delete /y`"
    )
}

impl Request {
    /// A node that is there until it is deleted.
    pub fn create(path: &str, data: &str, life: Life) -> Request {
        Request::Create { path: path.into(), data: data.into(), life, is_sequential: false }
    }

    pub fn is_read(&self) -> bool {
        matches!(self, Request::Get { .. } | Request::Exists { .. } | Request::Children { .. })
    }

    /// The path that a read leaves a watch at.
    pub fn watched(&self) -> Option<&Word> {
        match self {
            Request::Get { path, watch: true }
            | Request::Exists { path, watch: true }
            | Request::Children { path, watch: true } => Some(path),
            _ => None,
        }
    }

    /// # Errors
    /// A sentence that says what is understood.
    pub fn parse(text: &str) -> Result<Request, Text> {
        let text = text.trim();
        if let Some(parts) = text.strip_prefix("multi ") {
            let parts: Vec<Request> = parts.split(',').map(Request::parse).collect::<Result<_, Text>>()?;
            return if parts.iter().any(|part| part.is_read() || matches!(part, Request::Multi(_))) {
                Err(text!("a multi can only contain `create`, `set`, `delete` and `check`"))
            } else {
                Ok(Request::Multi(parts))
            };
        }
        let mut words = text.split_whitespace();
        let verb = words.next().unwrap_or_default();
        let (mut plain, mut flags) = (Vec::new(), Flags::default());
        while let Some(word) = words.next() {
            match word {
                "-s" => flags.is_sequential = true,
                "-e" => flags.life = Some(Life::Ephemeral),
                "-c" => flags.life = Some(Life::Container),
                "-w" => flags.watch = true,
                "-t" => flags.life = Some(Life::Ttl(number(words.next())?)),
                "-v" => flags.version = Some(number(words.next())?),
                other if other.starts_with('-') && plain.is_empty() => {
                    return Err(text!("unknown flag `{other}`: {usage}", usage = usage()));
                }
                other => plain.push(other),
            }
        }
        let path: Word = plain.first().copied().ok_or_else(usage)?.into();
        check(&path, flags.is_sequential)?;
        let data: Word = plain[1..].join(" ").into();
        let Flags { is_sequential, life, watch, version } = flags;
        match verb {
            "create" => Ok(Request::Create { path, data, life: life.unwrap_or(Life::Persistent), is_sequential }),
            "set" => Ok(Request::Set { path, data, version }),
            "delete" => Ok(Request::Delete { path, version }),
            "check" => Ok(Request::Check { path, version: version.unwrap_or_default() }),
            "get" => Ok(Request::Get { path, watch }),
            "stat" => Ok(Request::Exists { path, watch }),
            "ls" => Ok(Request::Children { path, watch }),
            other => Err(text!("unknown command `{other}`: {usage}", usage = usage())),
        }
    }
}

#[derive(Default)]
struct Flags {
    is_sequential: bool,
    life: Option<Life>,
    watch: bool,
    version: Option<u32>,
}

fn number<T: std::str::FromStr>(word: Option<&str>) -> Result<T, Text> {
    word.and_then(|word| word.parse().ok()).ok_or_else(|| text!("`-t` and `-v` must be followed by a number"))
}

/// `PathUtils.validatePath`.
fn check(path: &str, is_sequential: bool) -> Result<(), Text> {
    let ends = path.len() > 1 && path.ends_with('/') && !is_sequential;
    if !path.starts_with('/') || path.contains("//") || ends {
        return Err(text!("invalid path `{path}`: expected an absolute path such as `/app/config`"));
    }
    Ok(())
}

impl fmt::Display for Request {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let watch = |watch: &bool| if *watch { " -w" } else { "" };
        let version = |version: &Option<u32>| version.map_or_else(String::new, |version| format!(" -v {version}"));
        let with = |data: &Word| if data.is_empty() { String::new() } else { format!(" {data}") };
        match self {
            Request::Create { path, data, life, is_sequential } => {
                f.write_str("create")?;
                match life {
                    Life::Persistent => {}
                    Life::Ephemeral => f.write_str(" -e")?,
                    Life::Container => f.write_str(" -c")?,
                    Life::Ttl(ttl) => write!(f, " -t {ttl}")?,
                }
                write!(f, "{} {path}{}", if *is_sequential { " -s" } else { "" }, with(data))
            }
            Request::Delete { path, version: at } => write!(f, "delete{} {path}", version(at)),
            Request::Set { path, data, version: at } => write!(f, "set{} {path}{}", version(at), with(data)),
            Request::Check { path, version } => write!(f, "check -v {version} {path}"),
            Request::Multi(requests) => {
                let all: Vec<String> = requests.iter().map(ToString::to_string).collect();
                write!(f, "multi {}", all.join(", "))
            }
            Request::Get { path, watch: is } => write!(f, "get{} {path}", watch(is)),
            Request::Exists { path, watch: is } => write!(f, "stat{} {path}", watch(is)),
            Request::Children { path, watch: is } => write!(f, "ls{} {path}", watch(is)),
            Request::Open { timeout } => write!(f, "createSession {timeout}"),
            Request::Close { session } => write!(f, "closeSession {session}"),
        }
    }
}
