//! Requests, in the syntax of `zkCli.sh`.

use std::fmt;

use machines::key_value::Word;
use serde::{Deserialize, Serialize};
use sim::Span;
use text::{Text, text};

/// The longest TTL of a znode (`EphemeralType.TTL.maxValue`).
const MAX_TTL_MS: u64 = (1 << 40) - 1;

/// The lifetime of a znode (`CreateMode`).
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Deserialize, text::Inspect)]
pub enum CreateMode {
    Persistent,
    /// Deleted when its session ends.
    Ephemeral,
    /// Deleted after its last child.
    Container,
    /// Deleted this many milliseconds after its last change, if it has no children.
    Ttl(u64),
}

/// An operation on the data tree. A `version` of `None` matches any version.
#[derive(Clone, Debug, PartialEq, Eq, Hash, text::Inspect)]
pub enum Request {
    Create {
        path: Word,
        data: Word,
        #[inspect(name = "life")]
        mode: CreateMode,
        is_sequential: bool,
    },
    Delete {
        path: Word,
        version: Option<u32>,
    },
    Set {
        path: Word,
        data: Word,
        version: Option<u32>,
    },
    Check {
        path: Word,
        version: u32,
    },
    Multi(Vec<Request>),
    Get {
        path: Word,
        watch: bool,
    },
    Exists {
        path: Word,
        watch: bool,
    },
    Children {
        path: Word,
        watch: bool,
    },
    /// A persistent watch.
    AddWatch {
        path: Word,
        is_recursive: bool,
    },
    #[inspect(name = "Open")]
    CreateSession {
        timeout: Span,
    },
    #[inspect(name = "Close")]
    CloseSession {
        session: u64,
    },
}

/// Settings and seeded bugs that affect how a transaction is applied.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash, text::Inspect)]
pub struct Rules {
    /// `extendedTypesEnabled`: TTL znodes can be created.
    pub extended_types: bool,
    /// ZOOKEEPER-1208: the session is not checked.
    #[inspect(name = "trusts_sessions")]
    pub skips_session_check: bool,
    /// ZOOKEEPER-1046: the sequence number is the current number of children.
    #[inspect(name = "counts_children")]
    pub sequence_from_child_count: bool,
    /// ZOOKEEPER-1624: a failed multi is not rolled back.
    #[inspect(name = "keeps_halves")]
    pub skips_multi_rollback: bool,
    /// ZOOKEEPER-3145: closing a session does not update the parent's pzxid.
    #[inspect(name = "closes_quietly")]
    pub skips_pzxid_on_close: bool,
}

/// A logged request, with its session and the wall-clock time of the server that received it.
#[derive(Clone, Debug, PartialEq, Eq, Hash, text::Inspect)]
pub struct Txn {
    /// Zero for the leader's own transactions.
    pub session: u64,
    /// In milliseconds.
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
    /// A request to create a znode that is not sequential.
    pub fn create(path: &str, data: &str, mode: CreateMode) -> Request {
        Request::Create { path: path.into(), data: data.into(), mode, is_sequential: false }
    }

    /// Whether the client's own server serves the request, without a transaction.
    pub fn is_read(&self) -> bool {
        self.read_path().is_some()
    }

    /// Returns the path of a read, or `None` for a transaction.
    pub fn read_path(&self) -> Option<&Word> {
        match self {
            Request::Get { path, .. }
            | Request::Exists { path, .. }
            | Request::Children { path, .. }
            | Request::AddWatch { path, .. } => Some(path),
            _ => None,
        }
    }

    /// The path on which this request sets a watch.
    pub fn watched_path(&self) -> Option<&Word> {
        match self {
            Request::Get { path, watch: true }
            | Request::Exists { path, watch: true }
            | Request::Children { path, watch: true }
            | Request::AddWatch { path, .. } => Some(path),
            _ => None,
        }
    }

    /// Parses a `zkCli.sh` command, or a `multi` of comma-separated ones.
    ///
    /// # Errors
    /// The text is not a valid command. The message lists valid ones.
    pub fn parse(text: &str) -> Result<Request, Text> {
        let text = text.trim();
        if let Some(parts) = text.strip_prefix("multi ") {
            let parts: Vec<Request> = parts.split(',').map(Request::parse).collect::<Result<_, Text>>()?;
            return if parts.iter().any(|application| application.is_read() || matches!(application, Request::Multi(_)))
            {
                Err(text!("a multi can only contain `create`, `set`, `delete` and `check`"))
            } else {
                Ok(Request::Multi(parts))
            };
        }
        let mut words = text.split_whitespace();
        let verb = words.next().unwrap_or_default();
        let (mut arguments, mut flags) = (Vec::new(), Flags::default());
        while let Some(word) = words.next() {
            match word {
                "-s" => flags.is_sequential = true,
                "-e" => flags.set_mode(CreateMode::Ephemeral)?,
                "-c" => flags.set_mode(CreateMode::Container)?,
                "-w" => flags.watch = true,
                "-t" => flags.set_mode(CreateMode::Ttl(number(words.next())?))?,
                "-v" => flags.version = Some(number(words.next())?),
                other if other.starts_with('-') && arguments.is_empty() => {
                    return Err(text!("unknown flag `{other}`: {usage}", usage = usage()));
                }
                other => arguments.push(other),
            }
        }
        let path: Word = arguments.first().copied().ok_or_else(usage)?.into();
        validate_path(&path, flags.is_sequential)?;
        let data: Word = arguments[1..].join(" ").into();
        let Flags { is_sequential, mode, watch, version } = flags;
        match verb {
            "create" if is_sequential && mode == Some(CreateMode::Container) => {
                Err(text!("a container cannot be sequential"))
            }
            "create" => Ok(Request::Create { path, data, mode: mode.unwrap_or(CreateMode::Persistent), is_sequential }),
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
    mode: Option<CreateMode>,
    watch: bool,
    version: Option<u32>,
}

impl Flags {
    /// Rejects the combinations that `CreateCommand.exec` rejects.
    fn set_mode(&mut self, mode: CreateMode) -> Result<(), Text> {
        if matches!(mode, CreateMode::Ttl(ttl) if !(1..=MAX_TTL_MS).contains(&ttl)) {
            return Err(text!("the TTL must be between 1 and {max} milliseconds", max = MAX_TTL_MS));
        }
        if self.mode.replace(mode).is_some_and(|other| other != mode) {
            return Err(text!("only one of `-e`, `-c` and `-t` can be given"));
        }
        Ok(())
    }
}

fn number<T: std::str::FromStr>(word: Option<&str>) -> Result<T, Text> {
    word.and_then(|word| word.parse().ok()).ok_or_else(|| text!("`-t` and `-v` must be followed by a number"))
}

/// Checks a path (`PathUtils.validatePath`). A sequential path is checked with a digit appended.
///
/// # Errors
/// The path is relative, has an empty, `.` or `..` segment, or contains a forbidden character.
pub fn validate_path(path: &str, is_sequential: bool) -> Result<(), Text> {
    let full = if is_sequential { format!("{path}1") } else { path.to_owned() };
    let has_valid_segments =
        |rest: &str| rest.is_empty() || !rest.split('/').any(|name| matches!(name, "" | "." | ".."));
    // Java sees everything above U+FFFF as surrogates, which are forbidden too.
    let is_forbidden = |c: char| c.is_control() || matches!(c, '\u{e000}'..='\u{f8ff}' | '\u{fff0}'..);
    if !full.strip_prefix('/').is_some_and(has_valid_segments) || full.contains(is_forbidden) {
        return Err(text!("invalid path `{path}`: expected an absolute path such as `/app/config`"));
    }
    Ok(())
}

impl fmt::Display for Request {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let watch = |watch: &bool| if *watch { " -w" } else { "" };
        let version = |version: &Option<u32>| version.map_or_else(String::new, |version| format!(" -v {version}"));
        let data_suffix = |data: &Word| if data.is_empty() { String::new() } else { format!(" {data}") };
        match self {
            Request::Create { path, data, mode, is_sequential } => {
                f.write_str("create")?;
                match mode {
                    CreateMode::Persistent => {}
                    CreateMode::Ephemeral => f.write_str(" -e")?,
                    CreateMode::Container => f.write_str(" -c")?,
                    CreateMode::Ttl(ttl) => write!(f, " -t {ttl}")?,
                }
                write!(f, "{} {path}{}", if *is_sequential { " -s" } else { "" }, data_suffix(data))
            }
            Request::Delete { path, version: expected } => write!(f, "delete{} {path}", version(expected)),
            Request::Set { path, data, version: expected } => {
                write!(f, "set{} {path}{}", version(expected), data_suffix(data))
            }
            Request::Check { path, version } => write!(f, "check -v {version} {path}"),
            Request::Multi(requests) => {
                let all: Vec<String> = requests.iter().map(ToString::to_string).collect();
                write!(f, "multi {}", all.join(", "))
            }
            Request::Get { path, watch: has_watch } => write!(f, "get{} {path}", watch(has_watch)),
            Request::Exists { path, watch: has_watch } => write!(f, "stat{} {path}", watch(has_watch)),
            Request::Children { path, watch: has_watch } => write!(f, "ls{} {path}", watch(has_watch)),
            Request::AddWatch { path, is_recursive: true } => write!(f, "addWatch {path}"),
            Request::AddWatch { path, .. } => write!(f, "addWatch -m PERSISTENT {path}"),
            Request::CreateSession { timeout } => write!(f, "createSession {timeout}"),
            Request::CloseSession { session } => write!(f, "closeSession {session}"),
        }
    }
}
